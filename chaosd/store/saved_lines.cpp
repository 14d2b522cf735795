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
  const auto text = input::with_plain_lines(saved);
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
