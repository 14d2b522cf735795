#include "cli/proxy/user_code.hpp"

#include <algorithm>
#include <format>

#include "common/base/text.hpp"

namespace faultline::cli::proxy {

namespace {

// The oids below 16384 are the server's own.

/// A built-in function that writes or runs SQL, such as lo_create or ts_stat, is unsafe for
/// parallel queries. Those that export XML read any view.
constexpr std::string_view kInAnyStatement = R"(
  SELECT proname FROM pg_proc WHERE oid >= 16384 OR proparallel = 'u' OR proname ~ '_to_xml'
  UNION SELECT relname FROM pg_class WHERE oid >= 16384 AND relkind = 'v'
  UNION SELECT relname FROM pg_policy p JOIN pg_class c ON c.oid = polrelid
    JOIN pg_depend ON classid = 'pg_policy'::regclass AND objid = p.oid AND refobjid <> polrelid)";

/// A trigger after each row runs only if the tag counts a row. So the bits of tgtype that matter
/// are INSERT, DELETE and UPDATE (28), with BEFORE or INSTEAD OF (66) or without FOR EACH ROW (1).
/// A write to a parent table runs the triggers of its partitions.
constexpr std::string_view kInWrites = R"(
  SELECT DISTINCT relname FROM pg_class WHERE oid >= 16384 AND (relhasrules OR relhassubclass
    OR oid IN (SELECT tgrelid FROM pg_trigger WHERE NOT tgisinternal AND tgtype & 28 <> 0
                 AND (tgtype & 66 <> 0 OR tgtype & 1 = 0))))";

/// Lists the user's functions that are not compiled, and so can run SQL.
constexpr std::string_view kWithScripts = R"(WITH scripts AS (
  SELECT p.oid, prosrc FROM pg_proc p JOIN pg_language l ON l.oid = prolang
  WHERE p.oid >= 16384 AND lanname NOT IN ('c', 'internal')) )";

constexpr std::string_view kOperators =
    "SELECT DISTINCT oprname FROM pg_operator JOIN scripts s ON s.oid = oprcode";

/// Keywords such as IN and LIKE stand for operators with built-in names.
constexpr std::string_view kUnnamedCode = R"(
  SELECT 1 FROM pg_operator JOIN scripts s ON s.oid = oprcode
    WHERE oprname IN (SELECT oprname FROM pg_operator WHERE oid < 16384)
  UNION SELECT 1 FROM pg_cast JOIN scripts s ON s.oid = castfunc
  UNION SELECT 1 FROM scripts s JOIN pg_depend ON refclassid = 'pg_proc'::regclass
    AND refobjid = s.oid AND classid = 'pg_constraint'::regclass
    JOIN pg_constraint c ON c.oid = objid AND contypid <> 0)";

/// With one of these words, CREATE or ALTER may change what UserCode has read.
constexpr std::string_view kWordsOfCode =
    "function|procedure|routine|aggregate|view|rule|policy|trigger|operator|cast|domain|extension|"
    "rename|inherit|inherits|partition";

bool is_in_word(char letter) {
  return (letter >= 'a' && letter <= 'z') || (letter >= '0' && letter <= '9') || letter == '_';
}

/// Cuts a text in lower case at everything but ASCII letters, digits and underscores, so that
/// quotes and the client's encoding make no difference. The server ignores the end of a long name.
std::vector<std::string_view> words_of(std::string_view text) {
  constexpr std::size_t kNameMax = 63;
  std::vector<std::string_view> all;
  for (auto at = text.begin(); at != text.end();) {
    const auto begin = std::find_if(at, text.end(), is_in_word);
    at = std::find_if_not(begin, text.end(), is_in_word);
    if (begin != at) all.push_back(std::string_view{begin, at}.substr(0, kNameMax));
  }
  return all;
}

bool has_one_of(const std::vector<std::string_view>& words, std::string_view list) {
  return std::ranges::find_first_of(words, split(list, '|')) != words.end();
}

bool is_cut(const pg::Statement& statement) { return statement.text.size() >= pg::kTextKeptMax; }

}  // namespace

std::optional<UserCode> UserCode::read(Upstream& session) {
  const auto ask_scripts = [&](std::string_view sql) {
    return session.ask(std::format("{}{}", kWithScripts, sql));
  };
  const auto ask_sources = [&](std::string_view pattern) {
    return ask_scripts(std::format("SELECT 1 FROM scripts WHERE prosrc ~* '{}' LIMIT 1", pattern));
  };
  const auto in_any_statement = session.ask(kInAnyStatement);
  const auto in_writes = session.ask(kInWrites);
  const auto operators = ask_scripts(kOperators);
  const auto unnamed = ask_scripts(kUnnamedCode);
  const auto definers = ask_sources(std::format("(create|alter)[[:space:]].*({})", kWordsOfCode));
  const auto readers = ask_sources("current_query");
  if (!in_any_statement || !in_writes || !operators || !unnamed || !definers || !readers)
    return std::nullopt;
  UserCode code;
  code.operators_ = *operators;
  code.may_run_unnamed_ = !unnamed->empty();
  code.may_define_more_ = !definers->empty();
  code.reads_query_text_ = !readers->empty();
  code.add_names(*in_any_statement, code.in_any_statement_);
  code.add_names(*in_writes, code.in_writes_);
  return code;
}

/// The first word of a name stands for it.
void UserCode::add_names(const std::vector<std::string>& names, Words& words) {
  for (const auto& name : names) {
    const auto text = lower(name);
    const auto parts = words_of(text);
    if (parts.empty())
      may_run_unnamed_ = true;
    else
      words.emplace(parts.front());
  }
}

bool UserCode::may_run_in(const pg::Statement& statement) const {
  if (may_run_unnamed_ || is_cut(statement)) return true;
  // These run a query that another statement has spelled out.
  for (const char* const verb : {"EXECUTE", "FETCH", "MOVE"}) {
    if (statement.label.starts_with(verb)) return true;
  }
  const auto text = lower(statement.text);
  const auto is_in_text = [&](const std::string& part) { return text.contains(part); };
  // U&"…" spells a name with escapes.
  if (text.contains("u&\"") || std::ranges::any_of(operators_, is_in_text)) return true;
  const bool writes = statement.writes == pg::Statement::Writes::by_tag;
  return std::ranges::any_of(words_of(text), [&](std::string_view word) {
    return in_any_statement_.contains(word) || (writes && in_writes_.contains(word));
  });
}

bool may_define_code(const pg::Statement& statement) {
  const bool is_script = statement.label == "DO";
  if (!statement.is_command && !is_script) return false;
  if (is_cut(statement)) return true;
  const auto text = lower(statement.text);
  const auto words = words_of(text);
  if (is_script && has_one_of(words, "execute")) return true;
  return has_one_of(words, "create|alter") && has_one_of(words, kWordsOfCode);
}

bool names_query_text(const pg::Statement& statement) {
  const auto text = lower(statement.text);
  return text.contains("current_query") || text.contains("pg_stat_activity");
}

}  // namespace faultline::cli::proxy
