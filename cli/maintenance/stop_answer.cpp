#include "cli/maintenance/stop_answer.hpp"

#include <vector>

#include <nlohmann/json.hpp>

#include "cli/view/advice_text.hpp"
#include "cli/view/json_at.hpp"
#include "cli/view/words.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;

constexpr std::size_t kRangesListed = 10;

std::vector<std::string> ranges_without_quorum(const json& impact) {
  std::vector<std::string> ranges;
  for (const auto& range : list_at(impact, "ranges")) {
    if (text_at(range, "loses") != "quorum" || ranges.size() == kRangesListed) continue;
    const auto table = text_at(range, "table");
    ranges.push_back("r" + std::to_string(number_at(range, "range_id").value_or(0)) + " " +
                     (table.empty() ? text_at(range, "name") : "of " + table) + ": " +
                     std::to_string(number_at(range, "left").value_or(0)) + " of " +
                     counted(number_at(range, "voters").value_or(0), "replica") + " left");
  }
  const auto more =
      number_at(impact, "quorum_lost").value_or(0) - static_cast<std::int64_t>(ranges.size());
  if (more > 0 && !ranges.empty()) ranges.push_back("and " + std::to_string(more) + " more");
  return ranges;
}

}  // namespace

std::string why_nodes_are_unknown(const json& state) {
  for (const auto& source : list_at(state, "sources")) {
    if (text_at(source, "name") != "gossip") continue;
    if (number_at(source, "read_at_ms")) return "";
    return "the nodes of the cluster are not known (" + text_at(source, "error") +
           "); `faultline doctor` says more";
  }
  return "";  // Switched off: the nodes are those that the exporter was given.
}

json answer_json(const json& impact) {
  const auto word = text_at(impact, "answer");
  const bool is_old = word.empty();
  return {{"answer", word == "yes" || word == "no" ? word : "unknown"},
          {"reason", is_old ? "this exporter is too old to prove that the nodes are alive"
                            : text_at(impact, "answer_sentence")},
          {"wait_for", is_old ? "Update it, or ask the cluster itself with --cockroach.sql"
                              : text_at(impact, "wait_for")},
          {"note", text_at(impact, "note")},
          {"impact", impact}};
}

std::string answer_text(const json& answer, Paint paint) {
  auto text = answer_line(answer, paint);
  if (text_at(answer, "answer") == "no") {
    std::vector<std::string> tables;
    for (const auto& table : list_at(answer, "impact/tables")) tables.push_back(text_at(table, ""));
    if (!tables.empty()) text += "  Tables that would be unavailable: " + listed(tables) + "\n";
    for (const auto& range : ranges_without_quorum(at(answer, "impact")))
      text += "  " + range + "\n";
  }
  return text + closing_lines(answer);
}

}  // namespace faultline::cli
