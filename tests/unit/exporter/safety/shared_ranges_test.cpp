// From the server's rows to the tables that answers name.
#include <algorithm>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "exporter/observe/basis/impact_basis.hpp"
#include "exporter/observe/basis/outage.hpp"
#include "exporter/observe/basis/ranges.hpp"
#include "exporter/safety/survival.hpp"
#include "tests/unit/exporter/safety/laid_out.hpp"
#include "tests/unit/exporter/sources/fake_sources.hpp"

namespace faultline::observe {
namespace {

using namespace questions;
using sources::TableNameReader;
using testing::ElementsAre;
using testing::HasSubstr;

struct SharedRanges : testing::Test {
  SharedRanges() {
    database.error.code = ErrorCode::forbidden;
    database.tables[TableNameReader::kNamespaceStatement] = {{"1", "0", "0", "system"},
                                                             {"100", "0", "0", "a"},
                                                             {"101", "0", "0", "b"},
                                                             {"102", "0", "0", "faultline_probe"}};
  }
  void name(int id, int parent, const std::string& name) {
    database.tables[TableNameReader::kNamespaceStatement].push_back(
        {std::to_string(id), std::to_string(parent), "29", name});
  }
  /// Reads ranges with these start keys. The one at `weak` has its only replica on n4.
  void read(const std::vector<std::string>& keys, const std::string& weak) {
    auto& rows = database.tables[sources::PlacementSource::kStatement] = {{"1", "1,2,3", "/Min"}};
    for (const auto& key : keys)
      rows.push_back({std::to_string(rows.size() + 1), key == weak ? "4" : "1,2,3", key});
    cluster.part = source.read(test::soon()).value();
  }
  Impact without_n4() {
    return impact(cluster.basis(), {{NodeId{4}}, ImpactFault::stop, {}}, test::LaidOut::kNow)
        .value();
  }
  Outage outage() {
    ClusterSnapshot snapshot;
    snapshot.verdict.computed.valid = true;
    snapshot.verdict.computed.ranges_unavailable = 1;
    auto basis = cluster.basis();
    basis.nodes.back().state = NodeState::down;
    return outage_of(snapshot, basis);
  }
  Survival of_database(const std::string& name) {
    return survival(cluster.basis(), {}, {SurvivalLevel::node, {name}}, test::LaidOut::kNow)
        .value();
  }

  test::FakeDatabase database;
  sources::Roster roster{{"a:1"}, {}};
  sources::GatewaySession session{"placement", roster, database.factory(), milliseconds{500},
                                  false};
  SystemClock clock;
  const ObserverClock observer_clock{clock};
  sources::StatusTables status{roster, observer_clock, {.reads_nodes = false}};
  sources::PlacementSource source{session, status, clock};
  test::LaidOut cluster = test::LaidOut::in_zones(4, 4);
};

TEST_F(SharedRanges, TheUsersTablesAreCountedOnlyIfAllHaveNames) {
  name(106, 100, "big");
  name(107, 100, "small");
  name(108, 102, "probe");
  read({"/Table/106", "/Table/106/1/5", "/Table/108"}, "/Table/106/1/5");
  EXPECT_EQ(count_contents(*cluster.basis().placement), (Contents{2, 1, "a", 1, 3}));
  cluster.part.names_known = sources::NamesKnown::visible;
  EXPECT_EQ(count_contents(*cluster.basis().placement), (Contents{{}, {}, "", 1, 3}));
}

TEST_F(SharedRanges, AnOutageSaysWhatALostSystemRangeStops) {
  const std::vector<std::string> keys{"/System/NodeLiveness", "/System/tsd"};
  read(keys, keys[0]);
  EXPECT_THAT(outage().system, ElementsAre("node liveness (which can stop every table)"));
  read(keys, keys[1]);
  EXPECT_THAT(outage().system, ElementsAre("DB Console metrics"));
}

TEST_F(SharedRanges, TheProbeIsNotAffectedByTheEmptyRangesAtTheEndsOfItsTable) {
  name(108, 102, "ledger");
  std::vector<std::string> keys{"/Table/108"};
  for (const char digit : std::string{"0123456789abcdefg"}) {
    keys.push_back(std::string{"/Table/108/1/\""} + digit + '"');
  }
  for (const auto& weak : keys) {
    read(keys, weak);
    EXPECT_EQ(outage().probe_table, weak != keys.front() && weak != keys.back()) << weak;
  }
  read({keys.front()}, keys.front());
  EXPECT_TRUE(outage().probe_table) << "it could not be split";
}

TEST_F(SharedRanges, TheProbeIsAffectedByARangeThatBeginsBeforeItsUnsplitTable) {
  name(106, 100, "t");
  name(108, 102, "ledger");
  read({"/Table/106"}, "/Table/106");
  EXPECT_TRUE(outage().probe_table);
  read({"/Table/106", "/Table/108"}, "/Table/106");
  EXPECT_FALSE(outage().probe_table);
}

TEST_F(SharedRanges, TheCounterIsListedWithItsSharedRangeAmongAnyNumberOfTables) {
  for (int id = 106; id < 200; ++id) name(id, 100, "t" + std::to_string(id));
  name(200, 102, "ledger");
  name(201, 102, "counter");
  read({"/Table/106", "/Table/200/1/\"g\""}, "");
  const auto tables = list_ranges(&cluster.basis(), nullptr, test::LaidOut::kNow).tables;
  const auto counter = std::ranges::find(tables, "faultline_probe.counter", &TableRanges::name);
  ASSERT_NE(counter, tables.end());
  EXPECT_EQ(counter->ranges, 0);
  EXPECT_EQ(counter->shared_range.value().id, 3);
  EXPECT_EQ(counter->shared_range.value().table, "faultline_probe.ledger");
  EXPECT_EQ(count_contents(*cluster.basis().placement).tables, 94);
}

TEST_F(SharedRanges, EveryTableOfARangeCountsAndTheRangeOnce) {
  name(106, 100, "big");
  name(107, 101, "small");
  name(108, 101, "tiny");
  name(109, 101, "own");
  read({"/Table/106", "/Table/106/1/5", "/Table/109"}, "/Table/106/1/5");
  EXPECT_THAT(without_n4().tables, ElementsAre("a.big", "b.small", "b.tiny"));
  EXPECT_EQ(outage().tables, without_n4().tables);
  EXPECT_EQ(outage().tables_total, 4);
  const auto b = of_database("b");
  EXPECT_EQ(b.answer, YesNo::no);
  EXPECT_EQ(b.databases.at(0).ranges, 2);
  EXPECT_EQ(b.databases.at(0).node.ranges_at_risk, 1);
  const auto small = list_ranges(&cluster.basis(), nullptr, test::LaidOut::kNow).tables.at(2);
  EXPECT_EQ(small.name, "b.small");
  EXPECT_EQ(small.ranges, 0);
  EXPECT_EQ(small.shared_range.value().id, 3);
  read({"/Table/106", "/Table/106/1/5", "/Table/109"}, "/Table/106");
  EXPECT_THAT(without_n4().tables, ElementsAre("a.big"));
}

TEST_F(SharedRanges, TheRowsBeforeATablesFirstSplitLieInTheRangeBefore) {
  name(106, 100, "t");
  name(107, 100, "u");
  for (const std::string key : {"/Table/107/1/5", "/Table/107/2"}) {
    read({"/Table/106", key}, "/Table/106");
    EXPECT_THAT(without_n4().tables, ElementsAre("a.t", "a.u"));
    EXPECT_EQ(of_database("a").databases.at(0).ranges, 2);
  }
  read({"/Table/106", "/Table/107/1"}, "/Table/106");
  EXPECT_THAT(without_n4().tables, ElementsAre("a.t"));
}

TEST_F(SharedRanges, RangesOfTheSystemTheProbeAndDroppedTablesHoldTablesToo) {
  name(104, 100, "first");
  name(105, 1, "of_system");
  read({"/Table/66"}, "/Table/66");
  EXPECT_THAT(outage().tables, ElementsAre("a.first"));
  name(106, 102, "ledger");
  name(107, 100, "later");
  name(109, 100, "last");
  read({"/Table/66", "/Table/106/1/\"g\"", "/Table/108"}, "/Table/106/1/\"g\"");
  EXPECT_THAT(outage().tables, ElementsAre("a.later"));
  read({"/Table/66", "/Table/108"}, "/Table/108");
  EXPECT_THAT(outage().tables, ElementsAre("a.last"));
}

TEST_F(SharedRanges, ViewsAndTypesAreNoTables) {
  int id = 106;
  for (const char* each : {"t", "_t", "view", "kind", "_kind", "hidden"}) name(id++, 100, each);
  const auto relations = TableNameReader::relations_statement("a");
  database.tables[relations] = {
      {"106", "public", "t", "r"}, {"107", "public", "_t", "r"}, {"108", "public", "view", "v"}};
  for (int i = 0; i < 2; ++i) {
    read({"/Table/106"}, "/Table/106");
    EXPECT_THAT(without_n4().tables, ElementsAre("a._t", "a.hidden", "a.t"));
  }
  EXPECT_EQ(std::ranges::count(database.asked, relations), 1);
}

TEST_F(SharedRanges, WithoutNamesNoTableIsInventedOrCalledSafe) {
  database.tables.clear();
  read({"/Table/66", "/Table/106", "/Table/110"}, "/Table/106");
  EXPECT_THAT(without_n4().tables, ElementsAre("table 106"));
  EXPECT_THAT(without_n4().note, HasSubstr("may share these ranges"));
  read({"/Table/66", "/Table/106"}, "/Table/66");
  EXPECT_EQ(outage().tables_total, std::nullopt);
  read({"/Table/66"}, "");
  EXPECT_EQ(of_database("a").answer, YesNo::cannot_tell);
}

TEST_F(SharedRanges, PgCatalogNamesTheTablesForAUserWithoutSystemTables) {
  database.tables = {{TableNameReader::kDatabasesStatement, {{"a"}, {"b"}, {"system"}}},
                     {TableNameReader::relations_statement("a"),
                      {{"107", "s", "t", "r"}, {"108", "s", "view", "v"}}}};
  read({"/Table/66"}, "/Table/66");
  EXPECT_THAT(without_n4().tables, ElementsAre("a.s.t"));
  EXPECT_EQ(of_database("a").answer, YesNo::no);
  EXPECT_EQ(of_database("b").answer, YesNo::cannot_tell);
}

TEST_F(SharedRanges, ANamelessTableIsNoUsersIfTheUserMaySeeEveryDatabase) {
  const auto of_b = TableNameReader::relations_statement("b");
  const auto tables_hit = [&](const char* may_connect_to_b) {
    database.tables[TableNameReader::kDatabasesStatement] = {
        {"a", "t"}, {"b", may_connect_to_b}, {"system", "f"}};
    read({"/Table/66", "/Table/107", "/Table/108"}, "/Table/108");
    return without_n4().tables;
  };
  database.tables = {{TableNameReader::relations_statement("a"), {{"107", "public", "t", "r"}}},
                     {of_b, {}}};
  EXPECT_THAT(tables_hit("t"), ElementsAre());
  EXPECT_EQ(cluster.part.table_name(108), "table 108 (system or dropped)");
  EXPECT_THAT(tables_hit("f"), ElementsAre("table 108"));
  database.tables.erase(of_b);
  EXPECT_THAT(tables_hit("t"), ElementsAre("table 108")) << "it may be a new table of b";
}

TEST_F(SharedRanges, AnOldClusterHasUsersTablesFromFiftyOn) {
  name(53, 100, "old");
  name(54, 101, "older");
  read({"/Table/50", "/Table/53", "/Table/60"}, "/Table/53");
  EXPECT_THAT(without_n4().tables, ElementsAre("a.old", "b.older"));
  EXPECT_THAT(without_n4().system_ranges, ElementsAre());
  EXPECT_THAT(outage().system, ElementsAre());
  EXPECT_EQ(of_database("b").answer, YesNo::no);
  EXPECT_EQ(of_database("system").databases.at(0).ranges, 3);
}

TEST_F(SharedRanges, TheTablesOfAVirtualClusterAreNotThoseOfTheSystem) {
  name(106, 100, "t");
  read({"/Table/66", "/Tenant/3", "/Tenant/3/Table/106/1/5"}, "/Tenant/3/Table/106/1/5");
  EXPECT_THAT(without_n4().tables, ElementsAre("table 106 of virtual cluster 3"));
  EXPECT_EQ(without_n4().ranges.at(0).name, "/Tenant/3/Table/106/1");
  EXPECT_EQ(of_database("virtual cluster 3").answer, YesNo::no);
  EXPECT_EQ(of_database("system").answer, YesNo::yes);
  EXPECT_EQ(of_database("inside").answer, YesNo::cannot_tell);
}

}  // namespace
}  // namespace faultline::observe
