#include "common/input/yaml_mistake.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "common/base/text.hpp"
#include "common/input/text.hpp"

namespace faultline::input {

namespace {

constexpr const char* kOpenQuote = "the quote is not closed";

/// Maps a fragment of libyaml's message to the message that we show instead.
constexpr std::array<std::pair<std::string_view, std::string_view>, 9> kPlainerWords{{
    {"expected <document start>",
     "the file has more than one document, or its first line is indented more than this one"},
    {"escape", "an escape in double quotes is not valid; write a backslash as \\\\"},
    {"hexdecimal", "an escape in double quotes is not valid; write a backslash as \\\\"},
    {"cannot start any token", "a value that begins with @, % or ` needs quotes"},
    {"alphabetic or numeric", "a value that begins with * or & needs quotes"},
    {"block sequence entries are not allowed", "a list begins on a new line; \"- \" needs quotes"},
    {"expected '-' indicator", "the line is indented as an entry of a list, and has no \"- \""},
    {"expected key", "the indentation differs from the keys above, or text follows a value"},
    {"unexpected ':'", "a value is missing after a colon, or the text needs quotes"},
}};

std::size_t indentation_of(std::string_view line) {
  return std::min(line.find_first_not_of(" \t"), line.size());
}

/// Returns whether the line has the form "name: …", "name : …" or "- …".
bool looks_like_an_entry(std::string_view line) {
  const auto words = words_in(line);
  if (words.empty()) return false;
  return words[0] == "-" || (words[0].size() > 1 && words[0].ends_with(':')) ||
         (words.size() > 1 && words[1] == ":");
}

}  // namespace

Error mistake_in_line(std::size_t line, const std::string& what, ErrorCode code) {
  return {code, "line " + std::to_string(line + 1) + ": " + what};
}

YamlMistakes::YamlMistakes(std::string_view source) : lines_(split(source, '\n')) {}

std::string_view YamlMistakes::line_at(std::size_t line) const {
  return line < lines_.size() ? lines_[line] : std::string_view{};
}

Status YamlMistakes::see_text(const yaml_event_t& event, std::size_t column) {
  const auto style = event.data.scalar.style;
  is_quoted_ = style == YAML_SINGLE_QUOTED_SCALAR_STYLE || style == YAML_DOUBLE_QUOTED_SCALAR_STYLE;
  text_begins_ = event.start_mark.line;
  text_ends_ = event.end_mark.line;
  for (auto line = text_begins_ + 1; is_quoted_ && line <= text_ends_; ++line) {
    if (indentation_of(line_at(line)) <= column && looks_like_an_entry(line_at(line))) {
      return mistake_in_line(text_begins_, kOpenQuote);
    }
  }
  return kDone;
}

std::optional<Error> YamlMistakes::explain_line(std::size_t line) const {
  const auto text = line_at(line);
  if (contains(text.substr(0, indentation_of(text)), "\t")) {
    return mistake_in_line(line, "indent it with spaces, not tabs");
  }
  if (trimmed(text).starts_with("```")) {
    return mistake_in_line(line, "``` is a code fence of Markdown; remove it");
  }
  if (trimmed(text).starts_with("//"))
    return mistake_in_line(line, "a comment begins with #, not //");
  if (text.starts_with("<<<<<<< ") || text == "=======" || text.starts_with(">>>>>>> ")) {
    return mistake_in_line(line, "this is the mark of a merge conflict; resolve it");
  }
  return std::nullopt;
}

Error YamlMistakes::explain(const yaml_parser_t& parser) const {
  const std::string problem = parser.problem == nullptr ? "not valid" : parser.problem;
  const std::string context = parser.context == nullptr ? "" : parser.context;
  const std::size_t line = parser.problem_mark.line;
  const std::size_t opened = parser.context_mark.line;
  if (contains(context, "scanning a quoted scalar")) return mistake_in_line(opened, kOpenQuote);
  if (contains(context, "quoted scalar") && opened < line) {
    return mistake_in_line(opened, kOpenQuote +
                                       std::string{", or an escape is not valid in line "} +
                                       std::to_string(line + 1));
  }
  const bool after_long_text = text_begins_ < text_ends_ && text_ends_ == line;
  if (after_long_text && is_quoted_) return mistake_in_line(text_begins_, kOpenQuote);
  const bool lacks_colon = contains(context, "simple key");
  if (auto known = explain_line(lacks_colon ? opened : line)) return std::move(*known);
  if (lacks_colon) return mistake_in_line(opened, "a key needs a colon and a space after it");
  if (contains(problem, "expected ',' or")) {
    return mistake_in_line(opened, std::string{contains(problem, "]") ? "the [" : "the {"} +
                                       " is not closed, or a comma or quotes are missing in line " +
                                       std::to_string(std::min(line, lines_.size() - 1) + 1));
  }
  if (contains(problem, "mapping values are not allowed")) {
    if (!after_long_text) return mistake_in_line(line, "a value with \": \" in it needs quotes");
    if (auto known = explain_line(text_begins_)) return std::move(*known);
    return mistake_in_line(line, "the key is indented too far, or line " +
                                     std::to_string(text_begins_ + 1) + " lacks a \": \"");
  }
  for (const auto& [theirs, ours] : kPlainerWords) {
    if (contains(problem, theirs)) return mistake_in_line(line, std::string{ours});
  }
  if (contains(problem, "node content")) {
    return mistake_in_line(std::min(line, lines_.size() - 1),
                           "a value is missing, or a bracket is not closed");
  }
  return mistake_in_line(std::min(line, lines_.size() - 1), "not valid YAML: " + problem);
}

}  // namespace faultline::input
