#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>

#include "simulator/sql/ast.hpp"
#include "simulator/sql/catalog.hpp"

namespace faultline::sim::pgwire {

/// Simulates the throttling of a node without a licence (pkg/server/license/enforcer.go). Once the
/// grace period is over, it refuses a statement while more than five client transactions are open,
/// including the statement's own. Any thread may call it.
class Throttle {
 public:
  static constexpr std::int64_t kOpenMax = 5;

  /// Counts as an open transaction while it lives. The throttle outlives it.
  class Open {
   public:
    explicit Open(Throttle& throttle) : throttle_(throttle) { ++throttle_.open_; }
    ~Open() { --throttle_.open_; }
    Open(const Open&) = delete;
    Open& operator=(const Open&) = delete;

   private:
    Throttle& throttle_;
  };

  explicit Throttle(std::chrono::steady_clock::time_point grace_ends) : grace_ends_(grace_ends) {}

  /// Returns the error with which the statement is refused, or nothing if it may run.
  [[nodiscard]] std::optional<sql::SqlError> refuse(const sql::Statement& statement) const;

 private:
  const std::chrono::steady_clock::time_point grace_ends_;
  std::atomic<std::int64_t> open_{0};
};

}  // namespace faultline::sim::pgwire
