#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include <gtest/gtest.h>

#include "exporter/sql/session_pool.hpp"
#include "tests/unit/exporter/sql/sql_error.hpp"

namespace faultline::sources::probed {

/// Provides a clock that only the test moves.
struct HandClock final : Clock {
  [[nodiscard]] WallTime wall() const override { return from_ms(1'000'000'000) + passed + jump; }
  [[nodiscard]] SteadyTime steady() const override { return SteadyTime{} + passed; }
  milliseconds passed{1'000};
  milliseconds jump{0};  ///< Shifts only the wall clock.
};

/// Fakes a database with one table. A "door" is the address of a node through which it is reached.
struct ProbedDatabase {
  struct Session final : sql::AsyncSession {
    Session(ProbedDatabase& owner, std::string to) : database(owner), door(std::move(to)) {}
    void start(const std::string& text, Deadline until) override {
      statement = text;
      deadline = until;
      answer_at = database.clock.steady() + database.latency;
      if (!database.closed.contains(door)) ++database.open;
      database.open_most = std::max(database.open_most, database.open);
    }
    std::optional<Result<sql::Rows>> poll() override {
      if (database.closed.contains(door))
        return Error{ErrorCode::unavailable, "refused by " + door};
      if (database.hangs(statement) && database.clock.steady() < deadline) return std::nullopt;
      if (database.clock.steady() < answer_at) return std::nullopt;
      --database.open;
      if (database.hangs(statement)) return Error{ErrorCode::timeout, "no response from " + door};
      return database.answer(door, statement);
    }
    bool was_sent() const override { return !database.closed.contains(door); }
    Wait waits_for() const override { return {}; }
    ProbedDatabase& database;
    std::string door;
    std::string statement;
    Deadline deadline;
    SteadyTime answer_at;
  };

  bool hangs(const std::string& statement) const {
    const auto writer = statement.find("-b-1'");
    return writer != std::string::npos && dead_parts.contains(statement[writer - 1]);
  }

  Result<sql::Rows> answer(const std::string& door, const std::string& statement) {
    asked.push_back(door + " " + statement);
    const auto verb = statement.substr(0, statement.find(' '));
    if (const auto no = refuses.find(verb); no != refuses.end()) return no->second;
    if (const auto no = refuses.find(door + " " + verb); no != refuses.end()) return no->second;
    if (statement.starts_with("CREATE DATABASE")) {
      if (!may_create_database) return Error{ErrorCode::forbidden, "run ALTER USER x CREATEDB"};
      has_database = true;
    }
    const bool about_table = statement.find("ledger") != std::string::npos;
    if (about_table && !has_database) return test::sql_error("3D000: no database");
    if (statement.starts_with("CREATE TABLE")) exists = true;
    if (about_table && !exists) return test::sql_error("42P01: no such relation");
    if (verb == "UPSERT" && lands_late) {
      late.push_back(statement);
      return test::sql_error("40003: result is ambiguous");
    }
    if (verb == "UPSERT") return upsert(statement);
    if (verb != "SELECT" || statement.starts_with("SELECT 1")) return sql::Rows{};
    const auto part = statement[statement.find("-b-1'") - 1];
    sql::Rows found;
    const bool one = statement.find(" AND slot = ") != std::string::npos;
    for (const auto& [ring, slots] : old_copies.contains(door) ? old_copies.at(door) : rows) {
      if (ring.first != part) continue;
      for (const auto& [slot, seq] : slots) {
        const auto key = "= " + std::to_string(ring.second) + " AND slot = " + std::to_string(slot);
        if (one && !statement.ends_with(key)) continue;
        found.push_back({std::to_string(ring.second), std::to_string(slot), std::to_string(seq)});
      }
    }
    rows_read += std::ssize(found);
    return found;
  }

  Result<sql::Rows> upsert(const std::string& statement) {
    const auto values = statement.substr(statement.find("VALUES"));
    char part = 0;
    char comma = 0;
    long long node = 0;
    long long slot = 0;
    long long seq = 0;
    std::string rest_of_key;
    std::istringstream cells{values.substr(std::string_view{"VALUES ('"}.size())};
    cells >> part >> rest_of_key >> node >> comma >> slot >> comma >> seq;
    EXPECT_TRUE(cells && rest_of_key == "-b-1',") << values;
    if (!forgets) rows[{part, node}][slot] = seq;
    return sql::Rows{};
  }

  std::int64_t count(const std::string& what) const {
    return std::count_if(asked.begin(), asked.end(), [&](const std::string& statement) {
      return statement.find(what) != std::string::npos;
    });
  }

  sql::AsyncFactory factory() {
    return [this](const std::string& address) { return std::make_unique<Session>(*this, address); };
  }

  const HandClock& clock;
  std::map<std::string, Error> refuses = {};  ///< By verb, or "door verb".
  std::set<std::string> closed = {};          ///< Doors that accept no connections.
  std::set<char> dead_parts = {};             ///< Writer prefixes whose statements hang.
  milliseconds latency{0};
  bool may_create_database = true;
  bool has_database = false;
  bool exists = false;  ///< Whether the table exists.
  bool forgets = false;
  bool lands_late = false;             ///< If set, writes get an ambiguous result.
  std::vector<std::string> late = {};  ///< The writes that got an ambiguous result.
  using Table = std::map<std::pair<char, long long>, std::map<long long, long long>>;
  Table rows = {};
  std::map<std::string, Table> old_copies = {};  ///< Stale rows that these doors read from.
  std::vector<std::string> asked = {};
  std::int64_t rows_read = 0;
  std::size_t open = 0;
  std::size_t open_most = 0;
};

}  // namespace faultline::sources::probed
