#include "exporter/sources/containers.hpp"

#include "common/client/chaos_client.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::sources {

Result<ChaosView> ContainersSource::read(Deadline deadline) {
  net::HttpRequest request{
      .endpoint = endpoint_, .target = "/api/chaos/v1/events", .keep_open = true};
  // The first time, and after a failure, we want to know what is, not wait for news.
  request.target += seq_ < 0 ? std::string{"?wait_ms=0"}
                             : "?after=" + std::to_string(seq_) + "&boot=" + view_.boot +
                                   "&wait_ms=" + std::to_string(kWait.count());
  if (seq_ >= 0) request.held = kWait;
  if (const auto token = token_.current(); !token.empty()) {
    request.headers.emplace_back("Authorization", "Bearer " + token.reveal());
  }
  const auto answer = http_.call(request, deadline);
  seq_ = -1;
  if (!answer) return answer.error();
  if (answer->status != 200) {
    const bool refused = answer->status == 401 || answer->status == 403;
    return Error{ErrorCode::upstream, "chaosd returned " + std::to_string(answer->status) +
                                          (refused ? "; check --chaosd.token-file" : "")};
  }
  // Mostly the same again, which need not be parsed.
  if (answer->body != body_) {
    const auto document = wire::parse_json(answer->body);
    if (!document) return Error{ErrorCode::upstream, "chaosd: " + document.error().message};
    auto view = client::read_chaos_feed(*document);
    if (!view) return Error{ErrorCode::upstream, "chaosd: " + view.error().message};
    view_ = *view;
    body_ = answer->body;
    const std::lock_guard lock(mutex_);
    next_nodes_ = std::move(view->next_nodes);
  }
  seq_ = view_.seq;
  return view_;
}

}  // namespace faultline::sources
