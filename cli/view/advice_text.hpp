#pragma once

#include <optional>
#include <string>

#include "cli/view/table.hpp"
#include "common/cluster/advice.hpp"
#include "common/cluster/impact.hpp"

namespace faultline::cli {

// These functions format the answers of can-i, restart-plan and survival for the terminal.

/// Returns the line with the answer, such as "Yes: all 63 ranges keep their quorum without n3."
[[nodiscard]] std::string answer_line(const Advice& answer, Paint paint);
/// Returns what to do, the note, and the age of the range descriptors if that is a minute or more.
[[nodiscard]] std::string closing_lines(const Advice& answer);
/// Names the cluster of an answer, and says where it was read.
[[nodiscard]] std::string origin_sentence(const AnswerOrigin& origin);
/// Returns that sentence as a line, or an empty string for a question that got no answer.
[[nodiscard]] std::string origin_line(const std::optional<AnswerOrigin>& origin);
/// Returns `text` without `part`, and without the ". " or "; " that joins `part` to the rest.
[[nodiscard]] std::string without_part(std::string text, const std::string& part);
/// Lists the conditions of a yes, each with its name, its state, its evidence and the age of that.
/// Evidence that the answer's reason or an earlier row has is referred to, and not repeated.
[[nodiscard]] std::string conditions_text(const Advice& answer, Paint paint);
/// These list the tables, and the first ranges, that would lose quorum.
[[nodiscard]] std::string lost_tables_line(const Impact& impact);
[[nodiscard]] std::string lost_range_lines(const Impact& impact);
/// Lists what Faultline cannot know about a decommission.
[[nodiscard]] std::string cannot_know_lines(const Decommission& advice);

[[nodiscard]] std::string restart_plan_text(const RestartPlan& plan, Paint paint);
[[nodiscard]] std::string survival_text(const Survival& survival, Paint paint);

}  // namespace faultline::cli
