#include "chaosd/nethold/standby.hpp"

#include <gmock/gmock.h>

#include "chaosd/nethold/holder.hpp"
#include "tests/unit/chaosd/nethold/toy_cgroup.hpp"

namespace faultline::nethold {
namespace {

using namespace std::chrono_literals;

class Standbys : public ::testing::Test {
 protected:
  [[nodiscard]] bool is_limited() const { return !cgroup.get(file).starts_with("8:0 0"); }

  const std::string file = "blkio.throttle.write_bps_device";
  const ToyCgroup cgroup{ToyCgroup::Version::one};
  const chaos::DiskThrottle throttle{"8:0", {}, {{0, 65536, 0, 0}}, chaos::DiskUser::engine};
};

TEST_F(Standbys, LiftTheLimitsOnlyWhenTheHolderIsGone) {
  auto standby = Standby::create(throttle, cgroup.folder()).value();
  {
    const auto holder = Presence::create(cgroup.folder(), Presence::Role::holder);
    cgroup.put(file, "8:0 65536\n");
    EXPECT_TRUE(holder->sees_other());
    EXPECT_TRUE(standby.step(1h));
    EXPECT_TRUE(is_limited());
  }
  EXPECT_FALSE(standby.step(1s));
  EXPECT_FALSE(is_limited());
}

TEST_F(Standbys, LiftTheLimitsOfAHolderThatCameAndWentBetweenTwoSteps) {
  auto standby = Standby::create(throttle, cgroup.folder()).value();
  cgroup.put(file, "8:0 65536\n");
  EXPECT_TRUE(standby.step(1s));
  EXPECT_FALSE(is_limited());
  EXPECT_FALSE(standby.step(Standby::kHolderComesWithin));
}

TEST_F(Standbys, AreNeededBeforeASharedDiskIsLimited) {
  const auto installed = hold_limits(throttle, {".", cgroup.folder()})->install();
  ASSERT_FALSE(installed);
  EXPECT_THAT(installed.error().message, ::testing::HasSubstr("stood by"));
  EXPECT_EQ(cgroup.get(file), "");
}

}  // namespace
}  // namespace faultline::nethold
