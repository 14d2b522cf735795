#include "tests/oracle/truth.hpp"

#include <algorithm>
#include <cstddef>
#include <vector>

namespace faultline::oracle {

namespace {

/// An isolated voter is of use only to a range that has no other.
std::vector<const model::Node*> running_voters(const World& world, const model::Descriptor& range) {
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

/// Those that can acknowledge a write.
std::vector<const model::Node*> working_voters(const World& world, const model::Descriptor& range) {
  auto voters = running_voters(world, range);
  if (world.history().snapshot_takes.count() == 0 || range.table_id < kFirstUserTable)
    return voters;
  const auto last_change = [&](const model::Node* node) {
    const auto* replica = node->replica(range.range);
    return replica == nullptr ? 0 : replica->copy().index;
  };
  std::uint64_t newest = 0;
  for (const auto* node : voters) newest = std::max(newest, last_change(node));
  std::erase_if(voters,
                [&](const auto* node) { return model::is_beyond_log(last_change(node), newest); });
  return voters;
}

bool is_majority(std::size_t voters, const model::Descriptor& range) {
  return 2 * voters > range.replicas.size();
}

/// Returns the most of these voters that one of them could lead, itself included. That takes
/// packets in both directions. Cuts that are younger than `unseen` are ignored.
std::size_t most_in_touch(const World& world, const std::vector<const model::Node*>& voters,
                          milliseconds unseen = {}) {
  const auto sends = [&](const model::Node* from, const model::Node* to) {
    const auto& cuts = world.hosts().at(World::host_at(from->config().address)).cut_from;
    const auto cut = cuts.find(World::host_at(to->config().address));
    return cut == cuts.end() || world.now() - cut->second < unseen.count() * model::kMillisecond;
  };
  std::ptrdiff_t most = 0;
  for (const auto* leader : voters) {
    const auto follows = [&](const auto* one) { return sends(leader, one) && sends(one, leader); };
    most = std::max(most, std::ranges::count_if(voters, follows));
    if (most == std::ssize(voters)) break;
  }
  return static_cast<std::size_t>(most);
}

/// A node is being decommissioned from the moment in which it knows that.
bool is_about_to_go(const model::Node* node) {
  const auto record = node->liveness(node->self());
  return node->phase() == model::Phase::draining || (record && record->membership != "active");
}

bool needs(const World& world, const model::Descriptor& range,
           const std::set<model::NodeNumber>& nodes, milliseconds unseen = {}) {
  auto voters = working_voters(world, range);
  if (!is_majority(voters.size(), range)) return false;
  const auto stopped =
      std::erase_if(voters, [&](const model::Node* node) { return nodes.contains(node->self()); });
  std::erase_if(voters, is_about_to_go);
  return stopped > 0 && !is_majority(most_in_touch(world, voters, unseen), range);
}

}  // namespace

std::set<model::RangeNumber> truly_without_quorum(const World& world) {
  std::set<model::RangeNumber> lost;
  for (const auto& [id, range] : world.ranges()) {
    if (!is_majority(most_in_touch(world, working_voters(world, range)), range)) lost.insert(id);
  }
  return lost;
}

bool some_node_runs_without_liveness(const World& world) {
  return std::ranges::any_of(world.hosts(), [&](const auto& host) {
    const auto* node = world.awake(host.first);
    return node != nullptr && !node->live_now();
  });
}

bool some_node_is_about_to_go(const World& world) {
  return std::ranges::any_of(world.hosts(), [&](const auto& host) {
    const auto* node = world.awake(host.first);
    return node != nullptr && is_about_to_go(node);
  });
}

bool stopping_loses_quorum(const World& world, const std::set<model::NodeNumber>& nodes,
                           milliseconds unseen) {
  return std::ranges::any_of(
      world.ranges(), [&](const auto& range) { return needs(world, range.second, nodes, unseen); });
}

std::vector<std::string> tables_needing(const World& world,
                                        const std::set<model::NodeNumber>& nodes) {
  std::set<std::string> names;
  for (const auto& table : kUserTables) {
    for (auto range = table.first_range; range <= table.last_range; ++range) {
      if (needs(world, world.ranges().at(range), nodes))
        names.insert(std::string{"shop."} + table.name);
    }
  }
  return {names.begin(), names.end()};
}

bool any_needs_snapshot(const World& world) {
  return std::ranges::any_of(world.ranges(), [&](const auto& range) {
    return working_voters(world, range.second) != running_voters(world, range.second);
  });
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

bool has_voters(const World& world, model::NodeNumber node) {
  return std::ranges::any_of(world.ranges(),
                             [&](const auto& range) { return range.second.store_on(node) != 0; });
}

bool needs_nobody(const World& world) {
  const auto is_well = [&](const auto& each) {
    const auto& host = each.second;
    return !host.node || !has_voters(world, host.node->self()) ||
           (host.cut_from.empty() && !is_about_to_go(host.node.get()));
  };
  return is_truly_whole(world) && std::ranges::all_of(world.hosts(), is_well) &&
         world.nodes_that_are("decommissioning").empty();
}

bool is_beyond_repair(const World& world, bool with_restarts) {
  return std::ranges::any_of(world.ranges(), [&](const auto& range) {
    const auto left = std::ranges::count_if(world.hosts(), [&](const auto& each) {
      const auto& [number, host] = each;
      const auto store = range.second.store_on(world.node_on(number));
      return store != 0 && std::ranges::count(world.history().lost_hosts, number) == 0 &&
             (with_restarts || !host.node || std::ranges::count(host.node->store_ids(), store) > 0);
    });
    return !is_majority(static_cast<std::size_t>(left), range.second);
  });
}

bool shrinks_without_spare(const World& world, const std::set<model::NodeNumber>& nodes) {
  auto staying = world.nodes_that_are("active");
  if (std::erase_if(staying, [&](auto node) { return nodes.contains(node); }) == 0) return false;
  return std::ranges::any_of(world.ranges(), [&](const auto& each) {
    const auto& range = each.second;
    const auto wanted =
        std::max<std::int64_t>(3, model::needed_voters(range.factor, std::ssize(staying)));
    const auto running = running_voters(world, range).size();
    return wanted < std::ssize(range.replicas) && running <= (range.replicas.size() / 2) + 1;
  });
}

}  // namespace faultline::oracle
