#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/client/cluster_source.hpp"

namespace faultline::cli {

/// Returns the holder of a run's reservations. Runs on other machines are recognised by its form:
/// "ops@bastion (rolling-restart --started-before 2026-03-01T12:00:00Z)".
[[nodiscard]] std::string run_holder(const std::string& user, WallTime started_before);

/// Tracks the reservations for one run: its own, those of the run that it resumes, and
/// those of others. Any request may arrive late, or lose its reply.
class RunReservations {
 public:
  struct Terms {
    std::string holder;
    milliseconds duration;
    std::vector<WallTime> resumes;  ///< The --started-before of the runs that this one continues.
    RestartRun run;
  };

  /// `keeper` keeps the reservations, and must outlive this.
  RunReservations(ClusterSource& keeper, Terms terms);

  /// Reads the reservations, and releases those of this run that no command needs.
  Status refresh();
  /// Reserves the nodes, and takes over the earlier run's reservation of them, if there is one.
  [[nodiscard]] ClusterSource::Reply<api::Reserved> reserve(const std::vector<NodeId>& nodes);
  /// Renews this run's reservation. Fails with `conflict` if somebody released it or took it over.
  /// `pause` tells the exporter how long the run will at least wait after this batch.
  Status renew(milliseconds hold, milliseconds pause);
  void release();
  void release_earlier();
  [[nodiscard]] const std::string& holder() const { return terms_.holder; }

  /// Returns in whose name to ask about `nodes`: that of the resumed run, if it has reserved them.
  [[nodiscard]] const std::string& holder_of(const std::vector<NodeId>& nodes) const;

  /// Returns whether this run's reservation was missing at the last refresh().
  [[nodiscard]] bool is_lost() const { return own_ && !standing_.contains(own_->id); }
  /// Returns why this run's nodes were not safe to stop at the last refresh(), or an empty string.
  [[nodiscard]] const std::string& why_unsafe() const { return unsafe_; }
  /// Returns the nodes that the resumed run has left reserved. If that run renews its reservation,
  /// it is still running, and counts as another run.
  [[nodiscard]] std::vector<NodeId> of_earlier_run() const;
  [[nodiscard]] std::vector<NodeId> of_others() const;
  [[nodiscard]] const std::vector<Reservation>& others() const { return others_; }
  /// Returns another rolling restart's reservation of one of `nodes`, or null if there is none.
  [[nodiscard]] const Reservation* of_another_run(const std::vector<NodeId>& nodes) const;
  /// Returns the ids of this run's and the resumed run's reservations that may still be in force.
  [[nodiscard]] std::vector<std::string> standing() const;

 private:
  [[nodiscard]] bool is_of_resumed_run(const Reservation& one) const;
  void give_back(const std::string& id);

  ClusterSource& keeper_;
  Terms terms_;
  std::optional<api::ReserveRequest> own_;
  std::set<std::string> ids_;       ///< The ids that are this run's, if the keeper lists them.
  std::set<std::string> standing_;  ///< The ids in `ids_` that are not known to have ended.
  std::optional<Reservation> earlier_;
  std::vector<Reservation> others_;
  bool was_read_ = false;
  std::string unsafe_;
};

}  // namespace faultline::cli
