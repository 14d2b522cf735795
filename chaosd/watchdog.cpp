#include "chaosd/watchdog.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <deque>
#include <filesystem>
#include <set>
#include <thread>
#include <tuple>
#include <utility>

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>

#include "chaosd/lifecycle/fault_worker.hpp"
#include "common/base/files.hpp"
#include "common/base/spawn.hpp"

namespace faultline::chaos {

namespace {

using FolderRole = FolderRoles::Role;

constexpr int kLookEveryMs = 250;
constexpr int kLookWhileRevertingMs = 50;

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
  void read_open_faults();
  void revert(const std::vector<FaultRecord>& due);
  void work_on(Ledger& ledger, EventFeed& feed, const std::function<bool()>& goes_on);

  const ChaosdConfig& config_;
  Runtimes& runtimes_;
  const std::function<bool()>& take_signal_;
  const FolderRoles roles_;
  const SystemChaosClock clock_{};
  const Logger log_ = make_logger("chaosd.watchdog");
  WatchdogRule rule_;
  int signals_ = 0;
  bool has_chaosd_ = true;
  std::string journal_;  ///< The text that `open_` was read from.
  std::vector<FaultRecord> open_;
  std::set<FaultId> reverted_;  ///< The journal may not say so, if it could not be written.
};

void Watchdog::run() {
  // The lock of a chaosd that has just ended may still be there, but not for this long.
  constexpr int kLooksAtSuccessor = 4;
  bool is_orphan = false;
  for (int successor_seen = 0; signals_ < 2 && successor_seen < kLooksAtSuccessor;) {
    is_orphan = is_hung_up(is_orphan ? -1 : STDOUT_FILENO, kLookEveryMs) || is_orphan;
    const auto due = look();
    const auto is_over = [&](const FaultRecord& one) { return reverted_.contains(one.view.id); };
    if ((is_orphan || signals_ > 0) && std::ranges::all_of(open_, is_over)) return;
    successor_seen = is_orphan && has_chaosd_ ? successor_seen + 1 : 0;
    // Each side takes its role before it looks for the other's, so they never both go ahead.
    if (due.empty() || !roles_.take(FolderRole::reverting_watchdog)) continue;
    if (const auto still = look(); !still.empty()) revert(still);
    roles_.leave(FolderRole::reverting_watchdog);
  }
}

std::vector<FaultRecord> Watchdog::look() {
  if (take_signal_()) signals_ += 1;
  const bool had_chaosd = std::exchange(has_chaosd_, roles_.is_taken_by_other(FolderRole::chaosd));
  if (had_chaosd && !has_chaosd_) reverted_.clear();  // The journal can be told now.
  read_open_faults();
  auto due = rule_.due(open_, has_chaosd_, signals_ > 0, clock_.now());
  std::erase_if(due, [&](const FaultRecord& one) { return reverted_.contains(one.view.id); });
  return due;
}

/// Parses only what was appended, because a journal of a megabyte changes several times a second.
void Watchdog::read_open_faults() {
  const auto text = read_file(config_.state_dir + "/journal.jsonl");
  if (!text && text.error().code != ErrorCode::not_found) return;
  std::string whole = text ? *text : "";
  whole.resize(whole.rfind('\n') + 1);
  if (!whole.starts_with(journal_)) {
    journal_.clear();
    open_.clear();
  }
  for (auto& record : read_journal(std::string_view{whole}.substr(journal_.size())).records) {
    std::erase_if(open_, [&](const FaultRecord& one) { return one.view.id == record.view.id; });
    if (is_open(record.view.state)) open_.push_back(std::move(record));
  }
  journal_ = std::move(whole);
}

/// Without a chaosd, this takes over the journal. A frozen chaosd still owns it, so the steps then
/// go to a scratch file, and that chaosd later finds nothing left to do.
void Watchdog::revert(const std::vector<FaultRecord>& due) {
  const bool is_frozen = has_chaosd_;
  const std::string scratch = config_.state_dir + "/watchdog.jsonl";
  auto opened = is_frozen ? Journal::Opened{{DurableFile{scratch}, {}}, {{}, due}}
                          : Journal::open(config_.state_dir, Ledger::kEndedKept);
  if (!opened) return log_->debug("cannot take over the journal error={}", opened.error().message);
  const std::string reason = std::string{"reverted by the watchdog, because chaosd "} +
                             (is_frozen ? "does not respond" : "had ended");
  log_->warn("{} count={}", reason, due.size());
  {
    EventFeed feed{"watchdog"};
    Ledger ledger{std::move(opened->journal), clock_, feed, log_};
    ledger.adopt(runtimes_.recover(std::move(opened->contents.records), clock_.now()));
    ledger.request_undo_if([](const FaultRecord&) { return true; }, reason);
    work_on(ledger, feed, [&] {
      const auto now_due = look();
      const bool is_same = is_frozen ? now_due.size() == due.size() : !open_.empty();
      return signals_ < 2 && has_chaosd_ == is_frozen && is_same;
    });
    for (const auto& fault : ledger.faults(false)) {
      if (!is_open(fault.state) && has_chaosd_ == is_frozen) reverted_.insert(fault.id);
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

std::vector<FaultRecord> WatchdogRule::due(std::vector<FaultRecord> open, bool has_chaosd,
                                           bool is_told_to_stop, const Now& now) {
  const auto is_late = [&](const FaultRecord& one) { return deadline_passed(one, now); };
  const auto late_before = std::exchange(late_since_, {});
  if (!has_chaosd) {
    const SteadyTime since = alone_since_.value_or(now.steady);
    alone_since_ = since;
    const bool waits = now.steady - since < kPatience && std::ranges::none_of(open, is_late);
    return waits && !is_told_to_stop ? std::vector<FaultRecord>{} : open;
  }
  alone_since_.reset();
  // The time counts from our own first look, because chaosd may just have started or woken.
  std::erase_if(open, [&](const FaultRecord& one) {
    const auto& [id, state] = std::tie(one.view.id.value, one.view.state);
    if (!is_late(one) || (state != FaultState::active && state != FaultState::injecting))
      return true;
    late_since_[id] = late_before.contains(id) ? late_before.at(id) : now.steady;
    return now.steady - late_since_[id] < kPatience;
  });
  return open;
}

FolderRoles::FolderRoles(const std::string& state_dir) {
  std::error_code ignored;
  std::filesystem::create_directories(state_dir, ignored);
  file_ = Descriptor{::open((state_dir + "/roles").c_str(), O_CREAT | O_RDWR | O_CLOEXEC, 0600)};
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

void WatchdogLink::keep_running() {
  if (!has_folder_ || (lifeline_ && !is_hung_up(lifeline_.get(), 0))) return;
  if (lifeline_) log_->warn("the watchdog has ended, starting it again");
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
    log_->error("cannot start the watchdog error={}", std::strerror(spawned.error));
}

}  // namespace faultline::chaos
