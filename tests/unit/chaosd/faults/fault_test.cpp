#include "chaosd/faults/fault.hpp"

#include <gtest/gtest.h>

#include "tests/unit/chaosd/fake_world.hpp"

namespace faultline::chaos {
namespace {

using Action = UndoPlan::Action;

TargetInfo target_in(ContainerState state, const std::string& instance = "run-1") {
  return {"n1", "id-n1", instance, state, {}, {}};
}

/// Returns whether `Kind` is an enumerator. Compilers spell any other value as a number.
template <FaultKind Kind>
bool is_declared() {
  return std::string_view{__PRETTY_FUNCTION__}.find("FaultKind::") != std::string_view::npos;
}

TEST(FaultKinds, EachHasAName) {
  constexpr auto kNamed = kNames<FaultKind>.size();
  EXPECT_TRUE(is_declared<static_cast<FaultKind>(kNamed - 1)>());
  EXPECT_FALSE(is_declared<static_cast<FaultKind>(kNamed)>())
      << "add the new kind to names_of(FaultKind) in common/cluster/states.hpp";
}

struct UndoRow {
  FaultKind kind;
  ContainerState found;
  std::string touched;
  Action expected;
};

class UndoPlans : public ::testing::TestWithParam<UndoRow> {};

TEST_P(UndoPlans, TouchOnlyWhatWeDid) {
  const auto& row = GetParam();
  EXPECT_EQ(fault_of(row.kind).plan_undo(target_in(row.found), row.touched).action, row.expected)
      << to_string(row.kind) << " found " << to_string(row.found) << " touched " << row.touched;
}

std::vector<UndoRow> undo_rows() {
  std::vector<UndoRow> rows;
  for (const FaultKind kind : {FaultKind::stop, FaultKind::kill, FaultKind::restart}) {
    rows.push_back({kind, ContainerState::exited, "run-1", Action::act});
    rows.push_back({kind, ContainerState::exited, "", Action::act});
    rows.push_back({kind, ContainerState::created, "run-1", Action::act});
    rows.push_back({kind, ContainerState::exited, "run-0", Action::nothing});
    rows.push_back({kind, ContainerState::running, "run-1", Action::nothing});
    rows.push_back({kind, ContainerState::paused, "run-1", Action::nothing});
    rows.push_back({kind, ContainerState::restarting, "run-1", Action::nothing});
    rows.push_back({kind, ContainerState::removed, "run-1", Action::nothing});
    rows.push_back({kind, ContainerState::unknown, "run-1", Action::wait});
  }
  rows.push_back({FaultKind::pause, ContainerState::paused, "run-1", Action::act});
  rows.push_back({FaultKind::pause, ContainerState::paused, "", Action::act});
  rows.push_back({FaultKind::pause, ContainerState::paused, "run-0", Action::nothing});
  // The Engine answers 500 to an unpause of what runs, and any signal may have thawed it.
  rows.push_back({FaultKind::pause, ContainerState::running, "run-1", Action::nothing});
  // A kill of a paused container unpauses it: someone else has stopped a target that is down now.
  rows.push_back({FaultKind::pause, ContainerState::exited, "run-1", Action::nothing});
  rows.push_back({FaultKind::pause, ContainerState::created, "run-1", Action::nothing});
  rows.push_back({FaultKind::pause, ContainerState::restarting, "run-1", Action::nothing});
  rows.push_back({FaultKind::pause, ContainerState::removed, "run-1", Action::nothing});
  rows.push_back({FaultKind::pause, ContainerState::unknown, "run-1", Action::wait});
  return rows;
}

INSTANTIATE_TEST_SUITE_P(Table, UndoPlans, ::testing::ValuesIn(undo_rows()));

TEST(FaultCatalogue, EachRuntimeImplementsEveryKind) {
  ASSERT_EQ(fault_kinds().size(), kNames<FaultKind>.size());
  for (const FaultKind kind : fault_kinds()) {
    EXPECT_EQ(fault_of(kind).kind, kind);
    EXPECT_EQ(fault_of(kind, RuntimeKind::kubernetes).kind, kind);
  }
}

TEST(FaultCatalogue, OnlyStopAndRestartTakeAGraceAndOnlyARestartEndsAtOnce) {
  for (const FaultKind kind : fault_kinds()) {
    EXPECT_EQ(row_of(kind).drains, kind == FaultKind::stop || kind == FaultKind::restart);
    EXPECT_EQ(row_of(kind).ends_at_once, kind == FaultKind::restart);
  }
}

bool is_proven(FaultKind kind, ContainerState state) {
  FakeWorld world;
  FakeRuntime runtime{world};
  return fault_of(kind).prove(runtime, {}, target_in(state), {})->shown;
}

TEST(FaultProof, ARestartingTargetIsNotDown) {
  EXPECT_FALSE(is_proven(FaultKind::kill, ContainerState::restarting));
  EXPECT_TRUE(is_proven(FaultKind::kill, ContainerState::exited));
}

TEST(FaultProof, OnlyAPausedTargetIsPaused) {
  EXPECT_TRUE(is_proven(FaultKind::pause, ContainerState::paused));
  EXPECT_FALSE(is_proven(FaultKind::pause, ContainerState::exited));
}

TEST(FaultApply, CallsTheOneVerbOfItsKind) {
  const std::map<FaultKind, std::string> verbs{{FaultKind::stop, "stop"},
                                               {FaultKind::kill, "kill"},
                                               {FaultKind::pause, "pause"},
                                               {FaultKind::restart, "stop"}};
  for (const auto& [kind, verb] : verbs) {
    FakeWorld world;
    world.add("n1");
    FakeRuntime runtime{world};
    ASSERT_TRUE(fault_of(kind).apply(runtime, {"id-n1", {}}, {}));
    EXPECT_EQ(world.calls, std::vector<std::string>{verb + " id-n1"});
  }
}

FaultSupport support_of(FaultKind kind, const MissingAbilities& missing) {
  return fault_of(kind).support(missing);
}

TEST(FaultSupport, AKindNeedsTheAbilitiesThatItDeclares) {
  for (const Fault* fault : fault_catalogue()) {
    EXPECT_EQ(fault->support({}).support, Support::supported) << to_string(fault->kind);
  }
  const MissingAbilities no_rules{{Ability::nft, "refused"}};
  EXPECT_EQ(support_of(FaultKind::net_partition, no_rules).support, Support::unsupported);
  EXPECT_EQ(support_of(FaultKind::net_bandwidth, no_rules).reason, "refused");
  EXPECT_EQ(support_of(FaultKind::disk_fill, no_rules).support, Support::supported);
  const auto loss = support_of(FaultKind::net_loss, {{Ability::owner, "too old"}});
  EXPECT_EQ(loss.support, Support::degraded);
  const auto slow = support_of(FaultKind::disk_slow, {{Ability::writeback, "version 1"}});
  EXPECT_EQ(slow.reason, "version 1");
  const auto stall = support_of(FaultKind::disk_stall, {{Ability::throttle, "not enabled"}});
  EXPECT_EQ(stall.support, Support::unsupported);
}

TEST(FaultSupport, LatencySaysWhichPathIsMissing) {
  const auto latency = [](const MissingAbilities& missing) {
    return support_of(FaultKind::net_latency, missing);
  };
  using Without = std::map<NetPath, std::string>;
  const auto no_netem = latency({{Ability::delay, "no netem"}});
  EXPECT_EQ(no_netem.support, Support::degraded);
  EXPECT_EQ(no_netem.without, (Without{{NetPath::all, "no netem"}}));
  const auto no_nat = latency({{Ability::relay, "no nat"}});
  EXPECT_EQ(no_nat.support, Support::degraded);
  EXPECT_EQ(no_nat.without, (Without{{NetPath::sql, "no nat"}}));
  // Rules that stay when the helper is killed would send clients to a closed port.
  const auto neither = latency({{Ability::delay, "no netem"}, {Ability::owner, "too old"}});
  EXPECT_EQ(neither.support, Support::unsupported);
  EXPECT_EQ(latency({{Ability::nft, "refused"}}).reason, "refused");
}

}  // namespace
}  // namespace faultline::chaos
