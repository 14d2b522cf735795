#include "common/base/text.hpp"

namespace faultline {

namespace {

/// How many letters must be added, removed or replaced (Levenshtein).
std::size_t distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> row(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j) row[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    std::size_t diagonal = row[0];
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t replaced = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
      diagonal = row[j];
      row[j] = std::min({row[j] + 1, row[j - 1] + 1, replaced});
    }
  }
  return row[b.size()];
}

}  // namespace

std::string suggestion(std::string_view word, const std::vector<std::string>& known) {
  // A third of the letters: more is another word.
  std::size_t least = word.size() / 3 + 1;
  std::string closest;
  for (const auto& one : known) {
    const auto steps = distance(word, one);
    if (steps >= least) continue;
    least = steps;
    closest = one;
  }
  return closest.empty() ? "" : "; did you mean " + closest + "?";
}

}  // namespace faultline
