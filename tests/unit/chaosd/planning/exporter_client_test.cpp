#include "chaosd/planning/exporter_client.hpp"

#include <gmock/gmock.h>

#include "common/base/files.hpp"
#include "common/wire/json_write.hpp"
#include "tests/unit/chaosd/docker/docker_fake_engine.hpp"
#include "tests/unit/chaosd/fake_world.hpp"

namespace faultline::chaos {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr const char* kInvalidImpact = R"({"valid":false,"reason":"the placement is too old"})";

nlohmann::json exporter_document(std::string_view body) {
  return nlohmann::json::parse(body, nullptr, false);
}
Result<ClusterState> read_state(std::string_view body) {
  return state_of(client::read_state(exporter_document(body)));
}
Result<Impact> read_impact(std::string_view body) {
  return usable_impact(client::read_impact(exporter_document(body)));
}
Result<FaultFigures> read_figures(std::string_view body, const FaultId& fault) {
  return figures_of(client::read_report(exporter_document(body)), fault);
}

TEST(ReadState, AWordOfALaterReleaseDoesNotHideTheJudgement) {
  ClusterSnapshot written;
  written.judgement.healed = false;
  auto document = wire::to_json(written);
  document["judgement"]["headline"]["code"] = "later";
  EXPECT_EQ(read_state(document.dump())->healed, false);
}

TEST(ReadImpact, AMissingOrUnknownAnswerIsCannotTell) {
  Impact written;
  written.valid = true;
  written.ranges_total = written.quorum_lost = written.quorum_lost_already =
      written.under_replicated = 0;
  written.answer = YesNo::yes;
  auto document = api::encode(written);
  EXPECT_EQ(read_impact(document.dump())->answer, YesNo::yes);
  document["answer"] = "later";
  EXPECT_EQ(read_impact(document.dump())->answer, YesNo::cannot_tell);
  document.erase("answer");
  EXPECT_EQ(read_impact(document.dump())->answer, YesNo::cannot_tell);
}

TEST(ReadState, TakesVerdictCountsAndNodes) {
  const auto state = read_state(R"({"verdict":{"state":"degraded","sentence":"said"},
    "ranges_unavailable":null,"ranges_underreplicated":7,
    "connectivity":{"cuts":[{"nodes":[5,6]}]},"nodes":[
    {"node_id":4,"address":"h:4","status":{"code":"live"},"process":{"state":"unreachable"}},
    {"node_id":1,"address":"h:1","liveness":{"state":"suspect","witness_node_id":5},
     "status":{"code":"back"},"locality":"region=eu","leader_ranges":9},
    {"node_id":2,"address":"h:2","status":{"code":"dead","gone":true}},
    {"node_id":3,"address":"h:3","liveness":{"state":"decommissioned"},
     "status":{"code":"decommissioned","gone":true}},
    {"node_id":5,"address":"h:5","status":{"code":"live"}},
    {"node_id":7,"address":"h:7","status":{"code":"cut_off","gone":true}},
    {"node_id":6,"address":"h:6","locality":7}]})");
  ASSERT_TRUE(state) << state.error().message;
  EXPECT_EQ(state->verdict, VerdictState::degraded);
  EXPECT_FALSE(state->ranges_unavailable) << "unknown is not zero";
  EXPECT_EQ(state->under_replicated, 7);
  EXPECT_EQ(state->down, (std::set{NodeId{2}})) << "4 is only out of the exporter's reach";
  EXPECT_EQ(state->well, (std::set{NodeId{1}, NodeId{3}, NodeId{4}})) << "5 has no connection to 6";
  ASSERT_EQ(state->nodes.size(), 7U);
  EXPECT_EQ(state->nodes[1].address, "h:1");
  EXPECT_EQ(state->nodes[1].locality, "region=eu");
  EXPECT_EQ(state->nodes[1].leases, 9);
  EXPECT_TRUE(state->nodes[3].decommissioned);
  EXPECT_TRUE(state->nodes[4].is_gateway);
  EXPECT_FALSE(state->nodes[0].is_gateway);
}

TEST(ReadState, ANodeThatIsBackIsWellWhileItsStoreIsStillSuspect) {
  const auto state = read_state(R"({"verdict":{"state":"degraded"},"nodes":[
    {"node_id":1,"address":"h:1","status":{"code":"back"},"liveness":{"state":"suspect"}},
    {"node_id":2,"address":"h:2","status":{"code":"suspect"},"liveness":{"state":"suspect"}},
    {"node_id":3,"address":"h:3","status":{"code":"starting"},"liveness":{"state":"live"}}]})");
  ASSERT_TRUE(state) << state.error().message;
  EXPECT_EQ(state->well, std::set{NodeId{1}});
}

TEST(ReadState, ANodeOfUnknownStatusIsNotWell) {
  const auto state = read_state(R"({"verdict":{"state":"degraded"},"nodes":[
    {"node_id":1,"address":"h:1","up":true,"status":{"code":"unknown"}},
    {"node_id":2,"address":"h:2","up":false,"status":{"code":"unknown","gone":true}}]})");
  ASSERT_TRUE(state) << state.error().message;
  EXPECT_EQ(state->down, std::set{NodeId{2}});
  EXPECT_TRUE(state->well.empty());
}

TEST(ReadFigures, CountsOnlyWhatTheReportHasSeenOfThatFault) {
  const std::string rest = R"("to_ms":90000,"ranges":{"underreplicated_max":65},"faults":[
    {"id":"f-1","started_at_ms":10000,"ended_at_ms":30000,"forecast":{"actual":12,"result":"worse"}},
    {"id":"f-2","started_at_ms":40000,"ended_at_ms":null,"forecast":{"actual":null}}]})";
  const auto report = R"({"result":"open","unseen":[{"from_ms":25000,"to_ms":45000,
    "what":"everything"},{"from_ms":0,"to_ms":90000,"what":"clients"}],)" +
                      rest;
  const auto first = read_figures(report, {"f-1"}).value();
  EXPECT_EQ(first.ranges_unavailable, 12);
  EXPECT_EQ(first.under_replicated, 65);
  EXPECT_EQ(first.watched, milliseconds{15'000});
  EXPECT_TRUE(first.has_ended);
  EXPECT_EQ(first.grade, "worse");
  const auto second = read_figures(report, {"f-2"}).value();
  EXPECT_FALSE(second.ranges_unavailable || second.has_ended);
  EXPECT_EQ(second.watched, milliseconds{45'000});
  EXPECT_FALSE(read_figures(report, {"f-3"}));
}

TEST(ReadState, AnythingElseIsAnError) {
  for (const char* body :
       {"", "[]", "{}", R"({"verdict":{},"nodes":[]})", R"({"verdict":{"state":"x"},"nodes":{}})",
        R"({"verdict":{"state":"x"},"nodes":[7]})",
        R"({"verdict":{"state":"x"},"nodes":[{"node_id":3}]})",
        R"({"verdict":{"state":"x"},"nodes":[{"node_id":"3","address":"h:1"}]})",
        R"({"verdict":{"state":"x"},"nodes":[],"ranges_unavailable":"many"})"}) {
    const auto state = read_state(body);
    ASSERT_FALSE(state) << body;
    EXPECT_EQ(state.error().code, ErrorCode::upstream) << body;
  }
}

TEST(ReadImpact, TakesTheFixtureOfTheExporter) {
  const auto text = read_file(std::string{FAULTLINE_SOURCE_DIR} + "/schema/fixtures/impact.json");
  ASSERT_TRUE(text);
  const auto impact = read_impact(*text);
  ASSERT_TRUE(impact) << impact.error().message;
  EXPECT_TRUE(impact->valid);
  EXPECT_GT(impact->ranges_total, 0);
  EXPECT_TRUE(impact->quorum_lost && impact->quorum_lost_already && impact->under_replicated);
  EXPECT_FALSE(impact->sentence.empty());
}

TEST(ReadImpact, AnInvalidImpactNeedsNoCounts) {
  const auto impact = read_impact(kInvalidImpact);
  ASSERT_TRUE(impact);
  EXPECT_FALSE(impact->valid);
  EXPECT_EQ(impact->reason, "the placement is too old");
}

TEST(ReadImpact, AMissingCountIsNotZero) {
  for (const char* body : {"", "[]", "{}", R"({"valid":true})", R"({"valid":"yes"})",
                           R"({"valid":true,"ranges_total":1,"lease_lost":0,"quorum_lost":"0"})"}) {
    const auto impact = read_impact(body);
    ASSERT_FALSE(impact) << body;
    EXPECT_EQ(impact.error().code, ErrorCode::upstream) << body;
  }
}

/// An exporter on a unix socket that gives the test's answer.
class ExporterClientTest : public ::testing::Test {
 protected:
  FakeEngine::Answer answer{200, kInvalidImpact};
  FakeEngine exporter{[this](const std::string&) { return answer; }};
  net::AddressBook book;
  SystemChaosClock clock;
  HttpExporter client{{"unix:" + exporter.path()}, book, clock};
};

TEST_F(ExporterClientTest, AsksInTheTermsOfTheExporter) {
  const auto impact =
      client.impact({{NodeId{2}, NodeId{1}}, ImpactFault::partition, {NodeId{3}, NodeId{4}}}, true);
  ASSERT_TRUE(impact) << impact.error().message;
  EXPECT_FALSE(client.state()) << "an impact is not a state";
  EXPECT_FALSE(client.leaseholders("a.b.c d"));
  EXPECT_THAT(
      exporter.requests(),
      ElementsAre("GET /api/v1/impact?nodes=1,2&fault=partition&from=3,4&chaosd=ignore&wait_ms=300",
                  "GET /api/v1/state", "GET /api/v1/leaseholders?table=a.b.c%20d"));
}

TEST_F(ExporterClientTest, WaitsForEvidenceOnlyIfTheAnswerIsNeeded) {
  answer = {200, R"({"valid":false,"answer":"cannot_tell","pending":true})"};
  const ImpactQuestion question{{NodeId{1}}, ImpactFault::kill, {}};
  EXPECT_TRUE(client.impact(question, false));
  EXPECT_EQ(client.impact(question, true)->answer, YesNo::cannot_tell);
  EXPECT_THAT(exporter.requests(), ElementsAre(HasSubstr("wait_ms=300"), HasSubstr("wait_ms=300"),
                                               HasSubstr("wait_ms=8000")));
}

TEST_F(ExporterClientTest, AStatusBecomesAnErrorWithTheExportersSentence) {
  for (const auto& [status, code] : {std::pair{400, ErrorCode::invalid},
                                     {403, ErrorCode::upstream},
                                     {404, ErrorCode::unsupported},
                                     {500, ErrorCode::upstream}}) {
    answer = {status, R"({"detail":"no such table"})"};
    const auto leases = client.leaseholders("kv");
    ASSERT_FALSE(leases);
    EXPECT_EQ(leases.error().code, code);
    EXPECT_THAT(leases.error().message, HasSubstr("no such table"));
  }
}

TEST_F(ExporterClientTest, AfterATimeoutItIsLeftAloneForAWhile) {
  FakeChaosClock past;
  past.advance(-std::chrono::hours{1});  // Every deadline has passed before the question.
  HttpExporter late{{"unix:" + exporter.path()}, book, past};
  const ImpactQuestion question{{NodeId{1}}, ImpactFault::kill, {}};
  EXPECT_THAT(late.impact(question, true).error().message, HasSubstr("does not respond"));
  EXPECT_THAT(late.impact(question, true).error().message,
              HasSubstr("did not respond a moment ago"));
  past.advance(HttpExporter::kRestAfterTimeout);
  EXPECT_THAT(late.impact(question, true).error().message, HasSubstr("does not respond"));
}

}  // namespace
}  // namespace faultline::chaos
