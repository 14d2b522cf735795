#include <algorithm>
#include <charconv>

#include "simulator/sql/failure.hpp"
#include "simulator/sql/grammar.hpp"

namespace faultline::sim::sql {
namespace {

// "[+region=eu, +zone=a]": the tiers that every replica needs. "{+region=eu: 2, +region=us: 1}":
// those that so many need, returned as "region=eu:2". Other constraints of a real server are not
// supported.
std::vector<std::string> required_tiers(const std::string& text) {
  const auto bad = [&text] {
    return failure("22023", "constraints \"" + text +
                                "\": the simulated server takes a list of required tiers, as "
                                "[+region=eu, +zone=a], or a count for each, as "
                                "{+region=eu: 2, +region=us: 1}");
  };
  std::vector<std::string> tiers;
  const bool is_counted = text.starts_with('{') && text.ends_with('}');
  if (!is_counted && !(text.starts_with('[') && text.ends_with(']'))) throw bad();
  std::string rest = text.substr(1, text.size() - 2);
  while (!rest.empty()) {
    const auto comma = rest.find(',');
    std::string tier = rest.substr(0, comma);
    rest = comma == std::string::npos ? "" : rest.substr(comma + 1);
    std::erase_if(tier, [](char one) { return one == ' ' || one == '"'; });
    const auto colon = tier.find(':');
    const bool has_count = colon + 2 == tier.size() && tier.back() >= '1' && tier.back() <= '9';
    if (is_counted != (colon != std::string::npos) || (is_counted && !has_count)) throw bad();
    if (!tier.starts_with('+') || tier.find('=') == std::string::npos) throw bad();
    tiers.push_back(tier.substr(1));
  }
  return tiers;
}

}  // namespace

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
  if (take_word("begin")) return Transaction::begin;
  if (take_word("commit")) return Transaction::commit;
  if (take_word("rollback")) return Transaction::rollback;
  fail();
}

Statement Grammar::set() {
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
  return made;
}

Delete Grammar::erase() {
  Delete made;
  made.from.path = dotted_name();
  if (take_word("where")) made.where = expression();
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

Statement Grammar::alter() {
  ZoneChange change;
  if (take_word("range")) {
    change.range = identifier();
  } else {
    need_word("table");
    change.table = dotted_name();
    if (take_words({"split", "at", "values"})) return SplitTable{change.table, value_rows()};
    if (take_words({"scatter", "from"})) {
      const auto from = value_rows().front();
      need_word("to");
      return ScatterTable{change.table, {from, value_rows().front()}};
    }
    if (take_word("scatter")) return ScatterTable{change.table};
  }
  if (!take_words({"configure", "zone", "using"})) throw unsupported("this ALTER");
  do {
    zone_setting(change);
  } while (take_symbol(","));
  return change;
}

void Grammar::zone_setting(ZoneChange& made) {
  const std::string name = setting_name();
  need_symbol("=");
  if (sees_word("copy")) fail();
  const std::string value = setting_value();
  if (name == "num_replicas") {
    std::int64_t count = 0;
    const char* end = value.data() + value.size();
    const auto [stop, problem] = std::from_chars(value.data(), end, count);
    if (problem != std::errc{} || stop != end || count < 1) {
      throw failure("22023", "num_replicas must be a number of 1 or more");
    }
    made.replicas = count;
  } else if (name == "constraints") {
    made.constraints = required_tiers(value);
  } else {
    throw unsupported("CONFIGURE ZONE USING " + name);
  }
}

}  // namespace faultline::sim::sql
