#include "common/input/yaml.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <yaml.h>

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/base/url_secrets.hpp"
#include "common/input/text.hpp"

namespace faultline::input {

namespace {

std::string_view view_of(const yaml_char_t* text) {
  return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

/// Returns a "line N: what" error. `line` counts from 0, as libyaml's marks do.
Error mistake_in_line(std::size_t line, const std::string& what,
                      ErrorCode code = ErrorCode::malformed) {
  return {code, "line " + std::to_string(line + 1) + ": " + what};
}

/// Returns whether the line has the form "name: …", "name : …" or "- …".
bool looks_like_an_entry(std::string_view line) {
  const auto words = words_in(line);
  if (words.empty()) return false;
  return words[0] == "-" || (words[0].size() > 1 && words[0].ends_with(':')) ||
         (words.size() > 1 && words[1] == ":");
}

/// Returns whether the line is indented with a no-break space, or has one after its key or dash.
/// YAML takes that space for a letter, and would read another document than the one that people
/// see.
bool has_misleading_space(std::string_view line) {
  if (!looks_like_an_entry(line)) return false;
  const auto words = words_in(line);
  if (std::string_view{"\"'"}.contains(words[0].substr(0, 1))) return false;
  const auto* const value = words.size() > 1 ? words[1].begin() : line.end();
  const auto is_odd = [](char byte) { return static_cast<unsigned char>(byte) > 0x7F; };
  return std::any_of(line.begin(), words[0].begin(), is_odd) ||
         std::any_of(words[0].end(), value, is_odd);
}

/// Returns what follows the dash of a list's item, unless that is a comment or is in brackets.
std::string_view after_dash(std::string_view line) {
  if (!trimmed(line).starts_with("- ")) return {};
  const auto rest = trimmed(trimmed(line).substr(2));
  return std::string_view{"[{#"}.contains(rest.substr(0, 1)) ? "" : rest;
}

/// Holds a value, and the size and depth that it has once its aliases are expanded.
struct MeasuredYaml {
  Yaml yaml;
  std::size_t bytes = 0;  ///< The bytes of its texts, plus one for each value.
  int depth = 0;
};

/// What a value is to the list or map around it.
enum class YamlRole : unsigned char { key, value, item };

/// Builds values from libyaml's events. Its own loader has no limits and allows duplicate keys.
class YamlBuilder {
 public:
  /// `text` outlives this.
  explicit YamlBuilder(std::string_view text) : text_(text), lines_(split(text, '\n')) {
    const int made = yaml_parser_initialize(&parser_);
    FAULTLINE_ENSURE(made != 0, "libyaml fails here only without memory");
    yaml_parser_set_encoding(&parser_, YAML_UTF8_ENCODING);
    const auto* const bytes = text.empty() ? "" : text.data();
    yaml_parser_set_input_string(&parser_, reinterpret_cast<const yaml_char_t*>(bytes),
                                 text.size());
  }
  ~YamlBuilder() {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }
  YamlBuilder(const YamlBuilder&) = delete;
  YamlBuilder& operator=(const YamlBuilder&) = delete;

  /// Returns a list of the documents that are not empty. Throws an Error.
  Yaml read_stream(bool allows_several) {
    for (std::size_t at = 0; at < lines_.size(); ++at) {
      // libyaml compares each %TAG with all earlier ones, which takes quadratic time.
      if (lines_[at].starts_with("%TAG"))
        throw mistake_in_line(at, "tags are not supported; remove %TAG");
      if (has_misleading_space(lines_[at]) || has_misleading_space(after_dash(lines_[at])))
        throw mistake_in_line(at, "YAML does not take a no-break space for a space; replace it");
    }
    Yaml::Value all{.kind = Yaml::Kind::list};
    advance();
    while (advance() == YAML_DOCUMENT_START_EVENT) {
      const auto begins = event_.start_mark.line;
      advance();
      if (!allows_several && !all.items.empty() && !is_null_event()) {
        throw mistake_in_line(begins,
                              "the file has more than one document; remove the --- or ... "
                              "before line " +
                                  std::to_string(line()) + ", or use a file for each");
      }
      if (auto value = read_value(0, 0).yaml; !value.is_null())
        all.items.push_back(std::move(value));
      advance();
    }
    return Yaml{std::move(all)};
  }

 private:
  using ValueAndDepth = std::pair<Yaml::Value, int>;

  yaml_event_type_t advance() {
    yaml_event_delete(&event_);
    if (yaml_parser_parse(&parser_, &event_) == 0) throw syntax_error();
    return event_.type;
  }

  /// Returns libyaml's own message, which has no part of the text in it.
  [[nodiscard]] Error syntax_error() const {
    auto at = std::min(parser_.problem_mark.line, lines_.size() - 1);
    if (parser_.error == YAML_READER_ERROR)
      at = static_cast<std::size_t>(
          std::ranges::count(text_.substr(0, parser_.problem_offset), '\n'));
    std::string what = "not valid YAML: ";
    what += parser_.problem == nullptr ? "no memory is left" : parser_.problem;
    if (parser_.context != nullptr) {
      what += std::string{" "} + parser_.context;
      const auto begins = parser_.context_mark.line;
      if (begins < at) what += " that begins in line " + std::to_string(begins + 1);
    }
    if (what.contains("mapping values")) what += "; a value with \": \" in it needs quotes";
    if (trimmed(lines_[at].substr(0, lines_[at].find('\t'))).empty() && lines_[at].contains("\t"))
      what += "; indent with spaces, not tabs";
    return mistake_in_line(at, what);
  }

  /// Refuses a quoted text that runs over a later key or entry of its parent, which stands at
  /// `column`. YAML forbids that, but libyaml would take the entry for a part of the text.
  void check_quote_is_closed(std::size_t column) const {
    const auto style = event_.data.scalar.style;
    if (style != YAML_SINGLE_QUOTED_SCALAR_STYLE && style != YAML_DOUBLE_QUOTED_SCALAR_STYLE)
      return;
    const auto last = std::min(event_.end_mark.line, lines_.size() - 1);
    for (auto at = event_.start_mark.line + 1; at <= last; ++at) {
      if (lines_[at].find_first_not_of(" \t") <= column && looks_like_an_entry(lines_[at]))
        refuse("the quote is not closed");
    }
  }

  [[nodiscard]] int line() const { return static_cast<int>(event_.start_mark.line) + 1; }

  [[noreturn]] void refuse(const std::string& what, ErrorCode code = ErrorCode::malformed) const {
    throw mistake_in_line(event_.start_mark.line, what, code);
  }

  [[nodiscard]] bool is_null_event() const {
    if (event_.type != YAML_SCALAR_EVENT) return false;
    const auto& scalar = event_.data.scalar;
    const auto tag = view_of(scalar.tag);
    const auto text = view_of(scalar.value);
    const bool is_word =
        text.empty() || text == "~" || text == "null" || text == "Null" || text == "NULL";
    return is_word &&
           (tag.empty() ? scalar.style == YAML_PLAIN_SCALAR_STYLE : tag == YAML_NULL_TAG);
  }

  void check_depth(int depth) const {
    if (depth <= kYamlDepthMax) return;
    refuse("the values are nested deeper than the limit on depth, " +
               std::to_string(kYamlDepthMax) + " levels",
           ErrorCode::too_large);
  }

  void count(std::size_t bytes) {
    bytes_ += bytes;
    if (!has_aliases_ || bytes_ <= kFileBytesMax) return;
    refuse("the file is larger than the limit on its size after aliases, 1 MiB",
           ErrorCode::too_large);
  }

  /// Reads the value at the current event. It is `depth` levels deep; `column` is its parent's.
  MeasuredYaml read_value(int depth, std::size_t column, YamlRole role = YamlRole::value) {
    if (event_.type == YAML_ALIAS_EVENT) return read_alias(depth);
    const bool is_text = event_.type == YAML_SCALAR_EVENT;
    const bool is_list = event_.type == YAML_SEQUENCE_START_EVENT;
    const auto& data = event_.data;
    const std::string anchor{view_of(is_text   ? data.scalar.anchor
                                     : is_list ? data.sequence_start.anchor
                                               : data.mapping_start.anchor)};
    const auto tag = view_of(is_text   ? data.scalar.tag
                             : is_list ? data.sequence_start.tag
                                       : data.mapping_start.tag);
    if (tag.size() > 1 && !tag.starts_with("tag:yaml.org,2002:")) {
      refuse("tags are not supported; a value that begins with ! needs quotes");
    }
    if (tag == "tag:yaml.org,2002:binary")
      refuse("!!binary is not supported; write the text itself");
    if (!is_text) check_depth(depth + 1);
    const auto before = bytes_;
    count(1);
    auto [read, levels] = is_text   ? read_text(column, role)
                          : is_list ? read_list(depth)
                                    : read_map(depth, role);
    read.has_anchor = !anchor.empty();
    MeasuredYaml value{Yaml{std::move(read)}, bytes_ - before, levels};
    if (!anchor.empty()) anchors_.insert_or_assign(anchor, value);
    if (!anchor.empty()) ++anchors_read_;
    return value;
  }

  MeasuredYaml read_alias(int depth) {
    const auto found = anchors_.find(view_of(event_.data.alias.anchor));
    if (found == anchors_.end()) {
      refuse("the alias has no complete anchor before it; a value that begins with * needs quotes");
    }
    has_aliases_ = true;
    check_depth(depth + found->second.depth);
    count(found->second.bytes);
    return found->second;
  }

  ValueAndDepth read_text(std::size_t column, YamlRole role) {
    check_quote_is_closed(column);
    if (role != YamlRole::key && is_null_event())
      return {Yaml::Value{.kind = Yaml::Kind::null, .line = line()}, 0};
    const auto& scalar = event_.data.scalar;
    std::string_view text{reinterpret_cast<const char*>(scalar.value), scalar.length};
    // Text that was copied from a web page may have unseen characters around it.
    if (scalar.style == YAML_PLAIN_SCALAR_STYLE) text = without_blanks_around(text);
    count(text.size());
    const bool is_plain =
        scalar.style == YAML_PLAIN_SCALAR_STYLE && view_of(scalar.tag) != YAML_STR_TAG;
    return {Yaml::Value{Yaml::Kind::text, is_plain, line(), std::string{text}}, 0};
  }

  ValueAndDepth read_list(int depth) {
    Yaml::Value list{.kind = Yaml::Kind::list, .line = line()};
    const auto column = event_.start_mark.column;
    int deepest = 0;
    while (advance() != YAML_SEQUENCE_END_EVENT) {
      auto item = read_value(depth + 1, column, YamlRole::item);
      deepest = std::max(deepest, item.depth);
      list.items.push_back(std::move(item.yaml));
    }
    return {std::move(list), deepest + 1};
  }

  ValueAndDepth read_map(int depth, YamlRole role) {
    Yaml::Value map{.kind = Yaml::Kind::map, .line = line()};
    std::map<std::string, int> lines;  // The line of each key.
    std::vector<Yaml> merged;
    int deepest = 0;
    while (advance() != YAML_MAPPING_END_EVENT) {
      const auto at = event_.start_mark;
      const int key_line = line();
      auto key = read_value(depth + 1, at.column, YamlRole::key).yaml;
      if (!key.is_text()) {
        throw mistake_in_line(at.line, "a key must be a word; {{ and [ in it need quotes");
      }
      if (const auto [first, is_new] = lines.emplace(key.text(), key_line); !is_new) {
        throw mistake_in_line(at.line, twice(key.text(), first->second, role));
      }
      const auto anchors_before = anchors_read_;
      advance();
      auto value = read_value(depth + 1, at.column);
      deepest = std::max(deepest, value.depth);
      // As in a Compose file, an x-… key is there to hold anchors, so drop it.
      if (depth == 0 && key.text().starts_with("x-") && anchors_read_ > anchors_before) continue;
      if (key.text() != "<<" || !key.is_plain()) {
        map.entries.emplace_back(std::move(key), std::move(value.yaml));
        continue;
      }
      merged = value.yaml.is_list() ? value.yaml.items() : std::vector{value.yaml};
      if (!std::ranges::all_of(merged, &Yaml::is_map)) {
        throw mistake_in_line(at.line, "<< merges a map or a list of maps, as <<: *name");
      }
    }
    // What is written wins over what is merged, and an earlier map over a later one.
    for (const auto& other : merged) {
      for (const auto& entry : other.entries()) {
        if (lines.emplace(entry.first.text(), 0).second) map.entries.push_back(entry);
      }
    }
    return {std::move(map), deepest + 1};
  }

  static std::string twice(const std::string& key, int first_line, YamlRole role) {
    const char* const instead = key == "<<"              ? "merge a list, as <<: [*a, *b]"
                                : role == YamlRole::item ? "give it once, or begin a new entry "
                                                           "of a list with \"- \""
                                                         : "give it once";
    return shown_key(key) + " is given twice, first in line " + std::to_string(first_line) + "; " +
           instead;
  }

  const std::string_view text_;
  const std::vector<std::string_view> lines_;
  yaml_parser_t parser_{};
  yaml_event_t event_{};
  std::map<std::string, MeasuredYaml, std::less<>> anchors_;
  std::size_t anchors_read_ = 0;
  std::size_t bytes_ = 0;
  bool has_aliases_ = false;
};

Result<Yaml> parse_stream(std::string_view text, bool allows_several) {
  try {
    return YamlBuilder{text}.read_stream(allows_several);
  } catch (const Error& error) {
    return error;
  }
}

}  // namespace

const Yaml::Value& Yaml::value() const {
  static const Value kMissing;
  return value_ ? *value_ : kMissing;
}

Yaml Yaml::operator[](std::string_view key) const {
  for (const auto& [name, item] : entries()) {
    if (name.text() == key) return item;
  }
  return {};
}

std::optional<bool> Yaml::truth() const {
  const auto word = lower(text());
  if (word == "true" || word == "yes" || word == "y" || word == "on") return true;
  if (word == "false" || word == "no" || word == "n" || word == "off") return false;
  return std::nullopt;
}

Result<Yaml> parse_yaml(std::string_view text) {
  const auto all = parse_stream(text, /*allows_several=*/false);
  if (!all) return all.error();
  return all->items().empty() ? Yaml{Yaml::Value{.kind = Yaml::Kind::null}} : all->items().front();
}

Result<Yaml> parse_yaml_documents(std::string_view text) {
  return parse_stream(text, /*allows_several=*/true);
}

Result<Yaml> read_yaml(const std::string& path) {
  const auto text = read_text_file(path);
  if (!text) return text.error();
  return parse_yaml(*text);
}

std::string shown_key(std::string_view key) {
  constexpr std::size_t kShownBytesMax = 100;
  const auto safe = without_secrets(key.substr(0, 10 * kShownBytesMax));
  return printable(safe.substr(0, kShownBytesMax)) + (safe.size() > kShownBytesMax ? "…" : "");
}

}  // namespace faultline::input
