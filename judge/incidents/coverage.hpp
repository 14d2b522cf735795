#pragma once

#include <optional>
#include <vector>

#include "judge/clients/clients.hpp"
#include "judge/incidents/incident.hpp"

namespace faultline::judge {

/// While all is well there is a snapshot every ten seconds; a longer pause is a gap.
inline constexpr milliseconds kGap{12'000};

/// Only so many unseen periods of one kind are kept.
inline constexpr std::size_t kUnseenMax = 50;

/// Says why a part of an incident was not seen.
FAULTLINE_ENUM(UnseenCause, restarted, other_cluster, clock_set_back, damaged, nothing_recorded,
               run_began_earlier, fault_began_earlier, stray_node, outage_suspected, nodes_unknown,
               not_measured, not_in_recording, writes_unknown, table_unread);

/// Returns whether the time between two samples was not seen, whatever began in it.
[[nodiscard]] bool is_gap(const Sample& before, const Sample& sample);
/// Returns whether anything but writes went unseen, which makes durations and peaks lower bounds.
[[nodiscard]] bool is_partly_seen(const std::vector<UnseenPeriod>& unseen);

/// Tracks which seconds of an incident were not seen.
class Coverage {
 public:
  explicit Coverage(WallTime started) : started_(started), clients_until_(started) {}

  /// Adds a sample, and returns whether a gap lies between it and `before`, which may be null.
  bool add(const Sample* before, const Sample& sample, const Incident& incident);
  /// Adds a period of client figures, and marks a long pause before it as unseen.
  void add(const ClientRow& row);
  /// Ends the tracking at `to`. Figures of clients were needed only until `healed`.
  void finish(WallTime to, WallTime healed, ClientSource source);
  /// Records that `what` was not seen between `from` and `to`.
  void add(WallTime from, WallTime to, UnseenPart what, UnseenCause why);

  [[nodiscard]] const std::vector<UnseenPeriod>& unseen() const { return unseen_; }

 private:
  void follow_stray(const Sample& sample, WallTime before, const Incident& incident);
  void end_doubt(WallTime to);

  WallTime started_;
  WallTime clients_until_;
  std::optional<WallTime> doubt_since_;  ///< Since when quorum has been unknown.
  bool suspected_ = false;               ///< A loss of quorum was suspected in that time.
  bool is_in_outage_ = false;            ///< Quorum is lost, or a table has been silent ever since.
  std::optional<WallTime> lapse_since_;  ///< Since when the verdict settles with no node live.
  std::optional<WallTime> unwitnessed_since_;  ///< The start of a lapse, until all nodes are live.
  milliseconds lapsed_for_{};                  ///< The time since then in which a range had quorum.
  bool had_witness_ = false;
  std::optional<WallTime> stray_since_;  ///< See `Sample::has_stray`.
  bool is_stray_told_ = false;
  WallTime none_up_at_;
  std::vector<UnseenPeriod> unseen_;
};

}  // namespace faultline::judge
