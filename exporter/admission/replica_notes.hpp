#pragma once

#include <chrono>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/cluster/maintenance.hpp"
#include "common/kubernetes/api_server.hpp"
#include "common/poll/poller.hpp"

namespace faultline::exporter {

/// A pod that a replica of the gate has denied.
struct WaitingPod {
  DelayedStop stop;
  std::string uid = {};  ///< Empty: the pod could not be read.
  WallTime last = {};    ///< The time of its last review.
  WallTime forget_at = {};
  bool is_only_eviction = false;  ///< The caller has tried one eviction, and has not retried.
  /// The uids of the pods that block this pod with a yes that they have not used yet.
  std::vector<std::string> behind = {};
  FAULTLINE_FIELDS(stop, uid, last, forget_at, is_only_eviction, behind);
  bool operator==(const WaitingPod&) const = default;
};

/// Holds what one replica of the gate tells the other. No yes depends on a note.
struct ReplicaNote {
  static constexpr std::chrono::seconds kRenewedEvery{10};
  std::string replica;
  WallTime at = {};
  bool is_ready = false;
  std::string cannot_decide = {};  ///< Why the replica cannot decide; empty if it can.
  std::vector<WaitingPod> waiting = {};
  FAULTLINE_FIELDS(replica, at, is_ready, cannot_decide, waiting);
  bool operator==(const ReplicaNote&) const = default;

  /// Returns whether the note is so old that its replica counts as gone.
  [[nodiscard]] bool has_expired(WallTime now) const { return now >= at + 3 * kRenewedEvery; }
};

/// Keeps this replica's note in a ConfigMap of the login's namespace, and reads those of others.
class NoteSource final : public poll::Source<std::vector<ReplicaNote>> {
 public:
  /// `book` outlives this.
  NoteSource(const Renewed<kube::Login>& logins, std::string config_map, net::AddressBook& book)
      : server_(logins, kube::namespace_of(*logins.current()), book),
        config_map_(std::move(config_map)) {}

  /// Sets the note that the next read stores. Any thread.
  void publish(ReplicaNote own);
  [[nodiscard]] Result<std::vector<ReplicaNote>> read(Deadline deadline) override;

 private:
  kube::ApiServer server_;
  const std::string config_map_;
  std::mutex mutex_;  // Guards own_.
  ReplicaNote own_;
};

}  // namespace faultline::exporter
