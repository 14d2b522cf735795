#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "tests/oracle/history.hpp"

namespace faultline::oracle {

/// How often each kind of event and answer occurred in the histories of one test.
using Counts = std::map<std::string, int>;

/// Fails the test if the history breaks an invariant. A needless refusal is only counted.
void play_and_report(const History& history, Counts& counts);

/// Plays each general kind of history that belongs to this seed.
void play_histories_of(std::uint64_t seed, Counts& counts);

/// Following the advice takes longer than most histories, so by default only some seeds do it.
[[nodiscard]] History with_advice(History history);

/// Needless refusals fail the test only above 1 in 1,000 histories.
void check_refusals(Counts& counts);

/// Also prints the counts that must be zero.
void print_counts(Counts& counts);

}  // namespace faultline::oracle
