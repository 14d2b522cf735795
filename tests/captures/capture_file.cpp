#include "tests/captures/capture_file.hpp"

#include <algorithm>
#include <cerrno>
#include <map>
#include <tuple>
#include <utility>

#include <fcntl.h>

#include "cli/capture/capture.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/text.hpp"
#include "common/input/text.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::capture {

namespace {

using nlohmann::json;
using wire::ObjectReader;

Error wrong(const std::string& rest_of_sentence) { return {ErrorCode::invalid, rest_of_sentence}; }

struct FileText {
  std::string text;
  bool is_whole = true;
  bool is_damaged = false;
};

/// It stops at the limit, however much a small file would unpack to.
Result<FileText> text_of_file(const std::string& path) {
  const Descriptor file{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  if (!file) return input::unreadable(errno);
  std::string text;
  std::optional<GzipReader> gzip;
  std::size_t file_bytes = 0;
  const auto fits = [&] { return text.size() <= kTextBytesMax && file_bytes <= kTextBytesMax; };
  const auto on_text = [&](std::string_view piece) {
    text += piece;
    return fits();
  };
  const auto read = input::read_pieces(file.get(), [&](std::string_view piece) {
    if (file_bytes == 0 && piece.starts_with("\x1f\x8b")) gzip.emplace();
    file_bytes += piece.size();
    return fits() && (gzip ? gzip->add(piece, on_text) : on_text(piece));
  });
  if (!read) return read.error();
  if (!fits()) {
    return wrong("has more than " + std::to_string(kTextBytesMax >> 20U) +
                 " MiB of text, which no capture has");
  }
  return FileText{input::with_plain_lines(text), !gzip || gzip->is_whole(),
                  gzip && gzip->is_damaged()};
}

/// Builds a CaptureFile from the lines after the first.
class LineParser {
 public:
  explicit LineParser(CaptureFile& file) : file_(file) {}

  Status take(const json& object, std::size_t number) {
    constexpr milliseconds kLongest = std::chrono::hours{24 * 7};
    ObjectReader line{object, ""};
    const auto began = line.get<milliseconds>("at_ms");
    const auto took = line.get<milliseconds>("took_ms");
    if (std::min(began, took).count() < 0 || std::max(began, took) > kLongest)
      line.fail("at_ms", "and took_ms must be between 0 and a week");
    if (line.error()) return *line.error();
    if (const auto source = line.maybe_text("read")) {
      file_.reads.push_back({*source, began, began + took, std::exchange(open_[*source], {})});
    } else if (object.contains("concluded")) {
      if (!object["concluded"].is_object()) line.fail("concluded", "must be an object");
      file_.conclusions.push_back({began, object["concluded"]});
    } else if (object.contains("source")) {
      Exchange exchange;
      exchange.line = number;
      exchange.began = began;
      exchange.ended = began + took;
      exchange.source = line.text("source");
      exchange.address = line.text("address");
      exchange.is_sql = object.contains("statement");
      exchange.is_sql ? take_statement(line, exchange) : take_request(line, exchange);
      if (object.contains("error")) exchange.error = error_of(object["error"], line, exchange);
      open_[exchange.source].push_back(file_.exchanges.size());
      file_.exchanges.push_back(std::move(exchange));
    } else if (object.contains("end")) {
      file_.duration = began + took;
      has_ended_ = true;
    }
    return line.error() ? Status{*line.error()} : kDone;
  }

  [[nodiscard]] bool has_ended() const { return has_ended_; }

 private:
  void take_statement(ObjectReader& line, Exchange& exchange) {
    exchange.asked = line.text("statement");
    exchange.database = line.text_or("database", "");
    auto& columns = columns_[exchange.asked];
    if (const auto sql = line.maybe_text("sql")) columns = selected_by(*sql);
    exchange.columns = columns;
    exchange.rows = line.get<std::optional<sql::Rows>>("rows").value_or(sql::Rows{});
    auto& connection = connections_[{exchange.source, exchange.address}];
    if (const auto number = line.maybe_integer("connection"))
      connection = {*number, line.text("server")};
    std::tie(exchange.connection, exchange.server) = connection;
  }

  void take_request(ObjectReader& line, Exchange& exchange) {
    const auto request = line.text("request");
    exchange.asked = request.substr(0, request.find('?'));
    exchange.status = static_cast<int>(line.maybe_integer("status").value_or(0));
    exchange.connect_error = static_cast<int>(line.maybe_integer("errno").value_or(0));
    exchange.body = line.text_or("wording", "");
    const auto first_byte = line.get<std::optional<milliseconds>>("first_byte_at_ms");
    exchange.first_byte =
        std::clamp(first_byte.value_or(exchange.ended), exchange.began, exchange.ended);
    for (const auto& metric : line.texts_or_empty("page")) exchange.body += metric + "\n";
    if (line.get<std::optional<bool>>("tls").value_or(false)) file_.uses_tls = true;
  }

  /// A code or a cause that this release does not know is read as the least special one.
  static Error error_of(const json& object, ObjectReader& line, const Exchange& exchange) {
    ObjectReader fields{object, "/error"};
    Error error{ErrorCode::upstream, exchange.address + ": " + fields.text_or("wording", "")};
    const auto code = fields.text("code");
    for (auto each = std::uint8_t{0}; ErrorCode{each} <= ErrorCode::internal; ++each) {
      if (to_string(ErrorCode{each}) == code) error.code = ErrorCode{each};
    }
    const auto* cause = std::ranges::find(kCauseNames, fields.text_or("cause", "other"));
    if (cause != kCauseNames.end())
      error.cause = static_cast<ErrorCause>(cause - kCauseNames.data());
    error.sqlstate = SqlState{fields.text_or("sqlstate", "")};
    if (fields.error()) line.fail("error", "must be an object of texts, with a code");
    return error;
  }

  CaptureFile& file_;
  bool has_ended_ = false;
  std::map<std::string, std::vector<std::size_t>> open_;     ///< By source: since its last read.
  std::map<std::string, std::vector<std::string>> columns_;  ///< By statement.
  /// The number and the server of the latest connection, by source and address.
  std::map<std::pair<std::string, std::string>, std::pair<std::int64_t, std::string>> connections_;
};

Error cut_off() { return wrong("is cut off: its last line is missing; ask for the file again"); }

Result<CaptureFile> from_first_line(std::string_view text) {
  const auto parsed = wire::parse_json(text);
  if (!parsed || !parsed->is_object() || parsed->value("format", json{}) != kFormat)
    return wrong("is not a capture; `faultline doctor --capture FILE` makes one");
  ObjectReader line{*parsed, ""};
  if (const auto version = line.integer("version"); version > kVersion) {
    return wrong("has version " + std::to_string(version) + " of the format, and this Faultline " +
                 "reads version " + std::to_string(kVersion) + "; use a newer one");
  }
  CaptureFile file;
  file.began_at = line.time("began_at_ms");
  file.sql = line.get<std::vector<std::string>>("sql");
  file.http = line.texts_or_empty("http");
  file.catch_up_limit = line.get<milliseconds>("catch_up_limit_ms");
  file.catch_up_backlog = line.get<std::optional<std::int64_t>>("catch_up_backlog");
  if (file.began_at < from_ms(0) || file.began_at > from_ms(std::int64_t{1} << 42U))
    line.fail("began_at_ms", "is not a time of this century");
  if (line.error()) return wrong("is damaged in its first line: " + line.error()->message);
  return file;
}

Result<CaptureFile> parse_capture(const FileText& read) {
  if (read.is_damaged) return wrong("is damaged: it cannot be unpacked; ask for the file again");
  if (!read.is_whole) return cut_off();
  std::optional<CaptureFile> file;
  std::optional<LineParser> parser;
  std::size_t number = 0;
  for (auto rest = input::without_blanks_after(read.text); !rest.empty();) {
    const auto end = std::min(rest.find('\n'), rest.size());
    const auto text = input::without_blanks_around(rest.substr(0, end));
    rest.remove_prefix(std::min(end + 1, rest.size()));
    ++number;
    if (text.empty()) continue;
    if (!parser) {
      auto begun = from_first_line(text);
      if (!begun) return begun.error();
      parser.emplace(file.emplace(std::move(begun).value()));
      continue;
    }
    const auto in_line = "is damaged in line " + std::to_string(number) + ": ";
    if (parser->has_ended()) return wrong(in_line + "the capture has ended before it");
    const auto object = wire::parse_json(text);
    if (!object) return rest.empty() ? cut_off() : wrong(in_line + "it is not JSON");
    if (const auto taken = parser->take(*object, number); !taken)
      return wrong(in_line + taken.error().message);
  }
  if (!parser || !file) return from_first_line("");
  if (!parser->has_ended()) return cut_off();
  std::ranges::stable_sort(file->reads, {}, &Read::ended);
  return *std::move(file);
}

}  // namespace

Result<CaptureFile> read_capture(const std::string& path) {
  const auto text = text_of_file(path);
  auto file = text ? parse_capture(*text) : text.error();
  if (!file) return wrong(path + " " + file.error().message);
  return file;
}

std::vector<std::string> selected_by(const std::string& statement) {
  const auto begin = std::min(statement.find(' '), statement.size());
  std::vector<std::string> columns{""};
  int depth = 0;
  for (const char c : statement.substr(begin, statement.find(" FROM ") - begin)) {
    depth += (c == '(' ? 1 : 0) - (c == ')' ? 1 : 0);
    if (c == ',' && depth == 0) {
      columns.emplace_back();
    } else if (c != ' ' || !columns.back().empty()) {
      columns.back() += c;
    }
  }
  return columns;
}

}  // namespace faultline::capture
