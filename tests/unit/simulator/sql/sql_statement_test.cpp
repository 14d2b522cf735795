#include "tests/unit/simulator/sql/sql_fixture.hpp"

namespace faultline::sim::sql {
namespace {

TEST_F(SqlTest, WritesAnswerWithTheirTags) {
  EXPECT_EQ(ask("UPSERT INTO app.kv VALUES (1, 'a')"), "INSERT 0 1");
  EXPECT_EQ(ask("INSERT INTO kv (v, k) VALUES ('x', 7), ('y', 8)"), "INSERT 0 2");
  EXPECT_EQ(ask("SELECT * FROM kv ORDER BY k"), "1|a;2|NULL;7|x;8|y");
  EXPECT_EQ(ask("DELETE FROM kv WHERE k = 7"), "DELETE 1");
  EXPECT_EQ(ask("DELETE FROM kv WHERE k = 7"), "DELETE 0");
  EXPECT_EQ(ask("DELETE FROM kv"), "DELETE 3");
}

TEST_F(SqlTest, AReadOnlyDefaultHoldsUnlessATransactionLiftsIt) {
  EXPECT_EQ(ask("BEGIN READ ONLY; DELETE FROM kv").substr(0, 11), "ERROR 25006");
  EXPECT_EQ(ask("ROLLBACK; SET default_transaction_read_only = on"), "SET");
  EXPECT_EQ(ask("DELETE FROM kv").substr(0, 11), "ERROR 25006");
  EXPECT_EQ(ask("BEGIN; DELETE FROM kv").substr(0, 11), "ERROR 25006");
  EXPECT_EQ(ask("ROLLBACK; BEGIN READ WRITE; DELETE FROM kv"), "DELETE 2");
}

TEST_F(SqlTest, RowsThatDoNotFitAreRefused) {
  EXPECT_EQ(ask("INSERT INTO kv VALUES (1, 'a')").substr(0, 11), "ERROR 23505");
  EXPECT_EQ(ask("INSERT INTO kv VALUES (NULL, 'a')").substr(0, 11), "ERROR 23502");
  EXPECT_EQ(ask("INSERT INTO kv VALUES (1, 'a', 3)").substr(0, 11), "ERROR 42601");
  EXPECT_EQ(ask("INSERT INTO kv VALUES ('x', 'a')").substr(0, 11), "ERROR 22P02");
  EXPECT_EQ(ask("INSERT INTO kv (nosuch) VALUES (1)").substr(0, 11), "ERROR 42703");
}

TEST_F(SqlTest, DatabasesAndTablesAreCreated) {
  EXPECT_EQ(ask("CREATE DATABASE IF NOT EXISTS fresh"), "CREATE DATABASE");
  EXPECT_EQ(ask("CREATE TABLE IF NOT EXISTS fresh.t (a INT8 NOT NULL, b STRING, PRIMARY KEY (a))"),
            "CREATE TABLE");
  EXPECT_EQ(ask("INSERT INTO fresh.t (a) VALUES (5)"), "INSERT 0 1");
  EXPECT_EQ(ask("SELECT a, b FROM fresh.t"), "5|NULL");
  EXPECT_EQ(ask("CREATE TABLE app.kv (a INT PRIMARY KEY)"),
            "ERROR 42P07: relation \"app.public.kv\" already exists");
  EXPECT_EQ(ask("CREATE TABLE nosuchdb.t (a INT)"),
            "ERROR 3D000: database \"nosuchdb\" does not exist");
}

TEST_F(SqlTest, Show) {
  EXPECT_EQ(ask("SHOW DATABASES"), "app;system");
  EXPECT_EQ(outcome.tag, "SHOW DATABASES 2");
  EXPECT_EQ(ask("SHOW TABLES"), "public|kv");
  EXPECT_EQ(ask("SHOW CLUSTER SETTING version"), "21.2-62");
  EXPECT_EQ(ask("SET CLUSTER SETTING kv.x.y = '1m15s'"), "SET CLUSTER SETTING");
  EXPECT_EQ(ask("SHOW CLUSTER SETTING kv.x.y"), "1m15s");
  EXPECT_EQ(ask("SHOW CLUSTER SETTING no.such").substr(0, 11), "ERROR XXUUU");
  EXPECT_EQ(ask("SELECT range_id, lease_holder FROM [SHOW RANGES FROM TABLE app.kv] LIMIT 5"),
            "44|2");
  EXPECT_EQ(ask("SHOW RANGES FROM TABLE app.nosuch"),
            "ERROR 42P01: relation \"app.nosuch\" does not exist");
  EXPECT_EQ(ask("SELECT range_id, start_key FROM [SHOW CLUSTER RANGES]"),
            "ERROR 42601: at or near \"ranges\": syntax error");
}

TEST_F(SqlTest, SessionVariables) {
  EXPECT_EQ(ask("SET statement_timeout = '2s'; SHOW statement_timeout"), "2000");
  EXPECT_EQ(ask("SET statement_timeout TO 1500; SHOW statement_timeout"), "1500");
  EXPECT_EQ(ask("SET statement_timeout='bad'"),
            "ERROR 22007: invalid value for parameter \"statement_timeout\": \"bad\": could not "
            "parse \"bad\" as type interval: interval: missing number at position 0: \"bad\"");
  EXPECT_EQ(ask("set nosuch=1"), "ERROR 42704: unrecognized configuration parameter \"nosuch\"");
  EXPECT_EQ(ask("SET server_version = '9'").substr(0, 11), "ERROR 55P02");
  EXPECT_EQ(ask("SET database = nosuchdb"), "ERROR 3D000: database \"nosuchdb\" does not exist");
  EXPECT_EQ(ask("SET database = system; SHOW database"), "system");
}

TEST_F(SqlTest, AFailedTransactionIgnoresStatementsUntilItEnds) {
  EXPECT_EQ(ask("BEGIN"), "BEGIN");
  EXPECT_EQ(session.status(), TransactionStatus::open);
  EXPECT_EQ(ask("SELECT nosuch").substr(0, 11), "ERROR 42703");
  EXPECT_EQ(session.status(), TransactionStatus::failed);
  EXPECT_EQ(ask("SELECT 1").substr(0, 11), "ERROR 25P02");
  EXPECT_EQ(ask("COMMIT"), "ROLLBACK");
  EXPECT_EQ(session.status(), TransactionStatus::idle);
  EXPECT_EQ(ask("COMMIT"), "ERROR 25P01: there is no transaction in progress");
}

constexpr const char* kAccounts =
    "CREATE TABLE a (id INT PRIMARY KEY, balance INT); INSERT INTO a VALUES (1, 100), (2, 100)";

TEST_F(SqlTest, UpdatesCalculate) {
  (void)ask(kAccounts);
  EXPECT_EQ(ask("UPDATE a SET balance = balance + CASE id WHEN 1 THEN -5 ELSE 5 END"), "UPDATE 2");
  EXPECT_EQ(ask("UPDATE a SET balance = balance - 2 * 3 WHERE id = 7 % 5"), "UPDATE 1");
  EXPECT_EQ(ask("SELECT balance FROM a ORDER BY id"), "95;99");
  EXPECT_EQ(ask("UPDATE a SET id = 2 WHERE id = 1").substr(0, 11), "ERROR 23505");
  EXPECT_EQ(ask("SELECT 1.50 - 2, 0.1 * 0.2, 9.5 < 10.0"), "-0.50|0.02|t");
  EXPECT_EQ(ask("SELECT 9223372036854775807 + 1"), "ERROR 22003: integer out of range");
  EXPECT_EQ(ask("SELECT sum(balance::DECIMAL + 0.25) FROM a"), "194.50");
}

TEST_F(SqlTest, ATransactionWritesAllOrNothing) {
  (void)ask(kAccounts);
  EXPECT_EQ(ask("BEGIN; UPDATE a SET balance = 0 WHERE id = 1; SELECT sum(balance) FROM a"), "100");
  EXPECT_EQ(ask("ROLLBACK; SELECT sum(balance) FROM a"), "200");
  EXPECT_EQ(ask("UPDATE a SET balance = 0; SELECT nosuch").substr(0, 11), "ERROR 42703");
  EXPECT_EQ(ask("SELECT sum(balance) FROM a"), "200");
  (void)ask("BEGIN; UPDATE a SET balance = 1; INSERT INTO a VALUES (3, 5); COMMIT");
  (void)ask("UPDATE a SET balance = 2 WHERE id = 1; DELETE FROM a WHERE id = 2");
  EXPECT_EQ(ask("SELECT balance FROM a ORDER BY id"), "2;5");
}

TEST_F(SqlTest, OfTwoTransactionsOnOneRowTheSecondMustStartAgain) {
  (void)ask(kAccounts);
  (void)ask("BEGIN; UPDATE a SET balance = balance - 1");
  Session other(catalog, SessionOptions{"root", "app", nullptr});
  (void)execute_first(other, "UPDATE a SET balance = balance + 10 WHERE id = 2");
  EXPECT_EQ(ask("COMMIT").substr(0, 11), "ERROR 40001");
  EXPECT_EQ(session.status(), TransactionStatus::idle);
  EXPECT_EQ(ask("SELECT balance FROM a ORDER BY id"), "100;110");
}

TEST_F(SqlTest, AHangingTableEndsAtTheStatementTimeout) {
  catalog.table("app", "public", "kv").hangs = true;
  EXPECT_EQ(ask("SET statement_timeout = '20ms'; SELECT * FROM kv"),
            "ERROR 57014: query execution canceled due to statement timeout");
  EXPECT_EQ(ask("SELECT nocol FROM kv").substr(0, 11), "ERROR 42703") << "found before reading";
  EXPECT_EQ(ask("SELECT pg_sleep(5)"),
            "ERROR 57014: query execution canceled due to statement timeout");
}

TEST_F(SqlTest, ACancelledStatementSaysSo) {
  const std::atomic<bool> cancelled{true};
  Session other(catalog, SessionOptions{"root", "app", &cancelled});
  const auto result = execute_first(other, "SELECT pg_sleep(5)");
  ASSERT_TRUE(std::holds_alternative<SqlError>(result));
  EXPECT_EQ(std::get<SqlError>(result).message, "query execution canceled");
}

TEST_F(SqlTest, SeveralStatementsAndComments) {
  EXPECT_EQ(ask(";; SELECT 1;; SELECT 2;"), "2");
  EXPECT_EQ(ask("-- a comment\nSELECT 3 -- the end"), "3");
  EXPECT_TRUE(std::get<std::vector<Statement>>(session.parse(" -- nothing")).empty());
  EXPECT_EQ(ask("SELECT 1 SELECT 2").substr(0, 11), "ERROR 42601");
}

}  // namespace
}  // namespace faultline::sim::sql
