#include "common/net/source_refusal.hpp"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <format>

#include "common/base/text.hpp"
#include "common/net/allowed_host.hpp"

namespace faultline::net {

namespace {

constexpr std::size_t kAddressSizeMax = 270;
constexpr std::size_t kLoggedMax = 20;
constexpr std::chrono::minutes kLoggedFor{10};

/// Returns whether a stranger's text can stand in a log, and be pasted into a shell.
bool is_address(std::string_view text) {
  const auto fits = [](char one) {
    return std::isalnum(static_cast<unsigned char>(one)) != 0 ||
           std::string_view{"-._:/[]"}.contains(one);
  };
  return !text.empty() && text.size() <= kAddressSizeMax && std::ranges::all_of(text, fits);
}

std::string refusal(std::string_view program, std::string_view kind, std::string_view address) {
  if (!is_address(address)) {
    return std::format("{} does not allow this {}; see --web.allow-{}", program, kind, kind);
  }
  // make, compose and Helm take no flags, so each names its own setting.
  const char* const setting = std::getenv("FAULTLINE_ORIGIN_SETTING");
  return std::format(
      "{0} does not allow the {1} {2}; if it is yours, add --web.allow-{1}={2}{3}", program, kind,
      address,
      setting == nullptr ? "" : std::format(" by putting the web UI's address into {}", setting));
}

}  // namespace

std::string origin_refusal(std::string_view program, std::string_view origin) {
  return refusal(program, "origin", origin.contains("://") ? origin : "");
}

std::string host_refusal(std::string_view program, std::string_view host,
                         std::optional<std::string_view> origin) {
  const auto name = without_port(host);
  if (origin && lower(host_of_origin(*origin)) == lower(name)) {
    return origin_refusal(program, *origin);
  }
  return refusal(program, "host", name);
}

bool LoggedRefusals::is_due(const std::string& refusal, std::chrono::steady_clock::time_point now) {
  const std::scoped_lock lock{mutex_};
  if (now >= until_) {
    logged_.clear();
    until_ = now + kLoggedFor;
  }
  return logged_.size() < kLoggedMax && logged_.insert(refusal).second;
}

}  // namespace faultline::net
