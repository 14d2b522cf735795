#include "common/pgwire/statements.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <tuple>

#include "common/base/text.hpp"

namespace faultline::pg {

namespace {

constexpr char capital(char letter) {
  return letter >= 'a' && letter <= 'z' ? static_cast<char>(letter - 'a' + 'A') : letter;
}

/// Returns a hash that ignores case, so that a token is compared with a keyword in one step.
constexpr std::uint64_t key_of(std::string_view word) {
  constexpr std::size_t kLongerThanKeywords = 20;
  std::uint64_t key = word.size();
  for (const char letter : word.substr(0, kLongerThanKeywords))
    key = (key ^ static_cast<unsigned char>(capital(letter))) * 1'099'511'628'211U;
  return key;
}

struct Keyword {
  consteval Keyword(const char* word) : key(key_of(word)) {}  // NOLINT(*-explicit-*)
  std::uint64_t key;
};

struct Token : std::string_view {
  Token() = default;
  explicit Token(std::string_view text) : std::string_view(text), key(key_of(text)) {}
  std::uint64_t key = 0;
};

bool begins_name(char letter) {
  return (capital(letter) >= 'A' && capital(letter) <= 'Z') || letter == '_' ||
         static_cast<unsigned char>(letter) > 127;
}

bool is_in_name(char letter) { return begins_name(letter) || (letter >= '0' && letter <= '9'); }

/// Each token passes here a dozen times. Inline, the words become constants.
[[gnu::always_inline]] inline bool is_word(const Token& token,
                                           std::initializer_list<Keyword> words) {
  bool is_found = false;
  for (const Keyword word : words) is_found |= word.key == token.key;
  return is_found;
}

/// Cuts SQL into words, quoted texts and single other characters. A copy looks ahead.
class Tokens {
 public:
  explicit Tokens(std::string_view sql) : sql_(sql) {}

  /// Returns the next token, which is empty at the end.
  Token next() {
    skip_blanks_and_comments();
    const auto begin = at_;
    if (at_ == sql_.size()) return {};
    const char first = sql_[at_++];
    if (first == '\'' || first == '"') {
      skip_quoted(first, false);
    } else if (capital(first) == 'E' && take("'")) {
      skip_quoted('\'', true);
    } else if (first == '$' || is_in_name(first)) {
      while (at_ < sql_.size() && (is_in_name(sql_[at_]) || (sql_[at_] == '$' && first != '$')))
        ++at_;
      if (take("$")) skip_past(sql_.substr(begin, at_ - begin));
    }
    return Token{sql_.substr(begin, at_ - begin)};
  }

  /// Returns the next token that is none of these words.
  Token next_after(std::initializer_list<Keyword> words) {
    auto token = next();
    while (is_word(token, words)) token = next();
    return token;
  }

  [[nodiscard]] std::size_t offset() const { return at_; }

 private:
  bool take(std::string_view text) {
    const bool is_there = sql_.substr(at_).starts_with(text);
    if (is_there) at_ += text.size();
    return is_there;
  }

  void skip_past(std::string_view text) {
    at_ = std::min(sql_.find(text, at_), sql_.size());
    take(text);
  }

  void skip_quoted(char quote, bool has_escapes) {
    while (at_ < sql_.size()) {
      const char letter = sql_[at_++];
      if (letter == quote && !take({&quote, 1})) return;
      if (letter == '\\' && has_escapes && at_ < sql_.size()) ++at_;
    }
  }

  void skip_blanks_and_comments() {
    for (int depth = 0; at_ < sql_.size();) {
      const char letter = sql_[at_];
      if (letter == '/' && take("/*")) {
        ++depth;
      } else if (depth > 0 && take("*/")) {
        --depth;
      } else if (depth > 0 || letter == ' ' || (letter >= '\t' && letter <= '\r')) {
        ++at_;
      } else if (letter == '-' && take("--")) {
        at_ = std::min(sql_.find_first_of("\r\n", at_), sql_.size());
      } else {
        return;
      }
    }
  }

  std::string_view sql_;
  std::size_t at_ = 0;
};

constexpr std::size_t kLabelMax = 200;

bool changes_rows(const Token& verb) {
  return is_word(verb, {"INSERT", "UPDATE", "DELETE", "UPSERT", "MERGE"});
}

/// Returns the verb with the name that follows it, such as "DELETE shop.orders".
std::string label_of(const Token& verb, Tokens rest) {
  if (!begins_name(verb.front())) return {};
  std::string label{verb};
  std::ranges::transform(label, label.begin(), capital);
  if (changes_rows(verb) || is_word(verb, {"COPY", "CALL", "EXECUTE", "TRUNCATE"})) {
    auto name = rest.next_after({"INTO", "FROM", "ONLY", "TABLE"});
    for (const char* joint = " "; !name.empty() && !name.ends_with('\''); joint = ".") {
      if (!begins_name(name.front()) && name.front() != '"') break;
      label.append(joint).append(name);
      name = rest.next() == "." ? rest.next() : Token{};
    }
  }
  std::erase(label, '"');
  label.resize(std::min(label.size(), kLabelMax));
  return label;
}

/// Returns whether the statement is a query, which writes only if a part of it does.
bool is_query(const Token& verb, Tokens rest) {
  if (!is_word(verb, {"COPY"}))
    return is_word(verb, {"SELECT", "WITH", "VALUES", "TABLE", "(", "DECLARE", "EXPLAIN"});
  auto token = rest.next();
  if (token == "(") return true;
  while (!token.empty() && !is_word(token, {"TO", "FROM", ";"})) token = rest.next();
  return is_word(token, {"TO"});
}

/// CockroachDB takes every name with this prefix for its retry savepoint.
bool is_retry_savepoint(std::string_view name) {
  constexpr std::string_view kPrefix = "COCKROACH_RESTART";
  return key_of(name.substr(name.starts_with('"') ? 1 : 0, kPrefix.size())) == key_of(kPrefix);
}

/// Returns the name of a savepoint as the server spells it.
std::string savepoint_name(const Token& name) {
  auto spelled = name.starts_with('"') ? std::string{name} : lower(name);
  std::erase(spelled, '"');
  return spelled;
}

/// Reads a statement that begins or ends a transaction or a savepoint. Returns false for any other.
bool read_transaction_control(const Token& verb, Tokens rest, Statement& one) {
  using enum Statement::Role;
  const auto second = rest.next_after({"WORK", "TRANSACTION", "SAVEPOINT", "AND"});
  if (is_word(verb, {"BEGIN", "START"})) {
    one.role = begins;
  } else if (is_word(verb, {"COMMIT", "END"})) {
    one.role = is_word(second, {"PREPARED"}) ? commits_prepared : commits;
  } else if (is_word(verb, {"SHOW"}) && is_word(second, {"COMMIT"})) {
    one.shows_commit = is_word(rest.next(), {"TIMESTAMP"});
    if (one.shows_commit) one.role = commits;
  } else if (is_word(verb, {"RELEASE"})) {
    one.needs_block = true;
    if (is_retry_savepoint(second)) one.role = commits;
  } else if (is_word(verb, {"ROLLBACK", "ABORT"})) {
    one.needs_block = is_word(second, {"TO"});
    if (!one.needs_block) one.role = rolls_back;
  } else if (is_word(verb, {"SAVEPOINT"})) {
    one.needs_block = true;
    one.sets_retry_savepoint = is_retry_savepoint(second);
  } else {
    return false;
  }
  one.keeps_block = is_word(second, {"CHAIN"}) || is_word(verb, {"RELEASE"});
  if (one.needs_block)
    one.savepoint =
        savepoint_name(is_word(second, {"TO"}) ? rest.next_after({"SAVEPOINT"}) : second);
  return true;
}

/// Returns what the first words of a statement say.
Statement read_beginning(const Token& verb, Tokens rest) {
  using enum Statement::Writes;
  Statement one;
  one.label = label_of(verb, rest);
  one.sets_up = is_word(verb, {"BEGIN", "START", "SET", "SAVEPOINT"});
  if (read_transaction_control(verb, rest, one)) return one;
  const bool queries = is_query(verb, rest);
  one.runs_code = queries || is_word(verb, {"FETCH", "MOVE", "EXECUTE", "CALL", "DO"});
  if (is_word(verb, {"SELECT", "SHOW", "SET", "PREPARE", "DEALLOCATE"})) {
    one.writes = never;
  } else if (queries || is_word(verb, {"FETCH", "MOVE", "CLOSE", "LOCK", "LISTEN", "UNLISTEN",
                                       "DISCARD", "RESET", "USE", "VACUUM", "ANALYZE"})) {
    one.writes = if_matched;
    one.reads_table = is_word(verb, {"FETCH", "MOVE", "LOCK", "TABLE", "COPY"});
  } else if (changes_rows(verb) || is_word(verb, {"COPY", "EXECUTE"})) {
    one.writes = by_tag;
    one.reads_table = is_word(verb, {"EXECUTE"});
  } else if (is_word(verb, {"CALL", "DO"})) {
    one.writes = always;
  } else {
    one.writes = maybe;
    one.is_command = true;
  }
  return one;
}

/// The last tokens of a statement, the newest first.
using Recent = std::array<Token, 4>;

bool is_name(std::string_view token) {
  return !token.empty() && !token.ends_with('\'') && (begins_name(token[0]) || token[0] == '"');
}

bool is_value(const Token& token) {
  return !token.empty() && (token.ends_with('\'') || token[0] == '$' ||
                            (is_in_name(token[0]) && !begins_name(token[0])) ||
                            is_word(token, {"NULL", "TRUE", "FALSE", "DEFAULT"}));
}

/// Adds a word to the shape. Many digits in a name are left out, because they may be a time, which
/// two runs can share.
void add_to_shape(std::string_view word, const GeneratedNames* generated, Statement& one) {
  constexpr std::ptrdiff_t kDigitsOfATime = 6;
  if (generated != nullptr && is_name(word)) {
    auto& name = one.names.emplace_back(lower(word));
    std::erase(name, '"');
    if (const auto pattern = generated->pattern_of(name); !pattern.empty()) word = pattern;
  }
  const auto is_digit = [](char letter) { return letter >= '0' && letter <= '9'; };
  const bool has_time = std::ranges::count_if(word, is_digit) >= kDigitsOfATime;
  for (const char letter : word) {
    const char shown = capital(letter);
    if (!has_time || !is_digit(letter)) one.shape = hashed(one.shape, {&shown, 1});
  }
}

/// Adds a token to the shape or to the values. The shape is the same for other values, for more of
/// them in a list, and with the casts and signs that drivers write around them.
void add_to_hashes(const Recent& recent, const GeneratedNames* generated, Statement& one) {
  const auto token = recent[0];
  const bool is_sign =
      token == "-" && !is_name(recent[1]) && !is_value(recent[1]) && recent[1] != ")";
  if (is_sign || is_value(token)) {
    one.values = hashed(hashed(one.values, token), " ");
  } else if (recent[1] != ":" && !is_word(token, {",", "(", ")", "[", "]", ".", ":", "ARRAY"})) {
    add_to_shape(token, generated, one);
  }
}

/// Adds the words of a block of code in dollar quotes, which are statements and not a value.
void add_code_to_hashes(std::string_view quoted, const GeneratedNames* generated, Statement& one) {
  Tokens code{quoted.substr(quoted.find('$', 1) + 1)};
  for (Recent recent{code.next()}; !recent[0].empty();
       recent = {code.next(), recent[0], recent[1], recent[2]})
    add_to_hashes(recent, generated, one);
}

/// Returns the name of the function that a query calls at the last token, or of the table that it
/// reads there. A keyword usually has a blank before its parenthesis, and a function has none.
std::string_view name_used(const Recent& recent, std::string_view table) {
  if (recent[0] != "(") {
    const bool follows_schema = recent[1] == "." && recent[2] == table;
    const bool is_table = table.empty() ? is_word(recent[1], {"FROM", "TABLE"}) : follows_schema;
    return is_table ? recent[0] : Token{};
  }
  const bool is_call = recent[1].end() == recent[0].begin() && !recent[2].empty() &&
                       !is_word(recent[2], {"AS", ":", "WITH", "RECURSIVE"});
  return is_call ? recent[1] : Token{};
}

/// Reads one token of a query. A query can write with INTO, in `WITH x AS (INSERT …)`, after such a
/// clause or EXPLAIN ANALYZE, and in CockroachDB's `FROM [INSERT …]`.
void read_query_token(const Recent& recent, const Tokens& rest, int depth, Statement& one) {
  using enum Statement::Writes;
  const auto token = recent[0];
  if (one.writes >= by_tag) return;
  if (token == "(") one.writes = std::max(one.writes, if_matched);
  if (is_word(token, {"INTO", "EXECUTE"})) one.writes = maybe;
  // These change no row, so no server tells of their effect.
  if (token == "(" && is_word(recent[1], {"NEXTVAL", "SETVAL", "PG_NOTIFY"}))
    std::tie(one.writes, one.runs_code) = std::pair{maybe, false};
  if (!changes_rows(token) || is_word(recent[1], {"FOR", "KEY", "."})) return;
  if (is_word(recent[1], {"(", "[", ")"}) && one.label != "EXPLAIN") {
    one.writes = recent[1] == ")" && depth == 0 ? by_tag : always;
    one.label = label_of(token, rest);
  } else {
    one.writes = maybe;
  }
}

/// Collects what the tokens of a query say about what it reads.
class QuerySources {
 public:
  void read(const Recent& recent, const Tokens& rest, Statement& one) {
    const Token& token = recent[0];
    if (const auto name = name_used(recent, table_); function_.empty() && is_name(name))
      (token == "(" ? function_ : table_) = name;
    if (is_word(token, {"FROM"})) one.reads_table = true;
    one.is_held |= is_word(token, {"HOLD"}) && is_word(recent[1], {"WITH"});
    reads_past_ |=
        is_word(token, {"TIME"}) && is_word(recent[1], {"SYSTEM"}) && is_word(recent[2], {"OF"});
    reads_catalog_ |= names_catalog(recent, rest);
  }

  /// Completes a statement whose tokens have all been read.
  void finish(Statement& one) const {
    using enum Statement::Writes;
    if (reads_catalog_) one.reads_table = false;
    const auto name = function_.empty() ? table_ : function_;
    if (!name.empty() && one.writes < by_tag)
      std::erase(one.label.append(" ").append(name.substr(0, kLabelMax)), '"');
    if (!reads_past_) return;
    // AS OF SYSTEM TIME forbids every write, and CockroachDB refuses it in a transaction block.
    if (one.writes <= maybe) one.writes = never;
    one.runs_code = false;
  }

 private:
  /// Returns whether the last token is a table or a schema of the catalog, and not a function.
  static bool names_catalog(const Recent& recent, Tokens rest) {
    const Token prefix{recent[0].substr(0, 3)};
    if (!is_word(prefix, {"PG_"}) && !is_word(recent[0], {"INFORMATION_SCHEMA"})) return false;
    return is_word(recent[1], {"FROM", "JOIN"}) || rest.next() != "(";
  }

  std::string_view function_;  ///< The first that it calls.
  std::string_view table_;     ///< The first that it reads.
  bool reads_catalog_ = false;
  bool reads_past_ = false;
};

/// Counts the parentheses that are open, inside which a semicolon ends no statement.
///
/// The body of a function after BEGIN ATOMIC has semicolons too, and may have CASE … END. Elsewhere
/// these words do not count, because a column may have their name.
struct Nesting {
  int depth = 0;
  bool has_body = false;

  void read(const Recent& recent, bool is_command) {
    const Token& token = recent[0];
    const bool begins_body = is_word(token, {"ATOMIC"}) && is_word(recent[1], {"BEGIN"});
    has_body |= begins_body && is_command;
    if (token == "(") ++depth;
    if (token == ")") --depth;
    if (!has_body) return;
    if (begins_body || is_word(token, {"CASE"})) ++depth;
    if (is_word(token, {"END"})) --depth;
  }
};

/// Reads to the end of a statement.
void read_rest(const Token& verb, Tokens& tokens, const GeneratedNames* generated, Statement& one) {
  const bool queries = is_query(verb, tokens);
  const bool fetches = is_word(verb, {"FETCH", "MOVE"});
  Nesting nesting{.depth = verb == "(" ? 1 : 0};
  QuerySources sources;
  Recent recent{verb};
  add_to_hashes(recent, generated, one);
  for (auto token = tokens.next(); !token.empty(); token = tokens.next()) {
    if (token == ";" && nesting.depth <= 0) break;
    recent = {token, recent[0], recent[1], recent[2]};
    nesting.read(recent, one.is_command);
    // Drivers make up the names of cursors.
    if (!fetches && !is_word(recent[1], {"DECLARE"})) add_to_hashes(recent, generated, one);
    if (token.front() == '$' && is_word(verb, {"DO"})) add_code_to_hashes(token, generated, one);
    if (!queries) continue;
    read_query_token(recent, tokens, nesting.depth, one);
    sources.read(recent, tokens, one);
  }
  sources.finish(one);
}

}  // namespace

std::uint32_t hashed(std::uint32_t hash, std::string_view bytes) {
  constexpr std::uint32_t kOffset = 2'166'136'261;
  constexpr std::uint32_t kPrime = 16'777'619;
  if (hash == 0) hash = kOffset;
  for (const char byte : bytes) hash = (hash ^ static_cast<unsigned char>(byte)) * kPrime;
  return hash;
}

std::vector<Statement> read_statements(std::string_view sql, std::size_t text_bytes,
                                       const GeneratedNames* generated) {
  const std::size_t most = text_bytes == 0 ? 20'000 : 200'000;
  std::vector<Statement> all;
  for (Tokens tokens{sql}; all.size() < most;) {
    const auto begin = tokens.offset();
    const auto verb = tokens.next_after({";"});
    if (verb.empty()) break;
    auto& one = all.emplace_back(read_beginning(verb, tokens));
    read_rest(verb, tokens, generated, one);
    if (generated != nullptr) one.label = generated->masked(one.label);
    one.end = tokens.offset();
    one.text = sql.substr(begin, std::min(one.end - begin, text_bytes));
  }
  return all;
}

std::vector<std::string> names_in(std::string_view sql) {
  const GeneratedNames none;
  std::vector<std::string> all;
  for (const Statement& one : read_statements(sql, 0, &none)) all.append_range(one.names);
  return all;
}

}  // namespace faultline::pg
