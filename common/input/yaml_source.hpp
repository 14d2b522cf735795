#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <yaml.h>

namespace faultline::input {

/// Owns a libyaml parser that reads `text`, which must outlive it.
class LibyamlParser {
 public:
  explicit LibyamlParser(const std::string& text);
  ~LibyamlParser() { yaml_parser_delete(&parser_); }
  LibyamlParser(const LibyamlParser&) = delete;
  LibyamlParser& operator=(const LibyamlParser&) = delete;

  [[nodiscard]] yaml_parser_t& get() { return parser_; }

 private:
  yaml_parser_t parser_{};
};

/// Rewrites YAML so that libyaml, which reads YAML 1.1 strictly, does not refuse or misread what
/// people and programs commonly write. Every line stays where it was.
///
/// - No-break spaces and tabs between values become spaces, except tabs that indent a key or a
/// dash.
/// - "\ud83d\udca5", as JSON writes an emoji, and "\'" become the character.
/// - U+0085, U+2028 and U+2029 end a comment; only that makes more lines.
/// - An anchor such as &crdb.base gets a name that libyaml takes.
/// - Control characters, bytes that are no UTF-8, and the colon of [:8080] get a stand-in.
[[nodiscard]] std::string for_libyaml(std::string_view text);

/// Restores the characters that `for_libyaml` replaced. Returns nullopt for invalid UTF-8.
[[nodiscard]] std::optional<std::string> without_stand_ins(std::string_view value);

}  // namespace faultline::input
