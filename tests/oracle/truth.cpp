#include "tests/oracle/truth.hpp"

#include <algorithm>
#include <cstddef>
#include <vector>

namespace faultline::oracle {

namespace {

/// The voters that work. An isolated one is of use only to a range that has no other.
std::vector<const model::Node*> working_voters(const World& world, const model::Descriptor& range) {
  std::vector<const model::Node*> found;
  for (const auto& [number, host] : world.hosts()) {
    if (!host.node || host.paused || (host.isolated && range.replicas.size() > 1)) continue;
    const auto store = range.store_on(host.node->self());
    if (store != 0 && std::ranges::count(host.node->store_ids(), store) > 0) {
      found.push_back(host.node.get());
    }
  }
  return found;
}

bool is_majority(std::size_t voters, const model::Descriptor& range) {
  return 2 * voters > range.replicas.size();
}

/// The most of these that one of them reaches, itself included.
std::size_t most_in_touch(const World& world, const std::vector<const model::Node*>& voters) {
  const auto votes = [&](int host) { return std::ranges::count(voters, world.awake(host)) > 0; };
  const bool is_cut = std::ranges::any_of(world.hosts(), [&](const auto& each) {
    return each.second.cut_from != 0 && votes(each.first) && votes(each.second.cut_from);
  });
  // There is one cut at most, so a third reaches all.
  return is_cut && voters.size() == 2 ? 1 : voters.size();
}

/// A node is being decommissioned from the moment in which it knows that.
bool is_about_to_go(const model::Node* node) {
  const auto record = node->liveness(node->self());
  return node->phase() == model::Phase::draining || (record && record->membership != "active");
}

}  // namespace

std::set<model::RangeNumber> truly_without_quorum(const World& world) {
  std::set<model::RangeNumber> lost;
  for (const auto& [id, range] : world.ranges()) {
    if (!is_majority(most_in_touch(world, working_voters(world, range)), range)) lost.insert(id);
  }
  return lost;
}

bool stopping_loses_quorum(const World& world, const std::set<model::NodeNumber>& nodes) {
  for (const auto& [id, range] : world.ranges()) {
    auto voters = working_voters(world, range);
    if (!is_majority(voters.size(), range)) continue;
    const auto stopped = std::erase_if(
        voters, [&](const model::Node* node) { return nodes.contains(node->self()); });
    std::erase_if(voters, is_about_to_go);
    if (stopped > 0 && !is_majority(voters.size(), range)) return true;
  }
  return false;
}

bool is_truly_whole(const World& world) {
  return std::ranges::all_of(world.ranges(), [&](const auto& range) {
    return working_voters(world, range.second).size() == range.second.replicas.size();
  });
}

bool has_liveness_lapsed(const World& world, int gateway) {
  return std::ranges::any_of(world.hosts(), [&](const auto& each) {
    const auto& [number, host] = each;
    const bool is_heard = !host.isolated || number == gateway;
    return host.node && !host.paused && is_heard && !host.node->live_now();
  });
}

}  // namespace faultline::oracle
