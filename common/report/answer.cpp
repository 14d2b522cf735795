#include "common/report/answer.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "common/report/sentences.hpp"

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

/// Returns the name of the node, zone or region that has exactly these nodes, or an empty string.
std::string name_at(SurvivalLevel level, const NodeSet& nodes, const Report& report) {
  if (level == SurvivalLevel::node) return nodes.size() == 1 ? few_names(nodes) : "";
  if (!report.layout) return "";
  std::map<std::string, NodeSet> places;
  for (const auto& node : report.layout->nodes) {
    const auto tiers =
        level == SurvivalLevel::zone ? zone_of(node.locality) : region_of(node.locality);
    places[place_name(tiers)].insert(node.node_id);
  }
  for (const auto& [name, own] : places) {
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

bool has_gap(const Report& report, UnseenPart part) {
  return std::ranges::any_of(report.unseen, [&](const UnseenPeriod& one) {
    return one.what == part || one.what == UnseenPart::everything;
  });
}

/// Says how long data was unavailable. Earlier releases stored only the time that they had seen.
std::string outage_time(const Report& report) {
  if (const auto* span = outage_span(report)) return span->text;
  const auto& seen = report.ranges.without_quorum;
  return seen ? "at least " + duration(*seen) : "";
}

/// Says whether the cluster has survived, and what stopped or why that is not known.
struct Fate {
  std::optional<bool> survived;
  std::string sentence;
};

Fate fate_of(const Report& report) {
  const auto& ranges = report.ranges;
  if (report.writes && report.writes->lost > 0)
    return {false,
            count(report.writes->lost, "acknowledged write was", "acknowledged writes were") +
                " lost."};
  if (has_outage(report)) {
    const auto tables = std::ssize(ranges.tables);
    std::string what = "Some data was";
    if (tables > 0)
      what = tables > 2 ? "At least " + counted(tables, "table") : listed(ranges.tables);
    if (tables > 0) what += tables == 1 ? " was" : " were";
    const auto time = outage_time(report);
    return {false, what + " unavailable" + (time.empty() ? "" : " for " + time) + "."};
  }
  if (report.state == State::running) return {std::nullopt, "The test is not over."};
  if (!ranges.without_quorum_max || has_gap(report, UnseenPart::quorum))
    return {std::nullopt, "Some of that time was not observed."};
  if (!doubt_in(report).empty()) return {std::nullopt, "A fault had no visible effect."};
  if (std::ranges::count(report.faults, FaultState::failed, &Fault::state) > 0)
    return {std::nullopt, "A fault could not be injected."};
  if (!cut_short(report).empty()) return {std::nullopt, "The test was stopped early."};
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

std::optional<WallTime> end_of_faults(const Report& report) {
  std::optional<WallTime> end;
  for (const auto& fault : report.faults) {
    if (!fault.ended_at) return std::nullopt;
    end = std::max(end, fault.ended_at);
  }
  return end;
}

KeyFigure lost_writes(const Report& report) {
  constexpr auto kLabel = "writes were lost";
  const auto& writes = report.writes;
  if (!writes) return {"?", kLabel, "No test writes were made, so this was not checked."};
  const auto confirmed =
      count(writes->acknowledged, "acknowledged test write", "acknowledged test writes");
  if (writes->lost > 0) return {with_commas(writes->lost), kLabel, "Of " + confirmed + ".", false};
  if (writes->read_back != true || writes->acknowledged == 0)
    return {"?", kLabel, "The test writes could not all be verified."};
  return {"0", kLabel, "We verified all " + confirmed + ".", true};
}

KeyFigure disruption(const Report& report) {
  constexpr auto kLabel = "of disruption";
  const auto& clients = report.clients;
  const auto failed_for = clients.all ? clients.all->affected : clients.affected;
  const auto share = clients.all ? percent(clients.all->failed_share)
                                 : "Up to " + percent(clients.failed_share_max.value_or(0));
  const std::string what = clients.source == ClientSource::probe ? "test writes" : "statements";
  const bool is_partly = has_gap(report, UnseenPart::clients);
  const auto outage = report.ranges.without_quorum.value_or(milliseconds{0});
  if (outage_span(report) != nullptr || outage > failed_for.value_or(milliseconds{0}))
    return {outage_time(report), kLabel, "Some data could be neither read nor written.", false};
  const auto paused = report.downtime ? report.downtime->paused : std::nullopt;
  if (paused && paused->at_least >= failed_for.value_or(milliseconds{0}))
    return {paused->text, kLabel, "That was the longest pause of a table."};
  if (!failed_for || (is_partly && failed_for->count() == 0))
    return {"?", kLabel, "The effect on clients was not measured for part of the time."};
  if (failed_for->count() == 0) return {"0 s", kLabel, "None of the " + what + " failed.", true};
  return {duration(*failed_for), kLabel,
          share + " of the " + what + " failed meanwhile." +
              (is_partly ? " It may have lasted longer." : "")};
}

KeyFigure recovery(const Report& report) {
  constexpr auto kLabel = "until fully replicated";
  constexpr double kSecondsMax = 1e9;
  const auto end = end_of_faults(report);
  if (report.state != State::complete || !report.healed_at || !end)
    return {"?", kLabel, "The report ends before the cluster was seen to have healed."};
  if (report.ranges.underreplicated_max > 0 && !report.times.replicated)
    return {"?", kLabel, "The cluster has too few nodes to replicate every range."};
  auto took = std::max(*report.healed_at, *end) - *end;
  // The expectation counts from when the fault was seen to have ended, which can be a little later.
  const auto healed = std::ranges::find(report.expectations, "healed_within_s", &Expectation::name);
  if (healed != report.expectations.end() && healed->met == true && healed->actual)
    took = milliseconds{std::llround(1'000 * std::clamp(*healed->actual, 0.0, kSecondsMax))};
  return {duration(took), kLabel, "Counted from the end of the last fault."};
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
  const std::string word{to_string(level)};
  if (harmless.size() == 1)
    answer.losses.push_back({capital(place_words(level, harmless[0])), true});
  if (harmless.size() > 1)
    answer.losses.push_back(
        {(any_tested || !fatal.empty() ? "Any other " : "Any one ") + word, true});
  if (fatal.size() > kPlacesNamedMax) {
    const auto many = "any one of " + counted(std::ssize(fatal), word);
    answer.losses.push_back({capital(many), false});
    return {many};
  }
  std::vector<std::string> places;
  for (const auto* loss : fatal) {
    places.push_back(place_words(level, loss->name));
    answer.losses.push_back({capital(places.back()), false, false, loss->effect});
  }
  return places;
}

void add_losses(Answer& answer, const Report& report, const std::vector<NodeSet>& tested,
                const Fate& fate) {
  const auto effect = fate.survived == true ? "" : fate.sentence;
  // Of several losses that were not all survived, any one may have been harmless.
  if (tested.size() == 1 || (tested.size() <= kPlacesNamedMax && fate.survived == true)) {
    for (const auto& nodes : tested)
      answer.losses.push_back({capital(place_of(nodes, report)), fate.survived, true, effect});
  } else if (!tested.empty()) {
    answer.losses.push_back({trial_words(report, tested), fate.survived, true, effect});
  }
  if (!report.layout) {
    answer.lacks =
        "This report is from an earlier release, which recorded neither the cluster's nodes nor "
        "what else the cluster would survive.";
    return;
  }
  if (report.layout->losses.empty()) {
    answer.lacks =
        "What else the cluster would survive was not computed. That needs release 0.5.0, the "
        "range descriptors, and all nodes up before the test.";
  }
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

}  // namespace

std::string LossRow::result() const {
  if (!survived) return "Cannot tell";
  if (is_tested) return *survived ? "Survived" : "Did not survive";
  return *survived ? "Would survive" : "Would not survive";
}

Answer answer_of(const Report& report) {
  Answer answer;
  answer.figures = {lost_writes(report), disruption(report), recovery(report)};
  const auto tested = tested_losses(report);
  const auto fate = fate_of(report);
  const auto parts = split_by_outage(report);
  const auto survived = parts ? tested_losses(parts->first) : std::vector<NodeSet>{};
  for (const auto& nodes : survived)
    answer.losses.push_back({capital(place_of(nodes, report)), true, true});
  const auto& rest = parts ? parts->second : report;
  add_losses(answer, rest, tested_losses(rest), fate);
  if (report.faults.empty()) {
    answer.headline = "Nothing was tested, because no fault was injected";
    return answer;
  }
  for (const auto& nodes : tested) answer.lost.insert(nodes.begin(), nodes.end());
  for (const auto& fault : report.faults) {
    if (fault.node_id && !answer.lost.contains(*fault.node_id))
      answer.hindered.insert(*fault.node_id);
  }
  const auto trial = trial_words(rest, tested_losses(rest));
  answer.headline = "Cannot tell whether the cluster survives " + trial;
  if (fate.survived)
    answer.headline =
        (*fate.survived ? "The cluster survived " : "The cluster did not survive ") + trial;
  if (parts) {
    const auto first = trial_words(parts->first, survived);
    answer.headline =
        "The cluster survived " + first + ", but not " + (first == trial ? "each time" : trial);
  }
  const auto end = end_of_faults(report);
  answer.text = "Faultline injected this on purpose" +
                (end ? ", for " + duration(*end - report.faults.front().started_at) : "") + ". ";
  if (report.layout && !report.layout->other_causes.empty())
    answer.text += "Apart from the test, " + report.layout->other_causes + ". ";
  answer.text += fate.sentence;
  // Only lost data and an outage are worse than a node that shuts down.
  if (const auto exits = shutdowns_in(report); !exits.empty() && fate.survived == false) {
    answer.text += " " + capital(exits) + ".";
  } else if (!exits.empty()) {
    answer.headline.replace(0, 1, capital(exits) + "; " + lower(answer.headline.substr(0, 1)));
  }
  return answer;
}

Table loss_table(const Answer& answer) {
  Table table{
      "What the cluster can survive", {"If this is lost", "The cluster", "How we know"}, {}};
  for (const auto& row : answer.losses) {
    table.rows.push_back(
        {row.place, row.result() + (row.effect.empty() ? "" : ". " + row.effect), row.source()});
  }
  return table;
}

}  // namespace faultline::report
