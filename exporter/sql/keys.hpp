#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace faultline::sources {

// The server prints a key with the values of its index columns, which are users' data:
// /Table/106/1/"a@example.org". They are removed here, before anything is kept. All pure.

/// Holds a printed key without its column values.
struct KeyPrefix {
  std::string_view name;  ///< The start of the key, up to table and index: /Table/106/1.
  std::optional<std::int64_t> tenant = {};  ///< Empty: the system's virtual cluster.
  std::optional<std::int64_t> table = {};
  bool is_table_start = false;  ///< No row of the table comes before the key.
  std::optional<std::int64_t> index = {};
};

/// Returns the part of `key` that is known not to be a value. An unknown kind of key gets no name.
[[nodiscard]] KeyPrefix key_prefix(std::string_view key);

/// Returns a server's message up to its first key or value. The rest is left out, because the end
/// of a key cannot be found: the server shortens keys, and joins two of them into a span.
[[nodiscard]] std::string without_values(std::string_view message, std::string_view sqlstate = "");

}  // namespace faultline::sources
