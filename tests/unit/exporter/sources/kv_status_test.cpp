#include "exporter/sources/kv_status.hpp"

#include <gmock/gmock.h>

#include "common/wire/activity_json.hpp"
#include "exporter/sources/placement.hpp"
#include "tests/unit/exporter/stepped_clock.hpp"

namespace faultline::sources {
namespace {

using testing::HasSubstr;

Deadline soon() { return std::chrono::steady_clock::now() + std::chrono::seconds{2}; }

/// Answers statements from a table; what is not in it is refused.
struct KvStatus : testing::Test {
  struct Session final : sql::Session {
    explicit Session(KvStatus& owner) : test(owner) {}
    Result<sql::Rows> query(const std::string& statement, Deadline) override {
      test.asked.push_back(statement);
      if (test.error && statement.ends_with("_status")) return *test.error;
      const auto rows = test.tables.find(statement);
      if (rows == test.tables.end()) return Error{ErrorCode::forbidden, "run GRANT"};
      return rows->second;
    }
    std::int64_t generation() const override { return test.generation; }
    KvStatus& test;
  };
  std::map<std::string, sql::Rows> tables;
  std::vector<std::string> asked;
  std::int64_t generation = 1;
  Roster roster{{"a:1"}, {}};
  GatewaySession session{"kv", roster,
                         [this](const std::string&) { return std::make_unique<Session>(*this); },
                         milliseconds{500}, false};
  std::optional<Error> error;  ///< Of the status tables.
  test::SteppedClock clock;
  const ObserverClock observer_clock{clock};
  StatusTables status{roster, observer_clock, {}};

  [[nodiscard]] std::int64_t liveness_scans() const {
    return std::ranges::count_if(asked, [](const auto& one) { return one.ends_with("_status"); });
  }
};

constexpr auto kActivity =
    R"({"1":{"incoming":0,"outgoing":0,"latency":0},"2":{"latency":412345},"x":{"latency":1},"3":{}})";
constexpr auto kNow = "1795423400.5";

TEST_F(KvStatus, WhatADeadNodeWroteLastIsNotTold) {
  tables = {{StatusTables::kNodesStatement,
             {{"1", "2026-11-23 08:43:15.1", kActivity, kNow},
              {"2", "2026-11-23 08:42:50.5", std::nullopt, kNow},
              {"3", "2026-11-23 08:42:50.4", kActivity, kNow}}},
            {StatusTables::kGaugesStatement,
             {{"1", "1", "1000", "900", "100", "65", "31"},
              {"2", "4", "1000", "900", "100", "65", "20"},
              {"3", "3", "1000", "900", "100", "64", "12"}}}};
  KvStatusSource source{session, status, roster, clock};
  const auto part = source.read(soon());
  ASSERT_TRUE(part) << part.error().message;
  ASSERT_EQ(part->nodes.size(), 2U) << "30.1 s old is too old, 30 s is not";
  EXPECT_EQ(part->nodes[0].latency_ms.size(), 1U);
  EXPECT_DOUBLE_EQ(part->nodes[0].latency_ms.at(NodeId{2}), 0.412345);
  ASSERT_EQ(part->stores.size(), 2U);
  EXPECT_EQ(part->stores[1].id, StoreId{4});
  EXPECT_EQ(part->stores[1].leases, 20);
}

TEST_F(KvStatus, AllSourcesTogetherScanTheLivenessRangeOnceInFiveSeconds) {
  tables = {{StatusTables::kNodesStatement, {{"1", "2026-11-23 08:43:15.1", kActivity, kNow}}},
            {StatusTables::kGaugesStatement, {{"1", "1", "1000", "900", "100", "65", "31"}}},
            {PlacementSource::kStatement, {{"1", "1"}}}};
  KvStatusSource source{session, status, roster, clock};
  PlacementSource placement{session, status, clock};
  const auto scans_in_a_minute = [&] {
    asked.clear();
    for (int i = 0; i < 600; ++i, clock.advance(milliseconds{100})) {
      EXPECT_EQ(placement.read(soon())->stores.empty(), error.has_value());
      EXPECT_EQ(source.read(soon()).has_value(), !error);
    }
    return liveness_scans();
  };
  EXPECT_EQ(scans_in_a_minute(), 12);
  error = Error{ErrorCode::timeout, "no answer"};
  EXPECT_EQ(scans_in_a_minute(), 6) << "a statement that hangs has scanned as well";
}

TEST_F(KvStatus, TwoExportersShareTheLimitAndNoneReadsJustBeforeTheStatusIsDue) {
  using std::chrono::seconds;
  tables = {{StatusTables::kNodesStatement, {}}, {StatusTables::kStoresStatement, {}}};
  StatusTables shared{roster, observer_clock, {.watchers = 2}};
  const auto scans_in = [&](int time) {
    asked.clear();
    for (; time > 0; --time, clock.advance(seconds{1}))
      EXPECT_TRUE(shared.read(session, StatusTables::Gateway::any, soon())->nodes);
    return liveness_scans();
  };
  EXPECT_EQ(scans_in(60), 6);
  roster.set_status_due(observer_clock.now() + seconds{15});
  EXPECT_EQ(scans_in(15), 0);
  EXPECT_EQ(scans_in(1), 2);
}

TEST_F(KvStatus, AnAnswerThatIsKeptGrowsOlder) {
  tables = {{StatusTables::kNodesStatement, {{"1", "2026-11-23 08:43:15.5", kActivity, kNow}}},
            {StatusTables::kGaugesStatement, {}}};
  KvStatusSource source{session, status, roster, clock};
  EXPECT_EQ(source.read(soon())->nodes.at(0).age, std::chrono::seconds{5});
  clock.advance(std::chrono::seconds{7});
  EXPECT_EQ(source.read(soon())->nodes.at(0).age, std::chrono::seconds{12});
  EXPECT_EQ(std::chrono::round<std::chrono::seconds>(source.pause_least()).count(), 3);
}

TEST_F(KvStatus, AStatementThatReachedNoNodeIsSentAgainAtOnce) {
  tables = {{StatusTables::kNodesStatement, {}}, {StatusTables::kStoresStatement, {}}};
  KvStatusSource source{session, status, roster, clock};
  error = Error{ErrorCode::unavailable, "connection refused"};
  EXPECT_FALSE(source.read(soon()));
  error.reset();
  EXPECT_TRUE(source.read(soon()));
}

TEST_F(KvStatus, TheSendQueueComesWithTheStatusOfTheNodeAndNullIsNotZero) {
  EXPECT_THAT(StatusTables::kNodesStatement,
              HasSubstr("now_s, metrics->>'kvflowcontrol.send_queue.bytes'"));
  const auto nodes = parse_node_status({{"1", "2026-11-23 08:43:15.1", "{}", kNow, "2e+07"},
                                        {"2", "2026-11-23 08:43:15.1", "{}", kNow, std::nullopt}});
  ASSERT_TRUE(nodes);
  EXPECT_EQ(nodes->at(0).gauges.bytes_held_back, 20'000'000);
  EXPECT_EQ(nodes->at(1).gauges.bytes_held_back, std::nullopt);
}

TEST_F(KvStatus, SettingsAreReadEachTimeAndUnknownWhereRefusedOrMissing) {
  tables = {{StatusTables::kNodesStatement, {}}, {StatusTables::kStoresStatement, {}}};
  KvStatusSource source{session, status, roster, clock};
  EXPECT_EQ(source.read(soon())->upgrade, UpgradeSettings{});
  auto& settings = tables[ClusterSettings::kStatement];
  settings = {{"server.time_until_store_dead", "1m15s"},
              {"version", "23.1"},
              {"cluster.preserve_downgrade_option", ""}};
  clock.advance(StatusTables::kReadEvery);
  auto part = source.read(soon());
  EXPECT_EQ(part->time_until_store_dead, milliseconds{75'000});
  EXPECT_EQ(part->time_after_store_suspect, std::nullopt);
  EXPECT_EQ(part->upgrade, (UpgradeSettings{"23.1", "", std::nullopt}));
  settings = {{"server.time_after_store_suspect", "45s"},
              {"cluster.auto_upgrade.enabled", "false"}};
  clock.advance(StatusTables::kReadEvery);
  part = source.read(soon());
  EXPECT_EQ(part->time_after_store_suspect, milliseconds{45'000});
  EXPECT_EQ(part->upgrade.auto_upgrade_enabled, false);
}

TEST_F(KvStatus, CellsThatCannotBeReadAreNamed) {
  EXPECT_THAT(parse_node_status({{"1", "2026-11-23 08:43:15.1", "[", kNow}}).error().message,
              HasSubstr("activity"));
  EXPECT_THAT(parse_store_status({{"1", "1", "9", "5", "4", "x"}}).error().message,
              HasSubstr("range_count"));
  EXPECT_FALSE(wire::read_peer_latencies("[]"));
}

TEST_F(KvStatus, ManyNodesAreAskedSeldomAndTooManyNotAtAll) {
  tables = {{StatusTables::kNodesStatement, {}}, {StatusTables::kStoresStatement, {}}};
  const auto with_nodes = [](std::int64_t count) {
    std::vector<Member> members;
    for (std::int64_t id = 1; id <= count; ++id) {
      members.push_back({NodeId{id}, "a:" + std::to_string(id), {}, Answering::ready});
    }
    return members;
  };
  KvStatusSource source{session, status, roster, clock};
  roster.set(with_nodes(21));
  ASSERT_TRUE(source.read(soon()));
  EXPECT_EQ(source.pause_least(), KvStatusSource::kPauseOfMany);
  roster.set(with_nodes(101));
  EXPECT_FALSE(source.read(soon()));
  EXPECT_THAT(source.off(), HasSubstr("off above 100 nodes (there are 101)"));
}

TEST_F(KvStatus, TheDescriptorsAreReadAsOftenAsTheirNumberAllows) {
  PlacementSource source{session, status, clock};
  tables["SELECT 1"] = {{"1"}};
  const auto read = [&](std::int64_t replicas, std::size_t ranges) {
    tables[PlacementSource::kReplicasStatement] = {
        {std::to_string(replicas)}, {"0"}, {"-3"}, {std::nullopt}};
    tables[PlacementSource::kStatement] = sql::Rows(ranges, {"1", "1,2,3"});
    return source.read(soon()).has_value();
  };
  EXPECT_TRUE(read(29'997, 9'999));
  EXPECT_EQ(source.pause_least(), milliseconds{0});
  EXPECT_TRUE(read(30'000, 10'000));
  EXPECT_EQ(source.pause_least(), PlacementSource::kPauseOfMany);
  EXPECT_TRUE(read(3'000'000, 1));
  EXPECT_EQ(source.off(), "");
  ++generation;
  EXPECT_FALSE(read(33'000'000, 1)) << "too many are not read even once";
  EXPECT_THAT(source.off(), HasSubstr("5000000"));
  EXPECT_EQ(source.pause_least(), PlacementSource::kPauseOfMany);
  tables.erase(PlacementSource::kReplicasStatement);
  EXPECT_TRUE(source.read(soon())) << "who may not see gossip is not kept from the ranges";
}

TEST_F(KvStatus, FewRangesAreNotGuessedAgainOnTheSameConnection) {
  tables = {{PlacementSource::kReplicasStatement, {{"3"}}},
            {PlacementSource::kStatement, {{"1", "1,2,3"}}}};
  PlacementSource source{session, status, clock};
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(source.read(soon()));
  EXPECT_EQ(std::ranges::count(asked, PlacementSource::kReplicasStatement), 1);
}

}  // namespace
}  // namespace faultline::sources
