#include "cli/restart/placeholders.hpp"

#include <gmock/gmock.h>

namespace faultline::cli {
namespace {

NodeView node_at(std::int64_t id, const std::string& address, const std::string& locality = "") {
  NodeView node;
  node.id = NodeId{id};
  node.address = address;
  node.locality = locality;
  return node;
}

std::string replaced(const std::string& word, const std::vector<NodeView>& nodes) {
  const auto commands = commands_for({word}, nodes);
  return commands ? commands->begin()->second.at(0) : commands.error().message;
}

TEST(Placeholders, TakeTheirValuesFromTheNode) {
  EXPECT_EQ(replaced("n{id} {pod} {namespace} {locality.zone}",
                     {node_at(4, "db-0.db.east.svc.cluster.local:26257", "subzone=x,zone=b")}),
            "n4 db-0 east b");
  EXPECT_EQ(replaced("{namespace}", {node_at(1, "db-0.db.prod:26258")}), "prod");
  EXPECT_EQ(replaced("me@{host}", {node_at(1, "[fd00::1]:26257")}), "me@fd00::1");
  auto pod = node_at(1, "10.0.0.1:26257");
  pod.container.id = "pod:prod/db-2";
  EXPECT_EQ(replaced("{namespace} {pod}", {pod}), "prod db-2");
}

TEST(Placeholders, LeaveOtherBracesAlone) {
  const std::string word = "${HOME} {{end}} {.metadata.name} {print $1} {} {1..3} {";
  EXPECT_EQ(replaced(word, {node_at(1, "a:1")}), word);
}

TEST(Placeholders, AreNeverGuessed) {
  const auto refused = testing::HasSubstr("does not follow from");
  EXPECT_THAT(replaced("{pod}", {node_at(1, "10.0.0.1:26257")}), refused);
  EXPECT_THAT(replaced("{namespace}", {node_at(1, "db1.example.com:26257")}), refused);
  EXPECT_THAT(replaced("{locality.rack}", {node_at(1, "a:1", "zone=b")}), refused);
}

TEST(Placeholders, MustBePlainNames) {
  for (const std::string value : {"a;b", "$(x)", "-oX", "a b", "a\nb", "..", "a/b", "*", "{id}"}) {
    EXPECT_THAT(replaced("{locality.zone}", {node_at(1, "a:1", "zone=" + value)}),
                testing::HasSubstr("not a plain name"));
  }
}

TEST(Placeholders, MustTellPodsOfTwoRegionsApart) {
  const std::vector nodes{node_at(1, "db-0.db.east:26257"), node_at(4, "db-0.db.west:26257")};
  EXPECT_THAT(replaced("{pod}", nodes), testing::HasSubstr("n1 and n4 would get the same command"));
  EXPECT_EQ(replaced("{namespace}/{pod}", nodes), "east/db-0");
}

TEST(Placeholders, MustTellNodesOfOneHostApartEvenIfOnlyOneIsChosen) {
  const std::vector nodes{node_at(1, "a:26257"), node_at(2, "a:26258"), node_at(3, "b:26257")};
  const auto shared = testing::HasSubstr("n1 and n2 share the host a");
  const auto plan = [&](const char* word, int id, bool reboots) {
    return plan_commands({word}, nodes, {NodeId{id}}, reboots);
  };
  EXPECT_THAT(plan("{host}", 1, false).error().message, shared);
  EXPECT_THAT(plan("{host} {id}", 1, false).value().warnings, testing::ElementsAre(shared));
  EXPECT_THAT(plan("{host} {id}", 1, true).error().message, shared);
  EXPECT_TRUE(plan("{host}", 3, true).value().warnings.empty());
}

}  // namespace
}  // namespace faultline::cli
