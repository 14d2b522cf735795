#pragma once

#include <string>

#include <nlohmann/json_fwd.hpp>

#include "cli/view/table.hpp"

namespace faultline::cli {

/// {"answer": "yes"|"no"|"unknown", "reason", "wait_for", "note", "impact"}, from an Impact
/// (schema/impact.schema.json).
[[nodiscard]] nlohmann::json answer_json(const nlohmann::json& impact);
/// The same for people, with the tables and ranges that would lose quorum.
[[nodiscard]] std::string answer_text(const nlohmann::json& answer, Paint paint);

/// Empty: gossip has listed the nodes of `state`.
[[nodiscard]] std::string why_nodes_are_unknown(const nlohmann::json& state);

}  // namespace faultline::cli
