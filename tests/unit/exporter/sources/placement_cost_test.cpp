// How long reads of ranges may take, and which statements the cluster is spared.
#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "exporter/sources/gossip.hpp"
#include "exporter/sources/leaseholders.hpp"
#include "exporter/sources/placement.hpp"
#include "tests/unit/exporter/sources/fake_sources.hpp"

namespace faultline::sources {
namespace {

using std::chrono::seconds;

/// Its own clock, which only a scan or the test moves.
struct PlacementCost : testing::Test, Clock {
  struct Gateway final : sql::Session {
    Gateway(PlacementCost& owner, std::string at) : fixture(owner), address(std::move(at)) {}
    Result<sql::Rows> query(const std::string& statement, Deadline deadline) override {
      if (statement == PlacementSource::kStatement) {
        const auto takes = fixture.scan_takes[address];
        if (SystemClock{}.steady() + takes > deadline) return Error{ErrorCode::timeout, "late"};
        fixture.now += takes;
      }
      return test::FakeDatabase::Session{fixture.database}.query(statement, deadline);
    }
    std::int64_t generation() const override { return 1; }
    std::string server_version() const override { return "CockroachDB CCL v25.4.0 (linux)"; }
    PlacementCost& fixture;
    std::string address;
  };

  PlacementCost() {
    database.tables = {{PlacementSource::kStatement, {{"1", "1,2,3", "/Min"}}},
                       {PlacementSource::kReplicasStatement, {}}};
  }
  SteadyTime steady() const override { return now; }
  WallTime wall() const override { return {}; }
  Result<PlacementPart> read() { return source.read(SystemClock{}.steady() + seconds{10}); }
  std::int64_t sent(const std::string& part) const {
    return std::ranges::count_if(
        database.asked, [&](const auto& one) { return one.find(part) != std::string::npos; });
  }

  SteadyTime now;
  std::map<std::string, seconds> scan_takes;
  test::FakeDatabase database;
  Roster roster{{"a:1", "b:1"}, {}};
  GatewaySession session{
      "placement", roster,
      [this](const std::string& at) { return std::make_unique<Gateway>(*this, at); }, seconds{10},
      false};
  const ObserverClock observer_clock{*this};
  StatusTables status{roster, observer_clock, {.reads_nodes = false}};
  PlacementSource source{session, status, *this};
};

TEST_F(PlacementCost, ASlowScanSucceedsAtOnceAndTheFastestGatewayIsKept) {
  scan_takes = {{"a:1", seconds{12}}, {"b:1", seconds{20}}};
  for (int i = 0; i < 2; ++i) ASSERT_TRUE(read());
  for (int i = 0; i < 2; ++i) {
    ASSERT_TRUE(read());
    EXPECT_EQ(source.gateway(), "a:1");
    EXPECT_EQ(source.pause_least(), seconds{36});
  }
}

TEST_F(PlacementCost, AScanThatHasBecomeSlowGetsMoreTimeAfterEachTimeout) {
  ASSERT_TRUE(read());
  scan_takes = {{"a:1", seconds{100}}, {"b:1", seconds{100}}};
  EXPECT_FALSE(read());
  EXPECT_FALSE(read());
  EXPECT_TRUE(read());
  EXPECT_TRUE(read());
}

TEST_F(PlacementCost, OneSlowScanAfterAQuickOneDoesNotPutOffTheNext) {
  ASSERT_TRUE(read());
  scan_takes = {{"a:1", seconds{3}}, {"b:1", seconds{3}}};
  EXPECT_EQ(read()->previous_took, seconds{0});
  EXPECT_EQ(source.pause_least(), seconds{0});
}

TEST_F(PlacementCost, AMissingGrantCostsNoSecondStatement) {
  database.tables.clear();
  database.error = {ErrorCode::forbidden, "run GRANT"};
  EXPECT_FALSE(read());
  EXPECT_EQ(sent("SHOW CLUSTER RANGES"), 0);
}

TEST_F(PlacementCost, TheStoresOfManyNodesAreReadAgainAfterAStartOrTenMinutes) {
  for (int node = 1; node <= 30; ++node) {
    const auto id = std::to_string(node);
    database.tables[PlacementSource::kStatement].push_back({id, id, "/Table/106"});
    database.tables[StatusTables::kStoresStatement].push_back({id, id, "9", "5", "4", "1", "1"});
    database.tables[PlacementSource::kStartsStatement].push_back({id, "yesterday"});
  }
  const auto reads_within = [&](int minutes) {
    database.asked.clear();
    for (int i = 0; i < minutes; ++i, now += seconds{60}) EXPECT_EQ(read()->space.size(), 30U);
    return sent("kv_store_status");
  };
  EXPECT_EQ(reads_within(2), 2);
  EXPECT_EQ(reads_within(20), 2);
  database.tables[PlacementSource::kStartsStatement][4][1] = "today";
  EXPECT_EQ(reads_within(5), 2);
}

TEST_F(PlacementCost, LeasesAreAskedByRangeAndNotAtAllOfALargeTable) {
  database.tables[GossipSource::kStatement] = {};
  const TableName table{"a", "public", "t"};
  auto& ranges =
      database
          .tables[R"(SELECT range_id FROM [SHOW RANGES FROM TABLE "a"."public"."t"] LIMIT 1001)"];
  ranges = {sql::Row{"7"}, sql::Row{"9"}};
  database
      .tables["SELECT range_id, lease_holder FROM crdb_internal.ranges WHERE range_id IN (7, 9)"] =
      {{"7", "1"}, {"9", "3"}};
  EXPECT_EQ(read_leaseholders(session, table, test::soon())->holders.at(9), StoreId{3});
  ranges.resize(1001, sql::Row{"8"});
  EXPECT_EQ(read_leaseholders(session, table, test::soon()).error().code, ErrorCode::too_large);
  EXPECT_EQ(sent("lease_holder"), 1);
}

}  // namespace
}  // namespace faultline::sources
