#include "chaosd/http/documents.hpp"

#include <gtest/gtest.h>

#include "common/api/codec.hpp"
#include "common/client/chaos_client.hpp"
#include "tests/unit/chaosd/fake_exporter.hpp"
#include "tests/unit/chaosd/http/api_under_test.hpp"

namespace faultline::chaos {
namespace {

/// The clients' readers on what chaosd answers.
class Documents : public ApiTest {
 protected:
  using json = nlohmann::json;

  json answer(const std::string& method, const std::string& route, const std::string& body = "") {
    return json_of(call(method, "/api/chaos/v1/" + route, body));
  }
  /// Fails unless the struct holds all of the document.
  template <class Document>
  static Document read_whole(const json& written) {
    auto read = api::decode<Document>(written, wire::Texts::verbatim);
    EXPECT_EQ(api::encode(read), written);
    return read;
  }
  /// Of killing one of three nodes.
  static json plan_with(const Result<Impact>& impact, const std::set<NodeId>& broken = {}) {
    PlanInput input;
    input.targets.push_back({FaultKind::kill, "n1", "id", NodeId{1}, ContainerState::running, ""});
    input.broken_already = broken;
    input.nodes_known = 3;
    return api::encode<api::Plan>(make_plan(input, impact));
  }
};

TEST_F(Documents, OfFaultsAreReadWhole) {
  const auto fault = read_whole<api::Fault>(answer("POST", "faults", kKill));
  life->work();
  EXPECT_EQ(read_whole<api::FaultRecord>(answer("GET", "faults/" + fault.id.value)).state,
            FaultState::active);
  EXPECT_EQ(read_whole<api::FaultPage>(answer("GET", "faults")).faults.at(0).target, "n1");
  EXPECT_EQ(read_whole<api::TargetList>(answer("GET", "targets")).targets.size(), 3U);
  EXPECT_TRUE(read_whole<api::Capabilities>(answer("GET", "capabilities")).runtime_ok);
  EXPECT_FALSE(read_whole<api::Events>(answer("GET", "events")).events.empty());
  EXPECT_EQ(read_whole<api::Problem>(answer("POST", "faults", "{}")).errors.at(0).pointer, "/kind");
  EXPECT_EQ(read_whole<api::FaultList>(answer("POST", "heal")).faults.size(), 1U);
}

TEST_F(Documents, OfExperimentsAreReadWholeAndTheirTextsArePrintable) {
  const std::string order =
      R"({"name":"a\u001b[2J","steps":[{"faults":[{"kind":"kill","target":"n1","duration_s":9.0}]}]})";
  const auto plan = read_whole<api::ExperimentPlan>(answer("POST", "experiment-plans", order));
  EXPECT_EQ(plan.steps.at(0).faults.at(0).duration.count(), 9);
  const json created = answer("POST", "experiments", order);
  EXPECT_EQ(read_whole<api::ExperimentRecord>(created).name, "a\x1b[2J");
  EXPECT_EQ(api::decode<api::ExperimentRecord>(created).name, "a\\u001b[2J");
  EXPECT_EQ(client::read_chaos_feed(answer("GET", "events"))->experiments.at(0).name, "a\x1b[2J");
}

TEST_F(Documents, APlanHasItsAnswer) {
  Impact doubtful = FakeExporter::harmless();
  doubtful.answer = YesNo::cannot_tell;
  const std::vector<std::pair<json, YesNo>> plans{
      {plan_with(FakeExporter::harmless()), YesNo::yes},
      {plan_with(FakeExporter::losing_quorum()), YesNo::no},
      {plan_with(FakeExporter::harmless(), {NodeId{2}}), YesNo::no},
      {plan_with(doubtful), YesNo::cannot_tell},
      {plan_with(Error{ErrorCode::timeout, "no answer"}), YesNo::cannot_tell}};
  for (const auto& [written, expected] : plans) {
    const auto plan = read_whole<api::Plan>(written);
    EXPECT_EQ(plan.answer, expected) << written;
    EXPECT_EQ(plan.risks.back().needs_acceptance, expected != YesNo::yes) << written;
  }
}

TEST_F(Documents, APlanThatIsNotUnderstoodIsNotSafe) {
  json plan = plan_with(FakeExporter::harmless());
  plan["answer"] = "probably";
  plan["risks"][0]["kind"] = "data_loss";
  for (const json& one : {plan, json::object(), json(7)}) {
    EXPECT_EQ(api::decode<api::Plan>(one).answer, YesNo::cannot_tell) << one;
  }
}

TEST_F(Documents, AFaultOfANewerReleaseKeepsItsWordsAndCountsAsOpen) {
  life->inject(FaultKind::kill, "n1");
  json events = answer("GET", "events");
  events["faults"][0].update(
      {{"kind", "clock.skew"}, {"state", "fading"}, {"node_id", "one"}, {"skew_ms", 5}});
  const auto fault = api::decode<api::Events>(events).faults.at(0);
  EXPECT_EQ(fault.kind.spelling, "clock.skew");
  EXPECT_EQ(fault.target, "n1");
  EXPECT_FALSE(fault.node_id);
  EXPECT_TRUE(api::is_open(fault.state));
  EXPECT_EQ(client::read_chaos_feed(events).error().field, "/faults/kind");
}

}  // namespace
}  // namespace faultline::chaos
