#include "simulator/pgwire/prepared.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "simulator/pgwire/binary.hpp"
#include "simulator/sql/types.hpp"

namespace faultline::sim::pgwire {
namespace {

void check_whole(const PayloadReader& reader) {
  if (!reader.ok()) throw sql::failure("08P01", "insufficient data in the message");
}

/// Reads format codes. No code means text, and a single code is for all values.
Formats read_formats(PayloadReader& reader) {
  Formats formats(reader.integer(2));
  std::generate(formats.begin(), formats.end(), [&] { return reader.integer(2) != 0; });
  return formats;
}

Formats for_each_of(std::size_t count, Formats formats) {
  if (formats.size() <= 1) formats.resize(count, !formats.empty() && formats.front());
  if (formats.size() == count) return formats;
  throw sql::failure("08P01", "wrong number of format codes specified: " +
                                  std::to_string(formats.size()) + " for " + std::to_string(count));
}

bool begins_with_commit(const std::string& text) {
  try {
    const auto all = sql::parse(text);
    const auto* change = all.empty() ? nullptr : std::get_if<sql::Transaction>(&all.front());
    return change != nullptr && *change == sql::Transaction::commit;
  } catch (const sql::Failure&) {
    return false;
  }
}

}  // namespace

void PreparedStatements::admit(char type, std::string_view payload) {
  if (!suspended_) return;
  PayloadReader reader(payload);
  bool is_allowed = false;
  if (!awaited_.empty()) {
    is_allowed = type == awaited_.front();
    awaited_.erase(0, 1);
  } else if (type == 'S' || type == 'H' || type == 'E' || type == 'C') {
    const bool is_of_portal = type == 'E' || (type == 'C' && reader.bytes(1) == "P");
    if (type == 'S' || type == 'H' || (is_of_portal && reader.text() == *suspended_)) return;
  } else if (type == 'Q' || type == 'P') {
    if (type == 'P') (void)reader.text();
    is_allowed = begins_with_commit(reader.text());
    awaited_ = type == 'P' ? "BE" : "";
  }
  if (is_allowed && awaited_.empty()) suspended_.reset();
  if (is_allowed) return;
  close_portals();
  throw sql::failure("0A000",
                     "unimplemented: multiple active portals is in preview, please set session "
                     "variable multiple_active_portals_enabled to true to enable them");
}

void PreparedStatements::answer(char type, std::string_view payload) {
  PayloadReader reader(payload);
  switch (type) {
    case 'P': return parse(reader);
    case 'B': return bind(reader);
    case 'D': return describe(reader);
    case 'E': return execute(reader);
    default: return close(reader);
  }
}

void PreparedStatements::parse(PayloadReader& reader) {
  const std::string name = reader.text();
  const std::string text = reader.text();
  Prepared made;
  made.oids.resize(reader.integer(2));
  sql::Parameters parameters;
  for (auto& oid : made.oids) {
    oid = static_cast<std::uint32_t>(reader.integer(4));
    parameters.types.push_back(parameter_type(oid));
  }
  check_whole(reader);
  if (name.empty()) forget_unnamed();
  if (statements_.contains(name))
    throw sql::failure("42P05", "prepared statement \"" + name + "\" already exists");
  auto all = sql::parse(text);
  if (all.size() > 1) {
    throw sql::failure("42P14", "prepared statement had " + std::to_string(all.size()) +
                                    " statements, expected 1");
  }
  if (!all.empty()) made.shape = session_.describe(made.statement.emplace(all[0]), parameters);
  made.oids.resize(parameters.types.size());
  for (std::size_t at = 0; at < made.oids.size(); ++at) {
    if (parameters.types[at] == sql::Type::unknown) {
      throw sql::failure("42P18",
                         "could not determine data type of placeholder $" + std::to_string(at + 1));
    }
    if (parameter_type(made.oids[at]) == sql::Type::unknown)
      made.oids[at] = sql::wire_type(parameters.types[at]).oid;
  }
  statements_[name] = std::make_shared<const Prepared>(std::move(made));
  out_.empty('1');
}

void PreparedStatements::bind(PayloadReader& reader) {
  constexpr std::uint64_t kNull = 0xFFFFFFFF;
  const std::string name = reader.text();
  if (!name.empty() && portals_.contains(name))
    throw sql::failure("42P03", "portal \"" + name + "\" already exists");
  Portal made{statement_named(reader.text())};
  if (made.prepared->statement) session_.check_usable(*made.prepared->statement);
  const auto& oids = made.prepared->oids;
  const auto is_binary = for_each_of(oids.size(), read_formats(reader));
  if (const auto count = reader.integer(2); count != oids.size()) {
    throw sql::failure("08P01", "expected " + std::to_string(oids.size()) + " arguments, got " +
                                    std::to_string(count));
  }
  for (std::size_t at = 0; at < oids.size(); ++at) {
    const auto size = reader.integer(4);
    const auto bytes = reader.bytes(size == kNull ? 0 : size);
    check_whole(reader);
    const auto decode = is_binary[at] ? from_binary : from_text_format;
    made.parameters.types.push_back(parameter_type(oids[at]));
    made.parameters.values.push_back(size == kNull ? sql::Null{} : decode(bytes, oids[at]));
  }
  made.formats = for_each_of(made.prepared->shape.fields.size(), read_formats(reader));
  check_whole(reader);
  portals_.insert_or_assign(name, std::move(made));
  out_.empty('2');
}

void PreparedStatements::describe(PayloadReader& reader) {
  const bool is_portal = reader.bytes(1) == "P";
  const std::string name = reader.text();
  check_whole(reader);
  const auto prepared = is_portal ? portal_named(name).prepared : statement_named(name);
  if (!is_portal) out_.parameter_description(prepared->oids);
  if (!prepared->shape.returns_rows) return out_.empty('n');
  out_.row_description(prepared->shape.fields, is_portal ? portal_named(name).formats : Formats{});
}

void PreparedStatements::execute(PayloadReader& reader) {
  const std::string name = reader.text();
  const std::size_t limit = reader.integer(4);
  check_whole(reader);
  Portal& portal = portal_named(name);
  const auto& statement = portal.prepared->statement;
  if (!statement) return out_.empty('I');
  session_.check_usable(*statement);
  if (!portal.outcome) portal.outcome = run_(*statement, portal.parameters);
  const sql::Outcome& outcome = *portal.outcome;
  if (outcome.fields.size() != portal.formats.size())
    throw sql::failure("0A000", "cached plan must not change result type");
  const auto left = outcome.rows.size() - portal.rows_sent;
  const auto count = limit == 0 ? left : std::min(limit, left);
  for (std::size_t at = 0; at < count; ++at)
    out_.data_row(outcome.rows[portal.rows_sent++], outcome.fields, portal.formats);
  suspended_.reset();
  // The server does not look ahead, so it suspends the portal even after its last row.
  if (limit != 0 && count == limit) {
    const bool may_pause = std::holds_alternative<sql::Select>(*statement) &&
                           session_.settings().get("multiple_active_portals_enabled") == "on";
    if (!may_pause) suspended_ = name;
    return out_.empty('s');
  }
  const auto verb = outcome.tag.substr(0, outcome.tag.rfind(' ') + 1);
  out_.command_complete(outcome.returns_rows ? verb + std::to_string(count) : outcome.tag);
  if (session_.status() == sql::TransactionStatus::idle &&
      std::holds_alternative<sql::Transaction>(*statement))
    close_portals();
}

void PreparedStatements::close(PayloadReader& reader) {
  const bool is_portal = reader.bytes(1) == "P";
  const std::string name = reader.text();
  check_whole(reader);
  is_portal ? portals_.erase(name) : statements_.erase(name);
  suspended_.reset();
  out_.empty('3');
}

void PreparedStatements::deallocate(const sql::Deallocate& order) {
  if (!order.name) return statements_.clear();
  (void)statement_named(*order.name);
  statements_.erase(*order.name);
}

void PreparedStatements::close_portals() {
  portals_.clear();
  suspended_.reset();
  awaited_.clear();
}

std::shared_ptr<const PreparedStatements::Prepared> PreparedStatements::statement_named(
    const std::string& name) const {
  if (statements_.contains(name)) return statements_.at(name);
  throw sql::failure("26000", "unknown prepared statement \"" + name + "\"");
}

PreparedStatements::Portal& PreparedStatements::portal_named(const std::string& name) {
  if (portals_.contains(name)) return portals_.at(name);
  throw sql::failure("34000", "unknown portal \"" + name + "\"");
}

}  // namespace faultline::sim::pgwire
