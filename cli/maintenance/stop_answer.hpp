#pragma once

#include <optional>
#include <string>

#include <nlohmann/json.hpp>

#include "cli/view/table.hpp"
#include "common/api/reservations.hpp"
#include "common/client/connection.hpp"
#include "common/cluster/advice.hpp"
#include "common/cluster/impact.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline::cli {

/// What `can-i` says, whichever its question was.
struct CanIAnswer : Advice {
  std::string loss_lines;   ///< For people: the tables that a no is about.
  std::string limit_lines;  ///< For people: what the answer cannot take into account.
  nlohmann::json details = nlohmann::json::object();  ///< The other fields of `--output json`.
  std::optional<Reservation> reservation = {};
  std::string range_lines = {};        ///< For --explain: the ranges that a no is about.
  std::string reservation_lines = {};  ///< For people: how long `reservation` lasts, and more.
};

[[nodiscard]] CanIAnswer answer_of(const client::Received<Impact>& impact);
[[nodiscard]] CanIAnswer answer_of(const client::Received<Decommission>& decommission);
[[nodiscard]] CanIAnswer answer_of(const client::Received<api::Reserved>& reserved);
/// For a question that got no answer.
[[nodiscard]] CanIAnswer unknown_answer(const std::string& reason);

/// {"answer": "yes"|"no"|"unknown", "reason", "wait_for", "note"}, and the details.
[[nodiscard]] nlohmann::json answer_json(const CanIAnswer& answer);
[[nodiscard]] std::string answer_text(const CanIAnswer& answer, Paint paint);
/// Returns the answer and its conditions. What a condition assumes is said there, not in the note.
[[nodiscard]] std::string explained_answer_text(const CanIAnswer& answer, Paint paint);

/// Empty: gossip has listed the nodes of `state`.
[[nodiscard]] std::string why_nodes_are_unknown(const ClusterSnapshot& state);

}  // namespace faultline::cli
