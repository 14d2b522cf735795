#include "cli/workload/check_attempts.hpp"

#include <gtest/gtest.h>

#include "tests/unit/exporter/sql/scripted_postgres.hpp"

namespace faultline::cli::workload {
namespace {

/// A check without `equals` whose answer has one column of this type, and no row.
Attempt attempt_without_rows(char type_oid) {
  using test::ScriptedPostgres;
  auto columns = test::FakePostgres::row_description();
  columns.at(columns.size() - 9) = type_oid;  // Its size, modifier and format follow.
  const auto message = test::FakePostgres::message;
  const auto answer = [&](const std::string& description) {
    const auto bound = message('1', "") + message('2', "");
    return bound + description + ScriptedPostgres::complete() + message('Z', "T");
  };
  // The first answer is for BEGIN READ ONLY.
  const ScriptedPostgres server{{answer(message('n', "")), answer(columns)}};
  Check check;
  check.sql = "SELECT balance >= 0 FROM accounts";
  net::AddressBook book;
  const poll::Wakeup cancel;
  const SqlAccess access{.given = {server.address()}};
  return SqlCheck{check, access, book, cancel}.attempt(milliseconds{60'000});
}

TEST(SqlCheck, ABooleanCheckWithoutARowDoesNotPass) {
  constexpr char kBoolean = 16;
  const auto attempt = attempt_without_rows(kBoolean);
  EXPECT_EQ(attempt.end, Attempt::End::wrong);
  EXPECT_EQ(attempt.sentence, "returned 0 rows, not true");
}

TEST(SqlCheck, AnyOtherStatementOnlyHasToSucceed) {
  constexpr char kInteger = 20;
  EXPECT_EQ(attempt_without_rows(kInteger).end, Attempt::End::passed);
}

}  // namespace
}  // namespace faultline::cli::workload
