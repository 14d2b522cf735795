#include "simulator/pgwire/message.hpp"

#include <utility>

#include "simulator/pgwire/binary.hpp"
#include "simulator/sql/datum.hpp"
#include "simulator/sql/types.hpp"

namespace faultline::sim::pgwire {

void append_integer(std::string& out, std::uint64_t value, int bytes) {
  for (int shift = (bytes - 1) * 8; shift >= 0; shift -= 8) {
    out.push_back(static_cast<char>((value >> static_cast<unsigned>(shift)) & 0xFFU));
  }
}

std::uint64_t read_integer(std::string_view raw) {
  std::uint64_t value = 0;
  for (const char c : raw) value = (value << 8U) | static_cast<unsigned char>(c);
  return value;
}

std::uint64_t PayloadReader::integer(std::size_t bytes) { return read_integer(this->bytes(bytes)); }

std::string PayloadReader::text() {
  const std::size_t end = rest_.find('\0');
  if (end == std::string_view::npos) {
    ok_ = false;
    return {};
  }
  std::string found(rest_.substr(0, end));
  rest_.remove_prefix(end + 1);
  return found;
}

std::string_view PayloadReader::bytes(std::size_t count) {
  if (!ok_ || count > rest_.size()) {
    ok_ = false;
    return {};
  }
  const std::string_view found = rest_.substr(0, count);
  rest_.remove_prefix(count);
  return found;
}

void MessageWriter::begin(char type) {
  out_ += type;
  start_ = out_.size();
  append_integer(out_, 0, 4);
}

void MessageWriter::end() {
  std::string length;
  append_integer(length, out_.size() - start_, 4);
  out_.replace(start_, 4, length);
}

void MessageWriter::empty(char type) {
  begin(type);
  end();
}

void MessageWriter::authentication(std::uint32_t code, std::string_view body) {
  begin('R');
  append_integer(out_, code, 4);
  out_.append(body);
  end();
}

void MessageWriter::parameter_status(std::string_view name, std::string_view value) {
  begin('S');
  out_.append(name).push_back('\0');
  out_.append(value).push_back('\0');
  end();
}

void MessageWriter::backend_key(std::uint32_t pid, std::uint32_t secret) {
  begin('K');
  append_integer(out_, pid, 4);
  append_integer(out_, secret, 4);
  end();
}

void MessageWriter::ready(char status) {
  begin('Z');
  out_ += status;
  end();
}

// The fields of the real server, in its order: V is never sent, S is always ERROR.
void MessageWriter::error(const sql::SqlError& error) {
  begin('E');
  const auto field = [&](char code, std::string_view value) {
    if (value.empty()) return;
    out_ += code;
    // A zero byte inside would end the field early.
    for (const char c : value) out_ += c == '\0' ? '?' : c;
    out_ += '\0';
  };
  field('S', "ERROR");
  field('C', error.sqlstate);
  field('D', error.detail);
  field('H', error.hint);
  field('n', error.constraint);
  field('F', error.file);
  field('L', error.line == 0 ? "" : std::to_string(error.line));
  field('R', error.routine);
  field('M', error.message);
  out_ += '\0';
  end();
}

void MessageWriter::command_complete(std::string_view tag) {
  begin('C');
  out_.append(tag).push_back('\0');
  end();
}

void MessageWriter::parameter_description(const std::vector<std::uint32_t>& oids) {
  begin('t');
  append_integer(out_, oids.size(), 2);
  for (const std::uint32_t oid : oids) append_integer(out_, oid, 4);
  end();
}

void MessageWriter::row_description(const sql::Fields& fields, const Formats& formats) {
  begin('T');
  append_integer(out_, fields.size(), 2);
  for (std::size_t at = 0; const sql::Field& field : fields) {
    const sql::WireType type = sql::wire_type(field.type);
    out_.append(field.name).push_back('\0');
    append_integer(out_, field.table_oid, 4);
    append_integer(out_, static_cast<std::uint16_t>(field.attribute), 2);
    append_integer(out_, type.oid, 4);
    append_integer(out_, static_cast<std::uint16_t>(type.length), 2);
    append_integer(out_, 0xFFFFFFFFU, 4);  // No type modifier.
    append_integer(out_, !formats.empty() && formats[at++] ? 1 : 0, 2);
  }
  end();
}

void MessageWriter::data_row(const sql::Row& row, const sql::Fields& fields,
                             const Formats& formats) {
  std::string cells;  // The message is begun only once no cell can throw any more.
  for (std::size_t at = 0; at < fields.size(); ++at) {
    if (sql::is_null(row[at])) {
      append_integer(cells, 0xFFFFFFFFU, 4);
      continue;
    }
    const auto encode = !formats.empty() && formats[at] ? to_binary : sql::to_text;
    const std::string cell = encode(row[at], fields[at].type);
    append_integer(cells, cell.size(), 4);
    cells += cell;
  }
  begin('D');
  append_integer(out_, fields.size(), 2);
  out_ += cells;
  end();
}

}  // namespace faultline::sim::pgwire
