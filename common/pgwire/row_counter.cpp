#include "common/pgwire/row_counter.hpp"

#include <algorithm>
#include <format>
#include <utility>

#include "common/base/text.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline::pg {

namespace {

using enum Statement::Count;

/// A longer answer would not fit the part of a reply that is read, so the server gives NULL.
constexpr std::size_t kAnswerMax = 4'000;

bool can_be_asked(const Request& request, const SessionTracker& tracker) {
  if (!request.statements || tracker.state() == SessionState::skipping) return false;
  if (!request.can_be_split && !is_one_of(request.type, "EF")) return false;
  // In a failed block, only a statement after a ROLLBACK in the same Query can run.
  if (tracker.has_failed() && request.statements->size() == 1) return false;
  return std::ranges::contains(*request.statements, possible, &Statement::count);
}

}  // namespace

std::string row_count_question(std::string_view tables) {
  return std::format(
      "WITH locked AS (SELECT relation FROM pg_catalog.pg_lock_status() "
      "WHERE pid = pg_backend_pid() AND mode = 'RowExclusiveLock') "
      "SELECT CASE "
      "WHEN EXISTS (SELECT FROM pg_catalog.pg_foreign_table, locked WHERE ftrelid = relation) "
      "OR (has_id AND NOT current_setting('track_counts')::bool) OR length(counts) > {} THEN NULL "
      "ELSE concat(has_id, counts) END AS faultline "
      "FROM (SELECT txid_current_if_assigned() IS NOT NULL AS has_id, "
      "string_agg(concat(' ', relation, ':', n), '') AS counts "
      "FROM (SELECT relation, pg_stat_get_xact_tuples_inserted(relation) + "
      "pg_stat_get_xact_tuples_updated(relation) + pg_stat_get_xact_tuples_deleted(relation) AS n "
      "FROM (TABLE locked UNION SELECT unnest('{{{}}}'::oid[])) a) b WHERE n > 0) c",
      kAnswerMax, tables);
}

void RowCounter::review(Request& request) const {
  // A FunctionCall has no text that could show what it runs.
  if (!review_ || !request.statements || !is_one_of(request.type, "QBE")) return;
  auto all = *request.statements;
  std::ranges::for_each(all, std::cref(review_));
  request.statements = std::make_shared<const std::vector<Statement>>(std::move(all));
}

Asking RowCounter::choose(Request& request, std::string_view message, const SessionTracker& tracker,
                          bool is_in_clients_block, bool doubts_tags) {
  if (request.type == 'Q' && std::exchange(skips_next_query_, false)) return Asking::none;
  if (!can_be_asked(request, tracker)) return Asking::none;
  const bool is_single = request.statements->size() == 1;
  // With standard_conforming_strings off, \' ends no string, and a question could land inside one.
  const bool takes_additions = request.type == 'Q' && !message.contains("\\'");
  if (!is_single && !takes_additions) return Asking::none;
  if (!mark_asked(request, is_in_clients_block, doubts_tags)) return Asking::none;
  // Sent in parts, the statements would no longer share one syntax check and one transaction.
  if (!is_single) return Asking::inside;
  const bool keeps_text = tracker.is_in_block() || request.next().reads_own_text;
  return takes_additions && !keeps_text ? Asking::inside : Asking::around;
}

/// Returns whether it has marked any statement.
bool RowCounter::mark_asked(Request& request, bool is_in_block, bool doubts_tags) {
  auto all = *request.statements;
  // A schema change outside a block is hit before it is sent, so no answer may change its id.
  if (!is_in_block && std::ranges::all_of(all, &Statement::is_ordinary) &&
      std::ranges::any_of(all, &Statement::is_command))
    return false;
  for (Statement& one : all) {
    is_in_block = one.leaves_in_block(is_in_block);
    if (one.count != possible) continue;
    // Outside a block, a procedure may commit, which it could not after a question.
    if (one.is_procedure() && !is_in_block) continue;
    if (one.runs_code || (doubts_tags && doubts_tag_of(one))) one.count = asked;
  }
  request.statements = std::make_shared<const std::vector<Statement>>(std::move(all));
  return std::ranges::contains(*request.statements, asked, &Statement::count);
}

/// Counts one more doubt about a statement's tag, and returns whether the limit allows it.
bool RowCounter::doubts_tag_of(const Statement& statement) {
  constexpr int kDoubtsMax = 100;  // A bulk load would be many times slower.
  if (statement.writes != Statement::Writes::by_tag) return false;
  return !statement.label.starts_with("COPY") && doubted_[statement.shape]++ < kDoubtsMax;
}

std::string RowCounter::question() const {
  auto tables = catalog_tables_;
  for (const auto& table : recent_tables_) add_item(tables, ",", table);
  return row_count_question(tables);
}

std::optional<bool> RowCounter::has_changed(std::string_view row) {
  constexpr std::size_t kValueBegin = 2 + kLengthBytes;  // After the number of values, and a size.
  const auto before = std::exchange(last_counts_, {});
  if (row.size() <= kValueBegin) return std::nullopt;
  const auto words = split(row.substr(kValueBegin), ' ');
  last_counts_ = {words.begin() + 1, words.end()};
  bool has_new_count = false;
  for (const std::string& count : last_counts_) {
    has_new_count |= !std::ranges::contains(before, count);
    remember(split(count, ':').front());
  }
  return has_new_count && words.front() == "t";
}

void RowCounter::remember(std::string_view table) {
  constexpr std::size_t kRecentMax = 100;
  constexpr std::int64_t kFirstUserOid = 16'384;
  if (parse_integer(table).value_or(0) < kFirstUserOid) return;
  std::erase(recent_tables_, table);
  recent_tables_.emplace_back(table);
  if (recent_tables_.size() > kRecentMax) recent_tables_.pop_front();
}

std::string with_questions(std::string_view query, std::string_view question, bool begins_block,
                           Request& request) {
  const auto is_first_byte = [](unsigned char byte) { return (byte & 0xc0U) != 0x80U; };
  std::string sql;
  std::size_t characters = 0;
  std::vector<Statement> all;
  const auto add_own = [&](std::string_view statement) {
    const auto added = std::format("\n;{};", statement);  // The line break ends a comment.
    sql += added;
    characters += added.size();
    request.additions.push_back({.end = characters, .size = added.size()});
    all.push_back({.count = Statement::Count::question});
  };
  if (begins_block) add_own("BEGIN");
  std::size_t begin = 0;
  bool follows_question = false;
  for (const Statement& one : *request.statements) {
    if (one.count == asked && !follows_question) add_own(question);
    const auto own = query.substr(kHeaderBytes + begin, one.end - begin);
    characters += static_cast<std::size_t>(std::ranges::count_if(own, is_first_byte));
    sql += own;
    begin = all.emplace_back(one).end;
    follows_question = one.count == asked;
    if (follows_question) add_own(question);
  }
  request.statements = std::make_shared<const std::vector<Statement>>(std::move(all));
  request.without_additions = query;
  return message('Q', sql.append(query.substr(kHeaderBytes + begin)));
}

std::string with_clients_position(std::string_view error, const Request& request) {
  const auto field = error_field(error, 'P');
  const auto position = parse_integer<std::size_t>(field);
  if (!position) return message('E', error);
  auto own_position = *position;
  for (const Request::Addition& one : request.additions) {
    if (one.end < *position) own_position -= one.size;
  }
  return message('E', std::string{error.begin(), field.begin()} + std::to_string(own_position) +
                          std::string{field.end(), error.end()});
}

Statement without_write(Statement statement) {
  if (statement.runs_code)
    statement.writes = std::min(statement.writes, Statement::Writes::if_matched);
  statement.count = none;
  return statement;
}

}  // namespace faultline::pg
