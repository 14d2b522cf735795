#pragma once

#include <algorithm>
#include <string>

#include "common/api/exporter.hpp"
#include "common/api/reservations.hpp"
#include "common/base/clock.hpp"
#include "common/base/result.hpp"
#include "common/client/connection.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline::cli {

/// Where answers about the cluster come from: an exporter, or the cluster itself. Their texts must
/// pass through `printable` on their way to the terminal.
class ClusterSource {
 public:
  template <class Answer>
  using Reply = Result<client::Received<Answer>>;

  virtual ~ClusterSource() = default;
  [[nodiscard]] virtual Result<ClusterSnapshot> state() = 0;

  /// Returns the URL of the exporter without its login, or an empty string if this is no exporter.
  [[nodiscard]] virtual std::string exporter_url() const { return {}; }
  /// Says which cluster `state` shows, and where it was read.
  [[nodiscard]] AnswerOrigin origin_of(const ClusterSnapshot& state) const {
    const auto node = std::ranges::find_if(
        state.nodes, [](const NodeView& one) { return is_member(one) && !one.address.empty(); });
    return {state.cluster.cluster_id, node == state.nodes.end() ? "" : node->address,
            exporter_url()};
  }

  // Each waits for evidence that is newer than the question.
  [[nodiscard]] virtual Reply<Impact> ask(const api::ImpactRequest& request) = 0;
  [[nodiscard]] virtual Reply<Decommission> ask(const api::DecommissionRequest& request) = 0;
  [[nodiscard]] virtual Reply<RestartPlan> ask(const api::RestartPlanRequest& request) = 0;
  [[nodiscard]] virtual Reply<Survival> ask(const api::SurvivalRequest& request) = 0;

  /// Asks whether the nodes can stop, and reserves them in the same step if they can.
  [[nodiscard]] virtual Reply<api::Reserved> reserve(const api::ReserveRequest& request) = 0;
  /// Extends its time, and sets its hold. `conflict`: it was released, or taken over.
  [[nodiscard]] virtual Status renew(const api::ReserveRequest& request) = 0;
  [[nodiscard]] virtual Reply<api::ReservationList> reservations() = 0;
  /// `not_found`: it has ended already.
  [[nodiscard]] virtual Status release(const std::string& id) = 0;

  /// What is asked from now on is a new question, which waits for its evidence `at_most`.
  virtual void begin_question(milliseconds at_most) = 0;
};

}  // namespace faultline::cli
