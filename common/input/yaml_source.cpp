#include "common/input/yaml_source.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/base/printable.hpp"
#include "common/base/result.hpp"
#include "common/base/text.hpp"
#include "common/input/text.hpp"
#include "common/input/yaml.hpp"

namespace faultline::input {

namespace {

// A stand-in hides a character from libyaml. Stand-ins come from the last private use plane.
constexpr char32_t kStrayStandIn = 0x10FE00;
constexpr char32_t kLatinStandIns = 0x10FF00;  // Plus the character, up to U+009F.
constexpr char32_t kOtherStandIns = 0x10FFA0;  // Plus the index in kOthersWithStandIn.
constexpr std::u32string_view kOthersWithStandIn = U"\u00A0\u2028\u2029\uFEFF\uFFFE\uFFFF";

/// The part of YAML's syntax in which a character stands. `between` means between tokens.
enum class Place : unsigned char {
  between,
  between_in_brackets,
  plain,
  double_quotes,
  verbatim,
  anchor
};

bool is_one_of(char32_t code, std::u32string_view all) { return all.find(code) != all.npos; }
bool is_gap(char32_t code) { return code == ' ' || code == '\t' || is_typographic_space(code); }

std::string utf8_of(std::u32string_view codes) {
  std::string out;
  out.reserve(codes.size());
  for (const char32_t code : codes) append_utf8(out, code);
  return out;
}

/// Finds the no-break space of "title: Game day:\u00A0n3", which keeps the rest from being a key.
class ValueColons {
 public:
  /// Returns whether `code` is such a space. Call it for each character in turn.
  bool is_kept_apart(char32_t before, char32_t code) {
    if (code == '\n') *this = {};
    may_have_more_keys_ = may_have_more_keys_ || is_one_of(code, U"[{,\"'");
    if (before != ':' || !is_gap(code)) return false;
    return std::exchange(has_key_, true) && !may_have_more_keys_ && code == 0xA0;
  }

 private:
  bool has_key_ = false;
  bool may_have_more_keys_ = false;
};

/// Removes trailing zero-width characters, form feeds, and the Ctrl-Z with which DOS ends a file.
void drop_unseen_end(std::u32string& codes) {
  const std::u32string unseen{0x200B, 0x2060, kLatinStandIns + '\f', kLatinStandIns + 0x1A};
  codes.erase(codes.find_last_not_of(unseen) + 1);
}

/// Returns whether `code` stands in for a character that ends a line in YAML 1.1 and some editors.
bool is_other_line_end(char32_t code) {
  return code == kLatinStandIns + 0x85 ||
         code == kOtherStandIns + kOthersWithStandIn.find(U'\u2028') ||
         code == kOtherStandIns + kOthersWithStandIn.find(U'\u2029');
}

std::u32string with_stand_ins(std::string_view text) {
  std::u32string out;
  out.reserve(text.size());
  char32_t before = '\n';  // The last character that is no gap.
  ValueColons colons;
  while (!text.empty()) {
    const char32_t code = take_code_point(text);
    const bool is_control =
        (code < 0x20 && code != '\t' && code != '\n') || (code >= 0x7F && code <= 0x9F);
    // A colon after a quote is JSON's separator, as in {"a" :1}, and begins no word.
    const bool begins_word = code == ':' && !out.empty() && is_one_of(out.back(), U" [,") &&
                             !is_one_of(before, U"\"'") && !text.empty() &&
                             (text.front() == ':' || (text.front() >= '0' && text.front() <= '9'));
    const bool is_kept = colons.is_kept_apart(out.empty() ? U'\n' : out.back(), code);
    const auto other =
        is_kept || code >= 0x2028 ? kOthersWithStandIn.find(code) : kOthersWithStandIn.npos;
    if (code == '\n') drop_unseen_end(out);
    if (code >= kStrayByte) {
      out += kStrayStandIn;
    } else if (other != kOthersWithStandIn.npos) {
      out += static_cast<char32_t>(kOtherStandIns + other);
    } else {
      out += is_control || begins_word ? static_cast<char32_t>(kLatinStandIns + code) : code;
    }
    if (!is_gap(code) && code != '\n') before = code;
  }
  drop_unseen_end(out);
  return out;
}

/// After the "..." that ends a document, libyaml wants a "---" before the next.
void turn_document_ends_into_starts(std::u32string& codes) {
  for (auto at = codes.find(U"..."); at != codes.npos; at = codes.find(U"...", at + 3)) {
    const char32_t next = at + 3 < codes.size() ? codes[at + 3] : U'\n';
    const bool is_end = (at == 0 || codes[at - 1] == '\n') && (next == '\n' || is_gap(next));
    if (is_end) std::fill_n(codes.begin() + static_cast<std::ptrdiff_t>(at), 3, U'-');
  }
}

/// Returns the value of a "\uXXXX" at the start of `codes`, or 0 if there is none.
char32_t escaped_unit(std::u32string_view codes) {
  if (codes.size() < 6 || !codes.starts_with(U"\\u")) return 0;
  return parse_integer<unsigned short>(utf8_of(codes.substr(2, 4)), 16).value_or(0);
}

/// Returns the character and length of a leading escape that libyaml does not know, or else zeros.
std::pair<char32_t, std::size_t> foreign_escape(std::u32string_view codes) {
  if (codes.starts_with(U"\\'")) return {'\'', 2};
  if (codes.size() < 12) return {};
  const char32_t whole = joined_surrogates(escaped_unit(codes), escaped_unit(codes.substr(6)));
  return {whole, whole == 0 ? 0 : 12};
}

/// Returns whether a gap may become a space. The no-break space in "Run #3" may not: the rest of
/// the line would become a comment.
bool may_be_space(std::u32string_view codes, std::size_t at) {
  if (!is_gap(codes[at])) return false;
  const bool joins = codes[at] != '\t' && at > 0 && at + 2 < codes.size() && codes[at + 1] == '#' &&
                     !is_gap(codes[at + 2]) && !is_gap(codes[at - 1]) &&
                     !is_one_of(codes[at - 1], U"\n\"']}");
  return !joins;
}

/// Returns whether YAML 1.2 allows `code` in the name of an anchor although libyaml does not.
bool is_odd_in_anchor(char32_t code) {
  return is_one_of(code, U"./+$@") || (code > 0xA0 && !is_gap(code));
}

/// Returns whether the line begins with a key or a dash, so that its indentation matters.
bool is_block_entry(std::u32string_view line) {
  if (line.empty() || is_one_of(line.front(), U"#[{")) return false;
  return line.front() == '-' || line.find(':') != line.npos;
}

/// Returns a copy that libyaml can scan: same length, quotes and brackets, but nothing to repair.
std::u32string harmless(std::u32string_view codes) {
  std::u32string out{codes};
  bool in_anchor = false;
  for (std::size_t at = 0; at < codes.size(); ++at) {
    if (may_be_space(codes, at)) out[at] = ' ';
    if (in_anchor && is_odd_in_anchor(codes[at])) out[at] = '_';
    in_anchor = is_one_of(codes[at], U"&*") || (in_anchor && out[at] > ' ');
    if (codes[at] != '\\') continue;
    const auto size = foreign_escape(codes.substr(at)).second;
    for (std::size_t i = 0; i < size; i += 6) out[at + i] = 'x';
    if (codes.substr(at).starts_with(U"\\\\")) ++at;
  }
  return out;
}

/// Returns the Place of each character, as libyaml's scanner sees it. Everything after a syntax
/// error is `between`.
std::vector<Place> places_in(std::u32string_view codes) {
  std::vector<Place> places(codes.size(), Place::between);
  const std::string text = utf8_of(codes);
  LibyamlParser parser{text};
  std::size_t done = 0;
  const auto fill_until = [&](const yaml_mark_t& mark, Place place) {
    for (; done < std::min(mark.index, places.size()); ++done) places[done] = place;
  };
  int brackets = 0;
  yaml_token_t token{};
  // Stop at the depth limit, because the scanner's time grows with the square of the depth.
  while (brackets <= kYamlDepthMax && yaml_parser_scan(&parser.get(), &token) != 0) {
    const auto type = token.type;
    fill_until(token.start_mark, brackets > 0 ? Place::between_in_brackets : Place::between);
    if (type == YAML_SCALAR_TOKEN) {
      const auto style = token.data.scalar.style;
      if (style == YAML_LITERAL_SCALAR_STYLE || style == YAML_FOLDED_SCALAR_STYLE) {
        done = std::min(codes.find('\n', done), codes.size());  // The rest of the line of | or >.
      }
      fill_until(token.end_mark, style == YAML_PLAIN_SCALAR_STYLE           ? Place::plain
                                 : style == YAML_DOUBLE_QUOTED_SCALAR_STYLE ? Place::double_quotes
                                                                            : Place::verbatim);
    }
    if (type == YAML_ANCHOR_TOKEN || type == YAML_ALIAS_TOKEN)
      fill_until(token.end_mark, Place::anchor);
    if (type == YAML_FLOW_SEQUENCE_START_TOKEN || type == YAML_FLOW_MAPPING_START_TOKEN) ++brackets;
    if (type == YAML_FLOW_SEQUENCE_END_TOKEN || type == YAML_FLOW_MAPPING_END_TOKEN) {
      brackets = std::max(0, brackets - 1);
    }
    yaml_token_delete(&token);
    if (type == YAML_STREAM_END_TOKEN) break;
  }
  return places;
}

std::string repaired(std::u32string_view codes, const std::vector<Place>& places) {
  std::string out;
  out.reserve(codes.size());
  std::size_t indent_end = 0;  // Where the indentation of the current line ends.
  bool is_entry = false;
  for (std::size_t at = 0; at < codes.size(); ++at) {
    if (at == 0 || codes[at - 1] == '\n') {
      for (indent_end = at; indent_end < codes.size() && is_gap(codes[indent_end]);) ++indent_end;
      const auto rest = codes.substr(indent_end);
      is_entry = is_block_entry(rest.substr(0, rest.find('\n')));
    }
    char32_t code = codes[at];
    if (places[at] == Place::double_quotes && code == '\\') {
      const auto [meant, size] = foreign_escape(codes.substr(at));
      if (size > 0) {
        code = meant;
        at += size - 1;
      } else if (codes.substr(at).starts_with(U"\\\\")) {
        append_utf8(out, codes[at++]);
      }
    } else if (places[at] < Place::plain && is_other_line_end(code)) {
      code = '\n';  // Or a comment would swallow the lines after it.
    } else if (places[at] == Place::anchor && is_odd_in_anchor(code)) {
      out.append("-_").append(std::to_string(static_cast<unsigned>(code)));
      code = '_';
    } else if (places[at] <= Place::plain && may_be_space(codes, at)) {
      const bool indents = at < indent_end;
      const bool is_within_words = places[at] == Place::plain && !indents;
      // Only the author knows how wide a tab is, so a tab that indents an entry stays.
      const bool is_unclear =
          code == '\t' && indents && places[at] != Place::between_in_brackets && is_entry;
      if (!is_within_words && !is_unclear) code = ' ';
    }
    append_utf8(out, code);
  }
  return out;
}

}  // namespace

LibyamlParser::LibyamlParser(const std::string& text) {
  const int made = yaml_parser_initialize(&parser_);
  FAULTLINE_ENSURE(made != 0, "libyaml fails here only without memory");
  yaml_parser_set_encoding(&parser_, YAML_UTF8_ENCODING);
  yaml_parser_set_input_string(&parser_, reinterpret_cast<const unsigned char*>(text.data()),
                               text.size());
}

std::string for_libyaml(std::string_view text) {
  auto codes = with_stand_ins(text);
  turn_document_ends_into_starts(codes);
  return repaired(codes, places_in(harmless(codes)));
}

std::optional<std::string> without_stand_ins(std::string_view value) {
  std::string out;
  while (!value.empty()) {
    char32_t code = take_code_point(value);
    if (code == kStrayStandIn || code >= kStrayByte) return std::nullopt;
    if (code >= kOtherStandIns && code - kOtherStandIns < kOthersWithStandIn.size()) {
      code = kOthersWithStandIn[code - kOtherStandIns];
    } else if (code >= kLatinStandIns && code < kOtherStandIns) {
      code -= kLatinStandIns;
    }
    append_utf8(out, code);
  }
  return out;
}

}  // namespace faultline::input
