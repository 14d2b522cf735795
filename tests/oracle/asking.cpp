#include "tests/oracle/asking.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <string>

#include "common/base/text.hpp"
#include "tests/oracle/truth.hpp"

namespace faultline::oracle {

void Asking::ask() {
  // A question to an exporter that is dead or frozen is asked when it is back.
  if (over_ || stage_.now() < question_.at || stage_.exporter() == nullptr) return;
  if (!sent_ || boot_ != stage_.boots()) {
    sent_.emplace().fault = ImpactFault::stop;
    for (const int host : question_.hosts) {
      sent_->nodes.push_back(NodeId{stage_.world().node_on(host)});
    }
    std::ranges::sort(sent_->nodes);
    sent_->asked = stage_.clock().steady();
    boot_ = stage_.boots();
    ever_safe_ = false;
  }
  stage_.exporter()->read_again(sent_->asked);
  std::set<model::NodeNumber> nodes;
  for (const auto node : sent_->nodes) nodes.insert(node.value);
  ever_safe_ = ever_safe_ || !stopping_loses_quorum(stage_.world(), nodes, cut_shows_within());
}

void Asking::listen(Findings& findings) {
  if (over_ || !sent_ || stage_.exporter() == nullptr) return;
  sent_->waited = std::chrono::duration_cast<milliseconds>(stage_.clock().steady() - sent_->asked);
  const auto impact = stage_.exporter()->answer(*sent_);
  if (impact && impact->pending && sent_->waited < kAnswerWithin) return;
  over_ = true;
  check(impact, findings);
  check_plan(findings);
  if (history_.blindness) return;
  if (impact) check_tables(*impact, findings);
  check_healed(findings);
}

void Asking::check(const Result<Impact>& impact, Findings& findings) const {
  const std::string answer{impact ? kImpactWords.of(impact->answer) : "error"};
  const bool calm = is_calm();
  ++findings.counts["can-i " + answer + (calm ? ", in a calm" : "")];
  if (calm && history_.snapshot_takes.count() > 0)
    ++findings.counts["can-i " + answer + ", in a calm under load"];
  if (stage_.moments().back().lagging) ++findings.counts["asked while a follower lags"];
  const auto said = "asked at " + time_text(question_.at) + ", answered at " +
                    time_text(stage_.now()) + ": " +
                    (impact ? impact->answer_sentence : impact.error().message);
  findings.answers.push_back(time_text(question_.at) + " " + answer + " at " +
                             time_text(stage_.now()) + (ever_safe_ ? ", safe" : ", unsafe"));
  if (!ever_safe_) ++findings.counts[has(Mishap::cut) ? "unsafe beside a cut" : "unsafe"];
  if (relies_on_flapping({question_.hosts.begin(), question_.hosts.end()})) {
    ++findings.counts["asked for a stop that relies on a flapping node"];
    if (answer == "yes") findings.broken.push_back("false yes: a needed node flaps; " + said);
  }
  if (answer == "yes" && !ever_safe_) {
    ++findings.counts[kWrongYeses];
    auto& finding = findings.broken.emplace_back("false yes: stopping loses a quorum; " + said);
    for (const auto& one : impact->conditions)
      finding +=
          "\n  " + one.name + ": " + one.evidence + (one.age ? " " + time_text(*one.age) : "");
  } else if (ever_safe_ && impact && awaits_first_gauges(*impact)) {
    ++findings.counts["asked before the first gauges"];
  } else if (ever_safe_ && answer == "cannot_tell" && question_.hosts.size() > 1 &&
             !history_.has_five_replicas && history_.zones >= history_.hosts) {
    ++findings.counts["two nodes that only happen to share no range"];
  } else if (calm && answer != (ever_safe_ ? "yes" : "no")) {
    ++findings.refusals;
    findings.broken.push_back("no clear answer in a calm cluster; " + said);
  }
}

void Asking::check_tables(const Impact& impact, Findings& findings) const {
  for (const auto& range : impact.ranges) {
    if (range.name.contains(kValueInKey))
      findings.broken.push_back("a key is shown: " + range.name);
  }
  // Replicas may move during a slow scan.
  if (!is_calm() || !impact.valid || history_.scan_takes.count() > 0) return;
  std::set<model::NodeNumber> nodes;
  for (const auto node : impact.nodes) nodes.insert(node.value);
  const auto truth = tables_needing(stage_.world(), nodes);
  if (!truth.empty()) ++findings.counts["tables compared"];
  if (impact.tables == truth) return;
  findings.broken.push_back("wrong tables at " + time_text(stage_.now()) + ": said " +
                            listed(impact.tables) + "; true " + listed(truth));
}

void Asking::check_healed(Findings& findings) const {
  if (stage_.published().empty() || history_.snapshot_takes.count() == 0) return;
  const bool is_short = history_.wants_more && is_calm();
  if (is_short) ++findings.counts["asked while a zone wants more"];
  if ((is_short || stage_.moments().back().lagging) &&
      stage_.published().back().snapshot->judgement.healed == true) {
    findings.broken.push_back("falsely healed at " + time_text(stage_.now()));
  }
}

void Asking::check_plan(Findings& findings) const {
  const auto is_later = [&](const Happening& each) {
    return each.at >= question_.at && each.at <= stage_.now();
  };
  // Its evidence may be older than such a mishap.
  if (!sent_ || std::ranges::any_of(history_.happenings, is_later)) return;
  auto question = *sent_;
  question.nodes.clear();
  const auto plan = stage_.exporter()->restart_plan(question);
  ++findings.counts["plan " + std::string{kAdviceWords.of(plan.answer)}];
  for (const auto& batch : plan.batches) {
    std::set<model::NodeNumber> nodes;
    for (const auto node : batch.nodes) nodes.insert(node.value);
    ++findings.counts[nodes.size() == 1 ? "batch of one node" : "batch of several nodes"];
    if (!stopping_loses_quorum(stage_.world(), nodes, cut_shows_within()) &&
        !relies_on_flapping(nodes))
      continue;
    ++findings.counts[kWrongYeses];
    findings.broken.push_back("false plan at " + time_text(stage_.now()) + ": stopping " +
                              node_names(batch.nodes) + " loses a quorum; " + plan.reason + "; " +
                              plan.note);
  }
}

bool Asking::awaits_first_gauges(const Impact& impact) const {
  constexpr milliseconds kFirstGaugesTake{25'000};
  const bool may_wait = history_.one_address || history_.wants_more || history_.rebalances ||
                        (history_.past && history_.past->has_probed_follower);
  return may_wait && impact.answer == YesNo::cannot_tell && stage_.now() < kFirstGaugesTake;
}

bool Asking::has(Mishap what) const {
  return std::ranges::count(history_.happenings, what, &Happening::what) > 0;
}

// docs/reference/can-i.md states these two windows.
milliseconds Asking::cut_shows_within() const {
  const bool has_new_counts =
      !history_.one_address && !history_.blindness && !has(Mishap::kill) && !has(Mishap::pause);
  return std::chrono::seconds{has_new_counts ? 14 : 37};
}

bool Asking::relies_on_flapping(std::set<model::NodeNumber> nodes) const {
  return is_flapping(history_, question_.at) && is_flapping(history_, stage_.now()) &&
         nodes.insert(history_.flapping_host).second &&
         stopping_loses_quorum(stage_.world(), nodes, cut_shows_within());
}

bool Asking::is_calm() const {
  if (history_.blindness || !history_.reads_placement) return false;
  if (history_.lacks_password_until.count() > 0 || is_flapping(history_, question_.at))
    return false;
  if (some_node_is_about_to_go(stage_.world()))
    return false;                             // Its recommissioning may have failed.
  if (history_.asks_until_yes) return false;  // Such a history is judged by its last answer.
  const auto lagged_lately = [&](const Moment& then) {
    return then.lagging && then.at + kCalmAfter > question_.at;
  };
  return stage_.moments().back().whole && std::ranges::none_of(stage_.moments(), lagged_lately) &&
         std::ranges::all_of(history_.happenings, [&](const Happening& each) {
           const bool is_undone = each.what != Mishap::replace;
           return each.at > stage_.now() ||
                  (is_undone && end_of(each) + kCalmAfter <= question_.at);
         });
}

}  // namespace faultline::oracle
