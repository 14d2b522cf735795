#include "exporter/observe/problems/closed_ports.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>

#include "common/base/text.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/problem_kinds.hpp"
#include "exporter/observe/facts/fact.hpp"

namespace faultline::observe {

namespace {

using sources::ProcessPart;
using Probes = std::vector<const sources::ProcessProbe*>;

/// Adds the nodes of `probes` to the problem with this code, and the fact about them to its detail.
void add_closed(std::vector<Problem>& problems, ProblemCode code, const Probes& probes, Fact fact) {
  if (probes.empty()) return;
  auto problem = std::ranges::find(problems, code, &Problem::code);
  if (problem == problems.end()) problem = problems.insert(problem, {code});
  for (const auto* probe : probes) {
    if (probe->id) problem->nodes.push_back(*probe->id);
    const auto& address = probe->sql.empty() ? probe->http.value_or("") : probe->sql;
    fact.names.push_back(probe->id ? node_name(*probe->id) : address);
  }
  add_words(problem->detail, "; ", fact);
}

/// An address of no node counts only while it may stand for a node that we cannot connect to. A
/// node that has just stopped still counts, because it needs a valid certificate to return.
void add_certificates(std::vector<Problem>& problems, const ProcessPart& processes,
                      const std::vector<NodeView>& nodes) {
  const bool may_hide_nodes =
      nodes.empty() || std::ranges::any_of(nodes, [](const auto& node) {
        return node.up != false && node.process.state != ProcessState::reachable;
      });
  std::map<std::tuple<ProblemCode, std::string, std::string>, Probes> by_flaw;
  for (const auto& probe : processes.probes) {
    const auto node = std::ranges::find(nodes, probe.id.value_or(NodeId{}), &NodeView::id);
    const bool counts = node == nodes.end()
                            ? may_hide_nodes
                            : is_member(*node) && node->liveness.state != Liveness::dead;
    if (const auto& flaw = probe.certificate; flaw && counts)
      by_flaw[{flaw->code, flaw->subject, flaw->predicate}].push_back(&probe);
  }
  for (const auto& [flaw, probes] : by_flaw) {
    const auto& [code, subject, predicate] = flaw;
    add_closed(problems, code, probes,
               {.code = FactCode::certificate_flawed,
                .parts = {{.code = FactCode::quoted, .quote = predicate}},
                .quote = subject});
  }
}

/// `cockroach init` on a node that has lost its store would create a second cluster. So the cluster
/// counts as new only if no node was ever seen, and every HTTP address says that it waits.
void add_waiting(std::vector<Problem>& problems, const ProcessPart& processes,
                 const std::vector<NodeView>& nodes, const std::set<NodeId>& starting) {
  if (!starting.empty())
    problems.push_back(
        {ProblemCode::starting, {std::from_range, starting}, words_of({FactCode::no_store_yet})});
  Probes waiting;
  bool is_new = nodes.empty();
  for (const auto& probe : processes.probes) {
    if (probe.awaits_init && !starting.contains(probe.id.value_or(NodeId{})))
      waiting.push_back(&probe);
    is_new = is_new && (probe.awaits_init || !probe.http);
  }
  add_closed(problems, is_new ? ProblemCode::awaits_init : ProblemCode::cannot_join, waiting,
             {is_new ? FactCode::init_awaited : FactCode::join_awaited});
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
  add_closed(problems, ProblemCode::accepts_no_clients, drained, {FactCode::clients_refused});
  if (gossip.cause == ErrorCause::login_refused) {
    problems.push_back({ProblemCode::cannot_log_in, {}, gossip.error});
  } else if (gossip.needs_change && problems.empty()) {
    problems.push_back({ProblemCode::cannot_read, {}, gossip.error});
  }
  if (gossip.cause == ErrorCause::turned_away)
    problems.push_back({ProblemCode::logins_refused, {}, gossip.error});
  if (!gossip.read_at && mute.size() == processes.probes.size() && problems.empty() &&
      gossip.is_late)
    add_closed(problems, ProblemCode::logins_hang, mute, {FactCode::logins_unfinished});
}

}  // namespace

std::vector<Problem> find_closed_ports(const ProcessPart* processes, const Nodes& nodes,
                                       const std::vector<SourceHealth>& sources, bool is_outage,
                                       ObserverTime now) {
  std::vector<Problem> problems;
  if (processes == nullptr) return problems;
  add_certificates(problems, *processes, nodes.views);
  // A large node can take minutes to load its store. An outage does not wait so long for the hint
  // that a disk may be missing.
  const auto started = now - std::chrono::seconds{is_outage ? 15 : 120};
  const auto is_starting = [&](const Contact& one) { return one.without_store_since > started; };
  add_waiting(problems, *processes, nodes.views,
              ids_where<std::set>(nodes.kept.contacts, is_starting));
  const auto gossip = std::ranges::find(sources, "gossip", &SourceHealth::name);
  if (gossip != sources.end()) add_refusals(problems, *processes, *gossip);
  return in_order(std::move(problems));
}

}  // namespace faultline::observe
