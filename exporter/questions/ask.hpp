#pragma once

#include <optional>
#include <vector>

#include "common/api/questions.hpp"
#include "exporter/observe/snapshot_board.hpp"
#include "exporter/reservations/reservations.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

/// A watched cluster, as the questions see it. No call blocks; any thread.
class Cluster {
 public:
  virtual ~Cluster() = default;
  [[nodiscard]] virtual observe::SnapshotBoard& board() = 0;
  /// The question waits for readings that are newer than it is.
  virtual void read_again(const ImpactQuestion& /*question*/) {}
  /// The targets of the next steps of running scenarios.
  [[nodiscard]] virtual std::vector<NodeId> next_nodes() const { return {}; }
  [[nodiscard]] virtual Reservations& reservations() = 0;
  /// The reservations have changed, which the snapshot should show at once.
  virtual void publish_soon() {}
  [[nodiscard]] virtual const Clock& clock() const = 0;
};

struct AskOptions {
  SteadyTime asked;             ///< What is older is no evidence.
  milliseconds wait_max{0};     ///< After that, an answer is given even if it is `pending`.
  bool ignores_chaosd = false;  ///< Its faults and scenarios make no node count as gone.
  std::vector<observe::Absence> absences = {};  ///< That only the caller knows of.
};

/// Empty: the evidence has been asked for. Call again in a moment, with the same `asked`. Fails
/// with `unavailable` until the cluster has been read, and with `invalid` and the field when the
/// request makes no sense for this cluster.
template <class Answer>
using Attempt = std::optional<Result<Answer>>;

[[nodiscard]] Attempt<Impact> ask(Cluster& cluster, const api::ImpactRequest& request,
                                  const AskOptions& options);
[[nodiscard]] Attempt<Decommission> ask(Cluster& cluster, const api::DecommissionRequest& request,
                                        const AskOptions& options);
[[nodiscard]] Attempt<RestartPlan> ask(Cluster& cluster, const api::RestartPlanRequest& request,
                                       const AskOptions& options);
[[nodiscard]] Attempt<Survival> ask(Cluster& cluster, const api::SurvivalRequest& request,
                                    const AskOptions& options);
/// Unlike the others, it may wait for the store.
[[nodiscard]] Attempt<api::Reserved> ask(Cluster& cluster, const api::ReserveRequest& request,
                                         const AskOptions& options);
/// As Reservations::renew. It also works before the cluster has been read.
[[nodiscard]] Result<Reservation> renew(Cluster& cluster, const api::ReserveRequest& request);

}  // namespace faultline::questions
