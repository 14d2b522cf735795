#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/api/exporter.hpp"
#include "common/base/result.hpp"
#include "common/cluster/ranges.hpp"
#include "exporter/observe/basis/ranges.hpp"
#include "exporter/probe/counter.hpp"
#include "exporter/questions/ask.hpp"

namespace faultline::stream {

/// Collectors whose metrics are wanted; none: all.
using Collect = std::vector<std::string>;

/// A watched cluster, as the pages see it. It answers from memory; any thread.
class Cluster : public questions::Cluster {
 public:
  [[nodiscard]] virtual const std::string& boot() const = 0;  ///< As in its snapshots.
  /// Somebody looks at its state. It is read more often while that goes on.
  virtual void look() {}
  /// The text of GET /probe.
  [[nodiscard]] virtual std::string render_metrics(const Collect& collect) const = 0;
  /// Whether a node's HTTP address speaks TLS.
  [[nodiscard]] virtual bool over_tls(const std::string& address) const = 0;
  /// Whose leases a table's are, as far as is known now, which it has read soon after. `invalid`
  /// when it is no full name of a table.
  [[nodiscard]] virtual Result<TableLeases> leaseholders(const std::string& table) = 0;
  /// Returns the last alerts with the selection of `match`, or nothing if no alerts are read.
  [[nodiscard]] virtual std::optional<AlertsView> alerts(const AlertLabels& /*match*/) const {
    return std::nullopt;
  }
  /// The leaseholders of all ranges, as far as is known now; null: not at all. With `read`, they
  /// are read again soon after. The server's thread only.
  [[nodiscard]] virtual sources::RangeLeasesPtr range_leases(bool read) = 0;
  /// Keeps the leaseholders of these current, for as long as it is called. The same thread.
  virtual void follow_ranges(const sources::FollowedRanges& ranges) = 0;
  /// Returns the counter, or null if it is off.
  [[nodiscard]] virtual sources::Counter* counter() { return nullptr; }
  /// Always on the same thread.
  [[nodiscard]] Result<Overview> overview() { return recent_overview_.of(*this); }

 private:
  questions::RecentOverview recent_overview_;
};

using Targets = std::map<std::string, std::shared_ptr<Cluster>>;

/// Everything that is watched. Functions may be called by any thread.
struct Clusters {
  Cluster& main;
  bool has_main = true;  ///< No: nothing will ever hang on its board.
  /// The others; empty: there are none.
  std::function<std::shared_ptr<const Targets>()> targets = {};
  /// Reads the targets file; what it returns makes that so, and is called only if all the
  /// rest could be reloaded, too.
  std::function<Result<std::function<void()>>()> read_targets = {};
  std::function<api::GateStatus()> gate = [] { return api::GateStatus{}; };
};

}  // namespace faultline::stream
