#include "cli/view/table.hpp"

#include <algorithm>

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/base/utf8.hpp"

namespace faultline::cli {

namespace {

std::string_view code_of(Tone tone) {
  switch (tone) {
    case Tone::plain: return "";
    case Tone::good: return "\x1b[32m";
    case Tone::warning: return "\x1b[33m";
    case Tone::bad: return "\x1b[31m";
    case Tone::faint: return "\x1b[2m";
    case Tone::strong: return "\x1b[1m";
  }
  return "";
}

}  // namespace

std::string wrapped(std::string_view text, std::size_t column, Tone tone, Paint paint) {
  constexpr std::size_t kWidth = 80;
  constexpr std::size_t kIndent = 4;
  if (column + characters_in(text) <= kWidth) return paint(tone, text);
  std::size_t room_needed = 24;
  for (const auto word : split(text, ' ')) room_needed = std::max(room_needed, characters_in(word));
  const bool is_below = column + room_needed > kWidth && kIndent + room_needed <= kWidth;
  const auto blanks = std::min(text.find_first_not_of(' '), text.size());
  const auto indent = is_below ? kIndent : column + blanks;
  const auto room = kWidth - std::min(kWidth, indent);
  const auto next_line = "\n" + std::string(indent, ' ');
  std::string out = is_below ? next_line : std::string(blanks, ' ');
  text.remove_prefix(blanks);
  while (characters_in(text) > room) {
    auto end = text.rfind(' ', room);
    if (end == std::string_view::npos) end = text.find(' ');
    if (end == std::string_view::npos) break;
    out += paint(tone, text.substr(0, end)) + next_line;
    text.remove_prefix(end + 1);
  }
  return out + paint(tone, text);
}

std::string Paint::operator()(Tone tone, std::string_view text) const {
  if (!colours || tone == Tone::plain || text.empty()) return printable(text);
  return std::string{code_of(tone)}.append(printable(text)).append("\x1b[0m");
}

std::string table(const std::vector<std::vector<Cell>>& rows, Paint paint, LongRows long_rows) {
  std::vector<std::size_t> widths;
  for (const auto& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) {
      widths[i] = std::max(widths[i], characters_in(printable(row[i].text)));
    }
  }
  std::string text;
  for (std::size_t number = 0; number < rows.size(); ++number) {
    const auto& row = rows[number];
    std::size_t column = 0;
    for (std::size_t i = 0; i < row.size(); ++i) {
      const Tone tone = number == 0 ? Tone::faint : row[i].tone;
      if (i + 1 == row.size()) {
        const auto last = long_rows == LongRows::wrap
                              ? wrapped(printable(row[i].text), column, tone, paint)
                              : paint(tone, row[i].text);
        if (last.starts_with('\n')) text.erase(text.find_last_not_of(' ') + 1);
        text += last;
        break;
      }
      text += paint(tone, row[i].text);
      text.append(widths[i] - characters_in(printable(row[i].text)) + 2, ' ');
      column += widths[i] + 2;
    }
    text += '\n';
  }
  return text;
}

std::vector<std::string> lines_of(std::string_view text, std::size_t most) {
  std::vector<std::string> lines;
  while (!text.empty()) {
    const auto end = std::min(text.find('\n'), text.size());
    lines.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  if (lines.size() <= most || most == 0) return lines;
  const auto missing = lines.size() - most + 1;
  lines.resize(most - 1);
  lines.push_back("… " + std::to_string(missing) + " more lines");
  return lines;
}

std::string repaint(const std::vector<std::string>& shown, const std::vector<std::string>& wanted) {
  std::string out;
  if (!shown.empty()) out = "\x1b[" + std::to_string(shown.size()) + "A\r";
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    // The rest of a line is erased after the text is written: erased first, it would flicker.
    if (i >= shown.size() || shown[i] != wanted[i]) out += wanted[i] + "\x1b[K";
    out += '\n';
  }
  if (wanted.size() < shown.size()) out += "\x1b[J";
  return out;
}

}  // namespace faultline::cli
