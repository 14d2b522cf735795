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

TEST(Statements, AColumnMayBeCalledCaseAndACommentMayEndWithACarriageReturn) {
  EXPECT_EQ(read_statements("SELECT t.case FROM t; COMMIT", 0).size(), 2U);
  EXPECT_EQ(read_statements("SELECT 1 -- one\r; COMMIT", 0).size(), 2U);
}

TEST(Statements, ALabelHasTheVerbAndTheTableAndNoValue) {
  EXPECT_EQ(only(R"(/* app */ insert into "Shop" . orders(id) values ('secret'))").label,
            "INSERT Shop.orders");
  EXPECT_EQ(only("DELETE FROM ONLY t WHERE a = 1").label, "DELETE t");
  EXPECT_EQ(only("WITH x AS (UPDATE t SET a = 1) SELECT 1").label, "UPDATE t");
  EXPECT_EQ(only("SELECT a FROM t WHERE a IN (shop.\"Sum\"(1))").label, "SELECT Sum");
  EXPECT_EQ(only("SELECT a FROM shop.paid, t").label, "SELECT paid");
  EXPECT_EQ(only("COPY E'secret'").label, "COPY");
  EXPECT_EQ(only("'secret'").label, "");
}

TEST(Statements, AWriteInsideAQueryIsFound) {
  using enum Statement::Writes;
  EXPECT_EQ(only("SELECT * FROM [UPSERT INTO t VALUES (1) RETURNING a]").writes, always);
  EXPECT_EQ(only("WITH x AS (SELECT 1) DELETE FROM t").writes, by_tag);
  EXPECT_EQ(only("EXPLAIN ANALYZE EXECUTE p").writes, maybe);
  EXPECT_EQ(only("SELECT '(INSERT' FROM t FOR UPDATE").writes, never);
}

TEST(Statements, TheServerSaysWhetherAQueryWrites) {
  for (const char* sql : {"SELECT log('paid')", "TABLE v", "COPY (SELECT 1) TO STDOUT",
                          "FETCH 1 FROM c", "SELECT * FROM t FOR NO KEY UPDATE"}) {
    EXPECT_TRUE(only(sql).runs_code) << sql;
    EXPECT_FALSE(only(sql).may_write()) << sql;
  }
}

TEST(Statements, WhatNoCountOfRowsShowsMayWrite) {
  for (const char* sql : {"SELECT nextval('s')", "SELECT pg_notify('a', 'b')", "TRUNCATE t"}) {
    EXPECT_FALSE(only(sql).runs_code) << sql;
    EXPECT_TRUE(only(sql).may_write()) << sql;
  }
}

TEST(Statements, ACursorWithHoldIsToldFromOthers) {
  EXPECT_TRUE(only("DECLARE c CURSOR WITH HOLD FOR TABLE v").is_held);
  EXPECT_FALSE(only("DECLARE c CURSOR WITHOUT HOLD FOR TABLE v").is_held);
}

TEST(Statements, AQueryOfThePastNeverWrites) {
  for (const char* sql : {"SELECT * FROM t AS OF SYSTEM TIME with_max_staleness('10s')",
                          "SELECT st_area(a) FROM t as of system time '-1s' WHERE f(a)"})
    EXPECT_EQ(only(sql).writes, Statement::Writes::never) << sql;
  EXPECT_TRUE(only("CREATE TABLE u AS SELECT * FROM t AS OF SYSTEM TIME '-1s'").is_command);
}

TEST(Statements, TheShapeIgnoresValuesAndHowTheyAreWritten) {
  const auto one = only("INSERT INTO t VALUES (1, 'a')");
  for (const char* sql : {"insert /* 7 */ into t values (-2.5, NULL), ($1, '3'::date);",
                          "INSERT INTO t VALUES (2, ARRAY['b', 'c'])"}) {
    EXPECT_EQ(only(sql).shape, one.shape) << sql;
    EXPECT_NE(only(sql).values, one.values) << sql;
  }
  EXPECT_NE(only("INSERT INTO t VALUES (1, 'a') ON CONFLICT DO NOTHING").shape, one.shape);
  EXPECT_NE(only("UPDATE t SET a = a - 1").shape, only("UPDATE t SET a = a + 1").shape);
  const auto block = only("DO $$ BEGIN PERFORM pay(1); END $$").shape;
  EXPECT_EQ(only("DO $x$ BEGIN PERFORM pay(2); END $x$").shape, block);
  EXPECT_NE(only("DO $$ BEGIN PERFORM book(1); END $$").shape, block);
}

TEST(Statements, TheShapeIgnoresGeneratedNamesAndNoOthers) {
  const GeneratedNames generated{"test_*,!test_log"};
  const auto shape = [&](const std::string& table) {
    return read_statements("DELETE FROM " + table, 0, &generated).at(0).shape;
  };
  EXPECT_EQ(shape("test_x.t"), shape("Test_y.t"));
  EXPECT_NE(shape("test_x"), shape("test_log"));
  EXPECT_EQ(shape("run_1798889061"), shape("run_1798889062"));
  EXPECT_NE(shape("t1"), shape("t2"));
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
