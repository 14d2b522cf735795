#include "exporter/sources/gossip.hpp"

#include <algorithm>
#include <tuple>

#include "exporter/sql/cells.hpp"

namespace faultline::sources {

const std::string GossipSource::kStatement =
    "SELECT l.node_id, l.epoch, l.expiration, l.draining, l.membership, now()::DECIMAL AS now_s,"
    " n.is_live, n.advertise_address, n.advertise_sql_address, n.locality, n.build_tag,"
    " n.started_at, n.ranges, n.leases"
    " FROM crdb_internal.gossip_liveness AS l"
    " LEFT JOIN crdb_internal.gossip_nodes AS n ON l.node_id = n.node_id"
    " ORDER BY l.node_id";

const std::string GossipSource::kIdentityStatement =
    "SELECT node_id, field, value FROM crdb_internal.node_build_info";

namespace {

constexpr milliseconds kDoubtEvery{10'000};

Membership membership(CellReader& cells, std::size_t column) {
  const auto text = cells.text(column, "membership");
  const auto found = parse_enum<Membership>(text);
  if (!found) cells.fail("membership", "\"" + text + "\"", names_in_words<Membership>());
  return found.value_or(Membership::active);
}

/// An address or a text that says something.
std::optional<std::string> filled(std::optional<std::string> text) {
  return text == "" ? std::nullopt : std::move(text);
}

std::optional<std::int64_t> not_negative(std::optional<std::int64_t> value) {
  return value >= 0 ? value : std::nullopt;
}

}  // namespace

bool is_news(const GossipView& before, const GossipView& now) {
  const auto facts = [](const GossipRow& row) {
    return std::tie(row.id, row.epoch, row.draining, row.membership, row.is_live, row.address,
                    row.sql_address, row.locality, row.build_tag, row.started_at, row.ranges,
                    row.leases);
  };
  const auto same = [&](const GossipRow& a, const GossipRow& b) {
    return facts(a) == facts(b) &&
           (a.expires_at < before.database_now) == (b.expires_at < now.database_now);
  };
  return before.witness != now.witness || before.gateway != now.gateway ||
         !std::ranges::equal(before.rows, now.rows, same);
}

Result<GossipView> parse_gossip(const sql::Rows& rows) {
  if (rows.empty())
    return Error{ErrorCode::upstream, "gossip lists no node yet; is the cluster initialised?"};
  return read_rows<GossipView>(rows, "gossip", [](CellReader& cells, GossipView& view) {
    GossipRow& row = view.rows.emplace_back();
    row.id = NodeId{cells.integer(0, "node_id")};
    row.epoch = cells.integer(1, "epoch");
    row.expires_at = cells.seconds(2, "expiration");
    row.draining = cells.boolean(3, "draining");
    row.membership = membership(cells, 4);
    view.database_now = cells.seconds(5, "now_s");
    row.is_live = cells.maybe_boolean(6, "is_live");
    row.address = filled(cells.maybe_text(7));
    row.sql_address = filled(cells.maybe_text(8));
    row.locality = cells.maybe_text(9);
    row.build_tag = cells.maybe_text(10);
    row.started_at = cells.maybe_timestamp(11, "started_at");
    row.ranges = not_negative(cells.maybe_integer(12, "ranges"));
    row.leases = not_negative(cells.maybe_integer(13, "leases"));
    if (row.id.value < 1) cells.fail("node_id", std::to_string(row.id.value), "1 or more");
  });
}

Result<NodeInfo> parse_node_info(const sql::Rows& rows, const std::string& table,
                                 std::size_t field_column) {
  auto info = read_rows<NodeInfo>(rows, table, [&](CellReader& cells, NodeInfo& found) {
    found.node_id = NodeId{cells.integer(0, "node_id")};
    const auto field = cells.text(field_column, "field");
    found.fields[field] = cells.text(field_column + 1, "value");
  });
  if (!info || info->node_id.value >= 1) return info;
  return Error{ErrorCode::upstream, table + " does not say which node this is"};
}

Result<GatewayIdentity> parse_identity(const sql::Rows& rows) {
  auto info = parse_node_info(rows, "node_build_info", 1);
  if (!info) return info.error();
  return GatewayIdentity{info->node_id, info->fields["ClusterID"], info->fields["Build"]};
}

Result<GossipView> GossipSource::read(Deadline deadline) {
  const auto rows = session_.query(kStatement, deadline);
  if (!rows) return rows.error();
  if (const auto generation = session_.generation(); identity_generation_ != generation) {
    const auto info = session_.query_here(kIdentityStatement, deadline);
    auto identity = info ? parse_identity(*info) : info.error();
    if (!identity) return identity.error();
    // Behind a load balancer, the rows may then be another node's.
    if (session_.generation() != generation)
      return Error{ErrorCode::unavailable, "the connection broke"};
    identity_ = std::move(identity).value();
    identity_generation_ = generation;
  }
  if (const auto ours = session_.check_cluster(identity_.cluster_id); !ours) return ours.error();
  auto view = parse_gossip(*rows);
  if (!view) return view;
  const auto now = view->database_now;
  // A node that is cut off calls every node lost, however well the others are doing.
  const auto own = std::ranges::find(view->rows, identity_.node_id, &GossipRow::id);
  if (own != view->rows.end() && own->expires_at < now &&
      (!doubted_at_ || std::chrono::abs(now - *doubted_at_) >= kDoubtEvery)) {
    doubted_at_ = now;
    session_.doubt_gateway();
  }
  view->gateway = session_.gateway().value_or("");
  view->witness = identity_.node_id;
  view->cluster_id = identity_.cluster_id;
  view->version = identity_.version;
  return view;
}

Status check_kv_layer(GatewaySession& session, Deadline deadline) {
  const std::string off = "off while the key-value layer does not respond: ";
  const auto soon = std::chrono::steady_clock::now() + kKvCheckBudget;
  const auto rows = session.query(GossipSource::kStatement, std::min(deadline, soon), deadline);
  if (!rows) {
    auto why = rows.error();
    if (why.code == ErrorCode::forbidden) return kDone;
    // Who does not get in at all learns nothing about the layer.
    if (why.code == ErrorCode::unauthorized) return why;
    why.code = ErrorCode::unavailable;
    why.message.insert(0, off);
    return why;
  }
  const auto view = parse_gossip(*rows);
  const auto holds = [&](const GossipRow& row) { return row.expires_at > view->database_now; };
  if (!view || std::ranges::any_of(view->rows, holds)) return kDone;
  session.move_on();  // It may be cut off from nodes that do answer.
  return Error{ErrorCode::unavailable, off + "all liveness records have expired"};
}

}  // namespace faultline::sources
