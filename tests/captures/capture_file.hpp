#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "common/base/clock.hpp"
#include "exporter/sql/sql_session.hpp"

namespace faultline::capture {

/// Holds a login, statement or HTTP request, and its answer. Times count from the capture's start.
struct Exchange {
  std::size_t line = 0;
  milliseconds began{0};
  milliseconds ended{0};
  std::string source;
  std::string address;
  /// The name of the statement, "login", "greeting", or the path of the request without its query.
  std::string asked;
  std::string database;
  std::optional<Error> error;

  bool is_sql = false;
  std::vector<std::string> columns;  ///< What the statement selected.
  sql::Rows rows;
  std::int64_t connection = 0;  ///< 0 if there has been no connection.
  std::string server;

  int status = 0;
  int connect_error = 0;
  std::string body;
  milliseconds first_byte{0};  ///< When the body began to arrive; `ended` if that is not recorded.
};

/// Describes one read of a source, and lists the exchanges that it made.
struct Read {
  std::string source;
  milliseconds began{0};
  milliseconds ended{0};
  std::vector<std::size_t> exchanges;  ///< Indexes into `CaptureFile::exchanges`.
};

/// Holds what Faultline concluded about the cluster at one moment.
struct Conclusion {
  milliseconds at{0};
  nlohmann::json fields;
};

/// Holds the content of a capture file. docs/development/captures.md describes the format.
struct CaptureFile {
  WallTime began_at;
  std::vector<std::string> sql;
  std::vector<std::string> http;
  milliseconds catch_up_limit{0};
  std::optional<std::int64_t> catch_up_backlog;
  bool uses_tls = false;  ///< Whether the nodes' HTTP ports use TLS.
  std::vector<Exchange> exchanges;
  std::vector<Read> reads;  ///< Sorted by the time at which they ended.
  std::vector<Conclusion> conclusions;
  milliseconds duration{0};
};

/// Reads a capture with or without gzip, however an editor has saved it. An error is one sentence
/// that begins with the path.
[[nodiscard]] Result<CaptureFile> read_capture(const std::string& path);

/// Returns the expressions between SELECT and FROM.
[[nodiscard]] std::vector<std::string> selected_by(const std::string& statement);

}  // namespace faultline::capture
