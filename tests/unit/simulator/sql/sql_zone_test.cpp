// ALTER RANGE and ALTER TABLE ... CONFIGURE ZONE USING and SPLIT AT as parsed.
#include <gtest/gtest.h>

#include "tests/unit/simulator/sql/sql_fixture.hpp"

namespace faultline::sim::sql {
namespace {

/// Keeps the last change.
class ZoneCatalog final : public FakeCatalog {
 public:
  void configure_zone(const Context&, const ZoneChange& change) override { last = change; }
  void split_table(const Context&, const std::string& database, const std::string& table,
                   const std::vector<Row>& keys) override {
    split = database + "." + table;
    split_keys = keys;
  }
  void scatter_table(const Context&, const std::string& database, const std::string& table,
                     const std::vector<Row>& span) override {
    split_keys = span;
    scattered = database + "." + table;
  }
  ZoneChange last;
  std::string scattered;
  std::string split;
  std::vector<Row> split_keys;
};

class SqlZones : public testing::Test {
 protected:
  /// The statement's tag, or the code of its error.
  std::string run(const std::string& text) {
    if (!session_) {
      session_ = std::make_unique<Session>(catalog, SessionOptions{"root", "app", nullptr});
    }
    const auto done = execute_first(*session_, text);
    if (const auto* error = std::get_if<SqlError>(&done)) return error->sqlstate;
    return std::get<Outcome>(done).tag;
  }
  ZoneCatalog catalog;

 private:
  std::unique_ptr<Session> session_;
};

TEST_F(SqlZones, OfANamedRange) {
  EXPECT_EQ(run("ALTER RANGE liveness CONFIGURE ZONE USING num_replicas = 1, "
                "gc.ttlseconds = COPY FROM PARENT"),
            "CONFIGURE ZONE 1");
  EXPECT_EQ(catalog.last.zone.range, "liveness");
  EXPECT_EQ(catalog.last.settings, (decltype(ZoneChange::settings){
                                       {"num_replicas", "1"}, {"gc.ttlseconds", std::nullopt}}));
}

TEST_F(SqlZones, OfATable) {
  EXPECT_EQ(run("ALTER TABLE kv CONFIGURE ZONE DISCARD"), "CONFIGURE ZONE 1");
  EXPECT_EQ(catalog.last.zone.database, "app");
  EXPECT_EQ(catalog.last.zone.table, std::vector<std::string>{"kv"});
  EXPECT_TRUE(catalog.last.settings.empty());
}

TEST_F(SqlZones, ATableIsSplitAtValuesOfItsKey) {
  EXPECT_EQ(run("ALTER TABLE kv SPLIT AT VALUES (10), (20)"), "SPLIT");
  EXPECT_EQ(catalog.split, "app.kv");
  EXPECT_EQ(catalog.split_keys, (std::vector<Row>{{std::int64_t{10}}, {std::int64_t{20}}}));
  EXPECT_EQ(run("ALTER TABLE kv SPLIT AT VALUES (1, 2)"), "42601");
}

TEST_F(SqlZones, ATableIsScatteredAsAWholeOrBetweenTwoKeys) {
  EXPECT_EQ(run("ALTER TABLE kv SCATTER"), "SCATTER");
  EXPECT_EQ(catalog.scattered, "app.kv");
  EXPECT_EQ(run("ALTER TABLE kv SCATTER FROM (1) TO (5)"), "SCATTER");
  EXPECT_EQ(catalog.split_keys.size(), 2U);
  EXPECT_EQ(run("ALTER TABLE missing SCATTER"), "42P01");
}

TEST_F(SqlZones, WhereLimitsWhatIsReadToOneValueOfTheFirstKeyColumn) {
  auto& kv = dynamic_cast<FakeTable&>(*catalog.find_table("app", "public", "kv"));
  const auto first_key = [&](const std::string& where) {
    EXPECT_TRUE(run("SELECT * FROM kv WHERE " + where).starts_with("SELECT"));
    return kv.contexts.back().first_key;
  };
  EXPECT_EQ(first_key("k = 1"), Value{std::int64_t{1}});
  EXPECT_EQ(first_key("v = 'one' AND k = 1"), Value{std::int64_t{1}});
  EXPECT_EQ(first_key("v = 'one'"), std::nullopt);
  EXPECT_EQ(first_key("k = 1 OR k = 2"), std::nullopt);
  kv.was_read = false;
  run("SELECT 1 FROM kv LIMIT 0");
  EXPECT_FALSE(kv.was_read);
}

TEST_F(SqlZones, OtherChangesAreRefused) {
  EXPECT_EQ(run("ALTER TABLE nosuch CONFIGURE ZONE USING num_replicas = 1"), "42P01");
  EXPECT_EQ(run("ALTER TABLE kv RENAME TO other"), "0A000");
  EXPECT_EQ(run("ALTER INDEX kv"), "42601");
}

}  // namespace
}  // namespace faultline::sim::sql
