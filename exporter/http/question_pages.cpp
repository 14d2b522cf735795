#include "exporter/http/question_pages.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "common/api/codec.hpp"
#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "exporter/questions/ask.hpp"

namespace faultline::stream {

namespace {

/// Returns the nodes in the parameter `name`, sorted and each once. An empty item is an error.
std::vector<NodeId> nodes_in(Query& query, const std::string& name,
                             const ClusterSnapshot* snapshot) {
  std::vector<NodeId> nodes;
  const auto text = query.one(name);
  if (!text) return nodes;
  for (const auto item : split(*text, ',')) {
    if (const auto id = parse_integer(item); id >= 1) {
      nodes.push_back(NodeId{*id});
    } else if (const auto found = find_named(
                   snapshot != nullptr ? named_nodes(*snapshot) : std::vector<NamedNode>{}, item)) {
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
  // If these parameters were ignored, the answer would be about fewer nodes than were meant.
  for (const char* name : {"node", "node_id", "node_ids", "locality", "zone", "region"}) {
    if (!query.all(name).empty()) query.fail(name, "is not known here; list all nodes in nodes");
  }
  auto nodes = nodes_in(query, "nodes", snapshot);
  if (nodes.empty()) query.fail("nodes", "is missing; say which nodes, as nodes=1,2");
  return nodes;
}

bool ignores_chaosd(Query& query) {
  const auto chaosd = query.one("chaosd");
  if (chaosd && chaosd != "ignore") query.fail("chaosd", "is \"" + *chaosd + "\"; use ignore");
  return chaosd.has_value();
}

milliseconds renewed_within(Query& query) {
  constexpr auto kMax = api::ImpactRequest::kRenewedWithinMax;
  return milliseconds{query.number("renewed_within_ms", 0, 0, kMax.count())};
}

Reply page_of(const auto& answer) { return json_page(api::encode(answer)); }

/// A refusal is an error, so that `curl --fail` does not go on to stop the node.
Reply page_of(const api::Reserved& answer) {
  if (answer.reservation) return json_page(api::encode(answer));
  return problem_with(api::encode(answer), 409, "conflict", answer.impact.answer_sentence);
}

template <class Request>
Reply reply_to(const Request& request, const Subject& subject, Query& query) {
  const milliseconds most{query.number("wait_ms", subject.waiting.most.count(), 0, 30'000)};
  const questions::AskOptions options{subject.waiting.since, most, ignores_chaosd(query)};
  // A question that makes no sense is refused even before anything has been read.
  if (query.error()) return problem(*query.error());
  const auto attempt = questions::ask(*subject.cluster, request, options);
  if (!attempt) return {.is_pending = true, .waits_until = options.asked + most};
  const auto& answer = *attempt;
  return answer ? page_of(*answer) : problem(answer.error());
}

Reply impact_page(const Subject& subject, Query& query) {
  const auto request = read_impact_question(query, subject.cluster->board().latest().get());
  return request ? reply_to(*request, subject, query) : problem(request.error());
}

Reply decommission_page(const Subject& subject, Query& query) {
  const auto snapshot = subject.cluster->board().latest();
  return reply_to(api::DecommissionRequest{asked_nodes(query, snapshot.get()),
                                           query.one("holder").value_or("")},
                  subject, query);
}

Reply restart_plan_page(const Subject& subject, Query& query) {
  constexpr auto kNoLimit = api::RestartPlanRequest::kNoLimit;
  const api::RestartPlanRequest request{query.number("max_parallel", kNoLimit, 1, kNoLimit),
                                        renewed_within(query)};
  return reply_to(request, subject, query);
}

Reply survival_page(const Subject& subject, Query& query) {
  api::SurvivalRequest request{query.choice<SurvivalLevel>("require"), query.all("database")};
  if (const auto nodes = query.number("require_nodes", 0, 1, request.kNodesMax); nodes > 0)
    request.require_nodes = nodes;
  return reply_to(request, subject, query);
}

Reply overview_page(const Subject& subject, Query& /*query*/) {
  const auto overview = subject.cluster->overview();
  return overview ? json_page(api::encode(*overview)) : problem(overview.error());
}

std::optional<RestartRun> restart_run_in(Query& query, const ClusterSnapshot* snapshot) {
  constexpr std::int64_t kYear2200 = 7'258'118'400'000;
  const auto nodes = nodes_in(query, "run_nodes", snapshot);
  const auto before = query.number("run_started_before_ms", -1, 0, kYear2200);
  const auto pause = query.number("run_pause_ms", 0, 0, api::ReserveRequest::kDurationMax.count());
  if (nodes.empty() != (before < 0))
    query.fail("run_nodes", "and run_started_before_ms must be given together");
  if (nodes.empty()) return std::nullopt;
  return RestartRun{nodes, from_ms(before), milliseconds{pause}};
}

api::ReserveRequest reserve_request_in(const Subject& subject, Query& query,
                                       const std::optional<std::string>& id) {
  using Reserve = api::ReserveRequest;
  Reserve request{asked_nodes(query, subject.cluster->board().latest().get()),
                  milliseconds{query.number("duration_ms", 0, Reserve::kDurationMin.count(),
                                            Reserve::kDurationMax.count())},
                  query.one("holder").value_or("")};
  if (request.duration.count() == 0) {
    query.fail("duration_ms", "is missing; say for how long, as duration_ms=600000");
  }
  if (request.holder.size() > Reserve::kHolderBytesMax) {
    query.fail("holder", "is too long; use at most " + counted(Reserve::kHolderBytesMax, "byte"));
  }
  if (trimmed(request.holder).empty()) request.holder = Reserve::kNoHolder;
  if (id && !api::is_reservation_id(*id)) {
    query.fail("id", "must be r- and 1 to 32 hexadecimal digits in lower case");
  }
  request.id = id.value_or("");
  request.replaces = query.one("replaces").value_or("");
  if (!request.replaces.empty() && !api::is_reservation_id(request.replaces)) {
    query.fail("replaces", "must be the id of a reservation");
  }
  if (const auto hold = query.number("hold_ms", -1, 0, Reserve::kDurationMax.count()); hold >= 0) {
    request.hold = milliseconds{hold};
  }
  request.run = restart_run_in(query, subject.cluster->board().latest().get());
  return request;
}

}  // namespace

ClusterPage question_page(std::string_view path) {
  if (path == api::ImpactRequest::kPath) return impact_page;
  if (path == api::DecommissionRequest::kPath) return decommission_page;
  if (path == api::RestartPlanRequest::kPath) return restart_plan_page;
  if (path == api::kOverviewPath) return overview_page;
  return path == api::SurvivalRequest::kPath ? survival_page : nullptr;
}

Reply reserve_page(const Subject& subject, Query& query) {
  return reply_to(reserve_request_in(subject, query, query.one("id")), subject, query);
}

Reply renew_page(const Subject& subject, const std::string& id, Query& query) {
  const auto request = reserve_request_in(subject, query, id);
  if (query.error()) return problem(*query.error());
  const auto renewed = questions::renew(*subject.cluster, request);
  return renewed ? json_page(api::encode(api::ReservationList{{*renewed}}))
                 : problem(renewed.error());
}

Reply release_page(const Subject& subject, const std::string& id) {
  const auto released = subject.cluster->reservations().release(id);
  if (!released) return problem(released.error());
  subject.cluster->publish_soon();
  return json_page(api::encode(api::ReservationList{{*released}}));
}

Reply reservations_page(const Subject& subject) {
  constexpr milliseconds kReadTakesMax{3'000};
  const auto asked = subject.waiting.since;
  if (const auto why = subject.cluster->reservations().why_unknown(asked); !why.empty()) {
    if (subject.cluster->clock().steady() - asked < kReadTakesMax) return {.is_pending = true};
    return problem({ErrorCode::unavailable, why});
  }
  const auto& kept = subject.cluster->reservations();
  return json_page(api::encode(api::ReservationList{kept.list(), kept.disk_problem()}));
}

Result<api::ImpactRequest> read_impact_question(Query& query, const ClusterSnapshot* snapshot) {
  api::ImpactRequest question{asked_nodes(query, snapshot), ImpactFault::kill,
                              nodes_in(query, "from", snapshot)};
  question.renewed_within = renewed_within(query);
  question.holder = query.one("holder").value_or("");
  if (!question.from.empty()) question.fault = ImpactFault::partition;
  question.fault = query.choice<ImpactFault>("fault").value_or(question.fault);
  if (!question.from.empty() && question.fault != ImpactFault::partition) {
    query.fail("from", "can only be used with fault=partition");
  }
  if (query.error()) return *query.error();
  return question;
}

}  // namespace faultline::stream
