#include "exporter/sources/containers.hpp"

#include <algorithm>
#include <format>

#include "common/client/chaos_client.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::sources {

Result<ChaosView> ContainersSource::read(Deadline deadline) {
  net::HttpRequest request{
      .endpoint = endpoint_, .target = "/api/chaos/v1/events", .keep_open = true};
  const auto wait = is_quiet_ && is_unwatched_ && is_unwatched_() ? kWaitUnwatched : kWait;
  // The first time, and after a failure, we want to know what is, not wait for news.
  request.target +=
      seq_ < 0 ? "?wait_ms=0"
               : std::format("?after={}&boot={}&wait_ms={}", seq_, view_.boot, wait.count());
  if (seq_ >= 0) request.held = wait;
  if (const auto token = token_.current(); !token.empty()) {
    request.headers.emplace_back("Authorization", "Bearer " + token.reveal());
  }
  const auto answer =
      http_.call(request, std::min(deadline, std::chrono::steady_clock::now() + wait + kGrace));
  seq_ = -1;
  is_quiet_ = answer && answer->body == body_;
  if (!answer) return answer.error();
  if (answer->status != 200) {
    const bool refused = answer->status == 401 || answer->status == 403;
    return Error{ErrorCode::upstream, "chaosd returned " + std::to_string(answer->status) +
                                          (refused ? "; check --chaosd.token-file" : "")};
  }
  // Mostly the same again, which need not be parsed.
  if (!is_quiet_) {
    const auto document = wire::parse_json(answer->body);
    auto view = document ? client::read_chaos_feed(*document) : document.error();
    if (!view) return Error{ErrorCode::upstream, "chaosd: " + view.error().message};
    view_ = std::move(view).value();
    body_ = answer->body;
  }
  seq_ = view_.seq;
  return view_;
}

}  // namespace faultline::sources
