#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "chaosd/faults/fault_params.hpp"
#include "chaosd/runtime/hosts.hpp"
#include "chaosd/store/event_feed.hpp"
#include "chaosd/targets/selection.hpp"
#include "common/cluster/fault.hpp"

namespace faultline::chaos {

/// A CockroachDB node as the exporter tells it.
struct NodeAddress {
  NodeId id;
  std::string address;  ///< What the node advertises: "host:port".
  bool decommissioned = false;
  std::string locality = {};                ///< "region=eu,zone=a".
  std::optional<std::int64_t> leases = {};  ///< Empty: not known now.
  bool is_gateway = false;                  ///< The exporter reads the cluster through it.
  std::vector<std::string> others = {};     ///< Its addresses for SQL and HTTP.
  bool up = false;
  std::string sql_address = {};
  std::optional<ClusterTime> started_at = {};
  bool awaits_removal = false;  ///< It is dead and holds no replicas, or has never joined.

  [[nodiscard]] bool is_member() const { return !decommissioned && !awaits_removal; }
};

struct RuntimeHealth {
  bool ok = false;
  std::string detail = "not asked yet";
};

/// What is known of the targets now: written by the watch (states) and the
/// resolver (node ids), read by all. Tells the feed what changed. Any thread.
class TargetBoard {
 public:
  /// `feed` outlives this.
  TargetBoard(RuntimeKind runtime, EventFeed& feed, const std::vector<std::string>& hosts = {""})
      : runtime_(runtime), feed_(feed) {
    for (const auto& host : hosts) hosts_[host];
  }

  /// What a listing of the runtime, or of one of its hosts, gave. After `kBlindAfter` without a
  /// good one every state becomes unknown: an old state shown as today's is a lie. Returns the ids
  /// of the targets that changed.
  std::vector<std::string> put_targets(const Result<std::vector<TargetInfo>>& listed, WallTime now,
                                       const std::string& host = {});
  void put_runtime(const Result<std::string>& described, const std::string& host = {});
  void put_support(std::vector<FaultSupport> support, const std::string& host = {});
  void put_nodes(const Result<std::vector<NodeAddress>>& nodes, WallTime now,
                 std::optional<std::string> cluster_id = {});

  [[nodiscard]] std::vector<TargetView> targets() const;
  /// The same as the runtime gave them.
  [[nodiscard]] std::vector<TargetInfo> infos() const;
  /// By any name of the target or of its node (see find_named), else `not_found`. An ambiguous name
  /// is `invalid`, or `conflict` if several Docker hosts have such a container; both list what it
  /// may be.
  [[nodiscard]] Result<TargetInfo> find(const std::string& name) const;
  [[nodiscard]] std::optional<NodeId> node_of_target(const std::string& name) const;
  /// The nodes of a fault's peers; empty if one of them is not known.
  [[nodiscard]] std::set<NodeId> nodes_of(const std::vector<Peer>& peers) const;
  /// The target that is that node; the error says what is known instead.
  [[nodiscard]] Result<TargetInfo> find_node(NodeId id) const;
  /// Returns whether one of the nodes runs in a target.
  [[nodiscard]] bool has_any_of(const std::vector<NodeAddress>& nodes) const;
  /// Returns the id of the exporter's cluster, if one of its nodes runs in a target.
  [[nodiscard]] std::optional<std::string> cluster_id() const;
  /// Why the exporter did not report the nodes when it was last asked; empty if it did.
  [[nodiscard]] std::string nodes_failure() const;
  /// Every target with what is known of its node, to select among.
  [[nodiscard]] std::vector<Candidate> candidates() const;
  /// How many members the cluster has; 0: unknown.
  [[nodiscard]] std::size_t nodes_known() const;
  /// The listed nodes that are no members, such as a dead one without replicas.
  [[nodiscard]] std::set<NodeId> non_members() const;
  /// Of several hosts: ok while one of them answers; the detail is of each.
  [[nodiscard]] RuntimeHealth runtime_health() const;
  /// Empty when there is but one without a name.
  [[nodiscard]] std::vector<api::HostHealth> hosts_health() const;
  /// What the runtime's probe said of a kind; supported when it has said nothing. Of several
  /// hosts: what those that have said it have in common.
  [[nodiscard]] FaultSupport support_of(FaultKind kind) const;
  [[nodiscard]] FaultSupport support_of(FaultKind kind, const std::string& host) const;
  [[nodiscard]] RuntimeKind runtime() const { return runtime_; }
  /// Whether the last listing has succeeded, of one host at least.
  [[nodiscard]] Status readable() const;
  /// Of every host, so that "no such target" can be said.
  [[nodiscard]] Status complete() const;
  /// Some target has no node id yet.
  [[nodiscard]] bool has_unresolved() const;

  static constexpr milliseconds kBlindAfter{5000};

 private:
  /// What one host said last.
  struct HostSight {
    std::optional<WallTime> listed_at;
    std::string list_error = "the runtime has not been asked yet";
    RuntimeHealth health;
    std::optional<std::vector<FaultSupport>> support;  ///< Empty: it has not said.
  };

  [[nodiscard]] Status check_host(const std::vector<TargetInfo>& listed,
                                  const std::string& host) const;
  [[nodiscard]] bool refresh(const std::vector<TargetInfo>& listed, WallTime now,
                             const std::string& host);
  [[nodiscard]] std::vector<TargetInfo> merged(const Result<std::vector<TargetInfo>>& listed,
                                               WallTime now, const std::string& host);
  /// Returns the ids of the nodes that run in targets, by the id of the target.
  [[nodiscard]] std::map<std::string, NodeId> ids_among(
      const std::vector<NodeAddress>& nodes) const;
  [[nodiscard]] TargetView view_of(const TargetInfo& target) const;
  void tell(const TargetView& target, const std::string& sentence, WallTime now);

  const RuntimeKind runtime_;
  EventFeed& feed_;
  mutable std::mutex mutex_;  // Guards what follows. Held while an event is queued, never for I/O.
  std::vector<TargetInfo> targets_;
  std::map<std::string, NodeId> node_ids_;                 ///< By target id.
  std::optional<Result<std::vector<NodeAddress>>> nodes_;  ///< The last answer of the exporter.
  std::vector<NodeAddress> known_nodes_;
  std::optional<std::string> cluster_id_;   ///< Of `known_nodes_`.
  std::map<std::string, HostSight> hosts_;  ///< By name; one without a name where that is all.
};

}  // namespace faultline::chaos
