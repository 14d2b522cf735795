#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "cli/client/cluster_source.hpp"
#include "common/cluster/snapshot.hpp"
#include "common/poll/wakeup.hpp"
#include "exporter/sql/system_cluster.hpp"
#include "exporter/watched_cluster.hpp"

namespace faultline::cli {

/// Watches the cluster itself for a moment, as an exporter would. It keeps reservations in the
/// folder that this user's exporters have by default.
class DirectSource final : public ClusterSource {
 public:
  using Enough = std::function<bool(const ClusterSnapshot&, const observe::ImpactBasis&)>;
  /// How long all calls of a question together may take, and what `state` waits for.
  struct Patience {
    milliseconds longest;
    Enough enough;
    bool awaits_many_ranges = false;   ///< Longer while the descriptors are first read.
    bool awaits_due_evidence = false;  ///< Longer for the evidence that `EvidenceWait` expects.
    std::function<void(const std::string&)> say = {};  ///< Prints what is waited for; may be empty.
  };

  enum class Purpose : std::uint8_t { questions, examination };  ///< The second is `doctor`.

  /// What has been read, and what the observer has made of it.
  struct Look {
    SnapshotPtr snapshot;
    std::shared_ptr<const observe::ImpactBasis> basis;
    observe::Readings readings;
  };

  DirectSource(exporter::ClusterConfig cluster, Patience patience,
               Purpose purpose = Purpose::questions, sources::Transport* transport = nullptr);

  /// Reads the cluster at the first call. Fails with the cause unless gossip has listed the nodes.
  [[nodiscard]] Result<ClusterSnapshot> state() override;
  [[nodiscard]] Reply<Impact> ask(const api::ImpactRequest& request) override;
  [[nodiscard]] Reply<Decommission> ask(const api::DecommissionRequest& request) override;
  [[nodiscard]] Reply<RestartPlan> ask(const api::RestartPlanRequest& request) override;
  [[nodiscard]] Reply<Survival> ask(const api::SurvivalRequest& request) override;
  [[nodiscard]] Reply<api::Reserved> reserve(const api::ReserveRequest& request) override;
  [[nodiscard]] Status renew(const api::ReserveRequest& request) override;
  [[nodiscard]] Reply<api::ReservationList> reservations() override;
  [[nodiscard]] Status release(const std::string& id) override;
  void begin_question(milliseconds at_most) override;
  /// As sql::refusals, from the first address that answers.
  [[nodiscard]] Result<std::vector<std::string>> refusals();
  /// Whether a node answers, and the names of its tables cannot be read.
  [[nodiscard]] bool lacks_table_names();
  /// Needs a `state` that has succeeded.
  [[nodiscard]] Look look();
  /// Has the cluster read as for a question, and waits a moment. False: `deadline` has passed.
  [[nodiscard]] bool keep_watching(Deadline deadline);
  /// Sends a statement that no source sends now to any node that answers.
  [[nodiscard]] Result<sql::Rows> query(const std::string& statement);
  [[nodiscard]] const sql::Login& login() const { return cluster_.config().login; }
  [[nodiscard]] exporter::WatchedCluster& cluster() { return cluster_; }

 private:
  template <class Request>
  [[nodiscard]] Reply<typename Request::Answer> await_answer(const Request& request,
                                                             bool shares_nodes = false);
  /// How long the question may wait for evidence, as far as is known now.
  [[nodiscard]] milliseconds patience_now();
  void say(const std::string& line) const;
  /// For statements that no source sends.
  [[nodiscard]] sql::SessionFactory sessions();

  const Patience patience_;
  sources::Transport* const transport_;
  const SystemClock clock_;
  net::AddressBook book_;
  const exporter::CollectorConfig collect_;
  const std::string reservations_folder_;  ///< Empty if there is none.
  poll::Wakeup published_;
  poll::Wakeup never_;
  sql::SystemCluster system_cluster_;
  exporter::WatchedCluster cluster_;
  bool is_started_ = false;
  SteadyTime asked_ = clock_.steady();
  milliseconds longest_ = patience_.longest;
  SteadyTime read_until_ = {};  ///< When the first read of the descriptors was last seen to run.
  SnapshotPtr snapshot_;
};

/// Gossip has been read, every other source has been read or failed, and every node was dialled and
/// is known to be up, to be down or to hang.
[[nodiscard]] bool is_read(const ClusterSnapshot& snapshot, const observe::ImpactBasis& basis);

}  // namespace faultline::cli
