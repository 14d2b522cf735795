#include "exporter/observe/verdict/measured_tables.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

namespace {

using sources::KeySet;
using sources::TableChecker;

/// The computation learns of a cut or a return within this time, so a difference lasts no longer.
constexpr milliseconds kDisagreesAfter = 2 * kHold;

/// Holds the state of one key, and the evidence for it.
struct JudgedKey {
  TableState state = TableState::unknown;
  std::optional<bool> has_quorum = {};
  std::optional<Silence<ObserverTime>> silence = {};
  std::vector<NodeId> witnesses = {};
  bool disagrees = false;
};

/// Returns the gateways whose failures say something about the range. A node that is not up beside
/// others that are may be cut off itself.
std::vector<NodeId> witnesses_among(std::vector<NodeId> gateways,
                                    const std::vector<NodeRecord>& nodes) {
  const bool any_live = std::ranges::any_of(nodes, [](auto& node) { return is_live(node.state); });
  std::erase_if(gateways, [&](NodeId id) {
    const auto node = std::ranges::find(nodes, id, &NodeRecord::id);
    return any_live && (node == nodes.end() || !is_live(node->state));
  });
  return gateways;
}

/// Returns whether a silence is an outage. It is one at once if the range has no quorum. Otherwise
/// it must outlast the move of a lease. The failures of a single gateway may be its own, so they
/// must last until a cut would be known.
bool has_become_outage(const JudgedKey& key) {
  if (key.has_quorum == false) return true;
  const auto lasted = key.silence->failed_at - key.silence->since;
  return !key.witnesses.empty() && lasted >= (key.witnesses.size() > 1 ? kHold : 2 * kHold);
}

/// Sets the state of a key that has answered before. A failing key is asked all the time, so its
/// state is known for as long as any check has a result: `is_asking`.
void judge_key(JudgedKey& key, const sources::KeyResults& results, bool is_asking, KeyMemory& kept,
               ObserverTime now) {
  if (results.is_failing() && is_asking && has_become_outage(key))
    kept.outage_since = key.silence->since;
  if (key.silence) key.silence->is_outage = kept.outage_since == key.silence->since;
  if (!results.is_failing()) {
    if (now - *results.answered_at <= kTablesAgeMax && results.refusal.empty())
      key.state = TableState::answers;
  } else if (is_asking) {
    key.state = key.silence->is_outage ? TableState::silent : TableState::paused;
  }
  const bool differs = (key.state == TableState::silent && key.has_quorum == true) ||
                       (key.state == TableState::answers && key.has_quorum == false);
  if (!differs) return kept.disagrees_since.reset();
  kept.disagrees_since = kept.disagrees_since.value_or(now);
  const auto seen_at = results.is_failing() ? key.silence->failed_at : *results.answered_at;
  key.disagrees = seen_at - *kept.disagrees_since >= kDisagreesAfter;
}

/// Notes when a loss of quorum is first computed, and again when it reaches the key's own range.
void follow_loss(KeyMemory& kept, const Opinion& computed, const JudgedKey& key, ObserverTime now) {
  if (!computed.valid) return;
  const bool was_lost = std::exchange(kept.is_lost, key.has_quorum == false);
  if (computed.ranges_unavailable == 0) return kept.loss_seen_at.reset();
  if (!kept.loss_seen_at || (kept.is_lost && !was_lost)) kept.loss_seen_at = now;
}

/// Returns the keys whose answers are older than the present outage. While many ranges hang, a key
/// waits for its turn, and its last answer says nothing about the time since then.
KeySet outdated_keys(const std::vector<JudgedKey>& keys, const sources::TablesPart& part,
                     const TableMemory& kept) {
  std::optional<ObserverTime> silent_since;
  for (const auto& key : keys) {
    if (key.state == TableState::silent)
      silent_since = std::min(silent_since.value_or(ObserverTime::max()), key.silence->since);
  }
  KeySet outdated;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (keys[i].state != TableState::answers) continue;
    const auto began = std::max(silent_since, kept.at(part.choice->keys[i].hex).loss_seen_at);
    outdated[i] = part.results[i].answered_at < began;
  }
  return outdated;
}

TableSilence published(const Silence<ObserverTime>& silence, MachineOffset machine) {
  const auto& [answered_at, since, failed_at, back_at, gateways, is_outage] = silence;
  const auto wall = [&](auto at) { return machine.time_at(at); };
  return {wall(answered_at), wall(since), wall(failed_at), wall(back_at), gateways, is_outage};
}

/// Gives a table the worst state of its keys, and the silence that matters most: one that goes on,
/// the earliest outage first, and otherwise the one that ended last.
CheckedTable checked_table(const sources::CoveredTable& covered, const std::vector<JudgedKey>& keys,
                           MachineOffset machine) {
  const auto weight = [](const TableSilence& one) {
    return std::tuple{one.back_at.value_or(WallTime::max()), one.is_outage, -to_ms(one.since)};
  };
  CheckedTable table{.name = "", .ranges = covered.ranges};
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (!covered.keys.test(i)) continue;
    const auto& key = keys[i];
    ++table.ranges_asked;
    table.state = std::max(table.state, key.state);
    if (table.has_quorum != false) table.has_quorum = key.has_quorum;
    if (!key.silence) continue;
    const auto silence = published(*key.silence, machine);
    if (!table.silence || weight(silence) > weight(*table.silence)) table.silence = silence;
  }
  return table;
}

/// Returns the fact with the sorted names of the tables that have one of `keys`, if any has.
std::optional<Fact> about_tables(Fact fact, const sources::KeyChoice& choice, KeySet keys) {
  if (keys.none()) return std::nullopt;
  for (const auto& table : choice.tables) {
    if ((table.keys & keys).any()) fact.names.push_back(choice.placement->table_name(table.id));
  }
  std::ranges::sort(fact.names);
  return fact;
}

/// Returns the keys that fit, of a list with one item for each.
KeySet keys_where(const auto& items, const auto& fits) {
  KeySet keys;
  for (std::size_t i = 0; i < items.size(); ++i) keys[i] = std::invoke(fits, items[i]);
  return keys;
}

/// Says why tables that should be measured are not.
std::string why_unchecked(const poll::Reading<sources::TablesPart>& reading) {
  if (!reading.health.off.empty()) return reading.health.off;
  if (!reading.health.ok) return reading.health.took_ms ? reading.health.error : "";
  const auto& [choice, results] = *reading.part;
  Fact mute{FactCode::never_responded};
  Fact refused{FactCode::checks_refused};
  const auto mute_keys =
      keys_where(results, [](auto& one) { return !one.answered_at && !one.error.empty(); });
  const auto refused_keys = keys_where(results, [](auto& one) { return !one.refusal.empty(); });
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (mute_keys[i]) mute.quote = results[i].error;
    if (refused_keys[i]) refused.quote = results[i].refusal;
  }
  return words_of(
      {about_tables(mute, *choice, mute_keys).value_or(Fact{}),
       about_tables(refused, *choice, refused_keys).value_or(Fact{}),
       {.code = choice->not_found.empty() ? FactCode::no_part : FactCode::tables_not_found,
        .names = choice->not_found}},
      "; ");
}

/// Says how much is measured. The `outdated` tables are among that, although their state is
/// unknown.
Fact coverage_of(const TableChecks& checks, std::int64_t outdated) {
  using enum FactCode;
  const auto tables = checks.tables_measured + outdated;
  const auto& all = checks.tables_total;
  if (all == 0 || tables == 0) return {all == 0 ? no_table_to_measure : no_table_measured};
  return {.code = tables_measured,
          .count = tables,
          .parts = {{all ? some_of_tables : so_many_tables, {}, tables, all.value_or(0)},
                    {some_of_ranges, {}, checks.ranges_measured, *checks.ranges_total},
                    {outdated > 0 ? tables_outdated : no_part, {}, outdated}}};
}

/// Adds the tables and their counts to `measured`.
void sum_up_tables(const sources::TablesPart& part, const std::vector<JudgedKey>& keys,
                   MachineOffset machine, MeasuredTables& measured) {
  constexpr std::size_t kListedMax = 2 * sources::kTableKeysMax;
  const auto& choice = *part.choice;
  auto& checks = *measured.checks;
  const auto in_state = [&](TableState state) {
    return keys_where(keys, [&](const JudgedKey& key) { return key.state == state; });
  };
  const auto paused = in_state(TableState::paused);
  const auto silent = in_state(TableState::silent);
  const auto known = paused | silent | in_state(TableState::answers);
  const auto outdated = outdated_keys(keys, part, measured.kept);
  std::int64_t unchecked = 0;
  for (const auto& covered : choice.tables) {
    auto table = checked_table(covered, keys, machine);
    // A table does not count as answering while the answer of one of its keys is outdated.
    if (table.state == TableState::answers && (covered.keys & outdated).any()) {
      table.state = TableState::unknown;
      ++unchecked;
    }
    if (table.state != TableState::unknown) ++checks.tables_measured;
    if (table.state == TableState::paused) ++checks.tables_paused;
    if (checks.tables.size() == kListedMax) continue;
    table.name = choice.placement->table_name(covered.id);
    checks.tables.push_back(std::move(table));
  }
  std::ranges::sort(checks.tables, {}, &CheckedTable::name);
  if (choice.placement->names_known != sources::NamesKnown::some)
    checks.tables_total = choice.tables_total;
  checks.ranges_total = choice.ranges_total;
  checks.ranges_measured = static_cast<std::int64_t>(known.count());
  const auto coverage = coverage_of(checks, unchecked);
  checks.sentence = words_of(coverage);
  auto& evidence = measured.evidence;
  if (known.any()) evidence.measured = coverage;
  const auto disagreeing = keys_where(keys, &JudgedKey::disagrees);
  checks.disagreement = words_of(
      {about_tables({FactCode::silent_with_quorum}, choice, disagreeing & silent).value_or(Fact{}),
       about_tables({FactCode::answers_without_quorum}, choice, disagreeing & ~silent)
           .value_or(Fact{})},
      "; ");
  evidence.paused = about_tables({FactCode::tables_paused}, choice, paused);
  std::set<NodeId> witnesses;
  for (const auto& key : keys) {
    if (key.state == TableState::silent) witnesses.insert_range(key.witnesses);
  }
  const Fact through{witnesses.empty() ? FactCode::no_part : FactCode::through_nodes,
                     {std::from_range, witnesses}};
  evidence.silent =
      about_tables({.code = FactCode::tables_silent, .parts = {through}}, choice, silent);
  if (evidence.silent) checks.tables_silent = std::ssize(evidence.silent->names);
}

}  // namespace

MeasuredTables measure_tables(const TableMemory& before, const Readings& readings,
                              const Opinion& computed, const StoreOwners& owners,
                              const std::vector<NodeRecord>& nodes, ObserverTime now) {
  MeasuredTables measured;
  if (!readings.tables) return measured;
  auto& checks = measured.checks.emplace();
  checks.problem = why_unchecked(*readings.tables);
  checks.sentence = words_of({FactCode::no_table_measured});
  if (const auto* part = last_good(readings.tables)) {
    const auto& choice = *part->choice;
    const bool is_asking = fresh(readings.tables, now, 4 * TableChecker::kDeadline) != nullptr;
    std::optional<Attendance> up;
    if (computed.valid && computed.ranges_unavailable > 0)
      up = Seating{choice.placement->groups, owners}.attendance(possible_nodes(nodes));
    std::vector<JudgedKey> keys(choice.keys.size());
    for (std::size_t i = 0; i < keys.size(); ++i) {
      const auto& results = part->results[i];
      const auto& [hex, table, group] = choice.keys[i];
      auto& key = keys[i];
      if (computed.valid) key.has_quorum = !up || has_quorum(choice.placement->groups[group], *up);
      if (key.has_quorum == false) measured.evidence.keys_without_quorum.insert(hex);
      if (!results.answered_at) continue;
      key.silence = results.silence;
      if (results.is_failing()) key.witnesses = witnesses_among(key.silence->gateways, nodes);
      auto& kept = measured.kept[hex];
      if (before.contains(hex)) kept = before.at(hex);
      follow_loss(kept, computed, key, now);
      judge_key(key, results, is_asking, kept, now);
      if (key.state == TableState::unknown || results.checked_at >= measured.evidence.checked_at)
        continue;
      measured.evidence.checked_at = results.checked_at;
      checks.checked_at = readings.machine.time_at(results.is_failing() ? key.silence->failed_at
                                                                        : *results.answered_at);
    }
    sum_up_tables(*part, keys, readings.machine, measured);
  }
  return measured;
}

}  // namespace faultline::observe
