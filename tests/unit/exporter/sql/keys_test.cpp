#include "exporter/sql/keys.hpp"

#include <map>
#include <string>

#include <gmock/gmock.h>

#include "exporter/sources/cluster_log.hpp"

namespace faultline::sources {
namespace {

TEST(Keys, ANameEndsAfterTableAndIndex) {
  const std::map<std::string, std::string> names{
      {R"(/Table/106/1/"a/b \"c"/7)", "/Table/106/1"},
      {"/Table/106/2/4711/0", "/Table/106/2"},
      {R"(/Table/106/"x")", "/Table/106"},
      {"/Table/106/1/4711/Table/9", "/Table/106/1"},
      {"/Tenant/3/Table/106/1/-4.7", "/Tenant/3/Table/106/1"},
      {"/Meta2/Tenant/3/Table/106/1/4711", "/Meta2/Tenant/3/Table/106/1"},
      {"/Local/Range/Table/106/1/4711/RangeDescriptor", "/Local/Range/Table/106/1"},
      {R"(/NamespaceTable/30/1/104/"x")", "/NamespaceTable/30/1"},
      {"/System/tsd/cr.node.sql.conns/1/10s", "/System/tsd"},
      {"/System/NodeLivenessMax", "/System/NodeLivenessMax"},
      {R"(…/1/"x")", ""},
      {R"("\xf2\x89x")", ""}};
  for (const auto& [key, name] : names) EXPECT_EQ(key_prefix(key).name, name);
  EXPECT_EQ(key_prefix("/Meta2/Table/106/1/5").table, std::nullopt);
}

TEST(Keys, NoValueIsLeftInAMessage) {
  for (const std::string key :
       {R"(/Table/106/1/"a \"] /4711")", R"(/Table/106/1/"4711{b"-c"})", "/Table/10{6/1/4711-7}",
        "/Table/106/{1/4711-2}", "/{Table/106/1/4711-Max}", "/T{able/106/1/4711-enant/2}",
        "/Tenant/3/Table/106/1/4711", "/M{in-eta2/Table/106/1/4711}", "/Meta2/Table/106/1/4711",
        "/Local/Range/Table/106/1/4711/RangeDescriptor", "…/1/4711", "/1/4711", R"(/"4711")",
        "/Table/106/1/4711aaaa-0000-4000-8000-000000000000", "Key (a, b)=(')', 4711)",
        R"("\xf2\x89\x124711")", "‹4711›", "/Table/106/1/\"a\n4711"}) {
    const auto text = without_values(("failed at " + key).append(" and ").append(key));
    EXPECT_THAT(text, testing::StartsWith("failed at"));
    EXPECT_THAT(text, testing::Not(testing::HasSubstr("4711")));
  }
  EXPECT_EQ(without_values(R"(could not parse "a" as type int)", "22P02"),
            "could not parse [values left out]");
  EXPECT_EQ(without_values("value ['a'] not found", "23503"), "value [values left out]");
}

TEST(Keys, TheCauseOfAnErrorIsKept) {
  EXPECT_EQ(
      without_values("no answer from r7:/Table/106/1/{5-9} [(n1,s1):1]: lost quorum (down: n2)"),
      "no answer from r7:/Table/106/1 [values left out]: lost quorum");
  for (const char* plain : {R"(relation "app.kv" does not exist)", "i/o timeout", "/", "",
                            R"(private key file "/home/1/a.key" is missing)"}) {
    EXPECT_EQ(without_values(plain, "42P01"), plain);
  }
}

TEST(Keys, TheRangeLogHasNoValues) {
  const auto rows = parse_range_log(
      {{"2026-11-23 08:40:54.9", "7", "split", "8", "load at /Table/106/1/4711", {}, {}, "1"}});
  EXPECT_EQ(rows.value().at(0).reason, "load at /Table/106/1 [values left out]");
}

}  // namespace
}  // namespace faultline::sources
