#pragma once

#include <string>

#include <nlohmann/json_fwd.hpp>

#include "cli/view/table.hpp"

namespace faultline::cli {

// For people, from the documents of schema/advice.schema.json, or that of `can-i stop`.

/// "Yes: all 63 ranges keep their quorum without n3."
[[nodiscard]] std::string answer_line(const nlohmann::json& answer, Paint paint);
/// What to do, the note, and the age of the descriptors if that is a minute or more.
[[nodiscard]] std::string closing_lines(const nlohmann::json& answer);
/// The document for a question that got no answer.
[[nodiscard]] nlohmann::json unknown_answer(const std::string& reason);

[[nodiscard]] std::string decommission_text(const nlohmann::json& advice, Paint paint);
[[nodiscard]] std::string restart_plan_text(const nlohmann::json& plan, Paint paint);
[[nodiscard]] std::string survival_text(const nlohmann::json& survival, Paint paint);

}  // namespace faultline::cli
