#pragma once

#include <array>
#include <atomic>
#include <csignal>

#include "common/base/clock.hpp"

namespace faultline::cli {

/// The first process of a container gets no signal for which it has no handler.
void end_on_signals_as_process_one();

/// Returns whether a signal has asked the program to end while an Interrupt lived.
[[nodiscard]] bool was_interrupted();

/// While one of these lives, Ctrl-C, SIGTERM, SIGHUP, and output that cannot be written do not end
/// the program but are remembered, so that it can restore the terminal or revert a fault first. One
/// at a time.
class Interrupt {
 public:
  Interrupt();
  ~Interrupt();
  Interrupt(const Interrupt&) = delete;
  Interrupt& operator=(const Interrupt&) = delete;

  [[nodiscard]] bool seen() const;
  /// Returns a descriptor that is readable once a signal has come.
  [[nodiscard]] int descriptor() const;
  /// Whether the user has asked a second time, also across `reset`.
  [[nodiscard]] bool is_repeated() const;
  /// Forgets what was seen: the next Ctrl-C counts again. That no one reads the output does not.
  void reset();
  /// Waits so long, or until a signal comes.
  void wait(milliseconds duration) const;
  /// Waits until stdin has something to read; false: a signal came first.
  [[nodiscard]] bool wait_for_input() const;

 private:
  static constexpr std::array kSignals{SIGINT, SIGTERM, SIGHUP, SIGPIPE};
  std::array<struct sigaction, kSignals.size()> before_{};
  std::atomic<bool> needs_output_{true};
};

}  // namespace faultline::cli
