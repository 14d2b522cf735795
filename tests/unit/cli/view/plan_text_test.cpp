#include "cli/view/plan_text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "cli/commands/consent.hpp"
#include "common/api/codec.hpp"
#include "tests/unit/cli/fixture.hpp"

namespace faultline::cli {
namespace {

using nlohmann::json;
using testing::HasSubstr;

/// Judged and encoded by the functions that chaosd uses.
json written_plan(const std::string& verdict, const std::string& risk, bool has_forecast) {
  api::Plan made;
  made.targets = {{FaultKind::kill, "crdb-2", "", NodeId{2}, ContainerState::running, ""}};
  made.risks = {{{}, 14, "14 ranges"}};
  made.risks[0].kind.spelling = risk;
  made.guard = {api::GuardMode::warn, {}, {"the lever"}};
  made.guard.verdict.spelling = verdict;
  if (has_forecast) made.forecast.emplace();
  made.answer = api::assess_risks(made.risks, has_forecast);
  return api::encode(made);
}

api::Plan plan(const std::string& verdict, const std::string& risk, bool has_forecast = false) {
  return api::decode<api::Plan>(written_plan(verdict, risk, has_forecast));
}

std::string shown_plan(const api::Plan& read) {
  return plan_text(read, needs_consent(read), Paint{});
}

TEST(PlanText, QuorumNeedsConsentWhateverTheGuardSays) {
  EXPECT_TRUE(needs_consent(plan("allow", "quorum_loss")));
  EXPECT_TRUE(needs_consent(plan("needs_acceptance", "unknown_impact")));
  EXPECT_FALSE(needs_consent(plan("allow", "lease_loss")));
  EXPECT_EQ(dangers_text(plan("allow", "quorum_loss")), "14 ranges");
  EXPECT_EQ(dangers_text(plan("allow", "lease_loss")), "");
}

TEST(PlanText, ARefusalHasItsReason) {
  EXPECT_EQ(refusal_text(plan("refuse", "lease_loss")), "the lever");
  EXPECT_FALSE(is_refused(plan("allow", "lease_loss")));
  EXPECT_THAT(shown_plan(plan("refuse", "lease_loss")), HasSubstr("the lever"));
}

TEST(PlanText, OnlyAPlanThatWasJudgedHarmlessSaysThatNothingSpeaksAgainstIt) {
  const auto last_words = [](const std::string& risk, bool has_forecast) {
    return shown_plan(plan("allow", risk, has_forecast));
  };
  EXPECT_THAT(last_words("lease_loss", true),
              HasSubstr("This can be injected without confirmation"));
  for (const auto& text : {last_words("unknown_impact", false), last_words("lease_loss", false),
                           last_words("unknown_impact", true)}) {
    EXPECT_THAT(text, HasSubstr("Cannot tell whether this is safe"));
    EXPECT_THAT(text, HasSubstr("--exporter.address"));
  }
  EXPECT_THAT(last_words("majority_of_nodes", true), HasSubstr("This is not safe"));
}

TEST(PlanText, NamesTheTarget) {
  EXPECT_THAT(shown_plan(plan("allow", "lease_loss")),
              testing::StartsWith("kill n2 (crdb-2), which is running\n  14 ranges\n"));
}

TEST(PlanText, TheAnswerOfChaosdCountsAndNotTheKindsOfItsRisks) {
  auto newer = written_plan("allow", "lease_loss", true);
  newer["risks"][0]["kind"] = "cache_loss";
  EXPECT_THAT(shown_plan(api::decode<api::Plan>(newer)),
              HasSubstr("This can be injected without confirmation"));
  EXPECT_TRUE(is_accepted(api::decode<api::Plan>(newer), {}));
  newer["answer"] = "probably";
  EXPECT_THAT(shown_plan(api::decode<api::Plan>(newer)), HasSubstr("Cannot tell"));
}

TEST(PlanText, AnUnknownVerdictIsShownAndAllowsNothing) {
  const auto newer = plan("needs_two_people", "lease_loss", true);
  EXPECT_TRUE(needs_consent(newer));
  EXPECT_FALSE(is_accepted(newer, {"quorum_loss"}));
  EXPECT_THAT(shown_plan(newer), HasSubstr("needs_two_people"));
}

TEST(PlanText, AScenarioAcceptsOnlyTheRisksThatItNames) {
  EXPECT_TRUE(is_accepted(plan("needs_acceptance", "quorum_loss"), {"quorum_loss"}));
  EXPECT_FALSE(is_accepted(plan("needs_acceptance", "unknown_impact"), {"quorum_loss"}));
  EXPECT_FALSE(is_accepted(plan("needs_acceptance", "data_loss"), {"quorum_loss"}));
}

TEST(FaultText, UnknownKindsAndStatesAreShownAsPrintableText) {
  auto newer = fixture("chaos-fault.json");
  newer.update({{"kind", "clock.skew"}, {"state", "held\n"}, {"reason", "\x1b[2J"}});
  EXPECT_EQ(fault_sentence(api::decode<api::Fault>(newer), {}),
            "clock.skew of n1 (n1) is held\\n: \\u001b[2J");
}

TEST(FaultText, AnActiveFaultSaysWhenItEnds) {
  auto fault = api::decode<api::Fault>(fixture("chaos-fault.json"));
  fault.target = "crdb-2";
  fault.node_id = NodeId{2};
  fault.state = FaultState::active;
  EXPECT_THAT(
      fault_sentence(fault, fault.expires_at - std::chrono::minutes{1}),
      testing::MatchesRegex("kill of n2 \\(crdb-2\\) is active until [0-9:]+, for 1 min more"));
}

}  // namespace
}  // namespace faultline::cli
