#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "judge/incidents/incident.hpp"
#include "judge/recorded.hpp"

namespace faultline::judge {

/// Says where in a recording the incidents begin, and where a judge that has seen nothing can
/// begin. It parses one whole snapshot in many lines, and the lines that list faults or runs.
class RecordingIndex {
 public:
  /// Holds the line that first lists a fault, a run or an unplanned incident.
  struct News {
    std::size_t line = 0;
    WallTime began;
    std::string id;
  };

  explicit RecordingIndex(const Lines& lines);

  /// Returns the news of `id`, or the last news if `id` is empty. Null if there is none.
  [[nodiscard]] const News* find(std::string_view id) const;
  /// Returns the last line from which on a judge makes the same report of `news` as from line 0.
  [[nodiscard]] std::size_t start_for(const News& news) const;
  /// Returns whether the judge may find the report `id` although it is no news. An earlier release
  /// has recorded no failures, or has dated them differently.
  [[nodiscard]] bool may_miss(std::string_view id) const {
    return id.empty() ? !names_failures_ : id.starts_with(kFailurePrefix);
  }
  [[nodiscard]] bool has_mark(std::size_t line) const;
  [[nodiscard]] std::size_t last_mark() const { return marks_.empty() ? 0 : marks_.back().line; }

 private:
  /// Holds a line with a whole snapshot. Lines count from 0.
  struct Mark {
    std::size_t line = 0;
    WallTime at;
    bool is_calm = false;  ///< Nothing before it has an effect on later reports.
  };

  std::vector<Mark> marks_;
  std::vector<News> news_;
  bool names_failures_ = true;
};

}  // namespace faultline::judge
