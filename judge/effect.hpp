#pragma once

#include <optional>
#include <set>
#include <string>

#include "judge/all_clients.hpp"
#include "judge/clients.hpp"

namespace faultline::judge {

/// What clients and ranges went through during some time.
class Effect {
 public:
  static constexpr std::size_t kTablesMax = 20;

  /// `after_gap`: nothing was seen since the sample before, and that time does not count.
  void add(const Sample& sample, bool after_gap);
  void add(const ClientRow& row);

  /// The mean, while some failed. Empty: clients are unknown.
  [[nodiscard]] std::optional<double> failed_share() const;
  /// How long some range had no quorum.
  [[nodiscard]] milliseconds without_quorum() const;

  std::optional<double> failed_share_max;  ///< In the worst period.
  std::optional<double> p99_max_ms;
  milliseconds affected{0};  ///< How long some statements failed.
  std::int64_t tried = 0;    ///< Statements.
  std::int64_t failed = 0;
  milliseconds without_p99{0};  ///< How long none succeeded, so that there is no latency.
  Count without_quorum_max;
  Count ranges_at_peak;       ///< Of so many in all.
  bool count_varied = false;  ///< So that peak did not last all that time.
  bool at_least = false;      ///< The peak is a lower bound.
  bool uncounted = false;     ///< Some count was a lower bound, so the peak may have been then.
  Count underreplicated_max;
  /// Since when all ranges have had quorum, and all replicas. Empty: they do not, or it is unknown.
  std::optional<WallTime> quorum_since;
  std::optional<WallTime> replicated_since;
  std::set<std::string> tables;                ///< That were unavailable, up to `kTablesMax`.
  std::int64_t tables_max = 0;                 ///< At the same time.
  milliseconds tables_unavailable_longest{0};  ///< Without a break.
  std::set<std::string> system;
  AllClientsMeter all_clients;

 private:
  void add_loss(const Sample& sample);

  double failed_ms_ = 0;
  WallTime last_;
  milliseconds lost_before_{0};
  std::optional<WallTime> lost_since_;
  std::optional<WallTime> tables_lost_since_;
  /// After an outage the nodes' gauges lag behind the descriptors. If they come to agree, quorum
  /// has been back since then.
  std::optional<WallTime> seems_back_;
};

}  // namespace faultline::judge
