// A plan refuses what the injection would refuse, and names what else a fault costs.
#include <gmock/gmock.h>

#include "tests/unit/chaosd/chaosd_under_test.hpp"

namespace faultline::chaos {
namespace {

using ::testing::HasSubstr;

class Rehearsals : public ChaosdTest {
 protected:
  Result<Plan> plan(const FaultRequest& request) {
    life->watch.step();
    return life->guard.plan_order({{request}}, Guard::Forecast::none);
  }
  /// Expects that the plan and both ways to inject give one refusal, and that nothing was done.
  void expect_refused(const FaultRequest& request, ErrorCode code, const std::string& words) {
    SCOPED_TRACE(to_string(request.kind));
    const auto planned = plan(request);
    ASSERT_FALSE(planned);
    EXPECT_EQ(planned.error().code, code);
    EXPECT_EQ(planned.error().field, "/kind");
    EXPECT_THAT(planned.error().message, HasSubstr(words));
    EXPECT_EQ(life->guard.inject({{request}}).error().message, planned.error().message);
    EXPECT_EQ(life->guard.inject_unplanned(request).error().message, planned.error().message);
    EXPECT_THAT(world.calls, ::testing::IsEmpty());
  }
  /// Expects that for the kinds whose row is `concerned`, and a plan for all others.
  void expect_refused_where(bool (*concerned)(const FaultRow&), ErrorCode code,
                            const std::string& words) {
    for (const FaultKind kind : fault_kinds()) {
      if (concerned(row_of(kind))) {
        expect_refused(request_for(kind, "n1"), code, words);
      } else {
        EXPECT_TRUE(plan(request_for(kind, "n1"))) << to_string(kind);
      }
    }
  }
  std::string risks_of(FaultKind kind, Risk wanted) {
    std::string text;
    const auto planned = plan(request_for(kind, "n1"));
    for (const auto& risk : planned->risks) {
      if (risk.kind == wanted && risk.needs_acceptance) text += risk.sentence;
    }
    return text;
  }

  static bool may_end(const FaultRow& row) { return row.may_end_process; }
  static bool of_network(const FaultRow& row) {
    return row.family == FaultFamily::network || row.family == FaultFamily::clients;
  }
  static bool of_disk(const FaultRow& row) { return row.family == FaultFamily::disk; }
};

TEST_F(Rehearsals, AContainerThatIsRemovedWhenDownIsNeverStopped) {
  world.at("n1").removed_when_down = true;
  expect_refused_where(may_end, ErrorCode::conflict, "made with --rm");
}

TEST_F(Rehearsals, ANodeWithAnyStoreInMemoryIsNeverStopped) {
  world.at("n1").stores->push_back({"/second", false});
  expect_refused_where(may_end, ErrorCode::conflict, "its store /second is in memory");
}

TEST_F(Rehearsals, ASharedNetworkIsNotBroken) {
  world.at("n1").in_network = {"pump"};
  expect_refused_where(of_network, ErrorCode::unsupported, "the network of pump");
  world.at("n1").network_of = "host";
  expect_refused_where(of_network, ErrorCode::unsupported, "the network of its host");
  world.at("n1").network_of = "container:0a";
  expect_refused_where(of_network, ErrorCode::unsupported, "the network of another container");
}

TEST_F(Rehearsals, NoPortIsGuessed) {
  world.at("n1").ports.clear();
  // The helper of a fault of clients asks each listening port whether it is for SQL.
  const auto needs_ports = [](const FaultRow& row) { return row.family == FaultFamily::network; };
  expect_refused_where(needs_ports, ErrorCode::unsupported, "its ports are not known");
}

TEST_F(Rehearsals, NoVolumeIsGuessed) {
  world.at("n1").stores->front().volume.reset();
  expect_refused_where(of_disk, ErrorCode::unsupported, "its store /data is on no volume");
  world.at("n1").stores = Error{ErrorCode::unsupported, "no helper"};
  expect_refused_where(of_disk, ErrorCode::unsupported, "its store is not known: no helper");
  EXPECT_THAT(risks_of(FaultKind::kill, Risk::unknown_impact),
              HasSubstr("cannot tell whether the stores of n1 survive"));
}

TEST_F(Rehearsals, ALimitThatWouldChangeNothingIsRefused) {
  auto request = request_for(FaultKind::cpu_throttle, "n1");
  request.params.numbers["percent"] = 400;
  expect_refused(request, ErrorCode::conflict, "its machine has 4 CPUs");
  world.io["id-n1"] = {{2, 2, 0, 0}};
  expect_refused(request_for(FaultKind::disk_stall, "n1"), ErrorCode::conflict, "as low as these");
}

TEST_F(Rehearsals, HarmToOtherContainersNeedsConsent) {
  world.at("n1").in_namespaces = {"pump"};
  world.at("n1").on_disk = {"n2", "app"};
  EXPECT_THAT(risks_of(FaultKind::restart, Risk::other_containers), HasSubstr("pump"));
  EXPECT_THAT(risks_of(FaultKind::disk_fill, Risk::other_containers), HasSubstr("n2 and app"));
  EXPECT_EQ(risks_of(FaultKind::pause, Risk::other_containers), "");
}

TEST_F(Rehearsals, HarmToTheMachineNeedsConsent) {
  auto& disk = world.at("n1").stores->front().disk;
  disk = StoreDisk::own;
  EXPECT_THAT(risks_of(FaultKind::disk_stall, Risk::machine), HasSubstr("`sync`"));
  EXPECT_EQ(risks_of(FaultKind::disk_fill, Risk::machine), "");
  disk = StoreDisk::shared;
  EXPECT_THAT(risks_of(FaultKind::disk_slow, Risk::machine), HasSubstr("other folders"));
  disk = StoreDisk::of_system;
  EXPECT_THAT(risks_of(FaultKind::disk_fill, Risk::machine), HasSubstr("as full"));
  const auto limits_io = [](const FaultRow& row) { return row.share == Share::io; };
  expect_refused_where(limits_io, ErrorCode::unsupported, "give the store a disk of its own");
}

TEST_F(Rehearsals, ClientsThatAFaultCannotReachAreNamed) {
  const auto caveats = [&](FaultKind kind) {
    return listed(plan(request_for(kind, "n1"))->caveats);
  };
  EXPECT_EQ(caveats(FaultKind::client_silence), "");
  world.at("n1").published = Publishing::from_outside;
  EXPECT_EQ(caveats(FaultKind::client_reset), "");
  EXPECT_THAT(caveats(FaultKind::client_silence), HasSubstr("TCP timeouts do not fire"));
  EXPECT_THAT(caveats(FaultKind::net_isolate), HasSubstr("are not affected"));
  world.at("n1").published = Publishing::from_inside;
  EXPECT_THAT(caveats(FaultKind::client_reset), HasSubstr("rootless Podman"));
}

}  // namespace
}  // namespace faultline::chaos
