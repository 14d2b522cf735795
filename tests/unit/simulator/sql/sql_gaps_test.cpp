// What the simulator says to SQL that it lacks, and the SQL that psql needs.
#include <fstream>
#include <string>

#include "tests/unit/simulator/sql/sql_fixture.hpp"

namespace faultline::sim::sql {
namespace {

TEST_F(SqlTest, ValidSqlIsAnsweredOrCalledUnimplemented) {
  std::ifstream file(FAULTLINE_SOURCE_DIR "/tests/unit/simulator/sql/valid_statements.sql");
  ASSERT_TRUE(file);
  for (std::string line; std::getline(file, line);) {
    const auto error = error_of(line);
    if (error.sqlstate == "00000") continue;
    EXPECT_EQ(error.sqlstate, "0A000") << line << ": " << error.message;
    EXPECT_NE(error.message.find("simulated"), std::string::npos) << line;
  }
}

TEST_F(SqlTest, TheErrorNamesWhatIsLacking) {
  const auto lacking = [&](const char* text) {
    const auto message = error_of(text).message;
    return message.substr(0, message.find(" (this"));
  };
  EXPECT_EQ(lacking("SHOW COLUMNS FROM kv"), "unimplemented: this SHOW COLUMNS statement");
  EXPECT_EQ(lacking("SELECT 1; CREATE INDEX ON kv (v);"), "unimplemented: CREATE INDEX");
  EXPECT_EQ(lacking("SELECT 1e5"), "unimplemented: this SELECT, at or near \"1e5\"");
  EXPECT_EQ(lacking("SELECT 1::pg_catalog.regtype"), "unimplemented: this query of pg_catalog");
}

TEST_F(SqlTest, WhatNoServerCouldParseIsASyntaxError) {
  for (const char* text : {"SELECT 1; selec 1", "SELECT (1", "SELECT k, FROM kv", "SELECT * FROM;",
                           "SELECT /* 1", "SELECT $$a", "SELECT e'a\\", "SELECT `k`", "1"}) {
    EXPECT_EQ(error_of(text).sqlstate, "42601") << text;
  }
}

TEST_F(SqlTest, AnUnknownNameIsSaidToBePerhapsMissingFromTheSimulator) {
  for (const char* text :
       {"SELECT soundex('a')", "SELECT 'a'::box2d", "SET reorder_joins_limit = 1",
        "SHOW CLUSTER SETTING kv.rangefeed.enabled"}) {
    const auto error = error_of(text);
    EXPECT_NE((error.message + error.hint).find("subset of SQL"), std::string::npos) << text;
  }
}

TEST_F(SqlTest, CommentsEscapesAndRegularExpressions) {
  EXPECT_EQ(ask("/* a /* b */ ' */ SELECT E'a\\n\\'', $x$it's$x$"), "a\n'|it's");
  EXPECT_EQ(
      ask("SELECT v OPERATOR(pg_catalog.~) '^(o.*)$' COLLATE pg_catalog.default, v !~ 'n' FROM kv"),
      "t|f;NULL|NULL");
  EXPECT_EQ(error_of("SELECT 'a' ~ '('").sqlstate, "2201B");
  EXPECT_EQ(error_of("SELECT 'a' ~ 'a{9999}{9999}'").sqlstate, "0A000");
}

}  // namespace
}  // namespace faultline::sim::sql
