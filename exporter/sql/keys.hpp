#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace faultline::sources {

// The server prints a key with the values of its index columns, which are users' data:
// /Table/106/1/"a@example.org". They are removed here, before anything is kept. All pure.

/// A printed key without its values.
struct KeyPrefix {
  std::string_view name;  ///< The start of the key, up to table and index: /Table/106/1.
  std::optional<std::int64_t> tenant = {};  ///< Empty: the system's virtual cluster.
  std::optional<std::int64_t> table = {};
  bool is_table_start = false;  ///< No row of the table comes before the key.
};

/// Keeps only what is known not to be a value, so the name of an unknown kind of key is empty.
[[nodiscard]] KeyPrefix key_prefix(std::string_view key);

/// A message of the server up to its first key or value. Where that ends cannot be told, because
/// the server shortens keys and joins two of them into a span, so the rest is left out.
[[nodiscard]] std::string without_values(std::string_view message, std::string_view sqlstate = "");

}  // namespace faultline::sources
