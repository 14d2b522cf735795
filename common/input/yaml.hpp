#pragma once

#include <cstddef>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/result.hpp"

namespace faultline::input {

/// The limit on how deeply lists and maps may be nested. docs/LIMITS.md names it.
inline constexpr int kYamlDepthMax = 64;

/// A value of a YAML document, with its aliases and merge keys resolved. It is immutable, and
/// copies share it. Asking for something that it does not have returns an empty value. Any thread.
class Yaml {
 public:
  enum class Kind : unsigned char { missing, null, text, list, map };
  using Entry = std::pair<Yaml, Yaml>;  ///< A key and its value. Keys are texts, and unique.

  struct Value {
    Kind kind = Kind::missing;
    bool is_plain = false;
    int line = 1;
    std::string text = {};
    std::vector<Yaml> items = {};
    std::vector<Entry> entries = {};
    bool has_anchor = false;
  };

  Yaml() = default;
  explicit Yaml(Value value) : value_(std::make_shared<const Value>(std::move(value))) {}

  /// Returns false for the value of a key that is missing.
  explicit operator bool() const { return value().kind != Kind::missing; }
  [[nodiscard]] bool is_null() const { return value().kind == Kind::null; }
  [[nodiscard]] bool is_text() const { return value().kind == Kind::text; }
  [[nodiscard]] bool is_list() const { return value().kind == Kind::list; }
  [[nodiscard]] bool is_map() const { return value().kind == Kind::map; }
  /// Returns whether this is a text without quotes, which may stand for a number.
  [[nodiscard]] bool is_plain() const { return value().is_plain; }
  [[nodiscard]] bool has_anchor() const { return value().has_anchor; }

  [[nodiscard]] int line() const { return value().line; }                 ///< From 1.
  [[nodiscard]] const std::string& text() const { return value().text; }  ///< UTF-8.
  [[nodiscard]] const std::vector<Yaml>& items() const { return value().items; }
  /// Returns a map's entries: first the written ones, in order, then those merged in with <<.
  [[nodiscard]] const std::vector<Entry>& entries() const { return value().entries; }
  [[nodiscard]] Yaml operator[](std::string_view key) const;
  /// Reads the text as a boolean: true, yes, y and on, or their opposites, in any case.
  [[nodiscard]] std::optional<bool> truth() const;

 private:
  [[nodiscard]] const Value& value() const;

  std::shared_ptr<const Value> value_;
};

/// Parses the single document in a text `with_plain_lines`; no document gives a YAML null. It
/// refuses input rather than drop any of it. Fails with `malformed` or `too_large` and "line N:
/// cause", which may name a key but never a value. Time and memory grow linearly. Pure.
[[nodiscard]] Result<Yaml> parse_yaml(std::string_view text);
/// Parses a text with any number of documents in the same way, and returns them as a list.
[[nodiscard]] Result<Yaml> parse_yaml_documents(std::string_view text);

/// Reads a file and parses it with `parse_yaml`. An error message is meant to follow "PATH: ".
[[nodiscard]] Result<Yaml> read_yaml(const std::string& path);

/// Reads the file that a flag names: `read(root, folder)` returns a Result whose error says what is
/// wrong in it; `folder` is the file's own. Fails with `invalid` and one sentence that begins with
/// the flag and the path.
template <class Read>
[[nodiscard]] auto read_yaml_file(const std::string& flag, const std::string& path, Read read)
    -> decltype(read(Yaml{}, std::filesystem::path{})) {
  const auto wrong = [&](const Error& error) {
    return Error{ErrorCode::invalid, flag + " " + path + ": " + error.message, flag};
  };
  const auto root = read_yaml(path);
  if (!root) return wrong(root.error());
  auto value = read(*root, std::filesystem::path{path}.parent_path());
  if (!value) return wrong(value.error());
  return value;
}

/// Returns a key as an error message shows it: short, on one line, and without a URL's password.
[[nodiscard]] std::string shown_key(std::string_view key);

}  // namespace faultline::input
