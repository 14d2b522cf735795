#include "exporter/sources/closed_ports.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "common/base/text.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/problem_kinds.hpp"

namespace faultline::sources {

namespace {

using Probes = std::vector<const ProcessProbe*>;

/// Adds the nodes of `probes` to the problem with this code, and a clause about them to its detail.
void add_closed(std::vector<Problem>& problems, ProblemCode code, const Probes& probes,
                const std::string& before, const std::string& after) {
  constexpr std::size_t kNamedMax = 5;
  if (probes.empty()) return;
  auto problem = std::ranges::find(problems, code, &Problem::code);
  if (problem == problems.end()) problem = problems.insert(problem, {code});
  std::vector<std::string> names;
  for (const auto* probe : probes) {
    if (probe->id) problem->nodes.push_back(*probe->id);
    const auto& address = probe->sql.empty() ? probe->http.value_or("") : probe->sql;
    names.push_back(probe->id ? node_name(*probe->id) : address);
  }
  const auto who = names.size() > kNamedMax ? counted(std::ssize(names), "node") : listed(names);
  add_item(problem->detail, "; ", before + who + after);
}

/// An address of no node counts only while it may stand for a node that we cannot connect to. A
/// node that has just stopped still counts, because it needs a valid certificate to return.
void add_certificates(std::vector<Problem>& problems, const ProcessPart& processes,
                      const std::vector<NodeView>& nodes) {
  const bool may_hide_nodes =
      nodes.empty() || std::ranges::any_of(nodes, [](const auto& node) {
        return node.up != false && node.process.state != ProcessState::reachable;
      });
  std::map<std::string, Probes> by_flaw;
  for (const auto& probe : processes.probes) {
    const auto node = std::ranges::find(nodes, probe.id.value_or(NodeId{}), &NodeView::id);
    const bool counts = node == nodes.end()
                            ? may_hide_nodes
                            : is_member(*node) && node->liveness.state != Liveness::dead;
    if (probe.certificate && counts)
      by_flaw[probe.certificate->subject + probe.certificate->predicate].push_back(&probe);
  }
  for (const auto& [words, probes] : by_flaw) {
    const auto& flaw = *probes.front()->certificate;
    add_closed(problems, flaw.code, probes, flaw.subject + " of ", " " + flaw.predicate);
  }
}

/// `cockroach init` on a node that has lost its store would create a second cluster. So the cluster
/// counts as new only if no node was ever seen, and every HTTP address says that it waits.
void add_waiting(std::vector<Problem>& problems, const ProcessPart& processes,
                 const std::vector<NodeView>& nodes, const std::set<NodeId>& starting) {
  if (!starting.empty()) {
    problems.push_back({ProblemCode::starting,
                        {starting.begin(), starting.end()},
                        "No store is loaded yet. That can take minutes, but a missing disk looks "
                        "the same."});
  }
  Probes waiting;
  bool is_new = nodes.empty();
  for (const auto& probe : processes.probes) {
    if (probe.awaits_init && !starting.contains(probe.id.value_or(NodeId{})))
      waiting.push_back(&probe);
    is_new = is_new && (probe.awaits_init || !probe.http);
  }
  const std::string waits = waiting.size() == 1 ? " is waiting" : " are waiting";
  if (is_new) {
    add_closed(problems, ProblemCode::awaits_init, waiting,
               waiting.size() == 1 ? "the node at " : "the nodes at ",
               waits + " for `cockroach init`");
  } else {
    add_closed(problems, ProblemCode::cannot_join, waiting, "", waits + " to join a cluster");
  }
}

/// Only lasting failures of gossip count, because that source tries every node.
void add_refusals(std::vector<Problem>& problems, const ProcessPart& processes,
                  const SourceHealth& gossip) {
  if (gossip.ok || !gossip.stale || !gossip.took_ms) return;
  if (std::ranges::any_of(problems, is_about_certificate)) return;  // No node may restart then.
  Probes drained;
  Probes mute;
  for (const auto& probe : processes.probes) {
    const bool has_said_so = gossip.cause == ErrorCause::draining && probe.sql == gossip.gateway;
    if (probe.is_draining || has_said_so) drained.push_back(&probe);
    if (!probe.http && probe.state != ProcessState::unreachable) mute.push_back(&probe);
  }
  add_closed(problems, ProblemCode::accepts_no_clients, drained, "clients are refused by ",
             ", as after a drain");
  if (gossip.cause == ErrorCause::login_refused) {
    problems.push_back({ProblemCode::cannot_log_in, {}, gossip.error});
  } else if (gossip.needs_change && problems.empty()) {
    problems.push_back({ProblemCode::cannot_read, {}, gossip.error});
  }
  if (gossip.cause == ErrorCause::turned_away)
    problems.push_back({ProblemCode::logins_refused, {}, gossip.error});
  if (!gossip.read_at && mute.size() == processes.probes.size() && problems.empty() &&
      gossip.is_late)
    add_closed(problems, ProblemCode::logins_hang, mute, "no login at ", " has finished");
}

}  // namespace

std::vector<Problem> find_closed_ports(const ProcessPart* processes,
                                       const std::vector<NodeView>& nodes,
                                       const std::vector<SourceHealth>& sources,
                                       const std::set<NodeId>& starting) {
  std::vector<Problem> problems;
  if (processes == nullptr) return problems;
  add_certificates(problems, *processes, nodes);
  add_waiting(problems, *processes, nodes, starting);
  const auto gossip = std::ranges::find(sources, "gossip", &SourceHealth::name);
  if (gossip != sources.end()) add_refusals(problems, *processes, *gossip);
  return in_order(std::move(problems));
}

}  // namespace faultline::sources
