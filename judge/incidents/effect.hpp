#pragma once

#include <optional>
#include <set>
#include <string>

#include "judge/clients/all_clients.hpp"
#include "judge/clients/clients.hpp"

namespace faultline::judge {

/// Adds up how clients and ranges were affected over a span of time.
class Effect {
 public:
  static constexpr std::size_t kTablesMax = 20;

  /// Adds a sample. If `after_gap`, the time since the previous sample was unseen and is left out.
  void add(const Sample& sample, bool after_gap);
  void add(const ClientRow& row);

  /// Returns the mean failed share of the periods with failures, or nothing if it is unknown.
  [[nodiscard]] std::optional<double> failed_share() const;

  std::optional<double> failed_share_max;  ///< The failed share of the worst period.
  std::optional<double> p99_max_ms;
  milliseconds affected{0};  ///< How long some statements failed.
  std::int64_t tried = 0;    ///< The number of statements.
  std::int64_t failed = 0;
  milliseconds without_p99{0};     ///< How long no statement succeeded, so no latency is known.
  milliseconds without_quorum{0};  ///< As it was counted. `DowntimeMeter` has the bounds.
  Count without_quorum_max;
  Count ranges;                  ///< Their total at that peak, or the latest without a loss.
  bool count_varied = false;     ///< The count changed, so the peak did not last the whole time.
  bool at_least = false;         ///< The peak is a lower bound.
  bool uncounted = false;        ///< Some count was a lower bound, so the true peak may be higher.
  bool own_tables_lost = false;  ///< For a time, only Faultline's own tables had no quorum.
  Count underreplicated_max;
  std::optional<std::string> lacks;  ///< What the cluster lacks now to replicate every range.
  /// Since when all ranges have had quorum, and all replicas. Empty if they do not, or if unknown.
  std::optional<WallTime> quorum_since;
  std::optional<WallTime> replicated_since;
  std::set<std::string> tables;       ///< Tables that were unavailable, up to `kTablesMax`.
  std::int64_t tables_max = 0;        ///< The most tables that were unavailable at once.
  std::optional<WallTime> silent_at;  ///< When a table was last silent.
  bool is_silent = false;
  std::set<std::string> system;
  AllClientsMeter all_clients;

 private:
  void add_loss(const Sample& sample);

  double failed_ms_ = 0;
  std::optional<WallTime> lost_at_;  ///< The previous sample, if quorum was not back by then.
  /// Since when the range descriptors have shown quorum while the nodes' gauges lag behind. If the
  /// gauges come to agree, quorum counts as back from this time.
  std::optional<WallTime> seems_back_;
};

}  // namespace faultline::judge
