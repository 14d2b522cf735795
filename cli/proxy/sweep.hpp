#pragma once

#include <cstdint>
#include <string>

#include "cli/client/interrupt.hpp"
#include "cli/proxy/attempt.hpp"

namespace faultline::cli::proxy {

/// What --each-commit is to do.
struct SweepOrder {
  Commands commands;
  FaultWords words;  ///< Only `match` and `reply`, already checked.
  std::int64_t tries_max = 200;
  std::string junit;  ///< A path; empty: no file is written.
};

/// Counts the command's commits, and then fails each twice. Prints each result, and returns the
/// exit code.
[[nodiscard]] int sweep(Proxy& proxy, const SweepOrder& order, const Interrupt& interrupt);

}  // namespace faultline::cli::proxy
