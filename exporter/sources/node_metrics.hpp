#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/poll/poller.hpp"
#include "exporter/sources/node_http.hpp"
#include "exporter/sources/node_pages.hpp"
#include "exporter/sources/roster.hpp"
#include "exporter/sources/vars_text.hpp"
#include "exporter/sql/sql_session.hpp"

namespace faultline::sources {

/// The addresses of a node, as it reports them over SQL.
struct NodeIdentity {
  std::string sql;
  NodeId id;
  std::optional<std::string> http;  ///< Empty where we cannot ask it.
  bool http_in_clear = true;        ///< As it says of itself.
  ObserverTime told_at = {};
};

struct MetricsPart {
  std::vector<NodeMetrics> pages;
  std::vector<NodeIdentity> identities;
  bool in_turns = false;  ///< Some pages are those of an earlier read: it was not their turn.
};

/// crdb_internal.node_metrics of one node: the SQL twin of its page.
[[nodiscard]] Result<NodeVars> parse_node_metrics(NodeId id, const sql::Rows& rows);

/// Who a session's node is and where its HTTP port is; a wildcard host becomes that of `sql`.
[[nodiscard]] Result<NodeIdentity> parse_runtime_info(const std::string& sql,
                                                      const sql::Rows& rows);

/// Tier T1: /_status/vars of every node whose HTTP address is known (NodePages). For the others it
/// asks the node itself over a short SQL session, at most once in half a minute, and again when
/// anything else says that another node is there, or after the address was silent. A node whose
/// page is closed gives the same gauges over SQL.
class MetricsSource final : public poll::Source<MetricsPart> {
 public:
  static const std::string kRuntimeStatement;
  static const std::string kGaugesStatement;

  /// All outlive this. `clock` is for the pauses and the times of the pages. While `is_quiet`, the
  /// nodes take turns to give their pages.
  MetricsSource(Roster& roster, NodeHttp& nodes, sql::SessionFactory dial,
                const ObserverClock& clock, std::function<bool()> is_quiet = {})
      : roster_(roster),
        nodes_(nodes),
        pages_(nodes, clock),
        dial_(std::move(dial)),
        clock_(clock),
        is_quiet_(std::move(is_quiet)) {}

  [[nodiscard]] Result<MetricsPart> read(Deadline deadline) override;
  [[nodiscard]] bool is_unfinished() const override { return pages_.is_waiting(); }
  [[nodiscard]] Result<MetricsPart> resume(Deadline deadline) override;

 private:
  /// The node at an SQL address.
  struct Known {
    std::optional<NodeIdentity> identity;
    bool was_node = false;  ///< The roster had a node at this address in the last read.
    SteadyTime next_try = SteadyTime::min();  ///< To ask who it is.
    std::string refused;                      ///< Why it did not say.
    bool was_denied = false;                  ///< It refused the login or the statement.
    /// Kept while its gauges are read over it. Another connection may be another node.
    std::unique_ptr<sql::Session> session;
    std::int64_t generation = 0;  ///< Of the session, when it said who it is.
    bool late = false;            ///< The last try ended before it was connected.
    bool was_late = false;        ///< That was in the last read, so it gets all of this one's time.
    /// It has neither said who it is nor refused to, so its login goes on in every read.
    bool is_awaited = false;
    bool is_slow = false;  ///< Its gauges took long over SQL, so they get all of a read's time.
  };

  /// Whether the page gave its gauges when it was last asked, or has not been asked.
  [[nodiscard]] bool is_good(const std::optional<std::string>& http) const;
  /// Forgets what is outdated or contradicted, so that it is asked again.
  void forget(const std::vector<Member>& members);
  void forget_contradicted(const std::vector<NodeMetrics>& pages);
  void identify(const std::vector<Member>& members, Deadline deadline);
  [[nodiscard]] Status ask_identity(const std::string& sql, Deadline deadline);
  [[nodiscard]] Result<sql::Rows> ask_runtime_info(const std::string& sql, Deadline deadline);
  void drop_foreign(std::vector<NodeMetrics>& pages) const;
  void read_pages(const std::vector<Member>& members, Deadline deadline);
  void read_over_sql(const std::vector<Member>& members, Deadline deadline);
  [[nodiscard]] Result<NodeVars> over_sql(const std::string& sql, Deadline deadline);
  /// What is known by now.
  [[nodiscard]] Result<MetricsPart> collected();

  Roster& roster_;
  NodeHttp& nodes_;
  NodePages pages_;
  sql::SessionFactory dial_;
  const ObserverClock& clock_;
  const std::function<bool()> is_quiet_;
  std::map<std::string, Known> known_;  ///< By SQL address: those of the roster.
  std::vector<NodeMetrics> over_sql_;   ///< Of the last read.
  bool learnt_ = false;                 ///< In this read, who is where.
  bool is_blind_ = false;               ///< The last read has given nothing.
  std::string last_read_over_sql_;      ///< The next read goes on behind it.
};

}  // namespace faultline::sources
