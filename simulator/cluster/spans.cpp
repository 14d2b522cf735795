#include "simulator/cluster/spans.hpp"

#include <cstdlib>
#include <map>
#include <utility>

#include "common/base/text.hpp"
#include "simulator/cluster/layout.hpp"

namespace faultline::sim::cluster {
namespace {

constexpr std::string_view kStartPrefix = "start/";

}  // namespace

std::string key_in_table(std::int64_t table, std::string_view row) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string key = table_key(table) + "8912";
  for (const char letter : row) {
    key += kDigits[static_cast<unsigned char>(letter) >> 4U];
    key += kDigits[static_cast<unsigned char>(letter) & 15U];
  }
  return key;
}

void publish_start(Gossip& gossip, const Descriptor& range, Time now) {
  const std::string key = std::string(kStartPrefix) + range.start_key;
  if (range.range < kFirstUserRange || gossip.find(key) != nullptr) return;
  gossip.add(key, std::to_string(range.range), now);
}

RangeNumber range_beginning_at(const Gossip& gossip, const std::string& key, Time now) {
  return parse_integer(gossip.value(std::string(kStartPrefix) + key, now).value_or("")).value_or(0);
}

std::vector<Span> spans_between(const Gossip& gossip, const std::string& from,
                                const std::string& to, Time now) {
  std::vector<Span> found{{kLastSystemRange, "", kMaxKey}};
  for (const Info& info : gossip.list(std::string(kStartPrefix), now)) {
    std::string start = info.key.substr(kStartPrefix.size());
    found.back().end = start;
    if (start >= to) break;
    if (start <= from) found.clear();
    found.push_back({parse_integer(info.value).value_or(0), std::move(start), kMaxKey});
  }
  return found;
}

// The left range keeps its copies of the rows, which no reader looks at, so that it can repeat
// this.
RangeState split_off(const RangeState& left, const Descriptor& right) {
  RangeState state = left;
  state.descriptor = right;
  state.lease = {};
  const std::string end = right.end_key.empty() ? kMaxKey : right.end_key;
  std::erase_if(state.rows,
                [&](const auto& row) { return row.first < right.start_key || row.first >= end; });
  return state;
}

// Those keys were "row/…" in a table's own range, and "shared/<table>/row/…" in another's.
bool upgrade_row_keys(RangeState& state) {
  constexpr std::string_view kShared = "shared/";
  Rows upgraded;
  std::erase_if(state.rows, [&](const auto& row) {
    const std::string& key = row.first;
    const bool is_shared = key.starts_with(kShared);
    if (!is_shared && !key.starts_with("row/")) return false;
    const std::int64_t table =
        is_shared ? std::strtoll(&key[kShared.size()], nullptr, 10) : state.descriptor.table_id;
    upgraded[key_in_table(table, key.substr(key.find("row/")))] = row.second;
    return true;
  });
  const bool had_any = !upgraded.empty();
  state.rows.merge(upgraded);
  return had_any;
}

}  // namespace faultline::sim::cluster
