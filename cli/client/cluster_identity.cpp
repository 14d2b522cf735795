#include "cli/client/cluster_identity.hpp"

#include <algorithm>
#include <format>

#include "common/base/printable.hpp"
#include "common/cluster/identity.hpp"
#include "common/cluster/membership.hpp"
#include "common/poll/wakeup.hpp"
#include "exporter/sources/gateway_session.hpp"
#include "exporter/sources/gossip.hpp"
#include "exporter/sql/system_cluster.hpp"

namespace faultline::cli {

namespace {

/// Adds everything by which chaosd would match a target to this node.
void add_node(ClusterIdentity& to, const std::string& address, const std::string& sql_address) {
  if (address.empty()) return;
  to.addresses.insert(to.addresses.end(), {address, sql_address, std::string{host_in(address)}});
}

}  // namespace

std::string ClusterIdentity::text() const {
  return printable(id.value_or("(id not known)") +
                   (shown_address.empty() ? "" : " at " + shown_address));
}

ClusterIdentity identity_of(const ClusterSnapshot& state) {
  ClusterIdentity identity{.id = state.cluster.cluster_id};
  if (!identity.id) return identity;
  for (const auto& node : state.nodes) {
    add_node(identity, node.address, node.sql_address);
    if (identity.shown_address.empty() && is_member(node)) identity.shown_address = node.address;
  }
  return identity;
}

Result<ClusterIdentity> read_identity(client::ChaosClient& chaosd) {
  const auto capabilities = chaosd.capabilities();
  if (!capabilities) return capabilities.error();
  ClusterIdentity identity{.id = capabilities->cluster_id};
  const auto listed = chaosd.targets();
  for (const auto& target : listed ? listed->targets : std::vector<api::Target>{}) {
    identity.addresses.append_range(target.addresses);
  }
  if (!identity.addresses.empty()) identity.shown_address = identity.addresses.front();
  return identity;
}

Result<ClusterIdentity> read_identity(const exporter::ClusterConfig& cluster,
                                      net::AddressBook& book, milliseconds limit) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  const poll::Wakeup never;
  sql::SystemCluster system_cluster;
  const auto dial = system_cluster.sessions(
      {.login = cluster.login, .statement_timeout = limit, .settings = cluster.session_settings},
      book, never);
  sources::Roster roster{cluster.sql, {}};
  const auto attempt = limit / std::min<std::ptrdiff_t>(std::ssize(cluster.sql), 3);
  sources::GatewaySession session{"identity", roster, dial, attempt, false};
  ClusterIdentity identity;
  // Gossip comes first, because it moves the session to the virtual cluster that an exporter reads.
  if (const auto gossip = sources::GossipSource{session}.read(deadline)) {
    identity.id = gossip->cluster_id;
    for (const auto& node : gossip->rows)
      add_node(identity, node.address.value_or(""), node.sql_address.value_or(""));
  } else if (gossip.error().code != ErrorCode::forbidden) {
    return gossip.error();
  } else {  // An application's user may not see the nodes.
    const auto rows = session.query(sources::GossipSource::kIdentityStatement, deadline);
    const auto gateway = rows ? sources::parse_identity(*rows) : rows.error();
    if (!gateway) return gateway.error();
    identity.id = gateway->cluster_id;
  }
  identity.shown_address = session.gateway().value_or(cluster.sql.front());
  return identity;
}

Status check_not_different(const ConnectionIdentity& one, const ConnectionIdentity& other) {
  const auto& [ours, theirs] = std::tie(one.cluster, other.cluster);
  const auto is_theirs = [&](const std::string& address) {
    return std::ranges::contains(theirs.addresses, address);
  };
  const bool differ = ours.id && theirs.id ? ours.id != theirs.id
                                           : !ours.addresses.empty() && !theirs.addresses.empty() &&
                                                 std::ranges::none_of(ours.addresses, is_theirs);
  if (!differ) return kDone;
  return Error{ErrorCode::invalid,
               std::format("a command works on one cluster, but {} has the cluster {}, and {} has "
                           "the cluster {}; correct one of them",
                           one.connection, ours.text(), other.connection, theirs.text())};
}

}  // namespace faultline::cli
