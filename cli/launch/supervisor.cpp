#include "cli/launch/supervisor.hpp"

#include <sys/prctl.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <utility>

#include "cli/view/words.hpp"
#include "common/base/files.hpp"
#include "common/base/printable.hpp"
#include "common/base/url_secrets.hpp"

namespace faultline::cli::launch {

namespace {

constexpr std::chrono::seconds kStartPatience{60};
constexpr milliseconds kWhileWaiting{20};
constexpr milliseconds kWhileRunning{250};

SteadyTime steady_now() { return std::chrono::steady_clock::now(); }

}  // namespace

Result<std::unique_ptr<Supervisor>> Supervisor::open(RunRecord run, bool is_temporary) {
  std::unique_ptr<Supervisor> supervisor{new Supervisor};
  std::signal(SIGCHLD, SIG_DFL);
  // Adopt the nodes that chaosd starts, because a container may have no init to reap them.
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  auto folder = StateFolder::open(std::move(run), is_temporary, supervisor->interrupt_);
  if (!folder) return folder.error();
  supervisor->folder_ = std::move(folder).value();
  return supervisor;
}

Status Supervisor::start(Child child) {
  std::erase_if(children_, [&](const Running& one) { return one.child.name == child.name; });
  return launch(children_.emplace_back(Running{std::move(child)}));
}

Status Supervisor::run(Child command) {
  const std::string name = command.name;
  auto status = start(std::move(command));
  if (status) status = await(name, [&] { return find(name)->pid == 0; });
  if (status && find(name)->status != 0) status = ended(*find(name));
  stop(name);
  return status;
}

Status Supervisor::await(const std::string& name, const std::function<bool()>& is_ready) {
  const auto deadline = steady_now() + kStartPatience;
  while (!interrupt_.seen()) {
    const bool is_late = steady_now() > deadline;
    reap();
    if (is_ready()) return kDone;
    const auto gone = std::ranges::find(children_, 0, &Running::pid);
    if (gone != children_.end()) return ended(*gone);
    if (is_late) {
      return Error{ErrorCode::timeout, name + " was not ready within " +
                                           duration_text(kStartPatience) + last_words(name)};
    }
    interrupt_.wait(kWhileWaiting);
  }
  return Error{ErrorCode::unavailable, "interrupted"};
}

void Supervisor::stop(const std::string& name) {
  const Running* one = find(name);
  if (one == nullptr) return;
  if (const auto id = one->pid == 0 ? std::nullopt : ProcessId::of(one->pid)) {
    const auto deadline = steady_now() + one->child.grace;
    (void)id->send(SIGCONT);
    (void)id->send(SIGTERM);
    while (id->is_running() && !interrupt_.seen() && steady_now() < deadline) {
      interrupt_.wait(kWhileWaiting);
    }
    id->kill();
  }
  std::erase_if(children_, [&](const Running& each) { return each.child.name == name; });
}

void Supervisor::announce() {
  if (const auto announced = folder_->announce(); !announced) {
    tell("other commands will need --exporter and --chaosd: " + announced.error().message);
  }
}

bool Supervisor::supervise(const std::function<bool()>& is_done, Deadline deadline) {
  while (!interrupt_.seen() && steady_now() < deadline) {
    reap();
    restart_ended();
    if (is_done()) return true;
    interrupt_.wait(kWhileRunning);
  }
  return false;
}

void Supervisor::tell(const std::string& sentence) const {
  std::fprintf(stderr, "faultline %s: %s\n", folder_->run().command.c_str(),
               printable(without_secrets(sentence)).c_str());
}

Status Supervisor::launch(Running& one) {
  one.started_at = steady_now();
  const auto pid = spawn(one.child, folder_->file(one.child.name + ".log"));
  if (!pid) return pid.error();
  one.pid = *pid;
  return folder_->note(one.child, *pid);
}

void Supervisor::reap() {
  int status = 0;
  for (pid_t pid = 0; (pid = waitpid(-1, &status, WNOHANG)) > 0;) {
    const auto one = std::ranges::find(children_, pid, &Running::pid);
    if (one == children_.end()) continue;
    one->pid = 0;
    one->status = status;
  }
}

void Supervisor::restart_ended() {
  for (auto& one : children_) {
    if (one.pid != 0 || !one.child.is_restarted) continue;
    std::string why;
    if (!one.restart_at) {
      why = ended(one).message;
    } else if (steady_now() >= *one.restart_at) {
      one.restart_at.reset();
      const auto launched = launch(one);
      if (one.pid != 0) tell(one.child.name + " is running again, pid " + std::to_string(one.pid));
      if (one.pid == 0) why = launched.error().message;
    }
    if (why.empty()) continue;
    const auto ran_for = std::chrono::floor<milliseconds>(steady_now() - one.started_at);
    one.pause = pause_before_restart(one.pause, ran_for);
    one.restart_at = steady_now() + one.pause;
    tell(why + "; starting it again in " + duration_text(one.pause));
  }
}

std::string Supervisor::last_words(const std::string& name) const {
  constexpr std::size_t kLineMost = 400;
  const auto log = read_file(folder_->file(name + ".log"));
  const auto last = log ? log->find_last_not_of('\n') : std::string::npos;
  if (last == std::string::npos) return "";
  const auto first = log->rfind('\n', last) + 1;
  return ": " + log->substr(first, std::min(last + 1 - first, kLineMost));
}

Error Supervisor::ended(const Running& one) const {
  const auto& name = one.child.name;
  const bool has_explained = WIFEXITED(one.status) && one.status != 0;
  return {ErrorCode::upstream,
          name + " " + end_in_words(one.status) + (has_explained ? last_words(name) : "")};
}

Supervisor::Running* Supervisor::find(const std::string& name) {
  const auto found =
      std::ranges::find_if(children_, [&](const Running& one) { return one.child.name == name; });
  return found == children_.end() ? nullptr : &*found;
}

milliseconds pause_before_restart(milliseconds last_pause, milliseconds ran_for) {
  constexpr milliseconds kLeast{1000};
  constexpr milliseconds kMost{30'000};
  return ran_for >= std::chrono::seconds{10} ? kLeast : std::clamp(2 * last_pause, kLeast, kMost);
}

}  // namespace faultline::cli::launch
