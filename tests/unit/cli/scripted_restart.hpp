#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "cli/restart/rolling_restart.hpp"

namespace faultline::cli {

/// Six nodes in three zones, and the machine that restarts them, in virtual time.
class ScriptedRestart : public ClusterSource, public RestartHost {
 public:
  ScriptedRestart() {
    snapshot.verdict.sentence = "the verdict";
    for (std::int64_t id = 1; id <= 6; ++id) {
      auto& added = snapshot.nodes.emplace_back();
      added.id = NodeId{id};
      added.up = true;
      added.version = "v25.2.1";
      added.started_at = from_ms(id);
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
    *node(id).started_at += std::chrono::hours{1};
  }
  /// It is down for 5 s, and then behind for 20 s.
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
    return snapshot;
  }
  Reply<RestartPlan> ask(const api::RestartPlanRequest& /*request*/) override {
    client::Received<RestartPlan> plan{};
    plan.answer = AdviceAnswer::yes;
    plan.batches.resize(3);
    for (std::size_t i = 0; i < snapshot.nodes.size(); ++i) {
      (snapshot.nodes[i].up == true ? plan.batches[i % 3].nodes : plan.left_out)
          .push_back(snapshot.nodes[i].id);
    }
    return plan;
  }
  Reply<Impact> ask(const api::ImpactRequest& /*request*/) override {
    client::Received<Impact> impact{};
    impact.answer = answer;
    return impact;
  }
  Reply<Decommission> ask(const api::DecommissionRequest& /*request*/) override { return Error{}; }
  Reply<Survival> ask(const api::SurvivalRequest& /*request*/) override { return Error{}; }
  Reply<api::Reserved> reserve(const api::ReserveRequest& request) override {
    if (refusal) return Error{*refusal, "refused"};
    client::Received<api::Reserved> reserved{};
    reserved.impact.answer = answer;
    if (answer != ImpactAnswer::yes) return reserved;
    auto& made = snapshot.reservations.emplace_back();
    made.id = made.holder = request.holder;
    made.nodes = request.nodes;
    reserved.reservation = made;
    return reserved;
  }
  Reply<api::ReservationList> reservations() override {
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
    while (!events_.empty() && events_.begin()->first <= now_)
      events_.extract(events_.begin()).mapped()();
  }
  [[nodiscard]] int interrupts() const override { return ctrl_c; }
  void say(const std::string& line) override { said += line + "\n"; }
  std::unique_ptr<RestartProcess> start(const std::vector<std::string>& words) override {
    touched.push_back(std::stoi(words.at(0)));
    command(touched.back());
    return std::make_unique<Process>(*this);
  }

  ClusterSnapshot snapshot;
  ImpactAnswer answer = ImpactAnswer::yes;
  std::optional<ErrorCode> refusal;
  std::string new_version = "v25.4.1";
  std::function<void(int)> command = [this](int id) { restart(id); };
  std::optional<std::string> command_failure = "";
  bool is_away = false;
  int ctrl_c = 0;
  std::vector<int> touched;
  bool was_terminated = false;
  std::string said;

 private:
  struct Process : RestartProcess {
    explicit Process(ScriptedRestart& owner) : script(owner) {}
    std::optional<std::string> failure() override { return script.command_failure; }
    void terminate() override { script.was_terminated = true; }
    [[nodiscard]] std::string output() const override { return "its output"; }
    ScriptedRestart& script;
  };

  SteadyTime now_;
  std::multimap<SteadyTime, std::function<void()>> events_;
};

}  // namespace faultline::cli
