#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/proxy/upstream.hpp"

namespace faultline::cli::proxy {

/// Knows how a statement can run the user's code in one PostgreSQL database. A statement that runs
/// none writes only what its words and its tag show, so the server need not be asked about it.
///
/// It looks for names anywhere in a statement's text, also in strings and comments. A false match
/// costs only a question, while a missed one would hide a write.
class UserCode {
 public:
  /// Reads the catalog. Returns nothing if the role may not.
  [[nodiscard]] static std::optional<UserCode> read(Upstream& session);

  [[nodiscard]] bool may_run_in(const pg::Statement& statement) const;
  /// Returns whether a function may itself create more code, which this object would not know.
  [[nodiscard]] bool may_define_more() const { return may_define_more_; }
  /// Returns whether a function reads the text of the client's query, as an audit trigger does.
  [[nodiscard]] bool reads_query_text() const { return reads_query_text_; }

 private:
  using Words = std::set<std::string, std::less<>>;
  void add_names(const std::vector<std::string>& names, Words& words);

  Words in_any_statement_;  ///< Functions, views, and tables with a policy that runs code.
  Words in_writes_;         ///< Tables with a rule or a trigger that can write where no tag counts.
  std::vector<std::string> operators_;
  /// Some code runs without being named, as that of a cast, a domain or an overloaded "=" does.
  bool may_run_unnamed_ = false;
  bool may_define_more_ = false;
  bool reads_query_text_ = false;
};

/// Returns whether a statement may give later statements a new way to run code.
[[nodiscard]] bool may_define_code(const pg::Statement& statement);
/// Returns whether a statement names a function or a view that shows the text of a query.
[[nodiscard]] bool names_query_text(const pg::Statement& statement);

}  // namespace faultline::cli::proxy
