#include "simulator/sql/parser.hpp"

#include <algorithm>
#include <array>
#include <span>

#include "simulator/sql/failure.hpp"
#include "simulator/sql/grammar.hpp"
#include "simulator/sql/real_server.hpp"
#include "simulator/sql/text.hpp"

namespace faultline::sim::sql {
namespace {

constexpr int kDepthMax = 150;

// Words that cannot be a name without quotes.
constexpr auto kReserved = std::to_array<std::string_view>(
    {"and",   "as",    "asc",    "cross", "desc", "false", "from",   "group", "in",
     "inner", "is",    "join",   "left",  "like", "limit", "not",    "null",  "on",
     "or",    "order", "select", "table", "to",   "true",  "values", "where"});

// SQL that a real server knows and the simulator does not.
constexpr auto kUnsupported = std::to_array<std::string_view>(
    {"+",         "-",        "*",         "/",       "%",        "^",        "||",      "~",
     "any",       "array",    "between",   "case",    "cast",     "conflict", "delete",  "distinct",
     "drop",      "except",   "exists",    "explain", "filter",   "for",      "full",    "having",
     "ilike",     "interval", "intersect", "natural", "offset",   "over",     "prepare", "reset",
     "returning", "right",    "savepoint", "start",   "truncate", "union",    "update",  "using",
     "with",      "isnull",   "notnull",   "only"});

template <class List>
bool has(const List& list, const std::string& text) {
  return std::find(list.begin(), list.end(), text) != list.end();
}

}  // namespace

Grammar::Grammar(std::string_view sql) : sql_(sql), tokens_(tokenize(sql)) {}

Grammar::Deeper::Deeper(Grammar& grammar) : grammar_(grammar) {
  if (grammar_.depth_ >= kDepthMax) throw failure("54001", "statement is nested too deep");
  ++grammar_.depth_;
}

void Grammar::fail() const {
  const Token& token = peek();
  const auto is_border = [this](std::size_t at) {
    return tokens_[at].kind == TokenKind::end ||
           (tokens_[at].kind == TokenKind::symbol && tokens_[at].text == ";");
  };
  std::size_t begin = at_, end = at_;
  while (begin > 0 && !is_border(begin - 1)) --begin;
  while (!is_border(end)) ++end;
  const auto whole = std::span(tokens_).subspan(begin, end - begin);
  if (whole.empty() || is_surely_malformed(whole)) throw syntax_error(sql_, token.position);
  // The user of a command of psql has not seen its query.
  if (std::ranges::count(whole, "pg_catalog", &Token::text) > 0) throw unsupported_catalog_query();
  if (token.kind == TokenKind::word && (at_ == begin || has(kUnsupported, token.text))) {
    throw unsupported(raised(token.text));
  }
  std::string what = whole[0].kind == TokenKind::word ? raised(whole[0].text) : "query";
  const bool has_topic = what == "SHOW" || what == "CREATE" || what == "ALTER";
  if (has_topic && whole.size() > 1) what += " " + raised(whole[1].text);
  if (has_topic && at_ == begin + 1) throw unsupported(what);
  const bool is_named = at_ < end && token.kind != TokenKind::string && !what.starts_with("SHOW");
  throw unsupported("this " + what +
                    (is_named ? ", at or near \"" + token.text + '"' : " statement"));
}

const Token& Grammar::peek(std::size_t ahead) const {
  return tokens_[std::min(at_ + ahead, tokens_.size() - 1)];
}

bool Grammar::sees_word(std::string_view word, std::size_t ahead) const {
  return peek(ahead).kind == TokenKind::word && peek(ahead).text == word;
}

bool Grammar::sees_symbol(std::string_view symbol, std::size_t ahead) const {
  return peek(ahead).kind == TokenKind::symbol && peek(ahead).text == symbol;
}

bool Grammar::sees_identifier() const {
  return peek().kind == TokenKind::quoted_word ||
         (peek().kind == TokenKind::word && !has(kReserved, peek().text) &&
          !has(kUnsupported, peek().text));
}

bool Grammar::take_word(std::string_view word) { return take_words({word}); }

bool Grammar::take_words(std::initializer_list<std::string_view> words) {
  std::size_t ahead = 0;
  for (const std::string_view word : words) {
    if (!sees_word(word, ahead++)) return false;
  }
  at_ += words.size();
  return true;
}

bool Grammar::take_symbol(std::string_view symbol) {
  if (!sees_symbol(symbol)) return false;
  ++at_;
  return true;
}

void Grammar::need_word(std::string_view word) {
  if (!take_word(word)) fail();
}

void Grammar::need_symbol(std::string_view symbol) {
  if (!take_symbol(symbol)) fail();
}

std::string Grammar::identifier() {
  if (!sees_identifier()) fail();
  return tokens_[at_++].text;
}

std::vector<std::string> Grammar::dotted_name() {
  std::vector<std::string> path{identifier()};
  while (take_symbol(".")) path.push_back(identifier());
  return path;
}

std::string Grammar::setting_name() {
  std::string name = identifier();
  while (take_symbol(".")) name += "." + identifier();
  return name;
}

std::string Grammar::setting_value() {
  if (at_end() || peek().kind == TokenKind::symbol || peek().kind == TokenKind::other) fail();
  return tokens_[at_++].text;
}

std::vector<std::string> Grammar::identifiers() {
  need_symbol("(");
  std::vector<std::string> names{identifier()};
  while (take_symbol(",")) names.push_back(identifier());
  need_symbol(")");
  return names;
}

std::vector<Statement> parse(std::string_view sql) {
  Grammar grammar(sql);
  std::vector<Statement> statements;
  while (true) {
    while (grammar.take_symbol(";")) {
    }
    if (grammar.at_end()) return statements;
    statements.push_back(grammar.statement());
    if (!grammar.at_end() && !grammar.take_symbol(";")) grammar.fail();
  }
}

}  // namespace faultline::sim::sql
