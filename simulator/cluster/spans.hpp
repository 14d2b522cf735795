#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/cluster/gossip.hpp"
#include "simulator/cluster/types.hpp"

namespace faultline::sim::cluster {

// These functions divide the keys of users' tables among ranges. Every replica gossips where its
// range begins, which stands for a gateway's cache of range descriptors. A range only ever loses
// its end, so it refuses a request whose sender believes that it is longer.

/// The keys of one range, from `start` up to but not including `end`, in hexadecimal.
struct Span {
  RangeNumber range = 0;
  std::string start, end;
  [[nodiscard]] bool has(const std::string& key) const { return key >= start && key < end; }
};

/// While a split is unfinished, its range has a row with this prefix and the new range's
/// descriptor.
constexpr std::string_view kSplitPrefix = "split/";

/// Returns the key of a row, or how the keys of some rows begin. Keys have the order of their rows,
/// but their bytes are not those of a real server.
[[nodiscard]] std::string key_in_table(std::int64_t table, std::string_view row);
/// Returns a key that follows all keys with that prefix.
[[nodiscard]] inline std::string end_of_prefix(const std::string& prefix) { return prefix + "g"; }

/// Tells the cluster where a range of users' keys begins.
void publish_start(Gossip& gossip, const Descriptor& range, Time now);
/// Returns the range that begins at that key, or 0.
[[nodiscard]] RangeNumber range_beginning_at(const Gossip& gossip, const std::string& key,
                                             Time now);
/// Returns the ranges that have keys from `from` up to `to`, in the order of their keys.
[[nodiscard]] std::vector<Span> spans_between(const Gossip& gossip, const std::string& from,
                                              const std::string& to, Time now);

/// Returns the first state of the range `right`, which has been split off `left`.
[[nodiscard]] RangeState split_off(const RangeState& left, const Descriptor& right);
/// Gives rows that Faultline 0.6 or older stored their present keys. Returns whether it had any.
bool upgrade_row_keys(RangeState& state);

}  // namespace faultline::sim::cluster
