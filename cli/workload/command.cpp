#include "cli/workload/command.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <optional>
#include <utility>

#include "cli/launch/folders.hpp"
#include "cli/program/installation.hpp"
#include "cli/workload/keeper.hpp"
#include "cli/workload/secret_forms.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/printable.hpp"
#include "common/base/spawn.hpp"
#include "common/base/text.hpp"
#include "common/base/url_secrets.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

namespace faultline::cli::workload {

namespace {

Error cannot_start(const Command& command, int code) {
  const bool is_script = code == ENOEXEC || code == ENOENT;  // The file itself has been found.
  return {ErrorCode::unavailable,
          "cannot start " + command.argv.front() + ": " + std::strerror(code) +
              (is_script ? "; a script must begin with a line such as #!/bin/sh, without CR" : "")};
}

/// Starts the keeper process of one command (see keeper.hpp), and collects output and status.
class KeeperProcess {
 public:
  explicit KeeperProcess(const Command& command) : command_(command) {}

  [[nodiscard]] Status start(const std::string& program) {
    SpawnRequest request{
        .argv = ExecList{command_.argv},
        .environment = ExecList{environment_with(command_.variables, command_.not_inherited,
                                                 own_environment())},
        .file = program,
        .folder = command_.folder,
        .group = command_.uses_terminal ? SpawnRequest::Group::inherited
                                        : SpawnRequest::Group::own_group,
        .signal_when_orphaned = SIGKILL,
        .default_signals = all_signals(),
        .unblocks_signals = true,
        .has_input = command_.uses_terminal,
    };
    std::array<int, 2> ends{};
    if (pipe2(ends.data(), O_CLOEXEC) != 0) return cannot_start(command_, errno);
    output_ = Descriptor{ends[0]};
    const Descriptor their_output{ends[1]};
    fcntl(output_.get(), F_SETFL, O_NONBLOCK);
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
      return cannot_start(command_, errno);
    }
    socket_ = Descriptor{ends[0]};
    const Descriptor their_socket{ends[1]};
    sigset_t all{};
    sigset_t before{};
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    keeper_ = fork();
    if (keeper_ == 0) {
      become_keeper({request, their_output.get(), their_socket.get(), command_.grace,
                     command_.uses_terminal});
    }
    const int code = errno;
    pthread_sigmask(SIG_SETMASK, &before, nullptr);
    return keeper_ > 0 ? Status{kDone} : cannot_start(command_, code);
  }

  [[nodiscard]] Result<CommandEnd> await_end() {
    bool is_cancelled = false;
    while (true) {
      std::array<pollfd, 4> waits{{{socket_.get(), POLLIN, 0},
                                   {output_.get(), POLLIN, 0},
                                   {is_cancelled ? -1 : command_.cancel, POLLIN, 0},
                                   {by_ ? -1 : command_.finish, POLLIN, 0}}};
      ::poll(waits.data(), waits.size(), poll_ms(by_ ? give_up_at_ : command_.deadline));
      // The pause limits a flood of output to one read per millisecond, and so saves CPU.
      if (waits[1].revents != 0 && take_output()) ::poll(nullptr, 0, 1);
      if (waits[0].revents != 0 && !take_note()) break;
      const auto now = std::chrono::steady_clock::now();
      if (by_ && now > give_up_at_) break;
      if (waits[2].revents != 0) is_cancelled = true;
      if (waits[2].revents != 0 || (!by_ && now >= command_.deadline)) {
        note_end(is_cancelled ? CommandEnd::By::cancel : CommandEnd::By::deadline);
        shutdown(socket_.get(), SHUT_WR);
      } else if (!by_ && waits[3].revents != 0) {
        note_end(CommandEnd::By::finish);
        ::send(socket_.get(), "f", 1, MSG_NOSIGNAL);
      }
    }
    return conclude();
  }

 private:
  void note_end(CommandEnd::By by) {
    if (by_) return;
    constexpr std::chrono::seconds kKeeperMost{30};  // A running keeper needs 6 s at most.
    by_ = by;
    ended_at_ = std::chrono::steady_clock::now();
    give_up_at_ = ended_at_ + command_.grace + kKeeperMost;
  }

  bool take_output() {
    const auto size = read(output_.get(), buffer_.data(), buffer_.size());
    if (size == 0) output_.reset();
    if (size > 0) keep_end(text_, {buffer_.data(), static_cast<std::size_t>(size)});
    return size > 0;
  }

  /// Reads one status message from the keeper. Returns false if the keeper has ended.
  bool take_note() {
    CommandStatus note;
    if (recv(socket_.get(), &note, sizeof note, MSG_WAITALL) != ssize_t{sizeof note}) return false;
    if (note.kind == CommandStatus::Kind::started) group_ = note.value;
    if (note.kind == CommandStatus::Kind::cannot_start) failure_ = note.value;
    if (note.kind == CommandStatus::Kind::ended) {
      status_ = note.value;
      note_end(CommandEnd::By::itself);
    }
    return true;
  }

  Result<CommandEnd> conclude() {
    // Without a status or a failure, somebody has killed the keeper.
    if (!status_ && failure_ == 0 && group_ > 0) kill(-group_, SIGKILL);
    kill(keeper_, SIGKILL);
    waitpid(keeper_, nullptr, 0);
    constexpr int kReadsMost = 16;  // A pipe holds 1 MiB at most.
    for (int reads = 0; reads < kReadsMost && take_output();) ++reads;
    if (failure_ != 0) return cannot_start(command_, failure_);
    note_end(CommandEnd::By::itself);
    return CommandEnd{by_.value_or(CommandEnd::By::itself), status_.value_or(SIGKILL),
                      std::move(text_), ended_at_};
  }

  const Command& command_;
  Descriptor output_;
  Descriptor socket_;
  pid_t keeper_ = 0;
  pid_t group_ = 0;
  int failure_ = 0;
  std::optional<int> status_;
  std::optional<CommandEnd::By> by_;
  SteadyTime ended_at_;
  SteadyTime give_up_at_;
  std::string text_;
  std::vector<char> buffer_ = std::vector<char>(64U << 10U);
};

constexpr std::size_t kOutputKeptBytes = 16U << 10U;
constexpr std::size_t kOutputShownBytes = 4'000;
constexpr std::size_t kOutputShownLines = 40;

/// Removes escape sequences such as colours, and turns a lone CR into a newline, a tab into spaces.
std::string as_plain_lines(std::string_view text) {
  std::string plain;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text.substr(at, 2) == "\x1b[") {
      at = std::min(text.find_first_not_of("0123456789;:?", at + 2), text.size());
    } else if (text[at] == '\t') {
      plain += "    ";
    } else if (text.substr(at, 2) != "\r\n") {
      plain += text[at] == '\r' ? '\n' : text[at];
    }
  }
  return plain;
}

}  // namespace

std::string search_path() {
  return launch::own_variable("PATH").value_or("/usr/bin:/bin") + ":" +
         (Installation::of_this_program().prefix() / "bin").string();
}

Result<std::string> find_program(const std::string& name, const std::string& folder) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  const auto beside = fs::absolute(fs::path{folder} / name, ignored);
  const bool is_beside = fs::is_regular_file(beside, ignored);
  if (name.contains("/")) {
    if (is_runnable_file(beside)) return beside.string();
    const std::string shown = beside.lexically_normal();
    return Error{ErrorCode::invalid,
                 is_beside ? shown + " is not executable; use chmod +x"
                 : folder.empty()
                     ? "there is no program " + shown
                     : "there is no program " + shown +
                           "; a relative path begins at the scenario's folder, and each "
                           "argument is an entry of the list"};
  }
  const std::string places = search_path();
  for (const auto place : split(places, ':')) {
    const auto file = fs::absolute(fs::path{place} / name, ignored);
    if (!place.empty() && is_runnable_file(file)) return file.string();
  }
  const std::string advice = is_beside ? "; write ./" + name
                             : name.contains(" ") && !folder.empty()
                                 ? "; make each argument an entry of the list"
                                 : "";
  return Error{ErrorCode::invalid, "there is no program \"" + name + "\" in PATH" + advice};
}

Result<CommandEnd> run_command(const Command& command) {
  const auto program = find_program(command.argv.front(), command.folder);
  if (!program) return program.error();
  KeeperProcess kept{command};
  if (auto started = kept.start(*program); !started) return started.error();
  return kept.await_end();
}

void keep_end(std::string& kept, std::string_view more) {
  kept += more.substr(more.size() - std::min(more.size(), kOutputKeptBytes));
  if (kept.size() > kOutputKeptBytes) kept.erase(0, kept.size() - kOutputKeptBytes);
}

std::string shown_output(std::string_view kept, const std::vector<std::string>& secrets) {
  // Far more is kept than shown, because a password that is cut in two would not be recognised.
  std::string plain = without_forms_of(secrets, as_plain_lines(kept));
  plain.erase(plain.find_last_not_of("\n ") + 1);
  const auto lines = split(plain, '\n');
  std::string shown;
  for (auto at = lines.size() - std::min(lines.size(), kOutputShownLines); at < lines.size();
       ++at) {
    add_item(shown, "\n", printable(without_secrets(lines[at])));
  }
  if (shown.size() <= kOutputShownBytes) return shown;
  auto begin = shown.size() - kOutputShownBytes;
  while ((static_cast<unsigned char>(shown[begin]) & 0xC0U) == 0x80U) ++begin;  // Mid-character.
  return "…" + shown.substr(begin);
}

}  // namespace faultline::cli::workload
