#include "simulator/sql/parser.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <span>
#include <string>

#include "common/base/text.hpp"
#include "simulator/sql/datum.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/sql/lexer.hpp"
#include "simulator/sql/real_server.hpp"
#include "simulator/sql/types.hpp"

namespace faultline::sim::sql {
namespace {

constexpr int kDepthMax = 150;
constexpr int kOperatorsMax = 1000;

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

/// The recursive descent behind parse().
class Grammar {
 public:
  explicit Grammar(std::string_view sql);

  [[nodiscard]] bool at_end() const { return peek().kind == TokenKind::end; }
  bool take_symbol(std::string_view symbol);
  Statement statement();
  /// Throws 42601 or 0A000 at the next token.
  [[noreturn]] void fail() const;

 private:
  // Limits the recursion, so that deep nesting cannot exhaust the stack.
  class Deeper {
   public:
    explicit Deeper(Grammar& grammar);
    ~Deeper() { --grammar_.depth_; }
    Deeper(const Deeper&) = delete;
    Deeper& operator=(const Deeper&) = delete;

   private:
    Grammar& grammar_;
  };

  // Tokens.
  [[nodiscard]] const Token& peek(std::size_t ahead = 0) const;
  [[nodiscard]] bool sees_word(std::string_view word, std::size_t ahead = 0) const;
  [[nodiscard]] bool sees_symbol(std::string_view symbol, std::size_t ahead = 0) const;
  [[nodiscard]] bool sees_identifier() const;
  bool take_word(std::string_view word);
  /// All of them in order, or none.
  bool take_words(std::initializer_list<std::string_view> words);
  void need_word(std::string_view word);
  void need_symbol(std::string_view symbol);
  std::string identifier();
  std::vector<std::string> dotted_name();
  std::string setting_name();              ///< Dotted, as one text.
  std::string setting_value();             ///< One word, number or string.
  std::vector<std::string> name_list();    ///< a, b
  std::vector<std::string> identifiers();  ///< (a, b)

  // Expressions, loosest operator first.
  Expr expression();
  Expr conjunction();
  Expr negation();
  Expr comparison();
  Expr sum();
  Expr product();
  Expr member();
  Expr choice();
  Expr primary();
  /// Operands with either of two symbols between them, grouped from the left.
  Expr chain(std::string_view one, std::string_view other, Expr (Grammar::*operand)());
  std::vector<Expr> expressions();
  /// A longer chain of operators is a deeper tree, so it is limited, too.
  Expr operation(std::string text, Expr left, Expr right);
  Type type_name();

  // Queries.
  Select select();
  std::vector<Select::Item> select_items();
  Select::Item select_item();
  Source source();
  void joined_sources(std::vector<Source>& from);
  Show show();
  std::vector<std::string> range_options();

  // Statements; the first word is consumed.
  Statement set();
  /// Reads the modes of a transaction, and returns the BEGIN that has them.
  Transaction transaction_modes();
  bool take_retry_savepoint(std::initializer_list<std::string_view> words_before);
  Insert insert(bool upsert);
  std::vector<std::vector<Expr>> value_rows();
  Update update();
  Delete erase();
  Statement create();
  CreateTable create_table();
  void column_definition(TableSchema& table);
  void primary_key(TableSchema& table);
  Statement alter();
  ZoneName zone_name();

  // Roles; the first words are consumed.
  RoleChange create_role();
  RoleChange alter_role();
  RoleChange grant(RoleChange::Act act);
  void role_options(RoleChange& made);

  std::string_view sql_;
  std::vector<Token> tokens_;
  std::size_t at_ = 0;
  int depth_ = 0;
  int operators_count_ = 0;
};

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
  if (at_end() || peek().kind == TokenKind::symbol || peek().kind == TokenKind::other ||
      peek().kind == TokenKind::parameter)
    fail();
  return tokens_[at_++].text;
}

std::vector<std::string> Grammar::name_list() {
  std::vector<std::string> names{identifier()};
  while (take_symbol(",")) names.push_back(identifier());
  return names;
}

std::vector<std::string> Grammar::identifiers() {
  need_symbol("(");
  std::vector<std::string> names = name_list();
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

Expr Grammar::operation(std::string text, Expr left, Expr right) {
  if (++operators_count_ > kOperatorsMax)
    throw failure("54001", "statement has too many operators");
  Expr made{ExprKind::binary, std::move(text)};
  made.children.push_back(std::move(left));
  made.children.push_back(std::move(right));
  return made;
}

Expr Grammar::expression() {
  Expr left = conjunction();
  while (take_word("or")) left = operation("or", std::move(left), conjunction());
  return left;
}

Expr Grammar::conjunction() {
  Expr left = negation();
  while (take_word("and")) left = operation("and", std::move(left), negation());
  return left;
}

Expr Grammar::negation() {
  const Deeper deeper(*this);
  if (!take_word("not")) return comparison();
  Expr made{ExprKind::negation};
  made.children.push_back(negation());
  return made;
}

Expr Grammar::comparison() {
  Expr left = sum();
  for (const std::string_view symbol : {"=", "<>", "!=", "<=", ">=", "<", ">", "~", "!~"}) {
    if (take_symbol(symbol)) {
      return operation(symbol == "!=" ? "<>" : std::string(symbol), std::move(left), sum());
    }
  }
  if (sees_symbol("(", 1) && take_word("operator")) {
    need_symbol("(");
    need_word("pg_catalog");
    for (const std::string_view symbol : {".", "~", ")"}) need_symbol(symbol);
    return operation("~", std::move(left), sum());
  }
  if (take_word("is")) {
    Expr made{ExprKind::is_null};
    made.negated = take_word("not");
    need_word("null");
    made.children.push_back(std::move(left));
    return made;
  }
  const bool negated = (sees_word("in", 1) || sees_word("like", 1)) && take_word("not");
  if (take_word("in")) {
    Expr made{ExprKind::in_list};
    made.negated = negated;
    made.children.push_back(std::move(left));
    need_symbol("(");
    for (Expr& each : expressions()) made.children.push_back(std::move(each));
    need_symbol(")");
    return made;
  }
  if (!take_word("like")) return left;
  Expr match = operation("like", std::move(left), sum());
  if (!negated) return match;
  Expr made{ExprKind::negation};
  made.children.push_back(std::move(match));
  return made;
}

Expr Grammar::sum() { return chain("+", "-", &Grammar::product); }

Expr Grammar::product() { return chain("*", "%", &Grammar::member); }

Expr Grammar::choice() {
  // Only a column: it is copied for each WHEN.
  std::optional<Expr> subject;
  if (!sees_word("when")) subject = Expr{ExprKind::column, "", dotted_name()};
  Expr made{ExprKind::choice};
  do {
    need_word("when");
    made.children.push_back(subject ? operation("=", *subject, expression()) : expression());
    need_word("then");
    made.children.push_back(expression());
  } while (sees_word("when"));
  if (take_word("else")) {
    made.children.push_back({ExprKind::boolean, "true"});
    made.children.push_back(expression());
  }
  need_word("end");
  return made;
}

Expr Grammar::member() { return chain("->", "->>", &Grammar::primary); }

Expr Grammar::chain(std::string_view one, std::string_view other, Expr (Grammar::*operand)()) {
  Expr left = (this->*operand)();
  while (sees_symbol(one) || sees_symbol(other)) {
    std::string text = tokens_[at_++].text;
    left = operation(std::move(text), std::move(left), (this->*operand)());
  }
  return left;
}

std::vector<Expr> Grammar::expressions() {
  std::vector<Expr> found;
  do {
    found.push_back(expression());
  } while (take_symbol(","));
  return found;
}

Expr Grammar::primary() {
  Expr made;
  const bool minus = sees_symbol("-") && peek(1).kind == TokenKind::number;
  if (minus) ++at_;
  if (peek().kind == TokenKind::number) {
    made = {ExprKind::number, (minus ? "-" : "") + tokens_[at_++].text};
  } else if (peek().kind == TokenKind::string) {
    made = {ExprKind::string, tokens_[at_++].text};
  } else if (peek().kind == TokenKind::parameter) {
    made = {ExprKind::parameter, tokens_[at_++].text.substr(1)};
  } else if (sees_word("true") || sees_word("false")) {
    made = {ExprKind::boolean, tokens_[at_++].text};
  } else if (take_word("case")) {
    made = choice();
  } else if (take_symbol("(")) {
    made = expression();
    need_symbol(")");
  } else if (!take_word("null")) {
    made = {ExprKind::column, "", dotted_name()};
    if (take_symbol("(")) {
      made.kind = ExprKind::call;
      if (take_symbol("*")) {
        made.children.push_back({ExprKind::star});
      } else if (!sees_symbol(")")) {
        made.children = expressions();
      }
      need_symbol(")");
    }
  }
  while (take_symbol("::")) {
    Expr operand = std::move(made);
    made = {ExprKind::cast};
    made.type = type_name();
    made.children.push_back(std::move(operand));
    if (++operators_count_ > kOperatorsMax) {
      throw failure("54001", "statement has too many operators");
    }
  }
  if (take_word("collate") && dotted_name().back() != "default") throw unsupported("COLLATE");
  return made;
}

Type Grammar::type_name() {
  const std::string name = identifier();
  const auto type = type_from_name(name);
  if (!type && (sees_symbol(".") || sees_symbol("("))) fail();
  if (!type && real_server_has(NameKind::type, name)) throw unsupported("the type " + name);
  if (!type) throw with_subset_hint(failure("42704", "type \"" + name + "\" does not exist"));
  return *type;
}

Select Grammar::select() {
  Select made;
  made.items = select_items();
  if (take_word("from")) joined_sources(made.from);
  if (take_words({"as", "of", "system", "time"})) made.as_of = expression();
  if (take_word("where")) made.where = expression();
  if (take_words({"group", "by"})) made.group_by = expressions();
  if (take_words({"order", "by"})) {
    do {
      Select::Order order{expression()};
      order.descending = take_word("desc");
      if (!order.descending) (void)take_word("asc");
      made.order_by.push_back(std::move(order));
    } while (take_symbol(","));
  }
  if (!take_word("limit")) return made;
  if (peek().kind != TokenKind::parameter && !parse_integer<std::size_t>(peek().text)) fail();
  made.limit = primary();
  return made;
}

std::vector<Select::Item> Grammar::select_items() {
  std::vector items{select_item()};
  while (take_symbol(",")) items.push_back(select_item());
  return items;
}

Select::Item Grammar::select_item() {
  Select::Item item;
  if (take_symbol("*")) {
    item.expr.kind = ExprKind::star;
    return item;
  }
  if (sees_identifier() && sees_symbol(".", 1) && sees_symbol("*", 2)) {
    item.expr = {ExprKind::star, "", {identifier()}};
    at_ += 2;
    return item;
  }
  item.expr = expression();
  if (take_word("as") || sees_identifier()) item.alias = identifier();
  return item;
}

void Grammar::joined_sources(std::vector<Source>& from) {
  from.push_back(source());
  while (true) {
    Join join = Join::inner;
    if (take_symbol(",") || take_words({"cross", "join"})) {
      join = Join::cross;
    } else if (take_words({"left", "join"}) || take_words({"left", "outer", "join"})) {
      join = Join::left;
    } else if (!take_word("join") && !take_words({"inner", "join"})) {
      return;
    }
    constexpr std::size_t kSourcesMax = 16;
    if (from.size() >= kSourcesMax) throw failure("54001", "statement joins too many tables");
    from.push_back(source());
    from.back().join = join;
    if (join == Join::cross) continue;
    need_word("on");
    from.back().on = expression();
  }
}

Source Grammar::source() {
  Source made;
  if (take_symbol("[")) {
    need_word("show");
    made.show = show();
    need_symbol("]");
  } else {
    made.path = dotted_name();
  }
  if (sees_word("as") && sees_word("of", 1)) return made;
  if (take_word("as") || sees_identifier()) made.alias = identifier();
  return made;
}

Show Grammar::show() {
  Show made;
  if (take_words({"cluster", "setting"})) {
    made.topic = Show::Topic::cluster_setting;
    made.name = setting_name();
  } else if (take_words({"cluster", "ranges"})) {
    made.topic = Show::Topic::cluster_ranges;
    made.options = range_options();
  } else if (take_word("ranges")) {
    made.topic = Show::Topic::ranges;
    need_word("from");
    need_word("table");
    made.path = dotted_name();
    made.options = range_options();
  } else if (take_words({"all", "zone", "configurations"}) ||
             take_words({"zone", "configurations"})) {
    made.topic = Show::Topic::zones;
  } else if (take_words({"zone", "configuration"})) {
    made.topic = Show::Topic::zones;
    if (!take_word("for")) need_word("from");
    made.zone = zone_name();
  } else if (take_words({"transaction", "isolation", "level"})) {
    made.name = "transaction_isolation";
  } else if (take_word("databases")) {
    made.topic = Show::Topic::databases;
  } else if (take_word("tables")) {
    made.topic = Show::Topic::tables;
  } else {
    made.name = identifier();
  }
  return made;
}

std::vector<std::string> Grammar::range_options() {
  std::vector<std::string> options;
  if (!take_word("with")) return options;
  do {
    if (!sees_word("details") && !sees_word("keys") && !sees_word("tables")) fail();
    options.push_back(tokens_[at_++].text);
  } while (take_symbol(","));
  return options;
}

// CREATE USER, ALTER USER, GRANT and REVOKE.

void Grammar::role_options(RoleChange& made) {
  while (!at_end() && !sees_symbol(";")) {
    if (peek().kind != TokenKind::word) fail();
    std::string option = raised(tokens_[at_++].text);
    if (option == "WITH") continue;
    if (option != "PASSWORD") {
      made.options.push_back(std::move(option));
      continue;
    }
    if (peek().kind != TokenKind::string) fail();
    made.password = tokens_[at_++].text;
  }
}

RoleChange Grammar::create_role() {
  RoleChange made;
  made.act = RoleChange::Act::create;
  made.if_not_exists = take_words({"if", "not", "exists"});
  made.roles = {identifier()};
  role_options(made);
  return made;
}

RoleChange Grammar::alter_role() {
  RoleChange made;
  made.act = RoleChange::Act::alter;
  made.roles = {identifier()};
  if (take_word("set")) {
    made.variable = identifier();
    if (!take_symbol("=")) need_word("to");
    made.value = setting_value();
  } else {
    role_options(made);
  }
  return made;
}

RoleChange Grammar::grant(RoleChange::Act act) {
  RoleChange made;
  made.act = act;
  if (take_word("system")) made.on = RoleChange::On::system;
  do {
    // SELECT, DELETE and others are keywords elsewhere.
    if (peek().kind != TokenKind::word || sees_word("to") || sees_word("on")) fail();
    made.privileges.push_back(tokens_[at_++].text);
  } while (take_symbol(","));
  if (take_word("on")) {
    made.on = take_word("database") ? RoleChange::On::database : RoleChange::On::table;
    (void)take_word("table");
    do {
      made.objects.push_back(dotted_name());
    } while (take_symbol(","));
  }
  if (made.on != RoleChange::On::role) {
    for (std::string& each : made.privileges) each = raised(each);
  }
  need_word(act == RoleChange::Act::grant ? "to" : "from");
  made.roles = name_list();
  return made;
}

Statement Grammar::statement() {
  if (take_word("select")) return select();
  if (take_word("show")) return show();
  if (take_word("set")) return set();
  if (take_word("insert")) return insert(false);
  if (take_word("upsert")) return insert(true);
  if (take_word("update")) return update();
  if (take_words({"delete", "from"})) return erase();
  if (take_word("create")) return create();
  if (take_word("grant")) return grant(RoleChange::Act::grant);
  if (take_word("revoke")) return grant(RoleChange::Act::revoke);
  if (take_words({"alter", "user"}) || take_words({"alter", "role"})) return alter_role();
  if (take_word("alter")) return alter();
  if (take_word("begin") || take_words({"start", "transaction"})) return transaction_modes();
  if (take_word("commit")) return Transaction::commit;
  if (take_retry_savepoint({"savepoint"})) return Transaction::savepoint;
  if (take_retry_savepoint({"release"})) return Transaction::release;
  if (take_retry_savepoint({"rollback", "to"})) return Transaction::restart;
  if (take_word("rollback")) return Transaction::rollback;
  if (take_words({"deallocate", "all"})) return Deallocate{};
  if (take_word("deallocate")) return Deallocate{identifier()};
  fail();
}

bool Grammar::take_retry_savepoint(std::initializer_list<std::string_view> words_before) {
  const auto begin = at_;
  if (!take_words(words_before)) return false;
  take_word("savepoint");
  const bool is_there = sees_identifier() && identifier().starts_with("cockroach_restart");
  if (!is_there) at_ = begin;
  return is_there;
}

Transaction Grammar::transaction_modes() {
  take_word("transaction");
  for (auto mode = Transaction::begin;; take_symbol(",")) {
    if (take_words({"isolation", "level"})) {
      if (!take_words({"read", "committed"}) && !take_words({"read", "uncommitted"}) &&
          !take_words({"repeatable", "read"}) && !take_word("snapshot"))
        need_word("serializable");
    } else if (take_word("read")) {
      mode = take_word("write") ? Transaction::begin_read_write : Transaction::begin_read_only;
      if (mode == Transaction::begin_read_only) need_word("only");
    } else if (!take_words({"not", "deferrable"})) {
      return mode;
    }
  }
}

Statement Grammar::set() {
  take_word("session");
  const bool is_default = take_words({"characteristics", "as"});
  if (sees_word("transaction")) {
    const std::string prefix = is_default ? "default_transaction_" : "transaction_";
    if (const auto mode = transaction_modes(); mode != Transaction::begin)
      return SetVariable{prefix + "read_only", mode == Transaction::begin_read_only ? "on" : "off"};
    return SetVariable{prefix + "isolation", "serializable"};
  }
  const bool cluster = take_words({"cluster", "setting"});
  std::string name = setting_name();
  if (!take_symbol("=")) need_word("to");
  std::string value = setting_value();
  if (cluster) return SetClusterSetting{std::move(name), std::move(value)};
  return SetVariable{std::move(name), std::move(value)};
}

Insert Grammar::insert(bool upsert) {
  Insert made;
  made.upsert = upsert;
  need_word("into");
  made.path = dotted_name();
  if (sees_symbol("(")) made.columns = identifiers();
  need_word("values");
  made.rows = value_rows();
  if (take_word("returning")) made.returning = select_items();
  return made;
}

std::vector<std::vector<Expr>> Grammar::value_rows() {
  std::vector<std::vector<Expr>> rows;
  do {
    need_symbol("(");
    rows.push_back(expressions());
    need_symbol(")");
  } while (take_symbol(","));
  return rows;
}

Update Grammar::update() {
  Update made;
  made.from.path = dotted_name();
  need_word("set");
  do {
    made.columns.push_back(identifier());
    need_symbol("=");
    made.values.push_back(expression());
  } while (take_symbol(","));
  if (take_word("where")) made.where = expression();
  if (take_word("returning")) made.returning = select_items();
  return made;
}

Delete Grammar::erase() {
  Delete made;
  made.from.path = dotted_name();
  if (take_word("where")) made.where = expression();
  if (take_word("returning")) made.returning = select_items();
  return made;
}

Statement Grammar::create() {
  if (take_word("user") || take_word("role")) return create_role();
  if (take_word("database")) {
    const bool if_not_exists = take_words({"if", "not", "exists"});
    return CreateDatabase{identifier(), if_not_exists};
  }
  need_word("table");
  return create_table();
}

CreateTable Grammar::create_table() {
  CreateTable made;
  made.if_not_exists = take_words({"if", "not", "exists"});
  made.path = dotted_name();
  need_symbol("(");
  do {
    if (take_words({"primary", "key"})) {
      primary_key(made.schema);
    } else {
      column_definition(made.schema);
    }
  } while (take_symbol(","));
  need_symbol(")");
  return made;
}

void Grammar::column_definition(TableSchema& table) {
  if (sees_word("constraint") || sees_word("foreign") || sees_word("index", 1)) fail();
  Column column;
  column.name = identifier();
  column.type = type_name();
  column.nullable = !take_words({"not", "null"});
  if (take_words({"primary", "key"})) {
    column.nullable = false;
    table.primary_key.push_back(table.columns.size());
  }
  table.columns.push_back(std::move(column));
}

void Grammar::primary_key(TableSchema& table) {
  for (const std::string& name : identifiers()) {
    const auto found = std::ranges::find(table.columns, name, &Column::name);
    if (found == table.columns.end()) throw undefined_column(name);
    found->nullable = false;
    table.primary_key.push_back(static_cast<std::size_t>(found - table.columns.begin()));
  }
}

ZoneName Grammar::zone_name() {
  if (take_word("range")) return {.range = identifier()};
  if (take_word("database")) return {.database = identifier()};
  need_word("table");
  return {.table = dotted_name()};
}

Statement Grammar::alter() {
  ZoneChange change{zone_name()};
  if (const auto& table = change.zone.table; !table.empty()) {
    if (take_words({"split", "at", "values"})) return SplitTable{table, value_rows()};
    if (take_words({"scatter", "from"})) {
      const auto from = value_rows().front();
      need_word("to");
      return ScatterTable{table, {from, value_rows().front()}};
    }
    if (take_word("scatter")) return ScatterTable{table};
  }
  if (take_words({"configure", "zone", "discard"})) return change;
  if (!take_words({"configure", "zone", "using"})) throw unsupported("this ALTER");
  do {
    auto& [name, value] = change.settings.emplace_back(setting_name(), std::nullopt);
    need_symbol("=");
    if (!take_words({"copy", "from", "parent"})) value = setting_value();
  } while (take_symbol(","));
  return change;
}

}  // namespace faultline::sim::sql
