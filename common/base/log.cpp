#include "common/base/log.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/stdout_sinks.h>

#include "common/base/printable.hpp"

template void fmt::detail::vformat_to<char>(fmt::detail::buffer<char>&, fmt::string_view,
                                            fmt::format_args, fmt::detail::locale_ref);

namespace faultline {

namespace {

constexpr auto kLogfmt = R"(ts=%Y-%m-%dT%H:%M:%S.%e%z level=%l logger=%n msg="%*")";
constexpr auto kJson = R"({"ts":"%Y-%m-%dT%H:%M:%S.%e%z","level":"%l","logger":"%n","msg":"%*"})";

struct Settings {
  spdlog::level::level_enum level = spdlog::level::info;
  std::string pattern = kLogfmt;
};

// The one piece of process-wide state: loggers are made in many places and must
// all look the same. Written once, before the first thread.
Settings& settings() {
  static Settings instance;
  return instance;
}

/// The message as the inside of a quoted text: both formats put it between quotes, and
/// what it tells may hold quotes and line ends of its own.
class EscapedMessage final : public spdlog::custom_flag_formatter {
 public:
  void format(const spdlog::details::log_msg& message, const std::tm&,
              spdlog::memory_buf_t& to) override {
    std::string quoted;
    for (const char c : message.payload) {
      if (c == '"' || c == '\\') quoted += '\\';
      quoted += c;
    }
    to.append(printable(quoted));
  }

  std::unique_ptr<custom_flag_formatter> clone() const override {
    return std::make_unique<EscapedMessage>();
  }
};

std::unique_ptr<spdlog::formatter> make_formatter(const std::string& pattern) {
  auto formatter = std::make_unique<spdlog::pattern_formatter>();
  formatter->add_flag<EscapedMessage>('*').set_pattern(pattern);
  return formatter;
}

}  // namespace

Status configure_logging(const LogOptions& options) {
  constexpr std::array kLevels{"debug", "info", "warn", "error"};
  if (std::find(kLevels.begin(), kLevels.end(), options.level) == kLevels.end()) {
    return Error{ErrorCode::invalid,
                 "--log.level is \"" + options.level + "\"; use debug, info, warn or error",
                 "--log.level"};
  }
  settings() = {spdlog::level::from_str(options.level), options.format == "json" ? kJson : kLogfmt};
  return kDone;
}

Logger make_logger(const std::string& name) {
  const auto& current = settings();
  auto logger =
      std::make_shared<spdlog::logger>(name, std::make_shared<spdlog::sinks::stderr_sink_mt>());
  logger->set_level(current.level);
  logger->set_formatter(make_formatter(current.pattern));
  logger->flush_on(spdlog::level::info);
  return logger;
}

}  // namespace faultline
