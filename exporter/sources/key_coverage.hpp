#pragma once

#include <map>
#include <string>

namespace faultline::sources {

/// Checks whether a list of ranges covers all keys. CockroachDB reads descriptors in pages, and
/// ends the list where a page fails. Printed keys do not sort, so each end is matched with a start
/// instead. The keys hold users' values and never leave this class.
class KeyCoverage {
 public:
  void add(const std::string& start, const std::string& end) {
    // A range that was merged between two pages is listed again, with its new end.
    count(start == last_start_ ? last_end_ : start, -1);
    count(end, 1);
    last_start_ = start;
    last_end_ = end;
  }

  /// Returns whether some keys are in no range. Returns false if no range was added.
  [[nodiscard]] bool has_gap() const { return !last_end_.empty() && !unmatched_.empty(); }

 private:
  void count(const std::string& key, int ends) {
    const auto entry = unmatched_.try_emplace(key).first;
    entry->second += ends;
    if (entry->second == 0) unmatched_.erase(entry);
  }

  std::map<std::string, int> unmatched_{{"/Min", 1}, {"/Max", -1}};
  std::string last_start_;
  std::string last_end_;
};

}  // namespace faultline::sources
