#include "common/client/exporter_client.hpp"

#include <utility>

#include "common/base/url.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/snapshot_read.hpp"

namespace faultline::client {

namespace {

/// Returns a query parameter such as "nodes=1,2&", or "" if there are no nodes.
std::string nodes_parameter(const char* name, const std::vector<NodeId>& nodes) {
  std::string ids;
  for (const auto id : nodes) ids += (ids.empty() ? "=" : ",") + std::to_string(id.value);
  return ids.empty() ? "" : name + ids + "&";
}

std::string text_parameter(const std::string& name, std::string_view value) {
  return name + "=" + percent_encoded(value) + "&";
}

std::string renewal_parameter(milliseconds within) {
  return within.count() > 0 ? text_parameter("renewed_within_ms", std::to_string(within.count()))
                            : "";
}

std::string holder_parameter(const std::string& holder) {
  return holder.empty() ? "" : text_parameter("holder", holder);
}

constexpr Member kHasAnswer{"answer", kString};
constexpr Member kHasReservations{"reservations", kList};

/// For a caller that reserves nodes, a missing login or token is a refusal: retrying does not help.
Result<nlohmann::json> with_401_as_forbidden(Result<nlohmann::json> answer) {
  if (answer || answer.error().code != ErrorCode::unauthorized) return answer;
  return Error{ErrorCode::forbidden, answer.error().message};
}

std::string parameters_of(const api::ReserveRequest& request) {
  auto query = nodes_parameter("nodes", request.nodes) +
               text_parameter("duration_ms", std::to_string(request.duration.count())) +
               text_parameter("holder", request.holder);
  if (!request.id.empty()) query += text_parameter("id", request.id);
  if (request.hold) query += text_parameter("hold_ms", std::to_string(request.hold->count()));
  if (!request.replaces.empty()) query += text_parameter("replaces", request.replaces);
  if (const auto& run = request.run) {
    query += nodes_parameter("run_nodes", run->nodes) +
             text_parameter("run_started_before_ms", std::to_string(to_ms(run->started_before))) +
             text_parameter("run_pause_ms", std::to_string(run->pause.count()));
  }
  return query;
}

}  // namespace

ExporterClient::ExporterClient(net::HttpService service, net::AddressBook& book, std::string target)
    : connection_("the exporter", "--exporter", std::move(service), book),
      target_(std::move(target)) {}

std::string ExporterClient::for_target(std::string path) const {
  if (target_.empty()) return path;
  if (!path.ends_with('?') && !path.ends_with('&')) path += path.contains('?') ? '&' : '?';
  return path + "target=" + percent_encoded(target_);
}

Result<Received<ClusterSnapshot>> ExporterClient::state(milliseconds limit) {
  auto document =
      connection_.get(for_target(kStateRoute), {{"verdict", kObject}, {"nodes", kList}}, limit);
  if (document) return read_state(std::move(*document));
  // Every exporter has this route, so without a target a 404 comes from some other program.
  const bool lacks_route = document.error().code == ErrorCode::not_found && target_.empty();
  return lacks_route ? connection_.another_program() : document.error();
}

Result<Ranges> ExporterClient::ranges() {
  const auto document = connection_.get(for_target("/api/v1/ranges?leases=0"), {{"tables", kList}});
  if (!document) return document.error();
  return wire::read_leniently<Ranges>(*document, wire::Texts::printable);
}

Result<AlertsView> ExporterClient::alerts(const AlertLabels& match, milliseconds limit) {
  std::string target = std::string{AlertsView::kPath} + "?";
  for (const auto& [label, value] : match)
    target += text_parameter("label", std::string{label}.append("=").append(value));
  const auto document = connection_.get(for_target(target), {{"selections", kList}}, limit);
  if (!document) return document.error();
  return wire::read_leniently<AlertsView>(*document, wire::Texts::printable);
}

Result<TableLeases> ExporterClient::leaseholders(const std::string& table, milliseconds limit) {
  const auto document = connection_.get(
      for_target(kLeaseholdersRoute + ("?table=" + percent_encoded(table))), {}, limit);
  if (!document) return document.error();
  // Read strictly, because the answer chooses the target of a fault.
  return wire::read<TableLeases>(wire::with_printable_texts(*document));
}

Result<Received<Impact>> ExporterClient::ask(const api::ImpactRequest& request,
                                             const AskOptions& options) {
  const auto query = nodes_parameter("nodes", request.nodes) +
                     text_parameter("fault", to_string(request.fault)) +
                     nodes_parameter("from", request.from) +
                     renewal_parameter(request.renewed_within) + holder_parameter(request.holder);
  auto document =
      get_answer(request.kPath, query, {{"valid", nlohmann::json::value_t::boolean}}, options);
  if (!document) return document.error();
  return read_impact(std::move(*document));
}

Result<Received<Decommission>> ExporterClient::ask(const api::DecommissionRequest& request,
                                                   const AskOptions& options) {
  const auto query = nodes_parameter("nodes", request.nodes) + holder_parameter(request.holder);
  return received<Decommission>(get_answer(request.kPath, query, {kHasAnswer}, options));
}

Result<Received<RestartPlan>> ExporterClient::ask(const api::RestartPlanRequest& request,
                                                  const AskOptions& options) {
  const auto query = text_parameter("max_parallel", std::to_string(request.max_parallel)) +
                     renewal_parameter(request.renewed_within);
  return received<RestartPlan>(get_answer(request.kPath, query, {kHasAnswer}, options));
}

Result<Received<Survival>> ExporterClient::ask(const api::SurvivalRequest& request,
                                               const AskOptions& options) {
  std::string query = request.require ? text_parameter("require", to_string(*request.require)) : "";
  if (request.require_nodes)
    query += text_parameter("require_nodes", std::to_string(*request.require_nodes));
  for (const auto& database : request.databases) query += text_parameter("database", database);
  return received<Survival>(get_answer(request.kPath, query, {kHasAnswer}, options));
}

Result<Received<api::Reserved>> ExporterClient::reserve(const api::ReserveRequest& request,
                                                        const AskOptions& options) {
  const auto target = std::string{request.kPath} + "?" + parameters_of(request) +
                      "wait_ms=" + std::to_string(options.wait.count());
  auto document =
      connection_.post(for_target(target), nullptr, {{"impact", kObject}}, options.limit);
  // A refusal is a problem document that also has the whole answer.
  const auto& failure = connection_.last_failure();
  if (failure.status == 409 && failure.problem.document.contains("impact"))
    document = failure.problem.document;
  auto answer = received<api::Reserved>(with_401_as_forbidden(std::move(document)));
  if (answer && answer->impact.answer == YesNo::yes && !answer->reservation) {
    return connection_.another_program(" (it approves the stop but reserves nothing)");
  }
  return answer;
}

Result<Received<api::ReservationList>> ExporterClient::reservations(milliseconds limit) {
  return received<api::ReservationList>(with_401_as_forbidden(connection_.get(
      for_target(std::string{api::ReserveRequest::kPath}), {kHasReservations}, limit)));
}

Status ExporterClient::renew(const api::ReserveRequest& request) {
  const auto renewed = with_401_as_forbidden(connection_.post(
      for_target(std::string{request.kPath} + "/" + request.id + "?" + parameters_of(request)),
      nullptr, {kHasReservations}));
  return renewed ? Status{kDone} : renewed.error();
}

Status ExporterClient::release(const std::string& id) {
  const auto released = with_401_as_forbidden(connection_.remove(
      for_target(std::string{api::ReserveRequest::kPath} + "/" + percent_encoded(id)),
      {kHasReservations}));
  return released ? Status{kDone} : released.error();
}

Result<Received<api::GateStatus>> ExporterClient::gate() {
  return received<api::GateStatus>(connection_.get(std::string{api::GateStatus::kPath},
                                                   {{"problems", nlohmann::json::value_t::array}}));
}

Result<report::Report> ExporterClient::report(const std::string& id, milliseconds limit) {
  const auto document = connection_.get(for_target(kReportsRoute + id), {{"faults", kList}}, limit);
  if (!document) return document.error();
  return read_report(*document);
}

Result<std::string> ExporterClient::report_text(const std::string& id, milliseconds limit,
                                                const std::string& format) {
  return connection_.get_text(
      for_target(kReportsRoute + id + (format.empty() ? "" : "?format=" + format)), limit);
}

Result<std::string> ExporterClient::recording(const RecordingRequest& request, milliseconds limit) {
  std::string target = "/api/v1/recording?from=" + std::to_string(to_ms(request.from));
  if (request.to) target += "&to=" + std::to_string(to_ms(*request.to));
  if (request.step.count() > 0) target += "&step=" + std::to_string(request.step.count());
  return connection_.get_text(for_target(target), limit);
}

Result<nlohmann::json> ExporterClient::get_answer(std::string_view path, const std::string& query,
                                                  RequiredMembers shape,
                                                  const AskOptions& options) {
  const auto target = std::string{path} + "?" + query +
                      (options.ignores_chaosd ? "chaosd=ignore&" : "") +
                      "wait_ms=" + std::to_string(options.wait.count());
  return connection_.get(for_target(target), shape, options.limit);
}

Received<ClusterSnapshot> read_state(nlohmann::json document) {
  return {wire::read_snapshot(wire::with_printable_texts(document)), std::move(document)};
}

Received<Impact> read_impact(nlohmann::json document) {
  auto impact = api::decode<Impact>(document);
  return {std::move(impact), std::move(document)};
}

report::Report read_report(const nlohmann::json& document) {
  return wire::read_leniently<report::Report>(document, wire::Texts::printable);
}

}  // namespace faultline::client
