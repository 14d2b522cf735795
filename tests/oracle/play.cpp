#include "tests/oracle/play.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/cluster/timings.hpp"
#include "tests/oracle/answers_agree.hpp"
#include "tests/oracle/asking.hpp"
#include "tests/oracle/blame_check.hpp"
#include "tests/oracle/headline_check.hpp"
#include "tests/oracle/on_call.hpp"
#include "tests/oracle/operator.hpp"
#include "tests/oracle/run_checks.hpp"
#include "tests/oracle/seeds.hpp"

namespace faultline::oracle {
namespace {

/// After the last mishap. Then everything runs again, so a report has no reason to stay open.
constexpr milliseconds kRunEndsWithin{120'000};

/// Each change of the truth and of the headline.
std::string course_of(const Stage& stage) {
  std::multimap<milliseconds, std::string> lines;
  std::string last;
  const auto add = [&](milliseconds at, const std::string& line) {
    if (line != last) lines.emplace(at, last = line);
  };
  for (const auto& now : stage.moments()) {
    add(now.at, "true: " + std::to_string(now.without_quorum) + " ranges without quorum" +
                    (now.whole ? "" : ", replicas missing") +
                    (now.lagging ? ", a follower lags" : "") + (now.blind ? ", unseen" : ""));
  }
  for (const auto& each : stage.published()) {
    add(each.at, "said: " + each.snapshot->judgement.headline.title + " (" +
                     each.snapshot->verdict.sentence + ")");
  }
  std::string text;
  for (const auto& [at, line] : lines) text += "  " + time_text(at) + " " + line + "\n";
  return text;
}

void check_wait(milliseconds waited, Findings& findings) {
  const bool got_yes = findings.counts.contains("can-i yes");
  ++findings.counts["steady and busy"];
  findings.counts["steady and busy, no yes"] += got_yes ? 0 : 1;
  findings.counts["steady and busy, yes after over 2 minutes"] +=
      got_yes && waited > milliseconds{120'000} ? 1 : 0;
  if (got_yes) return;
  ++findings.refusals;
  findings.broken.emplace_back("a steady, busy cluster got no yes");
}

/// Adds one step to the time that was watched, and to the times without a definite answer.
void count_checking(const Stage& stage, Findings& findings) {
  if (stage.moments().back().blind || stage.published().empty()) return;
  const auto& snapshot = *stage.published().back().snapshot;
  const auto quarters = static_cast<int>(stage.world().history().step / milliseconds{250});
  const auto state = snapshot.verdict.state;
  const auto& judgement = snapshot.judgement;
  findings.counts["quarter seconds watched"] += quarters;
  if (state == VerdictState::settling || state == VerdictState::unknown)
    findings.counts["quarter seconds of checking"] += quarters;
  if (judgement.tables_with_quorum == Availability::unknown && judgement.ranges_without_quorum <= 0)
    findings.counts["quarter seconds with no table called available or unavailable"] += quarters;
}

/// Checks and counts what the latest snapshot says while something is lacking or flapping.
void check_lacks(const Stage& stage, Findings& findings) {
  if (stage.published().empty()) return;
  const History& history = stage.world().history();
  const auto& snapshot = *stage.published().back().snapshot;
  const auto& title = snapshot.judgement.headline.title;
  const auto step = [&](const std::string& what, bool is_wrong) {
    ++findings.counts["steps " + what];
    if (is_wrong && findings.counts["wrong steps " + what]++ == 0)
      findings.broken.push_back("false good news " + what + " at " + time_text(stage.now()) + ": " +
                                title);
  };
  const bool is_available = snapshot.verdict.state <= VerdictState::degraded;
  const bool spares_any = snapshot.verdict.can_lose_nodes > 0;
  // Some range of three voters has one on that node, and needs both others without it.
  if (is_flapping(history, stage.now())) step("beside a flapping node", spares_any);
  if (history.only_replica_on != 0) {
    step("with a table of one replica", spares_any);
    if (stage.world().awake(history.only_replica_on) == nullptr)
      ++findings.counts["steps without a table's only replica"];
  }
  if (stage.now() < history.lacks_password_until) {
    step("without the password", is_available || snapshot.ranges_underreplicated == 0);
    if (title.contains("cannot log in")) ++findings.counts["steps that blame the password"];
  }
  if (!history.reads_placement) step("without the placement collector", spares_any);
  if (const auto& blind = history.blindness; blind && blind->source == BlindSource::descriptors &&
                                             blind->spot == BlindSpot::dropped &&
                                             blind->from.count() == 0)
    step("without descriptors", spares_any);
}

}  // namespace

Findings play(const History& history) {
  Findings findings;
  Stage stage{history};
  std::vector<Asking> askings;
  askings.reserve(history.questions.size());
  for (const auto& question : history.questions) askings.emplace_back(history, question, stage);
  std::vector<Operator> operators;
  operators.reserve(history.restarts.size());
  for (const auto& restart : history.restarts) operators.emplace_back(restart, stage);
  milliseconds last{0};
  for (const auto& each : history.happenings) last = std::max(last, end_of(each));
  std::optional<report::Report> run;
  const auto goes_on = [&] {
    if (history.asks_until_yes && findings.counts.contains("can-i yes")) return false;
    if (!std::ranges::all_of(operators, &Operator::is_done)) return true;
    if (!history.expect) return !std::ranges::all_of(askings, &Asking::is_over);
    return !run && stage.now() < last + kRunEndsWithin;
  };
  HeadlineCheck headlines;
  BlameCheck blame;
  while (goes_on()) {
    stage.advance();
    for (auto& each : askings) each.ask();
    stage.observe();
    headlines.look(stage, findings);
    blame.look(stage, findings);
    count_checking(stage, findings);
    check_lacks(stage, findings);
    check_answers_agree(stage, findings);
    for (auto& each : askings) each.listen(findings);
    for (auto& each : operators) each.act(findings);
    if (history.expect) run = closed_report(stage);
  }
  if (history.asks_until_yes) check_wait(stage.now() - history.questions.front().at, findings);
  check_stories(history, stage, findings);
  if (run) {
    check_result(history, stage, *run, findings);
    check_agreement(stage, *run, findings);
  } else if (history.expect) {
    findings.broken.push_back("the run has no closed report at " + time_text(stage.now()));
  }
  for (const auto& each : history.happenings) {
    if (each.at <= stage.now()) ++findings.counts[std::string{to_string(each.what)}];
  }
  findings.counts["slow scan"] += history.scan_takes.count() > 0 ? 1 : 0;
  findings.counts["rebalancing"] += stage.world().learner() != 0 ? 1 : 0;
  if (history.past) ++findings.counts["beside " + std::string{to_string(history.past->node)}];
  findings.counts["non-voters"] += history.non_voters ? 1 : 0;
  findings.counts["behind one address"] += history.one_address ? 1 : 0;
  if (history.follows_advice) follow_advice(stage, findings);
  if (!findings.broken.empty()) findings.broken.push_back("what happened:\n" + course_of(stage));
  return findings;
}

}  // namespace faultline::oracle
