#include "exporter/observe/observer_clock.hpp"

#include <chrono>
#include <set>
#include <string>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "common/wire/json_write.hpp"
#include "common/wire/snapshot_read.hpp"

namespace faultline::observe {
namespace {

/// Returns a snapshot with one of each part that the stages fill before the times are moved.
ClusterSnapshot with_every_part() {
  ClusterSnapshot snapshot;
  auto& node = snapshot.nodes.emplace_back();
  node.id = NodeId{1};
  node.stores.emplace().emplace_back();
  node.connectivity.peers.emplace_back();
  snapshot.ledger.emplace();
  snapshot.sources.emplace_back();
  snapshot.connectivity.cuts.emplace_back();
  snapshot.connectivity.links.emplace().emplace_back();
  snapshot.table_checks.emplace().tables.emplace_back().silence.emplace();
  return snapshot;
}

TEST(ObserverClock, EachTimeOfTheSnapshotIsMovedOrBelongsToAnotherClock) {
  const std::set<std::string> of_other_clocks{"/clients/at_ms",
                                              "/ledger/checked_until_ms",
                                              "/ledger/stale_at_ms",
                                              "/nodes/0/probe/failing_since_ms",
                                              "/nodes/0/probe/read_at_ms",
                                              "/clients_balanced/at_ms",
                                              "/nodes/0/clients/at_ms",
                                              "/nodes/0/container/since_ms",
                                              "/nodes/0/liveness/expires_at_ms",
                                              "/nodes/0/liveness/next_at_ms",
                                              "/nodes/0/started_at_ms",
                                              "/verdict/probe/read_at_ms"};
  using Pointer = nlohmann::json::json_pointer;
  auto document = wire::to_json(with_every_part());
  const auto fields = document.flatten();
  std::set<std::string> times;
  for (const auto& field : fields.items()) {
    const auto& path = field.key();
    if (path.starts_with("/judgement") || path.starts_with("/healing")) continue;  // Come later.
    if (path.ends_with("at_ms") || path.ends_with("since_ms") || path.ends_with("until_ms"))
      times.insert(path);
  }
  ASSERT_GT(times.size(), of_other_clocks.size());
  for (const auto& path : times) document[Pointer{path}] = 1'000;
  auto snapshot = wire::read_snapshot(document);
  move_own_times(snapshot, std::chrono::seconds{1});
  const auto moved = wire::to_json(snapshot);
  for (const auto& path : times) {
    EXPECT_EQ(moved.at(Pointer{path}), of_other_clocks.contains(path) ? 1'000 : 2'000)
        << "If the observer's clock sets " << path
        << ", add it to move_own_times in exporter/observe/observer_clock.cpp. Otherwise list it "
           "here.";
  }
}

}  // namespace
}  // namespace faultline::observe
