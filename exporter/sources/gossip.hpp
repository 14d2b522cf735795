#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/cluster/names.hpp"
#include "common/poll/poller.hpp"
#include "exporter/sources/gateway_session.hpp"

namespace faultline::sources {

FAULTLINE_ENUM(Membership, active, decommissioning, decommissioned);

/// One node as one gateway's gossip has it.
struct GossipRow {
  NodeId id;
  std::int64_t epoch = 0;
  ClusterTime expires_at;
  bool draining = false;
  Membership membership = Membership::active;
  // From gossip_nodes, whose rows go two hours after the node; empty then.
  std::optional<bool> is_live;
  std::optional<std::string> address;
  std::optional<std::string> sql_address;
  std::optional<std::string> locality;
  std::optional<std::string> build_tag;
  std::optional<ClusterTime> started_at;
  std::optional<std::int64_t> ranges;
  std::optional<std::int64_t> leases;  ///< Empty when negative: it is for a while after a restart.
};

/// What one node says about all nodes, out of its memory.
struct GossipView {
  std::string gateway;
  NodeId witness;
  std::string cluster_id;
  std::string version;
  ClusterTime database_now;  ///< The witness's clock: expirations are compared with this one.
  std::vector<GossipRow> rows;
};

/// Clocks and expirations always move; that a record has expired is news.
[[nodiscard]] bool is_news(const GossipView& before, const GossipView& now);

/// Who the session's node is. From node_build_info, once per connection.
struct GatewayIdentity {
  NodeId node_id;
  std::string cluster_id;
  std::string version;
};

/// Holds a table in which a node describes itself, with one row for each field.
struct NodeInfo {
  NodeId node_id;
  std::map<std::string, std::string> fields;
};

/// Parses such a table. The value follows the column `field_column`.
[[nodiscard]] Result<NodeInfo> parse_node_info(const sql::Rows& rows, const std::string& table,
                                               std::size_t field_column);
/// Sets `rows` and `database_now`. Fails if there is no node.
[[nodiscard]] Result<GossipView> parse_gossip(const sql::Rows& rows);
[[nodiscard]] Result<GatewayIdentity> parse_identity(const sql::Rows& rows);

/// Tier T2: nodes, liveness records, membership. Both tables are in the gateway's
/// memory, so the statement answers without quorum too.
class GossipSource final : public poll::Source<GossipView> {
 public:
  static const std::string kStatement;
  static const std::string kIdentityStatement;

  /// `session` outlives this.
  explicit GossipSource(GatewaySession& session) : session_(session) {}

  [[nodiscard]] Result<GossipView> read(Deadline deadline) override;
  [[nodiscard]] std::optional<std::string> gateway() const override { return session_.gateway(); }

 private:
  GatewaySession& session_;
  GatewayIdentity identity_;
  std::optional<std::int64_t> identity_generation_;  ///< Of the connection that gave it.
  std::optional<ClusterTime> doubted_at_;
};

inline constexpr milliseconds kKvCheckBudget{2'000};

/// Checks that a read through the key-value layer is worth sending to the session's node: that node
/// knows of a liveness record that holds, which takes a working layer. It answers from its memory,
/// so a cluster without quorum pays nothing for our waiting. A user who may not read gossip passes.
[[nodiscard]] Status check_kv_layer(GatewaySession& session, Deadline deadline);

}  // namespace faultline::sources
