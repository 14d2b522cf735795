#include "cli/scenario/scenario_file.hpp"

#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>

#include "common/base/text.hpp"

namespace faultline::cli {
namespace {

using nlohmann::json;
using testing::HasSubstr;

class ScenarioFile : public testing::Test {
 protected:
  Result<Scenario> read(const std::string& text) {
    std::ofstream{path_} << text;
    return read_scenario(path_);
  }
  ~ScenarioFile() override { std::filesystem::remove(path_); }

  const std::string path_ = testing::TempDir() + "faultline-scenario.yaml";
};

TEST_F(ScenarioFile, BecomesAnExperimentOfChaosds) {
  const auto scenario = read(R"(title: Lose one
accept: [quorum_loss]
steady-state: {can_lose_nodes: 1}
method:
  - faults:
      - kind: kill
        target: "3"
        duration_s: 30
expect: {writes_lost: 0}
)");
  ASSERT_TRUE(scenario) << scenario.error().message;
  EXPECT_EQ(scenario->order, json::parse(R"({"name":"Lose one","steady_state":{"can_lose_nodes":1},
    "steps":[{"faults":[{"kind":"kill","target":"3","duration_s":30}]}],"expect":{"writes_lost":0}})"));
  EXPECT_EQ(scenario->accept, std::vector<std::string>{"quorum_loss"});
  const Error refused{ErrorCode::not_found, "there is no target 3", "/steps/0/faults/0/target"};
  const auto placed = in_terms_of_file(*scenario, refused);
  EXPECT_EQ(placed.message, path_ + ":7: there is no target 3");
  EXPECT_EQ(placed.code, ErrorCode::not_found);
  const Error steady{ErrorCode::conflict, "it does not hold", "/steady_state"};
  EXPECT_THAT(in_terms_of_file(*scenario, steady).message, HasSubstr(":3: it does not hold"));
}

TEST_F(ScenarioFile, AnAnchorSavesWritingKeysAgain) {
  const auto scenario = read(R"(title: Two
method:
  - faults:
      - &first {kind: kill, target: crdb-1, duration_s: 30}
      - {<<: *first, target: crdb-2}
)");
  ASSERT_TRUE(scenario) << scenario.error().message;
  EXPECT_EQ(scenario->order["steps"][0]["faults"][1],
            json::parse(R"({"kind":"kill","target":"crdb-2","duration_s":30})"));
}

TEST_F(ScenarioFile, StepsMayWaitOrRepeatAndSharesHaveFractions) {
  const std::string steps = R"(title: x
method:
  - wait_s: 10s
  - {for_each: zone, faults: [{kind: kill, duration_s: 5}], until: healed, timeout_s: 5m}
expect: {p99_ms: 1.5s, writes_failed_percent: )";
  const auto scenario = read(steps + "0.5 %}");
  ASSERT_TRUE(scenario) << scenario.error().message;
  EXPECT_EQ(scenario->order["expect"], json({{"p99_ms", 1500}, {"writes_failed_percent", 0.5}}));
  EXPECT_EQ(scenario->order["steps"][1]["timeout_s"], 300);
  for (const auto& [written, advice] : {std::pair{"100.1", "use 100 or less"},
                                        {"-0.1", "use 0 or more"},
                                        {"nan", "use a number"},
                                        {"few", "use a number"}}) {
    const auto wrong = read(steps + written + "}");
    ASSERT_FALSE(wrong) << written;
    EXPECT_THAT(wrong.error().message, HasSubstr(advice));
  }
}

TEST_F(ScenarioFile, TakesWhatTheCommandLineTakes) {
  const auto scenario = read(R"(title: 2025
accept: quorum_loss
method:
  - wait_s: 1m 30s
    faults:
      - {kind: kill, node_id: n3, duration_s: 30s, grace_s: "5"}
      - {kind: net.latency, target: 3, duration_s: 30.0, latency_ms: 1.5s, peers: "n1, n2"}
      - {kind: net.loss, select: {node_ids: [N1, 2], mode: all}, duration_s: 5 s, percent: 30%}
      - {kind: pause, select: {locality: region=eu, zone=b, labels: {tier: 1}, mode: all}, duration_s: 5}
expect: {healed_within_s: 2m}
)");
  ASSERT_TRUE(scenario) << scenario.error().message;
  EXPECT_EQ(scenario->order, json::parse(R"({"name":"2025","expect":{"healed_within_s":120},
    "steps":[{"wait_s":90,"faults":[{"kind":"kill","node_id":3,"duration_s":30,"grace_s":5},
    {"kind":"net.latency","target":"3","duration_s":30,"latency_ms":1500,"peers":["n1","n2"]},
    {"kind":"net.loss","select":{"node_ids":[1,2],"mode":"all"},"duration_s":5,"percent":30},
    {"kind":"pause","duration_s":5,
     "select":{"locality":"region=eu,zone=b","labels":{"tier":"1"},"mode":"all"}}]}]})"));
  EXPECT_EQ(scenario->accept, std::vector<std::string>{"quorum_loss"});
}

TEST_F(ScenarioFile, TakesKnownWordsInAnyLetterCase) {
  const auto scenario = read(R"(Title: KILL
ACCEPT: Quorum_Loss
Method:
  - Faults: [{Kind: KILL, select: {Labels: {Tier: DB}, mode: All}, Duration_S: 30S}]
    revert_when: REBUILT
Checks: [{Name: A, Command: [./Check], When: AFTER}]
)");
  ASSERT_TRUE(scenario) << scenario.error().message;
  EXPECT_EQ(scenario->order, json::parse(R"({"name":"KILL","steps":[{"revert_when":"rebuilt",
    "faults":[{"kind":"kill","select":{"labels":{"Tier":"DB"},"mode":"all"},"duration_s":30}]}]})"));
  EXPECT_THAT(scenario->accept, testing::ElementsAre("quorum_loss"));
  EXPECT_THAT(scenario->application.checks.at(0).command, testing::ElementsAre("./Check"));
  EXPECT_FALSE(read("title: a\nTitle: b\nmethod: [{wait_s: 1}]"));
}

TEST_F(ScenarioFile, ReportsAllMistakesInTheOrderOfTheirLines) {
  const auto scenario = read(R"(steps:
  - faults:
      - kind: kil
        node_id: 2
        for: 10s
checks:
  - {name: a}
  - {name: b, command: []}
)");
  ASSERT_FALSE(scenario);
  const auto lines = split(scenario.error().message, '\n');
  EXPECT_THAT(std::vector<std::string>(lines.begin(), lines.end()),
              testing::ElementsAre(HasSubstr(":1: unknown key steps; did you mean method?"),
                                   HasSubstr("example: method: ["),
                                   HasSubstr(":1: title is missing"), HasSubstr("example: title: "),
                                   HasSubstr(":3: kind is kil"), HasSubstr("kind: kill"),
                                   HasSubstr(":5: unknown key for; did you mean duration_s?"),
                                   HasSubstr("duration_s: 30"), HasSubstr(":7: a check needs"),
                                   HasSubstr("sql: "), HasSubstr(":8: command has 0 items"),
                                   HasSubstr("command: ["), HasSubstr("6 mistakes")));
}

TEST_F(ScenarioFile, ExamplesAreCorrectAndShowEveryKey) {
  std::string all;
  for (const auto& [part, yaml] : scenario_examples()) {
    auto file =
        json::parse(R"({"title":"x","method":[{"faults":[{"kind":"kill","duration_s":1}]}]})");
    // JSON is YAML, so the example takes the place of a mark.
    const auto key_end = part.empty() ? yaml.find(':') : 0;
    file[json::json_pointer{part.empty() ? "/" + std::string{yaml.substr(0, key_end)}
                                         : std::string{part}}] = "@";
    auto text = file.dump(1);
    const auto scenario =
        read(text.replace(text.find(R"("@")"), 3, yaml.substr(part.empty() ? key_end + 1 : 0)));
    EXPECT_TRUE(scenario) << scenario.error().message;
    all += yaml;
  }
  const auto schema = json::parse(scenario_schema());
  for (const auto& part : schema["$defs"]) {
    const auto keys = part.value("properties", json::object());
    for (const auto& one : keys.items()) EXPECT_THAT(all, HasSubstr(one.key() + ":"));
  }
}

struct Wrong {
  std::string name;
  std::string text;
  std::string complaint;  ///< With its line.
};

class WrongScenario : public ScenarioFile, public testing::WithParamInterface<Wrong> {};

TEST_P(WrongScenario, IsRefusedWithTheLineAndWhatWouldDo) {
  const auto scenario = read(GetParam().text);
  ASSERT_FALSE(scenario);
  EXPECT_EQ(scenario.error().code, ErrorCode::invalid);
  EXPECT_THAT(scenario.error().message, HasSubstr(GetParam().complaint));
}

const std::string kHead = "title: x\nmethod:\n  - faults:\n      - ";

INSTANTIATE_TEST_SUITE_P(
    Files, WrongScenario,
    testing::Values(
        Wrong{"unknown_key", "title: x\nmetod: []\n",
              ":2: unknown key metod; did you mean method?"},
        Wrong{"unknown_parameter", kHead + "{kind: kill, target: n1, duration: 5}\n",
              ":4: unknown key duration; did you mean duration_s?"},
        Wrong{"part_of_a_second", kHead + "{kind: kill, target: n1, duration_s: 1500ms}\n",
              ":4: duration_s is \"1500ms\"; use a whole number of seconds, as 30, 30s or 5m"},
        Wrong{"two_numbers", kHead + "{kind: kill, target: n1, duration_s: 1 5s}\n", "seconds"},
        Wrong{"thousands", kHead + "{kind: kill, target: n1, duration_s: 1.000}\n", "seconds"},
        Wrong{"rate", kHead + "{kind: disk.slow, target: n1, duration_s: 5, read_kb_s: 10m}\n",
              ":4: read_kb_s is \"10m\"; use a whole number"},
        Wrong{"node", kHead + "{kind: kill, node_id: crdb-3, duration_s: 5}\n", "as 3 or n3"},
        Wrong{"label",
              kHead + "{kind: kill, duration_s: 5, select: {mode: all, labels: "
                      "{99999999999999999999: []}}}\n",
              "is a list; use text"},
        Wrong{"kind", kHead + "{kind: kil, target: n1, duration_s: 5}\n",
              ":4: kind is kil; did you mean kill?"},
        Wrong{"missing", "title: x\n", ":1: method is missing in the file"},
        Wrong{"missing_duration", kHead + "{kind: kill, target: n1}\n",
              ":4: duration_s is missing in entry 1 of faults"},
        Wrong{"range", kHead + "{kind: kill, target: n1, duration_s: 0}\n", "use 1 or more"},
        Wrong{"empty", "", ":1: the file is empty"},
        Wrong{"twice", "title: x\ntitle: y\n", "line 2: title is given twice, first in line 1"},
        Wrong{"no_yaml", "title: [x\n", "line "},
        Wrong{"tab", "title: x\nmethod:\n\t- faults: []\n", "indent with spaces, not tabs"},
        Wrong{"two_documents", "title: x\n---\ntitle: y\n",
              "line 2: the file has more than one document"},
        Wrong{"endless", "title: x\nmethod: &a [*a]\n", "scenario"}),
    [](const auto& info) { return info.param.name; });

TEST(Scenarios, ThatShipAreValid) {
  int count = 0;
  const std::string folder = std::string{FAULTLINE_SOURCE_DIR} + "/scenarios";
  for (const auto& file : std::filesystem::directory_iterator{folder}) {
    if (file.path().extension() != ".yaml") continue;
    count += 1;
    const auto scenario = read_scenario(file.path());
    EXPECT_TRUE(scenario) << scenario.error().message;
  }
  EXPECT_GE(count, 12);
}

TEST(Scenarios, AFileThatIsNotThereIsNamed) {
  EXPECT_THAT(read_scenario("/nonexistent.yaml").error().message,
              HasSubstr("/nonexistent.yaml: cannot be read"));
  EXPECT_THAT(read_scenario("/tmp").error().message,
              HasSubstr("/tmp: is a folder; name a file in it"));
}

}  // namespace
}  // namespace faultline::cli
