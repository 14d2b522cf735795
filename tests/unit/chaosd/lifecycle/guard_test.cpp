#include "chaosd/lifecycle/guard.hpp"

#include <future>

#include <gmock/gmock.h>

#include "chaosd/http/request_bodies.hpp"
#include "tests/unit/chaosd/fake_exporter.hpp"
#include "tests/unit/chaosd/http/api_under_test.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

constexpr const char* kPlans = "/api/chaos/v1/plans";

/// Three targets that are nodes 1 to 3, an exporter that says what the test wants, and a
/// guard that enforces.
class Guarded : public ApiTest {
 protected:
  Guarded() {
    life->meet_nodes();
    use(GuardMode::enforce);
  }
  void use(GuardMode mode, bool has_exporter = true) {
    guard = std::make_unique<Guard>(mode, life->service, life->board, life->ledger(),
                                    only_host(world), has_exporter ? &exporter : nullptr, clock);
    api = std::make_unique<Api>(
        ApiParts{life->service, life->feed, *audit, clock, silent_logger(), *guard, life->desk,
                 life->experiments},
        AccessRules{TokenBook::parse(std::string{"operator "} + kOperator).value(), {}, {}});
    worker = std::make_unique<FaultWorker>(Lane::any, only_host(world), life->ledger(), life->feed,
                                           clock, silent_logger(), guard.get());
  }
  /// The reply of a call that waits for the plan desk.
  Reply planned(const std::string& path, const std::string& body) {
    return planned(request("POST", path, body));
  }
  Reply stop(const std::string& name, const std::string& hash = "") {
    auto call = request("POST", "/api/chaos/node/stop");
    call.query["name"] = name;
    if (!hash.empty()) call.query["accept_plan"] = hash;
    return planned(call);
  }
  Reply planned(const HttpRequestIn& call) {
    std::optional<Reply> reply;
    api->handle(call, [&](Reply one) { reply = std::move(one); });
    while (life->desk.step()) {
    }
    EXPECT_TRUE(reply);
    return reply.value_or(Reply{});
  }
  void work() {
    while (worker->step()) {
    }
  }
  static std::string accepting(const std::string& hash) {
    return R"({"kind":"kill","target":"n1","duration_s":60,"accept_plan":")" + hash + "\"}";
  }

  FakeExporter exporter;
  std::unique_ptr<Guard> guard;
  std::unique_ptr<FaultWorker> worker;
};

TEST_F(Guarded, APlanHasTheForecastAndChangesNothing) {
  exporter.impact_answer = FakeExporter::losing_quorum(14);
  const auto reply = planned(kPlans, kKill);
  EXPECT_EQ(reply.status, 200);
  const auto plan = json_of(reply);
  EXPECT_EQ(plan["targets"][0]["target"], "n1");
  EXPECT_EQ(plan["targets"][0]["node_id"], 1);
  EXPECT_EQ(plan["guard"]["verdict"], "needs_acceptance");
  EXPECT_EQ(plan["forecast"]["quorum_lost"], 14);
  ASSERT_EQ(exporter.impact_questions.size(), 1U);
  EXPECT_EQ(exporter.impact_questions[0].nodes, std::set{NodeId{1}});
  EXPECT_EQ(exporter.impact_questions[0].fault, ImpactFault::kill);
  EXPECT_TRUE(life->service.faults(false).empty());
}

TEST_F(Guarded, AFaultOfAllClientsCostsNoQuorumAndCountsAsNoBrokenNode) {
  exporter.impact_answer = FakeExporter::losing_quorum(14);
  const auto* const all = R"({"kind":"client.reset","select":{"mode":"all"},"duration_s":60})";
  EXPECT_EQ(json_of(planned(kPlans, all))["answer"], "yes");
  EXPECT_EQ(planned(kFaults, all).status, 202);
  EXPECT_EQ(life->service.faults(true).size(), 3U);
  EXPECT_TRUE(exporter.impact_questions.empty());
  planned(kPlans, R"({"kind":"pause","target":"n1","duration_s":60})");
  EXPECT_EQ(exporter.impact_questions.at(0).nodes, std::set{NodeId{1}});
  EXPECT_EQ(planned(kPlans, R"({"kind":"kill","select":{"mode":"all"},"duration_s":60})").status,
            422);
}

TEST_F(Guarded, AHarmlessFaultIsInjectedAtOnce) {
  const auto reply = planned(kFaults, kKill);
  EXPECT_EQ(reply.status, 202);
  work();
  EXPECT_EQ(world.at("n1").state, ContainerState::exited);
  const auto id = json_of(reply)["id"].get<std::string>();
  const auto kept = json_of(call("GET", std::string{kFaults} + "/" + id + "/plan"));
  EXPECT_EQ(kept["plan"]["verdict"], "allow");
  EXPECT_EQ(kept["plan"]["lease_lost"], 20);
}

TEST_F(Guarded, AFaultThatIsConfirmedRightAfterItsYesContinuesTheCheckOfItsPlan) {
  exporter.while_asked = [&] { clock.advance(15s); };  // A node has been catching up.
  planned(kPlans, kKill);
  clock.advance(Guard::kYesServesFor);
  EXPECT_EQ(planned(kFaults, kKill).status, 202);
  EXPECT_EQ(exporter.impact_questions.back().renewed_within, 15s + Guard::kYesServesFor);
}

TEST_F(Guarded, ALateFaultAnotherFaultAndAnotherPlanEachBeginANewCheck) {
  const auto within = [&](const char* path, const std::string& body) {
    clock.advance(1s);
    planned(path, body);
    return exporter.impact_questions.back().renewed_within;
  };
  planned(kPlans, kKill);
  EXPECT_EQ(within(kPlans, kKill), 0s);
  exporter.impact_answer = FakeExporter::losing_quorum();  // So that no fault is opened.
  EXPECT_EQ(within(kFaults, R"({"kind":"kill","target":"n3","duration_s":60})"), 0s);
  clock.advance(Guard::kYesServesFor);
  EXPECT_EQ(within(kFaults, kKill), 0s);
  EXPECT_EQ(within(kFaults, kKill), 0s) << "a no leaves no check to continue";
}

TEST_F(Guarded, APlanThatMustNotWaitHasTheForecastAndSaysThatItIsChecking) {
  auto unheard = FakeExporter::harmless();
  unheard.answer = YesNo::cannot_tell;
  unheard.pending = true;
  exporter.impact_answer = unheard;
  const auto at_once = [&] { return json_of(planned(std::string{kPlans} + "?wait=false", kKill)); };
  auto plan = at_once();
  EXPECT_FALSE(exporter.was_patient);
  EXPECT_EQ(plan["checking"], true);
  EXPECT_EQ(plan["answer"], "cannot_tell");
  EXPECT_EQ(plan["forecast"]["lease_lost"], 20);
  clock.advance(Guard::kCheckTakes);
  plan = at_once();
  EXPECT_TRUE(exporter.was_patient) << "a far cluster never answers within a short wait";
  EXPECT_EQ(exporter.impact_questions.back().renewed_within, Guard::kCheckTakes);
  EXPECT_EQ(plan["checking"], false);
  EXPECT_EQ(planned(std::string{kPlans} + "?wait=0", kKill).status, 422);
}

TEST_F(Guarded, LosingQuorumIsRefusedUntilThePlanIsAccepted) {
  exporter.impact_answer = FakeExporter::losing_quorum(14);
  const auto reply = planned(kFaults, kKill);
  EXPECT_EQ(reply.status, 409);
  EXPECT_EQ(reply.content_type, "application/problem+json");
  const auto problem = json_of(reply);
  EXPECT_EQ(problem["code"], "plan_not_accepted");
  const auto hash = problem["plan"]["plan_hash"].get<std::string>();
  EXPECT_THAT(problem["detail"].get<std::string>(), HasSubstr("accept_plan \"" + hash));
  work();
  EXPECT_TRUE(world.calls.empty());
  EXPECT_TRUE(life->service.faults(false).empty());

  const auto accepted = planned(kFaults, accepting(hash));
  EXPECT_EQ(accepted.status, 202);
  const auto id = json_of(accepted)["id"].get<std::string>();
  EXPECT_EQ(json_of(call("GET", std::string{kFaults} + "/" + id + "/plan"))["plan"]["accepted"],
            true);
  work();
  EXPECT_EQ(world.at("n1").state, ContainerState::exited);
}

TEST_F(Guarded, AnAcceptanceHoldsForThatPlanOnly) {
  exporter.impact_answer = Error{ErrorCode::unavailable, "connection refused"};
  const auto blind = json_of(planned(kFaults, kKill))["plan"]["plan_hash"].get<std::string>();
  exporter.impact_answer = FakeExporter::losing_quorum();
  const auto reply = planned(kFaults, accepting(blind));
  EXPECT_EQ(reply.status, 409);
  EXPECT_THAT(json_of(reply)["detail"].get<std::string>(), HasSubstr("has changed since"));
  EXPECT_EQ(planned(kFaults, accepting("")).status, 409);
}

TEST_F(Guarded, ThePlanIncludesNodesWithOpenFaults) {
  ASSERT_EQ(planned(kFaults, R"({"kind":"kill","target":"n3","duration_s":60})").status, 202);
  planned(kPlans, kKill);
  EXPECT_EQ(exporter.impact_questions.back().nodes, (std::set{NodeId{1}, NodeId{3}}));
  const auto plan = json_of(planned(kPlans, kKill));
  EXPECT_EQ(plan["guard"]["verdict"], "needs_acceptance") << "two of three are a majority";
}

TEST_F(Guarded, BesideAFaultThatOnlyHindersANodeThePlanAsksWhatIsCertain) {
  const auto* slow = R"({"kind":"cpu.throttle","percent":20,"target":"n3","duration_s":60})";
  ASSERT_EQ(planned(kFaults, slow).status, 202);
  exporter.impact_answer = FakeExporter::losing_quorum(8);
  exporter.answer_at_once = FakeExporter::losing_quorum(3);
  const auto plan = json_of(planned(kPlans, kKill));
  EXPECT_EQ(exporter.impact_questions.back().nodes, std::set{NodeId{1}});
  EXPECT_EQ(plan["forecast"]["quorum_lost_min"], 3);
  EXPECT_THAT(plan["guard"]["reasons"][0].get<std::string>(),
              HasSubstr("3 ranges would lose quorum, and up to 8 may"));
}

/// For example a call and the step of an experiment.
TEST_F(Guarded, OfTwoConcurrentOrdersTheSecondIncludesTheFirst) {
  const auto inject = [&](const char* target) {
    InjectOrder order;
    order.faults.push_back(request_for(FaultKind::kill, target));
    return guard->inject(order);
  };
  std::future<Result<Injection>> second;
  exporter.while_asked = [&] {
    second = std::async(std::launch::async, inject, "n3");
    // It must wait now; a longer look would only make a failure more certain.
    EXPECT_EQ(second.wait_for(50ms), std::future_status::timeout);
  };
  const auto first = inject("n1");
  ASSERT_TRUE(first);
  EXPECT_EQ(first->faults.size(), 1U);
  const auto after = second.get();
  ASSERT_TRUE(after);
  EXPECT_TRUE(after->faults.empty()) << "two of three are a majority";
  EXPECT_EQ(after->plan.guard.verdict, GuardVerdict::needs_acceptance);
  EXPECT_EQ(exporter.impact_questions.back().nodes, (std::set{NodeId{1}, NodeId{3}}));
}

TEST_F(Guarded, AFaultWithNewRisksIsNotInjected) {
  const auto id = json_of(planned(kFaults, kKill))["id"].get<std::string>();
  clock.advance(Guard::kFresh + 1ms);  // Another order kept the worker busy.
  exporter.impact_answer = FakeExporter::losing_quorum();
  work();
  EXPECT_TRUE(world.calls.empty());
  const auto fault = life->fault({id});
  EXPECT_EQ(fault.state, FaultState::failed);
  EXPECT_THAT(fault.reason, HasSubstr("new risks"));
}

TEST_F(Guarded, AFreshPlanIsNotMadeAgain) {
  planned(kFaults, kKill);
  work();
  EXPECT_EQ(exporter.impact_questions.size(), 1U);
  EXPECT_EQ(world.calls.size(), 1U);
}

TEST_F(Guarded, AnAcceptedFaultIsInjectedHoweverLongItWaited) {
  exporter.impact_answer = FakeExporter::losing_quorum();
  const auto hash = json_of(planned(kFaults, kKill))["plan"]["plan_hash"].get<std::string>();
  planned(kFaults, accepting(hash));
  clock.advance(5s);
  work();
  EXPECT_EQ(world.at("n1").state, ContainerState::exited);
}

TEST_F(Guarded, AGuardThatWarnsInjectsAndRecordsThePlan) {
  use(GuardMode::warn);
  exporter.impact_answer = FakeExporter::losing_quorum(14);
  const auto reply = planned(kFaults, kKill);
  EXPECT_EQ(reply.status, 202);
  const auto id = json_of(reply)["id"].get<std::string>();
  EXPECT_EQ(life->service.fault({id})->plan->quorum_lost, 14);
}

TEST_F(Guarded, AGuardThatIsOffMakesNoPlans) {
  use(GuardMode::off);
  EXPECT_EQ(planned(kFaults, kKill).status, 202);
  EXPECT_TRUE(exporter.impact_questions.empty());
}

TEST_F(Guarded, TheOriginalCallStopsASafeNodeAndNamesTheParameterThatAcceptsARisk) {
  EXPECT_EQ(stop("n1").status, 202);
  exporter.impact_answer = FakeExporter::losing_quorum();
  const auto refused = stop("n2");
  ASSERT_EQ(refused.status, 409);
  const auto hash = json_of(refused)["plan"]["plan_hash"].get<std::string>();
  EXPECT_THAT(refused.body, HasSubstr("add &accept_plan=" + hash + " to the URL"));
  EXPECT_EQ(stop("n2", "another").status, 409);
  EXPECT_EQ(life->service.faults(false).size(), 1U);
  EXPECT_EQ(stop("n2", hash).status, 202);
}

TEST_F(Guarded, WithoutAnExporterEveryFaultNeedsConsent) {
  use(GuardMode::enforce, false);
  EXPECT_EQ(json_of(planned(kPlans, kKill))["answer"], "cannot_tell");
  const auto refused = stop("n1");
  ASSERT_EQ(refused.status, 409);
  EXPECT_THAT(refused.body, HasSubstr("the impact is not known"));
  EXPECT_EQ(stop("n1", json_of(refused)["plan"]["plan_hash"]).status, 202);
}

TEST_F(Guarded, NoConsentAllowsAFaultOnAReservedNode) {
  exporter.impact_answer = FakeExporter::losing_quorum();
  const auto hash = json_of(planned(kPlans, kKill))["plan_hash"].get<std::string>();
  exporter.while_asked = [&] {
    exporter.reserved = std::vector{Reservation{"r-1", {NodeId{1}}, "ops", {}, {}}};
  };
  for (const auto& reply : {planned(kFaults, accepting(hash)), stop("n1", hash)}) {
    EXPECT_EQ(reply.status, 409);
    EXPECT_THAT(reply.body, HasSubstr("n1 is reserved for maintenance by ops"));
  }
  EXPECT_EQ(json_of(planned(kPlans, kKill))["guard"]["verdict"], "refuse");
  EXPECT_TRUE(life->service.faults(false).empty());
}

TEST_F(Guarded, OnlyItsHolderMayBreakAReservedNode) {
  exporter.reserved = std::vector{Reservation{"r-1", {NodeId{1}}, "ops", {}, {}}};
  const std::string order = R"({"kind":"kill","target":"n1","duration_s":60,"reserved_by":)";
  EXPECT_EQ(planned(kFaults, order + R"("dev"})").status, 409);
  EXPECT_EQ(planned(kFaults, order + R"("ops"})").status, 202);
  clock.advance(std::chrono::seconds{1});
  work();
  EXPECT_EQ(world.at("n1").state, ContainerState::exited);
}

TEST_F(Guarded, AFaultWhoseNodeIsReservedBeforeItBeginsFails) {
  ASSERT_EQ(planned(kFaults, kKill).status, 202);
  exporter.reserved = std::vector{Reservation{"r-1", {NodeId{1}}, "ops", {}, {}}};
  clock.advance(std::chrono::seconds{1});
  work();
  EXPECT_EQ(world.at("n1").state, ContainerState::running);
  EXPECT_EQ(life->service.faults(false).at(0).state, FaultState::failed);
}

TEST_F(Guarded, ReservationsThatCannotBeReadMakeTheImpactUnknown) {
  exporter.reserved = Error{ErrorCode::timeout, "no response"};
  EXPECT_EQ(json_of(planned(kPlans, kKill))["answer"], "cannot_tell");
}

TEST_F(Guarded, AnOrderWhoseSenderLeavesWhileItIsPlannedOrRecordedDoesNotAct) {
  for (int waits_for : {0, 1}) {
    auto call = request("POST", kFaults, kKill);
    call.sender = [&]() -> Status {
      return waits_for-- > 0 ? Status{kDone} : Error{ErrorCode::conflict, "it has left"};
    };
    EXPECT_EQ(planned(call).status, 409);
    work();
    EXPECT_EQ(world.at("n1").state, ContainerState::running);
    EXPECT_TRUE(life->service.faults(true).empty());
  }
}

TEST_F(Guarded, APlanForAnUnusableTargetHasTheVerdictRefuse) {
  world.at("n1").state = ContainerState::paused;
  life->watch.step();
  const auto reply = planned(kPlans, kKill);
  EXPECT_EQ(reply.status, 200);
  EXPECT_EQ(json_of(reply)["guard"]["verdict"], "refuse");
  EXPECT_THAT(json_of(reply)["targets"][0]["obstacle"].get<std::string>(), HasSubstr("paused"));
  EXPECT_EQ(planned(kFaults, kKill).status, 409);
}

TEST_F(Guarded, SeveralFaultsAreInjectedTogetherOrNotAtAll) {
  const std::string both = R"({"faults":[{"kind":"kill","target":"n1","duration_s":60},)"
                           R"({"kind":"pause","target":"n2","duration_s":60}]})";
  const auto refused = planned(kFaults, both);
  ASSERT_EQ(refused.status, 409) << "two of three are a majority";
  EXPECT_TRUE(life->service.faults(false).empty());
  const auto hash = json_of(refused)["plan"]["plan_hash"].get<std::string>();
  const auto reply =
      planned(kFaults, both.substr(0, both.size() - 1) + R"(,"accept_plan":")" + hash + "\"}");
  ASSERT_EQ(reply.status, 202) << reply.body;
  EXPECT_EQ(json_of(reply)["faults"].size(), 2U);
  EXPECT_EQ(json_of(reply)["plan_hash"], hash);
  work();
  EXPECT_EQ(world.at("n1").state, ContainerState::exited);
  EXPECT_EQ(world.at("n2").state, ContainerState::paused);
}

TEST_F(Guarded, AConflictOfOneFaultRefusesTheWholeOrder) {
  use(GuardMode::off);
  // The second one is refused before anything is written: its target has a fault.
  planned(kFaults, R"({"kind":"kill","target":"n2","duration_s":60})");
  const auto reply = planned(kFaults, R"({"faults":[{"kind":"kill","target":"n1","duration_s":60},)"
                                      R"({"kind":"kill","target":"n2","duration_s":60}]})");
  EXPECT_EQ(reply.status, 409);
  EXPECT_EQ(json_of(reply)["errors"][0]["pointer"], "/faults/1/target");
  EXPECT_EQ(life->service.faults(false).size(), 1U);
}

TEST_F(Guarded, ASelectionReturnsAList) {
  const auto reply =
      planned(kFaults, R"({"kind":"kill","select":{"node_ids":[2],"mode":"one"},"duration_s":60})");
  ASSERT_EQ(reply.status, 202) << reply.body;
  EXPECT_EQ(json_of(reply)["faults"][0]["target"], "n2");
}

TEST_F(Guarded, TheLeaseholderOfATableIsSelected) {
  const auto body = [](const std::string& table) {
    return R"({"kind":"kill","select":{"role":"leaseholder","mode":"one","table":")" + table +
           R"("},"duration_s":60})";
  };
  const auto reply = planned(kPlans, body("app.public.kv"));
  ASSERT_EQ(reply.status, 200) << reply.body;
  EXPECT_EQ(json_of(reply)["targets"][0]["target"], "n2");
  EXPECT_THAT(exporter.tables, ::testing::ElementsAre("app.public.kv"));

  exporter.leases_answer = Error{ErrorCode::conflict, "57014: too long"};
  const auto unknown = planned(kFaults, body("app.public.kv"));
  EXPECT_EQ(unknown.status, 409) << "never a guess";
  EXPECT_EQ(json_of(unknown)["errors"][0]["pointer"], "/select/table");
  EXPECT_THAT(json_of(unknown)["detail"].get<std::string>(),
              HasSubstr("the leaseholders of app.public.kv are not known: 57014"));

  exporter.leases_answer = Error{ErrorCode::invalid, "table is no full name of a table"};
  EXPECT_EQ(planned(kFaults, body("kv")).status, 422);
  EXPECT_TRUE(life->service.faults(false).empty());
}

TEST_F(Guarded, TooManyWaitingPlansAre503) {
  int answered = 0;
  for (std::size_t i = 0; i < PlanDesk::kWaitingMax; ++i) {
    api->handle(request("POST", kPlans, kKill), [&](const Reply&) { answered += 1; });
  }
  int status = 0;
  api->handle(request("POST", kPlans, kKill), [&](const Reply& reply) { status = reply.status; });
  EXPECT_EQ(status, 503);
  EXPECT_EQ(answered, 0);
  while (life->desk.step()) {
  }
  EXPECT_EQ(answered, static_cast<int>(PlanDesk::kWaitingMax));
}

TEST_F(Guarded, AnOrderThatWaitedTooLongIs503AndNotDone) {
  std::optional<Reply> late;
  api->handle(request("POST", kFaults, kKill), [&](Reply reply) { late = std::move(reply); });
  clock.advance(PlanDesk::kWaitMost + 1ms);
  std::optional<Reply> fresh;
  api->handle(request("POST", kPlans, kKill), [&](Reply reply) { fresh = std::move(reply); });
  while (life->desk.step()) {
  }
  ASSERT_TRUE(late);
  EXPECT_EQ(late->status, 503);
  EXPECT_THAT(json_of(*late)["detail"].get<std::string>(), HasSubstr("nothing was done"));
  EXPECT_TRUE(life->service.faults(false).empty());
  ASSERT_TRUE(fresh);
  EXPECT_EQ(fresh->status, 200) << "it has not waited";
}

struct WrongOrder {
  const char* body;
  const char* pointer;
};

class WrongOrders : public Guarded, public ::testing::WithParamInterface<WrongOrder> {};

TEST_P(WrongOrders, AreNamedAndChangeNothing) {
  for (const char* path : {kPlans, kFaults}) {
    const auto reply = planned(path, GetParam().body);
    EXPECT_THAT(reply.status, ::testing::AnyOf(422, 404)) << reply.body;
    EXPECT_EQ(json_of(reply)["errors"][0]["pointer"], GetParam().pointer) << reply.body;
  }
  EXPECT_TRUE(life->service.faults(false).empty());
}

INSTANTIATE_TEST_SUITE_P(
    Table, WrongOrders,
    ::testing::Values(
        WrongOrder{R"({"faults":[]})", "/faults"}, WrongOrder{R"({"faults":{}})", "/faults"},
        WrongOrder{R"({"faults":[7]})", "/faults/0"},
        WrongOrder{R"({"faults":[{"kind":"kill","target":"n1"}]})", "/faults/0/duration_s"},
        WrongOrder{R"({"faults":[{"kind":"kill","target":"n9","duration_s":1}]})",
                   "/faults/0/target"},
        WrongOrder{R"({"faults":[{"kind":"kill","target":"n1","duration_s":1},)"
                   R"({"kind":"stop","target":"n1","duration_s":9}]})",
                   "/faults/1/target"},
        WrongOrder{R"({"kind":"kill","duration_s":1,"target":"n1","accept_plan":7})",
                   "/accept_plan"},
        WrongOrder{R"({"kind":"kill","duration_s":1})", "/target"},
        WrongOrder{R"({"kind":"kill","duration_s":1,"select":7})", "/select"},
        WrongOrder{R"({"kind":"kill","duration_s":1,"select":{"mode":"one"}})", "/select"},
        WrongOrder{R"({"kind":"kill","duration_s":1,"select":{"names":["n1"]}})", "/select/mode"},
        WrongOrder{R"({"kind":"kill","duration_s":1,"select":{"names":["n1"],"mode":"any"}})",
                   "/select/mode"},
        WrongOrder{R"({"kind":"kill","duration_s":1,"select":{"names":[],"mode":"one"}})",
                   "/select/names"},
        WrongOrder{R"({"kind":"kill","duration_s":1,"select":{"name":["n1"],"mode":"one"}})",
                   "/select"},
        WrongOrder{R"({"kind":"kill","duration_s":1,"select":{"node_ids":["1"],"mode":"one"}})",
                   "/select/node_ids"},
        WrongOrder{R"({"kind":"kill","duration_s":1,"select":{"labels":{"a":1},"mode":"one"}})",
                   "/select/labels"},
        WrongOrder{R"({"kind":"kill","duration_s":1,"select":{"role":"leader","mode":"one"}})",
                   "/select/role"},
        WrongOrder{R"({"kind":"kill","duration_s":1,"select":{"role":"leaseholder","mode":"one"}})",
                   "/select/table"},
        WrongOrder{
            R"({"kind":"kill","duration_s":1,"select":{"names":["n1"],"table":"a.b","mode":"one"}})",
            "/select/table"},
        WrongOrder{
            R"({"kind":"kill","duration_s":1,"select":{"names":["n1"],"mode":"one","count":1}})",
            "/select/count"},
        WrongOrder{
            R"({"kind":"kill","duration_s":1,"select":{"names":["n1"],"mode":"one","seed":-1}})",
            "/select/seed"},
        WrongOrder{
            R"({"kind":"kill","duration_s":1,"target":"n1","select":{"names":["n1"],"mode":"one"}})",
            "/select"}));

}  // namespace
}  // namespace faultline::chaos
