#include "common/base/standard_output.hpp"

#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

namespace faultline {

namespace {

/// The errno of a failed write to stdout. stdio remembers only that a write failed, not why.
std::atomic<int> output_errno{0};

}  // namespace

void reserve_standard_streams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(stream, F_GETFD) >= 0) continue;
    static_cast<void>(::open("/dev/null", stream == STDIN_FILENO ? O_WRONLY : O_RDONLY));
  }
}

void print_out(std::string_view text) {
  const bool is_taken = std::fwrite(text.data(), 1, text.size(), stdout) == text.size();
  if (!is_taken || std::fflush(stdout) != 0) output_errno = errno;
}

bool has_output_failed() { return output_errno != 0; }

bool is_output_gone() {
  pollfd output{STDOUT_FILENO, 0, 0};
  if (::poll(&output, 1, 0) > 0 && output.revents == POLLERR) output_errno = EPIPE;
  return has_output_failed();
}

int finish_output(int code, int code_if_failed) {
  print_out("");
  if (!has_output_failed() && std::ferror(stdout) == 0) return code;
  if (output_errno != EPIPE) {
    std::fprintf(stderr, "%s: cannot write to standard output: %s\n", program_invocation_short_name,
                 std::strerror(has_output_failed() ? output_errno.load() : EIO));
    return code_if_failed;
  }
  if (code != 0) return code;
  std::signal(SIGPIPE, SIG_DFL);
  std::raise(SIGPIPE);
  return 128 + SIGPIPE;  // The signal is blocked, or this is process 1.
}

bool is_signal_ignored(int signal) {
  struct sigaction action {};
  return ::sigaction(signal, nullptr, &action) == 0 && action.sa_handler == SIG_IGN;
}

}  // namespace faultline
