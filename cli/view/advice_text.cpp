#include "cli/view/advice_text.hpp"

#include <vector>

#include <nlohmann/json.hpp>

#include "cli/view/json_at.hpp"
#include "cli/view/words.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;

Tone tone_of_answer(const std::string& word) {
  if (word == "yes") return Tone::good;
  return word == "no" ? Tone::bad : Tone::warning;
}

/// "n1,n4", which can-i takes as it is.
std::string node_list(const json& ids) {
  std::string text;
  for (const auto& id : ids) {
    text += (text.empty() ? "n" : ",n") + std::to_string(number_at(id, "").value_or(0));
  }
  return text;
}

std::string database_name(const json& database) {
  const auto name = text_at(database, "name");
  return name.empty() ? "(name not known)" : name;
}

/// Which ranges keep the database from surviving at that level.
std::string weak_range_lines(const json& database, const std::string& level) {
  constexpr std::size_t kPlacesMax = 6;
  constexpr std::int64_t kRangesMax = 5;
  const auto& found = at(database, level);
  std::string places;
  const auto& fatal = list_at(found, "lost_with");
  for (std::size_t i = 0; i < std::min(fatal.size(), kPlacesMax); ++i) {
    places += (i == 0 ? "" : " or ") + text_at(fatal[i], "");
  }
  if (fatal.size() > kPlacesMax)
    places += " or " + std::to_string(fatal.size() - kPlacesMax) + " more";
  const auto at_risk = number_at(found, "ranges_at_risk").value_or(0);
  auto text = database_name(database) + " does not survive the loss of " +
              (places.empty() ? "a " + level : places) + "; " + counted(at_risk, "range") +
              " at risk:\n";
  std::int64_t shown = 0;
  for (const auto& range : list_at(found, "ranges")) {
    if (shown == kRangesMax) break;
    ++shown;
    const auto table = text_at(range, "table");
    const auto place = text_at(range, "lost_with");
    text += "  r" + std::to_string(number_at(range, "range_id").value_or(0)) + " " +
            (table.empty() ? text_at(range, "name") : "of " + table) + " on " +
            node_list(list_at(range, "voters")) +
            (place.empty() ? " has no quorum now\n" : " needs " + place + "\n");
  }
  return at_risk > shown ? text + "  and " + std::to_string(at_risk - shown) + " more\n" : text;
}

}  // namespace

std::string answer_line(const json& answer, Paint paint) {
  const auto word = text_at(answer, "answer");
  const auto* title = word == "yes" ? "Yes" : "Unknown";
  return paint(tone_of_answer(word), word == "no" ? "No" : title) + ": " +
         text_at(answer, "reason") + ".\n";
}

std::string closing_lines(const json& answer) {
  constexpr milliseconds kWorthAWord{60'000};
  std::string text;
  for (const auto* more : {"wait_for", "note"}) {
    if (const auto sentence = text_at(answer, more); !sentence.empty()) text += sentence + ".\n";
  }
  const auto& source = answer.contains("impact") ? at(answer, "impact") : answer;
  const milliseconds age{number_at(source, "placement_age_ms").value_or(0)};
  if (age < kWorthAWord) return text;
  return text + "The range descriptors were read " + duration_text(age) + " ago.\n";
}

json unknown_answer(const std::string& reason) {
  return {{"answer", "unknown"}, {"reason", reason}, {"wait_for", ""}, {"note", ""}};
}

std::string decommission_text(const json& advice, Paint paint) {
  auto text = answer_line(advice, paint) + closing_lines(advice);
  const auto& unknowns = list_at(advice, "cannot_know");
  if (!unknowns.empty()) text += "Faultline cannot know:\n";
  for (const auto& one : unknowns) text += "  - " + text_at(one, "") + "\n";
  return text;
}

std::string restart_plan_text(const json& plan, Paint paint) {
  std::vector<std::vector<Cell>> rows{{{"BATCH"}, {"ZONE"}, {"NODES"}}};
  for (const auto& batch : list_at(plan, "batches")) {
    const auto zone = text_at(batch, "zone");
    rows.push_back({{std::to_string(rows.size())},
                    {zone.empty() ? "-" : zone},
                    {node_list(list_at(batch, "nodes"))}});
  }
  if (rows.size() == 1) return answer_line(plan, paint) + closing_lines(plan);
  return table(rows, paint) + "\n" + answer_line(plan, paint) + closing_lines(plan) +
         "Replicas move: ask `faultline can-i stop NODES --wait 10m` before each batch.\n";
}

std::string survival_text(const json& survival, Paint paint) {
  const auto required = text_at(survival, "require");
  std::vector<std::vector<Cell>> rows{{{"DATABASE"}, {"RANGES"}, {"NODE"}, {"ZONE"}, {"REGION"}}};
  std::string details;
  bool is_any_unknown = false;
  for (const auto& database : list_at(survival, "databases")) {
    auto& row = rows.emplace_back(std::vector<Cell>{
        {database_name(database)}, {std::to_string(number_at(database, "ranges").value_or(0))}});
    bool is_explained = false;
    for (const std::string level : {"node", "zone", "region"}) {
      const auto word = text_at(database, level + "/survives");
      row.push_back({word, tone_of_answer(word)});
      is_any_unknown = is_any_unknown || word == "unknown";
      // The smallest loss that it does not survive, unless one is asked for.
      if (word != "no" || is_explained || (!required.empty() && level != required)) continue;
      details += "\n" + weak_range_lines(database, level);
      is_explained = true;
    }
  }
  if (rows.size() == 1) return answer_line(survival, paint) + closing_lines(survival);
  auto closing = closing_lines(survival);
  if (!required.empty()) {
    closing = answer_line(survival, paint) + closing;
  } else if (is_any_unknown) {
    closing = "Unknown: the locality of some nodes has no such tier.\n" + closing;
  }
  return "Survives the loss of any one:\n" + table(rows, paint) + details +
         (closing.empty() ? "" : "\n" + closing);
}

}  // namespace faultline::cli
