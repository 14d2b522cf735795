#include "chaosd/planning/plan.hpp"

#include <algorithm>
#include <format>
#include <iterator>
#include <map>

#include "chaosd/store/digest.hpp"
#include "common/base/text.hpp"
#include "common/cluster/system_ranges.hpp"
#include "common/report/bounds.hpp"

namespace faultline::chaos {

namespace {

api::Forecast forecast_of(const Impact& impact) {
  return {{.lease_lost = impact.lease_lost,
           .quorum_lost = impact.quorum_lost,
           .under_replicated = impact.under_replicated,
           .sentence = impact.sentence,
           .quorum_lost_already = impact.quorum_lost_already,
           .can_lose_nodes_after = impact.can_lose_nodes_after},
          impact.ranges_total,
          impact.system_ranges,
          impact.without_free_node,
          impact.time_until_store_dead,
          impact.rebuild,
          impact.quorum_lost_min};
}

bool takes_precautions(const PlanInput& input) {
  return question_without_precautions(input) != question_of(input);
}

/// The nodes that would be broken, without those that no count of nodes includes.
std::vector<NodeId> broken_members(const PlanInput& input) {
  std::vector<NodeId> nodes;
  std::ranges::set_difference(nodes_of(input), input.non_members, std::back_inserter(nodes));
  return nodes;
}

/// Says which nodes count as unavailable although they may keep working.
std::string precautions_of(const PlanInput& input, const Impact& impact) {
  std::vector<NodeId> presumed;
  std::ranges::set_difference(broken_members(input), question_without_precautions(input).nodes,
                              std::back_inserter(presumed));
  std::string text;
  if (!presumed.empty() && !report::quorum_loss_of(impact).is_exact())
    text = "as a precaution, " + nodes_with_verb(presumed, "counts", "count") + " as unavailable";
  for (const auto& reason : impact.reasons) {
    if (reason.code > ReasonCode::down) add_item(text, "; ", reason.sentence);
  }
  return text;
}

std::string quorum_sentence(const PlanInput& input, const Impact& impact) {
  const auto lost = report::quorum_loss_of(impact);
  const auto precautions = precautions_of(input, impact);
  return std::format("{}{}{}; reads and writes to them {} until quorum is back",
                     report::ranges_would(lost, "lose quorum"),
                     including_system_ranges(impact.system_ranges),
                     precautions.empty() ? "" : " (" + precautions + ")",
                     lost.is_exact() ? "hang" : "would then hang");
}

void add_ranges(std::vector<PlannedRisk>& risks, const PlanInput& input, const Impact& impact) {
  const auto add = [&](Risk risk, std::optional<std::int64_t> ranges, std::string_view predicate) {
    if (ranges.value_or(0) <= 0) return;
    risks.push_back({risk, ranges,
                     std::format("{} {} {}", counted(*ranges, "range"),
                                 impact.quorum_lost_min ? "may" : "would", predicate)});
  };
  add(Risk::lease_loss, impact.lease_lost, "lose their lease for a moment");
  add(Risk::under_replication, impact.under_replicated, "be under-replicated");
  if (impact.quorum_lost.value_or(0) > 0) {
    risks.push_back({Risk::quorum_loss, impact.quorum_lost, quorum_sentence(input, impact)});
  } else if (impact.answer != YesNo::yes) {
    const auto risk = impact.answer == YesNo::no ? Risk::quorum_loss : Risk::unknown_impact;
    risks.push_back({risk, std::nullopt, impact.answer_sentence});
  }
}

std::string unknown_reason(const PlanInput& input, const Result<Impact>& impact) {
  for (const auto& target : input.targets) {
    if (target.node_id || spares_node(target.kind)) continue;
    const std::string cause = impact ? "" : impact.error().message;
    return "the node id of " + target.name + " is not known" + (cause.empty() ? "" : ": " + cause);
  }
  if (!impact) return impact.error().message;
  return impact->reason.empty() ? "the exporter cannot evaluate it now" : impact->reason;
}

/// The closest fault that the exporter can judge, and not a milder one.
ImpactFault as_judged(const PlannedTarget& target) {
  const ImpactFault closest = row_of(target.kind).judged_as;
  const bool no_peers = closest == ImpactFault::partition && target.cut_from.empty();
  return no_peers ? ImpactFault::kill : closest;
}

/// Says what the faults do, as "Adds 100 ms to n4 and n5. Throttling the CPU of n1. "
std::string actions_of(const std::vector<PlannedTarget>& targets) {
  std::map<std::string, std::vector<std::string>> nodes_by_action;
  for (const auto& one : targets) {
    const auto action = one.kind == FaultKind::net_latency
                            ? "Adds " + std::to_string(one.latency_ms) + " ms to"
                            : std::string{row_of(one.kind).words.subject};
    nodes_by_action[action].push_back(one.node_id ? node_name(*one.node_id) : one.name);
  }
  std::string text;
  for (const auto& [action, nodes] : nodes_by_action) text += action + " " + listed(nodes) + ". ";
  return text;
}

/// A fault that only hinders a node is planned as the loss of that node. The forecast then says
/// first what the fault does, and then what that worst case would cost.
std::string worst_case_sentence(const PlanInput& input, const Impact& impact) {
  std::set<NodeId> nodes;
  for (const auto& one : input.targets) {
    if (one.node_id && !spares_node(one.kind)) nodes.insert(*one.node_id);
  }
  const std::string drop_out = nodes.size() == 1   ? "it becomes unavailable"
                               : nodes.size() == 2 ? "both become unavailable"
                                                   : "they all become unavailable";
  const std::string actions = actions_of(input.targets);
  if (auto lost = report::quorum_loss_of(impact); lost.most > 0) {
    if (input.broken_already != input.stopped_already) lost.least = 0;
    return actions + "If " + drop_out + ", " + report::ranges_would(lost, "lose quorum") + ".";
  }
  if (impact.quorum_lost_already > 0)
    return actions + "If " + drop_out + ", no further range loses quorum.";
  if (impact.answer == YesNo::yes)
    return actions + "Even if " + drop_out + ", every range keeps quorum.";
  return actions + "It is not certain that every range keeps quorum if " + drop_out + ".";
}

/// The exporter's sentence is about the question, so it fits only if that took no precaution.
std::string forecast_sentence(const PlanInput& input, const Impact& impact, report::Bounds lost) {
  if (std::ranges::any_of(input.targets, only_hinders, &PlannedTarget::kind))
    return worst_case_sentence(input, impact);
  if (!takes_precautions(input)) return impact.sentence;
  const std::string actions = actions_of(input.targets);
  if (lost.most > 0)
    return actions + "With the other faults, " + report::ranges_would(lost, "lose quorum") + ".";
  if (impact.quorum_lost_already > 0) return actions + "No further range loses quorum.";
  return actions + (impact.answer == YesNo::yes
                        ? "Every range keeps quorum."
                        : "It is not certain that every range keeps quorum.");
}

/// What must stay the same for an acceptance to hold, in a fixed order.
std::string fingerprint(const PlanInput& input, const Plan& plan) {
  std::set<std::string> lines;
  for (const auto& target : input.targets) {
    const auto id = input.of_quorum.contains(target.id)
                        ? "one of " + std::to_string(input.of_quorum.size())
                        : target.id;
    lines.insert("target " + std::string{to_string(target.kind)} + " " + id + " " + target.details);
  }
  for (const NodeId node : input.broken_already) {
    lines.insert("broken " + std::to_string(node.value));
  }
  // The metrics of DB Console move like any table, so any choice of the role quorum may hit them.
  const auto is_own_risk = [&](const std::string& system_range) {
    return input.of_quorum.empty() || system_range != "timeseries";
  };
  for (const auto& risk : plan.risks) {
    // The others change with every lease that moves, and need no acceptance.
    if (risk.needs_acceptance) lines.insert("risk " + risk.kind.spelling);
    if (risk.kind == Risk::quorum_loss &&
        std::ranges::any_of(plan.forecast->system_ranges, is_own_risk)) {
      lines.insert("risk of system ranges");
    }
  }
  std::string text;
  for (const auto& line : lines) text += line + "\n";
  return text;
}

api::GuardDecision decide(const PlanInput& input, const std::vector<PlannedRisk>& risks) {
  std::vector<std::string> reasons;
  if (!input.refusal.empty()) reasons.push_back(input.refusal);
  for (const auto& target : input.targets) {
    if (!target.obstacle.empty()) reasons.push_back(target.obstacle);
    // The end of a fault looks like the holder's restart, and would end the reservation.
    for (const auto& one : input.reservations) {
      if (!target.node_id || std::ranges::count(one.nodes, *target.node_id) == 0) continue;
      reasons.push_back(node_name(*target.node_id) + " is reserved for maintenance by " +
                        one.holder + "; wait until the reservation " + one.id + " has ended");
    }
  }
  if (!reasons.empty()) return {input.mode, GuardVerdict::refuse, reasons};
  for (const auto& risk : risks) {
    if (risk.needs_acceptance) reasons.push_back(risk.sentence);
  }
  if (input.mode != GuardMode::enforce) {
    reasons.push_back("--guard is " + std::string{to_string(input.mode)} +
                      ": no plan needs acceptance");
  } else if (!reasons.empty()) {
    return {input.mode, GuardVerdict::needs_acceptance, reasons};
  }
  return {input.mode, GuardVerdict::allow, reasons};
}

}  // namespace

bool only_hinders(FaultKind kind) {
  const NodeEffect effect = row_of(kind).effect;
  return !spares_node(kind) && effect != NodeEffect::stops && effect != NodeEffect::cuts;
}

std::set<NodeId> nodes_of(const PlanInput& input) {
  std::set<NodeId> nodes = input.broken_already;
  for (const auto& target : input.targets) {
    if (target.node_id && !spares_node(target.kind)) nodes.insert(*target.node_id);
  }
  return nodes;
}

bool spares_nodes(const PlanInput& input) {
  return !input.targets.empty() &&
         std::ranges::all_of(input.targets, spares_node, &PlannedTarget::kind);
}

ImpactQuestion question_of(const PlanInput& input) {
  ImpactQuestion question{nodes_of(input), ImpactFault::kill, {}};
  if (input.targets.empty()) return question;
  const PlannedTarget& first = input.targets.front();
  const auto fault = as_judged(first);
  const bool all_alike = std::ranges::all_of(input.targets, [&](const auto& one) {
    return as_judged(one) == fault && one.cut_from == first.cut_from;
  });
  const bool cut = fault == ImpactFault::partition || fault == ImpactFault::isolate;
  // Nodes that are broken already are gone, not cut off.
  if (!all_alike || (cut && !input.broken_already.empty())) return question;
  question.fault = fault;
  if (fault == ImpactFault::partition) question.from = first.cut_from;
  return question;
}

ImpactQuestion question_without_precautions(const PlanInput& input) {
  PlanInput certain = input;
  // The exporter itself counts a node as lost if a fault that does not stop it has taken it down.
  certain.broken_already = input.stopped_already;
  std::erase_if(certain.targets, [](const auto& one) { return only_hinders(one.kind); });
  const auto cuts = [](const auto& one) { return row_of(one.kind).effect == NodeEffect::cuts; };
  if (std::ranges::none_of(certain.targets, cuts)) return question_of(certain);
  // A cut can only be asked about by itself. Beside other faults it would be judged as a kill.
  PlanInput alone = certain;
  alone.broken_already.clear();
  if (auto question = question_of(alone); question.fault != ImpactFault::kill) return question;
  std::erase_if(certain.targets, cuts);
  return question_of(certain);
}

Plan make_plan(const PlanInput& input, const Result<Impact>& impact) {
  Plan plan;
  const bool all_nodes_known = std::ranges::all_of(
      input.targets, [](const auto& one) { return one.node_id || spares_node(one.kind); });
  if (spares_nodes(input)) {
    plan.forecast =
        api::Forecast{{0, 0, 0, "Only SQL clients are hit, so no range is affected."}, {}, {}};
  } else if (all_nodes_known && impact && impact->valid) {
    Impact bounded = *impact;
    if (takes_precautions(input))
      bounded.quorum_lost_min = std::min(input.quorum_lost_min, impact->quorum_lost.value_or(0));
    plan.forecast = forecast_of(bounded);
    plan.forecast->sentence = forecast_sentence(input, *impact, report::quorum_loss_of(bounded));
    plan.awaits_raft_gauges = awaits_raft_gauges(*impact);
    add_ranges(plan.risks, input, bounded);
  }
  if (!spares_nodes(input) && all_nodes_known && impact) plan.conditions = impact->conditions;
  const std::size_t broken = spares_nodes(input) ? 0 : broken_members(input).size();
  if (input.nodes_known >= 2 && broken * 2 > input.nodes_known) {
    plan.risks.push_back({Risk::majority_of_nodes, std::nullopt,
                          std::to_string(broken) + " of " + std::to_string(input.nodes_known) +
                              " nodes, a majority, would be broken at the same time"});
  }
  if (!plan.forecast) {
    plan.risks.push_back({Risk::unknown_impact, std::nullopt,
                          "the impact is not known: " + unknown_reason(input, impact)});
  }
  for (const auto& target : input.targets) {
    const auto& [manifests, risks, caveats] = target.rehearsal;
    plan.targets.push_back(
        {target.kind, target.name, target.id, target.node_id, target.state, target.obstacle});
    for (const auto& text : manifests.objects) plan.targets.back().manifests.push_back({text});
    plan.risks.insert(plan.risks.end(), risks.begin(), risks.end());
    for (const auto& caveat : caveats) {
      if (std::ranges::count(plan.caveats, caveat) == 0) plan.caveats.push_back(caveat);
    }
  }
  plan.answer = api::assess_risks(plan.risks, plan.forecast.has_value());
  plan.guard = decide(input, plan.risks);
  plan.plan_hash = short_hash(fingerprint(input, plan));
  return plan;
}

std::string new_risks(const Plan& plan, const std::set<Risk>& accepted) {
  std::string text;
  for (const auto& risk : plan.risks) {
    if (!risk.needs_acceptance || accepted.contains(*risk.kind.known())) continue;
    add_item(text, "; ", risk.sentence);
  }
  return text;
}

}  // namespace faultline::chaos
