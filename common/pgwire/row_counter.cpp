#include "common/pgwire/row_counter.hpp"

#include <algorithm>
#include <format>
#include <utility>

#include "common/base/text.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline::pg {

constexpr std::string_view kAroundQuestion = "\n;;";  // The line break ends a comment.

bool RowCounter::choose(Request& request, const SessionTracker& tracker, bool is_in_block,
                        bool doubts_tags) {
  using enum Statement::Count;
  constexpr int kDoubtsMax = 100;  // A bulk load would be many times slower.
  if (!(request.can_be_split || is_one_of(request.type, "EF")) || request.next().count == none ||
      tracker.state() == SessionState::skipping ||
      (tracker.has_failed() && request.statements->size() == 1))
    return false;
  auto all = *request.statements;
  // A schema change outside a block is hit before it is sent, so no answer may change its id.
  if (!is_in_block && std::ranges::all_of(all, &Statement::is_ordinary) &&
      std::ranges::any_of(all, &Statement::is_command))
    return false;
  for (Statement& one : all) {
    is_in_block = one.leaves_in_block(is_in_block);
    // Outside a block, a procedure may commit, which it could not after a question.
    if (one.runs_code ? is_in_block || !one.is_procedure()
                      : doubts_tags && one.writes == Statement::Writes::by_tag &&
                            !one.label.starts_with("COPY") && doubted_[one.shape]++ < kDoubtsMax)
      one.count = asked;
  }
  request.statements = std::make_shared<const std::vector<Statement>>(std::move(all));
  return std::ranges::contains(*request.statements, asked, &Statement::count);
}

std::optional<bool> RowCounter::has_changed(std::string_view answer) {
  const bool differs = std::exchange(last_answer_, answer) != answer;
  return answer.ends_with("\xff") ? std::nullopt : std::optional{differs};
}

std::string with_questions(std::string_view query, Request& request) {
  using enum Statement::Count;
  const auto is_first_byte = [](unsigned char byte) { return (byte & 0xc0U) != 0x80U; };
  std::string sql;
  std::size_t characters = 0;
  std::vector<Statement> all;
  const auto add_question = [&] {
    if (!all.empty() && all.back().count == question) return;
    sql += std::format("\n;{};", kRowCount);
    request.questions.push_back(characters += kRowCount.size() + kAroundQuestion.size());
    all.push_back({.count = question});
  };
  std::size_t begin = 0;
  for (const Statement& one : *request.statements) {
    if (one.count == asked) add_question();
    const auto own = query.substr(kHeaderBytes + begin, one.end - begin);
    characters += static_cast<std::size_t>(std::ranges::count_if(own, is_first_byte));
    sql += own;
    begin = all.emplace_back(one).end;
    if (one.count == asked) add_question();
  }
  request.statements = std::make_shared<const std::vector<Statement>>(std::move(all));
  return message('Q', sql.append(query.substr(kHeaderBytes + begin)));
}

std::string with_clients_position(std::string_view error, const Request& request) {
  const auto field = error_field(error, 'P');
  const auto position = parse_integer<std::size_t>(field);
  if (!position) return message('E', error);
  const auto before =
      std::ranges::count_if(request.questions, [&](auto end) { return end < position; });
  const auto added = static_cast<std::size_t>(before) * (kRowCount.size() + kAroundQuestion.size());
  return message('E', std::string{error.begin(), field.begin()} +
                          std::to_string(*position - added) +
                          std::string{field.end(), error.end()});
}

Statement without_write(Statement statement) {
  if (statement.runs_code)
    statement.writes = std::min(statement.writes, Statement::Writes::if_matched);
  statement.count = Statement::Count::none;
  return statement;
}

}  // namespace faultline::pg
