#include "chaosd/service/exporter_client.hpp"

#include <algorithm>
#include <map>

#include <poll.h>

#include "common/base/log.hpp"
#include "common/base/percent_encode.hpp"
#include "common/cluster/judgement.hpp"
#include "common/poll/wakeup.hpp"
#include "common/wire/json_at.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;

constexpr int kBetweenQuestionsMs = 50;

std::string list(const std::set<NodeId>& nodes) {
  std::string text;
  for (const auto node : nodes) text += (text.empty() ? "" : ",") + std::to_string(node.value);
  return text;
}

/// An exporter of an earlier release has no status, and only says whether a node is up.
void take_status(ClusterState& state, NodeAddress& address, const json& node) {
  const auto code =
      parse_enum<NodeCode>(wire::text_at(node, "status/code")).value_or(NodeCode::unknown);
  const bool judged = code != NodeCode::unknown;
  address.decommissioned = wire::text_at(node, "liveness/state") == "decommissioned";
  const bool gone = judged ? wire::is_true_at(node, "status/gone") : wire::at(node, "up") == false;
  const bool live =
      judged ? code == NodeCode::live : wire::text_at(node, "liveness/state") == "live";
  const bool may_run = code == NodeCode::cut_off || code == NodeCode::suspect;
  if (gone && !may_run && !address.decommissioned) state.down.insert(address.id);
  if (live || address.decommissioned) state.well.insert(address.id);
}

/// Takes those out that cannot connect to another node.
void take_cut(std::set<NodeId>& well, const json& state) {
  for (const auto& cut : wire::list_at(state, "connectivity/cuts")) {
    for (const auto& node : wire::list_at(cut, "nodes")) {
      if (node.is_number_integer()) well.erase(NodeId{node.get<std::int64_t>()});
    }
  }
}

/// The gateway is the node through which most liveness records were read.
void mark_gateway(std::vector<NodeAddress>& nodes, const std::map<std::int64_t, int>& witnesses) {
  const auto most = std::ranges::max_element(
      witnesses, [](const auto& a, const auto& b) { return a.second < b.second; });
  if (most == witnesses.end()) return;
  for (auto& node : nodes) node.is_gateway = node.id.value == most->first;
}

Status read_nodes(const json& nodes, ClusterState& state) {
  std::map<std::int64_t, int> witnesses;  // How many records were read through each node.
  for (const auto& node : nodes) {
    wire::ObjectReader reader{node, "/nodes/" + std::to_string(state.nodes.size())};
    NodeAddress address{NodeId{reader.integer("node_id")}, reader.text("address")};
    if (reader.error()) return *reader.error();
    // Only selections need these: a wrong type leaves them unknown.
    address.locality = reader.maybe_text("locality").value_or("");
    address.leases = reader.maybe_integer("leader_ranges");
    for (const char* other : {"sql_address", "sql_dial_address", "http_address"}) {
      address.others.push_back(wire::text_at(node, other));
    }
    address.up = wire::is_true_at(node, "up");
    if (const auto witness = wire::number_at(node, "liveness/witness_node_id"))
      witnesses[*witness] += 1;
    take_status(state, address, node);
    state.nodes.push_back(std::move(address));
  }
  mark_gateway(state.nodes, witnesses);
  return kDone;
}

Error unusable(const Error& error) {
  return {ErrorCode::upstream, "the exporter's answer cannot be used: " + error.message};
}

/// The sentence of a problem+json, if it is one.
std::string detail_of(const std::string& body) {
  const auto document = wire::parse_json(body);
  if (!document) return "";
  return wire::ObjectReader{*document, ""}.maybe_text("detail").value_or("");
}

}  // namespace

Result<ClusterState> read_state(std::string_view body) {
  const auto document = wire::parse_json(body);
  if (!document || !document->is_object() || !document->contains("verdict") ||
      !document->contains("nodes") || !(*document)["nodes"].is_array()) {
    return Error{ErrorCode::upstream, "the exporter's answer is not the state of a cluster"};
  }
  ClusterState state;
  wire::ObjectReader headline{(*document)["verdict"], "/verdict"};
  state.verdict = parse_enum<VerdictState>(headline.text("state")).value_or(VerdictState::unknown);
  state.sentence = headline.text_or("sentence", "");
  state.can_lose_nodes = headline.maybe_integer("can_lose_nodes");
  if (headline.error()) return unusable(*headline.error());
  wire::ObjectReader counts{*document, ""};
  state.ranges_unavailable = counts.maybe_integer("ranges_unavailable");
  state.under_replicated = counts.maybe_integer("ranges_underreplicated");
  if (counts.error()) return unusable(*counts.error());
  state.nodes_up = wire::number_at(*document, "cluster/nodes_up");
  state.has_ledger = wire::at(*document, "ledger").is_object();
  state.has_clients = state.has_ledger || wire::is_true_at(*document, "clients/valid") ||
                      wire::is_true_at(*document, "traffic/valid");
  if (const auto& healed = wire::at(*document, "judgement/healed"); healed.is_boolean()) {
    state.healed = healed.get<bool>();
  }
  state.not_healed = wire::text_at(*document, "judgement/not_healed");
  const auto nodes = read_nodes((*document)["nodes"], state);
  if (!nodes) return unusable(nodes.error());
  take_cut(state.well, *document);
  return state;
}

bool awaits_raft_gauges(const Impact& impact) {
  return impact.pending && !impact.reasons.empty() &&
         impact.reasons.front().code == ReasonCode::catching_up;
}

Result<Impact> read_impact(std::string_view body) {
  const auto document = wire::parse_json(body);
  if (!document) return unusable(document.error());
  wire::ObjectReader reader{*document, ""};
  Impact impact;
  impact.valid = reader.boolean("valid");
  impact.reason = reader.text_or("reason", "");
  impact.answer = reader.get<std::optional<ImpactAnswer>>("answer").value_or(ImpactAnswer::yes);
  impact.answer_sentence = reader.text_or("answer_sentence", "");
  impact.pending = wire::is_true_at(*document, "pending");
  for (const auto& reason : wire::list_at(*document, "reasons")) {
    if (auto known = wire::read<ImpactReason>(reason))
      impact.reasons.push_back(std::move(known).value());
  }
  if (impact.valid) {
    impact.ranges_total = reader.integer("ranges_total");
    impact.lease_lost = reader.maybe_integer("lease_lost");
    impact.quorum_lost = reader.integer("quorum_lost");
    impact.quorum_lost_already = reader.integer("quorum_lost_already");
    impact.under_replicated = reader.integer("under_replicated");
    impact.system_ranges = reader.texts_or_empty("system_ranges");
    impact.can_lose_nodes_after = reader.maybe_integer("can_lose_nodes_after");
    impact.sentence = reader.text_or("sentence", "");
  }
  if (reader.error()) return unusable(*reader.error());
  return impact;
}

Result<FaultFigures> read_figures(std::string_view body, const FaultId& fault) {
  const auto report = wire::parse_json(body);
  if (!report) return unusable(report.error());
  for (const auto& one : wire::list_at(*report, "faults")) {
    if (wire::text_at(one, "id") != fault.value) continue;
    const auto time = [](const json& part, const char* name) {
      return from_ms(
          std::clamp<std::int64_t>(wire::number_at(part, name).value_or(0), 0, 1LL << 43));
    };
    FaultFigures figures{wire::number_at(one, "forecast/actual"),
                         wire::number_at(*report, "ranges/underreplicated_max"), std::nullopt,
                         wire::number_at(one, "ended_at_ms").has_value()};
    if (!report->contains("result")) return figures;
    figures.grade = wire::text_at(one, "forecast/result");
    const auto from = time(one, "started_at_ms");
    const auto to = figures.has_ended ? time(one, "ended_at_ms") : time(*report, "to_ms");
    auto watched = to - from;
    for (const auto& gap : wire::list_at(*report, "unseen")) {
      const auto what = parse_enum<UnseenPart>(wire::text_at(gap, "what"));
      if (what == UnseenPart::clients || what == UnseenPart::writes) continue;
      const auto missed = std::min(to, time(gap, "to_ms")) - std::max(from, time(gap, "from_ms"));
      watched -= std::max(missed, milliseconds{0});
    }
    figures.watched = std::max(watched, milliseconds{0});
    return figures;
  }
  return Error{ErrorCode::upstream, "the exporter's report does not have " + fault.value};
}

Result<std::string> ExporterClient::get(const std::string& target, Deadline deadline) {
  const auto answer = client_.call(service_.request(target), deadline);
  if (!answer) {
    return Error{answer.error().code, "the exporter does not answer: " + answer.error().message};
  }
  if (answer->status == 200) return answer->body;
  const std::string path = target.substr(0, target.find('?'));
  const std::string detail = detail_of(answer->body);
  if (answer->status == 400) return Error{ErrorCode::invalid, detail};
  if (answer->status == 401) {
    return Error{ErrorCode::upstream,
                 std::string{service_.has_login() ? "the exporter rejects the login; check"
                                                  : "the exporter asks for a login; set"} +
                     " --exporter.user and --exporter.password-file"};
  }
  if (answer->status == 404) {
    return Error{ErrorCode::unsupported,
                 "this exporter does not serve " + path +
                     (detail.empty() ? "; use a newer one" : ": " + detail)};
  }
  return Error{ErrorCode::upstream, "the exporter answered " + std::to_string(answer->status) +
                                        " to " + path + (detail.empty() ? "" : ": " + detail)};
}

Result<ClusterState> ExporterClient::state() {
  const auto body = get("/api/v1/state", clock_.now().steady + kStateLimit);
  if (!body) return body.error();
  return read_state(*body);
}

Result<FaultFigures> ExporterClient::figures(const FaultId& fault) {
  const auto body = get("/api/v1/reports/" + fault.value, clock_.now().steady + kStateLimit);
  if (body) return read_figures(*body, fault);
  if (body.error().code != ErrorCode::unsupported) return body.error();
  return Error{ErrorCode::not_found,
               "the exporter has no report of it; is its --chaosd.address set?"};
}

Result<Impact> ExporterClient::impact(const ImpactQuestion& question, bool patient) {
  const SteadyTime now = clock_.now().steady;
  if (now < no_impact_before_.load()) {
    return Error{ErrorCode::timeout, "the exporter did not answer a moment ago"};
  }
  // Our faults are among the nodes, and a scenario's next step gets a plan of its own.
  const auto target = "/api/v1/impact?nodes=" + list(question.nodes) +
                      "&fault=" + std::string{to_string(question.fault)} +
                      (question.from.empty() ? "" : "&from=" + list(question.from)) +
                      "&chaosd=ignore&wait_ms=";
  // Briefly at first, so that an exporter that hangs costs little.
  const Deadline deadline = now + kImpactLimit;
  const auto body = get(target + (question.at_once ? "0" : "300"), deadline);
  if (body) {
    auto impact = read_impact(*body);
    if (!patient || !impact || !impact->pending) return impact;
    const auto wait = [&](Deadline until) {
      const auto later = get(target + std::to_string(kEvidenceLimit.count()), until);
      return later ? read_impact(*later) : later.error();
    };
    impact = wait(deadline + kEvidenceLimit);
    // The gauges that show whether a node has caught up take longer than a sign of life.
    return impact && awaits_raft_gauges(*impact) ? wait(deadline + 2 * kEvidenceLimit) : impact;
  }
  // Also when it could not be connected to in time; a refused connection costs none.
  if (std::chrono::steady_clock::now() >= deadline) {
    no_impact_before_ = clock_.now().steady + kRestAfterTimeout;
  }
  return body.error();
}

Result<TableLeases> ExporterClient::leaseholders(const std::string& table) {
  const Deadline deadline = clock_.now().steady + kLeaseholdersLimit;
  while (true) {
    const auto body = get("/api/v1/leaseholders?table=" + percent_encoded(table), deadline);
    if (!body) return body.error();
    auto leases = wire::read_document<TableLeases>(*body);
    if (!leases) return unusable(leases.error());
    if (leases->state == TableLeases::State::unknown) {
      return Error{ErrorCode::conflict, leases->reason};
    }
    if (leases->state == TableLeases::State::known) {
      if (!leases->nodes.empty()) return leases;
      return Error{ErrorCode::conflict, leases->table + " has no range with a lease"};
    }
    if (clock_.now().steady >= deadline) {
      return Error{ErrorCode::timeout, "the exporter had no answer from the cluster in time"};
    }
    (void)::poll(nullptr, 0, kBetweenQuestionsMs);
  }
}

void keep_nodes_known(const std::stop_token& stop, Exporter& exporter, TargetBoard& board,
                      const ChaosClock& clock) {
  constexpr milliseconds kWhileUnresolved{1000};
  constexpr milliseconds kAtRest{10'000};
  // An exporter that starts with us knows the nodes before it knows their leases.
  const auto young_until = std::chrono::steady_clock::now() + std::chrono::seconds{30};
  const auto lacks_leases = [](const NodeAddress& node) { return node.up && !node.leases; };
  poll::Wakeup pause;  // Never rung.
  const Logger log = make_logger("chaosd.exporter");
  while (!stop.stop_requested()) {
    const auto state = exporter.state();
    const std::string failed_before = board.nodes_failure();
    board.put_nodes(state ? Result{state->nodes} : state.error(), clock.now().wall);
    if (!state && state.error().message != failed_before) {
      log->warn("cannot read the nodes from the exporter error={}", state.error().message);
    }
    const bool is_learning = state && std::chrono::steady_clock::now() < young_until &&
                             std::ranges::any_of(state->nodes, lacks_leases);
    const auto rest = board.has_unresolved() || is_learning ? kWhileUnresolved : kAtRest;
    (void)pause.wait(stop, std::chrono::steady_clock::now() + rest);
  }
}

}  // namespace faultline::chaos
