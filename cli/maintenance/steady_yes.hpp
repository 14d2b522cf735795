#pragma once

#include <optional>
#include <string>

#include "cli/maintenance/stop_answer.hpp"
#include "common/base/clock.hpp"

namespace faultline::cli {

/// The course of `can-i --wait`: it is over when the answer has been yes for `stable`, or at the
/// limit. Has no clock of its own.
class SteadyYes {
 public:
  SteadyYes(milliseconds limit, milliseconds stable, SteadyTime now)
      : limit_(limit), stable_(stable), began_(now) {}

  /// Takes the answer to a question of that time. Returns a line for people; empty: nothing new.
  std::string hear(CanIAnswer answer, SteadyTime asked, SteadyTime now);
  [[nodiscard]] bool is_over() const { return is_over_; }
  /// Once it is over. A yes that has not held for long enough is unknown.
  [[nodiscard]] const CanIAnswer& answer() const { return *answer_; }

  /// Whether a yes to a question of this time ends the wait.
  [[nodiscard]] bool is_decisive(SteadyTime asked) const;
  /// How long a question of this time may wait for evidence.
  [[nodiscard]] milliseconds patience(SteadyTime now) const;
  /// Until the next question.
  [[nodiscard]] milliseconds pause(SteadyTime now) const;

 private:
  [[nodiscard]] milliseconds waited(SteadyTime now) const;
  void end_at_limit(SteadyTime asked);

  milliseconds limit_;
  milliseconds stable_;
  SteadyTime began_;
  std::optional<CanIAnswer> answer_;
  std::optional<SteadyTime> yes_since_;
  std::string said_;
  SteadyTime said_at_ = {};
  bool is_over_ = false;
};

}  // namespace faultline::cli
