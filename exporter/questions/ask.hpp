#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "common/api/exporter.hpp"
#include "exporter/observe/snapshot_board.hpp"
#include "exporter/reservations/reservations.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

/// Gives the questions access to one watched cluster. No call blocks, and any thread may call.
class Cluster {
 public:
  virtual ~Cluster() = default;
  [[nodiscard]] virtual observe::SnapshotBoard& board() = 0;
  /// Requests readings that are newer than the question, which waits for them.
  virtual void read_again(const ImpactQuestion& /*question*/) {}
  /// Returns the nodes that the next steps of running scenarios will hit.
  [[nodiscard]] virtual std::vector<NodeId> next_nodes() const { return {}; }
  [[nodiscard]] virtual Reservations& reservations() = 0;
  /// Requests a new snapshot at once, because the reservations have changed.
  virtual void publish_soon() {}
  [[nodiscard]] virtual const Clock& clock() const = 0;
};

/// Says when a question was asked, how long it may wait, and which nodes count as gone.
struct AskOptions {
  SteadyTime asked;             ///< When the question was asked. Older readings are no evidence.
  milliseconds wait_max{0};     ///< After this time, even a `pending` answer is returned.
  bool ignores_chaosd = false;  ///< chaosd's faults and scenarios make no node count as gone.
  std::vector<observe::Absence> absences = {};  ///< Absences that only the caller knows of.
  bool sees_reservations = true;  ///< False for a command, which sees only those of its user.
  bool shares_nodes = false;      ///< Another holder's reservation of the nodes is no obstacle.
};

/// The result of `ask`. If it is empty, newer evidence has been requested: call again in a moment,
/// with the same `asked`. `ask` fails with `unavailable` until the cluster has been read, and with
/// `invalid` and the field's name when the request makes no sense for this cluster.
template <class Answer>
using Attempt = std::optional<Result<Answer>>;

/// Each overload answers its request from the latest readings, or requests newer readings.
[[nodiscard]] Attempt<Impact> ask(Cluster& cluster, const api::ImpactRequest& request,
                                  const AskOptions& options);
[[nodiscard]] Attempt<Decommission> ask(Cluster& cluster, const api::DecommissionRequest& request,
                                        const AskOptions& options);
[[nodiscard]] Attempt<RestartPlan> ask(Cluster& cluster, const api::RestartPlanRequest& request,
                                       const AskOptions& options);
[[nodiscard]] Attempt<Survival> ask(Cluster& cluster, const api::SurvivalRequest& request,
                                    const AskOptions& options);
/// Reserves the nodes if they can stop. Unlike the other overloads, it may wait for the store.
[[nodiscard]] Attempt<api::Reserved> ask(Cluster& cluster, const api::ReserveRequest& request,
                                         const AskOptions& options);
/// Answers with the evidence at hand, and never has anything read. It keeps its last answer while
/// the cluster stays the same, so that many callers cost no more than one. One thread only.
class RecentOverview {
 public:
  [[nodiscard]] Result<Overview> of(Cluster& cluster);

 private:
  /// Holds the facts whose change makes the last answer outdated.
  struct State {
    VerdictState verdict = VerdictState::unknown;
    std::optional<Checking> checking = {};
    std::optional<std::int64_t> can_lose_nodes = {};
    std::optional<std::int64_t> ranges_unavailable = {};
    std::optional<std::int64_t> ranges_underreplicated = {};
    std::optional<std::int64_t> ranges_may_stall = {};
    std::vector<NodeId> stuck_nodes = {};
    bool has_cuts = false;
    HeadlineCode headline = HeadlineCode::not_known;
    std::vector<NodeId> headline_nodes = {};
    std::vector<std::pair<NodeId, NodeCode>> nodes = {};
    std::size_t reservations = 0;
    bool operator==(const State&) const = default;
  };
  [[nodiscard]] static State state_of(const ClusterSnapshot& snapshot);

  Overview overview_;
  State state_;  ///< The cluster's state when `overview_` was made.
  SteadyTime made_at_;
  SteadyTime::duration took_{};
};

/// Calls Reservations::renew. It also works before the cluster has been read.
[[nodiscard]] Result<Reservation> renew(Cluster& cluster, const api::ReserveRequest& request);

}  // namespace faultline::questions
