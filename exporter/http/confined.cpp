#include "exporter/http/confined.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <new>

#include <fcntl.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base/clock.hpp"
#include "common/base/files.hpp"
#include "common/base/spawn.hpp"
#include "common/base/text.hpp"

namespace faultline::stream {

namespace {

constexpr std::chrono::minutes kTimeMax{10};

// The exit codes of the child. After an error, its output ends with a 0 byte and the message.
constexpr int kNoMemory = 100;
constexpr int kCannotRun = 101;
constexpr int kFirstError = 102;  ///< The ErrorCode is added to it.

bool limit_memory(std::size_t more) {
  const auto sizes = read_file("/proc/self/statm");
  const auto pages = sizes ? parse_integer(sizes->substr(0, sizes->find(' '))) : std::nullopt;
  const rlim_t most = static_cast<rlim_t>(pages.value_or(0) * ::getpagesize()) + more;
  const rlimit limit{most, most};
  return pages && ::setrlimit(RLIMIT_AS, &limit) == 0;
}

Result<std::string> read_output(const Descriptor& pipe, std::size_t bytes_max,
                                const std::function<bool()>& is_abandoned) {
  const auto deadline = std::chrono::steady_clock::now() + kTimeMax;
  std::string output;
  output.reserve(bytes_max);  // Unused pages take no memory, but growing would take it twice.
  std::array<char, 64U << 10U> piece{};
  while (!is_abandoned() && std::chrono::steady_clock::now() < deadline) {
    pollfd wait{pipe.get(), POLLIN, 0};
    const auto got =
        ::poll(&wait, 1, 100) > 0 ? ::read(pipe.get(), piece.data(), piece.size()) : -1;
    if (got == 0) return output;
    if (got < 0) continue;
    if (output.size() + static_cast<std::size_t>(got) > bytes_max)
      return Error{ErrorCode::too_large, ""};
    output.append(piece.data(), static_cast<std::size_t>(got));
  }
  return Error{ErrorCode::unavailable, "the evaluation takes too long"};
}

}  // namespace

void work_confined(std::size_t memory_max, const ConfinedWork& work) noexcept {
  std::set_new_handler([] { std::_Exit(kNoMemory); });
  if (!limit_memory(memory_max)) std::_Exit(kCannotRun);
  const Descriptor output{STDOUT_FILENO};
  const auto write = [&](std::string_view bytes) {
    if (!write_all(output, bytes)) std::_Exit(kCannotRun);
  };
  const auto done = work(write);
  if (!done) write('\0' + done.error().message);
  std::_Exit(done ? 0 : kFirstError + static_cast<int>(done.error().code));
}

Result<std::string> run_confined(std::vector<std::string> arguments, const Descriptor& input,
                                 std::size_t output_max,
                                 const std::function<bool()>& is_abandoned) {
  const Error cannot_run{ErrorCode::unavailable, "cannot run a process for the evaluation"};
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return cannot_run;
  const Descriptor pipe{ends[0]};
  const pid_t child = spawn_program({.argv = ExecList{std::move(arguments)},
                                     .file = "/proc/self/exe",
                                     .signal_when_orphaned = SIGKILL,
                                     .input = input.get(),
                                     .output = ends[1],
                                     .closes_other_files = true})
                          .pid;
  ::close(ends[1]);
  if (child == 0) return cannot_run;
  auto output = read_output(pipe, output_max, is_abandoned);
  if (!output) ::kill(child, SIGKILL);
  int status = -1;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) continue;
  if (!output || status == 0) return output;
  const int code = WIFEXITED(status) ? WEXITSTATUS(status) : kCannotRun;
  if (code == kNoMemory) return Error{ErrorCode::too_large, ""};
  if (code < kFirstError) return cannot_run;
  return Error{static_cast<ErrorCode>(code - kFirstError), output->substr(output->rfind('\0') + 1)};
}

}  // namespace faultline::stream
