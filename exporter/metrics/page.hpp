#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "common/cluster/advice.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/metrics/self_stats.hpp"
#include "exporter/observe/events/diff.hpp"

namespace faultline::metrics {

class Families;

/// Keeps the samples and the text of the last scrape, so that the next one formats only the
/// families that have changed. A scrape gives the same text with it as without it. Any thread.
class LastScrape {
 public:
  LastScrape();
  ~LastScrape();

  /// Returns the text of the samples that `add` adds, for the collectors of `collect`.
  [[nodiscard]] std::string renew(const std::function<void(Families&)>& add,
                                  const std::vector<std::string>& collect = {});

 private:
  std::mutex mutex_;  // Guards families_.
  const std::unique_ptr<Families> families_;
};

// The text of GET /metrics (format 0.0.4) in two parts. Any thread.

/// One cluster, which is all of GET /probe. Made from the snapshot at each scrape, so that the
/// series of a node that is gone disappear with it. `snapshot` may be null: nothing observed yet.
/// Ages are as of `now`. `collect` names the collectors whose metrics are wanted; none: all.
[[nodiscard]] std::string render_cluster(const ClusterSnapshot* snapshot,
                                         const observe::EventCounts& events, WallTime now,
                                         const std::vector<std::string>& collect = {},
                                         const Survival& survival = {}, LastScrape* last = nullptr);

/// A cluster whose observer is frozen: only the time of its `last` snapshot, which may be null.
[[nodiscard]] std::string render_frozen(const ClusterSnapshot* last);

/// The exporter itself.
[[nodiscard]] std::string render_exporter(const SelfStats& self, LastScrape* last = nullptr);

}  // namespace faultline::metrics
