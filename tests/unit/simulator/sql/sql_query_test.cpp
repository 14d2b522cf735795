#include "simulator/sql/types.hpp"
#include "tests/unit/simulator/sql/sql_fixture.hpp"

namespace faultline::sim::sql {
namespace {

using namespace std::string_literals;

TEST_F(SqlTest, SelectsFiltersOrdersAndLimits) {
  EXPECT_EQ(ask("SELECT node_id, is_live FROM crdb_internal.gossip_nodes ORDER BY 1 DESC"),
            "2|f;1|t");
  EXPECT_EQ(ask("SELECT k AS key FROM app.public.kv ORDER BY key DESC LIMIT 1"), "2");
  EXPECT_EQ(ask("SELECT v FROM kv ORDER BY v, k"), "NULL;one");
  EXPECT_EQ(ask("SELECT v FROM kv ORDER BY k DESC"), "NULL;one") << "a column that is not shown";
  EXPECT_EQ(outcome.fields.size(), 1U);
  EXPECT_EQ(ask("SELECT t.*, 9 FROM kv AS t WHERE t.k = 1"), "1|one|9");
  EXPECT_EQ(ask("SELECT 1 WHERE false"), "");
}

TEST_F(SqlTest, ConditionsHaveThreeValues) {
  EXPECT_EQ(ask("SELECT NULL AND false, NULL AND true, NULL OR true, NOT NULL"), "f|NULL|t|NULL");
  EXPECT_EQ(ask("SELECT 1 IN (2, NULL), 1 IN (1, NULL), 1 NOT IN (2, 3)"), "NULL|t|t");
  EXPECT_EQ(ask("SELECT NULL = 1, NULL IS NULL, 1 IS NOT NULL"), "NULL|t|t");
  EXPECT_EQ(ask("SELECT k FROM kv WHERE v = 'one' OR v IS NULL AND NOT k < 2"), "1;2");
  EXPECT_EQ(ask("SELECT 2 > 1.5, 'a' <> 'b', -1 <= 0"), "t|t|t");
}

TEST_F(SqlTest, LikeMatchesPatterns) {
  EXPECT_EQ(ask("SELECT 'node_join' LIKE 'node_%', 'abc' LIKE 'a_c', 'abc' NOT LIKE '%c'"),
            "t|t|f");
}

TEST_F(SqlTest, CastsConvertOrFail) {
  EXPECT_EQ(ask("SELECT '12'::INT, 'true'::BOOL, '1.50'::DECIMAL, 7::STRING"), "12|t|1.50|7");
  EXPECT_EQ(ask("SELECT '1970-01-02 00:00:01.5'::TIMESTAMP::DECIMAL"), "86401.500000");
  EXPECT_EQ(ask("SELECT 'x'::int"),
            "ERROR 22P02: could not parse \"x\" as type int: strconv.ParseInt: parsing \"x\": "
            "invalid syntax");
  EXPECT_EQ(ask("SELECT 'tomorrow'::TIMESTAMP").substr(0, 11), "ERROR 22007");
  EXPECT_EQ(ask("SELECT true::FLOAT").substr(0, 11), "ERROR 42846");
  EXPECT_EQ(ask("SELECT 'x'::nosuch"), "ERROR 42704: type \"nosuch\" does not exist");
}

TEST_F(SqlTest, TimestampsAreComparedWithTexts) {
  const std::string nodes = "SELECT node_id FROM crdb_internal.gossip_nodes WHERE started_at ";
  EXPECT_EQ(ask(nodes + "> '2026-11-23 09:26:42.173'"), "1;2");
  EXPECT_EQ(ask(nodes + "> '2026-11-23 09:26:42.174'"), "");
  EXPECT_EQ(ask(nodes + "< '2026-11-24'"), "1;2");
}

TEST_F(SqlTest, MembersOfJson) {
  EXPECT_EQ(ask("SELECT '{\"a\":{\"b\":7}}'::JSONB->'a'->>'b', '{\"a\":1}'::JSONB->>'b'"),
            "7|NULL");
  EXPECT_EQ(ask("SELECT '{bad'::JSONB").substr(0, 11), "ERROR 22P02");
  EXPECT_EQ(ask("SELECT metrics->>'ranges' FROM crdb_internal.kv_store_status"), "41");
}

TEST_F(SqlTest, FunctionsOfTheExporterAndTheTests) {
  EXPECT_EQ(ask("SELECT range_id, array_to_string(voting_replicas, ','), array_length(replicas, 1),"
                " array_position(replicas, 4) FROM crdb_internal.ranges_no_leases"),
            "1|1,3,2|3|NULL;2|1,2,4|3|3");
  EXPECT_EQ(ask("SELECT version(), crdb_internal.node_id()"),
            "CockroachDB CCL v22.1.0-test (simulated)|3");
  EXPECT_EQ(ask("SELECT nosuch(1)"), "ERROR 42883: unknown function: nosuch()");
  EXPECT_EQ(ask("SELECT pg_sleep('a', 1)").substr(0, 11), "ERROR 22P02");
  EXPECT_EQ(ask("SELECT array_length(1, 1)"),
            "ERROR 42883: unknown signature: array_length(int8, int8)");
}

TEST_F(SqlTest, GroupsAndAggregates) {
  EXPECT_EQ(ask("SELECT count(*), count(v), min(k), max(k), sum(k) FROM kv"), "2|1|1|2|3");
  EXPECT_EQ(ask("SELECT count(*), sum(k) FROM kv WHERE false"), "0|NULL");
  EXPECT_EQ(ask("SELECT ranges, count(*) FROM crdb_internal.gossip_nodes GROUP BY 1"), "65|2");
  EXPECT_EQ(ask("SELECT n.node_id, sum(ranges) FROM crdb_internal.gossip_nodes n "
                "GROUP BY node_id ORDER BY n.node_id DESC"),
            "2|65;1|65");
  EXPECT_EQ(ask("SELECT k, count(*) FROM kv").substr(0, 11), "ERROR 42803");
  EXPECT_EQ(ask("SELECT k FROM kv WHERE count(*) > 1").substr(0, 11), "ERROR 42883");
}

TEST_F(SqlTest, Joins) {
  EXPECT_EQ(ask("SELECT l.node_id, n.ranges FROM crdb_internal.gossip_liveness AS l LEFT JOIN "
                "crdb_internal.gossip_nodes AS n ON l.node_id = n.node_id ORDER BY l.node_id"),
            "1|65;2|65;3|NULL");
  EXPECT_EQ(ask("SELECT l.node_id FROM crdb_internal.gossip_liveness l JOIN "
                "crdb_internal.gossip_nodes n ON l.node_id = n.node_id"),
            "1;2");
  EXPECT_EQ(ask("SELECT count(*) FROM kv a, kv b, kv c"), "8");
  EXPECT_EQ(
      ask("SELECT node_id FROM crdb_internal.gossip_liveness l, crdb_internal.gossip_nodes n"),
      "ERROR 42702: column reference \"node_id\" is ambiguous");
}

TEST_F(SqlTest, ColumnsAreNamedAsTheServerNamesThem) {
  EXPECT_EQ(columns("SELECT 1, now(), now()::DECIMAL, 1::INT, 2 AS \"Mixed\", 3 AS Folded"),
            "?column?,now,now,int8,Mixed,folded");
  EXPECT_EQ(columns("SELECT k, count(*) FROM kv GROUP BY k"), "k,count");
}

TEST_F(SqlTest, ErrorsAsRecorded) {
  const SqlError syntax = error_of("selec 1");
  EXPECT_EQ(syntax.sqlstate, "42601");
  EXPECT_EQ(syntax.message, "at or near \"selec\": syntax error");
  EXPECT_EQ(syntax.detail, "source SQL:\nselec 1\n^");
  EXPECT_EQ(ask("select nocol from app.kv"), "ERROR 42703: column \"nocol\" does not exist");
  EXPECT_EQ(ask("select * from nosuch"), "ERROR 42P01: relation \"nosuch\" does not exist");
  EXPECT_EQ(ask("select * from crdb_internal.nosuch"),
            "ERROR 42P01: relation \"crdb_internal.nosuch\" does not exist");
  EXPECT_EQ(ask("select * from crdb_internal.gossip_nodes where node_id='a'"),
            "ERROR 22P02: could not parse \"a\" as type int: strconv.ParseInt: parsing \"a\": "
            "invalid syntax");
  EXPECT_EQ(ask("select 1 ="), "ERROR 42601: at or near \"EOF\": syntax error");
  EXPECT_EQ(ask("select 'unterminated").substr(0, 11), "ERROR 42601");
  EXPECT_EQ(ask("select k = true from kv").substr(0, 11), "ERROR 22023");
}

TEST_F(SqlTest, UnsupportedSqlIsNamed) {
  EXPECT_EQ(ask("SELECT k FROM kv UNION SELECT 1"),
            "ERROR 0A000: unimplemented: UNION (this simulated node supports a subset of SQL; "
            "for more, use PostgreSQL or CockroachDB)");
  for (const char* text : {"SELECT 1 / 1", "SELECT DISTINCT k FROM kv", "TRUNCATE kv",
                           "SELECT k FROM kv GROUP BY k HAVING k > 1", "DROP TABLE kv"}) {
    EXPECT_EQ(ask(text).substr(0, 11), "ERROR 0A000") << text;
  }
}

TEST_F(SqlTest, DeepNestingIsRefused) {
  EXPECT_EQ(ask("SELECT " + std::string(100000, '(')).substr(0, 11), "ERROR 54001");
  std::string chain = "SELECT true";
  for (int i = 0; i < 100000; ++i) chain += " AND true";
  EXPECT_EQ(ask(chain).substr(0, 11), "ERROR 54001");
  EXPECT_EQ(ask("SELECT '" + std::string(100000, '[') + "'::JSONB").substr(0, 11), "ERROR 22P02");
}

TEST_F(SqlTest, ATableLearnsTheOnlyKeyThatWhereAllows) {
  const auto key_for = [&](const std::string& where) {
    (void)ask("SELECT v FROM kv WHERE " + where);
    return catalog.table("app", "public", "kv").contexts.back().whole_key;
  };
  EXPECT_TRUE(key_for("v = 'a' AND k = 2") == Row{std::int64_t{2}});
  for (const char* where : {"k = 1 OR k = 2", "k > 1", "k = 1.5", "v = 'a'"}) {
    EXPECT_TRUE(key_for(where).empty()) << where;
  }
}

TEST_F(SqlTest, TablesLearnWhichDatabaseTheStatementNames) {
  FakeTable& nodes = catalog.table("", "crdb_internal", "gossip_nodes");
  (void)ask("SELECT 1 FROM crdb_internal.gossip_nodes");
  (void)ask("SELECT 1 FROM system.crdb_internal.gossip_nodes");
  (void)ask("SELECT 1 FROM \"\".crdb_internal.gossip_nodes");
  ASSERT_EQ(nodes.contexts.size(), 3U);
  EXPECT_EQ(nodes.contexts[0].database, "app");
  EXPECT_FALSE(nodes.contexts[0].database_qualified);
  EXPECT_EQ(nodes.contexts[1].database, "system");
  EXPECT_TRUE(nodes.contexts[1].database_qualified);
  EXPECT_EQ(nodes.contexts[2].database, "");
  EXPECT_TRUE(nodes.contexts[2].database_qualified);
}

TEST_F(SqlTest, AnUnknownDatabaseIsAnErrorOnlyWhereItIsNeeded) {
  Session lost(catalog, SessionOptions{"root", "nosuchdb", nullptr});
  const auto run = [&](const std::string& text) {
    const auto result = execute_first(lost, text);
    const auto* error = std::get_if<SqlError>(&result);
    return error == nullptr ? std::string("no error") : error->sqlstate;
  };
  EXPECT_EQ(run("SELECT 1"), "no error");
  EXPECT_EQ(run("SELECT 1 FROM crdb_internal.gossip_nodes"), "3D000");
  EXPECT_EQ(run("SELECT 1 FROM \"\".crdb_internal.gossip_nodes"), "no error");
}

TEST(Datum, TextIsAsRecorded) {
  EXPECT_EQ(to_text(false, Type::boolean), "f");
  EXPECT_EQ(to_text(1e300, Type::float8), "1e+300");
  EXPECT_EQ(to_text(22.0, Type::float8), "22");
  EXPECT_EQ(to_text(1070.17333253885, Type::float8), "1070.17333253885");
  EXPECT_EQ(to_text(Micros{1795426002100000}, Type::timestamp), "2026-11-23 09:26:42.1");
  EXPECT_EQ(to_text(Micros{1795426002173583}, Type::timestamptz), "2026-11-23 09:26:42.173583+00");
  EXPECT_EQ(to_text("\0\xff"s, Type::bytes), "\\x00ff");
  EXPECT_EQ(to_text(IntArray{1, 2, 3}, Type::int2vector), "{1,2,3}");
  EXPECT_EQ(to_text(TextArray{"region=local,zone=z1", "a b", "c", "d,e", "q\"r", std::nullopt, ""},
                    Type::text_array),
            "{\"region=local,zone=z1\",\"a b\",c,\"d,e\",\"q\\\"r\",NULL,\"\"}");
}

TEST(WireTypes, AreThoseOfTheRecordedRowDescriptions) {
  EXPECT_EQ(wire_type(Type::timestamp).oid, 1114U);
  EXPECT_EQ(wire_type(Type::timestamp).length, 24);
  EXPECT_EQ(wire_type(Type::text_array).oid, 1009U);
  EXPECT_EQ(wire_type(Type::jsonb).oid, 3802U);
  EXPECT_EQ(wire_type(Type::int2vector).oid, 1016U) << "crdb_internal.ranges as recorded";
}

}  // namespace
}  // namespace faultline::sim::sql
