#pragma once

#include <any>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/cluster/message.hpp"

namespace faultline::sim::cluster {

/// Gossip: values by key. The newest value wins, and some expire. Tracks what each peer has been
/// sent. Not thread-safe.
class Gossip {
 public:
  void add(const std::string& key, const std::string& value, Time now, Time ttl = 0);
  /// Adds newer values and returns the changed keys.
  std::vector<std::string> merge(const std::vector<Info>& infos, const std::string& from);

  [[nodiscard]] std::optional<std::string> value(const std::string& key, Time now) const;
  [[nodiscard]] const Info* find(const std::string& key) const;
  /// Values whose key starts with `prefix` and that have not expired.
  [[nodiscard]] std::vector<Info> list(const std::string& prefix, Time now) const;

  /// The same two for records. Each is decoded once, because replicas read them at every step.
  /// Invalid ones are left out.
  template <class Record, class Text>
  [[nodiscard]] std::optional<Record> value(const std::string& key, Time now,
                                            std::optional<Record> (*decode)(Text)) const {
    const auto it = entries_.find(key);
    return it == entries_.end() ? std::nullopt : record_of(it->second, now, decode);
  }
  template <class Record, class Text>
  [[nodiscard]] std::vector<Record> list(const std::string& prefix, Time now,
                                         std::optional<Record> (*decode)(Text)) const {
    std::vector<Record> found;
    for (auto it = entries_.lower_bound(prefix);
         it != entries_.end() && it->first.starts_with(prefix); ++it) {
      if (auto record = record_of(it->second, now, decode)) found.push_back(std::move(*record));
    }
    return found;
  }

  /// Values that `peer` has not been sent yet.
  [[nodiscard]] std::vector<Info> news_for(const std::string& peer, Time now);
  /// After a new connection to `peer`, everything is sent again.
  void forget_peer(const std::string& peer);

 private:
  struct Entry {
    Info info;
    std::uint64_t sequence = 0;
    std::set<std::string> senders;  ///< They have it, and are not sent it.
    mutable std::any record = {};
  };

  static bool ended(const Info& info, Time now) {
    return info.ttl > 0 && info.written_at + info.ttl <= now;
  }
  template <class Record, class Text>
  static std::optional<Record> record_of(const Entry& entry, Time now,
                                         std::optional<Record> (*decode)(Text)) {
    if (ended(entry.info, now)) return std::nullopt;
    if (!entry.record.has_value()) entry.record = decode(entry.info.value);
    return std::any_cast<std::optional<Record>>(entry.record);
  }

  std::map<std::string, Entry> entries_;
  std::map<std::string, std::uint64_t> sent_;
  std::uint64_t sequence_ = 0;
};

}  // namespace faultline::sim::cluster
