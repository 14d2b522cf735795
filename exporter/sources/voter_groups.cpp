#include "exporter/sources/voter_groups.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "common/base/number.hpp"

namespace faultline::sources {

std::optional<std::int64_t> table_id(std::string_view start_pretty) {
  constexpr std::string_view kTable = "/Table/";
  if (!start_pretty.starts_with(kTable)) return std::nullopt;
  start_pretty.remove_prefix(kTable.size());
  return parse_integer(start_pretty.substr(0, start_pretty.find('/')));
}

KnownRange example_of(std::int64_t table, const TableShare& share) {
  const auto name = table == kSystemRanges ? "" : "/Table/" + std::to_string(table);
  return {share.example, name, table, share.group};
}

bool VoterGroups::add(RangeRow range) {
  const auto replicas = range.voters.size() + range.others.size();
  if (ranges_ == kRangesMax || !std::in_range<std::uint8_t>(replicas) ||
      !std::in_range<Slot>(stores_.size() + replicas)) {
    return false;
  }
  rows_.push_back({static_cast<std::uint32_t>(slots_.size()), 0,
                   static_cast<std::uint8_t>(range.voters.size()),
                   static_cast<std::uint8_t>(range.others.size()), range.moving});
  append_slots(std::move(range.voters), &StoreReplicas::voters);
  append_slots(std::move(range.others), &StoreReplicas::others);
  const auto group = merge_last();
  ++rows_[group].ranges;

  const auto id = table_id(range.name).value_or(kSystemRanges);
  const auto key = id > kSystemTableMax ? id : kSystemRanges;
  const bool is_named = ++ranges_ <= kNamedMax;
  auto& table = tables_[key];
  last_share_.resize(rows_.size());
  auto& share = last_share_[group];
  if (share >= table.shares.size() || table.shares[share].group != group) {
    share = static_cast<std::uint32_t>(table.shares.size());
    const bool is_example = !is_named && std::in_range<std::uint32_t>(range.id);
    table.shares.push_back({group, 0, is_example ? static_cast<std::uint32_t>(range.id) : 0});
  }
  ++table.shares[share].ranges;
  ++table.ranges;
  table.last = {range.id, std::move(range.name), key, group};
  if (is_named) named_.push_back(table.last);
  return true;
}

void VoterGroups::append_slots(std::vector<StoreId> stores, std::int64_t StoreReplicas::*count) {
  std::sort(stores.begin(), stores.end());
  for (const auto store : stores) {
    const auto [slot, is_new] = slot_of_.try_emplace(store, static_cast<Slot>(stores_.size()));
    if (is_new) stores_.push_back({store});
    ++(stores_[slot->second].*count);
    slots_.push_back(slot->second);
  }
}

std::uint32_t VoterGroups::merge_last() {
  const auto last = static_cast<std::uint32_t>(rows_.size() - 1);
  if (lookup_.size() < 2 * rows_.size()) {
    lookup_.assign(std::bit_ceil(2 * rows_.size()), 0);
    for (std::uint32_t group = 0; group < last; ++group) lookup_place(group) = group + 1;
  }
  auto& place = lookup_place(last);
  if (place == 0) {
    place = last + 1;
  } else {
    slots_.resize(rows_.back().at);
    rows_.pop_back();
  }
  return place - 1;
}

std::uint32_t& VoterGroups::lookup_place(std::size_t group) {
  const auto wanted = (*this)[group];
  const std::string_view bytes{reinterpret_cast<const char*>(wanted.voters.data()),
                               wanted.voters.size_bytes() + wanted.others.size_bytes()};
  for (auto at = std::hash<std::string_view>{}(bytes);; ++at) {
    auto& place = lookup_[at & (lookup_.size() - 1)];
    if (place == 0) return place;
    const auto found = (*this)[place - 1];
    if (std::ranges::equal(found.voters, wanted.voters) &&
        std::ranges::equal(found.others, wanted.others) && found.moving == wanted.moving) {
      return place;
    }
  }
}

void VoterGroups::shrink() {
  lookup_ = std::vector<std::uint32_t>{};
  last_share_ = std::vector<std::uint32_t>{};
  for (auto& [id, table] : tables_) table.shares.shrink_to_fit();
}

StoreReplicas VoterGroups::replicas_on(StoreId store) const {
  const auto slot = slot_of_.find(store);
  return slot == slot_of_.end() ? StoreReplicas{store} : stores_[slot->second];
}

std::vector<KnownRange> VoterGroups::examples(
    const std::function<bool(std::int64_t, std::size_t)>& is_wanted, std::size_t most) const {
  std::vector<KnownRange> found;
  for (const auto& [id, table] : tables_) {
    for (const auto& share : table.shares) {
      if (found.size() == most) return found;
      if (share.example != 0 && is_wanted(id, share.group)) found.push_back(example_of(id, share));
    }
  }
  return found;
}

}  // namespace faultline::sources
