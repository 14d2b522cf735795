#include "cli/proxy/reaction.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace faultline::cli::proxy {

namespace {

using pg::Transaction;

/// Returns whether `whole` is a commit that `hit` was, or would have become.
bool completes(const Transaction& whole, const Transaction& hit, bool with_values) {
  if (!whole.is_commit()) return false;
  const auto wanted = [&](const pg::TransactionId& id) {
    return with_values ? id : id.with_any_values();
  };
  if (!hit.is_cut_short || hit.places.empty()) return wanted(hit.id).names(whole.id);
  return std::ranges::any_of(whole.places, [&](const Transaction::Place& place) {
    return wanted(hit.places.back().id).names(place.id);
  });
}

/// Recognises the transactions that do the work of one that was hit.
struct SameWork {
  const Transaction& whole;
  const Transaction& hit;
  /// Every run has had the values of `hit`. Another transaction with none of them is other work,
  /// such as the next order or a note of the failure.
  bool has_steady_values;

  [[nodiscard]] bool is_sent_in(const Transaction& one) const {
    const auto is_sent = [&](const Transaction::Write& write) {
      return one.runs_of(write.shape) >=
             (has_steady_values && !hit.is_cut_short ? whole.runs_of(write.shape) : 1);
    };
    const auto is_as_before = [&](const Transaction::Place& place) {
      return std::ranges::any_of(hit.places, [&](const Transaction::Place& before) {
        return before.id.write == place.id.write && before.values == place.values;
      });
    };
    return std::ranges::all_of(whole.writes, is_sent) &&
           (!has_steady_values || hit.places.empty() ||
            std::ranges::any_of(one.places, is_as_before));
  }

  /// Returns how often the work was sent without a hit, or how often it also had the same effect.
  [[nodiscard]] std::ptrdiff_t count_in(const Log& run, bool with_effect) const {
    return std::ranges::count_if(run, [&](const Transaction& one) {
      return !one.was_hit && is_sent_in(one) &&
             (!with_effect || (one.is_committed && one.outcome() == whole.outcome()));
    });
  }
};

}  // namespace

Reaction reaction_in(const Log& run, int exit_code, const Log& first, const Log& second) {
  const auto hit = std::ranges::find_if(run, &Transaction::was_hit);
  const auto has_values = [&](const Transaction& one) { return completes(one, *hit, true); };
  const bool is_steady =
      std::ranges::any_of(first, has_values) && std::ranges::any_of(second, has_values);
  bool is_sent_again = false;
  bool is_missing = false;
  const auto look_for = [&](const Transaction& whole) {
    const SameWork work{whole, *hit, is_steady};
    const auto falls_short = [&](bool with_effect) {
      const auto usual = work.count_in(second, with_effect);
      // The number of polls or heartbeats depends on the time.
      const bool is_fixed = usual > 0 && usual == work.count_in(first, with_effect);
      return work.count_in(run, with_effect) < (is_fixed ? usual : 1);
    };
    is_sent_again |= std::any_of(std::next(hit), run.end(),
                                 [&](const Transaction& one) { return work.is_sent_in(one); });
    // A function may write and return nothing, so it counts as an idle poll only if it repeats.
    const bool loses_nothing =
        std::ranges::none_of(whole.writes, &Transaction::Write::has_effect) ||
        (whole.is_idle() && work.count_in(second, false) > 1);
    is_missing |= !loses_nothing && falls_short(false) && falls_short(true);
  };
  // Several kinds of transaction may begin with the statements before the hit.
  std::set<std::pair<pg::TransactionId, std::uint32_t>> kinds;
  for (const Transaction& one : second) {
    if (hit->is_cut_short && completes(one, *hit, is_steady) &&
        kinds.emplace(one.id.with_any_values(), one.outcome()).second)
      look_for(one);
  }
  if (kinds.empty()) look_for(*hit);
  if (is_sent_again && !is_missing) return Reaction::retried;
  if (exit_code != 0) return Reaction::gave_up;
  return is_missing && !hit->is_committed ? Reaction::went_on_without_write : Reaction::went_on;
}

const char* in_words(Reaction reaction) {
  switch (reaction) {
    case Reaction::retried: return "the application retried";
    case Reaction::gave_up: return "the application gave up";
    case Reaction::went_on: return "the application continued";
    case Reaction::went_on_without_write: break;
  }
  return "the application continued without its write";
}

}  // namespace faultline::cli::proxy
