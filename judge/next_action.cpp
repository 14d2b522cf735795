#include "judge/next_action.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <string>
#include <vector>

#include "common/base/text.hpp"
#include "common/cluster/identity.hpp"
#include "common/cluster/membership.hpp"
#include "common/report/sentences.hpp"
#include "judge/rebuild.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

using FoundAction = std::optional<NextAction>;
constexpr auto kAskFirst = "Ask before you stop another node.";

bool is_in_outage(const ClusterSnapshot& snapshot) {
  return snapshot.verdict.state == VerdictState::unavailable;
}

bool has_open_fault(const ClusterSnapshot& snapshot) {
  return std::ranges::any_of(snapshot.faults, [](const auto& one) { return is_open(one.state); });
}

bool has_reservation(const NodeView& node, const ClusterSnapshot& snapshot) {
  return std::ranges::any_of(snapshot.reservations, [&](const Reservation& one) {
    return std::ranges::count(one.nodes, node.id) > 0;
  });
}

std::string action_names(const std::vector<NodeId>& nodes) { return named_nodes(nodes, {}).name; }

/// Returns an action for the members that are gone without a plan and that match, if there are any.
FoundAction for_lost_nodes(const ClusterSnapshot& snapshot, ActionCode code,
                           const std::function<bool(const NodeView&)>& matches) {
  NextAction action{.code = code, .unplanned = true};
  for (const auto& node : snapshot.nodes) {
    const auto& status = node.status;
    const bool is_lost = status.gone || status.code == NodeCode::cut_off;
    if (!is_member(node) || !is_lost || status.ours || has_reservation(node, snapshot) ||
        !matches(node))
      continue;
    action.nodes.push_back(node.id);
    if (status.gone_since)
      action.since = std::min(action.since.value_or(WallTime::max()), *status.gone_since);
  }
  return action.nodes.empty() ? std::nullopt : FoundAction{action};
}

bool has_successor(const NodeView& node, const ClusterSnapshot& snapshot) {
  return std::ranges::any_of(snapshot.nodes, [&](const NodeView& other) {
    return has_replaced({other.id, other.address, other.started_at},
                        {node.id, node.address, node.started_at});
  });
}

FoundAction when_nothing_answers(const ClusterSnapshot& snapshot) {
  if (snapshot.verdict.state != VerdictState::unreachable || has_open_fault(snapshot))
    return std::nullopt;
  return NextAction{.code = ActionCode::look_closer,
                    .step = {"Check whether the nodes run",
                             "If they run and clients work, only Faultline is cut off. Otherwise "
                             "start all nodes."},
                    .unplanned = true,
                    .since = snapshot.verdict.since};
}

FoundAction when_nodes_are_down(const ClusterSnapshot& snapshot) {
  auto action = for_lost_nodes(snapshot, ActionCode::start_node, [&](const NodeView& node) {
    const auto code = node.status.code;
    const bool is_there = node.process.state == ProcessState::reachable ||
                          node.process.state == ProcessState::unresponsive;
    return (code == NodeCode::down || code == NodeCode::dead) && !is_there &&
           !has_successor(node, snapshot);
  });
  if (!action) return action;
  const bool is_one = action->nodes.size() == 1;
  action->step = {"Start " + action_names(action->nodes),
                  std::string{is_one ? "If it runs already, check its network. "
                                     : "If they run already, check their network. "} +
                      (is_in_outage(snapshot) ? "Do not restart the other nodes." : kAskFirst)};
  return action;
}

FoundAction when_nodes_hang(const ClusterSnapshot& snapshot) {
  auto action = for_lost_nodes(snapshot, ActionCode::check_node, [](const NodeView& node) {
    return node.status.code == NodeCode::paused || node.process.state == ProcessState::unresponsive;
  });
  if (!action) return action;
  action->step = {"Check the machine of " + action_names(action->nodes),
                  "A node that does not answer may be paused, overloaded or behind a firewall. "
                  "Restart it if it hangs."};
  return action;
}

FoundAction when_nodes_are_replaced(const ClusterSnapshot& snapshot) {
  auto action = for_lost_nodes(snapshot, ActionCode::remove_node,
                               [&](const NodeView& node) { return has_successor(node, snapshot); });
  if (!action || is_in_outage(snapshot)) return std::nullopt;
  action->step = {"Decommission " + action_names(action->nodes),
                  "A new node has taken the address, so the old one cannot return. `cockroach node "
                  "decommission` moves its replicas."};
  return action;
}

/// While a fault is open, the other nodes' trouble is taken for its effect.
FoundAction when_a_fault_is_open(const ClusterSnapshot& snapshot) {
  if (!has_open_fault(snapshot)) return std::nullopt;
  return NextAction{.step = {"Wait, or heal the fault",
                             "The fault was injected on purpose, and ends at its deadline. "
                             "`faultline heal` ends it now."}};
}

FoundAction when_nodes_are_cut_off(const ClusterSnapshot& snapshot) {
  auto action = for_lost_nodes(snapshot, ActionCode::mend_network, [](const NodeView& node) {
    return node.status.code == NodeCode::cut_off;
  });
  const auto& cuts = snapshot.connectivity.cuts;
  if (!action && (snapshot.connectivity.sentence.empty() || cuts.empty())) return action;
  if (!action) {
    action =
        NextAction{.code = ActionCode::mend_network, .unplanned = true, .since = cuts[0].since};
    for (const auto& cut : cuts) {
      action->since = std::min(*action->since, cut.since);
      for (const auto id : {cut.a, cut.b}) {
        if (std::ranges::count(action->nodes, id) == 0) action->nodes.push_back(id);
      }
    }
  }
  const bool is_one_link = cuts.size() == 1;
  if (is_one_link) action->nodes = {cuts[0].a, cuts[0].b};
  action->step = {(is_one_link ? "Mend the link between " : "Mend the network of ") +
                      action_names(action->nodes),
                  std::string{"Check firewalls, routes and certificates. "} + kAskFirst};
  return action;
}

FoundAction when_nodes_are_away_on_purpose(const ClusterSnapshot& snapshot) {
  NextAction action;
  for (const auto& node : snapshot.nodes) {
    const auto code = node.status.code;
    const bool returns = code == NodeCode::starting || code == NodeCode::restarting;
    if (is_member(node) && node.status.gone && (returns || has_reservation(node, snapshot)))
      action.nodes.push_back(node.id);
  }
  if (action.nodes.empty()) return std::nullopt;
  action.step = {"Wait until " + named_nodes(action.nodes, {}).with("is", "are") + " back",
                 kAskFirst};
  return action;
}

FoundAction when_nodes_are_not_live(const ClusterSnapshot& snapshot) {
  auto action =
      for_lost_nodes(snapshot, ActionCode::check_node, [](const NodeView&) { return true; });
  if (!action) return action;
  action->step = {"Check " + action_names(action->nodes),
                  "A node that does not renew its liveness record may have a slow disk, a wrong "
                  "clock or a broken network."};
  return action;
}

FoundAction when_only_metrics_show_trouble(const ClusterSnapshot& snapshot) {
  const auto& verdict = snapshot.verdict;
  const auto& catch_up = snapshot.healing.catch_up;
  if (is_in_outage(snapshot) || !verdict.stuck_nodes.empty()) {
    return NextAction{.code = ActionCode::look_closer,
                      .step = {"Find the ranges that do not serve",
                               "The DB Console's page Problem Ranges lists them."},
                      .nodes = verdict.stuck_nodes,
                      .unplanned = true,
                      .since = verdict.since};
  }
  if (catch_up.is_awaited()) {
    const auto who = catch_up.nodes.empty() ? "all nodes have"
                                            : named_nodes(catch_up.nodes, {}).with("has", "have");
    return NextAction{.step = {"Wait until " + who + " caught up", kAskFirst},
                      .nodes = catch_up.nodes};
  }
  if (verdict.state != VerdictState::degraded) return std::nullopt;
  const auto& healing = snapshot.healing.sentence;
  return NextAction{.code = ActionCode::look_closer,
                    .step = {"Ask before you stop any node",
                             sentence(healing.empty() ? verdict.sentence : healing)},
                    .since = verdict.since};
}

/// The first of these rules that applies gives the action.
constexpr std::array kActionRules{
    when_nothing_answers,           when_nodes_are_down,     when_nodes_hang,
    when_nodes_are_replaced,        when_a_fault_is_open,    when_nodes_are_cut_off,
    when_nodes_are_away_on_purpose, when_nodes_are_not_live, when_only_metrics_show_trouble};

Remark risk_in(const NextAction& action, const ClusterSnapshot& snapshot) {
  const auto& judgement = snapshot.judgement;
  const auto lost = judgement.ranges_without_quorum;
  if (snapshot.verdict.cannot_serve) return {"Some ranges cannot serve requests"};
  if (!lost) return {"It is not known whether every range has quorum"};
  if (*lost > 0) {
    const auto& outage = snapshot.outage;
    auto text = table_words(outage.tables, outage.tables_unavailable);
    if (!text.empty())
      text += outage.tables_unavailable == 1 ? " is unavailable. " : " are unavailable. ";
    if (!outage.system.empty()) text += "This stops " + listed(outage.system) + ".";
    return {(judgement.at_least ? "At least " : "") +
                report::count(*lost, "range has", "ranges have") + " no quorum",
            std::string{trimmed(text)}};
  }
  const auto lacking = snapshot.ranges_underreplicated.value_or(0);
  if (lacking == 0 && action.code == ActionCode::mend_network) {
    return {"Clients of these nodes may get errors",
            "Some ranges may lose their quorum if another node fails."};
  }
  if (lacking == 0) return {};
  Remark risk{report::count(lacking, "range lacks", "ranges lack") + " a replica"};
  if (snapshot.verdict.can_lose_nodes == 0)
    risk.text = "No redundancy is left. If one more node fails, data can become unavailable.";
  return risk;
}

/// Says what the cluster does by itself. It promises only the copies that have a free node.
void add_outlook(NextAction& action, const ClusterSnapshot& snapshot) {
  const auto& judgement = snapshot.judgement;
  const auto& counts = snapshot.healing.replacement;
  if (action.code == ActionCode::wait && !judgement.next.empty()) {
    action.outlook = {judgement.next.front().sentence};
    action.outlook_at = judgement.next.front().at;
  } else if (judgement.ranges_without_quorum > 0 && action.code != ActionCode::look_closer &&
             action.code != ActionCode::wait) {
    action.outlook = {"The outage goes on", "Ranges without quorum cannot be rebuilt."};
  } else if (judgement.rebuild && counts && action.unplanned) {
    const auto& rebuild = *judgement.rebuild;
    const auto who = named_nodes(rebuild.nodes, {});
    if (rebuild.stage == RebuildStage::waiting) {
      action.outlook = {
          capital(who.name) + " will be declared dead",
          "The cluster then rebuilds " + copies(counts->to_come()) + " on other nodes."};
      action.outlook_at = rebuild.dead_at;
    } else if (rebuild.stage == RebuildStage::copying) {
      action.outlook = {"The cluster rebuilds " + copies(counts->to_come())};
      action.outlook_at = counts->done_at;
    } else if (rebuild.stage == RebuildStage::nowhere || rebuild.stage == RebuildStage::partly) {
      action.outlook = {"The missing copies are not rebuilt"};
    }
    if (!rebuild.advice.empty())
      action.outlook.text += (action.outlook.text.empty() ? "" : " ") + rebuild.advice;
  } else if (action.code == ActionCode::mend_network) {
    action.outlook = {"The nodes keep trying to connect", "No replica moves while they are live."};
  }
}

}  // namespace

std::optional<NextAction> next_action(const ClusterSnapshot& snapshot) {
  for (const auto rule : kActionRules) {
    auto action = rule(snapshot);
    if (!action) continue;
    action->risk = risk_in(*action, snapshot);
    add_outlook(*action, snapshot);
    return action;
  }
  return std::nullopt;
}

}  // namespace faultline::judge
