// Each failure that nobody has announced gets one report, which contains the true outage.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

#include <gtest/gtest.h>

#include "common/report/report.hpp"
#include "tests/oracle/history.hpp"
#include "tests/oracle/seeds.hpp"
#include "tests/oracle/stage.hpp"
#include "tests/oracle/tally.hpp"

namespace faultline::oracle {
namespace {

using std::chrono::seconds;

/// Returns a history in which some nodes fail together, or one again and again, or none. In some
/// the exporter is restarted.
History make_unplanned_history(std::uint64_t seed) {
  using enum sim::cluster::Release;
  using enum Mishap;
  Dice dice{seed ^ 0x1dc7U};
  History history;
  history.seed = seed;
  history.release = dice.one_of({v23_1, v24_3, v25_4, v26_1});
  history.hosts = dice.one_of({3, 3, 4, 5});
  history.records_to_disk = true;
  history.is_watched = dice.one_in(2);
  const auto order = dice.order(history.hosts);
  const int failing = dice.one_of({0, 1, 1, 2, 2, 2, history.hosts});
  const milliseconds begins = dice.seconds(40, 60);
  const milliseconds ends = begins + dice.seconds(25, 60);
  for (int i = 0; i < failing; ++i) {
    const milliseconds at = begins + dice.seconds(0, 5);
    const auto what = failing == history.hosts ? kill : dice.one_of({kill, kill, pause, isolate});
    history.happenings.push_back({what, at, ends - at, order[static_cast<std::size_t>(i)]});
  }
  for (int again = failing == 1 ? dice.between(0, 3) : 0; again > 0; --again) {
    auto next = history.happenings.back();
    next.at = end_of(next) + dice.seconds(10, 100);
    history.happenings.push_back(next);
  }
  if (failing == 0 || dice.one_in(4))
    history.happenings.push_back(
        {exporter_killed, begins + dice.seconds(15, 30), dice.seconds(1, 5)});
  return history;
}

void check_outage(const History& history, const Stage& stage, const report::Report& made,
                  Counts& counts) {
  const auto lost = history.step * std::ranges::count_if(stage.moments(), [](const Moment& one) {
                      return one.without_quorum > 0 && !one.only_probe_lost;
                    });
  const bool is_total =
      std::ranges::count(history.happenings, Mishap::kill, &Happening::what) >= history.hosts &&
      history.happenings[0].host != history.happenings[1].host;
  if (is_total) ++counts["every node away"];
  const auto* said = report::outage_span(made);
  if (said == nullptr) {
    EXPECT_EQ(lost.count(), 0) << made.title;
    EXPECT_FALSE(is_total) << made.title;
    ++counts["no outage"];
    return;
  }
  ++counts["outage compared"];
  EXPECT_LE(said->at_least, lost + history.step) << said->text;
  EXPECT_GE(said->at_most.value_or(lost), lost - history.step) << said->text;
}

void check_nodes(const History& history, const report::Report& made, Counts& counts) {
  for (const auto& one : made.absences.value_or(std::vector<report::Absence>{})) {
    ++counts["absence"];
    EXPECT_TRUE(std::ranges::contains(history.happenings, one.node_id.value, &Happening::host))
        << "n" << one.node_id.value << " is called " << one.state;
    EXPECT_TRUE(one.to);
  }
}

void play_unplanned(const History& history, Counts& counts) {
  SCOPED_TRACE(describe(history));
  Stage stage{history};
  milliseconds last{0};
  for (const auto& each : history.happenings) last = std::max(last, end_of(each));
  while (stage.now() < last + seconds{90}) {
    stage.advance();
    stage.observe();
  }
  const auto failures = std::ranges::count_if(history.happenings, &Happening::host);
  const auto reports = stage.exporter()->judge().take_closed();
  EXPECT_TRUE(stage.exporter()->judge().entries().empty()) << "an incident is still open";
  ASSERT_EQ(reports.size(), failures > 0 ? 1U : 0U);
  ++counts[failures > 0 ? "report" : "only a restart"];
  if (reports.empty()) return;
  if (failures > 1 && history.happenings[0].host == history.happenings[1].host)
    ++counts["flapping"];
  check_outage(history, stage, reports.front(), counts);
  check_nodes(history, reports.front(), counts);
  EXPECT_EQ(difference(reports.front(), stage.recording()), "");
}

TEST(Oracle, TheOutageOfTwoIsolatedNodesIsNotLongerThanItsReportAllows) {
  Counts counts;
  for (const auto seed : {2'478'599'999U, 2'478'600'395U, 2'478'601'184U})
    play_unplanned(make_unplanned_history(seed), counts);
}

TEST(Oracle, AnIsolationThatShowsBeforeItsNodeContinuesTheLastIncident) {
  Counts counts;
  for (const auto seed : {2'478'600'642U, 2'478'600'744U, 2'478'601'545U, 2'478'602'757U})
    play_unplanned(make_unplanned_history(seed), counts);
}

TEST(Oracle, AnUnplannedFailureGetsOneReportThatContainsItsOutage) {
  constexpr std::uint64_t kUsual = 30;
  const auto first = number_from("FAULTLINE_ORACLE_SEED", 1);
  const auto histories = number_from("FAULTLINE_ORACLE_HISTORIES", kUsual);
  Counts counts;
  for (auto seed = first; seed < first + histories; ++seed)
    play_unplanned(make_unplanned_history(seed), counts);
  print_counts(counts);
  if (histories < kUsual) return;
  for (const auto* what :
       {"outage compared", "no outage", "only a restart", "flapping", "absence", "every node away"})
    EXPECT_GT(counts[what], 0) << what;
}

}  // namespace
}  // namespace faultline::oracle
