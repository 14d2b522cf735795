#include "cli/client/exporter_source.hpp"

#include <algorithm>
#include <string>

namespace faultline::cli {

Result<nlohmann::json> ExporterSource::state() {
  auto state = api_.get("/api/v1/state");
  // Every exporter has this page.
  if (!state && state.error().code == ErrorCode::not_found) return api_.another_program();
  return state;
}

Result<nlohmann::json> ExporterSource::ask(const std::string& path, const std::string& query) {
  auto answer = api_.get(path + "?" + query + (query.empty() ? "" : "&") +
                             "wait_ms=" + std::to_string(patience_.count()),
                         patience_ + Api::kPatience);
  if (answer || answer.error().code != ErrorCode::not_found) return answer;
  if (auto other = state(); !other) return other;
  return Error{ErrorCode::unavailable, "this exporter is too old for " + path +
                                           "; update it, or ask the cluster itself with --url"};
}

void ExporterSource::begin_question(milliseconds at_most) {
  patience_ = std::min(at_most, kEvidenceTakes);
}

}  // namespace faultline::cli
