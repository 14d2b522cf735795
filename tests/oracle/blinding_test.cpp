// Knowing less never gives a better answer: the exporter loses a part of what it reads, or the
// judge a part of its recording, while the cluster is in trouble.

#include <algorithm>
#include <cstdio>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "judge/recorded.hpp"
#include "tests/oracle/asking.hpp"
#include "tests/oracle/dice.hpp"
#include "tests/oracle/run_checks.hpp"
#include "tests/oracle/seeds.hpp"

namespace faultline::oracle {
namespace {

constexpr std::uint64_t kUsualBlindings = 140;

History blinded_history(std::uint64_t seed) {
  Dice dice{seed ^ 0xb11dU};
  auto history = make_history(seed);
  if (history.expect) history = dice.one_in(2) ? make_cut_history(seed) : make_loaded_history(seed);
  // Each pair of a source and a way to lose it has its turn.
  const auto sources = kNames<BlindSource>.size();
  auto& blind = history.blindness.emplace();
  blind.source = static_cast<BlindSource>(seed % sources);
  blind.spot = static_cast<BlindSpot>(seed / sources % kNames<BlindSpot>.size());
  // Both status tables show one record, so its stores cannot age alone.
  if (blind.spot == BlindSpot::with_old_node && blind.source == BlindSource::store_status)
    blind.source = BlindSource::metrics;
  const auto& trouble = history.happenings.front();
  blind.from =
      dice.one_in(3) ? milliseconds{0} : std::max(history.step, trouble.at - dice.seconds(0, 2));
  blind.node = trouble.host != 0 && dice.one_in(2) ? trouble.host : dice.between(1, history.hosts);
  blind.position = static_cast<std::size_t>(dice.between(0, 999));
  return history;
}

TEST(Blinded, NoUnsafeStopGetsAYes) {
  const auto first = number_from("FAULTLINE_ORACLE_SEED", 1);
  const auto count = number_from("FAULTLINE_ORACLE_BLINDINGS", kUsualBlindings);
  Findings findings;
  for (auto seed = first; seed < first + count; ++seed) {
    const auto history = blinded_history(seed);
    Stage stage{history};
    std::vector<Asking> askings;
    askings.reserve(history.questions.size());
    for (const auto& question : history.questions) askings.emplace_back(history, question, stage);
    while (!std::ranges::all_of(askings, &Asking::is_over)) {
      stage.advance();
      for (auto& each : askings) each.ask();
      stage.observe();
      for (auto& each : askings) each.listen(findings);
    }
    if (!findings.broken.empty()) ADD_FAILURE() << describe(history) << findings.broken.front();
    findings.broken.clear();
  }
  for (const auto& [what, times] : findings.counts) std::printf("%7d %s\n", times, what.c_str());
  if (count < kUsualBlindings) return;
  for (const auto* what : {"unsafe", "unsafe beside a cut", "can-i yes"})
    EXPECT_GT(findings.counts[what], 0) << what;
}

/// Returns recordings that lack the start, the end, or everything between two moments: once as an
/// exporter that stood still would write that, and once with lines lost from the file.
std::vector<std::string> with_gaps(const std::vector<Published>& whole, milliseconds from,
                                   milliseconds to) {
  const auto without = [&](milliseconds begin, milliseconds end) {
    auto kept = whole;
    std::erase_if(kept, [&](const Published& one) { return one.at >= begin && one.at < end; });
    return recording_of(kept);
  };
  const auto head = without(from, milliseconds::max());
  const auto tail = recording_of(whole).substr(without(to, milliseconds::max()).size());
  return {without({}, to), head, without(from, to), head + tail};
}

TEST(Blinded, NoRunThatFailedPassesWithAGapInItsRecording) {
  const auto first = number_from("FAULTLINE_ORACLE_SEED", 1);
  const auto count = number_from("FAULTLINE_ORACLE_BLINDINGS", kUsualBlindings) / 3;
  int judged = 0;
  for (auto seed = first; seed < first + count; ++seed) {
    const auto history = make_history(seed);
    if (!history.expect) continue;
    Stage stage{history};
    std::optional<report::Report> run;
    for (; !run && stage.now() < std::chrono::minutes{3}; run = closed_report(stage)) {
      stage.advance();
      stage.observe();
    }
    if (!run || result_of(*run) != YesNo::no) continue;
    Dice dice{seed};
    const auto from = dice.seconds(1, 20);
    const auto to = from + dice.seconds(3, 30);  // docs/LIMITS.md: a shorter gap may hide trouble.
    for (const auto& recording : with_gaps(stage.published(), from, to)) {
      const auto report = judge::make_report(recording, run->id);
      if (!report) continue;
      ++judged;
      EXPECT_NE(result_of(*report), YesNo::yes)
          << describe(history) << "without " << time_text(from) << " to " << time_text(to);
    }
  }
  std::printf("%7d recordings with a gap\n", judged);
  EXPECT_TRUE(judged > 0 || count < kUsualBlindings / 3);
}

}  // namespace
}  // namespace faultline::oracle
