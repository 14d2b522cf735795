#include "chaosd/systemd/unit_state.hpp"

#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::chaos::systemd {
namespace {

using testing::ElementsAre;

/// In `lines`, a bar separates the words of a process.
UnitState seen(std::string lines, const std::optional<UnitState>& before = {}) {
  std::ranges::replace(lines, '|', '\x1f');
  return read_unit_state(*UnitAddress::read("db1:crdb"),
                         Reply::of(lines + "\nrun=b/1\nhostname=DB1"), before, WallTime{});
}

TEST(UnitState, TheNodeIsFoundBehindAScriptAndHasCockroachDBsDefaultAddress) {
  const auto state =
      seen("MainPID=7\nprocess=running|sh|run.sh\nprocess=paused|cockroach|start|--sql-addr=:5432");
  EXPECT_EQ(state.target.state, ContainerState::paused);
  EXPECT_THAT(state.target.addresses, ElementsAre("db1:26257", "db1:5432"));
}

TEST(UnitState, AUnitThatIsNotOneNodeIsUnknown) {
  for (const char* lines :
       {"MainPID=7\nprocess=running|/usr/sbin/sshd|-D", "LoadState=not-found",
        "MainPID=0\nExecStart={ path=/bin/true ; argv[]=/bin/true ; pid=0 }",
        "MainPID=7\nprocess=running|cockroach|start\nprocess=running|cockroach|start"}) {
    const auto target = seen(lines).target;
    EXPECT_EQ(target.state, ContainerState::unknown) << lines;
    EXPECT_NE(target.reason, "");
  }
}

TEST(UnitState, AStoppedNodeKeepsItsAddress) {
  const auto running =
      seen("MainPID=7\nprocess=running|cockroach|start|--advertise-addr|10.0.0.1:1");
  const auto killed = seen("MainPID=0\nExecMainCode=2\nExecMainStatus=9", running).target;
  EXPECT_EQ(killed.state, ContainerState::exited);
  EXPECT_EQ(killed.exit_code, 137);
  EXPECT_THAT(killed.addresses, ElementsAre("10.0.0.1:1"));
  EXPECT_EQ(seen("MainPID=0\nstarting=yes", running).target.state, ContainerState::restarting);
  EXPECT_THAT(seen("ExecStart={ path=/c ; argv[]=cockroach start --listen-addr=a:2 ; pid=0 }")
                  .target.addresses,
              ElementsAre("a:2"));
}

}  // namespace
}  // namespace faultline::chaos::systemd
