#pragma once

#include <optional>
#include <string>

#include <nlohmann/json_fwd.hpp>

namespace faultline::wire {

struct Mistake {
  std::string pointer;   ///< JSON pointer of the field at fault.
  std::string sentence;  ///< What is wrong, and what would do.
};

/// What is checked. A mistake in a file points to the very key or entry, so that its line can be
/// named, and its sentence has the spellings that a file may use, such as 30s. A mistake in a
/// request points to a field that the schema has, and does not repeat an unknown name.
enum class Checked { file, request };

/// The first thing in `document` that the JSON Schema does not allow. The schema is the part of
/// `root` at the JSON pointer `part`, and `at` is where the document stands in a larger one. Knows
/// the keywords that scenarios and chaosd's requests use, except for `pattern`; the choices of a
/// `oneOf` must differ in their types. Pure.
[[nodiscard]] std::optional<Mistake> find_mistake(const nlohmann::json& root,
                                                  const nlohmann::json& document,
                                                  Checked what = Checked::file,
                                                  const std::string& part = "",
                                                  const std::string& at = "");

}  // namespace faultline::wire
