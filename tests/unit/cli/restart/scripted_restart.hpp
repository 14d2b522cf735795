#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include <gmock/gmock.h>

#include "cli/restart/rolling_restart.hpp"

namespace faultline::cli {

/// Simulates six nodes in three zones, and the machine that restarts them, in virtual time.
class ScriptedRestart : public ClusterSource, public RestartHost {
 public:
  ScriptedRestart() {
    snapshot.verdict.sentence = "the verdict";
    snapshot.at = WallTime{std::chrono::hours{1}};
    for (std::int64_t id = 1; id <= 6; ++id) {
      auto& added = snapshot.nodes.emplace_back();
      added.id = NodeId{id};
      added.up = true;
      added.address = "host" + std::to_string(id) + ":26257";
      added.process.state = ProcessState::reachable;
      added.version = "v25.2.1";
      added.started_at = as_cluster(from_ms(id));
    }
  }
  ScriptedRestart(const ScriptedRestart&) = delete;
  ScriptedRestart& operator=(const ScriptedRestart&) = delete;

  NodeView& node(int id) { return snapshot.nodes.at(static_cast<std::size_t>(id) - 1); }
  void after(int seconds, std::function<void()> event) {
    events_.emplace(now_ + std::chrono::seconds{seconds}, std::move(event));
  }
  void start_again(int id) {
    node(id).up = true;
    node(id).version = new_version;
    node(id).liveness.state = Liveness::live;
    node(id).started_at = as_cluster(snapshot.at);
  }
  /// Restarts a node, which is down for 5 s and then catches up for 20 s.
  void restart(int id) {
    node(id).up = false;
    after(5, [this, id] {
      start_again(id);
      snapshot.healing.catch_up.state = CatchUpState::behind;
    });
    after(25, [this] { snapshot.healing.catch_up.state = CatchUpState::caught_up; });
  }

  Result<ClusterSnapshot> state() override {
    if (is_away) return Error{ErrorCode::unavailable, "nothing answers"};
    auto seen = snapshot;
    for (auto& one : seen.nodes) {
      if (one.up == false && one.process.state == ProcessState::reachable)
        one.process.state = ProcessState::unreachable;
    }
    return seen;
  }
  Reply<RestartPlan> ask(const api::RestartPlanRequest& /*request*/) override {
    client::Received<RestartPlan> plan{};
    plan.answer = plan_answer;
    if (plan_answer == YesNo::cannot_tell) return plan;
    plan.batches.resize(3);
    for (std::size_t i = 0; i < snapshot.nodes.size(); ++i) {
      const auto& one = snapshot.nodes[i];
      const bool is_gone = one.up != true || one.liveness.state == Liveness::draining ||
                           std::ranges::any_of(snapshot.reservations, [&](const auto& held) {
                             return held.nodes.front() == one.id;
                           });
      (is_gone ? plan.left_out : plan.batches[i % 3].nodes).push_back(one.id);
    }
    return plan;
  }
  Reply<Impact> ask(const api::ImpactRequest& request) override {
    return client::Received<Impact>{answer_for(request.nodes), {}};
  }
  Reply<Decommission> ask(const api::DecommissionRequest& /*request*/) override { return Error{}; }
  Reply<Survival> ask(const api::SurvivalRequest& /*request*/) override { return Error{}; }
  Reply<api::Reserved> reserve(const api::ReserveRequest& request) override {
    if (refusal) return Error{*refusal, "refused"};
    client::Received<api::Reserved> reserved{};
    reserved.impact = answer_for(request.nodes);
    if (reserved.impact.answer != YesNo::yes) return reserved;
    auto& made = snapshot.reservations.emplace_back();
    made.id = request.id;
    made.holder = request.holder;
    made.nodes = request.nodes;
    reserved.reservation = made;
    return reserved;
  }
  Status renew(const api::ReserveRequest& request) override {
    if (std::ranges::count(snapshot.reservations, request.id, &Reservation::id) == 0)
      return Error{ErrorCode::conflict, "the reservation has been released"};
    hold = request.hold;
    return kDone;
  }
  Reply<api::ReservationList> reservations() override {
    if (refuses_reading) return Error{ErrorCode::forbidden, "reading is refused"};
    return client::Received<api::ReservationList>{{snapshot.reservations}, {}};
  }
  Status release(const std::string& id) override {
    std::erase_if(snapshot.reservations, [&](const auto& one) { return one.id == id; });
    return kDone;
  }
  void begin_question(milliseconds /*at_most*/) override {}

  [[nodiscard]] SteadyTime now() const override { return now_; }
  void pause(milliseconds duration) override {
    now_ += duration;
    snapshot.at += duration;
    while (!events_.empty() && events_.begin()->first <= now_)
      events_.extract(events_.begin()).mapped()();
  }
  [[nodiscard]] int interrupts() const override { return ctrl_c; }
  void say(const std::string& line) override { said += line + "\n"; }
  std::unique_ptr<RestartProcess> start(const std::vector<std::string>& words) override {
    if (words.at(0) == "/bin/sh") {
      checked_after.push_back(touched.size());
      return std::make_unique<Process>(*this, check_end);
    }
    touched.push_back(std::stoi(words.at(0)));
    touched_at.push_back(now_.time_since_epoch());
    command(touched.back());
    return std::make_unique<Process>(*this, command_end);
  }

  ClusterSnapshot snapshot;
  YesNo answer = YesNo::yes;
  /// If set, this returns the refusal of a batch, or nothing if the batch gets `answer`.
  std::function<std::optional<Impact>(const Batch&)> refuse;
  YesNo plan_answer = YesNo::yes;
  std::optional<ErrorCode> refusal;
  std::string new_version = "v25.4.1";
  std::function<void(int)> command = [this](int id) { restart(id); };
  std::optional<CommandEnded> command_end = CommandEnded{};
  std::optional<CommandEnded> check_end = CommandEnded{};
  std::vector<std::size_t> checked_after;  ///< How many commands had run before each health check.
  std::optional<milliseconds> hold;
  bool refuses_reading = false;
  bool is_away = false;
  int ctrl_c = 0;
  std::vector<int> touched;
  std::vector<SteadyTime::duration> touched_at;
  bool was_terminated = false;
  std::string said;

 private:
  [[nodiscard]] Impact answer_for(const Batch& batch) const {
    Impact impact;
    impact.answer = answer;
    return refuse ? refuse(batch).value_or(impact) : impact;
  }

  struct Process : RestartProcess {
    Process(ScriptedRestart& owner, const std::optional<CommandEnded>& how)
        : script(owner), end(how) {}
    std::optional<CommandEnded> ended() override { return end; }
    void terminate() override { script.was_terminated = true; }
    [[nodiscard]] std::string output() const override { return "its output"; }
    ScriptedRestart& script;
    const std::optional<CommandEnded>& end;
  };

  SteadyTime now_;
  std::multimap<SteadyTime, std::function<void()>> events_;
};

class RollingRestartTest : public testing::Test, protected ScriptedRestart {
 protected:
  RestartSummary run(const std::string& version = "") {
    options.version = version;
    return RollingRestart{*this, this, *this, options, snapshot}.run();
  }
  /// Runs the restart, and expects it to fail with `reason` after it has touched only n1.
  RestartSummary expect_stop_after_n1(const std::string& reason, const std::string& version = "") {
    auto summary = run(version);
    EXPECT_EQ(summary.result, RestartResult::failed);
    EXPECT_THAT(summary.reason, testing::HasSubstr(reason));
    EXPECT_EQ(summary.cluster, "the verdict");
    EXPECT_THAT(touched, testing::ElementsAre(1));
    return summary;
  }
  /// Makes the next run resume the first one, from another machine.
  void go_on() {
    options.started_before = before;
    options.user = "me@there";
  }
  void reserve_for(const std::string& holder, int id) {
    snapshot.reservations.push_back({"r-" + std::to_string(id), {NodeId{id}}, holder, {}, {}});
  }

  RestartOptions options{.chosen = {{1}, {2}, {3}, {4}, {5}, {6}},
                         .command = {"{id}"},
                         .user = "me@here",
                         .canary = {}};
  WallTime before = after_last_start(snapshot);
};

}  // namespace faultline::cli
