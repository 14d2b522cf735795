#include "common/report/answer.hpp"

#include <algorithm>
#include <map>

#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "common/report/sentences.hpp"
#include "common/report/subjects.hpp"

namespace faultline::report {

namespace {

using NodeSet = std::set<NodeId>;
constexpr std::size_t kPlacesNamedMax = 3;

std::string few_names(const NodeSet& nodes) {
  return nodes.size() > kPlacesNamedMax ? counted(std::ssize(nodes), "node")
                                        : node_names({nodes.begin(), nodes.end()});
}

bool takes_node_away(const Fault& fault) {
  const auto& row = row_of(fault.kind);
  return fault.node_id && fault.state != FaultState::failed &&
         (row.effect == NodeEffect::stops || row.share == Share::isolation);
}

/// Returns each set of nodes that were away together, without those that are part of a larger one.
std::vector<NodeSet> tested_losses(const Report& report) {
  std::vector<NodeSet> all;
  for (const auto& fault : report.faults) {
    if (!takes_node_away(fault)) continue;
    auto& away = all.emplace_back(NodeSet{*fault.node_id});
    for (const auto& other : report.faults) {
      if (takes_node_away(other) && other.started_at <= fault.started_at &&
          other.ended_at.value_or(WallTime::max()) > fault.started_at)
        away.insert(*other.node_id);
    }
  }
  for (const auto& partition : report.partitions) {
    if (partition.sides.empty()) continue;
    const auto& smallest = partition.sides.back().nodes;
    all.emplace_back(smallest.begin(), smallest.end());
  }
  std::vector<NodeSet> largest;
  for (const auto& away : all) {
    const auto is_larger = [&](const NodeSet& other) {
      return other.size() > away.size() && std::ranges::includes(other, away);
    };
    if (std::ranges::none_of(all, is_larger) && std::ranges::count(largest, away) == 0)
      largest.push_back(away);
  }
  return largest;
}

NodeSet most_absent_at_once(const std::vector<Absence>& absences) {
  NodeSet most;
  for (const auto& last : absences) {
    NodeSet away;
    for (const auto& one : absences) {
      if (one.from <= last.from && one.to.value_or(WallTime::max()) > last.from)
        away.insert(one.node_id);
    }
    if (away.size() > most.size()) most = away;
  }
  return most;
}

/// Returns the name of the node, zone or region that has exactly these nodes, or an empty string.
std::string name_at(SurvivalLevel level, const NodeSet& nodes, const Report& report) {
  if (level == SurvivalLevel::node) return nodes.size() == 1 ? few_names(nodes) : "";
  if (!report.layout) return "";
  for (const auto& [name, own] : nodes_by_place(*report.layout, level)) {
    if (own == nodes) return name;
  }
  return "";
}

std::string place_words(SurvivalLevel level, const std::string& name) {
  return std::string{to_string(level)} + " " + name;
}

/// Returns "zone eu-b (n2)", "region us (n4 and n5)" or "nodes n1 and n4".
std::string place_of(const NodeSet& nodes, const Report& report) {
  for (const auto level : {SurvivalLevel::region, SurvivalLevel::zone}) {
    if (const auto name = name_at(level, nodes, report); !name.empty())
      return place_words(level, name) + " (" + few_names(nodes) + ")";
  }
  if (nodes.size() > kPlacesNamedMax) return few_names(nodes);
  return (nodes.size() == 1 ? "node " : "nodes ") + few_names(nodes);
}

/// Returns what the cluster had to survive, such as "the loss of node n2" or "3 faults".
std::string trial_words(const Report& report, const std::vector<NodeSet>& tested) {
  if (tested.size() == 1) return "the loss of " + place_of(tested.front(), report);
  if (!tested.empty()) return std::to_string(tested.size()) + " losses, one after another";
  const auto kind = report.faults.front().kind;
  if (std::ranges::count(report.faults, kind, &Fault::kind) < std::ssize(report.faults))
    return counted(std::ssize(report.faults), "fault");
  std::set<std::string> names;
  for (const auto& fault : report.faults) names.insert(node_name(fault));
  return "the " + std::string{row_of(kind).words.noun} + " on " +
         (names.size() > kPlacesNamedMax ? counted(std::ssize(names), "node")
                                         : listed(std::vector(names.begin(), names.end())));
}

/// Says whether the cluster has survived, and what stopped or why that is not known.
struct Fate {
  std::optional<bool> survived;
  std::string sentence;
};

Fate fate_of(const Report& report) {
  const auto& ranges = report.ranges;
  std::string harm;
  if (report.writes && report.writes->lost > 0) {
    harm =
        count(report.writes->lost, "acknowledged write was", "acknowledged writes were") + " lost.";
  }
  if (has_outage(report)) {
    const auto tables = std::ssize(ranges.tables);
    std::string what = "Some data was";
    if (tables > 0)
      what = (tables < kTablesListedMax ? "" : "At least ") + table_words(ranges.tables, tables);
    if (tables > 0) what += tables == 1 ? " was" : " were";
    const auto time = outage_time(report);
    add_item(harm, " ", what + " unavailable" + (time.empty() ? "" : " for " + time) + ".");
  }
  if (!harm.empty()) return {false, harm};
  if (const auto* span = outage_span(report))
    return {std::nullopt, possible_outage_words(*span) + ", in which quorum was not seen."};
  if (report.state == State::running)
    return {std::nullopt,
            is_unplanned(report) ? "The incident is not over." : "The test is not over."};
  if (!ranges.without_quorum_max || is_unseen(report, UnseenPart::quorum))
    return {std::nullopt, "Some of that time was not observed."};
  if (!doubt_in(report).empty()) return {std::nullopt, "A fault had no visible effect."};
  if (std::ranges::count(report.faults, FaultState::failed, &Fault::state) > 0)
    return {std::nullopt, "A fault could not be injected."};
  if (is_cut_short(report)) return {std::nullopt, "The test was stopped early."};
  return {true, "All data stayed available."};
}

/// Splits a report with an outage into the faults that were seen to be survived, and the others. An
/// outage counts against a fault until the next one begins after its end.
std::optional<std::pair<Report, Report>> split_by_outage(const Report& report) {
  if (!report.downtime || report.downtime->periods.empty()) return std::nullopt;
  const auto was_harmless = [&](WallTime start, WallTime end) {
    const auto next = std::ranges::lower_bound(report.faults, end, {}, &Fault::started_at);
    return std::ranges::all_of(report.downtime->periods, [&](const OutagePeriod& outage) {
      return outage.ended_by.value_or(WallTime::max()) <= start ||
             (next != report.faults.end() && outage.from >= next->started_at &&
              outage.began_after >= end);
    });
  };
  const auto part = [&](bool harmless) {
    Report some = report;
    std::erase_if(some.faults, [&](const Fault& one) {
      return was_harmless(one.started_at, one.ended_at.value_or(WallTime::max())) != harmless;
    });
    std::erase_if(some.partitions, [&](const Partition& one) {
      return was_harmless(one.since, one.until.value_or(WallTime::max())) != harmless;
    });
    return some;
  };
  auto calm = part(true);
  calm.downtime.reset();
  if (calm.ranges.without_quorum_max > 0) calm.ranges.without_quorum_max = 0;
  if (calm.faults.empty() || calm.faults.size() == report.faults.size() ||
      fate_of(calm).survived != true)
    return std::nullopt;
  return std::pair{std::move(calm), part(false)};
}

void add_tested(Answer& answer, const std::string& place, const Fate& fate) {
  const std::string result = !fate.survived   ? "Cannot tell"
                             : *fate.survived ? "Survived"
                                              : "Did not survive. " + fate.sentence;
  answer.losses.rows.push_back({capital(place), result, "Tested in this run"});
}

/// Adds the rows of one level that were only computed, and returns the places that are fatal.
std::vector<std::string> add_computed(Answer& answer, SurvivalLevel level, const Report& report,
                                      const std::vector<NodeSet>& tested) {
  // Nobody expects a cluster to survive its only zone or region.
  if (level != SurvivalLevel::node &&
      std::ranges::count(report.layout->losses, level, &PlaceLoss::level) == 1)
    return {};
  std::vector<std::string> harmless;
  std::vector<const PlaceLoss*> fatal;
  bool any_tested = false;
  for (const auto& loss : report.layout->losses) {
    const auto is_it = [&](const NodeSet& nodes) {
      return name_at(level, nodes, report) == loss.name;
    };
    if (loss.level != level) continue;
    if (std::ranges::any_of(tested, is_it)) {
      any_tested = true;
    } else if (loss.survived) {
      harmless.push_back(loss.name);
    } else {
      fatal.push_back(&loss);
    }
  }
  const auto add = [&](const std::string& place, const std::string& result) {
    answer.losses.rows.push_back({capital(place), result, "Computed, not tested"});
  };
  const std::string word{to_string(level)};
  if (harmless.size() == 1) add(place_words(level, harmless[0]), "Would survive");
  if (harmless.size() > 1)
    add((any_tested || !fatal.empty() ? "any other " : "any one ") + word, "Would survive");
  if (fatal.size() > kPlacesNamedMax) {
    const auto many = "any one of " + counted(std::ssize(fatal), word);
    add(many, "Would not survive");
    return {many};
  }
  std::vector<std::string> places;
  for (const auto* loss : fatal) {
    places.push_back(place_words(level, loss->name));
    add(places.back(), "Would not survive. " + loss->effect);
  }
  return places;
}

void add_losses(Answer& answer, const Report& report, const std::vector<NodeSet>& tested,
                const Fate& fate) {
  // Of several losses that were not all survived, any one may have been harmless.
  if (tested.size() == 1 || (tested.size() <= kPlacesNamedMax && fate.survived == true)) {
    for (const auto& nodes : tested) add_tested(answer, place_of(nodes, report), fate);
  } else if (!tested.empty()) {
    add_tested(answer, trial_words(report, tested), fate);
  }
  if (!report.layout) return;
  // A test that has no clear result replaces no forecast.
  const bool is_clear = fate.survived == true || (fate.survived == false && tested.size() == 1);
  std::string fatal;
  for (const auto level : {SurvivalLevel::node, SurvivalLevel::zone, SurvivalLevel::region}) {
    for (const auto& place :
         add_computed(answer, level, report, is_clear ? tested : std::vector<NodeSet>{}))
      add_item(fatal, " or ", place);
  }
  if (!fatal.empty()) answer.warning = "The cluster would not survive the loss of " + fatal + ".";
}

/// Returns the headline of a test. It never seems to contradict the result that stands above it.
std::string headline_of(const Report& report, std::optional<bool> survived,
                        const std::string& trial) {
  const YesNo result = result_of(report);
  if (!survived) {
    return result == YesNo::yes
               ? "The run passed, but it does not show whether the cluster survives " + trial
               : "Cannot tell whether the cluster survives " + trial;
  }
  if (!*survived) {
    return result == YesNo::yes ? capital(trial) + " did harm that this scenario allows"
                                : "The cluster did not survive " + trial;
  }
  if (result == YesNo::no) return "The run failed, although the cluster survived " + trial;
  if (result == YesNo::cannot_tell)
    return "The run has no result, although the cluster survived " + trial;
  return "The cluster survived " + trial;
}

/// Returns the headline of an unplanned incident. It says what happened together, and not why.
std::string unplanned_headline(const Report& report, std::optional<bool> survived) {
  const auto failures = report.layout ? report.layout->other_causes : "";
  const auto meanwhile = failures.empty() ? "" : " while " + failures;
  if (report.writes && report.writes->lost > 0) return "Acknowledged writes were lost" + meanwhile;
  if (has_outage(report)) {
    const auto time = outage_time(report);
    return "Data was unavailable" + (time.empty() ? "" : " for " + time) + meanwhile;
  }
  if (const auto* span = outage_span(report)) return possible_outage_words(*span) + meanwhile;
  if (report.state == State::running) return "No outage has been seen so far" + meanwhile;
  return (survived ? "All data stayed available" : "Cannot tell whether data stayed available") +
         meanwhile;
}

/// Returns the headline of a run that has injected nothing. Only its checks can give it a result.
std::string headline_without_faults(const Report& report) {
  const YesNo result = result_of(report);
  if (result == YesNo::yes) return "Your checks passed, but no fault was injected";
  if (result == YesNo::no) return "The run failed, although no fault was injected";
  return "Nothing was tested, because no fault was injected";
}

/// Returns the answer of a report that has only faults of its own.
Answer own_answer(const Report& report) {
  Answer answer;
  auto fate = fate_of(report);
  const bool is_disturbed = !disturbance_in(report).empty();
  if (is_disturbed) fate.survived.reset();
  answer.survived = fate.survived;
  answer.harm = fate.sentence;
  const auto parts = is_disturbed ? std::nullopt : split_by_outage(report);
  const auto survived = parts ? tested_losses(parts->first) : std::vector<NodeSet>{};
  for (const auto& nodes : survived) add_tested(answer, place_of(nodes, report), {true, ""});
  const auto& rest = parts ? parts->second : report;
  add_losses(answer, rest, tested_losses(rest), fate);
  if (report.faults.empty()) {
    answer.headline = is_unplanned(report) ? unplanned_headline(report, fate.survived)
                                           : headline_without_faults(report);
    return answer;
  }
  for (const auto& nodes : tested_losses(report)) answer.lost.insert(nodes.begin(), nodes.end());
  for (const auto& fault : report.faults) {
    if (fault.node_id && !answer.lost.contains(*fault.node_id))
      answer.hindered.insert(*fault.node_id);
  }
  const auto losses = tested_losses(rest);
  if (!losses.empty()) answer.worst_loss = std::ranges::max(losses, {}, &NodeSet::size);
  const auto trial = trial_words(rest, losses);
  answer.headline = headline_of(report, fate.survived, trial) +
                    (is_disturbed ? ", because the test was disturbed" : "");
  if (parts && result_of(report) != YesNo::yes) {
    const auto first = trial_words(parts->first, survived);
    answer.headline =
        "The cluster survived " + first + ", but not " + (first == trial ? "each time" : trial);
  }
  if (is_disturbed && report.writes && report.writes->lost > 0)
    answer.headline = "The cluster lost acknowledged writes during a disturbed test";
  // Only lost data and an outage are worse than a node that shuts down.
  if (const auto exits = shutdowns_in(report); !exits.empty() && fate.survived == false) {
    answer.harm += " " + capital(exits) + ".";
  } else if (!exits.empty()) {
    answer.headline.replace(0, 1, capital(exits) + "; " + lower(answer.headline.substr(0, 1)));
  }
  return answer;
}

}  // namespace

std::map<std::string, NodeSet> nodes_by_place(const Layout& layout, SurvivalLevel level) {
  std::map<std::string, NodeSet> places;
  for (const auto& node : layout.nodes) {
    const auto tiers =
        level == SurvivalLevel::zone ? zone_of(node.locality) : region_of(node.locality);
    places[place_name(tiers)].insert(node.node_id);
  }
  return places;
}

Answer answer_of(const Report& report) {
  Report own = report;
  std::erase_if(own.faults, [](const Fault& one) { return one.foreign == true; });
  auto answer = own_answer(own);
  for (const auto& one : report.faults) {
    if (one.foreign == true && one.node_id && one.state != FaultState::failed)
      answer.failed.insert(*one.node_id);
  }
  if (!report.layout) return answer;
  for (const auto& node : report.layout->nodes) {
    if (node.failed == true) answer.failed.insert(node.node_id);
  }
  if (report.absences) answer.worst_loss = most_absent_at_once(*report.absences);
  return answer;
}

}  // namespace faultline::report
