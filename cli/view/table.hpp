#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::cli {

enum class Tone : unsigned char { plain, good, warning, bad, faint, strong };

/// Colours for a terminal, or none. The text becomes one printable line.
struct Paint {
  bool colours = false;
  bool is_terminal = false;
  [[nodiscard]] std::string operator()(Tone tone, std::string_view text) const;
};

struct Cell {
  std::string text;
  Tone tone = Tone::plain;
};

/// Returns `text`, which begins at `column`, broken between words to fit 80 columns. A word is
/// never split, so that names can be copied. If the column leaves too little room, the text begins
/// below.
[[nodiscard]] std::string wrapped(std::string_view text, std::size_t column, Tone tone,
                                  Paint paint);

/// Says what becomes of a row that is wider than 80 columns.
enum class LongRows : unsigned char { wrap, stay_whole };

/// Columns as wide as their widest cell, two blanks between them. The first row is the header.
[[nodiscard]] std::string table(const std::vector<std::vector<Cell>>& rows, Paint paint,
                                LongRows long_rows = LongRows::wrap);

/// The lines of a text, no more than `most`; the last one then says how many are missing.
[[nodiscard]] std::vector<std::string> lines_of(std::string_view text, std::size_t most);

/// What a terminal must get so that `wanted` stands where `shown` stood, with the cursor below
/// it before and after. Only lines that differ are written again, so that nothing flickers.
[[nodiscard]] std::string repaint(const std::vector<std::string>& shown,
                                  const std::vector<std::string>& wanted);

}  // namespace faultline::cli
