#include "common/base/standard_output.hpp"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include "common/base/io_queue.hpp"

namespace faultline {

namespace {

/// The errno of a failed write to stdout.
std::atomic<int> output_errno{0};
std::atomic<std::int64_t> dropped_lines{0};

/// The queues are never destroyed, because their threads may hang in a write when the program ends.
IoQueue& queue_of(int stream) {
  static auto* const kOutput = new IoQueue{16U << 20U};
  static auto* const kErrors = new IoQueue{256U << 10U};
  return stream == STDOUT_FILENO ? *kOutput : *kErrors;
}

Status note_unwritten(int stream, std::string_view text, int reason) {
  if (stream == STDOUT_FILENO) output_errno = reason;
  if (stream == STDERR_FILENO) dropped_lines += std::ranges::count(text, '\n');
  return kDone;
}

bool is_writable(int stream, int timeout_ms) {
  pollfd wait{stream, POLLOUT, 0};
  return ::poll(&wait, 1, timeout_ms) != 0;
}

Status write_stream(int stream, std::string_view text) {
  while (!text.empty()) {
    const auto written = ::write(stream, text.data(), text.size());
    if (written >= 0) text.remove_prefix(static_cast<std::size_t>(written));
    if (written >= 0 || errno == EINTR) continue;
    if (errno != EAGAIN) return note_unwritten(stream, text, errno);
    is_writable(stream, -1);  // Another program has made the stream non-blocking.
  }
  return kDone;
}

/// A stream that has room is waited for briefly. That keeps stdout and stderr in order, and writes
/// the last line before a crash.
void write_queued(int stream, std::string_view text) {
  constexpr std::size_t kJobBytes = 256;
  const bool has_room = is_writable(stream, 0);
  auto pending = queue_of(stream).post(
      [stream, copy = std::string{text}] { return write_stream(stream, copy); },
      text.size() + kJobBytes);
  if (!pending.result.valid()) (void)note_unwritten(stream, text, ENOBUFS);
  if (has_room) (void)pending.await(kIoWaitOfRevert);
}

ssize_t write_stderr(void* /*cookie*/, const char* bytes, std::size_t size) {
  write_queued(STDERR_FILENO, {bytes, size});
  return static_cast<ssize_t>(size);
}

void drain_streams() {
  for (const int stream : {STDOUT_FILENO, STDERR_FILENO}) queue_of(stream).drain(kIoWaitOfAnswer);
}

}  // namespace

void reserve_standard_streams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(stream, F_GETFD) >= 0) continue;
    static_cast<void>(::open("/dev/null", stream == STDIN_FILENO ? O_WRONLY : O_RDONLY));
  }
  stderr = ::fopencookie(nullptr, "w", {nullptr, write_stderr, nullptr, nullptr});
  std::setvbuf(stderr, nullptr, _IONBF, 0);
  std::atexit(drain_streams);
  std::at_quick_exit(drain_streams);
}

std::int64_t dropped_log_lines() { return dropped_lines; }

void print_out(std::string_view text) { write_queued(STDOUT_FILENO, text); }

void await_output() {
  while (!queue_of(STDOUT_FILENO).drain(kIoWaitMax)) continue;
}

bool has_output_failed() { return output_errno != 0; }

bool is_output_gone() {
  pollfd output{STDOUT_FILENO, 0, 0};
  if (::poll(&output, 1, 0) > 0 && output.revents == POLLERR) output_errno = EPIPE;
  return has_output_failed();
}

int finish_output(int code, int code_if_failed, bool waits_for_reader) {
  if (waits_for_reader) await_output();
  if (!has_output_failed()) return code;
  if (output_errno != EPIPE) {
    std::fprintf(stderr, "%s: cannot write to standard output: %s\n", program_invocation_short_name,
                 std::strerror(output_errno));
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
