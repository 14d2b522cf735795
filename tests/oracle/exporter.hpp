#pragma once

#include <memory>
#include <string>

#include "common/cluster/advice.hpp"
#include "common/cluster/fault.hpp"
#include "common/cluster/impact.hpp"
#include "exporter/observe/nodes/inventory.hpp"
#include "exporter/observe/snapshot_board.hpp"
#include "exporter/questions/ask.hpp"
#include "judge/judge.hpp"
#include "tests/oracle/probed_table.hpp"
#include "tests/oracle/way.hpp"

namespace faultline::oracle {

inline constexpr milliseconds kAnswerWithin{8'000};  ///< The same as in GET /api/v1/impact.

/// Runs the exporter from its start until it is killed. It uses the real pollers, sources, probe,
/// observer and judge, wired as in exporter/collectors.hpp, but stepped in turn on one thread.
class Exporter final : public questions::Cluster {
 public:
  /// Holds what the exporter is connected to. Everything it refers to must outlive the exporter.
  struct Surroundings {
    Way& way;
    const MachineClock& clock;
    observe::Seeds seeds;
    const ChaosView* chaosd;  ///< Null if there is no chaosd.
    ProbedTable* table;       ///< Null if the probe is off.
    observe::SnapshotBoard::Subscriber on_publish;
    std::shared_ptr<questions::ReservationStore> reservations;
    int watchers = 1;  ///< As in CollectorConfig.
  };

  Exporter(const std::string& boot, const Surroundings& surroundings);
  ~Exporter() override;

  /// Does everything that is due.
  void step();
  /// Makes the sources read early, as GET /api/v1/impact does while a question from `asked` waits.
  void read_again(SteadyTime asked);
  [[nodiscard]] Result<Impact> answer(const questions::ImpactQuestion& question) const;
  /// Answers `question` and, after a yes, reserves its nodes for ten minutes.
  [[nodiscard]] Result<api::Reserved> reserve(const questions::ImpactQuestion& question,
                                              bool is_due);
  [[nodiscard]] RestartPlan restart_plan(const questions::ImpactQuestion& question) const;
  [[nodiscard]] judge::Judge& judge();

  [[nodiscard]] observe::SnapshotBoard& board() override;
  [[nodiscard]] questions::Reservations& reservations() override;
  [[nodiscard]] const Clock& clock() const override;
  void read_again(const questions::ImpactQuestion& question) override;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace faultline::oracle
