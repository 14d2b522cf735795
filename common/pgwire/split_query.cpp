#include "common/pgwire/split_query.hpp"

#include <span>
#include <utility>

#include "common/pgwire/messages.hpp"

namespace faultline::pg {

namespace {

/// Cuts a Query after `count` statements. The rest is cut into short parts too, wherever that
/// changes no transaction, so that no statement is read again and again.
std::vector<std::string> parts_of(std::string_view sql, const std::vector<Statement>& all,
                                  std::size_t count, bool is_in_block) {
  constexpr std::size_t kPartMax = 16;
  std::vector<std::string> parts;
  std::size_t begin = 0;
  for (std::size_t seen = 0; const Statement& one : all) {
    seen += 1;
    is_in_block = one.leaves_in_block(is_in_block);
    const bool must_end = seen == count || seen == all.size();
    const bool may_end = one.ends_transaction() || (is_in_block && seen % kPartMax == 0);
    if (must_end || (may_end && seen > count)) {
      parts.push_back(message('Q', text(sql.substr(begin, one.end - begin))));
      begin = one.end;
    }
  }
  return parts;
}

}  // namespace

std::string SplitQuery::split(std::string_view message, Request& request, std::size_t count,
                              bool is_in_block) {
  auto parts = parts_of(message.substr(kHeaderBytes), *request.statements, count, is_in_block);
  rest_.insert(rest_.begin(), parts.begin() + 1, parts.end());
  const auto first = std::span{*request.statements}.first(count);
  request.statements = std::make_shared<const std::vector<Statement>>(first.begin(), first.end());
  return std::move(parts.front());
}

std::string SplitQuery::take_next() {
  auto next = std::move(rest_.front());
  rest_.pop_front();
  return next;
}

}  // namespace faultline::pg
