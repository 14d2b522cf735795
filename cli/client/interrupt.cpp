#include "cli/client/interrupt.hpp"

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <cstdint>

#include "common/base/standard_output.hpp"

namespace faultline::cli {

namespace {

/// A signal handler can reach nothing else. Readable once a signal has come.
int signalled = -1;
std::atomic<int> requests{0};

void remember(int number) {
  if (number != SIGPIPE) ++requests;
  const std::uint64_t one = 1;
  [[maybe_unused]] const auto written = write(signalled, &one, sizeof one);
}

bool is_readable(int descriptor, int timeout_ms) {
  pollfd one{descriptor, POLLIN, 0};
  return ::poll(&one, 1, timeout_ms) > 0;
}

}  // namespace

void end_on_signals_as_process_one() {
  if (getpid() != 1) return;
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
    if (!is_signal_ignored(number)) std::signal(number, [](int got) { _exit(128 + got); });
  }
}

bool was_interrupted() { return requests > 0; }

Interrupt::Interrupt() {
  requests = 0;
  signalled = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
  struct sigaction remembering {};
  remembering.sa_handler = remember;
  remembering.sa_flags = SA_RESTART;
  for (std::size_t i = 0; i < kSignals.size(); ++i) {
    const bool is_under_nohup = kSignals.at(i) == SIGHUP && is_signal_ignored(SIGHUP);
    sigaction(kSignals.at(i), is_under_nohup ? nullptr : &remembering, &before_.at(i));
  }
}

Interrupt::~Interrupt() {
  for (std::size_t i = 0; i < kSignals.size(); ++i) {
    sigaction(kSignals.at(i), &before_.at(i), nullptr);
  }
  close(signalled);
}

bool Interrupt::seen() const {
  return is_readable(signalled, 0) || (needs_output_ && has_output_failed());
}

int Interrupt::descriptor() const { return signalled; }

bool Interrupt::is_repeated() const { return requests > 1; }

void Interrupt::reset() {
  std::signal(SIGPIPE, SIG_IGN);
  needs_output_ = false;
  std::uint64_t count = 0;
  [[maybe_unused]] const auto taken = read(signalled, &count, sizeof count);
}

void Interrupt::wait(milliseconds duration) const {
  is_readable(signalled, static_cast<int>(duration.count()));
}

bool Interrupt::wait_for_input() const {
  std::array<pollfd, 2> both{{{STDIN_FILENO, POLLIN, 0}, {signalled, POLLIN, 0}}};
  while (::poll(both.data(), both.size(), -1) < 0 && errno == EINTR) {
  }
  return !seen();
}

}  // namespace faultline::cli
