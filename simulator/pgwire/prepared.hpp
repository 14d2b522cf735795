#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/pgwire/message.hpp"
#include "simulator/sql/session.hpp"

namespace faultline::sim::pgwire {

/// Keeps the prepared statements and the portals of one session, and answers the messages about
/// them. Its functions throw their errors as `Failure`. The session and the writer outlive it.
class PreparedStatements {
 public:
  using Run = std::function<sql::Outcome(const sql::Statement&, sql::Parameters&)>;

  PreparedStatements(sql::Session& session, MessageWriter& out, Run run)
      : session_(session), out_(out), run_(std::move(run)) {}

  /// Applies CockroachDB's rule to a message, before it is answered. While a portal is suspended,
  /// the client may only ask for more of its rows, close it, send Sync or Flush, or commit.
  /// Anything else gets 0A000 (`moreResultsNeeded` in pkg/sql/pgwire/command_result.go).
  void admit(char type, std::string_view payload);
  /// Answers Parse, Bind, Describe, Execute or Close.
  void answer(char type, std::string_view payload);
  /// Runs DEALLOCATE.
  void deallocate(const sql::Deallocate& order);
  /// A simple query replaces the statement that has no name.
  void forget_unnamed() { statements_.erase(""); }
  /// Portals end with their transaction.
  void close_portals();

 private:
  struct Prepared {
    std::optional<sql::Statement> statement;  ///< Empty for a text without a statement.
    std::vector<std::uint32_t> oids;          ///< Of its parameters.
    sql::Outcome shape;                       ///< Has the fields, and no rows.
  };
  struct Portal {
    std::shared_ptr<const Prepared> prepared;
    sql::Parameters parameters = {};
    Formats formats = {};
    std::optional<sql::Outcome> outcome = {};  ///< Empty until it has run.
    std::size_t rows_sent = 0;
  };

  void parse(PayloadReader& reader);
  void bind(PayloadReader& reader);
  void describe(PayloadReader& reader);
  void execute(PayloadReader& reader);
  void close(PayloadReader& reader);
  [[nodiscard]] std::shared_ptr<const Prepared> statement_named(const std::string& name) const;
  [[nodiscard]] Portal& portal_named(const std::string& name);

  sql::Session& session_;
  MessageWriter& out_;
  Run run_;
  std::map<std::string, std::shared_ptr<const Prepared>> statements_;
  std::map<std::string, Portal> portals_;
  std::optional<std::string> suspended_;
  std::string awaited_;  ///< The types of the messages that finish the COMMIT after a suspension.
};

}  // namespace faultline::sim::pgwire
