#include "common/cluster/node_names.hpp"

#include <gtest/gtest.h>

namespace faultline {
namespace {

NamedNode node_up_at(std::int64_t id, std::vector<std::string> addresses) {
  return {.id = NodeId{id}, .addresses = std::move(addresses), .up = true};
}

/// "n3", "unknown", or the sentence for an ambiguous name.
std::string meaning_of(const std::vector<NamedNode>& nodes, const std::string& name) {
  const auto found = find_named(nodes, name);
  if (found) return "n" + std::to_string(nodes[*found].id.value_or(NodeId{}).value);
  return found.error().code == ErrorCode::not_found ? "unknown" : found.error().message;
}

TEST(NodeNames, AHostIsKnownInAnySpellingAndWithEachOfItsPorts) {
  const std::vector nodes{
      node_up_at(1, {"db1.eu.example:26357", "db1.eu.example:26257", "127.0.0.1:8081", "10.0.0.1"}),
      node_up_at(2, {"DB10:26257", "127.0.0.1:8082"}), node_up_at(3, {"[2001:db8::3]:26257", ""})};
  for (const char* name : {"1", "N1", "db1", "DB1.eu", "db1.eu.example.", "db1:26257", "db1:26357",
                           "10.0.0.1", "10.0.0.1:26257", "localhost:8081", "[::1]:8081"}) {
    EXPECT_EQ(meaning_of(nodes, name), "n1") << name;
  }
  for (const char* name : {"db10", "db10.eu.example", "db10.eu.example:26257", "127.0.0.1:8082"}) {
    EXPECT_EQ(meaning_of(nodes, name), "n2") << name;
  }
  for (const char* name : {"2001:db8::3", "[2001:DB8:0::3]", "[2001:0db8::0:3]:26257"}) {
    EXPECT_EQ(meaning_of(nodes, name), "n3") << name;
  }
  for (const char* name : {"", ":", ".", ":26257", "4", "0", "10", "10.0", "db", "db1:1", "[]",
                           "db1.us.example", "localhost:26257", "10.0.0.1.example"}) {
    EXPECT_EQ(meaning_of(nodes, name), "unknown") << name;
  }
}

TEST(NodeNames, AContainerOrPodIsKnownByNameAndId) {
  const std::vector<NamedNode> nodes{
      {NodeId{1}, "crdb-1@eu", "0123456789abcdef0123@eu"},
      {NodeId{2}, "crdb-0", "pod:prod/crdb-0", {"crdb-0", "crdb-0.crdb", "crdb-0.crdb.prod.svc"}}};
  for (const char* name : {"crdb-1@eu", "crdb-1", "0123456789ab"}) {
    EXPECT_EQ(meaning_of(nodes, name), "n1") << name;
  }
  for (const char* name : {"crdb-0", "pod/crdb-0", "prod/crdb-0", "crdb-0.crdb.prod:26257"}) {
    EXPECT_EQ(meaning_of(nodes, name), "n2") << name;
  }
  for (const char* name : {"0123", "test/crdb-0", "crdb-0.crdb.test.svc", "crdb-1@us"}) {
    EXPECT_EQ(meaning_of(nodes, name), "unknown") << name;
  }
}

TEST(NodeNames, WithoutChaosdAPodIsKnownByTheAddressThatItsNodeAdvertises) {
  std::vector nodes{node_up_at(1, {"db-1.db.eu.svc.cluster.local:26257", "public.eu:26257"}),
                    node_up_at(2, {"db-10.db.eu:26258"}), node_up_at(3, {"db-2.db:26257"}),
                    node_up_at(4, {"10.0.0.4:26257"}), node_up_at(5, {})};
  EXPECT_EQ(meaning_of(nodes, "pod/db-1"), "n1");
  EXPECT_EQ(meaning_of(nodes, "eu/db-10"), "n2");
  EXPECT_EQ(meaning_of(nodes, "pod/db-2"), "n3");
  for (const char* name : {"us/db-1", "eu/db-2", "/db-2", "pod/", "/", "pod/10", "pod/public"}) {
    EXPECT_EQ(meaning_of(nodes, name), "unknown") << name;
  }
  nodes.push_back(node_up_at(6, {"db-1.db.us.svc.cluster.local:26257"}));
  EXPECT_EQ(find_named(nodes, "pod/db-1").error().code, ErrorCode::conflict);
  EXPECT_EQ(meaning_of(nodes, "eu/db-1"), "n1");
  EXPECT_EQ(meaning_of(nodes, "us/db-1"), "n6");
}

TEST(NodeNames, AnAddressMeansTheNodeThatRunsThereNow) {
  std::vector nodes{node_up_at(4, {"db4:26257"}), node_up_at(5, {"db4:26257"})};
  nodes[0].container = nodes[1].container = "crdb-4";
  const auto expect_n5 = [&](const char* when) {
    for (const char* name : {"db4", "db4:26257", "crdb-4"}) {
      EXPECT_EQ(meaning_of(nodes, name), "n5") << name << " " << when;
    }
    EXPECT_EQ(meaning_of(nodes, "n4"), "n4");
  };
  nodes[0].up = false;
  expect_n5("after n4 lost its store");
  nodes[1].up = false;
  expect_n5("while both are down");
  nodes[0].decommissioned = true;
  nodes[1].addresses = {"db4.example:26257"};
  expect_n5("after n4 was decommissioned");
  nodes.pop_back();
  EXPECT_EQ(meaning_of(nodes, "db4"), "n4");
}

TEST(NodeNames, AnOlderNodeMayGetTheAddressOfAYoungerOne) {
  std::vector nodes{node_up_at(1, {"10.0.0.9:26257"}), node_up_at(2, {"10.0.0.9:26257"})};
  nodes[1].up = false;
  EXPECT_EQ(meaning_of(nodes, "10.0.0.9"), "n1");
}

TEST(NodeNames, AnAmbiguousNameIsRefusedWithItsCandidates) {
  std::vector nodes{node_up_at(1, {"db.eu:1", "lb:5"}), node_up_at(2, {"db.us:1", "lb:5"}),
                    node_up_at(3, {"n1:1"})};
  EXPECT_EQ(meaning_of(nodes, "db"), "\"db\" may be n1 (db.eu:1), n2 (db.us:1); name one of them");
  EXPECT_EQ(find_named(nodes, "lb:5").error().code, ErrorCode::conflict);
  EXPECT_EQ(meaning_of(nodes, "n1"), "\"n1\" may be n1 (db.eu:1), n3 (n1:1); name one of them");
  EXPECT_EQ(meaning_of(nodes, "1"), "n1");
  nodes[1].up = false;
  EXPECT_EQ(find_named(nodes, "db").error().code, ErrorCode::conflict);
}

TEST(PlaceTier, IsShortAndSelectsOnlyItsOwnZone) {
  const std::vector<std::pair<std::string, std::string>> zones{
      {"region=eu,zone=b", "zone=eu-b"},
      {"region=us,zone=b", "zone=us-b"},
      {"region=az,zone=az1", "zone=az-az1"},
      {"region=ca,zone=az1", "zone=ca-az1"},
      {"cloud=gce,region=us-east1,az=us-east1-b", "az=gce-us-east1-b"},
      {"topology.kubernetes.io/region=eu-1,topology.kubernetes.io/zone=eu-1a", "zone=eu-1a"}};
  for (const auto& [locality, tier] : zones) {
    EXPECT_EQ(place_tier(locality), tier);
    for (const auto& other : zones)
      EXPECT_EQ(has_tiers(other.first, {tier}), other.first == locality) << other.first;
  }
  EXPECT_EQ(place_tier(""), "");
}

}  // namespace
}  // namespace faultline
