#include "exporter/sources/node_metrics.hpp"

#include <algorithm>
#include <format>
#include <set>
#include <utility>

#include "common/base/maps.hpp"
#include "common/base/text.hpp"
#include "common/net/address_book.hpp"
#include "exporter/sources/gossip.hpp"
#include "exporter/sql/cells.hpp"

namespace faultline::sources {

namespace {

constexpr milliseconds kIdentifyEvery{30'000};
/// A login over TLS with a password takes a busy node some hundreds of milliseconds.
constexpr milliseconds kIdentifyBudget{800};

bool is_wildcard(const std::string& host) {
  return host.empty() || host == "0.0.0.0" || host == "::" || host == "[::]";
}

bool has_gauges(const NodeMetrics& page) { return page.vars.has_value(); }

}  // namespace

const std::string MetricsSource::kRuntimeStatement =
    "SELECT node_id, component, field, value FROM crdb_internal.node_runtime_info"
    " WHERE component = 'UI'";

// All names of all versions: those that a version lacks have no rows.
const std::string MetricsSource::kGaugesStatement = [] {
  std::string names;
  for (const auto& gauge : kWantedGauges) add_item(names, ", ", std::format("'{}'", gauge.name));
  return "SELECT store_id, name, value FROM crdb_internal.node_metrics WHERE name IN (" + names +
         ")";
}();

Result<NodeVars> parse_node_metrics(NodeId id, const sql::Rows& rows) {
  auto read = read_rows<NodeVars>(rows, "node_metrics", [id](CellReader& cells, NodeVars& vars) {
    vars.node_id = id;
    const auto store = cells.maybe_integer(0, "store_id");
    const auto name = cells.text(1, "name");
    const auto value = cells.text(2, "value");
    add_gauge(vars, name, store ? std::optional{StoreId{*store}} : std::nullopt, value);
  });
  if (!read || read->live_nodes) return read;
  return Error{ErrorCode::upstream, "node_metrics has no liveness.livenodes"};
}

Result<NodeIdentity> parse_runtime_info(const std::string& sql, const sql::Rows& rows) {
  auto info = parse_node_info(rows, "node_runtime_info", 2);
  if (!info) return info.error();
  auto host = info->fields["Host"];
  if (is_wildcard(host)) {
    if (const auto endpoint = net::parse_endpoint(sql)) host = endpoint->host;
  }
  if (host.contains(':') && !host.starts_with('[')) host = "[" + host + "]";
  const auto address = host + ":" + info->fields["Port"];
  return NodeIdentity{.sql = sql,
                      .id = info->node_id,
                      .http = net::parse_endpoint(address) ? std::optional{address} : std::nullopt,
                      .http_in_clear = value_at(info->fields, "Scheme").value_or("http") == "http"};
}

Result<MetricsPart> MetricsSource::read(Deadline deadline) {
  const auto members = roster_.members();
  learnt_ = false;
  forget(members);
  for (auto& [sql, known] : known_) known.was_late = std::exchange(known.late, false);
  identify(members, deadline);
  read_pages(members, deadline);
  over_sql_.clear();
  read_over_sql(members, deadline);
  return collected();
}

Result<MetricsPart> MetricsSource::resume(Deadline deadline) {
  pages_.wait_for_all(deadline);
  return collected();
}

Result<MetricsPart> MetricsSource::collected() {
  MetricsPart part{pages_.latest(), {}, pages_.left_some_out()};
  part.pages.append_range(over_sql_);
  drop_foreign(part.pages);
  forget_contradicted(part.pages);
  std::string refused;
  for (const auto& [sql, known] : known_) {
    if (known.identity) part.identities.push_back(*known.identity);
    if (refused.empty()) refused = known.refused;
  }
  // Who is where is worth telling once, also while no node gives its metrics.
  is_blind_ = std::ranges::none_of(part.pages, has_gauges) && !learnt_;
  if (!is_blind_) return part;
  const auto* closed = pages_.why_any_is_closed();
  if (part.pages.empty() && closed == nullptr && pages_.is_waiting()) {
    return Error{ErrorCode::timeout, "no metrics have arrived yet"};
  }
  std::string why = "no node's HTTP address is known yet";
  if (!refused.empty()) why = "no node reports the address of its metrics: " + refused;
  if (closed != nullptr) why = "no node serves its metrics: " + *closed;
  if (!part.pages.empty()) why = "no node serves its metrics: " + part.pages.front().error;
  return Error{ErrorCode::unavailable, why};
}

void MetricsSource::forget(const std::vector<Member>& members) {
  auto before = std::exchange(known_, {});
  for (const auto& member : members) {
    if (member.sql.empty()) continue;
    known_.insert(before.extract(member.sql));
    auto& known = known_[member.sql];
    const bool was_node = std::exchange(known.was_node, member.id.has_value());
    if (!known.identity || (member.id ? *member.id == known.identity->id : !was_node)) continue;
    known.identity.reset();
    known.next_try = {};  // It may be a load balancer's, and the only address that answers.
  }
}

// A page does not name its cluster, so one of an unexpected node waits for the check over SQL.
void MetricsSource::drop_foreign(std::vector<NodeMetrics>& pages) const {
  for (const auto& member : roster_.members()) {
    const auto belonging = roster_.belonging(member.sql);
    if (belonging == Belonging::ours) continue;
    std::erase_if(pages, [&](const NodeMetrics& page) {
      return page.http == member.http && page.vars &&
             (belonging == Belonging::foreign || page.vars->node_id != member.id);
    });
  }
}

void MetricsSource::forget_contradicted(const std::vector<NodeMetrics>& pages) {
  for (const auto& page : pages) {
    if (page.http.empty() || !page.vars) continue;
    for (auto& [sql, known] : known_) {
      const bool is_its_page = known.identity && known.identity->http == page.http;
      if (is_its_page && known.identity->id != page.vars->node_id) known.identity.reset();
    }
  }
}

void MetricsSource::identify(const std::vector<Member>& members, Deadline deadline) {
  for (const auto& member : members) {
    const auto now = std::chrono::steady_clock::now();
    if (member.sql.empty() || now + kIdentifyBudget > deadline) continue;
    auto& known = known_.at(member.sql);
    const auto belonging = roster_.belonging(member.sql);
    const bool has_page = member.id && is_good(member.http);
    const bool is_unknown = member.answering != Answering::silent && !has_page && !known.identity;
    const bool is_back = belonging == Belonging::unchecked && member.answering == Answering::ready;
    const bool needs_check = is_back || belonging == Belonging::foreign;
    const bool is_disputed = member.is_disputed && member.answering != Answering::silent;
    if (!is_unknown && !needs_check && !is_disputed) continue;
    // Only a login that was refused is not tried again at once.
    const bool is_urgent = belonging != Belonging::ours && !known.was_denied;
    // A load balancer closes connections until it has found a node that is ready.
    const bool may_work_now = is_blind_ && !known.refused.empty() && !known.was_denied &&
                              !known.is_awaited && belonging == Belonging::ours;
    if (clock_.steady() < known.next_try && !(is_urgent && member.id) && !may_work_now) continue;
    known.next_try = clock_.steady() + kIdentifyEvery;
    if (is_disputed && known.session && known.session->is_expired()) known.session.reset();
    static_cast<void>(ask_identity(member.sql, now + kIdentifyBudget));
  }
}

Result<sql::Rows> MetricsSource::ask_runtime_info(const std::string& sql, Deadline deadline) {
  auto& known = known_.at(sql);
  if (!known.session) known.session = dial_(sql);
  if (roster_.belonging(sql) != Belonging::ours) {
    const auto rows = known.session->query(GossipSource::kIdentityStatement, deadline);
    const auto found = rows ? parse_identity(*rows) : rows.error();
    if (!found) return found.error();
    if (!roster_.admit(sql, found->cluster_id)) {
      known.identity.reset();
      return Error{ErrorCode::unavailable, another_cluster_at(sql)};
    }
  }
  return known.session->query(kRuntimeStatement, deadline);
}

Status MetricsSource::ask_identity(const std::string& sql, Deadline deadline) {
  const auto rows = ask_runtime_info(sql, deadline);
  auto& known = known_.at(sql);
  known.late = !rows && rows.error().code == ErrorCode::timeout;
  known.is_awaited = known.late;
  known.was_denied = !rows && !known.late && rows.error().code != ErrorCode::unavailable;
  known.refused = rows ? "" : rows.error().message;
  if (!rows) return rows.error();
  auto found = parse_runtime_info(sql, *rows);
  if (!found) return found.error();
  known.generation = known.session->generation();
  found->told_at = clock_.now();
  // An HTTPS port, but no CA to verify it with.
  if (!nodes_.is_secure() && !found->http_in_clear) found->http.reset();
  if (known.identity && known.identity->id == found->id && known.identity->http == found->http) {
    return kDone;
  }
  if (found->http && nodes_.is_secure() && found->http_in_clear)
    nodes_.expect_clear(*found->http, true);
  known.identity = std::move(found).value();
  learnt_ = true;
  return kDone;
}

void MetricsSource::read_pages(const std::vector<Member>& members, Deadline deadline) {
  std::set<NodeId> covered;
  for (const auto& member : members) {
    if (member.http && member.id) covered.insert(*member.id);
  }
  std::map<std::string, PageOwner> addresses;
  bool any_over_sql = false;
  for (const auto& member : members) {
    auto http = member.http;
    if (!http && !member.sql.empty()) {
      const auto& identity = known_.at(member.sql).identity;
      if (identity && !covered.contains(identity->id)) http = identity->http;
    }
    const bool is_silent = member.answering == Answering::silent;
    const bool may_lack_page = !is_good(http) || member.answering == Answering::answers;
    if (!member.sql.empty() && !is_silent && may_lack_page) any_over_sql = true;
    if (!http) continue;
    auto& owner = addresses.try_emplace(*http, PageOwner{is_silent}).first->second;
    owner.is_silent = owner.is_silent && is_silent;
    if (member.http && member.answering == Answering::answers) owner.is_doubtful = true;
    if (is_good(http) || member.sql.empty()) continue;
    // The node may have come back with another HTTP address.
    const auto& identity = known_.at(member.sql).identity;
    if (identity && identity->http) addresses.try_emplace(*identity->http, owner);
  }
  pages_.ask(addresses, is_quiet_ && is_quiet_());
  // A slow page goes on afterwards; it must leave time for the nodes that are read over SQL.
  const auto now = std::chrono::steady_clock::now();
  pages_.wait_for_asked(any_over_sql ? now + (deadline - now) / 2 : deadline);
}

bool MetricsSource::is_good(const std::optional<std::string>& http) const {
  return http && pages_.why_closed(*http) == nullptr;
}

void MetricsSource::read_over_sql(const std::vector<Member>& members, Deadline deadline) {
  std::set<std::string> asked;
  // Behind a load balancer the nodes count as silent, so their pages are neither awaited nor given
  // up.
  const auto latest = pages_.latest();
  const bool any_silent = std::ranges::contains(members, Answering::silent, &Member::answering);
  const bool all_fail = (any_silent || !latest.empty()) && std::ranges::none_of(latest, has_gauges);
  for (const auto& member : members) {
    if (member.sql.empty()) continue;
    auto& known = known_.at(member.sql);
    const bool has_page = is_good(member.http) || (known.identity && is_good(known.identity->http));
    const bool can_tell =
        known.identity || known.generation != 0 || (known.is_awaited && !known.late);
    const bool is_only_way = all_fail && member.answering != Answering::ready;
    if (can_tell && (!has_page || is_only_way) && member.answering != Answering::silent) {
      asked.insert(member.sql);
    } else if (!known.late) {  // A login that has just begun goes on in the next read.
      known.session.reset();
      known.generation = 0;
    }
  }
  // One after the other, each within its own limit, going on where the last read ended: a
  // node that hangs costs its limit and not the others' turn.
  auto next = asked.upper_bound(last_read_over_sql_);
  for (std::size_t i = 0; i < asked.size(); ++i, ++next) {
    if (next == asked.end()) next = asked.begin();
    const auto now = std::chrono::steady_clock::now();
    if (now >= deadline) break;
    const bool is_alone = all_fail && asked.size() == 1;  // As behind a load balancer.
    auto& known = known_.at(*next);
    const bool gets_all = known.was_late || is_alone || known.is_slow;
    auto vars = over_sql(*next, gets_all ? deadline : std::min(deadline, now + kIdentifyBudget));
    known.is_slow = vars ? std::chrono::steady_clock::now() - now > kIdentifyBudget / 2
                         : vars.error().code == ErrorCode::timeout;
    last_read_over_sql_ = *next;
    NodeMetrics page{{}, {}, {}, clock_.now()};
    if (known.was_late) known.late = false;
    if (vars) {
      page.vars = std::move(vars).value();
    } else {
      page.error = *next + ": " + vars.error().message;
      const auto* closed =
          pages_.why_closed(known.identity ? known.identity->http.value_or("") : "");
      if (closed != nullptr) page.error += "; its metrics: " + *closed;
    }
    over_sql_.push_back(std::move(page));
  }
}

Result<NodeVars> MetricsSource::over_sql(const std::string& sql, Deadline deadline) {
  auto& known = known_.at(sql);
  if (!known.session) known.session = dial_(sql);
  const auto rows = known.session->query(kGaugesStatement, deadline);
  const auto generation = known.session->generation();
  const bool timed_out = !rows && rows.error().code == ErrorCode::timeout;
  known.is_awaited = timed_out && !known.identity;
  known.late = timed_out && (generation == 0 || known.is_awaited);
  if (!rows) return rows.error();
  if (!known.identity || known.generation != generation) {
    if (const auto asked = ask_identity(sql, deadline); !asked) return asked.error();
  }
  if (known.generation != generation) {
    return Error{ErrorCode::unavailable, "the connection broke"};
  }
  return parse_node_metrics(known.identity->id, *rows);
}

}  // namespace faultline::sources
