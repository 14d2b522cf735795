#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "tests/oracle/exporter.hpp"
#include "tests/oracle/recorded.hpp"
#include "tests/oracle/stored_reservations.hpp"

namespace faultline::oracle {

/// Records what was true at one step of a history.
struct Moment {
  milliseconds at{0};
  std::int64_t without_quorum = 0;        ///< The number of ranges without quorum.
  std::int64_t probe_without_quorum = 0;  ///< How many of them are the probe's.
  bool whole = true;
  bool blind = false;             ///< The exporter is dead, frozen or cut off.
  bool lapsed = false;            ///< A healthy node could not renew its liveness record in time.
  bool lagging = false;           ///< A follower is back, and needs a snapshot.
  bool users_table_lost = false;  ///< A range of the user's tables has no quorum.
  bool only_probe_lost = false;   ///< The ranges without quorum hold only the probe's table.
};

/// Plays a history step by step, applying it to the cluster, the exporter and chaosd's feed.
class Stage {
 public:
  /// `history` must outlive this object.
  explicit Stage(const History& history);

  /// Moves the time on by one step, and begins and ends what is due.
  void advance();
  /// Steps the exporter, unless it is dead or frozen.
  void observe();
  /// Adds a mishap that the history does not have.
  void schedule(const Happening& happening) { happenings_.push_back(happening); }
  /// From now on no mishap begins, and only those of chaosd and of the exporter end.
  void stop_mending();
  /// Does what `faultline heal` does.
  void heal();

  [[nodiscard]] milliseconds now() const { return now_; }
  /// Converts a time of the simulator to the time since the history began.
  [[nodiscard]] milliseconds since_start(model::Time time) const;
  [[nodiscard]] const World& world() const { return world_; }
  [[nodiscard]] World& world() { return world_; }
  [[nodiscard]] const MachineClock& clock() const { return clock_; }
  [[nodiscard]] const ProbedTable& table() const { return table_; }
  /// Returns the exporter, or null while it is dead or frozen.
  [[nodiscard]] Exporter* exporter() const { return frozen_ ? nullptr : exporter_.get(); }
  [[nodiscard]] int boots() const { return boots_; }
  [[nodiscard]] const std::vector<Moment>& moments() const { return moments_; }
  [[nodiscard]] const std::vector<Published>& published() const { return published_; }
  /// Returns the part of the recording that the current run of the exporter has.
  [[nodiscard]] std::string recording() const;

 private:
  void begin(const Happening& happening);
  void end(const Happening& happening);
  void start_exporter();
  void open_fault(const Happening& happening);
  void begin_run();
  void close_fault(const Happening& happening);
  void list_targets();

  const History& history_;
  std::vector<Happening> happenings_ = history_.happenings;
  World world_;
  Dice dice_{history_.seed};
  const model::Time start_;
  milliseconds now_{0};
  MachineClock clock_{world_};
  Way way_;
  ProbedTable table_{way_};
  ChaosView chaosd_{"c-1", 1, {}, {}};
  std::vector<Moment> moments_;
  std::vector<Published> published_;
  std::size_t recorded_from_ = 0;  ///< An index into `published_`.
  std::shared_ptr<StoredReservations> reservations_ = std::make_shared<StoredReservations>();
  int boots_ = 0;
  bool frozen_ = false;
  std::unique_ptr<Exporter> exporter_;
};

}  // namespace faultline::oracle
