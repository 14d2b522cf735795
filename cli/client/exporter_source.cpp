#include "cli/client/exporter_source.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "common/wire/json_write.hpp"
#include "exporter/sources/placement.hpp"

namespace faultline::cli {

Result<ClusterSnapshot> ExporterSource::state() {
  auto state = exporter_.state();
  if (!state) return state.error();
  judge::Judge judge;
  return with_judgement(std::move(*state), judge);
}

template <class Request>
ClusterSource::Reply<typename Request::Answer> ExporterSource::await_answer(
    const Request& request) {
  auto answer = exporter_.ask(request, {patience_});
  for (auto waited = patience_;
       patience_ == kEvidenceTakes && waited < sources::PlacementSource::kLongRead && answer &&
       answer->pending && !answer->ranges_total && awaits_first_descriptors();
       waited += patience_) {
    answer = exporter_.ask(request, {patience_});
  }
  if (answer) name_exporter(answer->origin, answer->document);
  if (answer || answer.error().code != ErrorCode::not_found) return answer;
  if (const auto other = exporter_.state(); !other) return other.error();
  return Error{ErrorCode::unavailable, "this exporter is too old for " +
                                           std::string{Request::kPath} +
                                           "; update it, or ask the cluster itself with --url"};
}

ClusterSource::Reply<Impact> ExporterSource::ask(const api::ImpactRequest& request) {
  return await_answer(request);
}

ClusterSource::Reply<Decommission> ExporterSource::ask(const api::DecommissionRequest& request) {
  return await_answer(request);
}

ClusterSource::Reply<RestartPlan> ExporterSource::ask(const api::RestartPlanRequest& request) {
  return await_answer(request);
}

ClusterSource::Reply<Survival> ExporterSource::ask(const api::SurvivalRequest& request) {
  return await_answer(request);
}

ClusterSource::Reply<api::Reserved> ExporterSource::reserve(const api::ReserveRequest& request) {
  auto answer = exporter_.reserve(request, {patience_});
  if (answer && answer->impact.pending && !answer->impact.ranges_total &&
      patience_ == kEvidenceTakes && awaits_first_descriptors()) {
    const auto plain = ask(api::ImpactRequest{request.nodes, ImpactFault::stop});
    if (plain && plain->ranges_total) answer = exporter_.reserve(request, {patience_});
  }
  if (!answer) return why_not_reserved(answer.error());
  if (answer->reservation && !answer->kept) {
    (void)release(answer->reservation->id);  // If this fails, it ends with its time.
    return Error{ErrorCode::forbidden, "the exporter cannot store the reservation; update it"};
  }
  name_exporter(answer->impact.origin, answer->document["impact"]);
  return answer;
}

void ExporterSource::name_exporter(std::optional<AnswerOrigin>& origin,
                                   nlohmann::json& document) const {
  origin = origin.value_or(AnswerOrigin{});
  origin->exporter = exporter_url();
  document["origin"] = wire::to_json(*origin);
}

ClusterSource::Reply<api::ReservationList> ExporterSource::reservations() {
  auto list = exporter_.reservations();
  if (!list) return why_not_reserved(list.error());
  return list;
}

Error ExporterSource::why_not_reserved(const Error& error) {
  if (error.code != ErrorCode::not_found) return error;
  if (const auto other = exporter_.state(); !other) return other.error();
  return {ErrorCode::unsupported, "this exporter is too old to keep reservations; update it"};
}

bool ExporterSource::awaits_first_descriptors() {
  const auto now = exporter_.state();
  return now && std::ranges::any_of(now->sources, [](const SourceHealth& source) {
           return source.name == "placement" && (!source.took_ms || source.ok);
         });
}

void ExporterSource::begin_question(milliseconds at_most) {
  patience_ = std::min(at_most, kEvidenceTakes);
}

client::Received<ClusterSnapshot> with_judgement(client::Received<ClusterSnapshot> state,
                                                 judge::Judge& judge) {
  if (state.document.contains(wire::key_of<&ClusterSnapshot::judgement>())) return state;
  judge.see(state);
  state.document[wire::key_of<&ClusterSnapshot::judgement>()] = wire::to_json(state.judgement);
  for (std::size_t i = 0; i < state.nodes.size(); ++i) {
    auto& node = state.document[wire::key_of<&ClusterSnapshot::nodes>()][i];
    if (node.is_object())
      node[wire::key_of<&NodeView::status>()] = wire::to_json(state.nodes[i].status);
  }
  return state;
}

}  // namespace faultline::cli
