#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>

#include "simulator/cluster/message.hpp"
#include "simulator/cluster/types.hpp"

namespace faultline::sim::cluster {

class Node;

/// Sends a gateway's requests to the leaseholder, and to other replicas if it does not answer,
/// until there is an answer or the request is cancelled. So a request to a range without quorum
/// hangs, as on a real node. Not thread-safe; part of a node.
class Router {
 public:
  /// Null: timed out.
  using Done = std::function<void(const KvReply*)>;

  explicit Router(Node& host) : host_(host) {}

  /// `give_up_at` 0: never. The request's id and sender are filled in.
  /// `fails_fast`: an error of a circuit breaker ends the call. Otherwise it continues.
  std::uint64_t call(KvRequest request, Done done, Time give_up_at = 0, bool fails_fast = false);
  /// Passes another node's request on to its `forward_to`, and the answer back.
  void forward(const KvRequest& request);
  void cancel(std::uint64_t id);
  void receive(NodeNumber from, const KvReply& reply);
  void step();

  void learn(const Descriptor& descriptor);
  /// The known descriptors, filled by refresh().
  [[nodiscard]] std::optional<Descriptor> route(RangeNumber range) const;
  /// Reads meta2 and then calls `done` (which may be empty).
  void refresh(std::function<void()> done);
  /// How many ranges list `node` in meta2. Each call reads it again; the answer is empty unless a
  /// read has ended in the last second.
  [[nodiscard]] std::optional<std::int64_t> count_replicas(NodeNumber node);
  [[nodiscard]] std::size_t slow_count() const;

 private:
  struct Route {
    Descriptor descriptor;
    NodeNumber holder = 0;
  };
  struct Call {
    KvRequest request;
    Done done;
    Time started_at = 0, give_up_at = 0, sent_at = 0, next_at = 0;
    NodeNumber target = 0;
    bool fails_fast = false;
    std::set<NodeNumber> tried;
    std::set<NodeNumber> asked_to_forward;
    bool is_for_other = false;  ///< It was forwarded, so it has one target and one attempt.
  };
  [[nodiscard]] NodeNumber choose_forwarder(Call& call, const Route& route) const;
  void attempt(Call& call);
  [[nodiscard]] NodeNumber choose(const Call& call, const Route& route) const;
  void load(RangeNumber range);

  Node& host_;
  std::map<RangeNumber, Route> routes_;
  std::map<std::uint64_t, Call> calls_;
  std::uint64_t last_id_ = 0;
  std::uint64_t refresh_call_ = 0;
  Time refreshed_at_ = 0;
  std::vector<std::function<void()>> refreshed_;
};

}  // namespace faultline::sim::cluster
