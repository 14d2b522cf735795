#pragma once

#include <sys/types.h>

#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/result.hpp"

namespace faultline::chaos::systemd {

/// Returns the text of chaosd/systemd/machine.sh.
[[nodiscard]] std::string_view machine_script();

/// Holds the lines "name=value" with which a machine has answered. A name may repeat.
struct Reply {
  std::vector<std::pair<std::string, std::string>> lines;

  /// Reads the lines of `text`, and skips those without an equals sign.
  [[nodiscard]] static Reply of(std::string_view text);
  [[nodiscard]] std::vector<std::string> all(std::string_view name) const;
  /// Returns the first value of that name, or "".
  [[nodiscard]] std::string operator[](std::string_view name) const;
  /// Returns that value as a number, or 0.
  [[nodiscard]] std::int64_t number(std::string_view name) const;
};

/// The one connection to a machine: a root shell that has read machine_script(). It is opened when
/// it is needed, and again after it is lost. Any thread may call it, and the calls take turns.
class Shell {
 public:
  /// `destination` is what `ssh` takes. An empty one means this machine.
  explicit Shell(std::string destination) : destination_(std::move(destination)) {}
  ~Shell() { close(); }
  Shell(const Shell&) = delete;
  Shell& operator=(const Shell&) = delete;

  /// Runs a function of the script. Each word arrives as one argument, whatever it contains. Fails
  /// with `unavailable` and what is missing, or with `timeout`. The call may then still run, but no
  /// other is sent until it has, or until the connection is given up.
  [[nodiscard]] Result<Reply> call(const std::vector<std::string>& words, Deadline deadline);
  /// Lets the next call connect at once, because the user may have removed an obstacle.
  void forget_failure();

 private:
  [[nodiscard]] Status open();
  void close();
  [[nodiscard]] Status send(std::string_view text);
  [[nodiscard]] Result<Reply> receive(Deadline deadline);
  /// Closes the connection, and returns why it was lost.
  Error lose(const std::string& why);

  const std::string destination_;
  std::timed_mutex mutex_;
  Descriptor socket_;
  pid_t child_ = 0;
  std::string received_;
  std::int64_t calls_ = 0;                   ///< Sent on this connection, after the greeting.
  std::optional<SteadyTime> awaited_since_;  ///< Empty if the last call has been answered.
  std::optional<Error> failure_;             ///< Of the last attempt to connect.
  SteadyTime retry_at_{};
};

/// Returns the command that opens a root shell on `destination`. Pure.
[[nodiscard]] std::vector<std::string> shell_command(const std::string& destination);

/// Turns what `ssh` or `sudo` has printed before it ended into a sentence with a remedy. Pure.
[[nodiscard]] std::string explain_refusal(const std::string& destination, std::string_view printed);

}  // namespace faultline::chaos::systemd
