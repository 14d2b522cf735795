#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "exporter/sources/roster.hpp"
#include "exporter/sql/dialect.hpp"
#include "exporter/sql/sql_session.hpp"

namespace faultline::sources {

/// One statement through whichever node answers: stays with a gateway for as long as
/// it does, and tries the next when it is silent. One thread.
///
/// Where the way is long, everything takes longer than an attempt may. So a login goes on while the
/// node has said anything, and for longer if there is no other node to ask; each that ends before
/// there is a connection doubles what the next one to that node may take; and a statement gets more
/// time after a login or a statement that was slow. A node whose login was slow is not left because
/// the process probe, which has less patience, calls it silent.
class GatewaySession {
 public:
  /// `attempt` is how long one gateway may take; a read's deadline should have room
  /// for three. With `exclusive`, gateways held by other owners are left to them;
  /// `roster` and `dial` outlive this.
  GatewaySession(std::string owner, Roster& roster, sql::SessionFactory dial, milliseconds attempt,
                 bool exclusive);

  [[nodiscard]] Result<sql::Rows> query(const std::string& statement, Deadline deadline) {
    return query(statement, deadline, deadline);
  }
  /// A slow login moves `deadline`, up to `with_login`. Once a gateway has the statement, its
  /// answer may take `extra` longer.
  [[nodiscard]] Result<sql::Rows> query(const std::string& statement, Deadline deadline,
                                        Deadline with_login, milliseconds extra = {});
  /// The current gateway took so long. The next query goes to one that was faster, or is untried.
  void prefer_faster_than(milliseconds took);
  /// On the gateway that answered last, without trying another: for what belongs to
  /// the same session.
  [[nodiscard]] Result<sql::Rows> query_here(const std::string& statement, Deadline deadline);
  /// Finds a gateway by `deadline`, and takes the rows from that one alone until `end`.
  [[nodiscard]] Status scan(const std::string& statement, Deadline deadline, Deadline end,
                            const sql::OnRow& on_row);

  /// The gateway has named its cluster. It is left if that is not the watched one.
  [[nodiscard]] Status check_cluster(const std::string& cluster_id);
  /// Leaves the gateway that answered last. All others have their turn before it is asked again.
  void move_on();
  /// Makes the next query try a new connection, if the address may lead to another node.
  void doubt_gateway() { is_doubted_ = true; }

  [[nodiscard]] std::optional<std::string> gateway() const;
  /// Changes with each new connection.
  [[nodiscard]] std::int64_t generation() const;
  /// The version of the node that we are with; empty when not known.
  [[nodiscard]] std::optional<sql::ServerVersion> server_version() const;

 private:
  /// How a node has disappointed us.
  struct Trouble {
    int failures = 0;            ///< In a row.
    int late_openings = 0;       ///< Attempts that ended before there was a connection.
    milliseconds login_took{0};  ///< The last one that worked.
    milliseconds slow_read{0};   ///< How long the last one took.
  };

  struct LateLogin {
    std::unique_ptr<sql::Session> session;
    SteadyTime began;
  };

  void choose(const std::string& address);
  void leave();
  /// Replaces a session that was closed, has expired or `may_mislead`. An open one is kept until
  /// another has logged in: without quorum, a load balancer accepts no new connections.
  void renew(Deadline deadline, bool may_mislead);
  /// `is_alone`: all other nodes are silent.
  [[nodiscard]] Status log_in(const Member& member, bool is_alone, Deadline deadline,
                              Deadline with_login);
  /// Looks whether the logins that were left waiting have ended.
  void hear_late_logins();
  /// Keeps the error if it says that the node could not look the user up, and returns whether so.
  bool note_lookup_error(const Error& error);
  /// On the current session, within `limit`, the slack and `extra`.
  [[nodiscard]] Result<sql::Rows> ask(const std::string& statement, milliseconds limit,
                                      Deadline deadline, milliseconds extra = {});
  /// How long the attempt that comes may take.
  [[nodiscard]] milliseconds limit(const Member& member);
  /// Whether it is worth asking: a node whose login was slow only seems silent to the process
  /// probe.
  [[nodiscard]] bool may_answer(const Member& member);
  /// Whom to ask, in order: the one we are with unless a better one is to be had.
  [[nodiscard]] std::vector<Member> order();

  std::string owner_;
  Roster& roster_;
  sql::SessionFactory dial_;
  milliseconds attempt_;
  bool exclusive_;
  std::string address_;          ///< Empty: none chosen.
  std::optional<Error> failed_;  ///< What the last node asked said, until one answers.
  std::map<std::string, Trouble> troubles_;
  std::string server_version_;  ///< Of the node that was asked last.
  std::string asked_;           ///< For people: whom the last query asked.
  std::unique_ptr<sql::Session> session_;
  /// Without quorum a node needs 10 s to say why a login fails, which no read can wait for. So one
  /// login is left waiting at each address whose node is not known.
  std::map<std::string, LateLogin> late_logins_;
  std::optional<Error>
      lookup_error_;  ///< What a node has lately said that could not find the user.
  SteadyTime lookup_failed_at_;
  std::int64_t sessions_ = 0;
  bool is_doubted_ = false;
  SteadyTime renew_at_;    ///< Not before.
  milliseconds slack_{0};  ///< Added to each attempt: how slow the way has been lately.
};

}  // namespace faultline::sources
