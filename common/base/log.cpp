#include "common/base/log.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <string_view>
#include <utility>

#include <spdlog/logger.h>
#include <spdlog/sinks/stdout_sinks.h>

#include "common/base/printable.hpp"

namespace faultline {

namespace {

constexpr auto kLogfmt = R"(ts=%Y-%m-%dT%H:%M:%S.%e%z level=%l %v)";
constexpr auto kJson = R"({"ts":"%Y-%m-%dT%H:%M:%S.%e%z","level":"%l",%v})";

// The one piece of process-wide state: loggers are made in many places and must
// all look the same. Written once, before the first thread.
LogOptions& settings() {
  static LogOptions instance;
  return instance;
}

bool is_json() { return settings().format == "json"; }

/// All escaping of the log happens here.
std::string field_text(std::string_view key, std::string_view value) {
  std::string text;
  for (const char c : value) {
    if (c == '"' || c == '\\') text += '\\';
    text += c;
  }
  text = printable(text);
  if (is_json()) return std::format(R"("{}":"{}")", key, text);
  const bool is_bare =
      key != "msg" && !text.empty() && text.find_first_of(" =\\") == std::string::npos;
  return std::format("{0}={1}{2}{1}", key, is_bare ? "" : "\"", text);
}

}  // namespace

void Logger::write(Level level, const char* what, std::span<const LogField> fields) const {
  constexpr std::array kSeverities{spdlog::level::debug, spdlog::level::info, spdlog::level::warn,
                                   spdlog::level::err};
  const auto severity = kSeverities.at(static_cast<std::size_t>(level));
  if (!output_->should_log(severity)) return;
  const char separator = is_json() ? ',' : ' ';
  auto line = field_text("logger", output_->name()) + separator + field_text("msg", what);
  for (const auto& field : fields) line += separator + field_text(field.key, field.value);
  output_->log(severity, spdlog::string_view_t{line});
}

Status configure_logging(const LogOptions& options) {
  constexpr std::array kLevels{"debug", "info", "warn", "error"};
  if (std::find(kLevels.begin(), kLevels.end(), options.level) == kLevels.end()) {
    return Error{ErrorCode::invalid,
                 "--log.level is \"" + options.level + "\"; use debug, info, warn or error",
                 "--log.level"};
  }
  settings() = options;
  return kDone;
}

Logger make_logger(const std::string& name) {
  auto logger =
      std::make_shared<spdlog::logger>(name, std::make_shared<spdlog::sinks::stderr_sink_mt>());
  logger->set_level(spdlog::level::from_str(settings().level));
  logger->set_pattern(is_json() ? kJson : kLogfmt);
  logger->flush_on(spdlog::level::info);
  return Logger{std::move(logger)};
}

}  // namespace faultline
