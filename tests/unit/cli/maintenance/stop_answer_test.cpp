#include "cli/maintenance/stop_answer.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/client/node_choice.hpp"
#include "common/client/exporter_client.hpp"
#include "common/wire/json_write.hpp"
#include "tests/unit/cli/fixture.hpp"

namespace faultline::cli {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;

TEST(StopAnswer, ANoListsTablesAndOnlyItsExplanationListsRanges) {
  auto impact = fixture("impact.json");
  impact.update({{"answer", "no"},
                 {"answer_sentence", "65 ranges would lose quorum"},
                 {"wait_for", "Ask again later"},
                 {"note", ""},
                 {"tables", json::array({"bank.accounts", "bank.orders"})}});
  impact["ranges"][2]["table"] = "bank.accounts";
  const auto answer = answer_of(client::read_impact(impact));
  EXPECT_THAT(answer_text(answer, Paint{false}),
              testing::EndsWith("bank.orders\nAsk again later.\n"));
  const auto text = explained_answer_text(answer, Paint{false});
  EXPECT_THAT(text, testing::StartsWith("No: 65 ranges would lose quorum.\n"));
  EXPECT_THAT(text, HasSubstr("unavailable: bank.accounts and bank.orders\n"));
  EXPECT_THAT(text, HasSubstr("  r2 /System/NodeLiveness: 1 of 3 replicas left\n"));
  EXPECT_THAT(text, HasSubstr(" of bank.accounts: 1 of 3 replicas left\n"));
  EXPECT_THAT(text, HasSubstr("  and 61 more\nAsk again later.\n"));
}

TEST(StopAnswer, ListsWhatOnlyMayBeLostAsTheWorstCase) {
  auto impact = fixture("impact.json");
  impact.update(
      {{"answer", "no"}, {"quorum_lost_min", 0}, {"tables", json::array({"bank.cards"})}});
  const auto text = explained_answer_text(answer_of(client::read_impact(impact)), Paint{false});
  EXPECT_THAT(text, HasSubstr("Tables that may be unavailable: bank.cards\n"));
  EXPECT_THAT(text, HasSubstr("1 of 3 replicas left at worst\n"));
}

TEST(StopAnswer, IsTheDocumentsWhateverItsNumbersSay) {
  auto impact = fixture("impact.json");
  for (const auto& [given, word] : {std::pair{"yes", "yes"},
                                    {"no", "no"},
                                    {"cannot_tell", "unknown"},
                                    {"a word of a later release", "unknown"}}) {
    impact["answer"] = given;
    impact["of_a_later_release"] = 1;
    const auto answer = answer_json(answer_of(client::read_impact(impact)));
    EXPECT_EQ(answer["answer"], word);
    EXPECT_EQ(answer["reason"], impact["answer_sentence"]);
    EXPECT_EQ(answer["impact"], impact);
  }
}

TEST(StopAnswer, AnImpactWithoutAnAnswerCannotTell) {
  auto impact = fixture("impact.json");
  impact["quorum_lost"] = 0;
  impact.erase("answer");
  EXPECT_THAT(answer_text(answer_of(client::read_impact(impact)), Paint{false}),
              testing::StartsWith("Unknown"));
}

TEST(NodeChoice, ByIdContainerAddressAndLocality) {
  const auto state = client::read_state(fixture("snapshot.json"));
  EXPECT_THAT(choose_nodes(state, {"crdb-3", "n1", "127.0.0.1:26257"}, {}).value(),
              ElementsAre(NodeId{1}, NodeId{3}));
  EXPECT_THAT(choose_nodes(state, {"3"}, {}).value(), ElementsAre(NodeId{3}));
  EXPECT_THAT(choose_nodes(state, {}, {"zone=b", "region=eu"}).value(), ElementsAre(NodeId{2}));
}

TEST(NodeChoice, ByPodNamespaceAndContainerIdAsTheExporterWritesThem) {
  ClusterSnapshot written = client::read_state(fixture("snapshot.json"));
  written.nodes[0].container.id = "0123456789abcdef0123";
  written.nodes[1].container.id = "pod:prod/crdb-2";
  const auto state = client::read_state(wire::to_json(written));
  EXPECT_THAT(choose_nodes(state, {"0123456789ab"}, {}).value(), ElementsAre(NodeId{1}));
  EXPECT_THAT(choose_nodes(state, {"pod/crdb-2"}, {}).value(), ElementsAre(NodeId{2}));
  EXPECT_THAT(choose_nodes(state, {"prod/crdb-2"}, {}).value(), ElementsAre(NodeId{2}));
  EXPECT_THAT(choose_nodes(state, {"test/crdb-2"}, {}).error().message,
              HasSubstr("n2 (prod/crdb-2)"));
}

TEST(NodeChoice, AContainersNameWinsOverANodeId) {
  auto state = client::read_state(fixture("snapshot.json"));
  state.nodes[2].container.name = "n1";
  EXPECT_THAT(choose_nodes(state, {"n1"}, {}).value(), ElementsAre(NodeId{3}));
}

TEST(NodeChoice, WhatNobodyIsCalledIsInvalid) {
  const auto state = client::read_state(fixture("snapshot.json"));
  EXPECT_EQ(choose_nodes(state, {"n9"}, {}).error().message,
            "unknown node n9; the cluster has n1, n2 and n3");
  EXPECT_THAT(choose_nodes(state, {"eu"}, {}).error().message, HasSubstr("--locality region=eu"));
  EXPECT_THAT(choose_nodes(state, {"crbd-3"}, {}).error().message,
              HasSubstr("did you mean crdb-3?"));
  EXPECT_THAT(choose_nodes(state, {}, {"zone=x"}).error().message, HasSubstr("region=eu,zone=a"));
  EXPECT_EQ(choose_nodes(state, {}, {}).error().code, ErrorCode::invalid);
}

}  // namespace
}  // namespace faultline::cli
