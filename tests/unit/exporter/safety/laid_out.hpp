#pragma once

#include <memory>
#include <numeric>
#include <random>
#include <string>
#include <vector>

#include "exporter/safety/impact.hpp"
#include "tests/unit/exporter/good_reading.hpp"
#include "tests/unit/exporter/sources/placed.hpp"

namespace faultline::test {

inline std::vector<NodeId> node_ids(const std::vector<int>& numbers) {
  std::vector<NodeId> ids;
  ids.reserve(numbers.size());
  for (const int number : numbers) ids.push_back(NodeId{number});
  return ids;
}

/// Builds a healthy cluster with hand-placed ranges, whose nodes have all shown signs of life. Node
/// n has store n, of 100 GiB with 10 GiB in use.
struct LaidOut {
  static constexpr std::int64_t kGiB = std::int64_t{1} << 30U;
  static constexpr WallTime kNow{milliseconds{1'000'000}};

  explicit LaidOut(const std::vector<std::string>& localities) {
    known.anything_read = known.liveness_known = known.placement_on = true;
    known.placement_read_at = test::observed(kNow);
    known.verdict.state = VerdictState::available;
    known.made_at = kNow;
    for (const auto& locality : localities) {
      const NodeId id{std::ssize(known.nodes) + 1};
      auto& node = known.nodes.emplace_back(
          observe::NodeRecord{.id = id, .state = observe::NodeState::up, .leases = 0});
      node.renewed_at = SteadyTime::max();
      node.ready = node.stores = node.caught_up = {YesNo::yes, test::observed(kNow)};
      node.writes = node.links = node.health = {YesNo::yes, test::observed(kNow)};
      node.address = "db" + std::to_string(id.value) + ":26257";
      node.locality = locality;
      known.stores[StoreId{id.value}] = part.stores[StoreId{id.value}] = id;
      use(static_cast<int>(id.value), 10);
    }
  }
  /// Returns a cluster with node 1 in zone z0, node 2 in z1, and so on round-robin.
  static LaidOut in_zones(int nodes, int zones) {
    std::vector<std::string> localities;
    localities.reserve(static_cast<std::size_t>(nodes));
    for (int i = 0; i < nodes; ++i) {
      localities.push_back("region=r,zone=z" + std::to_string(i % zones));
    }
    return LaidOut{localities};
  }

  void use(int node, std::int64_t gib) {
    part.space[StoreId{node}] = {100 * kGiB, (100 - gib) * kGiB, gib * kGiB};
  }
  /// Adds a range that starts at `key`, with voters on the nodes `on` and non-voters on `others`.
  void add(const std::string& key, const std::vector<int>& on,
           const std::vector<int>& others = {}) {
    sources::RangeRow range{part.groups.ranges() + 1, key, {}};
    for (const int node : on) range.voters.push_back(StoreId{node});
    for (const int node : others) range.others.push_back(StoreId{node});
    part.groups.add(range);
    voters.push_back(on);
  }
  /// Adds a range with voters on 1, 3 or 5 random nodes, most often on 3.
  void add_random(const std::string& key, std::mt19937& dice) {
    std::vector<int> all(known.nodes.size());
    std::iota(all.begin(), all.end(), 1);
    std::ranges::shuffle(all, dice);
    const auto lot = dice() % 60;
    const std::size_t wanted = lot < 15 ? 5 : 3;
    all.resize(std::min(all.size(), lot == 0 ? 1 : wanted));
    add(key, all);
  }
  /// Gives a table its own zone configuration.
  void configure(std::int64_t table, const std::vector<std::string>& fields) {
    zones.tables[table] = zone_config(fields);
  }
  /// Leaves what a user without privileges on tables sees.
  void hide_tables() { zones = {zones.named, zones.databases}; }
  observe::NodeRecord& node(int number) {
    return known.nodes.at(static_cast<std::size_t>(number) - 1);
  }
  const observe::ImpactBasis& basis() {
    known.placement = std::make_shared<const sources::PlacementPart>(part);
    known.zones = std::make_shared<const sources::ZonesPart>(zones);
    return known;
  }

  /// Counts the ranges that lack a majority if `stopped` stop too. It uses no code of the exporter.
  std::int64_t lost_without(const std::vector<NodeId>& stopped) {
    return std::ranges::count_if(voters, [&](const std::vector<int>& on) {
      const auto is_left = [&](int one) {
        return node(one).may_be_up() && std::ranges::count(stopped, NodeId{one}) == 0;
      };
      return 2 * std::ranges::count_if(on, is_left) <= std::ssize(on);
    });
  }

  observe::ImpactBasis known;
  sources::PlacementPart part;
  sources::ZonesPart zones = unconstrained_zones();
  std::vector<std::vector<int>> voters;
};

}  // namespace faultline::test
