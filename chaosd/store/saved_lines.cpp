#include "chaosd/store/saved_lines.hpp"

#include "chaosd/store/durable_file.hpp"
#include "common/base/text.hpp"
#include "common/input/text.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos {

namespace {

bool is_whole_line(std::string_view line) {
  const auto document = wire::parse_json(body_of_line(line).value_or(line));
  return document && document->is_object();
}

}  // namespace

std::string as_written(std::string_view saved) {
  // A crash can leave zeros at the start of a file, which must not be mistaken for UTF-16.
  const bool has_zeros = saved.substr(0, 2).find('\0') != std::string_view::npos;
  const std::string text = has_zeros ? std::string{saved} : input::decoded(saved);
  const auto lines = split(text, '\n');
  std::string out;
  for (const auto& saved_line : lines) {
    const auto line = input::without_blanks_after(saved_line);
    if (line.empty()) continue;
    out += line;
    if (&saved_line != &lines.back() || is_whole_line(line)) out += '\n';
  }
  return out;
}

}  // namespace faultline::chaos
