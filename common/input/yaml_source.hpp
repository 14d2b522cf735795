#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <yaml.h>

namespace faultline::input {

/// libyaml's parser over a text that outlives it.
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

/// What people and programs write and libyaml, which reads YAML 1.1 strictly, would refuse or read
/// as something else, in a form that it reads as it was meant. Every line stays where it was.
///
/// - No-break spaces and tabs between values become spaces. Tabs that indent a key or a dash do
/// not.
/// - "\ud83d\udca5", as JSON writes an emoji, and "\'" become the character.
/// - U+0085, U+2028 and U+2029 end a comment; only that makes more lines.
/// - An anchor such as &crdb.base gets a name that libyaml takes.
/// - Control characters, bytes that are no UTF-8, and the colon of [:8080] get a stand-in.
[[nodiscard]] std::string for_libyaml(std::string_view text);

/// A value of that text without its stand-ins. Empty: it has bytes that are no UTF-8.
[[nodiscard]] std::optional<std::string> without_stand_ins(std::string_view value);

}  // namespace faultline::input
