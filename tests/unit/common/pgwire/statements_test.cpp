#include "common/pgwire/statements.hpp"

#include <gtest/gtest.h>

namespace faultline::pg {
namespace {

Statement only(std::string_view sql) {
  const auto all = read_statements(sql, 0);
  EXPECT_EQ(all.size(), 1U) << sql;
  return all.at(0);
}

TEST(Statements, ASemicolonInQuotesOrCommentsEndsNothing) {
  for (const char* sql :
       {"SELECT ';', \";\", 'a'';'", R"(SELECT E'\';', '\')", "SELECT $1, $a$;$$;$a$, b$c$;;",
        "; /* ; /* ; */ ; */ SELECT 1 -- ; x\n; -- x", "SELECT '; never closed"})
    EXPECT_EQ(only(sql).label, "SELECT");
  EXPECT_EQ(only("CREATE FUNCTION f() BEGIN ATOMIC SELECT CASE 1 END; SELECT 2; END").label,
            "CREATE");
  EXPECT_EQ(read_statements("BEGIN;END; SELECT 1", 0).at(1).end, 10U);
}

TEST(Statements, ALabelHasTheVerbAndTheTableAndNoValue) {
  EXPECT_EQ(only(R"(/* app */ insert into "Shop" . orders(id) values ('secret'))").label,
            "INSERT Shop.orders");
  EXPECT_EQ(only("DELETE FROM ONLY t WHERE a = 1").label, "DELETE t");
  EXPECT_EQ(only("WITH x AS (UPDATE t SET a = 1) SELECT 1").label, "UPDATE t");
  EXPECT_EQ(only("COPY E'secret'").label, "COPY");
  EXPECT_EQ(only("'secret'").label, "");
}

TEST(Statements, AWriteInsideAQueryIsFound) {
  using enum Statement::Writes;
  EXPECT_EQ(only("SELECT * FROM [UPSERT INTO t VALUES (1) RETURNING a]").writes, always);
  EXPECT_EQ(only("WITH x AS (SELECT 1) DELETE FROM t").writes, by_tag);
  EXPECT_EQ(only("SELECT pay(1)").writes, maybe);
  EXPECT_EQ(only("SELECT '(INSERT' FROM t FOR UPDATE").writes, never);
}

TEST(Statements, OnlyTheRetrySavepointCommits) {
  EXPECT_TRUE(only("release cockroach_restart").is_commit());
  EXPECT_FALSE(only("RELEASE SAVEPOINT s1").ends_transaction());
  EXPECT_FALSE(only("ROLLBACK WORK TO SAVEPOINT cockroach_restart").ends_transaction());
  EXPECT_TRUE(only("END TRANSACTION AND CHAIN").keeps_block);
  EXPECT_FALSE(only("COMMIT AND NO CHAIN").keeps_block);
}

}  // namespace
}  // namespace faultline::pg
