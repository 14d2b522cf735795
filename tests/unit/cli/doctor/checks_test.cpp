#include "cli/doctor/checks.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/client/exporter_source.hpp"
#include "common/client/exporter_client.hpp"
#include "common/wire/json_write.hpp"
#include "exporter/sql/access.hpp"
#include "judge/judge.hpp"
#include "tests/unit/cli/fixture.hpp"

namespace faultline::cli {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

/// What the line that mentions `words` finds.
Finding finding(const std::vector<Check>& checks, const std::string& words) {
  for (const auto& check : checks) {
    if (check.sentence.find(words) != std::string::npos) return check.finding;
  }
  ADD_FAILURE() << "no line mentions " << words << " in\n" << checks_text(checks, Paint{});
  return Finding::ok;
}

api::TargetList targets_in(const json& list) { return api::decode<api::TargetList>(list); }

/// The fixture as the judge sees it: n2 is killed.
json judged_fixture() {
  judge::Judge judge;
  auto state = fixture("snapshot.json");
  state.erase("judgement");
  for (auto& node : state["nodes"]) node["up"] = node["node_id"] != 2;
  ClusterSnapshot snapshot = client::read_state(state);
  judge.see(snapshot);
  return wire::to_json(snapshot);
}

TEST(Checks, ANodeThatIsDownIsAProblemUnlessAFaultExplainsIt) {
  auto state = judged_fixture();
  EXPECT_EQ(finding(check_exporter(client::read_state(state)),
                    "its status is down, as a fault is active: kill"),
            Finding::warning);
  state["faults"] = nlohmann::json::array();
  const auto checks = check_exporter(client::read_state(state));
  EXPECT_EQ(finding(checks, "n1 can be reached"), Finding::ok);
  EXPECT_EQ(finding(checks, "n2 is unreachable"), Finding::problem);
  EXPECT_EQ(finding(checks, "placement fails"), Finding::warning);
}

TEST(Checks, TheJudgeDecidesOfANodeThatAnswersAndIsCalledLive) {
  auto state = judged_fixture();
  state["nodes"][0]["status"] = {{"code", "cut_off"}, {"gone", false}};
  EXPECT_EQ(finding(check_exporter(client::read_state(state)), "its status is cut_off"),
            Finding::warning);
  state["nodes"][0]["status"]["gone"] = true;
  EXPECT_EQ(finding(check_exporter(client::read_state(state)), "its status is cut_off"),
            Finding::problem);
  state["nodes"][0]["status"]["code"] = "starting";
  EXPECT_EQ(finding(check_exporter(client::read_state(state)), "its status is starting"),
            Finding::warning);
}

TEST(Checks, DaemonsThatDoNotKnowOfEachOtherAreNamedWithTheirFlags) {
  auto state = judged_fixture();
  state["sources"] = json::array();
  state["ledger"] = nullptr;
  const json targets{{"targets", json::array({{{"name", "crdb-1"}, {"node_id", nullptr}}})}};
  const auto checks = check_wiring(client::read_state(state), targets_in(targets));
  for (const char* words :
       {"does not know the node id of any target", "does not follow", "probe is off"}) {
    EXPECT_EQ(finding(checks, words), Finding::warning);
  }
  for (const char* flag : {"--exporter.address", "--chaosd.address", "--probe"}) {
    EXPECT_THAT(checks_text(checks, Paint{}), HasSubstr(flag));
  }
  const Error away{ErrorCode::unavailable, "it does not answer"};
  EXPECT_EQ(finding(check_wiring(client::read_state(state), away), "probe is off"), Finding::ok);
}

TEST(Checks, NodesWithoutATargetAreNamed) {
  auto state = judged_fixture();
  state["sources"] = json::array({{{"name", "containers"}, {"ok", true}}});
  state["ledger"] = {{"on", true}};
  json targets{{"targets", json::array({{{"node_id", 1}}, {{"node_id", 2}}})}};
  EXPECT_EQ(
      finding(check_wiring(client::read_state(state), targets_in(targets)), "n3 cannot be broken"),
      Finding::warning);
  targets["targets"].push_back({{"node_id", 3}});
  EXPECT_THAT(checks_text(check_wiring(client::read_state(state), targets_in(targets)), Paint{}),
              Not(HasSubstr("warning")));
}

TEST(Checks, LostWritesAreAProblem) {
  auto state = fixture("snapshot.json");
  state["ledger"] = {{"on", true}, {"lost", 222}};
  EXPECT_EQ(finding(check_exporter(client::read_state(state)), "222 acknowledged test writes"),
            Finding::problem);
}

TEST(Checks, WhatCannotBeReachedIsNotDown) {
  auto state = judged_fixture();
  state["nodes"][1]["status"] = {{"code", "live"}};
  EXPECT_EQ(finding(check_exporter(client::read_state(state)), "n2 is live in the cluster"),
            Finding::warning);
}

TEST(Checks, AReachableNodeOfUnknownStatusIsAWarningWithTheReason) {
  auto state = judged_fixture();
  state["nodes"][0]["status"] = {{"code", "unknown"}};
  state["nodes"][0]["liveness"] = {{"state", "unknown"}, {"reason", "no record"}};
  EXPECT_EQ(
      finding(check_exporter(client::read_state(state)), "but its status is unknown (no record)"),
      Finding::warning);
}

TEST(Checks, MixedVersionsAndASimulatedClusterAreNamed) {
  auto state = fixture("snapshot.json");
  state["nodes"][0]["version"] = "v22.2.0";
  state["cluster"]["simulated"] = true;
  const auto checks = check_exporter(client::read_state(state));
  EXPECT_EQ(finding(checks, "different versions: v22.1"), Finding::warning);
  EXPECT_EQ(finding(checks, "simulated cluster"), Finding::ok);
}

TEST(Checks, MissingPrivilegesAreExplainedAndGrantedInOneStatement) {
  auto state = fixture("snapshot.json");
  state["sources"][0]["error"] =
      "the user watcher may not read system.rangelog: run GRANT SYSTEM VIEWSYSTEMTABLE TO watcher";
  state["sources"][1]["error"] =
      "the user watcher may not read crdb_internal.gossip_nodes: run GRANT SYSTEM "
      "VIEWCLUSTERMETADATA TO watcher";
  const std::string again =
      "the user watcher may not read crdb_internal.gossip_liveness: run GRANT SYSTEM "
      "VIEWCLUSTERMETADATA TO watcher";
  auto read = client::read_state(state);
  for (auto& source : read.sources) source.grant = sql::grant_asked_in(source.error);
  const auto checks = check_grants(read, {again});
  EXPECT_EQ(checks.size(), 3U) << "one for each privilege, and the statement";
  const auto text = checks_text(checks, Paint{});
  EXPECT_THAT(text, HasSubstr("not known without it: which nodes are live"));
  EXPECT_THAT(text,
              HasSubstr("run GRANT SYSTEM VIEWCLUSTERMETADATA, VIEWSYSTEMTABLE TO watcher;\n"));
  EXPECT_THAT(checks_text(check_exporter(client::read_state(state)), Paint{}),
              Not(HasSubstr("GRANT")));
  EXPECT_TRUE(check_grants(client::read_state(fixture("snapshot.json")), {}).empty());
}

TEST(Checks, TheAdminRoleIsAStatementOfItsOwn) {
  const auto checks = check_grants({}, {"the user usr may not read x: run GRANT admin TO usr"});
  EXPECT_THAT(checks.back().advice, HasSubstr("run GRANT admin TO usr;"));
}

TEST(Checks, AFaultThatCannotBeRevertedIsAProblemAndALateOneAWarning) {
  api::Fault fault;
  fault.kind = FaultKind::net_latency;
  fault.state = FaultState::reverting;
  EXPECT_TRUE(check_faults({fault}).empty());
  fault.overdue = true;
  EXPECT_EQ(finding(check_faults({fault}), "past its deadline"), Finding::warning);
  fault.overdue = false;
  fault.state = FaultState::revert_failed;
  fault.reason = "its object stays";
  EXPECT_EQ(finding(check_faults({fault}), "its object stays"), Finding::problem);
}

TEST(Checks, InKubernetesTheAdviceIsAboutTheChart) {
  const Error away{ErrorCode::unavailable, "it does not answer"};
  auto state = client::read_state(judged_fixture());
  state.ledger.reset();
  state.sources.clear();
  const auto said = [&](const Result<api::Capabilities>& able) {
    const auto advice = setup_advice_for(state, able);
    return checks_text(check_chaosd(away, advice), Paint{}) +
           checks_text(check_targets(api::TargetList{}, advice), Paint{}) +
           checks_text(check_wiring(state, api::TargetList{}, advice), Paint{});
  };
  const auto is_about_chart = AllOf(HasSubstr("chaosd.enabled"), Not(HasSubstr("faultline up")));
  EXPECT_THAT(said(away), HasSubstr("faultline up"));
  EXPECT_THAT(said(api::decode<api::Capabilities>(json{{"runtime", "kubernetes"}})),
              is_about_chart);
  state.nodes[0].address = "db-0.db.prod.svc.cluster.local:26257";
  EXPECT_THAT(said(away), is_about_chart);
}

TEST(Checks, ADaemonThatIsAwayIsOneLine) {
  const Error away{ErrorCode::unavailable, "it does not answer"};
  ASSERT_EQ(check_exporter(away).size(), 1U);
  EXPECT_EQ(check_exporter(away)[0].finding, Finding::problem);
  ASSERT_EQ(check_chaosd(away).size(), 1U);
  EXPECT_EQ(check_chaosd(away)[0].finding, Finding::warning);
}

TEST(Checks, ChaosdsGuardRuntimeModeAndLever) {
  auto able = fixture("chaos-capabilities.json");
  EXPECT_EQ(finding(check_chaosd(api::decode<api::Capabilities>(able)), "guard is off"),
            Finding::warning);
  able["guard"] = "enforce";
  EXPECT_EQ(finding(check_chaosd(api::decode<api::Capabilities>(able)), "guard cannot tell"),
            Finding::warning);
  able["has_exporter"] = true;
  able["runtime_ok"] = false;
  able["mode"] = "heal-only";
  able["lever_engaged"] = true;
  const auto checks = check_chaosd(api::decode<api::Capabilities>(able));
  EXPECT_EQ(finding(checks, "guard asks"), Finding::ok);
  EXPECT_EQ(finding(checks, "does not respond"), Finding::problem);
  EXPECT_EQ(finding(checks, "heal-only"), Finding::warning);
  EXPECT_EQ(finding(checks, "emergency stop"), Finding::warning);
  EXPECT_EQ(checks_json(checks)["checks"][0]["result"], "ok");
}

TEST(Checks, KindsOfFaultThatCannotRunAreListedWithTheirReason) {
  auto able = fixture("chaos-capabilities.json");
  const auto kind = [](const char* name, const char* support, const char* reason) {
    return json{{"kind", name}, {"support", support}, {"reason", reason}};
  };
  able["faults"] = {kind("kill", "supported", ""), kind("net.loss", "unsupported", "no image"),
                    kind("memory.pressure", "degraded", "may swap"),
                    kind("disk.fill", "unsupported", "no image")};
  const auto checks = check_chaosd(api::decode<api::Capabilities>(able));
  EXPECT_EQ(finding(checks, "net.loss and disk.fill cannot be injected: no image"),
            Finding::warning);
  EXPECT_THAT(checks_text(checks, Paint{}), Not(HasSubstr("memory.pressure")));
  able["runtime_ok"] = false;
  EXPECT_THAT(checks_text(check_chaosd(api::decode<api::Capabilities>(able)), Paint{}),
              Not(HasSubstr("net.loss")));
}

TEST(Checks, TargetsThatAreMissingOrUnknown) {
  const auto with = [](json targets) { return targets_in(json{{"targets", std::move(targets)}}); };
  const json running{{"name", "crdb-1"}, {"state", "running"}};
  const json unknown{{"name", "crdb-2"}, {"state", "unknown"}, {"reason", "the host is away"}};
  EXPECT_TRUE(check_targets(with(json::array({running}))).empty());
  EXPECT_EQ(finding(check_targets(with(json::array())), "no targets"), Finding::warning);
  const auto checks = check_targets(with(json::array({running, unknown})));
  ASSERT_EQ(checks.size(), 1U);
  EXPECT_EQ(checks[0].sentence, "chaosd does not know whether crdb-2 runs: the host is away");
}

// An exporter's state has only the text of an error, so the two sides must agree on it.
TEST(Refusals, AreUnderstoodAsTheExporterWritesThem) {
  const auto written = [](const char* sqlstate, const char* message) {
    return sql::explain_refusal(
               {sqlstate, message, "SELECT 1 FROM crdb_internal.gossip_nodes", "usr", {}, {}})
        .message;
  };
  EXPECT_EQ(check_grants({}, {written("42501", "no")}).size(), 2U);
  EXPECT_TRUE(
      sql::is_throttled(written("XXC02", "maximum number of concurrently open transactions")));
}

}  // namespace
}  // namespace faultline::cli
