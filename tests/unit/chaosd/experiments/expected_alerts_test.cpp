// Runs that are refused, because their expectations of alerts could prove nothing.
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
  exporter.alerts_view = AlertsView{.error = "Prometheus answered 401"};
  EXPECT_THAT(refusal(R"({"silent":true})"), HasSubstr("Prometheus answered 401"));
}

TEST_F(ExpectedAlerts, NeedAHealthyRuleThatIsNotFiring) {
  const ActiveAlert firing{"Down", "", "", AlertState::firing, {}, {}};
  EXPECT_THAT(silence_with({}), HasSubstr("Prometheus has no rule for Down"));
  EXPECT_THAT(silence_with({.rules = 1, .failure = "Down failed: oops"}), HasSubstr("oops"));
  EXPECT_THAT(silence_with({.rules = 1, .stall = "Down is late"}), HasSubstr("Down is late"));
  EXPECT_THAT(silence_with({.rules = 1, .active = {firing}}), HasSubstr("is firing already"));
  EXPECT_EQ(silence_with({.rules = 1}), "");
}

}  // namespace
}  // namespace faultline::chaos
