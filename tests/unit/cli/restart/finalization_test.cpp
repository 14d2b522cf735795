
#include <initializer_list>

#include <gtest/gtest.h>

#include "cli/restart/obstacles.hpp"

namespace faultline::cli {
namespace {

ClusterSnapshot with_binaries(std::initializer_list<const char*> versions,
                              const UpgradeSettings& settings = {"25.2", "", true}) {
  ClusterSnapshot state;
  state.cluster.upgrade = settings;
  for (const auto* version : versions) state.nodes.emplace_back().version = version;
  return state;
}

constexpr auto kLeaving25 =
    "This major upgrade may finalize itself once all nodes run the new release, and then there is "
    "no way back to v25.2; to keep it, run `SET CLUSTER SETTING cluster.auto_upgrade.enabled "
    "= false;` before the last node restarts";

TEST(Finalization, OnlyALaterMajorReleaseIsAnnounced) {
  const auto state = with_binaries({"v25.2.1", "v25.2.3", ""});
  for (const auto* later : {"25.4", "v25.4.1", "v26", "v25.10", "v26.1.0-beta.1"}) {
    EXPECT_EQ(finalization_warning(state, later), kLeaving25) << later;
  }
  for (const auto* other : {"", "v", "v25", "25.", "v25.2.9", "v24.3", "latest", "99999999999"}) {
    EXPECT_EQ(finalization_warning(state, other), "") << other;
  }
}

TEST(Finalization, TheSentenceStaysWhileNodesChangeAndSettingsAreNotRead) {
  EXPECT_EQ(finalization_warning(with_binaries({"v25.2.1"}, {}), "v26"), kLeaving25);
  EXPECT_EQ(finalization_warning(with_binaries({"v25.4.0", "v25.2.1"}), ""), kLeaving25);
  EXPECT_EQ(finalization_warning(with_binaries({"v25.4.0", "v25.2.1"}, {}), ""), kLeaving25);
  EXPECT_EQ(finalization_warning(with_binaries({"v25.4.0", "v25.4.0"}), ""), kLeaving25);
}

TEST(Finalization, EitherSettingHoldsItButNotTheOptionOfAnEarlierUpgrade) {
  const auto warning = [](const UpgradeSettings& settings) {
    return finalization_warning(with_binaries({"v25.2.1"}, settings), "v25.4");
  };
  EXPECT_EQ(warning({"25.2", "25.2", true}), "");
  EXPECT_EQ(warning({"25.2", "", false}), "");
  EXPECT_EQ(warning({"25.2", "24.3", true}), kLeaving25);
  EXPECT_EQ(warning({"25.2", "", std::nullopt}), kLeaving25);
}

TEST(Finalization, AReleaseWithoutTheNewerSettingIsToldTheOlderOne) {
  const auto warning = finalization_warning(with_binaries({"v23.1.14"}, {}), "v23.2");
  EXPECT_NE(warning.find("cluster.preserve_downgrade_option = '23.1';"), std::string::npos);
}

TEST(Finalization, NoWayBackIsOfferedOnceItHasBegun) {
  for (const auto* active : {"25.2-upgrading-to-25.3-step-004", "25.2-8", "25.4"}) {
    EXPECT_EQ(finalization_warning(with_binaries({"v25.4.0"}, {active, "", true}), "v25.4"), "");
  }
}

TEST(Finalization, TheBinaryOfADecommissionedNodeDoesNotCount) {
  auto state = with_binaries({"v24.3.0", "v25.2.1"}, {});
  state.nodes.front().liveness.state = Liveness::decommissioned;
  EXPECT_EQ(finalization_warning(state, ""), "");
}

}  // namespace
}  // namespace faultline::cli
