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
  /// Expects that the plan and the injection give one refusal, and that nothing was done.
  void expect_refused(const FaultRequest& request, ErrorCode code, const std::string& words) {
    SCOPED_TRACE(to_string(request.kind));
    const auto planned = plan(request);
    ASSERT_FALSE(planned);
    EXPECT_EQ(planned.error().code, code);
    EXPECT_EQ(planned.error().field, "/kind");
    EXPECT_THAT(planned.error().message, HasSubstr(words));
    EXPECT_EQ(life->guard.inject({{request}}).error().message, planned.error().message);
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
  EXPECT_THAT(risks_of(FaultKind::disk_stall, Risk::machine), HasSubstr("other folders"));
  disk = StoreDisk::of_system;
  EXPECT_THAT(risks_of(FaultKind::disk_fill, Risk::machine), HasSubstr("as full"));
  const auto stalls = [](const FaultRow& row) {
    return row.effect == NodeEffect::stalls && row.share == Share::io;
  };
  expect_refused_where(stalls, ErrorCode::unsupported, "give the store a disk of its own");
}

/// The store of n1 is on one of Docker's default volumes.
class DefaultVolume : public Rehearsals {
 protected:
  DefaultVolume() {
    world.at("n1").stores->front().disk = StoreDisk::of_system;
    world.at("n1").on_disk = {"n2", "n3"};
    world.disk_shared_with = DiskUser::engine;
  }
  FaultRequest slow(decltype(ParamRequest::numbers) limits) {
    auto request = request_for(FaultKind::disk_slow, "n1");
    request.params.numbers = std::move(limits);
    return request;
  }
  /// Returns what the plan asks consent for, apart from what it cannot tell about the ranges.
  std::string consent_for(const FaultRequest& request) {
    const auto planned = plan(request);
    if (!planned) return "refused: " + planned.error().message;
    std::string text;
    for (const auto& risk : planned->risks) {
      if (risk.kind != Risk::unknown_impact && risk.needs_acceptance) text += risk.sentence;
    }
    return text;
  }
};

TEST_F(DefaultVolume, LimitsThatCannotHoldUpTheEngineNeedNoConsent) {
  EXPECT_EQ(consent_for(slow({{"read_kb_s", 8}})), "");
  EXPECT_EQ(consent_for(slow({{"write_kb_s", 4096}, {"iops", 256}})), "");
  world.io["id-n1"] = {{0, 8192, 0, 0}};
  EXPECT_EQ(consent_for(slow({{"read_kb_s", 8}})), "") << "its own limit is not of our making";
}

TEST_F(DefaultVolume, LowerLimitsNeedConsentAndThePlanNamesThoseThatDoNot) {
  EXPECT_THAT(consent_for(slow({{"write_kb_s", 4095}})),
              HasSubstr("4096 or more would avoid that"));
  EXPECT_EQ(consent_for(slow({{"write_kb_s", 64}, {"iops", 4}})),
            "n1 shares a disk with the Engine's data, so starting or removing any container may "
            "have to wait for its writes until the fault ends; write_kb_s of 4096 or more and "
            "iops of 256 or more would avoid that");
}

TEST_F(DefaultVolume, LimitsThatCouldBlockTheirUndoAreRefusedWithTheLimitThatWouldDo) {
  const auto code = ErrorCode::unsupported;
  expect_refused(slow({{"write_kb_s", 63}, {"iops", 4}}), code, "use write_kb_s of 64 or more, or");
  expect_refused(slow({{"iops", 3}}), code, "use iops of 4 or more, or");
  world.at("n1").stores->front().disk = StoreDisk::shared;
  expect_refused(request_for(FaultKind::disk_stall, "n1"), code,
                 "use disk.slow with write_kb_s of 64");
}

TEST_F(DefaultVolume, EveryLimitIsAllowedIfTheEngineIsOnAnotherDisk) {
  world.disk_shared_with = DiskUser::nobody;
  EXPECT_EQ(consent_for(slow({{"write_kb_s", 8}, {"iops", 2}})), "");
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
