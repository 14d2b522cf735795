#include "exporter/sources/voter_groups.hpp"

#include <algorithm>
#include <bit>
#include <iterator>
#include <string_view>
#include <utility>

#include "exporter/sql/keys.hpp"

namespace faultline::sources {

KnownRange example_of(std::int64_t table, const TableShare& share) {
  std::string name;
  if (const auto tenant = table / kIdsPerTenant; tenant != 0)
    name = "/Tenant/" + std::to_string(tenant);
  if (const auto id = table % kIdsPerTenant; id != kSystemRanges)
    name += "/Table/" + std::to_string(id);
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
  const auto is_alike = [&](std::size_t other) {
    return rows_[other].voters == rows_[group].voters && rows_[other].moving == rows_[group].moving;
  };
  if (++rows_[group].ranges == 1 && std::ranges::none_of(samples_, is_alike))
    samples_.push_back(group);

  const auto start = key_prefix(range.name);
  const bool is_users = start.table > (start.tenant ? kSystemTableMax : system_table_max_);
  const auto key =
      (start.tenant.value_or(0) * kIdsPerTenant) + (is_users ? *start.table : kSystemRanges);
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
  auto& last = ends_.try_emplace(key, Ends{start.is_table_start}).first->second.last;
  last = {range.id, std::string{start.name}, key, group};
  if (is_named) named_.push_back(last);
  const IndexStart added{key, range.id, static_cast<std::uint32_t>(start.index.value_or(1)), group};
  if (is_users && (start.index || start.is_table_start))
    note_index_start(added, start.name == range.name);
  last_added_ = added;
  return true;
}

void VoterGroups::note_index_start(IndexStart start, bool is_exact) {
  if (!index_starts_.empty() && index_starts_.back().table == start.table &&
      index_starts_.back().index == start.index) {
    if (is_exact) index_starts_.back() = start;
    return;
  }
  const auto& holder = is_exact ? start : last_added_;
  index_starts_.push_back({start.table, holder.range, start.index, holder.group});
}

std::vector<IndexStart> VoterGroups::index_starts(std::int64_t table) const {
  std::vector starts(std::from_range,
                     std::ranges::equal_range(index_starts_, table, {}, &IndexStart::table));
  const auto* shared = shared_range(table);
  if (shared != nullptr && (starts.empty() || starts.front().index != 1))
    starts.insert(starts.begin(),
                  {table, shared->id, 1, static_cast<std::uint32_t>(shared->group)});
  return starts;
}

void VoterGroups::give_to_system(std::int64_t table) {
  const auto given = tables_.extract(table);
  if (!given) return;
  auto& system = tables_[kSystemRanges];
  system.ranges += given.mapped().ranges;
  system.shares.append_range(given.mapped().shares);
  ends_.at(table).last.table = kSystemRanges;
  for (auto& range : named_) {
    if (range.table == table) range.table = kSystemRanges;
  }
}

const KnownRange* VoterGroups::shared_range(std::int64_t table) const {
  const auto own = ends_.lower_bound(table);
  if (own == ends_.begin()) return nullptr;
  if (own != ends_.end() && own->first == table && own->second.first_is_table_start) return nullptr;
  const auto& [before, ends] = *std::prev(own);
  // Virtual clusters share no range.
  return before / kIdsPerTenant == table / kIdsPerTenant ? &ends.last : nullptr;
}

void VoterGroups::append_slots(std::vector<StoreId> stores, std::int64_t StoreReplicas::*count) {
  std::sort(stores.begin(), stores.end());
  for (const auto store : stores) {
    const auto [slot, is_new] =
        slot_of_.try_emplace(store.value, static_cast<Slot>(stores_.size()));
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
  std::ranges::sort(index_starts_, {}, [](const IndexStart& one) {
    return std::pair{one.table, one.index};
  });
  index_starts_.shrink_to_fit();
}

StoreReplicas VoterGroups::replicas_on(StoreId store) const {
  const auto slot = slot_of_.find(store.value);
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
