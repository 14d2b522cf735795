#include "cli/client/exporter_source.hpp"

#include <algorithm>
#include <string>

#include "cli/view/json_at.hpp"
#include "exporter/sources/placement.hpp"

namespace faultline::cli {

Result<nlohmann::json> ExporterSource::state() {
  auto state = api_.get("/api/v1/state");
  // Every exporter has this page.
  if (!state && state.error().code == ErrorCode::not_found) return api_.another_program();
  return state;
}

Result<nlohmann::json> ExporterSource::ask(const std::string& path, const std::string& query) {
  const auto target = path + "?" + query + (query.empty() ? "" : "&") +
                      "wait_ms=" + std::to_string(patience_.count());
  auto answer = api_.get(target, patience_ + Api::kPatience);
  for (auto waited = patience_;
       patience_ == kEvidenceTakes && waited < sources::PlacementSource::kLongRead && answer &&
       awaits_first_descriptors(*answer);
       waited += patience_) {
    answer = api_.get(target, patience_ + Api::kPatience);
  }
  if (answer || answer.error().code != ErrorCode::not_found) return answer;
  if (auto other = state(); !other) return other;
  return Error{ErrorCode::unavailable, "this exporter is too old for " + path +
                                           "; update it, or ask the cluster itself with --url"};
}

bool ExporterSource::awaits_first_descriptors(const nlohmann::json& answer) {
  if (!is_true_at(answer, "pending") || number_at(answer, "ranges_total")) return false;
  const auto now = state();
  return now && std::ranges::any_of(list_at(*now, "sources"), [](const nlohmann::json& source) {
           return text_at(source, "name") == "placement" &&
                  (at(source, "took_ms").is_null() || is_true_at(source, "ok"));
         });
}

void ExporterSource::begin_question(milliseconds at_most) {
  patience_ = std::min(at_most, kEvidenceTakes);
}

}  // namespace faultline::cli
