// What a capture keeps of an answer. Every name and value in these tests has the marker.

#include <filesystem>
#include <memory>

#include <gmock/gmock.h>

#include "cli/capture/capture.hpp"
#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "common/input/text.hpp"
#include "exporter/sources/gossip.hpp"
#include "exporter/sources/node_metrics.hpp"
#include "exporter/sources/placement.hpp"
#include "exporter/sources/zones.hpp"
#include "exporter/sql/access.hpp"
#include "tests/captures/capture_file.hpp"
#include "tests/captures/scratch_file.hpp"
#include "tests/unit/exporter/sources/parse_vars.hpp"

namespace faultline::capture {
namespace {

using sources::GossipSource;
using sources::PlacementSource;
using sources::TableNameReader;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

/// A session that gives the same answer to every statement.
class SameAnswer final : public sql::Session {
 public:
  explicit SameAnswer(Result<sql::Rows> answer) : answer_(std::move(answer)) {}
  Result<sql::Rows> query(const std::string& /*statement*/, Deadline /*deadline*/) override {
    return answer_;
  }
  [[nodiscard]] std::int64_t generation() const override { return 1; }
  [[nodiscard]] std::string server_version() const override {
    return "CockroachDB CCL v25.4.1-marker (marker-linux, built by marker)";
  }

 private:
  Result<sql::Rows> answer_;
};

class Redaction : public testing::Test {
 protected:
  Redaction() {
    exporter::ClusterConfig cluster;
    cluster.sql = {"marker.example:26257"};
    cluster.login.user = "marker";
    capture_.begin(cluster);
  }

  std::unique_ptr<sql::Session> session_with(const Result<sql::Rows>& answer) {
    const auto dial = [&](const std::string&) { return std::make_unique<SameAnswer>(answer); };
    return capture_.sessions("test", dial)("marker.example:26257");
  }

  /// The source gets the answer as it was.
  void ask(const std::string& statement, const Result<sql::Rows>& answer) {
    const auto got = session_with(answer)->query(statement, {});
    EXPECT_TRUE(answer ? *got == *answer : got.error().message == answer.error().message);
  }

  /// Ends the capture, checks that the marker is not in it, and reads it.
  std::vector<Exchange> kept() {
    const auto bytes = capture_.finish();
    EXPECT_THAT(lower(gunzip(bytes, kTextBytesMax).text), Not(HasSubstr("marker")));
    const auto file = read_capture(ScratchFile{bytes}.path());
    EXPECT_TRUE(file) << file.error().message;
    return file->exchanges;
  }

  static constexpr std::size_t kLimit = 4U << 20U;
  SystemClock clock_;
  Capture capture_{clock_, kLimit};
  Redactor redactor_;
};

TEST_F(Redaction, NoColumnOfAnyStatementLetsATextThrough) {
  for (const auto& statement : known_statements()) {
    for (const auto* text :
         {"marker", "1 marker", "marker:1", "[marker]:1", "unix:/marker", "marker=marker,marker",
          "marker/zone=marker", "/Table/106/1/\"marker\"", "/marker", "v25.4.1-marker.1", "_marker",
          "v25.04.1marker", "CockroachDB marker marker", R"({"marker":1,"2":{"marker":1}})",
          "Marker\xff"}) {
      for (const auto* field : {"ClusterID", "Build", "Host", "Port", "Scheme", "URL", "0", text}) {
        sql::Rows rows(statement.columns.size() + 1, sql::Row(statement.columns.size() + 1, field));
        for (std::size_t i = 0; i < rows.size(); ++i) rows[i][i] = text;
        ask(statement.text, rows);
      }
    }
  }
  EXPECT_FALSE(capture_.is_full());
  EXPECT_GT(kept().size(), known_statements().size());
}

TEST_F(Redaction, AnUnknownStatementIsLeftOutWithItsAnswer) {
  ask("SELECT marker FROM \"marker", sql::Rows{{"1"}});
  const auto exchange = kept().at(0);
  EXPECT_EQ(exchange.asked, kLeftOut);
  EXPECT_TRUE(exchange.rows.empty());
  EXPECT_EQ(exchange.server, "CockroachDB CCL v25.4.1-build-1");
}

TEST_F(Redaction, ADatabaseHasOneAliasInRowsAndInOurStatements) {
  const std::string database = "Marker \"of\" select.ranges";
  ask(TableNameReader::kNamespaceStatement, sql::Rows{{"1", "0", "0", "system"},
                                                      {"104", "0", "0", database},
                                                      {"105", "104", "0", "public"},
                                                      {"106", "104", "105", "system"},
                                                      {"107", "104", "105", "marker"},
                                                      {"108", "104", "105", "_marker"}});
  ask(TableNameReader::relations_statement(database), sql::Rows{{"106", "public", "system", "r"}});
  const auto exchanges = kept();
  std::vector<sql::Cell> names;
  for (const auto& row : exchanges.at(0).rows) names.push_back(row.back());
  EXPECT_THAT(names,
              ElementsAre("system", "database-1", "public", "table-1", "table-2", "_table-2"));
  EXPECT_EQ(exchanges.at(1).database, "database-1");
  EXPECT_THAT(exchanges.at(1).rows, ElementsAre(ElementsAre("106", "public", "table-1", "r")));
}

TEST_F(Redaction, KeysLoseTheirValuesAndStillShowAGap) {
  const std::vector<std::string> keys{"/Min",
                                      "/Table/106",
                                      "/Table/106/1/4111111111111111",
                                      "/Table/106/1/\"marker\"",
                                      "/Table/106/1/\"marker\"/2",
                                      "/Tenant/2/Table/107/2/marker",
                                      "/Max"};
  sql::Rows rows;
  for (std::size_t i = 0; i + 1 < keys.size(); ++i)
    rows.push_back({std::to_string(i + 1), "1,2,3", keys[i], "", "", keys[i + 1]});
  const auto scanned = session_with(rows)->scan(PlacementSource::kStatement, {},
                                                [](const auto&) { return Status{kDone}; });
  EXPECT_TRUE(scanned);
  auto whole = kept().at(0).rows;
  EXPECT_THAT(whole.at(1), ElementsAre("2", "1,2,3", "/Table/106", "", "", "/Table/106/1/key-1"));
  EXPECT_TRUE(sources::parse_placement(whole));
  whole.erase(whole.begin() + 3);
  EXPECT_FALSE(sources::parse_placement(whole));
}

TEST_F(Redaction, AnErrorKeepsItsKindAndOnlyWordingThatWeKnow) {
  ask(GossipSource::kStatement,
      Error{
          .code = ErrorCode::upstream,
          .message = "marker.example: replica unavailable: r9:/Table/106/1/\"marker\" lost quorum",
          .sqlstate = SqlState{"XXUUU"},
          .cause = ErrorCause::virtual_cluster});
  ask(GossipSource::kStatement,
      Error{ErrorCode::timeout, "marker: maximum number of concurrently open transactions"});
  const auto exchanges = kept();
  const auto error = exchanges.at(0).error.value_or(Error{});
  EXPECT_EQ(error.message, "host-1:26257: replica unavailable ... lost quorum");
  EXPECT_EQ(error.code, ErrorCode::upstream);
  EXPECT_EQ(error.sqlstate, "XXUUU");
  EXPECT_EQ(error.cause, ErrorCause::virtual_cluster);
  EXPECT_TRUE(sql::is_throttled(exchanges.at(1).error.value_or(Error{}).message));
}

TEST_F(Redaction, APageKeepsItsSumsAndNoLabelsValue) {
  const std::string page = R"(# HELP ranges marker
node_id{advertise_addr="marker.example:26257",http_addr="[fd00::1]:8080",marker="marker"} 2
marker_total 5
ranges_marker{store="1"} 5
ranges{store="1",tenant="system"} 7
ranges{store="1",tenant="marker"} 100
replicas{store="marker"} marker
replicas{marker
sql_query_started_count{database="marker",application_name="mar\"} 9 ,marker"} 3
sql_query_started_count{marker="marker"} 4)";
  const auto call = capture_.pass("metrics", {{.endpoint = "marker.example:8080"},
                                              [](const auto&) {},
                                              [](auto) { return Status{kDone}; }});
  for (const char& c : page) EXPECT_TRUE(call->on_text({&c, 1}));
  call->on_answer(net::HttpResponse{200});
  const auto body = kept().at(0).body;
  const auto vars = sources::parse_vars(body);
  ASSERT_TRUE(vars);
  EXPECT_EQ(vars->advertise_address, "host-1:26257");
  EXPECT_THAT(body, HasSubstr(R"(http_addr="host-2:8080")"));
  EXPECT_EQ(vars->ranges, 7);
  EXPECT_EQ(vars->replicas, std::nullopt);
  EXPECT_EQ(vars->statements, 7);
}

TEST_F(Redaction, AHostHasOneAliasHoweverItIsWritten) {
  const auto statement = recognise(sources::MetricsSource::kRuntimeStatement);
  EXPECT_EQ(redactor_.address("[fd00::1]:26257"), "host-1:26257");
  for (const auto* host : {"fd00::1", "[fd00::1]"})
    EXPECT_EQ(redactor_.row(statement, {"1", "UI", "Host", host}).back(), "host-1");
  EXPECT_EQ(redactor_.row(statement, {"1", "UI", "Host", "0.0.0.0"}).back(), "0.0.0.0");
  EXPECT_EQ(redactor_.row(statement, {"1", "UI", "Port", "10.1.2.3"}).back(), kLeftOut);
}

TEST_F(Redaction, ALocalityStillNamesItsZoneAndRegion) {
  sql::Row row(10);
  row.back() = "marker=a,marker.example/region=b, zone=a";
  const auto kept = redactor_.row(recognise(GossipSource::kStatement), row).back().value_or("");
  EXPECT_EQ(kept, "tier-1=place-1,tier-2/region=place-2,zone=place-1");
  EXPECT_EQ(zone_of(kept), kept);
  EXPECT_EQ(region_of(kept), "tier-2/region=place-2");
}

TEST_F(Redaction, AConstraintStillMatchesTheSameStores) {
  const auto* const statement =
      "ALTER PARTITION marker OF INDEX marker@marker CONFIGURE ZONE USING\n\tnum_replicas = 5,\n"
      "\tconstraints = '{+region=marker: 2}',\n\tvoter_constraints = '[-marker]',\n"
      "\tlease_preferences = '[[+region=marker2]]'";
  const auto zone = redactor_.row(recognise(sources::ZonesSource::kStatement),
                                  {"106", "1", "marker", "marker", statement});
  for (const auto& cell : zone) EXPECT_THAT(cell.value_or(""), Not(HasSubstr("marker")));
  EXPECT_EQ(sources::parse_zone_config(zone.back().value_or("")),
            (sources::ZoneConfig{5, 5, {{{"+region=place-1"}, 2}, {{"-attribute-1"}, 0, true}}}));
  sql::Row node(10);
  node.back() = "region=marker";
  EXPECT_EQ(redactor_.row(recognise(GossipSource::kStatement), node).back(), "region=place-1");
  const auto of_attributes = recognise(sources::ZonesSource::kAttributesStatement);
  EXPECT_EQ(redactor_.row(of_attributes, {"1", R"(["marker"])"}).back(), R"(["attribute-1"])");
}

TEST_F(Redaction, ACaptureAtItsLimitIsStillWhole) {
  ask("SELECT 1", sql::Rows{{"1"}});
  ask("SELECT 1", sql::Rows{{std::string(kLimit, '1')}});
  EXPECT_TRUE(capture_.is_full());
  ask("SELECT 1", sql::Rows{{"1"}});
  EXPECT_EQ(kept().size(), 1U);
}

TEST(CaptureRules, ThereIsOneForEachColumn) {
  for (const auto& statement : known_statements())
    EXPECT_EQ(statement.columns.size(), selected_by(statement.text).size()) << statement.text;
}

// A replay only meets the statements that its capture leads to.
TEST(CaptureRules, NameEachStatementOfTheSourcesThatDoctorRuns) {
  const auto rules = input::read_text_file(FAULTLINE_SOURCE_DIR "/cli/capture/redactor.cpp");
  int statements = 0;
  for (const auto& file :
       std::filesystem::directory_iterator(FAULTLINE_SOURCE_DIR "/exporter/sources")) {
    const std::string name = file.path().filename();
    if (!name.ends_with(".hpp") || name.starts_with("probe") || name.starts_with("lease") ||
        name.starts_with("cluster_log")) {
      continue;
    }
    const auto header = input::read_text_file(file.path());
    std::string owner;
    for (const auto line : split(*header, '\n')) {
      const auto words = input::words_in(line);
      if (line.starts_with("class ") || line.starts_with("struct ")) owner = words.at(1);
      for (auto word : words) {
        word = word.substr(0, word.find(';'));
        if (!line.starts_with("  static ") || !word.starts_with('k') ||
            !word.ends_with("Statement"))
          continue;
        EXPECT_TRUE(rules->contains(owner + "::" + std::string{word})) << name << ": " << word;
        ++statements;
      }
    }
  }
  EXPECT_GE(statements, 10);
}

}  // namespace
}  // namespace faultline::capture
