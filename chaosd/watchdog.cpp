#include "chaosd/watchdog.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <deque>
#include <filesystem>
#include <set>
#include <thread>
#include <utility>

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>

#include "chaosd/lifecycle/fault_worker.hpp"
#include "chaosd/lifecycle/journal_follower.hpp"
#include "common/base/lock_file.hpp"
#include "common/base/spawn.hpp"

namespace faultline::chaos {

namespace {

using FolderRole = FolderRoles::Role;

constexpr int kLookEveryMs = 250;
constexpr int kLookWhileRevertingMs = 50;
/// Looks are counted, and not time, because the watchdog may have been frozen together with chaosd.
constexpr int kLooksWithoutPulse = 8;

/// Returns whether the other end of a pipe is closed, or is closed within the time.
bool is_hung_up(int pipe, int wait_ms) {
  pollfd end{pipe, 0, 0};
  return ::poll(&end, 1, wait_ms) > 0;
}

/// Each role is one byte of the file. Returns the lock after the call, or nothing if that failed.
std::optional<short> lock_role(const Descriptor& file, int command, FolderRole role, short type) {
  struct flock lock {};
  lock.l_type = type;
  lock.l_start = static_cast<off_t>(role);
  lock.l_len = 1;
  return ::fcntl(file.get(), command, &lock) == 0 ? std::optional{lock.l_type} : std::nullopt;
}

/// The state of the watchdog's process.
class Watchdog {
 public:
  Watchdog(const ChaosdConfig& config, Runtimes& runtimes, const std::function<bool()>& take_signal)
      : config_(config), runtimes_(runtimes), take_signal_(take_signal), roles_(config.state_dir) {}

  void run();

 private:
  /// Looks at the signals, at chaosd and at the journal, and returns the faults that are due.
  std::vector<FaultRecord> look();
  [[nodiscard]] ChaosdIs look_at_chaosd();
  [[nodiscard]] bool may_end(bool has_successor) const;
  void revert(const std::vector<FaultRecord>& due);
  void work_on(Ledger& ledger, EventFeed& feed, const std::function<bool()>& goes_on);

  const ChaosdConfig& config_;
  Runtimes& runtimes_;
  const std::function<bool()>& take_signal_;
  FolderRoles roles_;
  JournalFollower journal_{config_.state_dir};
  const SystemChaosClock clock_{};
  const Logger log_ = make_logger("chaosd.watchdog");
  WatchdogRule rule_;
  WatchdogRule lost_rule_;  ///< For lost faults, which only our own chaosd knows.
  bool is_told_to_stop_ = false;
  bool is_orphan_ = false;
  bool has_chaosd_ = true;
  bool pulse_ = false;
  int looks_without_pulse_ = 0;
  std::set<FaultId> reverted_;  ///< The journal may not say so, if it could not be written.
};

void Watchdog::run() {
  // The lock of a chaosd that has just ended may still be there, but not for this long.
  constexpr int kLooksAtSuccessor = 4;
  for (int successor_seen = 0;;) {
    is_orphan_ = is_hung_up(is_orphan_ ? -1 : STDOUT_FILENO, kLookEveryMs) || is_orphan_;
    const auto due = look();
    successor_seen = is_orphan_ && has_chaosd_ ? successor_seen + 1 : 0;
    if (may_end(successor_seen >= kLooksAtSuccessor)) return;
    // Each side takes its role before it looks for the other's, so they never both go ahead.
    if (due.empty() || !roles_.take(FolderRole::reverting_watchdog)) continue;
    if (const auto still = look(); !still.empty()) revert(still);
    roles_.leave(FolderRole::reverting_watchdog);
  }
}

bool Watchdog::may_end(bool has_successor) const {
  return (is_orphan_ || is_told_to_stop_) &&
         std::ranges::all_of(journal_.open(), [&](const FaultRecord& one) {
           return reverted_.contains(one.view.id) || (has_successor && !journal_.is_lost(one));
         });
}

ChaosdIs Watchdog::look_at_chaosd() {
  roles_.follow();
  const bool pulse = roles_.is_taken_by_other(FolderRole::pulse);
  const bool has_beaten = std::exchange(pulse_, pulse) != pulse;
  looks_without_pulse_ = has_beaten ? 0 : std::min(looks_without_pulse_ + 1, kLooksWithoutPulse);
  if (!roles_.is_taken_by_other(FolderRole::chaosd)) return ChaosdIs::gone;
  return looks_without_pulse_ < kLooksWithoutPulse ? ChaosdIs::alive : ChaosdIs::frozen;
}

std::vector<FaultRecord> Watchdog::look() {
  if (take_signal_()) is_told_to_stop_ = true;
  const ChaosdIs chaosd = look_at_chaosd();
  const bool had_chaosd = std::exchange(has_chaosd_, chaosd != ChaosdIs::gone);
  if (had_chaosd && !has_chaosd_) reverted_.clear();  // The journal can be told now.
  journal_.read();
  std::vector<FaultRecord> kept;
  std::vector<FaultRecord> lost;
  for (const auto& one : journal_.open()) {
    if (!reverted_.contains(one.view.id)) (journal_.is_lost(one) ? lost : kept).push_back(one);
  }
  const Now now = clock_.now();
  auto due = rule_.due(std::move(kept), chaosd, is_told_to_stop_, now);
  due.append_range(
      lost_rule_.due(std::move(lost), is_orphan_ ? ChaosdIs::gone : chaosd, is_told_to_stop_, now));
  return due;
}

/// Without a chaosd, this takes over the journal. If a chaosd owns it, or it cannot be opened, the
/// steps go to a scratch file, and the next chaosd that looks finds nothing left to do.
void Watchdog::revert(const std::vector<FaultRecord>& due) {
  const bool has_chaosd = has_chaosd_;
  const std::string scratch = config_.state_dir + "/watchdog.jsonl";
  Journal::Opened opened{{DurableFile{scratch}, {}}, {}};
  if (!has_chaosd) {
    auto taken = Journal::open(config_.state_dir, Ledger::kEndedKept);
    if (!taken && taken.error().code == ErrorCode::conflict)
      return log_.debug("cannot take over the journal", {{"error", taken.error().message}});
    if (taken) opened = std::move(taken).value();
  }
  auto& records = opened.contents.records;
  for (const auto& one : has_chaosd ? due : journal_.open()) {
    const auto is_it = [&](const FaultRecord& other) { return other.view.id == one.view.id; };
    if (std::ranges::none_of(records, is_it)) records.push_back(one);
  }
  const char* const reason = has_chaosd && !is_orphan_
                                 ? "reverted by the watchdog, because chaosd does not respond"
                                 : "reverted by the watchdog, because chaosd had ended";
  log_.warn(reason, {{"count", due.size()}});
  {
    EventFeed feed{"watchdog"};
    Ledger ledger{std::move(opened.journal), clock_, feed, log_};
    ledger.adopt(runtimes_.recover(std::move(records), clock_.now()));
    ledger.request_undo_if([](const FaultRecord&) { return true; }, reason);
    work_on(ledger, feed, [&] {
      const auto now_due = look();
      return has_chaosd_ == has_chaosd && (!has_chaosd || now_due.size() == due.size());
    });
    for (const auto& fault : ledger.faults(false)) {
      if (!is_open(fault.state) && (has_chaosd_ || !has_chaosd)) reverted_.insert(fault.id);
    }
  }
  ::unlink(scratch.c_str());
}

/// Lets chaosd's own workers revert the ledger's faults, for as long as `goes_on`.
void Watchdog::work_on(Ledger& ledger, EventFeed& feed, const std::function<bool()>& goes_on) {
  constexpr int kWorkers = 4;
  // The guard of a closed service notes in each fault that its node was not checked.
  TargetBoard board{config_.runtime, feed, runtimes_.hosts()};
  Lever lever{config_.state_dir, clock_};
  ChaosService service{"watchdog", config_.limits, ledger, board, clock_, lever};
  service.close();
  const Guard guard{config_.guard, service, board, ledger, runtimes_.make(), nullptr, clock_};
  std::deque<FaultWorker> workers;
  std::vector<std::jthread> threads;
  for (int i = 0; i < kWorkers; ++i) {
    // This lane does not sweep, which would remove the faults that the ledger was not given.
    auto& worker =
        workers.emplace_back(Lane::any, runtimes_.make(), ledger, feed, clock_, log_, &guard);
    threads.emplace_back([&worker](const std::stop_token& stop) { worker.run(stop); });
  }
  while (!ledger.faults(true).empty() && goes_on()) ::poll(nullptr, 0, kLookWhileRevertingMs);
  for (auto& thread : threads) thread.request_stop();
}

}  // namespace

void run_watchdog(const ChaosdConfig& config, Runtimes& runtimes,
                  const std::function<bool()>& take_signal) {
  ::prctl(PR_SET_NAME, "fault-watchdog");  // Whoever kills chaosd by its name spares this process.
  Watchdog{config, runtimes, take_signal}.run();
}

std::vector<FaultRecord> WatchdogRule::due(std::vector<FaultRecord> open, ChaosdIs chaosd,
                                           bool is_told_to_stop, const Now& now) {
  const auto is_late = [&](const FaultRecord& one) { return deadline_passed(one, now); };
  const auto late_before = std::exchange(late_since_, {});
  if (chaosd == ChaosdIs::gone) {
    const SteadyTime since = alone_since_.value_or(now.steady);
    alone_since_ = since;
    const bool waits = now.steady - since < kPatience && std::ranges::none_of(open, is_late);
    return waits && !is_told_to_stop ? std::vector<FaultRecord>{} : open;
  }
  alone_since_.reset();
  // The time counts from our own first look, because chaosd may just have started or woken.
  std::erase_if(open, [&](const FaultRecord& one) {
    const auto& id = one.view.id.value;
    const bool has_begun =
        one.view.state == FaultState::reverting || one.view.state == FaultState::revert_failed;
    if (has_begun ? chaosd == ChaosdIs::alive : !is_late(one)) return true;
    late_since_[id] = late_before.contains(id) ? late_before.at(id) : now.steady;
    return now.steady - late_since_[id] < kPatience;
  });
  return open;
}

FolderRoles::FolderRoles(const std::string& state_dir) : path_(state_dir + "/roles") {
  std::error_code ignored;
  std::filesystem::create_directories(state_dir, ignored);
  file_ = open_lock_file(path_);
}

void FolderRoles::follow() {
  if (is_taken_by_other(Role::chaosd)) return;
  Descriptor present{::open(path_.c_str(), O_RDWR | O_CLOEXEC)};
  if (present && !is_same_file(file_, present)) file_ = std::move(present);
}

bool FolderRoles::take(Role role) const {
  return lock_role(file_, F_OFD_SETLK, role, F_WRLCK).has_value();
}

void FolderRoles::leave(Role role) const { lock_role(file_, F_OFD_SETLK, role, F_UNLCK); }

bool FolderRoles::is_taken_by_other(Role role) const {
  return lock_role(file_, F_OFD_GETLK, role, F_WRLCK).value_or(F_UNLCK) != F_UNLCK;
}

WatchdogLink::WatchdogLink(const std::string& state_dir, std::vector<std::string> arguments,
                           Logger log)
    : roles_(state_dir),
      has_folder_(roles_.take(FolderRole::chaosd)),
      arguments_(std::move(arguments)),
      log_(std::move(log)) {
  arguments_.front() = "faultline-watchdog";
  arguments_.emplace_back("--watchdog");
  keep_running();
  // A watchdog first ends the steps that it has begun, and each of them has a deadline.
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{40};
  while (has_folder_ && roles_.is_taken_by_other(FolderRole::reverting_watchdog) &&
         std::chrono::steady_clock::now() < deadline) {
    ::poll(nullptr, 0, kLookWhileRevertingMs);
  }
}

void WatchdogLink::show_life() const {
  if (!has_folder_) return;
  const auto second = std::chrono::steady_clock::now().time_since_epoch() / std::chrono::seconds{1};
  if (second % 2 == 0) return roles_.leave(FolderRole::pulse);
  (void)roles_.take(FolderRole::pulse);  // Without a pulse, the watchdog only helps sooner.
}

void WatchdogLink::keep_running() {
  show_life();
  if (!has_folder_ || (lifeline_ && !is_hung_up(lifeline_.get(), 0))) return;
  if (lifeline_) log_.warn("the watchdog has ended, starting it again");
  std::array<int, 2> ends{-1, -1};
  Spawned spawned{.error = ::pipe2(ends.data(), O_CLOEXEC) == 0 ? 0 : errno};
  lifeline_ = Descriptor{ends[0]};
  if (const Descriptor output{ends[1]}) {
    spawned = spawn_program({.argv = ExecList{arguments_},
                             .file = "/proc/self/exe",
                             .group = SpawnRequest::Group::detached,
                             .has_input = false,
                             .output = output.get(),
                             .closes_other_files = true});
  }
  if (spawned.error != 0)
    log_.error("cannot start the watchdog", {{"error", std::strerror(spawned.error)}});
}

}  // namespace faultline::chaos
