#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "simulator/sql/catalog.hpp"
#include "simulator/sql/execute.hpp"

namespace faultline::sim::pgwire {

// The limit of the real server.
inline constexpr std::size_t kMessageMax = std::size_t{16} * 1024 * 1024;
inline constexpr std::size_t kStartupMax = 10'000;

/// Big-endian, as everything in the protocol.
void append_integer(std::string& out, std::uint64_t value, int bytes);
[[nodiscard]] std::uint64_t read_integer(std::string_view raw);

/// Reads the payload of one message. A missing field reads as empty and makes ok() false
/// from then on, so that a handler checks once, after the last field.
class PayloadReader {
 public:
  explicit PayloadReader(std::string_view payload) : rest_(payload) {}

  std::uint64_t integer(std::size_t bytes);
  std::string text();  ///< Up to a zero byte.
  std::string_view bytes(std::size_t count);
  [[nodiscard]] bool ok() const { return ok_; }
  [[nodiscard]] std::size_t left() const { return rest_.size(); }

 private:
  std::string_view rest_;
  bool ok_ = true;
};

/// Says for each value whether it is in the binary format. Empty: all are text.
using Formats = std::vector<bool>;

/// Appends messages to a buffer.
class MessageWriter {
 public:
  /// AuthenticationOk (0), or AuthenticationSASL (10), ...Continue (11) or ...Final (12) with its
  /// data.
  void authentication(std::uint32_t code, std::string_view body);
  void parameter_status(std::string_view name, std::string_view value);
  void backend_key(std::uint32_t pid, std::uint32_t secret);
  void ready(char status);
  void error(const sql::SqlError& error);
  void command_complete(std::string_view tag);
  void parameter_description(const std::vector<std::uint32_t>& oids);
  void row_description(const sql::Fields& fields, const Formats& formats = {});
  void data_row(const sql::Row& row, const sql::Fields& fields, const Formats& formats = {});
  /// A message that has only its type, such as ParseComplete.
  void empty(char type);
  void raw(std::string_view bytes) { out_ += bytes; }

  [[nodiscard]] std::string take() { return std::exchange(out_, {}); }

 private:
  void begin(char type);
  void end();

  std::string out_;
  std::size_t start_ = 0;
};

}  // namespace faultline::sim::pgwire
