#include "exporter/tables/table_keys.hpp"

#include <algorithm>
#include <bit>
#include <format>
#include <functional>
#include <set>
#include <utility>

#include "common/base/text.hpp"
#include "exporter/sources/leaseholders.hpp"

namespace faultline::sources {

namespace {

/// Encodes an id as `EncodeUvarintAscending` does: in one byte up to 109, else after its length.
std::string encoded_id(std::int64_t id) {
  constexpr int kZero = 0x88;
  constexpr int kSmallMax = 109;
  if (id <= kSmallMax) return std::format("{:02x}", kZero + id);
  const auto bytes = (std::bit_width(static_cast<std::uint64_t>(id)) + 7) / 8;
  return std::format("{:02x}{:0{}x}", kZero + kSmallMax + bytes, id, 2 * bytes);
}

/// Returns the ids of the `named` tables, and lists the others in `choice`. SQL folds a name
/// without quotes to lower case, and Faultline prints names without quotes, so both are accepted.
std::set<std::int64_t> find_named(const std::vector<std::string>& named,
                                  const std::vector<UsersTable>& tables, KeyChoice& choice) {
  std::set<std::int64_t> ids;
  if (named.empty()) return ids;
  std::map<std::string, std::int64_t> by_name;
  for (const auto& table : tables) by_name[choice.placement->table_name(table.id)] = table.id;
  for (const auto& text : named) {
    auto name = text;
    if (const auto parts = parse_table_name(text)) {
      const auto schema = lower(parts->schema) == "public" ? "" : parts->schema + ".";
      name = parts->database + "." + schema + parts->table;
    }
    const auto found = by_name.find(by_name.contains(name) ? name : lower(name));
    if (found == by_name.end()) {
      choice.not_found.push_back(text);
    } else {
      ids.insert(found->second);
    }
  }
  return ids;
}

std::int64_t count_users_ranges(const std::vector<UsersTable>& tables) {
  std::int64_t ranges = 0;
  std::set<std::int64_t> owners;
  std::set<std::int64_t> beginning_elsewhere;
  for (const auto& table : tables) {
    if (table.own == nullptr) continue;
    ranges += table.own->ranges;
    owners.insert(table.id);
  }
  for (const auto& table : tables) {
    if (table.shared != nullptr && !owners.contains(table.shared->table))
      beginning_elsewhere.insert(table.shared->id);
  }
  return ranges + std::ssize(beginning_elsewhere);
}

/// Holds a key that could be chosen.
struct KeyCandidate {
  TableKey key;
  std::int64_t range = 0;
  std::vector<Slot> voters;
  bool is_first = false;  ///< It is the first of its table.
};

/// Adds the keys to `choice`, and returns the position of each by the id of its range.
std::map<std::int64_t, std::size_t> pick_keys(const std::vector<KeyCandidate>& candidates,
                                              const std::set<std::int64_t>& named,
                                              const std::map<std::string, bool>& current,
                                              KeyChoice& choice) {
  std::map<std::int64_t, std::size_t> chosen;
  std::set<std::vector<Slot>> voters;
  const auto take = [&](const std::function<bool(const KeyCandidate&)>& is_wanted) {
    for (const auto& one : candidates) {
      if (choice.keys.size() == kTableKeysMax) return;
      if (chosen.contains(one.range) || !is_wanted(one)) continue;
      chosen[one.range] = choice.keys.size();
      choice.keys.push_back(one.key);
      voters.insert(one.voters);
    }
  };
  const auto is_current = [&](const KeyCandidate& one) { return current.contains(one.key.hex); };
  const auto differs = [&](const KeyCandidate& one) { return !voters.contains(one.voters); };
  take([&](const auto& one) { return named.contains(one.key.table) && one.is_first; });
  take([&](const auto& one) { return is_current(one) && current.at(one.key.hex); });
  take([&](const auto& one) { return named.contains(one.key.table); });
  take([&](const auto& one) { return differs(one) && is_current(one); });
  take(differs);
  take([&](const auto& one) { return one.is_first && is_current(one); });
  take([](const auto& one) { return one.is_first; });
  take([](const auto&) { return true; });
  return chosen;
}

}  // namespace

std::string index_key(std::int64_t table, std::int64_t index) {
  const auto tenant = table / kIdsPerTenant;
  return (tenant == 0 ? "" : "fe" + encoded_id(tenant)) + encoded_id(table % kIdsPerTenant) +
         encoded_id(index);
}

KeyChoice choose_keys(std::shared_ptr<const PlacementPart> placement,
                      const std::vector<std::string>& named,
                      const std::map<std::string, bool>& current) {
  KeyChoice choice{std::move(placement)};
  const auto& groups = choice.placement->groups;
  const auto tables = choice.placement->users_tables();
  choice.tables_total = std::ssize(tables);
  choice.ranges_total = count_users_ranges(tables);
  std::vector<KeyCandidate> candidates;
  for (const auto& table : tables) {
    bool is_first = true;
    for (const auto& start : groups.index_starts(table.id)) {
      const auto voters = groups[start.group].voters;
      candidates.push_back({{index_key(table.id, start.index), table.id, start.group},
                            start.range,
                            {voters.begin(), voters.end()},
                            std::exchange(is_first, false)});
    }
  }
  auto first = find_named(named, tables, choice);
  const auto chosen = pick_keys(candidates, first, current, choice);
  for (const auto& [id, own, shared] : tables) {
    CoveredTable table{id, (own == nullptr ? 0 : own->ranges) + (shared == nullptr ? 0 : 1), {}};
    for (const auto& start : groups.index_starts(id)) {
      if (const auto key = chosen.find(start.range); key != chosen.end())
        table.keys.set(key->second);
    }
    if (table.keys.any()) choice.tables.push_back(table);
  }
  for (const auto& key : choice.keys) first.insert(key.table);
  std::ranges::sort(choice.tables, {}, [&](const CoveredTable& table) {
    return std::pair{!first.contains(table.id), table.id};
  });
  return choice;
}

}  // namespace faultline::sources
