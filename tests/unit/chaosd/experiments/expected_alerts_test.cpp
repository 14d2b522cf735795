// Runs that are refused, because their expectations of alerts could prove nothing, and steps that
// follow the alerts.
#include "chaosd/experiments/expected_alerts.hpp"

#include <gmock/gmock.h>

#include "tests/unit/chaosd/experiments/experiment_under_test.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

class ExpectedAlerts : public ExperimentTest {
 protected:
  /// Returns why a run with this entry is refused, and checks that nothing was broken.
  std::string refusal(const std::string& entry) {
    const auto text =
        body(step_of(fault("kill", "n1", 5)), R"("expect":{"alerts":[)" + entry + "]}");
    const auto spec = read_experiment(text);
    const auto admission = spec ? service->create(*spec, text) : spec.error();
    if (admission) return "";
    pass(1s);
    EXPECT_THAT(life->ledger().faults(false), ::testing::IsEmpty());
    EXPECT_EQ(admission.error().field, "/expect/alerts/0");
    return admission.error().message;
  }
  std::string silence_with(const AlertSelection& rules) {
    exporter.alerts_view = AlertsView{.selections = {rules}};
    return refusal(R"({"match":{"alertname":"Down"},"silent":true})");
  }
};

TEST_F(ExpectedAlerts, AnEntryAsksForOneThingOfAStepThatExists) {
  for (const char* entry : {"{}", R"({"silent":false})", R"({"silent":true,"fires_within_s":5})"})
    EXPECT_THAT(refusal(entry), HasSubstr("needs either silent"));
  EXPECT_EQ(refusal(R"({"silent":true,"step":2})"), "there is no step 2");
}

TEST_F(ExpectedAlerts, NeedAPrometheusThatAnswers) {
  EXPECT_THAT(refusal(R"({"silent":true})"), HasSubstr("--prometheus.address"));
  exporter.alerts_view = AlertsView{.error = "Prometheus returned 401"};
  EXPECT_THAT(refusal(R"({"silent":true})"), HasSubstr("Prometheus returned 401"));
}

TEST_F(ExpectedAlerts, NeedAHealthyRuleThatIsNotFiring) {
  const ActiveAlert firing{"Down", "", "", AlertState::firing, {}, {}};
  EXPECT_THAT(silence_with({}), HasSubstr("Prometheus has no rule for Down"));
  EXPECT_THAT(silence_with({.rules = 1, .failure = "Down failed: oops"}), HasSubstr("oops"));
  EXPECT_THAT(silence_with({.rules = 1, .stall = "Down is late"}), HasSubstr("Down is late"));
  EXPECT_THAT(silence_with({.rules = 1, .active = {firing}}), HasSubstr("is already firing"));
  EXPECT_EQ(silence_with({.rules = 1}), "");
}

TEST_F(ExpectedAlerts, APageThatIsFiringIsNoObstacleWhileAnotherRemains) {
  const ActiveAlert firing{"Always", "", "", AlertState::firing, {}, {}};
  exporter.alerts_view = AlertsView{.selections = {{.rules = 1, .active = {firing}}}};
  EXPECT_THAT(refusal(R"({"pages":true,"silent":true})"), HasSubstr("is already firing"));
  exporter.alerts_view->selections[0].rules = 2;
  EXPECT_EQ(refusal(R"({"pages":true,"silent":true})"), "");
}

TEST_F(ExpectedAlerts, EndTheFaultsOfTheirStepAndHoldTheNextOneBack) {
  const auto steps = R"({"revert_when":"alerts_decided","faults":[)" + fault("kill", "n1", 40) +
                     "]}," + step_of(fault("kill", "n2", 20));
  EXPECT_EQ(read_experiment(body(steps)).error().field, "/steps/0/revert_when");
  exporter.alerts_view = AlertsView{.selections = {{.rules = 1}}};
  const auto id = create(body(steps, R"("expect":{"alerts":[{"step":1,"silent":true}]})"));
  auto& progress = exporter.state_answer->alert_progress;
  progress = {{"another.1", 1, false, false}};
  pass(5s);
  EXPECT_EQ(container("n1"), ContainerState::exited);
  progress = {{id + ".1", 1, false, true}};
  pass(20s);
  EXPECT_EQ(container("n1"), ContainerState::running);
  EXPECT_EQ(container("n2"), ContainerState::running);
  progress[0].needs_time = false;
  pass(2s);
  EXPECT_EQ(container("n2"), ContainerState::exited);
}

}  // namespace
}  // namespace faultline::chaos
