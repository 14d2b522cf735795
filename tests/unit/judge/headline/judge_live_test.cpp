// What the judge says while it happens: status, headline, story.
#include <algorithm>

#include <gmock/gmock.h>

#include "common/base/files.hpp"
#include "common/base/gzip.hpp"
#include "common/cluster/node_status.hpp"
#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

using nlohmann::json;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

std::vector<std::string> titles_of(const std::string& text) {
  std::vector<std::string> titles;
  for (const auto& snapshot : judged(text)) {
    const auto& title = snapshot.judgement.headline.title;
    if (titles.empty() || titles.back() != title) titles.push_back(title);
  }
  return titles;
}

Judgement last_of(const Script& script) { return judged(script.text).back().judgement; }

IncidentView incident_of(const Script& script) {
  return last_of(script).incident.value_or(IncidentView{});
}

std::vector<std::string> sentences_of(const Script& script) {
  std::vector<std::string> all;
  for (const auto& line : incident_of(script).story) all.push_back(line.sentence);
  return all;
}

/// n2 and n3 are killed at 0 s, and 9 ranges lose quorum.
Script two_killed(const json& outage) {
  Script script;
  script.run(0).fault("f-1", "kill", 2, 0, 60);
  script.fault("f-2", "kill", 3, 0, 60);
  set_down(script, 2, true);
  set_down(script, 3, true);
  set_lost(script, 9);
  script.more["outage"] = {{"tables_total", 15},
                           {"tables_unavailable", 0},
                           {"tables", json::array()},
                           {"system", json::array()},
                           {"probe_table", false}};
  script.more["outage"].update(outage);
  return script;
}

TEST(Headline, KillingOneNodeGivesFourAtMostAndNoGoodNewsBeforeTheBad) {
  Script script;
  script.run(0).fault("f-1", "kill", 2, 0, 30);
  set_down(script, 2, true);
  script.nodes[1].more = {{"liveness", {{"state", "live"}}}};
  script.verdict = "degraded";
  script.underreplicated = 59;
  script.run(4);
  script.nodes[1].more = {{"process", {{"since_ms", Script::at(1)}}}};
  for (const auto& [until, errors] : {std::pair{5, 10}, {6, 3}, {7, 0}, {8, 7}, {30, 0}}) {
    script.nodes[0].errors = errors;
    script.run(until);
  }
  script.end_fault(0, 30);
  set_down(script, 2, false);
  script.verdict = "settling";
  script.run(32);
  script.verdict = "available";
  script.underreplicated = 0;
  EXPECT_THAT(titles_of(script.run(45).text),
              ElementsAre("All is well: any one node can fail", "n2 is down: clients may wait",
                          "n2 is down; every table is available", "Checking quorum",
                          "All is well: any one node can fail"));
}

TEST(Headline, UnknownLivenessDoesNotShowThatTheLeasesOfALostNodeHaveMoved) {
  const auto titles_if_silent_since = [](double seconds) {
    Script script;
    script.run(0);
    set_down(script, 2, true);
    script.verdict = "degraded";
    script.nodes[1].errors = 0;
    script.nodes[1].more = {{"liveness", {{"state", "unknown"}}},
                            {"process", {{"since_ms", Script::at(seconds)}}}};
    return titles_of(script.run(15).text);
  };
  EXPECT_THAT(titles_if_silent_since(1),
              ElementsAre("All is well: any one node can fail", "n2 is down: clients may wait",
                          "n2 is down; every table is available"));
  EXPECT_THAT(titles_if_silent_since(-60), Not(Contains(HasSubstr("clients may wait"))));
}

TEST(Headline, ARecordingOfAnEarlierReleaseGetsItsHeadlinesAndItsStory) {
  const auto file = read_file(FAULTLINE_SOURCE_DIR "/tests/unit/judge/data/killed-node.ndjson.gz");
  ASSERT_TRUE(file);
  const auto text = gunzip(*file, 16U << 20U).text;
  const auto titles = titles_of(text);
  const auto killed = std::find(titles.begin(), titles.end(), "n3 is down: clients may wait");
  ASSERT_NE(killed, titles.end());
  EXPECT_THAT(std::vector(killed, titles.end()),
              ElementsAre(*killed, "n3 is down; every table is available",
                          "All is well: any one node can fail", "Some test writes failed just now",
                          "All is well: any one node can fail"));
  const auto incident = judged(text).back().judgement.incident.value_or(IncidentView{});
  ASSERT_FALSE(incident.story.empty());
  EXPECT_EQ(incident.story.front().code, LineCode::fault_began);
  EXPECT_EQ(incident.story, make_report(text)->story);
  const auto once = with_judgement(text);
  EXPECT_EQ(with_judgement(once), once);
}

TEST(Headline, BadNewsComesAtOnceAndGoodNewsAfterThreeSeconds) {
  Script script;
  script.run(0);
  set_lost(script, 4);
  EXPECT_EQ(last_of(script.run(1)).headline.title, "4 ranges have no quorum");
  set_lost(script, 0);
  EXPECT_EQ(last_of(script.run(4)).headline.code, HeadlineCode::quorum_lost);
  EXPECT_EQ(last_of(script.run(5)).headline.code, HeadlineCode::all_well);
}

TEST(Headline, TheUsersTablesComeFirstAndTheProbeDoesNotSpeakForThem) {
  auto script =
      two_killed({{"tables_unavailable", 2}, {"tables", {"bank.accounts", "bank.cards"}}});
  script.nodes[0].errors = 5;
  script.run(5);
  script.nodes[0].errors = 0;
  const auto headline = last_of(script.run(30)).headline;
  EXPECT_EQ(headline.title, "bank.accounts and bank.cards are unavailable");
  EXPECT_EQ(headline.text, "n2 and n3 are down: 9 ranges have no quorum.");
  EXPECT_THAT(sentences_of(script), Not(Contains(HasSubstr("succeed"))));
  EXPECT_THAT(make_report(script.text)->ranges.tables, ElementsAre("bank.accounts", "bank.cards"));
}

TEST(Headline, WhenOnlyTheProbesRangesAreLostItSaysSo) {
  auto script = two_killed({{"probe_table", true}});
  script.nodes[0].errors = 10;
  EXPECT_EQ(last_of(script.run(10)).headline.text,
            "n2 and n3 are down; Faultline's test table is affected, but none of your tables.");
  EXPECT_THAT(sentences_of(script), Contains("Test writes begin to fail"));
}

TEST(Headline, NoTableIsCalledUnaffectedWhileNodesAreInDoubt) {
  const auto in_doubt = [](const json& outage) {
    auto script = two_killed(outage);
    script.more["verdict"]["at_least"] = true;
    const auto headline = last_of(script.run(1)).headline;
    return headline.title + ". " + headline.text;
  };
  EXPECT_EQ(in_doubt({{"probe_table", true}}),
            "At least 9 ranges have no quorum. n2 and n3 are down; your tables may be affected.");
  EXPECT_EQ(in_doubt({{"tables_unavailable", 1}, {"tables", {"bank.cards"}}}),
            "bank.cards is unavailable. n2 and n3 are down: at least 9 ranges have no quorum; "
            "other tables may be affected.");
  EXPECT_THAT(in_doubt({{"tables_unavailable", 4}}), ::testing::StartsWith("At least 4 tables"));
  EXPECT_THAT(in_doubt({{"tables_unavailable", 15}}), ::testing::StartsWith("15 tables"));
}

TEST(Headline, WritesThatHangAreALowerBound) {
  Script script;
  script.run(0);
  set_lost(script, 1);
  script.computed["ranges_unavailable"] = 0;
  script.more["verdict"]["probe"] = {{"valid", true}, {"ranges_unavailable", 1}};
  const auto now = last_of(script.run(1));
  EXPECT_EQ(now.headline.title, "At least one range seems to have no quorum");
  EXPECT_TRUE(now.at_least);
}

TEST(Headline, LostWritesComeBeforeAllElse) {
  Script script;
  script.run(0).lost = 222;
  EXPECT_EQ(last_of(script.run(1)).headline.title, "222 acknowledged writes were lost");
}

TEST(Headline, ALossDoesNotHideTheNextOutage) {
  auto script = two_killed({{"tables_unavailable", 1}, {"tables", {"bank.accounts"}}});
  script.lost = 222;
  EXPECT_THAT(last_of(script.run(10)).headline.text,
              HasSubstr("Now: bank.accounts is unavailable. n2 and n3 are down"));
}

TEST(Headline, AllIsNotWellWhileANodeDrainsOrIsDecommissioned) {
  for (const auto& [state, word] :
       {std::pair{"draining", "draining"}, std::pair{"decommissioning", "leaving"}}) {
    Script script;
    script.run(0).nodes[1].more["liveness"]["state"] = state;
    EXPECT_EQ(last_of(script.run(1)).headline.title,
              std::string{"n2 is "} + word + "; every table is available");
  }
}

TEST(Story, AnotherClusterAfterARestartIsNoLossIfNothingWasBrokenOnPurpose) {
  Script script;
  set_down(script.run(0), 2, true);
  script.run(9).skip(20).boot = "b2";
  script.more["cluster"]["cluster_id"] = "another";
  EXPECT_EQ(incident_of(script.run(22)).writes_lost, std::nullopt) << "the old incident has gone";
}

TEST(Headline, AClusterThatWasNeverReadSaysWhy) {
  Script script;
  script.verdict = "unknown";
  script.more["sources"] = {{{"name", "gossip"}, {"error", "wrong password"}, {"took_ms", 3}}};
  EXPECT_THAT(last_of(script.run(0)).headline.text, HasSubstr("be read: wrong password."));
}

TEST(Story, LostWritesAreToldAsTheirTotal) {
  Script script;
  script.run(0).fault("f-1", "pause", 2, 0, 20);
  script.run(1).lost = 5;
  script.run(2).lost = 8;
  EXPECT_THAT(sentences_of(script.run(3)), Contains(HasSubstr("8 acknowledged test writes")));
}

TEST(Story, GoodNewsIsDatedAsInTheFiguresAlthoughTheGaugesLagBehind) {
  Script script;
  script.run(0).fault("f-1", "pause", 2, 0, 60);
  set_lost(script, 9);
  script.nodes[0].errors = 10;
  script.run(9).nodes[0].errors = 0;
  set_lost(script, 0);
  script.verdict = "settling";
  script.run(19).verdict = "available";
  const auto report = make_report(script.run(30).text).value();
  EXPECT_EQ(report.times.quorum, std::chrono::seconds{10});
  for (const auto code : {LineCode::quorum_back, LineCode::clients_back}) {
    const auto line = std::ranges::find(report.story, code, &StoryLine::code);
    ASSERT_NE(line, report.story.end());
    EXPECT_EQ(line->at - report.started_at, report.times.quorum);
  }
}

TEST(Story, TheTitleCountsMoreTablesThanAreListed) {
  nlohmann::json names;
  for (char name = 'a'; name < 'a' + 20; ++name) names.push_back(std::string{"db."} + name);
  auto script = two_killed({{"tables_unavailable", 39}, {"tables", names}});
  script.run(5).end_fault(0, 5);
  script.end_fault(1, 5);
  set_lost(script, 0);
  for (const std::size_t node : {2U, 3U}) set_down(script, node, false);
  EXPECT_THAT(make_report(script.run(30).text)->title, HasSubstr("made 39 tables unavailable"));
}

TEST(Story, LinesAreOnlyAppended) {
  auto script = two_killed(json::object());
  script.run(3).fault("f-3", "kill", 1, 3.5, 60);
  set_down(script, 1, true);
  set_lost(script, 59);
  script.run(20);
  for (std::size_t node = 1; node <= 3; ++node) {
    script.end_fault(node - 1, 20);
    set_down(script, node, false);
  }
  set_lost(script, 0);
  std::vector<StoryLine> before;
  for (const auto& snapshot : judged(script.run(35).text)) {
    const auto story = snapshot.judgement.incident.value_or(IncidentView{}).story;
    ASSERT_GE(story.size(), before.size());
    EXPECT_TRUE(std::equal(before.begin(), before.end(), story.begin()));
    before = story;
  }
  EXPECT_THAT(sentences_of(script),
              ElementsAre("Kill n2 and n3", "n2 and n3 are down", "9 ranges have no quorum",
                          "Kill n1", "n1 is down", "59 ranges have no quorum",
                          "Test writes begin to fail", "n1, n2 and n3 start again",
                          "n1, n2 and n3 are back", "Every range has quorum again",
                          "Test writes succeed again", "No acknowledged test write was lost"));
}

TEST(Story, TroubleWithoutAFaultHasOneAndAReport) {
  Script script;
  script.run(0);
  set_down(script, 2, true);
  script.verdict = "degraded";
  EXPECT_THAT(sentences_of(script.run(10)), ElementsAre("n2 is down"));
  EXPECT_EQ(incident_of(script).unplanned, true);
  EXPECT_EQ(make_report(script.text)->id, incident_of(script).id);
}

TEST(Story, ARegionIsCalledByItsName) {
  Script script;
  for (std::size_t i = 0; i < 3; ++i) {
    script.nodes[i].more["locality"] =
        i == 0 ? "region=eu,zone=a" : "region=us,zone=z" + std::to_string(i);
  }
  script.run(0).fault("f-1", "kill", 2, 0, 60);
  script.fault("f-2", "kill", 3, 0, 60);
  EXPECT_THAT(sentences_of(script.run(1)), ElementsAre("Kill region us"));
}

TEST(Next, NobodyIsPromisedToEndAFaultWhileChaosdDoesNotAnswer) {
  Script script;
  script.run(0).fault("f-1", "kill", 2, 0, 10);
  EXPECT_EQ(last_of(script.run(5)).next.at(0).sentence, "n2 starts again");
  script.more["sources"] = {{{"name", "containers"}, {"ok", false}}};
  EXPECT_EQ(last_of(script.run(12)).next.at(0).sentence,
            "Cannot tell when the kill of n2 ends: chaosd does not respond");
}

TEST(Next, NoNewReplicasAreForecastWhileANodeIsReserved) {
  Script script;
  set_down(script, 2, true);
  script.more["healing"]["done_at_ms"] = Script::at(400);
  EXPECT_EQ(last_of(script.skip(0).run(1)).next.at(0).code, LineCode::replicas_back);
  script.more["reservations"] = {{{"id", "r-1"},
                                  {"nodes", {2}},
                                  {"holder", "ops"},
                                  {"since_ms", Script::at(1)},
                                  {"until_ms", Script::at(600)}}};
  EXPECT_THAT(last_of(script.run(2)).next, ElementsAre());
}

ClientsOfNode clients_of(Script& script, std::size_t node) {
  return judged(script.text).back().nodes.at(node - 1).status.clients.value();
}

TEST(NodeStatus, ClientsAreNotCalledWellInALuckySecond) {
  Script script;
  EXPECT_EQ(clients_of(script.run(0), 1), (ClientsOfNode{ClientsCode::succeed, 0, false}));
  script.nodes[0].errors = 10;
  EXPECT_EQ(clients_of(script.run(4), 1), (ClientsOfNode{ClientsCode::all_fail, 1, false}));
  script.nodes[0].errors = 0;
  EXPECT_EQ(clients_of(script.run(5), 1), (ClientsOfNode{ClientsCode::some_fail, 0.75, false}));
  EXPECT_EQ(clients_of(script.run(8), 1).code, ClientsCode::succeed);
  script.nodes[0].rate = 0;
  EXPECT_EQ(clients_of(script.run(12), 1).code, ClientsCode::all_fail) << "their writes hang";
  script.probe = false;
  EXPECT_EQ(clients_of(script.run(13), 1).code, ClientsCode::unknown);
}

TEST(NodeStatus, ClientsThatNeverWroteAreIdle) {
  Script script;
  script.nodes[0].rate = 0;
  EXPECT_EQ(clients_of(script.run(4), 1).code, ClientsCode::idle);
}

TEST(NodeStatus, ClientsThatWaitAreLeftOutOnlyWhileAnotherNodeServes) {
  Script script;
  const json paused{{"up", false},
                    {"serving", false},
                    {"container", {{"state", "paused"}}},
                    {"process", {{"state", "unresponsive"}}}};
  script.nodes[1].more = paused;
  set_down(script, 3, true);
  EXPECT_EQ(clients_of(script.run(1), 2), (ClientsOfNode{ClientsCode::wait, 0, true}));
  EXPECT_EQ(clients_of(script, 3), (ClientsOfNode{ClientsCode::not_connected, 1, false}));
  for (auto& node : script.nodes) node.more = paused;
  EXPECT_FALSE(clients_of(script.run(2), 2).left_out);
}

TEST(NodeStatus, OneWordForEachState) {
  struct Row {
    const char* node;
    const char* verdict;
    NodeStatus status;
  };
  const std::vector<Row> rows{
      {R"({"up":true,"liveness":{"state":"live"}})", "available", {NodeCode::live, false, false}},
      {R"({"up":true,"liveness":{"state":"live"},"process":{"state":"unresponsive"}})",
       "available",
       {NodeCode::live, false, false}},
      {R"({"up":true,"liveness":{"state":"live"},"container":{"state":"exited"}})",
       "available",
       {NodeCode::live, false, false}},
      {R"({"up":true,"liveness":{"state":"suspect","next_state":"live"}})",
       "available",
       {NodeCode::back, false, false}},
      {R"({"up":true,"liveness":{"state":"draining"}})",
       "available",
       {NodeCode::draining, false, false}},
      {R"({"liveness":{"state":"live"},"process":{"state":"unresponsive"}})",
       "degraded",
       {NodeCode::silent, false, true}},
      {R"({"up":false,"liveness":{"state":"live"},"container":{"state":"paused"}})",
       "degraded",
       {NodeCode::paused, true, false}},
      {R"({"liveness":{"state":"suspect"},"process":{"state":"reachable"}})",
       "settling",
       {NodeCode::suspect, false, true}},
      {R"({"liveness":{"state":"suspect"},"process":{"state":"reachable"}})",
       "degraded",
       {NodeCode::suspect, true, false}},
      {R"({"up":false,"liveness":{"state":"dead"},"process":{"state":"unreachable"}})",
       "degraded",
       {NodeCode::dead, true, false}},
      {R"({"up":false,"liveness":{"state":"dead"},"process":{"state":"unreachable"},"container":{"state":"running","since_ms":0}})",
       "degraded",
       {NodeCode::starting, true, false}},
      {"{}", "unknown", {NodeCode::unknown, false, true}}};
  for (const auto& row : rows) {
    const auto snapshot = wire::read_snapshot(
        {{"verdict", {{"state", row.verdict}}}, {"nodes", json::array({json::parse(row.node)})}});
    EXPECT_EQ(status_of(snapshot.nodes.at(0), snapshot), row.status) << row.node;
  }
}

}  // namespace
}  // namespace faultline::judge
