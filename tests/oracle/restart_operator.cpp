#include "tests/oracle/restart_operator.hpp"

#include <algorithm>

#include "common/base/text.hpp"
#include "tests/oracle/truth.hpp"

namespace faultline::oracle {

namespace {

// These unwind the loop, which has no destructor that talks to the exporter.
struct RunIsKilled : std::exception {};
struct HistoryIsOver : std::exception {};

/// Ending it changes nothing on the machine, as with ssh.
class ScriptedCommand final : public cli::RestartProcess {
 public:
  ScriptedCommand(const Stage& stage, const CommandScript& script)
      : stage_(stage), ends_(stage.now() + script.runs), end_(script.end) {}

  std::optional<cli::CommandEnded> ended() override {
    if (stage_.now() < ends_) return std::nullopt;
    return cli::CommandEnded{end_, "ended"};
  }
  void terminate() override {}
  [[nodiscard]] std::string output() const override { return ""; }

 private:
  const Stage& stage_;
  milliseconds ends_;
  cli::CommandEnd end_;
};

}  // namespace

RestartOperator::RestartOperator(const Surroundings& around, bool is_colleague)
    : around_(around),
      is_colleague_(is_colleague),
      exporter_(
          around.stage, [this] { await_step(); },
          around.history.loses_replies ? &around.dice : nullptr, around.findings) {
  has_turn_ = true;
  thread_ = std::jthread{[this] { work(); }};
  std::unique_lock lock{mutex_};
  turn_changed_.wait(lock, [this] { return !has_turn_; });
}

RestartOperator::~RestartOperator() {
  must_leave_ = true;
  act();
}

void RestartOperator::act() {
  if (!is_done_) hand_over(true);
}

void RestartOperator::work() {
  const auto& history = around_.history;
  try {
    pause(std::chrono::seconds{2} + (is_colleague_ ? history.colleague_comes_at : milliseconds{0}));
    if (!is_colleague_ || history.colleague == Colleague::runs_too) restart_until_done();
    if (is_colleague_ && history.colleague == Colleague::reserves_and_restarts)
      reserve_and_restart();
    // A run whose release was lost says so, and its operator repeats that by hand.
    if (is_colleague_ || history.loses_replies) release_when_done();
  } catch (const HistoryIsOver&) {
    say("leaves before the end");
  }
  is_done_ = true;
  hand_over(false);
}

void RestartOperator::restart_until_done() {
  const auto& history = around_.history;
  cli::RestartOptions options{.chosen = history.chosen,
                              .command = {"{id}"},
                              .rules = {.reboots = history.reboots},
                              .max_parallel = history.max_parallel,
                              .command_timeout = kCommandTimeout,
                              .canary = std::chrono::seconds{20}};
  // A node that is named gets its command even while it is down.
  if (history.cluster.seed % 2 == 0) options.named = history.chosen;
  for (int machine = 1;; ++machine) {
    options.user = name_ + "@machine" + std::to_string(machine);
    const auto summary = run_once(options);
    interruption_ = Interruption::none;
    if (summary) check_end(*summary, options.user);
    if (is_colleague_ || (summary && summary->result == RestartResult::done)) return;
    if (history.is_calm()) around_.findings.broken.emplace_back("a calm run has stopped");
    // The manual asks to let a command end before going on.
    pause(std::max(commands_end_ - around_.stage.now(), around_.dice.seconds(1, 20)));
    ++around_.findings.counts["resumed"];
  }
}

std::optional<RestartSummary> RestartOperator::run_once(cli::RestartOptions& options) {
  auto first = exporter_.state();
  for (; !first || !cli::why_nodes_are_unknown(*first).empty(); first = exporter_.state())
    await_step();
  cli::RollingRestart restart{exporter_, &exporter_, *this, options, *first};
  if (!options.started_before && !is_colleague_) interruption_ = around_.history.interruption;
  options.started_before = restart.started_before();
  try {
    return restart.run();
  } catch (const RunIsKilled&) {
    say("is killed");
    ++around_.findings.counts["run killed"];
    return std::nullopt;
  }
}

void RestartOperator::check_end(const RestartSummary& summary, const std::string& user) {
  auto& broken = around_.findings.broken;
  auto& counts = around_.findings.counts;
  say("ends: " + summary.reason);
  ++counts["run " + std::string{to_string(summary.result)}];
  if (summary.reason.contains("another rolling restart")) ++counts["a run gives way to another"];
  if (const auto list = exporter_.reservations()) {
    for (const auto& one : list->reservations) {
      if (one.holder.starts_with(user + " ") && !summary.reason.contains("release " + one.id))
        broken.push_back("the run does not say that it leaves " + one.id);
    }
  }
  if (summary.result != RestartResult::done) return;
  const auto& world = around_.stage.world();
  if (around_.machines.is_busy_for(name_)) broken.emplace_back("done, and a command still acts");
  if (around_.history.colleague == Colleague::nobody && !is_truly_whole(world))
    broken.emplace_back("done, and a voter cannot acknowledge writes");
  for (const auto id : around_.history.chosen) {
    if (world.hosts().at(static_cast<int>(id.value)).starts == 1)
      broken.push_back("done, and " + node_name(id) + " has not restarted");
  }
}

void RestartOperator::reserve_and_restart() {
  const int host = around_.dice.between(1, around_.history.cluster.hosts);
  const api::ReserveRequest request{{NodeId{host}}, std::chrono::minutes{10}, name_, "r-c011ea6e"};
  for (;; pause(std::chrono::seconds{1})) {
    if (const auto answer = exporter_.reserve(request); answer && answer->reservation) break;
    around_.findings.counts["a colleague waits"] = 1;
  }
  around_.machines.run(Habit::acts_late, host, name_);
}

/// The commands do not drain their nodes, so the manual asks their owner to release them.
void RestartOperator::release_when_done() {
  for (bool holds_one = true; holds_one; pause(std::chrono::seconds{1})) {
    if (around_.machines.is_busy_for(name_)) continue;
    const auto list = exporter_.reservations();
    if (!list) continue;
    holds_one = false;
    for (const auto& one : list->reservations) {
      if (one.holder.starts_with(name_) && !exporter_.release(one.id)) holds_one = true;
    }
  }
}

void RestartOperator::pause(milliseconds duration) {
  for (const auto end = around_.stage.now() + duration; around_.stage.now() < end;) await_step();
}

void RestartOperator::await_step() {
  hand_over(false);
  if (must_leave_) throw HistoryIsOver{};
  if (interruption_ == Interruption::kill_9 && interrupts() > 0) throw RunIsKilled{};
}

void RestartOperator::hand_over(bool to_operator) {
  std::unique_lock lock{mutex_};
  has_turn_ = to_operator;
  turn_changed_.notify_all();
  if (!is_done_) turn_changed_.wait(lock, [&] { return has_turn_ != to_operator; });
}

int RestartOperator::interrupts() const {
  if (interruption_ == Interruption::none || around_.stage.now() < around_.history.interrupted_at)
    return 0;
  return interruption_ == Interruption::ctrl_c_twice ? 2 : 1;
}

std::unique_ptr<cli::RestartProcess> RestartOperator::start(
    const std::vector<std::string>& command) {
  const auto& history = around_.history;
  auto habit = history.reboots ? Habit::reboots : Habit::behaves;
  if (!is_colleague_ && commands_ < history.habits.size()) habit = history.habits[commands_++];
  const auto script = around_.machines.run(habit, std::stoi(command.at(0)), name_);
  commands_end_ = std::max(commands_end_, around_.stage.now() + script.runs);
  return std::make_unique<ScriptedCommand>(around_.stage, script);
}

}  // namespace faultline::oracle
