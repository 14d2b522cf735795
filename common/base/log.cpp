#include "common/base/log.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <string_view>
#include <utility>

#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/stdout_sinks.h>

#include "common/base/log_field.hpp"
#include "common/base/printable.hpp"

template void fmt::detail::vformat_to<char>(fmt::detail::buffer<char>&, fmt::string_view,
                                            fmt::format_args, fmt::detail::locale_ref);

namespace faultline {

namespace {

constexpr auto kLogfmt = R"(ts=%Y-%m-%dT%H:%M:%S.%e%z level=%l logger=%n %*)";
constexpr auto kJson = R"({"ts":"%Y-%m-%dT%H:%M:%S.%e%z","level":"%l","logger":"%n",%*})";

constexpr char kFence = '\x1f';  ///< Encloses the value of a `log_field`.
constexpr std::array<std::string_view, 4> kKeysOfFreeText{"error", "reason", "sentence", "title"};

struct Settings {
  spdlog::level::level_enum level = spdlog::level::info;
  bool is_json = false;
};

// The one piece of process-wide state: loggers are made in many places and must
// all look the same. Written once, before the first thread.
Settings& settings() {
  static Settings instance;
  return instance;
}

/// Returns where the first " key=" begins, or the size of the text.
std::size_t next_key(std::string_view text) {
  for (auto at = text.find(' '); at != std::string_view::npos; at = text.find(' ', at + 1)) {
    const auto end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", at + 1);
    if (end != std::string_view::npos && end > at + 1 && text[end] == '=') return at;
  }
  return text.size();
}

/// Removes the value of `key` from the start of `rest`, and returns it.
std::string_view take_value(std::string_view key, std::string_view& rest) {
  const auto fence = rest.starts_with(kFence) ? rest.find(kFence, 1) : std::string_view::npos;
  const bool is_fenced = fence != std::string_view::npos && next_key(rest.substr(fence + 1)) == 0;
  if (is_fenced) return std::exchange(rest, rest.substr(fence + 1)).substr(1, fence - 1);
  const auto end = std::ranges::contains(kKeysOfFreeText, key) ? rest.size() : next_key(rest);
  return std::exchange(rest, rest.substr(end)).substr(0, end);
}

/// Writes the message and the fields of a record. All escaping of the log happens here.
class Fields final : public spdlog::custom_flag_formatter {
 public:
  void format(const spdlog::details::log_msg& message, const std::tm&,
              spdlog::memory_buf_t& to) override {
    std::string_view rest{message.payload.data(), message.payload.size()};
    to.append(field("msg", take_value("msg", rest)));
    while (!rest.empty()) {
      const auto key = rest.substr(1, rest.find('=') - 1);
      rest.remove_prefix(key.size() + 2);
      to.push_back(is_json_ ? ',' : ' ');
      to.append(field(key, take_value(key, rest)));
    }
  }

  std::unique_ptr<custom_flag_formatter> clone() const override {
    return std::make_unique<Fields>();
  }

 private:
  [[nodiscard]] std::string field(std::string_view key, std::string_view value) const {
    std::string text;
    for (const char c : value) {
      if (c == '"' || c == '\\') text += '\\';
      text += c;
    }
    text = printable(text);
    if (is_json_) return std::format(R"("{}":"{}")", key, text);
    const bool is_bare =
        key != "msg" && !text.empty() && text.find_first_of(" =\\") == std::string::npos;
    return std::format("{0}={1}{2}{1}", key, is_bare ? "" : "\"", text);
  }

  bool is_json_ = settings().is_json;
};

}  // namespace

Status configure_logging(const LogOptions& options) {
  constexpr std::array kLevels{"debug", "info", "warn", "error"};
  if (std::find(kLevels.begin(), kLevels.end(), options.level) == kLevels.end()) {
    return Error{ErrorCode::invalid,
                 "--log.level is \"" + options.level + "\"; use debug, info, warn or error",
                 "--log.level"};
  }
  settings() = {spdlog::level::from_str(options.level), options.format == "json"};
  return kDone;
}

std::string log_field(std::string_view key, std::string_view value) {
  constexpr std::size_t kBytesMax = 300;
  std::string shown{value.substr(0, kBytesMax)};
  std::ranges::replace(shown, kFence, ' ');
  return std::format(" {0}={1}{2}{1}", key, kFence, shown);
}

Logger make_logger(const std::string& name) {
  const auto& current = settings();
  auto logger =
      std::make_shared<spdlog::logger>(name, std::make_shared<spdlog::sinks::stderr_sink_mt>());
  logger->set_level(current.level);
  auto formatter = std::make_unique<spdlog::pattern_formatter>();
  formatter->add_flag<Fields>('*').set_pattern(current.is_json ? kJson : kLogfmt);
  logger->set_formatter(std::move(formatter));
  logger->flush_on(spdlog::level::info);
  return logger;
}

}  // namespace faultline
