// The leaseholder's part in a split. The node creates the new range once the change is committed.

#include <utility>

#include "simulator/cluster/node.hpp"
#include "simulator/cluster/replica.hpp"

namespace faultline::sim::cluster {

bool Replica::refuse_after_split(const KvRequest& request) {
  const std::string& end = descriptor().end_key;
  if (end.empty() || end >= request.known_end) return false;
  KvReply answer;
  answer.id = request.id;
  answer.status = KvStatus::was_split;
  reply(request.from, std::move(answer));
  return true;
}

// As in CockroachDB, the new range has the replicas of this one, unless the request names others.
void Replica::serve_split(const KvRequest& request) {
  auto right = request.puts.empty() ? std::nullopt : decode_descriptor(request.puts.front().value);
  if (!right) return;
  const std::string& mark = request.puts.front().key;
  Proposal proposal;
  proposal.origin = request;
  KvReply answer;
  answer.id = request.id;
  if (const auto earlier = copy_.state.rows.find(mark); earlier != copy_.state.rows.end()) {
    answer.actual = earlier->second;
  } else {
    if (refuse_after_split(request)) return;
    Descriptor left = descriptor();
    right->end_key = std::exchange(left.end_key, right->start_key);
    right->end_pretty = std::exchange(left.end_pretty, right->start_pretty);
    if (right->replicas.empty()) {
      right->replicas = left.replicas;
      right->stores = left.stores;
    }
    ++left.generation;
    proposal.change.sets_descriptor = true;
    proposal.change.descriptor = std::move(left);
    answer.actual = encode_descriptor(*right);
  }
  proposal.change.puts.emplace_back(mark, answer.actual);
  proposal.reply = std::move(answer);
  propose(std::move(proposal));
}

}  // namespace faultline::sim::cluster
