#pragma once

#include <cstdint>
#include <string>

#include "cli/client/interrupt.hpp"
#include "cli/proxy/attempt.hpp"

namespace faultline::cli::proxy {

/// What --each-commit is to do.
struct SweepOrder {
  Commands commands;
  FaultWords words;  ///< Already checked: `match`, `exclude` and `reply`, or those of `only_kind`.
  std::int64_t tries_max = 2'000;
  std::string junit;             ///< A path; empty: no file is written.
  std::int64_t occurrences = 2;  ///< How many of the transactions with the same statements.
  bool requires_retry = false;
  std::uint16_t port = 0;  ///< The proxy's, if the user has chosen it.
  bool shows_each_try = false;
  std::string only_kind;  ///< Unless it is empty, a fault of this kind is the only try.
};

/// Runs the command twice to find its transactions, and then once for each way in which one of them
/// can fail. Prints the results, and returns the exit code.
[[nodiscard]] int sweep(Proxy& proxy, const SweepOrder& order, const Interrupt& interrupt);

}  // namespace faultline::cli::proxy
