#include "cli/proxy/survey.hpp"

#include <algorithm>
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
           return write.has_effect && !write.is_command;
         });
}

std::string times(std::int64_t count) {
  return count == 1 ? "once" : count == 2 ? "twice" : counted(count, "time");
}

/// Returns the parameters that choose a transaction, which `earlier` has come before.
FaultWords words_for(const TransactionId& id, std::span<const Transaction> earlier,
                     bool is_statement) {
  const auto skip = std::ranges::count_if(earlier, [&](const Transaction& one) {
    if (!is_statement) return is_chosen(one) && id.names(one.id);
    return one.is_block &&
           std::ranges::any_of(one.writes, [&](const auto& write) { return id.names(write.id); });
  });
  return {{"transaction", id.text()}, {"skip", std::to_string(skip)}, {"count", "1"}};
}

}  // namespace

std::string listed_labels(const std::set<std::string>& labels) {
  constexpr std::size_t kShownMax = 5;
  std::string text;
  std::size_t shown = 0;
  for (const auto& label : labels) {
    if (shown == kShownMax)
      return text + "; and " + std::to_string(labels.size() - shown) + " more";
    text += (shown++ == 0 ? "" : "; ") + printable(label);
  }
  return text;
}

Survey::Survey(const Log& first, Log second, FaultWords words, std::int64_t occurrences)
    : usual_(std::move(second)), words_(std::move(words)), effects_(effects_of(usual_)) {
  std::set<TransactionId> first_ids;
  std::map<TransactionId, std::int64_t> total;
  for (const Transaction& one : first) {
    if (is_chosen(one)) first_ids.insert(one.id);
    if (is_chosen(one)) first_kinds_.insert(one.id.with_any_values());
  }
  for (const Transaction& one : usual_) total[one.id.with_any_values()] += is_chosen(one) ? 1 : 0;
  std::map<TransactionId, std::int64_t> seen;
  std::set<std::string> repeated;
  std::set<std::string> unmatched;
  for (std::size_t i = 0; i < usual_.size(); ++i) {
    const Transaction& one = usual_[i];
    if (one.is_commit() && !one.matches) unmatched.insert(one.label());
    if (!is_chosen(one)) continue;
    commits_ += 1;
    const auto kind = one.id.with_any_values();
    kinds_.insert(kind);
    const auto occurrence = ++seen[kind];
    if (occurrence <= occurrences) add_tries(i, total[kind] > 1 && first_ids.contains(one.id));
    if (occurrence == occurrences + 1)
      repeated.insert(one.label() + " (" + times(total[kind]) + ")");
  }
  if (!repeated.empty()) {
    limits_.push_back(
        "Of a transaction that repeats with the same statements, only the first " +
        (occurrences == 1 ? "occurrence is" : counted(occurrences, "occurrence") + " are") +
        " tried (--occurrences): " + listed_labels(repeated) + ".");
  }
  if (!unmatched.empty())
    limits_.push_back("Not tried, because match leaves them out: " + listed_labels(unmatched) +
                      ".");
  if (words_.contains("reply"))
    limits_.emplace_back("Not tried, because reply is set: the other reply, and error 40001.");
  compare_runs(first);
}

/// Finds what only the first run has done, as an application does that records a migration.
void Survey::compare_runs(const Log& first) {
  const auto first_effects = effects_of(first);
  std::set<std::string> once;
  for (const Transaction& one : first) {
    if (is_chosen(one) && !kinds_.contains(one.id.with_any_values())) once.insert(one.label());
  }
  if (!once.empty())
    limits_.push_back("Not tried, because only the first run made them: " + listed_labels(once) +
                      ".");
  std::set<std::string> idle;
  for (const auto& [shape, effect] : effects_) {
    const auto earlier = first_effects.find(shape);
    const auto count = earlier == first_effects.end() ? 0 : earlier->second.count;
    if (count != effect.count) unsteady_.insert(shape);
    if (count > 0 && effect.count == 0) idle.insert(effect.label);
  }
  if (!idle.empty()) {
    limits_.push_back(
        "Tried without their effect, because they changed rows only in the first run: " +
        listed_labels(idle) + ".");
  }
  has_spent_state_ =
      std::ranges::any_of(first, changes_rows) && std::ranges::none_of(usual_, changes_rows);
}

void Survey::add_tries(std::size_t index, bool has_stable_values) {
  const Transaction& one = usual_[index];
  const auto earlier = std::span{usual_}.first(index);
  const auto add = [&](const std::string& what, const char* kind, FaultWords words) {
    const bool is_statement = words.contains("at");
    const auto id = is_statement ? one.writes.back().id : one.id;
    words.insert(words_.begin(), words_.end());
    auto any = words_for(id.with_any_values(), earlier, is_statement);
    auto exact = has_stable_values ? words_for(id, earlier, is_statement) : any;
    any.insert(words.begin(), words.end());
    exact.insert(words.begin(), words.end());
    tries_.push_back(
        {"commit " + std::to_string(commits_) + " (" + printable(one.label()) + ") " + what, kind,
         std::move(exact), std::move(any)});
  };
  for (const bool committed : {true, false}) {
    for (const std::string reply : {"close", "error"}) {
      if (words_.contains("reply") && words_.at("reply") != reply) continue;
      add(std::string{committed ? "takes effect" : "is rolled back"} +
              (reply == "close" ? ", and the connection closes" : ", and gets error 40003"),
          "client.ambiguous", {{"committed", committed ? "true" : "false"}, {"reply", reply}});
    }
  }
  if (words_.contains("reply")) return;
  // A statement outside a block is its own commit.
  if (one.is_block)
    add("gets error 40001 at its last write", "client.retry", {{"at", "statement"}});
  add(one.is_block ? "gets error 40001 at COMMIT" : "gets error 40001", "client.retry", {});
}

std::set<std::string> Survey::strangers(const Log& run, bool after_hit) const {
  std::set<std::string> labels;
  bool was_hit = false;
  for (const Transaction& one : run) {
    was_hit = was_hit || one.was_hit;
    const auto kind = one.id.with_any_values();
    if (is_chosen(one) && !kinds_.contains(kind) &&
        after_hit == (was_hit && !first_kinds_.contains(kind)))
      labels.insert(one.label());
  }
  return labels;
}

/// A retry begins as the transaction that was hit began, so a run with one has more such beginnings
/// than usual. That also holds if the retry reads other values, and then writes nothing.
Reaction Survey::reaction(const Log& run, int exit_code) const {
  const auto hit = std::ranges::find_if(run, &Transaction::was_hit);
  const auto has_more = [&](const TransactionId& opening) {
    const auto is_like = [&](const Transaction& one) { return opening.names(one.opening); };
    return std::any_of(std::next(hit), run.end(), is_like) &&
           std::ranges::count_if(run, is_like) >
               std::max<std::ptrdiff_t>(1, std::ranges::count_if(usual_, is_like));
  };
  if (hit != run.end() && (has_more(hit->opening) || has_more(hit->opening.with_any_values())))
    return Reaction::retried;
  // An application may also make its write again by other statements.
  const auto effects = effects_of(run);
  const auto is_made_up = [&](const Transaction::Write& write) {
    const auto sum = [&](const Effects& all) {
      std::int64_t count = 0;
      for (const auto& [shape, effect] : all)
        count += effect.label == write.label ? effect.count : 0;
      return count;
    };
    return sum(effects_) > 0 && sum(effects) >= sum(effects_);
  };
  if (hit != run.end() && !hit->is_committed && std::ranges::any_of(hit->writes, is_made_up))
    return Reaction::retried;
  return exit_code == 0 ? Reaction::went_on : Reaction::gave_up;
}

Survey::Effects Survey::effects_of(const Log& run) {
  Effects all;
  for (const Transaction& one : run) {
    for (const auto& write : one.writes) {
      Effect& effect = all[write.id.write];
      effect.label = write.label;
      effect.count += one.is_committed && write.has_effect ? 1 : 0;
    }
  }
  return all;
}

std::vector<std::string> Survey::changed_effects(const Log& run) const {
  auto effects = effects_of(run);
  for (const auto& [shape, usual] : effects_) effects.try_emplace(shape, Effect{usual.label});
  std::vector<std::string> sentences;
  for (const auto& [shape, effect] : effects) {
    const auto usual = effects_.contains(shape) ? effects_.at(shape).count : 0;
    if (effect.count == usual || unsteady_.contains(shape)) continue;
    sentences.push_back(printable(effect.label) + " took effect " + times(effect.count) + ", and " +
                        times(usual) + " without faults");
  }
  return sentences;
}

}  // namespace faultline::cli::proxy
