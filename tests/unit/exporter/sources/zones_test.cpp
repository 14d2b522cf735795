#include "exporter/sources/zones.hpp"

#include <gmock/gmock.h>

#include "tests/unit/exporter/sources/fake_sources.hpp"
#include "tests/unit/exporter/sources/placed.hpp"

namespace faultline::test::zones {
namespace {

using sources::Constraint;
using sources::ZoneConfig;
using sources::ZonesSource;

std::optional<std::vector<Constraint>> constraints_of(const std::string& literal) {
  const auto config =
      sources::parse_zone_config(zone_statement({"num_replicas = 5", "constraints = " + literal}));
  return config ? std::optional{config->constraints} : std::nullopt;
}

TEST(ZoneConfig, HasTheFieldsOfAMultiRegionDatabase) {
  const auto config = sources::parse_zone_config(zone_statement(
      {"global_reads = true", "num_replicas = 5", "num_voters = 3",
       "constraints = '{+region=eu: 1, +region=us: 2}'", "voter_constraints = '[+region=eu, -hdd]'",
       "lease_preferences = '[[+region=eu], [+region=us]]'"}));
  const ZoneConfig expected{
      5, 3, {{{"+region=eu"}, 1}, {{"+region=us"}, 2}, {{"+region=eu", "-hdd"}, 0, true}}};
  EXPECT_EQ(config, expected);
  EXPECT_EQ(sources::parse_zone_config(sources::zone_config_text(expected)), expected);
}

TEST(ZoneConfig, ReadsEachWayInWhichTheServerPrintsAKeyOfSeveralTerms) {
  const std::vector<Constraint> expected{{{"+region=eu", "+zone=a"}, 1}, {{"+region=us"}, 2}};
  for (const auto* literal : {R"(e'{\'+region=eu,+zone=a\': 1, +region=us: 2}')",
                              R"('{''+region=eu,+zone=a'': 1, +region=us: 2}')",
                              R"('{"+region=eu,+zone=a": 1, "+region=us": 2}')",
                              R"(e'{? \'+region=eu,+zone=a\'\n  : 1,\n  +region=us: 2}')"})
    EXPECT_EQ(constraints_of(literal), expected) << literal;
  EXPECT_EQ(constraints_of("'[]'"), std::vector<Constraint>{});
  EXPECT_EQ(constraints_of("e'[+dc=z\\u00FCrich\\u20AC]'"),
            (std::vector<Constraint>{{{"+dc=zürich€"}}}));
}

TEST(ZoneConfig, IsNotGuessedFromAnUnknownForm) {
  for (const auto* literal : {"", "'", "'[ssd]'", "'{+a=b}'", "'{+a=b: x}'", "'{+a=b: 0}'", "'[+]'",
                              "'+a=b'", "e'[+a=\\x00]'", "e'[+a\\'", "COPY FROM PARENT"})
    EXPECT_EQ(constraints_of(literal), std::nullopt) << literal;
  EXPECT_EQ(sources::parse_zone_config(zone_statement({})), std::nullopt);
}

TEST(ZoneConfig, MoreInheritedVotersThanReplicasHideNothing) {
  const auto config =
      sources::parse_zone_config(zone_statement({"num_replicas = 3", "num_voters = 5"}));
  EXPECT_EQ(config.value().voters, 5);
  EXPECT_EQ(config.value().replicas, 5);
}

TEST(ZoneConfig, TakesNoFieldFromTheNameOfItsTable) {
  const auto name = "ALTER TABLE \"" + zone_statement({"num_voters = 1"}) + "\"";
  EXPECT_EQ(sources::parse_zone_config(name + " CONFIGURE ZONE USING\n\tnum_replicas = 3"),
            (ZoneConfig{3, 3}));
}

struct ZonesRead : testing::Test {
  ZonesRead() {
    const auto of = [](const char* field) { return zone_statement({field}); };
    const sql::Cell null;
    database.tables = {
        {ZonesSource::kRolesStatement, {}},
        {ZonesSource::kAttributesStatement, {{"1", R"(["ssd", "big"])"}, {"2", "[]"}}},
        {ZonesSource::kStatement,
         {{"0", "0", null, null, of("num_replicas = 3")},
          {"104", "0", "shop", null, of("num_replicas = 5")},
          {"106", "0", "shop", "orders", of("num_replicas = 3")},
          {"106", "1", "shop", "orders", of("num_replicas = 7")},
          {"106", "2", "shop", "orders", of("num_replicas = 7")},
          {"107", "0", null, null, null}}}};
  }

  FakeDatabase database;
  SystemClock clock;
  sources::Roster roster{{"a:1"}, {}};
  sources::GatewaySession session{"zones", roster, database.factory(), milliseconds{500}, false};
  ZonesSource source{session, clock};
};

TEST_F(ZonesRead, SortsTheRowsAndIsCompleteOnlyForAnAdmin) {
  const auto part = source.read(soon());
  ASSERT_TRUE(part) << part.error().message;
  EXPECT_EQ(part->databases.at("shop")->voters, 5);
  EXPECT_EQ(part->tables.at(106), part->named.at(0));
  EXPECT_EQ(part->subzones.at(106).size(), 1U);
  EXPECT_THAT(part->node_attributes.at(NodeId{1}), testing::ElementsAre("ssd", "big"));
  EXPECT_FALSE(part->is_complete);
  EXPECT_GE(source.pause_least(), ZonesSource::kReadEvery);
  database.tables[ZonesSource::kRolesStatement] = {sql::Row{"admin"}};
  EXPECT_TRUE(source.read(soon())->is_complete);
}

TEST_F(ZonesRead, FailsAsAWholeAndQuotesNoName) {
  auto& rows = database.tables[ZonesSource::kStatement];
  rows.back().back() = "ALTER PARTITION ann OF TABLE orders CONFIGURE ZONE DISCARD";
  const auto error = source.read(soon()).error().message;
  EXPECT_THAT(error, testing::HasSubstr("full_config_sql"));
  EXPECT_THAT(error, testing::Not(testing::HasSubstr("PARTITION")));
  rows = {};
  EXPECT_THAT(source.read(soon()).error().message, testing::HasSubstr("RANGE default"));
}

}  // namespace
}  // namespace faultline::test::zones
