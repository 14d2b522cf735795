#include "cli/workload/trial.hpp"

#include <poll.h>

#include <algorithm>
#include <array>
#include <utility>

#include "cli/launch/child.hpp"
#include "cli/workload/check_attempts.hpp"
#include "cli/workload/command.hpp"
#include "cli/workload/secret_forms.hpp"
#include "common/base/printable.hpp"
#include "common/base/url.hpp"
#include "common/base/url_secrets.hpp"
#include "common/net/http_service.hpp"
#include "common/report/sentences.hpp"

namespace faultline::cli::workload {

namespace {

using report::CheckKind;

constexpr milliseconds kLookAgain{50};

SteadyTime steady_now() { return std::chrono::steady_clock::now(); }

/// Waits until either wakeup is rung. Returns false if `until` comes first.
bool is_rung(const poll::Wakeup& one, const poll::Wakeup& other, SteadyTime until = {}) {
  std::array<pollfd, 2> both{{{one.descriptor(), POLLIN, 0}, {other.descriptor(), POLLIN, 0}}};
  do {
    if (::poll(both.data(), both.size(), poll_ms(until)) > 0) return true;
  } while (steady_now() < until);
  return false;
}

std::string password_in(const std::string& url) {
  return parse_http_url(url).value_or(HttpUrl{}).password;
}

}  // namespace

WorkloadRunner::WorkloadRunner(const WorkloadAndChecks& definition, SqlAccess access,
                               net::AddressBook& book, const Interrupt& interrupt, Say say)
    : definition_(definition),
      access_(std::move(access)),
      secrets_(access_.secrets()),
      interrupt_(interrupt),
      say_(std::move(say)),
      http_(book, cancel_.descriptor()) {
  for (const auto& check : definition.checks) {
    secrets_.push_back(password_in(check.url));
    lanes_.emplace_back(new Lane{check, History{check}, SqlCheck{check, access_, book, cancel_}});
  }
}

Status WorkloadRunner::prepare() {
  for (auto& lane : lanes_) {
    if (!lane->check.runs(When::before)) continue;
    if (auto made = make(*lane, When::before, {}); !made) return made;
  }
  Deadline ready_by{};
  if (const auto& workload = definition_.workload; workload && !interrupt_.seen()) {
    start_workload(*workload);
    const auto warm_at = steady_now() + workload->warmup;
    while (may_go_on() && steady_now() < warm_at) interrupt_.wait(kLookAgain);
    ready_by = steady_now() + workload->ready;
  }
  for (auto& lane : lanes_) {
    if (!lane->check.runs(When::during) || !may_go_on()) continue;
    if (auto made = make(*lane, When::during, ready_by); !made && may_go_on()) return made;
  }
  return may_go_on();
}

Status WorkloadRunner::may_go_on() const {
  if (interrupt_.seen()) return Error{ErrorCode::conflict, "interrupted"};
  if (!workload_since_ || is_workload_running_) return kDone;
  return Error{ErrorCode::conflict,
               "the workload did not last until the first fault: " + workload_result().sentence};
}

void WorkloadRunner::watch() {
  for (auto& lane : lanes_) {
    if (!lane->check.runs(When::during)) continue;
    lane->is_busy = true;
    lane->thread = std::jthread{[this, &own = *lane] {
      repeat(own);
      own.is_busy = false;
    }};
  }
}

void WorkloadRunner::finish(std::optional<WallTime> healed_at) {
  healed_at_ = healed_at;
  stop_watching_.ring();
  for (auto& lane : lanes_) await(lane->is_busy);
  if (is_workload_running_) say_("Stopping the workload");
  has_workload_lasted_ = !interrupt_.seen();
  stop_workload_.ring();
  await(is_workload_running_);
  for (auto& lane : lanes_) {
    // The status can be ignored, because the check's history records a failure.
    if (lane->check.runs(When::after) && !interrupt_.seen()) (void)make(*lane, When::after, {});
  }
  is_whole_ = !interrupt_.seen();
}

std::vector<report::Check> WorkloadRunner::declared() const {
  std::vector<report::Check> all;
  if (definition_.workload) all.push_back({"workload", CheckKind::workload, YesNo::open});
  for (const auto& check : definition_.checks) all.push_back({check.name, check.kind, YesNo::open});
  return all;
}

std::vector<report::Check> WorkloadRunner::results() {
  cancel();
  std::vector<report::Check> all;
  if (definition_.workload) all.push_back(workload_result());
  for (const auto& lane : lanes_) {
    const bool only_before = !lane->check.runs(When::during) && !lane->check.runs(When::after);
    all.push_back(lane->history.result(is_whole_ || only_before));
  }
  for (auto& one : all) {
    one.sentence = shown(one.sentence);
    one.output = shown_output(one.output, secrets_);
  }
  return all;
}

Status WorkloadRunner::make(Lane& lane, When when, Deadline until) {
  Attempt last;
  lane.is_busy = true;
  lane.thread = std::jthread{[&] {
    constexpr milliseconds kPause{250};
    do {
      last = attempt(lane, when);
    } while (last.end == Attempt::End::failed && steady_now() < until && is_workload_running_ &&
             !is_rung(cancel_, cancel_, steady_now() + kPause));
    lane.is_busy = false;
  }};
  await(lane.is_busy);
  lane.thread.join();
  // The first success of a `during` check also comes before the first fault.
  lane.history.add(when == When::after ? when : When::before, last);
  const std::string name = "check \"" + lane.check.name + "\"";
  if (last.end == Attempt::End::passed) {
    say_(shown("The " + name + " " + last.sentence));
    return kDone;
  }
  return Error{ErrorCode::conflict,
               shown("the " + name + " failed before the first fault: it " + last.sentence)};
}

void WorkloadRunner::repeat(Lane& lane) {
  int changes_to_say = 10;
  bool was_passing = true;
  while (true) {
    const auto next = steady_now() + lane.check.every;
    const Attempt made = attempt(lane, When::during);
    if (is_rung(cancel_, cancel_)) return;
    lane.history.add(When::during, made);
    const bool passes = made.end == Attempt::End::passed;
    if (std::exchange(was_passing, passes) != passes && changes_to_say-- > 0) {
      say_(shown("The check \"" + lane.check.name + "\" " +
                 (passes ? "passes again" : made.sentence)));
    }
    // The check continues until a gap ends, because only then is the length of the gap known.
    const bool must_go_on = lane.history.is_in_gap() && made.end != Attempt::End::unknown;
    if (is_rung(cancel_, must_go_on ? cancel_ : stop_watching_, next)) return;
  }
}

Attempt WorkloadRunner::attempt(Lane& lane, When when) {
  const Check& check = lane.check;
  const WallTime from = wall_time(steady_now());
  const auto stood_still = stalls_.stood_still();
  const auto timeout = check.timeout_in(when, lane.history.gap_until(from));
  Attempt made = check.kind == CheckKind::sql    ? lane.sql.attempt(timeout)
                 : check.kind == CheckKind::http ? attempt_http(check, http_, timeout)
                                                 : attempt_command(check, when, timeout);
  if (is_rung(cancel_, cancel_)) made = {Attempt::End::unknown, "was interrupted", made.output};
  made.from = from;
  made.to = wall_time(steady_now());
  made.stood_still = stalls_.stood_still() - stood_still;
  return made;
}

Attempt WorkloadRunner::attempt_command(const Check& check, When when, milliseconds timeout) const {
  Command command = command_of(check.command, when);
  command.deadline = steady_now() + timeout;
  const auto end = run_command(command);
  if (!end) return {Attempt::End::unknown, "could not be run: " + end.error().message};
  if (end->by != CommandEnd::By::itself) {
    return {Attempt::End::failed,
            "did not end within " + report::duration(timeout) + " (timeout_s)", end->output};
  }
  // A command that says one short line explains its result with it.
  constexpr std::size_t kLineMax = 200;
  const auto line = end->output.substr(0, end->output.find('\n'));
  const bool explains =
      !line.empty() && line.size() <= kLineMax && end->output.size() <= line.size() + 1;
  return {end->status == 0 ? Attempt::End::passed : Attempt::End::failed,
          launch::end_in_words(end->status) + (explains ? ": " + line : ""), end->output};
}

void WorkloadRunner::start_workload(const Workload& workload) {
  say_("Starting the workload");
  Command command = command_of(workload.command, When::during);
  command.cancel = kill_workload_.descriptor();
  command.finish = stop_workload_.descriptor();
  command.grace = workload.grace;
  workload_since_ = steady_now();
  is_workload_running_ = true;
  workload_thread_ = std::jthread{[this, command] {
    const auto& end = workload_end_.emplace(run_command(command));
    if (end && end->by == CommandEnd::By::itself) {
      say_("The workload " + launch::end_in_words(end->status));
    }
    is_workload_running_ = false;
  }};
}

report::Check WorkloadRunner::workload_result() const {
  report::Check made{"workload", CheckKind::workload, YesNo::cannot_tell, "it was not started"};
  if (!workload_end_ || !workload_since_) return made;
  if (!*workload_end_) {
    made.sentence = workload_end_->error().message;
    return made;
  }
  const CommandEnd& end = **workload_end_;
  const WallTime from = wall_time(*workload_since_);
  const WallTime to = wall_time(end.at);
  const std::string ran = report::duration(to - from);
  made.output = end.output;
  made.spans = {{from, to, YesNo::yes}};
  if (end.by != CommandEnd::By::itself && !has_workload_lasted_) {
    made.sentence = "it was stopped after " + ran + ", because the run ended early";
  } else if (end.by != CommandEnd::By::itself) {
    made.state = YesNo::yes;
    made.sentence = "it ran for " + ran + ", got SIGTERM, and " + launch::end_in_words(end.status);
  } else {
    const bool is_early = end.status != 0 || !healed_at_ || to < *healed_at_;
    made.state = is_early ? YesNo::no : YesNo::yes;
    made.sentence =
        "it " + launch::end_in_words(end.status) + " after " + ran +
        (is_early ? "; it must run until it gets SIGTERM" : ", when the cluster had healed");
    if (is_early) made.spans.push_back({to, std::max(to, healed_at_.value_or(to)), YesNo::no});
  }
  return made;
}

void WorkloadRunner::await(const std::atomic<bool>& is_busy) {
  while (is_busy) {
    if (interrupt_.seen()) cancel_.ring();
    if (interrupt_.is_repeated()) kill_workload_.ring();
    ::poll(nullptr, 0, static_cast<int>(kLookAgain.count()));
  }
}

void WorkloadRunner::interrupt() {
  cancel_.ring();
  stop_workload_.ring();
}

void WorkloadRunner::cancel() {
  interrupt();
  await(is_workload_running_);
  for (auto& lane : lanes_) lane->thread = {};
  workload_thread_ = {};
}

Command WorkloadRunner::command_of(const std::vector<std::string>& argv, When when) const {
  Command command{argv, definition_.folder, access_.variables()};
  command.variables["FAULTLINE_WHEN"] = faultline::to_string(when);
  command.variables["PATH"] = search_path();
  command.variables["PWD"] = definition_.folder;
  command.cancel = cancel_.descriptor();
  return command;
}

WallTime WorkloadRunner::wall_time(SteadyTime time) const {
  return wall_zero_ + std::chrono::duration_cast<milliseconds>(time - steady_zero_);
}

std::string WorkloadRunner::shown(std::string sentence) const {
  return printable(without_secrets(without_forms_of(secrets_, std::move(sentence))));
}

}  // namespace faultline::cli::workload
