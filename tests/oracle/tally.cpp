#include "tests/oracle/tally.hpp"

#include <cstdio>

#include <gtest/gtest.h>

#include "tests/oracle/answers_agree.hpp"
#include "tests/oracle/blame_check.hpp"
#include "tests/oracle/on_call.hpp"
#include "tests/oracle/play.hpp"
#include "tests/oracle/seeds.hpp"

namespace faultline::oracle {
namespace {

constexpr auto kPlayed = "histories";
constexpr auto kRefused = "histories with a needless refusal";

}  // namespace

void check_refusals(Counts& counts) {
  EXPECT_LE(counts[kRefused] * 1000, counts[kPlayed]) << counts[kRefused] << " " << kRefused;
}

void play_and_report(const History& history, Counts& counts) {
  const auto findings = play(history);
  for (const auto& [what, count] : findings.counts) counts[what] += count;
  if (number_from("FAULTLINE_ORACLE_ANSWERS", 0) > 0) {
    const auto name = describe(history);
    for (const auto& answer : findings.answers)
      std::printf("%s: %s\n", name.substr(0, name.find('\n')).c_str(), answer.c_str());
  }
  ++counts[kPlayed];
  if (findings.broken.empty()) return;
  auto text = describe(history);
  for (const auto& line : findings.broken) text += line + "\n";
  // The last line is the course of the history.
  if (findings.refusals + 1 == findings.broken.size()) {
    ++counts[kRefused];
    std::printf("%s", text.c_str());
    return;
  }
  ADD_FAILURE() << text << "again: FAULTLINE_ORACLE_SEED=" << history.seed
                << " FAULTLINE_ORACLE_HISTORIES=1";
}

History with_advice(History history) {
  const auto every = number_from("FAULTLINE_ORACLE_ADVICE_EVERY", 7);
  history.follows_advice = every > 0 && history.seed % every == 0;
  return history;
}

void print_counts(Counts& counts) {
  for (const auto* what :
       {kWrongYeses, kHarmfulSteps, kNeverWhole, kBlamedWithoutStep, kContradictions, kRefused})
    counts[what] += 0;
  for (const auto& [what, count] : counts) std::printf("%7d %s\n", count, what.c_str());
}

void play_histories_of(std::uint64_t seed, Counts& counts) {
  const auto check = [&](const History& history) { play_and_report(with_advice(history), counts); };
  check(make_history(seed));
  if (seed % 5 == 0) check(make_loaded_history(seed));
  if (seed % 10 == 0) check(make_sly_history(seed));
  if (seed % 20 == 2) check(make_busy_history(seed));
  if (seed % 10 == 1) check(make_history_of_two_operators(seed));
}

}  // namespace faultline::oracle
