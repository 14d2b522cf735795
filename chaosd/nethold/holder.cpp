#include "chaosd/nethold/holder.hpp"

#include <csignal>
#include <ctime>

#include <unistd.h>

#include "chaosd/runtime/chaos_clock.hpp"
#include "common/base/files.hpp"
#include "common/base/standard_output.hpp"

namespace faultline::nethold {

using namespace std::chrono_literals;
using chaos::since_boot;

namespace {

constexpr milliseconds kReadableFor = 10s;
constexpr const char* kStopped = "because it was stopped";
constexpr milliseconds kLookEvery = 200ms;  // For tend(), and in case the machine has slept.

}  // namespace

int await_signal(milliseconds patience) {
  sigset_t set;
  sigemptyset(&set);
  for (const int signal : {SIGTERM, SIGINT, SIGUSR1, SIGUSR2}) sigaddset(&set, signal);
  const timespec time{patience.count() / 1000, patience.count() % 1000 * 1'000'000};
  const int signal = sigtimedwait(&set, nullptr, &time);
  return signal > 0 ? signal : 0;
}

void say(const std::string& line) { print_out(line + "\n"); }

void stay_readable() {
  // A helper that sees the processes of the machine is not process 1, but has the inbox.
  if (::getpid() != 1 && ::access("/inbox", F_OK) != 0) return;
  int signal = SIGUSR1;
  while (signal == SIGUSR1 || signal == SIGUSR2) signal = await_signal(kReadableFor);
}

void Holder::report(bool first) {
  const auto met = held_->met(first);
  if (!met) return say("failed " + met.error().message);
  say("held n=" + std::to_string(++reports_) + " rules=" + std::to_string(held_->parts()) +
      " met=" + std::to_string(*met) + " owned=" + (held_->owned() ? "yes" : "no") + held_->hits() +
      (held_->laid().empty() ? "" : " laid=" + held_->laid()) +
      (held_->note().empty() ? "" : " note=" + held_->note()));
}

void Holder::replace() {
  auto rules = read_rules();
  const Status replaced = rules ? held_->replace(std::move(rules).value()) : rules.error();
  if (!replaced) return say("failed " + replaced.error().message);
  report(true);
}

std::string Holder::keep() {
  for (;;) {
    const auto left = lease_.left(since_boot());
    if (left == 0ms) {
      return since_boot() >= lease_.deadline ? "its deadline passed"
                                             : "chaosd did not renew the lease";
    }
    const int signal = await_signal(std::min(left + 1ms, kLookEvery));
    if (signal == SIGINT) return "on request";
    if (signal == SIGTERM) return kStopped;
    if (const auto tended = held_->tend(); !tended) return "as " + tended.error().message;
    if (signal == 0) continue;
    lease_.renewed = since_boot();
    if (signal == SIGUSR1) report(false);
    if (signal == SIGUSR2) replace();
  }
}

void Holder::take_away(const std::string& why) {
  for (;;) {
    const auto removed = held_->remove();
    if (removed) break;
    say("failed " + removed.error().message);
    (void)await_signal(kLookEvery);
  }
  say("removed " + why + held_->hits());
  if (why != kStopped) stay_readable();
}

Holder::Holder(Lease::Time deadline, Lease::Time lease)
    : lease_{since_boot() + deadline, lease, since_boot()} {}

int Holder::run(std::unique_ptr<Held> held) {
  held_ = std::move(held);
  if (const auto installed = held_->install(); !installed) {
    (void)held_->remove();
    say("failed " + installed.error().message);
    stay_readable();
    take_away("after a failure");
    return 1;
  }
  report(true);
  take_away(keep());
  return 0;
}

Status write_rules(const chaos::NetRules& rules, const std::string& inbox) {
  if (replace_file(inbox + "/rules", chaos::to_word(rules))) return kDone;
  return Error{ErrorCode::upstream, "the rules cannot be written to " + inbox};
}

Result<chaos::NetRules> read_rules(const std::string& inbox) {
  const auto word = read_file(inbox + "/rules");
  if (!word) return word.error();
  return chaos::read_word(*word);
}

}  // namespace faultline::nethold
