#pragma once

#include <deque>
#include <map>

#include "common/pgwire/session_tracker.hpp"

namespace faultline::pg {

/// What the catalog of a session's server says about writes.
struct WriteKnowledge {
  /// Gets each statement once, when the client sends its text.
  StatementReview review = {};
  /// Gets a statement each time before it runs while writes are counted, and may find its count
  /// `needless`. The catalog may have changed since the statement was prepared.
  StatementReview review_before_run = {};
  /// The oids of the catalog's own tables, with commas between them.
  std::string catalog_tables = {};
};

/// Returns the query that asks PostgreSQL how many rows the session has changed in each table that
/// its transaction has locked for writing, and in the `tables` with these oids. So its cost does
/// not depend on how many tables the database has.
///
/// The answer is "t" or "f" for whether the transaction has an id, and then "OID:COUNT" for each
/// table with a count. The id alone would say less, because SELECT FOR UPDATE gets one too. NULL
/// means that the server cannot say, as for a foreign table.
[[nodiscard]] std::string row_count_question(std::string_view tables);

/// Says how the statements of a request get a question before and after them.
enum class Asking : std::uint8_t {
  none,
  /// The questions are requests of their own, and the client's text stays as it is. A Query outside
  /// a block would commit before the second question, so it then needs a block of ours.
  around,
  /// The questions are added to the text of the Query. Its statements keep their implicit
  /// transaction, their timestamps, and their one ReadyForQuery.
  inside,
};

/// Chooses the statements of one session that get a question before and after them, and compares
/// the answers.
class RowCounter {
 public:
  RowCounter() = default;
  explicit RowCounter(const WriteKnowledge& knowledge)
      : review_(knowledge.review_before_run), catalog_tables_(knowledge.catalog_tables) {}

  /// Rules out the statements of a request whose answer cannot differ from their words and tags.
  void review(Request& request) const;
  /// Marks statements of a request as `asked`. With `doubts_tags`, INSERT, UPDATE and DELETE may be
  /// among them: no tag counts what a rule writes.
  [[nodiscard]] Asking choose(Request& request, std::string_view message,
                              const SessionTracker& tracker, bool is_in_clients_block,
                              bool doubts_tags);
  /// Lets the next Query pass without a question.
  void skip_next_query() { skips_next_query_ = true; }

  [[nodiscard]] std::string question() const;
  /// Returns whether rows have changed since the last answer, if the server can say.
  [[nodiscard]] std::optional<bool> has_changed(std::string_view row);

 private:
  [[nodiscard]] bool mark_asked(Request& request, bool is_in_block, bool doubts_tags);
  [[nodiscard]] bool doubts_tag_of(const Statement& statement);
  void remember(std::string_view table);

  StatementReview review_;
  std::string catalog_tables_;  ///< A schema change keeps no lock on these, so each is asked for.
  /// The user's tables that had a count most recently. A count includes earlier transactions of
  /// the session for some seconds, so it must be known before a statement locks the table again.
  /// For a table that is not in this list, such an old count passes for a write.
  std::deque<std::string> recent_tables_;
  std::vector<std::string> last_counts_;  ///< Each "OID:COUNT" of the last answer.
  std::map<std::uint32_t, int> doubted_;  ///< How often the tag of each shape was doubted.
  bool skips_next_query_ = false;
};

/// Returns a Query with a `question` around each statement that is asked, and adds those to its
/// `request`. With `begins_block`, BEGIN comes first.
[[nodiscard]] std::string with_questions(std::string_view query, std::string_view question,
                                         bool begins_block, Request& request);
/// Returns the ErrorResponse for such a Query, with the position that the client's own text has.
[[nodiscard]] std::string with_clients_position(std::string_view error, const Request& request);
/// Returns a statement as it counts once it is known to have changed no row.
[[nodiscard]] Statement without_write(Statement statement);

}  // namespace faultline::pg
