#pragma once

#include <chrono>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace faultline::net {

/// Says that `program` refuses this Origin, and which flag would allow it.
[[nodiscard]] std::string origin_refusal(std::string_view program, std::string_view origin);

/// Says the same of a Host. For a page under that name it advises the origin, which allows both.
[[nodiscard]] std::string host_refusal(std::string_view program, std::string_view host,
                                       std::optional<std::string_view> origin);

/// Chooses the refusals to log. A refused page tries again for ever, and any website can cause
/// refusals, so each is logged once in ten minutes, and only so many are. Any thread.
class LoggedRefusals {
 public:
  [[nodiscard]] bool is_due(const std::string& refusal, std::chrono::steady_clock::time_point now);

 private:
  std::mutex mutex_;  // Guards the rest.
  std::set<std::string> logged_;
  std::chrono::steady_clock::time_point until_;
};

}  // namespace faultline::net
