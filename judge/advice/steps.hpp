#pragma once

#include <string>
#include <string_view>

#include "common/cluster/judgement.hpp"
#include "common/cluster/problem_kinds.hpp"

namespace faultline::judge {

// These functions fill in the words of common/cluster/problem_kinds.cpp, which `status`, `doctor`,
// the web UI and the answers of `can-i` all quote. They are pure.

/// Returns a sentence or a step of the problem's kind, with its marks filled in.
[[nodiscard]] std::string with_marks_filled(std::string_view words, const Problem& problem);

/// Returns the step that mends the problem. It is a harmless one, unless the problem has a proof.
[[nodiscard]] ActionStep step_for(const Problem& problem);

/// Returns that step as running text, without a full stop at its end.
[[nodiscard]] std::string step_text(const Problem& problem);
[[nodiscard]] std::string running_text(const Remark& step);

}  // namespace faultline::judge
