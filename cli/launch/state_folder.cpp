#include "cli/launch/state_folder.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <utility>

#include "cli/launch/folders.hpp"
#include "common/base/files.hpp"
#include "common/base/text.hpp"

namespace faultline::cli::launch {

namespace {

constexpr const char* kRunFile = "/run.json";
constexpr std::chrono::seconds kJanitorPatience{60};

Status check_not_running(const std::string& folder) {
  const auto run = run_in(folder);
  if (!run || !run->supervisor.is_running()) return kDone;
  const auto where = " is already running (pid " + std::to_string(run->supervisor.pid) + ", " +
                     run->page_url() + "): stop it with Ctrl-C there";
  if (run->command == "demo") {
    return Error{ErrorCode::conflict, "a demo" + where + " or with `faultline demo stop`"};
  }
  return Error{ErrorCode::conflict,
               "`faultline up`" + where + ", or give this one its own --dir and --port"};
}

/// Waits for the folder's lock. A killed run's janitor may still hold it, and remove the folder.
Result<Descriptor> lock_when_free(const std::string& folder, const Interrupt& interrupt) {
  const auto deadline = std::chrono::steady_clock::now() + kJanitorPatience;
  while (true) {
    if (auto made = make_own_folder(folder); !made) return made.error();
    if (auto alone = check_not_running(folder); !alone) return alone.error();
    auto lock = lock_directory(folder, "Faultline");
    struct stat file {};
    if (lock && fstat(lock->get(), &file) == 0 && file.st_nlink > 0) return lock;
    const bool is_hopeless =
        !lock && lock.error().code != ErrorCode::conflict && access(folder.c_str(), F_OK) == 0;
    if (!lock && (is_hopeless || std::chrono::steady_clock::now() > deadline)) return lock;
    if (interrupt.seen()) return Error{ErrorCode::unavailable, "interrupted"};
    interrupt.wait(milliseconds{50});
  }
}

/// Returns the other processes that have an argument that begins with `prefix`.
std::vector<ProcessId> processes_with_argument(const std::string& prefix) {
  std::vector<ProcessId> found;
  std::error_code error;
  for (std::filesystem::directory_iterator entry{"/proc", error}, end; !error && entry != end;
       entry.increment(error)) {
    const auto pid = parse_integer<pid_t>(entry->path().filename().string());
    if (!pid || *pid == getpid()) continue;
    const auto process = ProcessId::of(*pid);
    const auto command = read_file(entry->path() / "cmdline");
    const auto matches = [&](std::string_view word) { return word.starts_with(prefix); };
    if (process && command && std::ranges::any_of(split(*command, '\0'), matches)) {
      found.push_back(*process);
    }
  }
  return found;
}

/// Kills the run's processes. With `is_patient` it first waits out each grace: the kernel has sent
/// SIGTERM already, and a second one would make chaosd exit before it has reverted its faults.
void end_processes_of(const RunRecord& run, const std::string& folder, bool is_patient) {
  for (const auto& process : run.processes) {
    if (!is_patient || !process.id.ends_within(process.grace)) process.id.kill();
  }
  // A simulated node that chaosd has restarted is in no record, so it is found by its arguments.
  // Between fork and exec it still has chaosd's arguments.
  for (const auto& mark : {"--process.file=" + folder + "/", "--pid-file=" + folder + "/crdb-"}) {
    if (run.command != "demo") break;
    for (const auto& process : processes_with_argument(mark)) process.kill();
  }
  const auto announcement = announcement_path(run.port);
  const auto announced = read_run_record(announcement);
  if (announced && announced->supervisor == run.supervisor) unlink(announcement.c_str());
  unlink((folder + kRunFile).c_str());
}

/// Removes the folder. The lock file goes last, because the next run may begin once it is gone.
void remove_with_lock(const std::string& folder) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry{folder, error}, end; !error && entry != end;
       entry.increment(error)) {
    std::error_code ignored;
    if (entry->path().filename() != "lock") std::filesystem::remove_all(entry->path(), ignored);
  }
  unlink((folder + "/lock").c_str());
  rmdir(folder.c_str());
}

}  // namespace

std::optional<RunRecord> run_in(const std::string& folder) {
  return read_run_record(folder + kRunFile);
}

Result<std::unique_ptr<StateFolder>> StateFolder::open(RunRecord run, bool is_temporary,
                                                       const Interrupt& interrupt) {
  const auto self = ProcessId::of(getpid());
  if (!self) return Error{ErrorCode::unavailable, "cannot read /proc, which must be mounted"};
  umask(0077);  // The children inherit this mask.
  auto lock = lock_when_free(run.folder, interrupt);
  if (!lock) return lock.error();
  std::error_code error;
  run.folder = std::filesystem::canonical(run.folder, error);
  if (error)
    return Error{ErrorCode::unavailable, "the state folder was removed: " + error.message()};
  if (const auto earlier = run_in(run.folder)) end_processes_of(*earlier, run.folder, true);
  run.supervisor = *self;
  std::unique_ptr<StateFolder> folder{
      new StateFolder(std::move(run), is_temporary, std::move(lock).value())};
  auto status = write_run_record(folder->run_.folder + kRunFile, folder->run_);
  if (status) status = folder->start_janitor();
  if (!status) return status.error();
  return folder;
}

StateFolder::StateFolder(RunRecord run, bool is_temporary, Descriptor lock)
    : run_(std::move(run)), is_temporary_(is_temporary), lock_(std::move(lock)) {}

StateFolder::~StateFolder() {
  clean_up(false);
  janitor_.kill();
  while (waitpid(-1, nullptr, WNOHANG) > 0) {
  }
}

Status StateFolder::note(const Child& child, pid_t pid) {
  std::erase_if(run_.processes,
                [&](const auto& one) { return one.name == child.name || !one.id.is_running(); });
  if (const auto id = ProcessId::of(pid)) {
    // Processes end in reverse order of starting, or chaosd could restart a node.
    run_.processes.insert(run_.processes.begin(), {child.name, *id, child.grace});
  }
  return write_run_record(run_.folder + kRunFile, run_);
}

Status StateFolder::announce() const {
  auto brief = run_;
  brief.processes.clear();
  return write_run_record(announcement_path(run_.port), brief);
}

Status StateFolder::start_janitor() {
  std::array<int, 2> ends{-1, -1};
  const pid_t pid = pipe2(ends.data(), O_CLOEXEC) == 0 ? fork() : -1;
  const Descriptor watched{ends[0]};
  lifeline_ = Descriptor{ends[1]};
  if (pid < 0) {
    return Error{ErrorCode::unavailable, std::string{"cannot fork: "} + std::strerror(errno)};
  }
  if (pid > 0) {
    janitor_ = ProcessId::of(pid).value_or(ProcessId{});
    return kDone;
  }
  // A signal sent to this program, by process group or by name, must not reach the janitor.
  setsid();
  prctl(PR_SET_NAME, "janitor");
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) std::signal(signal, SIG_IGN);
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) dup2(watched.get(), stream);
  lifeline_.reset();
  char nothing = 0;
  while (read(watched.get(), &nothing, 1) < 0 && errno == EINTR) {
  }
  run_ = run_in(run_.folder).value_or(run_);
  clean_up(true);
  _exit(0);
}

void StateFolder::clean_up(bool is_patient) const {
  end_processes_of(run_, run_.folder, is_patient);
  if (is_temporary_) remove_with_lock(run_.folder);
}

}  // namespace faultline::cli::launch
