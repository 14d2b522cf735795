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
  [[nodiscard]] std::string operator()(Tone tone, std::string_view text) const;
};

struct Cell {
  std::string text;
  Tone tone = Tone::plain;
};

/// Columns as wide as their widest cell, two blanks between them. The first row is the header.
/// With `wraps`, the last column is wrapped to fit 80 columns. Otherwise each row stays one line,
/// so that grep finds its sentence.
[[nodiscard]] std::string table(const std::vector<std::vector<Cell>>& rows, Paint paint,
                                bool wraps = false);

/// The lines of a text, no more than `most`; the last one then says how many are missing.
[[nodiscard]] std::vector<std::string> lines_of(std::string_view text, std::size_t most);

/// What a terminal must get so that `wanted` stands where `shown` stood, with the cursor below
/// it before and after. Only lines that differ are written again, so that nothing flickers.
[[nodiscard]] std::string repaint(const std::vector<std::string>& shown,
                                  const std::vector<std::string>& wanted);

}  // namespace faultline::cli
