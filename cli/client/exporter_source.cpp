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
  return ClusterSnapshot{std::move(*state)};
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
  return answer ? answer : explained(answer.error());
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
  if (!answer) return explained(answer.error());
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
  if (!list) return explained(list.error());
  return list;
}

Error ExporterSource::explained(const Error& error) {
  if (error.code != ErrorCode::not_found) return error;
  const auto state = exporter_.state();
  return state ? error : state.error();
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

}  // namespace faultline::cli
