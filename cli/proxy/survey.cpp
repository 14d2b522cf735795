#include "cli/proxy/survey.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <ranges>
#include <span>
#include <utility>

#include "common/base/printable.hpp"
#include "common/base/text.hpp"

namespace faultline::cli::proxy {

namespace {

using pg::Transaction;
using pg::TransactionId;

bool is_chosen(const Transaction& one) { return one.is_commit() && one.matches; }

bool changes_rows(const Transaction& one) {
  return is_chosen(one) && std::ranges::any_of(one.writes, [](const Transaction::Write& write) {
           return write.has_effect() && !write.is_command;
         });
}

std::string times(std::int64_t count) {
  return count == 1 ? "once" : count == 2 ? "twice" : counted(count, "time");
}

std::string effect_sentence(const std::string& label, std::int64_t count, std::int64_t usual) {
  return std::format("{} took effect {}, and {} without faults", label, times(count), times(usual));
}

FaultWords words_for(const TransactionId& id, std::int64_t skip) {
  return {{"transaction", id.text()}, {"skip", std::to_string(skip)}, {"count", "1"}};
}

/// Returns the parameters that let error 40001 outlast a bounded loop, such as the 50 retries of
/// cockroach-go. A loop without a bound must still end in time, even if it doubles its pauses.
FaultWords recurring(milliseconds timeout) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(timeout / 6).count();
  return {{"count", "60"}, {"within_s", std::to_string(std::clamp<std::int64_t>(seconds, 1, 600))}};
}

/// Returns a name without its numbers of six or more digits, which may be times.
std::string without_times(std::string name) {
  constexpr std::size_t kDigitsOfATime = 6;
  for (std::size_t at = 0; at < name.size(); ++at) {
    const auto digits = std::min(name.find_first_not_of("0123456789", at), name.size()) - at;
    if (digits >= kDigitsOfATime) name.replace(at, digits, "*");
  }
  return name;
}

}  // namespace

std::string writes_by_group(const pg::WriteCounts& writes) {
  std::array<std::int64_t, 4> counts{};
  for (const auto& [one, count] : writes) counts.at(static_cast<std::size_t>(one.group)) += count;
  const auto [tested, rolled_back, left_out, not_understood] = counts;
  if (rolled_back + left_out + not_understood == 0) return {};
  return std::format("Its writes: {} to test, {} rolled back, {} left out, {} not understood.\n",
                     tested, rolled_back, left_out, not_understood);
}

std::string untested_writes(const pg::WriteCounts& first, const pg::WriteCounts& second) {
  using enum pg::WriteGroup;
  std::map<pg::WriteGroup, std::set<std::string>> labels;
  for (const auto* writes : {&first, &second}) {
    for (const auto& [one, count] : *writes) {
      if (!second.contains({committed, one.shape, one.label})) labels[one.group].insert(one.label);
    }
  }
  std::string text;
  if (const auto& undone = labels[rolled_back]; !undone.empty()) {
    text =
        "the command rolled back these writes, so they were not tested: " + listed_labels(undone) +
        ". Make its tests commit: use TransactionTestCase in Django, django_db(transaction=True) "
        "in pytest-django, use_transactional_tests = false in Rails, and no outer transaction or "
        "@Transactional test elsewhere. Then choose your writes, as with --set 'match=" +
        printable(*undone.begin()) +
        "', or leave out those that do not matter with --set exclude=TEXT";
  }
  if (!labels[not_understood].empty()) {
    add_item(text, ". Also, ",
             "the proxy could not follow these writes: " + listed_labels(labels[not_understood]) +
                 ". Send shorter queries and transactions and wait for their end, move them to "
                 "--before, or leave them out with --set exclude=TEXT");
  }
  return text;
}

std::string listed_labels(const std::set<std::string>& labels) {
  constexpr std::size_t kShownMax = 5;
  std::string text;
  for (const auto& label : std::views::take(labels, kShownMax))
    add_item(text, "; ", printable(label));
  return labels.size() > kShownMax ? std::format("{}; and {} more", text, labels.size() - kShownMax)
                                   : text;
}

Survey::Survey(Log first, Log second, const pg::WriteCounts& writes, SweepOrder order,
               bool is_cockroachdb)
    : first_(std::move(first)),
      usual_(std::move(second)),
      order_(std::move(order)),
      is_cockroachdb_(is_cockroachdb),
      first_places_(places_of(first_)),
      places_(places_of(usual_)),
      effects_(effects_of(usual_)) {
  for (const Transaction& one : first_) {
    if (is_chosen(one)) first_ids_.insert({one.id, one.id.with_any_values()});
  }
  plan();
  std::set<std::string> unmatched;
  std::set<std::string> implicit;
  for (const auto& [one, count] : writes) {
    if (one.group == pg::WriteGroup::left_out) unmatched.insert(one.label);
  }
  for (const Transaction& one : usual_) {
    if (is_chosen(one) && !one.is_block && is_cockroachdb_) implicit.insert(one.label());
  }
  const auto& words = order_.words;
  const std::string by = !words.contains("exclude") ? "match"
                         : words.contains("match")  ? "match or exclude"
                                                    : "exclude";
  add_limit("Not tested, because " + by + " leaves them out", unmatched);
  add_limit("Not tested with error 40001, because CockroachDB retries implicit transactions itself",
            implicit);
  if (words.contains("reply"))
    limits_.emplace_back("Not tested, because reply is set: the other reply, and error 40001.");
  if (std::ranges::any_of(usual_,
                          [](const auto& one) { return one.is_block && one.writes.empty(); }))
    limits_.emplace_back("Not tested: the transactions that only read.");
  if (std::ranges::any_of(usual_, &Transaction::is_released)) {
    limits_.emplace_back(
        "RELEASE SAVEPOINT cockroach_restart counted as the commit, as on CockroachDB. On "
        "PostgreSQL itself, ignoring an error of the COMMIT after it loses writes.");
  }
  compare_runs();
}

void Survey::add_limit(const std::string& reason, const std::set<std::string>& labels) {
  if (!labels.empty()) limits_.push_back(reason + ": " + listed_labels(labels) + ".");
}

/// Occurrences count by their outcome, so that idle polls leave room for one that finds work.
void Survey::plan() {
  using Counts = std::map<std::pair<TransactionId, std::uint32_t>, std::int64_t>;
  const auto most = order_.occurrences;
  Counts total;
  for (const Transaction& one : usual_)
    total[{one.id.with_any_values(), one.outcome()}] += is_chosen(one) ? 1 : 0;
  Counts seen;
  std::map<TransactionId, std::int64_t> seen_of_kind;
  std::set<std::string> repeated;
  for (std::size_t i = 0; i < usual_.size(); ++i) {
    const Transaction& one = usual_[i];
    if (!is_chosen(one) || one.is_late) continue;
    commits_ += 1;
    const auto kind = one.id.with_any_values();
    kinds_.insert(kind);
    if (!one.is_idle()) busy_kinds_.insert(kind);
    const auto occurrence = ++seen[{kind, one.outcome()}];
    const bool is_counted = ++seen_of_kind[kind] <= most;
    if (occurrence <= most) add_tries(i, occurrence, is_counted);
    if (occurrence == most + 1)
      repeated.insert(one.label() + (one.is_idle() ? " (idle, " : " (") +
                      times(total[{kind, one.outcome()}]) + ")");
  }
  add_limit("Of a transaction that repeats, only the first " +
                (most == 1 ? "occurrence is" : counted(most, "occurrence") + " are") +
                " tested (--occurrences)",
            repeated);
}

/// Finds what only the first run has done, as an application does that records a migration. That
/// is harmless if it has changed no row, or if the second run has its statements in other commits.
void Survey::compare_runs() {
  const auto first_effects = effects_of(first_);
  std::set<std::uint32_t> tested;
  for (const Transaction& one : usual_) {
    for (const auto& write : one.writes) {
      if (is_chosen(one)) tested.insert(write.shape);
    }
  }
  std::set<std::string> once;
  for (const Transaction& one : first_) {
    if (!is_chosen(one) || one.is_late || kinds_.contains(one.id.with_any_values())) continue;
    once.insert(one.label());
    for (const auto& write : one.writes) {
      if (write.has_effect() && !write.is_command && !tested.contains(write.shape))
        unrepeated_.insert(write.label);
    }
  }
  add_limit("Not tested, because only the first run made them", once);
  std::set<std::string> idle;
  for (const auto& [shape, effect] : effects_) {
    const auto earlier = first_effects.find(shape);
    const auto count = earlier == first_effects.end() ? 0 : earlier->second.count;
    if (count != effect.count) unsteady_.insert(shape);
    if (count > 0 && effect.count == 0) idle.insert(effect.label);
  }
  add_limit("Tested without their effect, because they changed rows only in the first run", idle);
  has_spent_state_ =
      std::ranges::any_of(first_, changes_rows) && std::ranges::none_of(usual_, changes_rows);
}

Survey::Places Survey::places_of(const Log& run) {
  Places all;
  for (const Transaction& one : run) {
    for (const auto& place : one.places) {
      if (place.is_in_block) all[{place.id.with_any_values(), place.repeat}].push_back(place);
    }
  }
  return all;
}

std::vector<FaultWords> Survey::words_for_commit(std::size_t index) const {
  const Transaction& one = usual_[index];
  const auto any = one.id.with_any_values();
  const auto by = [&](const TransactionId& id) {
    auto words = words_for(
        id, std::ranges::count_if(std::span{usual_}.first(index), [&](const Transaction& other) {
          return is_chosen(other) && id.names(other.id) && other.outcome() == one.outcome();
        }));
    words["outcome"] = std::to_string(one.outcome());
    return words;
  };
  // The number of idle polls depends on the time, so at last any poll will do for one.
  return {by(first_ids_.contains(one.id) ? one.id : any), by(any),
          one.is_idle() ? words_for(any, 0) : by(any)};
}

/// Returns nothing for a place that cannot be found again, such as the end of a loop that varies.
std::vector<FaultWords> Survey::words_for_place(const Transaction::Place& place,
                                                std::int64_t occurrence) const {
  const auto any = place.id.with_any_values();
  const auto in_first = first_places_.find({any, place.repeat});
  const bool is_in_first = in_first != first_places_.end();
  if (!place.is_in_block || (place.repeat > 0 && !is_in_first)) return {};
  const auto by = [&](const TransactionId& id) {
    return words_for(id,
                     std::ranges::count_if(places_.at({any, place.repeat}), [&](const auto& other) {
                       return id.names(other.id) && other.reached_at < place.reached_at;
                     }));
  };
  const bool is_steady =
      is_in_first && std::ranges::count(in_first->second, place.id, &Transaction::Place::id) > 0;
  // Idle polls may begin with the same statements, and their number depends on the time.
  return {by(is_steady ? place.id : any), by(any), words_for(any, occurrence - 1)};
}

void Survey::add_tries(std::size_t index, std::int64_t occurrence, bool is_counted) {
  const Transaction& one = usual_[index];
  const auto& chosen = order_.words;
  const auto label = printable(one.label());
  const TransactionId kind{one.id.write,
                           pg::hashed(one.id.statements, std::to_string(one.outcome()))};
  const auto lasting =
      std::format("{} ({}, occurrence {}) ", without_times(label), kind.text(), occurrence);
  const auto add = [&](const std::string& what, std::vector<FaultWords> all, const FaultWords& more,
                       bool counts, const std::string& lasting_what = {}) {
    for (auto& words : all) {
      words.insert(chosen.begin(), chosen.end());
      for (const auto& [name, value] : more) words[name] = value;
    }
    tries_.push_back({std::format("commit {} ({}) {}", commits_, label, what),
                      more.contains("reply") ? "client.ambiguous" : "client.retry", std::move(all),
                      label, counts, lasting + (lasting_what.empty() ? what : lasting_what)});
  };
  const auto at_commit = words_for_commit(index);
  for (const bool committed : {true, false}) {
    for (const std::string reply : {"close", "error"}) {
      if (chosen.contains("reply") && chosen.at("reply") != reply) continue;
      add(std::string{committed ? "takes effect" : "is rolled back"} +
              (reply == "close" ? ", and the connection closes" : ", and gets error 40003"),
          at_commit, {{"committed", committed ? "true" : "false"}, {"reply", reply}}, is_counted);
    }
  }
  if (chosen.contains("reply") || (is_cockroachdb_ && !one.is_block)) return;
  for (const auto& place : one.places) {
    auto at_place = words_for_place(place, occurrence);
    if (at_place.empty()) continue;
    FaultWords more{{"at", "statement"}};
    if (place.repeat > 0) more["repeat"] = std::to_string(place.repeat);
    add(std::format("gets error 40001 at statement {} ({})", place.number, printable(place.label)),
        std::move(at_place), more, is_counted && &place == &one.places.back(),
        std::format("gets error 40001 at {} ({}, execution {})",
                    without_times(printable(place.label)), place.id.with_any_values().text(),
                    place.repeat + 1));
  }
  // A statement outside a block is its own commit.
  add(one.is_block ? "gets error 40001 at COMMIT" : "gets error 40001", at_commit, {}, is_counted);
  // A retry may have other values.
  if (occurrence == 1 && std::ranges::any_of(one.writes, &Transaction::Write::has_effect)) {
    add("gets error 40001 again and again", {at_commit[1], at_commit[1], at_commit[2]},
        recurring(order_.commands.timeout), false);
  }
}

std::set<std::string> Survey::strangers(const Log& run, bool after_hit) const {
  std::set<std::string> labels;
  bool was_hit = false;
  for (const Transaction& one : run) {
    was_hit = was_hit || one.was_hit;
    const auto kind = one.id.with_any_values();
    if (is_chosen(one) && !(one.is_idle() ? kinds_ : busy_kinds_).contains(kind) &&
        after_hit == (was_hit && (kinds_.contains(kind) || !first_ids_.contains(kind))))
      labels.insert(one.label());
  }
  return labels;
}

Survey::Effects Survey::effects_of(const Log& run) {
  Effects all;
  for (const Transaction& one : run) {
    for (const auto& write : one.writes) {
      Effect& effect = all[write.shape];
      effect.label = write.label;
      effect.count += one.is_committed && write.has_effect() ? 1 : 0;
    }
  }
  return all;
}

std::set<std::string> Survey::repeated_writes(const Log& run) const {
  std::set<std::string> sentences;
  for (const auto& [shape, effect] : effects_of(run)) {
    const auto usual = effects_.contains(shape) ? effects_.at(shape).count : 0;
    if (effect.count > std::max<std::int64_t>(usual, 1) && !unsteady_.contains(shape))
      sentences.insert(effect_sentence(effect.label, effect.count, usual));
  }
  if (!sentences.empty()) return sentences;
  // The totals say nothing if they vary between runs, or if one write is doubled and another lost.
  // The values of the transaction that was hit still show whether it has committed again.
  const auto hit = std::ranges::find_if(run, &Transaction::was_hit);
  if (hit == run.end() || !changes_rows(*hit)) return sentences;
  const auto commits_in = [&](const Log& log) {
    return std::ranges::count_if(
        log, [&](const Transaction& one) { return one.id == hit->id && changes_rows(one); });
  };
  const auto usual = commits_in(usual_);
  const bool is_steady = usual <= 1 && commits_in(first_) <= 1;
  if (is_steady && commits_in(run) > 1)
    sentences.insert(effect_sentence(hit->label() + " with the same values", commits_in(run), 1));
  return sentences;
}

std::set<std::string> Survey::lost_writes(const Log& run) const {
  const auto effects = effects_of(run);
  std::set<std::string> sentences;
  for (const auto& [shape, usual] : effects_) {
    const auto count = effects.contains(shape) ? effects.at(shape).count : 0;
    if (count < usual.count && !unsteady_.contains(shape))
      sentences.insert(effect_sentence(usual.label, count, usual.count));
  }
  return sentences;
}

}  // namespace faultline::cli::proxy
