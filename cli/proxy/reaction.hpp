#pragma once

#include <cstdint>
#include <vector>

#include "common/pgwire/transaction.hpp"

namespace faultline::cli::proxy {

/// The transactions of one run, in the order in which they have ended.
using Log = std::vector<pg::Transaction>;

/// What an application has done about the transaction that was hit.
enum class Reaction : std::uint8_t { retried, gave_up, went_on, went_on_without_write };

/// Compares a run that was hit with two runs without faults. The application has retried if it sent
/// all writes of the transaction again, and if those were not just its next piece of work. Pure.
[[nodiscard]] Reaction reaction_in(const Log& run, int exit_code, const Log& first,
                                   const Log& second);

[[nodiscard]] const char* in_words(Reaction reaction);

}  // namespace faultline::cli::proxy
