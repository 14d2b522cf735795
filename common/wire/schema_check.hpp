#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

namespace faultline::wire {

struct Mistake {
  std::string pointer;           ///< JSON pointer of the field at fault.
  std::string sentence;          ///< What is wrong, and what would do.
  std::string missing_key = {};  ///< The key that the object at `pointer` lacks, in a file.
};

/// The number of mistakes after which no more are collected.
inline constexpr std::size_t kMistakesMax = 100;

/// Returns whether one of the mistakes is at the JSON pointer `part`, or below it.
[[nodiscard]] bool has_mistake_in(const std::vector<Mistake>& mistakes, const std::string& part);

/// What is checked. A mistake in a file points to the very key or entry, so that its line can be
/// named, and its sentence has the spellings that a file may use, such as 30s. A mistake in a
/// request points to a field that the schema has, and does not repeat an unknown name.
enum class Checked { file, request };

/// Returns what the JSON Schema does not allow in `document`. The schema is the part of
/// `root` at the JSON pointer `part`, and `at` is where the document stands in a larger one. Knows
/// the keywords that scenarios and chaosd's requests use, except for `pattern`; the choices of a
/// `oneOf` must differ in their types. Pure.
[[nodiscard]] std::vector<Mistake> find_mistakes(const nlohmann::json& root,
                                                 const nlohmann::json& document,
                                                 Checked what = Checked::file,
                                                 const std::string& part = "",
                                                 const std::string& at = "");

}  // namespace faultline::wire
