#pragma once

#include <concepts>
#include <initializer_list>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include <spdlog/fwd.h>

#include "common/base/result.hpp"

namespace faultline {

/// One value of a log line. It may contain any bytes.
struct LogField {
  LogField(const char* name, std::string_view text) : key(name), value(text) {}
  LogField(const char* name, std::integral auto number)
      : key(name), value(std::to_string(number)) {}

  const char* key;
  std::string value;
};

/// Writes a fixed message, and each value under its own key. Below its level, it formats and locks
/// nothing. Any thread.
class Logger {
 public:
  enum class Level { debug, info, warn, error };
  using Fields = std::initializer_list<LogField>;

  explicit Logger(std::shared_ptr<spdlog::logger> output) : output_(std::move(output)) {}

  void debug(const char* what, Fields fields = {}) const { write(Level::debug, what, fields); }
  void info(const char* what, Fields fields = {}) const { write(Level::info, what, fields); }
  void warn(const char* what, Fields fields = {}) const { write(Level::warn, what, fields); }
  void error(const char* what, Fields fields = {}) const { write(Level::error, what, fields); }
  void write(Level level, const char* what, std::span<const LogField> fields) const;

 private:
  std::shared_ptr<spdlog::logger> output_;
};

/// Returns the start of a text from outside, so that its sender cannot fill the log.
[[nodiscard]] inline std::string_view cut_for_log(std::string_view text) {
  return text.substr(0, 300);
}

struct LogOptions {
  std::string level = "info";     ///< debug, info, warn, error
  std::string format = "logfmt";  ///< logfmt or json
};

/// Sets level and format for every logger made afterwards; call once, first
/// thing in main. Lines go to stderr, so that stdout stays for output.
Status configure_logging(const LogOptions& options);

/// A logger named after its component, such as "exporter.sql". Any thread.
[[nodiscard]] Logger make_logger(const std::string& name);

}  // namespace faultline
