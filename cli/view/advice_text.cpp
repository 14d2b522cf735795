#include "cli/view/advice_text.hpp"

#include <algorithm>
#include <format>
#include <map>
#include <span>
#include <string_view>
#include <vector>

#include "cli/view/words.hpp"
#include "common/base/duration_text.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "common/report/bounds.hpp"
#include "common/report/sentences.hpp"

namespace faultline::cli {

namespace {

Tone tone_of_answer(YesNo word) {
  if (word == YesNo::yes) return Tone::good;
  return word == YesNo::no ? Tone::bad : Tone::warning;
}

/// Returns a list such as "n1,n4", which can be passed to can-i as it is.
std::string node_list(const std::vector<NodeId>& ids) {
  std::string text;
  for (const auto id : ids) add_item(text, ",", node_name(id));
  return text;
}

/// Returns a name such as "bank", or "bank and 4,999 more".
std::string database_name(const DatabaseSurvival& database, std::int64_t more) {
  return (database.name.empty() ? "(name not known)" : printable(database.name)) +
         (more > 0 ? " and " + report::with_commas(more) + " more" : "");
}

/// Returns a label such as "r7 of bank.accounts" or "r2 /System/NodeLiveness".
template <class Range>
std::string range_label(const Range& range) {
  return "r" + std::to_string(range.range_id) + " " +
         printable(range.table.empty() ? range.name : "of " + range.table);
}

/// Returns a label such as "bank.accounts (r7)" or "the liveness range (r2)".
std::string weak_range_label(const WeakRange& range) {
  std::string what = printable(range.table);
  if (what.empty())
    what = range.system.empty() ? "a system range" : "the " + range.system + " range";
  if (range.system == "system_tables") what = "system tables";
  return what + " (r" + std::to_string(range.range_id) + ")";
}

/// Names a loss that all these databases do not survive, and some of the ranges that cause that.
std::string cause_lines(const std::vector<const DatabaseSurvival*>& databases,
                        SurvivalLevel level) {
  constexpr std::size_t kPlacesMax = 6;
  constexpr std::int64_t kRangesMax = 5;
  std::string places;
  const auto& fatal = databases.front()->at(level).lost_with;
  for (std::size_t i = 0; i < std::min(fatal.size(), kPlacesMax); ++i) {
    add_item(places, " or ", printable(fatal[i]));
  }
  if (fatal.size() > kPlacesMax)
    places += " or " + std::to_string(fatal.size() - kPlacesMax) + " more";
  std::string examples;
  std::int64_t shown = 0;
  for (const auto* database : databases) {
    for (const auto& range : database->at(level).ranges) {
      if (++shown > kRangesMax) break;
      examples += "  " + weak_range_label(range) + " on " + node_list(range.voters) +
                  (range.lost_with.empty() ? " has no quorum now"
                                           : " needs " + printable(range.lost_with)) +
                  "\n";
    }
  }
  const auto more = std::ssize(databases) - 1;
  const auto second = more == 1 ? " and " + database_name(*databases.back(), 0) : "";
  return database_name(*databases.front(), more > 1 ? more : 0) + second +
         (more > 0 ? " do" : " does") + " not survive the loss of " +
         (places.empty() ? "a " + std::string{to_string(level)} : places) +
         (examples.empty() ? ".\n" : ", for example:\n" + examples);
}

/// Explains the smallest of `levels` that each database does not survive, and each cause once.
std::string causes_text(const Survival& survival, const std::vector<SurvivalLevel>& levels) {
  constexpr std::int64_t kCausesMax = 5;
  std::map<std::pair<SurvivalLevel, std::vector<std::string>>, std::vector<const DatabaseSurvival*>>
      causes;
  for (const auto& database : survival.databases) {
    const auto level = std::ranges::find(
        levels, YesNo::no, [&](SurvivalLevel one) { return database.at(one).survives; });
    if (level != levels.end()) causes[{*level, database.at(*level).lost_with}].push_back(&database);
  }
  std::string text;
  std::int64_t shown = 0;
  for (const auto& [cause, databases] : causes) {
    if (++shown > kCausesMax) return text + "\nFor the other databases, add --database NAME.\n";
    text += "\n" + cause_lines(databases, cause.first);
  }
  return text;
}

/// Begins the evidence of a condition that the answer has not waited for.
constexpr std::string_view kNotChecked = "not checked, because ";

Cell state_cell(const SafetyCondition& condition) {
  const auto state = condition.state;
  if (condition.checked == false) return {"not checked", Tone::faint};
  const auto other = state == YesNo::no ? Tone::bad : Tone::warning;
  return {std::string{kConditionWords.of(state)}, state == YesNo::yes ? Tone::good : other};
}

std::string evidence_line(const SafetyCondition& condition,
                          std::span<const SafetyCondition> earlier, const std::string& reason) {
  const auto& evidence = condition.evidence;
  if (reason.contains(evidence)) return "see the answer above";
  const auto same = std::ranges::find(earlier, evidence, &SafetyCondition::evidence);
  if (same != earlier.end()) return "as for " + same->name;
  const bool state_says_it = condition.checked == false && evidence.starts_with(kNotChecked);
  return state_says_it ? evidence.substr(kNotChecked.size()) : evidence;
}

}  // namespace

std::string answer_line(const Advice& answer, Paint paint) {
  const auto word = answer.answer;
  const auto* title = word == YesNo::yes ? "Yes" : "Unknown";
  return paint(tone_of_answer(word), word == YesNo::no ? "No" : title) + ": " +
         printable(answer.reason) + ".\n";
}

std::string closing_lines(const Advice& answer) {
  constexpr milliseconds kWorthAWord{30'000};
  std::string text;
  for (const auto* more : {&answer.wait_for, &answer.note}) {
    if (!more->empty()) text += printable(*more) + ".\n";
  }
  const auto age = answer.placement_age.value_or(milliseconds{0});
  if (age < kWorthAWord) return text;
  return text + "The range descriptors were read " + duration_text(age) + " ago.\n";
}

std::string origin_sentence(const AnswerOrigin& origin) {
  const auto reader =
      origin.exporter.empty()
          ? "without an exporter, so others' reservations and earlier crashes are not known"
          : "by the exporter at " + origin.exporter;
  return printable("Cluster " + origin.cluster_id.value_or("(id not known)") +
                   (origin.address.empty() ? "" : " at " + origin.address) + ", read " + reader +
                   ".");
}

std::string origin_line(const std::optional<AnswerOrigin>& origin) {
  return origin ? origin_sentence(*origin) + "\n" : "";
}

std::string without_part(std::string text, const std::string& part) {
  if (text == part) return "";
  for (const std::string joint : {". ", "; "}) {
    if (text.starts_with(part + joint)) return text.substr(part.size() + joint.size());
    const auto at = (text + joint).find(std::string{joint}.append(part).append(joint));
    if (at != std::string::npos) return text.erase(at, joint.size() + part.size());
  }
  return text;
}

std::string conditions_text(const Advice& answer, Paint paint) {
  if (answer.conditions.empty()) return "No conditions came with this answer.\n";
  std::vector<std::vector<Cell>> rows{{{"STATE"}, {"AGE"}, {"CONDITION AND EVIDENCE"}}};
  const std::span<const SafetyCondition> all{answer.conditions};
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto& one = all[i];
    rows.push_back({state_cell(one),
                    {one.age ? duration_text(*one.age) : "-"},
                    {one.name + ": " + one.claim}});
    rows.push_back(
        {{""}, {""}, {"  " + evidence_line(one, all.first(i), answer.reason), Tone::faint}});
  }
  return table(rows, paint);
}

std::string lost_tables_line(const Impact& impact) {
  if (impact.tables.empty()) return "";
  return std::format("  Tables that {} be unavailable: {}\n",
                     report::quorum_loss_of(impact).is_exact() ? "would" : "may",
                     printable(listed(impact.tables)));
}

std::string lost_range_lines(const Impact& impact) {
  constexpr std::int64_t kRangesMax = 10;
  std::string text;
  std::int64_t shown = 0;
  for (const auto& range : impact.ranges) {
    if (range.loses != RangeLoss::quorum || shown == kRangesMax) continue;
    ++shown;
    text += "  " + range_label(range) + ": " + std::to_string(range.left) + " of " +
            counted(range.voters, "replica") +
            (impact.quorum_lost_min ? " left at worst\n" : " left\n");
  }
  if (shown == 0 || impact.quorum_lost <= shown) return text;
  return text + "  and " + std::to_string(*impact.quorum_lost - shown) + " more\n";
}

std::string cannot_know_lines(const Decommission& advice) {
  std::string text;
  for (const auto& one : advice.cannot_know)
    text += "Faultline cannot know " + printable(one) + ".\n";
  return text;
}

std::string restart_plan_text(const RestartPlan& plan, Paint paint) {
  std::vector<std::vector<Cell>> rows{{{"BATCH"}, {"ZONE"}, {"NODES"}}};
  for (const auto& batch : plan.batches) {
    const auto zone = place_tier(batch.zone.value_or(""));
    rows.push_back(
        {{std::to_string(rows.size())}, {zone.empty() ? "-" : zone}, {node_list(batch.nodes)}});
  }
  if (rows.size() == 1) return answer_line(plan, paint) + closing_lines(plan);
  return table(rows, paint) + "\n" + answer_line(plan, paint) + closing_lines(plan) +
         "Replicas move: ask `faultline can-i stop NODES --wait 10m` before each batch.\n";
}

std::string survival_text(const Survival& survival, Paint paint) {
  auto closing = closing_lines(survival);
  if (survival.databases.empty()) return answer_line(survival, paint) + closing;
  const auto required = survival.require;
  std::vector<SurvivalLevel> levels;
  std::vector<std::vector<Cell>> rows{{{"DATABASE"}, {"RANGES"}}};
  for (const auto& [level, title] :
       {std::pair{SurvivalLevel::node, "NODE"}, std::pair{SurvivalLevel::zone, "ZONE"},
        std::pair{SurvivalLevel::region, "REGION"}}) {
    // Nobody expects a cluster to survive its only zone or region.
    if (level != required && std::ranges::count(survival.undivided, level) > 0) continue;
    levels.push_back(level);
    rows.front().push_back({title});
  }
  rows.front().push_back({"CAN LOSE"});
  bool is_any_unknown = false;
  for (const auto& database : fold_alike(survival.databases)) {
    auto& row = rows.emplace_back(
        std::vector<Cell>{{database_name(database, database.alike)},
                          {database.alike > 0 ? "-" : std::to_string(database.ranges)}});
    for (const auto level : levels) {
      const auto word = database.at(level).survives;
      row.push_back({std::string{kAdviceWords.of(word)}, tone_of_answer(word)});
      is_any_unknown = is_any_unknown || word == YesNo::cannot_tell;
    }
    row.push_back({counted(database.can_lose_nodes, "node")});
  }
  if (required || survival.require_nodes) {
    closing = answer_line(survival, paint) + closing;
    levels = {required.value_or(SurvivalLevel::node)};
  } else if (is_any_unknown) {
    closing = "Unknown: the locality of some nodes has no such tier, or other tiers.\n" + closing;
  }
  return "Survives the loss of any one:\n" + table(rows, paint) + causes_text(survival, levels) +
         (closing.empty() ? "" : "\n" + closing);
}

}  // namespace faultline::cli
