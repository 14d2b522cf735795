#include "chaosd/planning/exporter_client.hpp"

#include <algorithm>
#include <map>

#include <poll.h>

#include "common/base/log.hpp"
#include "common/cluster/judgement.hpp"
#include "common/cluster/links.hpp"
#include "common/cluster/membership.hpp"
#include "common/poll/wakeup.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/snapshot_read.hpp"

namespace faultline::chaos {

namespace {

constexpr int kBetweenQuestionsMs = 50;

/// The client takes a missing field as unknown. Without these, chaosd does not act at all.
struct RequiredOfState {
  struct Headline {
    std::string state;
    FAULTLINE_FIELDS(state);
  };
  struct Node {
    NodeId node_id;
    std::string address;
    FAULTLINE_FIELDS(node_id, address);
  };
  Headline verdict;
  std::vector<Node> nodes;
  std::optional<std::int64_t> ranges_unavailable;
  std::optional<std::int64_t> ranges_underreplicated;
  FAULTLINE_FIELDS(verdict, nodes, ranges_unavailable, ranges_underreplicated);
};

struct RequiredOfImpact {
  bool valid = false;
  FAULTLINE_FIELDS(valid);
};

/// The node through which most liveness records were read.
std::optional<NodeId> gateway_among(const std::vector<NodeView>& nodes) {
  std::map<NodeId, int> records;
  for (const auto& node : nodes) {
    if (node.liveness.witness) records[*node.liveness.witness] += 1;
  }
  const auto most =
      std::ranges::max_element(records, {}, [](const auto& one) { return one.second; });
  return most == records.end() ? std::nullopt : std::optional{most->first};
}

void take_node(ClusterState& state, const NodeView& node, bool is_gateway) {
  const auto code = node.status.code;
  const bool decommissioned = node.liveness.state == Liveness::decommissioned;
  // One that is back is live too: its store only gets no new replicas or leases for a while.
  const bool live = code == NodeCode::live || code == NodeCode::back;
  const bool may_run = code == NodeCode::cut_off || code == NodeCode::suspect;
  if (node.status.gone && !may_run && !decommissioned) state.down.insert(node.id);
  if (live || decommissioned) state.well.insert(node.id);
  state.nodes.push_back({.id = node.id,
                         .address = node.address,
                         .decommissioned = decommissioned,
                         .locality = node.locality,
                         .leases = node.leader_ranges,
                         .is_gateway = is_gateway,
                         .others = {node.sql_address, node.sql_dial_address.value_or(""),
                                    node.http_address.value_or("")},
                         .up = node.up == true,
                         .sql_address = node.sql_address,
                         .started_at = node.started_at,
                         .awaits_removal = awaits_removal(node)});
}

Error unusable(const std::string& why) {
  return {ErrorCode::upstream, "the exporter's response cannot be used: " + why};
}

Error not_ours(const std::string& why) {
  return {ErrorCode::unavailable,
          "the exporter on this machine cannot be used (" + why + "); set --exporter.address"};
}

Error was_silent() { return {ErrorCode::timeout, "the exporter did not respond a moment ago"}; }

milliseconds time_left_until(Deadline deadline) {
  return std::chrono::ceil<milliseconds>(deadline - std::chrono::steady_clock::now());
}

}  // namespace

Result<ClusterState> state_of(const client::Received<ClusterSnapshot>& snapshot) {
  if (const auto required = wire::read<RequiredOfState>(snapshot.document); !required) {
    return Error{ErrorCode::upstream, "the exporter's response is not the state of a cluster: " +
                                          required.error().message};
  }
  ClusterState state;
  state.cluster_id = snapshot.cluster.cluster_id;
  state.verdict = snapshot.verdict.state;
  state.sentence = snapshot.verdict.sentence;
  state.can_lose_nodes = snapshot.verdict.can_lose_nodes;
  state.ranges_unavailable = snapshot.ranges_unavailable;
  state.under_replicated = snapshot.ranges_underreplicated;
  const auto& cluster = snapshot.cluster;
  if (cluster.nodes_known && (cluster.nodes_expected > 0 || cluster.nodes_up > 0)) {
    state.nodes_up = cluster.nodes_up;
  }
  state.measured = measured_in(snapshot);
  state.healed = snapshot.judgement.healed;
  state.not_healed = snapshot.judgement.not_healed;
  if (const auto& rebuild = snapshot.judgement.rebuild;
      rebuild && rebuild->stage == RebuildStage::rebuilt) {
    state.rebuilt = {rebuild->nodes.begin(), rebuild->nodes.end()};
  }
  if (const auto& incident = snapshot.judgement.incident; incident && incident->alert_progress)
    state.alert_progress = *incident->alert_progress;
  const auto gateway = gateway_among(snapshot.nodes);
  for (const auto& node : snapshot.nodes) take_node(state, node, node.id == gateway);
  for (const auto& cut : failing_links(snapshot.connectivity)) {
    state.well.erase(cut.a);
    state.well.erase(cut.b);
  }
  return state;
}

bool awaits_raft_gauges(const Impact& impact) {
  return impact.pending && !impact.reasons.empty() &&
         impact.reasons.front().code == ReasonCode::catching_up;
}

Result<Impact> usable_impact(const client::Received<Impact>& impact) {
  if (const auto required = wire::read<RequiredOfImpact>(impact.document); !required) {
    return unusable(required.error().message);
  }
  Impact usable = impact;
  if (usable.answer_sentence.empty()) usable.answer_sentence = "the exporter gave no reason";
  for (auto* count : {&usable.ranges_total, &usable.quorum_lost, &usable.quorum_lost_already,
                      &usable.under_replicated}) {
    if (usable.valid && !*count) return unusable("a count of ranges is missing");
    if (!usable.valid) count->reset();
  }
  return usable;
}

Result<FaultFigures> figures_of(const report::Report& report, const FaultId& fault) {
  const auto one = std::ranges::find(report.faults, fault.value, &report::Fault::id);
  if (one == report.faults.end()) {
    return Error{ErrorCode::upstream, "the exporter's report does not have " + fault.value};
  }
  FaultFigures figures{one->forecast.actual,
                       report.ranges.underreplicated_max,
                       {},
                       one->ended_at.has_value(),
                       one->forecast.result};
  // No difference of two such times overflows.
  const auto bounded = [](WallTime at) { return std::clamp(at, from_ms(0), from_ms(1LL << 43)); };
  const auto from = bounded(one->started_at);
  const auto to = bounded(one->ended_at.value_or(report.to));
  auto watched = to - from;
  for (const auto& gap : report.unseen) {
    if (gap.what == UnseenPart::clients || gap.what == UnseenPart::writes) continue;
    const auto missed = std::min(to, bounded(gap.to)) - std::max(from, bounded(gap.from));
    watched -= std::max(missed, milliseconds{0});
  }
  figures.watched = std::max(watched, milliseconds{0});
  return figures;
}

Error HttpExporter::failure_of(client::ExporterClient& exporter, std::string_view path) const {
  const auto& [no_answer, status, problem] = exporter.connection().last_failure();
  if (no_answer) return {no_answer->code, "the exporter does not respond: " + no_answer->message};
  const std::string route{path};
  if (status == 0) return unusable("it is not the document of " + route);
  if (status == 400) return {ErrorCode::invalid, problem.detail};
  if (status == 401) {
    return {ErrorCode::upstream,
            std::string{service_.has_login() ? "the exporter rejects the login; check"
                                             : "the exporter asks for a login; set"} +
                " --exporter.user and --exporter.password-file"};
  }
  const std::string detail = problem.detail.empty() ? "" : ": " + problem.detail;
  if (status == 404) {
    return {ErrorCode::unsupported, "this exporter does not serve " + route +
                                        (detail.empty() ? "; use a newer one" : detail)};
  }
  return {ErrorCode::upstream,
          "the exporter returned " + std::to_string(status) + " to " + route + detail};
}

// A client is for one thread and keeps no connection, so each call has its own.

Result<ClusterState> HttpExporter::state() {
  client::ExporterClient exporter{service_, book_};
  const auto snapshot = exporter.state(kStateLimit);
  auto state = snapshot ? state_of(*snapshot) : failure_of(exporter, client::kStateRoute);
  if (targets_ == nullptr) return state;
  // An exporter without nodes has only just started. One that is away may only be restarting.
  if (state) is_found_ = state->nodes.empty() || targets_->has_any_of(state->nodes);
  if (is_found_) return state;
  return not_ours(state ? "it watches other nodes" : state.error().message);
}

Result<FaultFigures> HttpExporter::figures(const FaultId& fault) {
  client::ExporterClient exporter{service_, book_};
  const auto report = exporter.report(fault.value, kStateLimit);
  if (report) return figures_of(*report, fault);
  auto error = failure_of(exporter, client::kReportsRoute + fault.value);
  if (error.code != ErrorCode::unsupported) return error;
  return Error{ErrorCode::not_found,
               "the exporter has no report of it; is its --chaosd.address set?"};
}

Result<Impact> HttpExporter::ask(const ImpactQuestion& question, milliseconds waited,
                                 milliseconds wait, Deadline deadline) {
  client::ExporterClient exporter{service_, book_};
  const auto within = question.renewed_within + waited;
  const api::ImpactRequest request{{question.nodes.begin(), question.nodes.end()},
                                   question.fault,
                                   {question.from.begin(), question.from.end()},
                                   std::min(within, api::ImpactRequest::kRenewedWithinMax)};
  // Our faults are among the nodes, and a scenario's next step gets a plan of its own.
  const auto impact = exporter.ask(
      request, {.wait = wait, .limit = time_left_until(deadline), .ignores_chaosd = true});
  if (!impact) return failure_of(exporter, request.kPath);
  // Another exporter may have taken the port since the nodes were read.
  if (targets_ != nullptr &&
      impact->origin.value_or(AnswerOrigin{}).cluster_id != targets_->cluster_id())
    return not_ours("it watches another cluster");
  return usable_impact(*impact);
}

Result<Impact> HttpExporter::impact(const ImpactQuestion& question, bool patient) {
  const SteadyTime now = clock_.now().steady;
  if (now < no_impact_before_.load()) return was_silent();
  // Briefly at first, so that an exporter that hangs costs little.
  const Deadline deadline = now + kImpactLimit;
  auto impact = ask(question, {}, milliseconds{question.at_once ? 0 : 300}, deadline);
  // Also when it could not be connected to in time; a refused connection costs none.
  if (!impact && std::chrono::steady_clock::now() >= deadline) {
    no_impact_before_ = clock_.now().steady + kRestAfterTimeout;
  }
  if (!patient || !impact || !impact->pending) return impact;
  const auto waited = [&] { return std::chrono::floor<milliseconds>(clock_.now().steady - now); };
  impact = ask(question, waited(), kEvidenceLimit, deadline + kEvidenceLimit);
  if (!impact || !awaits_raft_gauges(*impact)) return impact;
  // The gauges that show whether a node has caught up take longer than a sign of life.
  return ask(question, waited(), kEvidenceLimit, deadline + 2 * kEvidenceLimit);
}

Result<std::vector<Reservation>> HttpExporter::reservations() {
  if (clock_.now().steady < no_impact_before_.load()) return was_silent();
  client::ExporterClient exporter{service_, book_};
  const auto list = exporter.reservations(kStateLimit);
  if (list) return list->reservations;
  // A success without a list, or a 404, is from an exporter that reserves nothing.
  const auto& [no_answer, status, problem] = exporter.connection().last_failure();
  if (!no_answer && (status == 0 || status == 404)) return std::vector<Reservation>{};
  return failure_of(exporter, api::ReserveRequest::kPath);
}

Result<TableLeases> HttpExporter::leaseholders(const std::string& table) {
  client::ExporterClient exporter{service_, book_};
  const Deadline deadline = clock_.now().steady + kLeaseholdersLimit;
  while (true) {
    auto leases = exporter.leaseholders(table, time_left_until(deadline));
    if (!leases) return failure_of(exporter, client::kLeaseholdersRoute);
    if (leases->state == TableLeases::State::unknown) {
      return Error{ErrorCode::conflict, leases->reason};
    }
    if (leases->state == TableLeases::State::known) {
      if (!leases->nodes.empty()) return leases;
      return Error{ErrorCode::conflict, leases->table + " has no range with a lease"};
    }
    if (clock_.now().steady >= deadline) {
      return Error{ErrorCode::timeout, "the exporter got no response from the cluster in time"};
    }
    (void)::poll(nullptr, 0, kBetweenQuestionsMs);
  }
}

Result<AlertsView> HttpExporter::alerts(const AlertLabels& match) {
  client::ExporterClient exporter{service_, book_};
  auto view = exporter.alerts(match, kStateLimit);
  if (view) return view;
  return failure_of(exporter, AlertsView::kPath);
}

void keep_nodes_known(const std::stop_token& stop, Exporter& exporter, TargetBoard& board,
                      const ChaosClock& clock) {
  constexpr milliseconds kWhileUnresolved{1000};
  constexpr milliseconds kAtRest{10'000};
  // An exporter that starts with us first listens, then knows the nodes, and then their leases.
  const auto young_until = std::chrono::steady_clock::now() + std::chrono::seconds{30};
  const auto lacks_leases = [](const NodeAddress& node) { return node.up && !node.leases; };
  poll::Wakeup pause;  // Never rung.
  const Logger log = make_logger("chaosd.exporter");
  while (!stop.stop_requested()) {
    const auto state = exporter.state();
    const std::string failed_before = board.nodes_failure();
    board.put_nodes(state ? Result{state->nodes} : state.error(), clock.now().wall,
                    state ? state->cluster_id : std::nullopt);
    if (!state && state.error().message != failed_before) {
      log.warn("cannot read the nodes from the exporter", {{"error", state.error().message}});
    }
    const bool is_learning =
        std::chrono::steady_clock::now() < young_until &&
        (!state || state->nodes.empty() || std::ranges::any_of(state->nodes, lacks_leases));
    const auto rest = board.has_unresolved() || is_learning ? kWhileUnresolved : kAtRest;
    (void)pause.wait(stop, std::chrono::steady_clock::now() + rest);
  }
}

}  // namespace faultline::chaos
