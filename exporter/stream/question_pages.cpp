#include "exporter/stream/question_pages.hpp"

#include <algorithm>
#include <iterator>

#include "common/base/number.hpp"
#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "common/wire/json_write.hpp"
#include "exporter/observe/decommission.hpp"
#include "exporter/observe/restart_plan.hpp"
#include "exporter/observe/survival.hpp"

namespace faultline::stream {

namespace {

std::vector<NamedNode> named_nodes_of(const ClusterSnapshot* snapshot) {
  std::vector<NamedNode> named;
  if (snapshot == nullptr) return named;
  for (const auto& node : snapshot->nodes) {
    named.push_back({node.id,
                     node.container.name.value_or(""),
                     node.container.id.value_or(""),
                     {node.address, node.sql_address, node.sql_dial_address.value_or(""),
                      node.http_address.value_or("")},
                     node.liveness.state == Liveness::decommissioned,
                     node.up.value_or(false),
                     node.started_at});
    for (const auto& target : snapshot->targets) {
      if (target.name != node.container.name) continue;
      std::ranges::copy(target.addresses, std::back_inserter(named.back().addresses));
    }
  }
  return named;
}

/// Sorted, each once. An empty item is no node.
std::vector<NodeId> nodes_in(Query& query, const std::string& name,
                             const ClusterSnapshot* snapshot) {
  std::vector<NodeId> nodes;
  const auto text = query.one(name);
  if (!text) return nodes;
  for (const auto item : split(*text, ',')) {
    if (const auto id = parse_integer(item); id >= 1) {
      nodes.push_back(NodeId{*id});
    } else if (const auto found = find_named(named_nodes_of(snapshot), item)) {
      nodes.push_back(snapshot->nodes[*found].id);
    } else if (found.error().code == ErrorCode::conflict) {
      query.fail(name, "is ambiguous: " + found.error().message);
    } else {
      query.fail(name, "has \"" + std::string{item} +
                           "\"; use node ids, as 1 or 1,2, or the nodes' containers or addresses");
    }
  }
  std::sort(nodes.begin(), nodes.end());
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  return nodes;
}

std::vector<NodeId> asked_nodes(Query& query, const ClusterSnapshot* snapshot) {
  // Left aside, these would turn the answer into one about fewer nodes than were meant.
  for (const char* name : {"node", "node_id", "node_ids", "locality", "zone", "region"}) {
    if (!query.all(name).empty()) query.fail(name, "is not known here; list all nodes in nodes");
  }
  auto nodes = nodes_in(query, "nodes", snapshot);
  if (nodes.empty()) query.fail("nodes", "is missing; say which nodes, as nodes=1,2");
  return nodes;
}

template <class Enum>
std::optional<Enum> choice_in(Query& query, const std::string& name,
                              const std::optional<std::string>& text) {
  const auto choice = text ? parse_enum<Enum>(*text) : std::nullopt;
  if (text && !choice) query.fail(name, "is \"" + *text + "\"; use " + names_in_words<Enum>());
  return choice;
}

bool ignores_chaosd(Query& query) {
  const auto chaosd = query.one("chaosd");
  if (chaosd && chaosd != "ignore") query.fail("chaosd", "is \"" + *chaosd + "\"; use ignore");
  return chaosd.has_value();
}

/// The reply of `answer`, or a pending one while that waits for evidence and there is time.
template <class Answer>
Reply reply_with_evidence(const Subject& subject, Query& query, observe::ImpactQuestion question,
                          const Answer& answer) {
  const milliseconds most{query.number("wait_ms", subject.waiting.most.count(), 0, 30'000)};
  question.ignores_chaosd = ignores_chaosd(query);
  // A question that makes no sense is refused even before anything has been read.
  if (query.error()) return problem(*query.error());
  const auto basis = subject.cluster->board().basis();
  if (!basis) {
    return problem({ErrorCode::unavailable, "nothing has been read from the cluster yet"});
  }
  question.asked = subject.waiting.since;
  question.waited = std::chrono::floor<milliseconds>(SystemClock{}.steady() - question.asked);
  auto known = *basis;
  for (const auto id : subject.cluster->next_nodes()) {
    known.absences.push_back({id, ReasonCode::next_in_scenario});
  }
  const auto found = answer(known, question, SystemClock{}.wall());
  if (found && found->pending && question.waited < most) {
    subject.cluster->read_again(question);
    return {.is_pending = true};
  }
  return found ? json_page(wire::to_json(*found)) : problem(found.error());
}

Reply impact_page(const Subject& subject, Query& query) {
  const auto question = read_impact_question(query, subject.cluster->board().latest().get());
  if (!question) return problem(question.error());
  return reply_with_evidence(subject, query, *question, observe::impact);
}

Reply decommission_page(const Subject& subject, Query& query) {
  observe::ImpactQuestion question;
  question.nodes = asked_nodes(query, subject.cluster->board().latest().get());
  return reply_with_evidence(subject, query, question, observe::decommission);
}

Reply restart_plan_page(const Subject& subject, Query& query) {
  const auto most = static_cast<std::size_t>(query.number("max_parallel", 1'000'000, 1, 1'000'000));
  return reply_with_evidence(
      subject, query, {}, [&](const auto& basis, const auto& question, WallTime now) {
        return Result<RestartPlan>{observe::restart_plan(basis, question, most, now)};
      });
}

Reply survival_page(const Subject& subject, Query& query) {
  const observe::SurvivalGoal goal{choice_in<SurvivalLevel>(query, "require", query.one("require")),
                                   query.all("database")};
  return reply_with_evidence(subject, query, {},
                             [&](const auto& basis, const auto& question, WallTime now) {
                               return observe::survival(basis, question, goal, now);
                             });
}

}  // namespace

ClusterPage question_page(std::string_view path) {
  if (path == kImpactPath) return impact_page;
  if (path == kDecommissionPath) return decommission_page;
  if (path == kRestartPlanPath) return restart_plan_page;
  return path == kSurvivalPath ? survival_page : nullptr;
}

Result<observe::ImpactQuestion> read_impact_question(Query& query,
                                                     const ClusterSnapshot* snapshot) {
  observe::ImpactQuestion question{asked_nodes(query, snapshot), ImpactFault::kill,
                                   nodes_in(query, "from", snapshot)};
  if (!question.from.empty()) question.fault = ImpactFault::partition;
  question.fault =
      choice_in<ImpactFault>(query, "fault", query.one("fault")).value_or(question.fault);
  if (!question.from.empty() && question.fault != ImpactFault::partition) {
    query.fail("from", "can only be used with fault=partition");
  }
  if (query.error()) return *query.error();
  return question;
}

}  // namespace faultline::stream
