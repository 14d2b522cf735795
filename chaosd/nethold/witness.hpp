#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/descriptor.hpp"

namespace faultline::nethold {

/// Begins a connection to every port of every IP address, without waiting for it. `mark`: on its
/// packets, if not 0.
[[nodiscard]] std::vector<Descriptor> begin_connections(const std::vector<std::string>& addresses,
                                                        const std::vector<std::int64_t>& ports,
                                                        std::uint32_t mark = 0);

/// Sends an SSLRequest to a SQL port, as every PostgreSQL client may do, and measures how long the
/// answer takes. This opens no session.
class RoundTrip {
 public:
  using Clock = std::chrono::steady_clock;

  explicit RoundTrip(std::vector<Descriptor> connections);
  /// The time until the first answer. Empty: none in time, or a signal to end; then it may be
  /// called again.
  [[nodiscard]] std::optional<Clock::duration> await(std::chrono::milliseconds patience);
  /// The first answer. That of a SQL port is "S" if it offers TLS, and otherwise "N".
  [[nodiscard]] const std::string& answer() const { return answer_; }
  /// All connections ended without an answer.
  [[nodiscard]] bool failed() const { return questions_.empty(); }

 private:
  struct Question {
    Descriptor socket;
    std::optional<Clock::time_point> asked;
  };
  /// False: it ended.
  [[nodiscard]] bool go_on(Question& one);

  std::vector<Question> questions_;
  std::optional<Clock::duration> took_;
  std::string answer_;
};

}  // namespace faultline::nethold
