#include "cli/view/status_text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/wire/snapshot_read.hpp"
#include "tests/unit/cli/fixture.hpp"

namespace faultline::cli {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

/// n2 is killed, 50 s before its fault ends.
ClusterSnapshot killed_state() {
  auto state = wire::read_snapshot(fixture("snapshot.json"));
  state.at = from_ms(1795423340900);
  state.judgement = {};
  state.judgement.headline.title = "n2 is down";
  state.judgement.ranges_without_quorum = 0;
  state.nodes[1].status.code = NodeCode::down;
  return state;
}

TEST(StatusText, HeadlineNodesAndFaultsOfTheFixture) {
  const auto text = status_text(killed_state(), Paint{});
  EXPECT_THAT(text, testing::StartsWith("n2 is down\n"));
  EXPECT_THAT(text, HasSubstr("2 of 3 nodes up; ranges: 65 in all, 0 without quorum"));
  EXPECT_THAT(text, ContainsRegex("n2 +crdb-2 +down +65 +0 +zone=eu-"));
  EXPECT_THAT(text, Not(HasSubstr("n2: liveness")));
  EXPECT_THAT(text, ContainsRegex("kill +n2 \\(crdb-2\\) +active +50 s +f-17"));
  EXPECT_THAT(text, Not(HasSubstr("\x1b")));
}

TEST(StatusText, CountsDownToTheFirstCopyAndThenCountsTheCopies) {
  auto state = killed_state();
  auto& counts = state.healing.replacement.emplace();
  counts.total = 65;
  auto& rebuild = state.judgement.rebuild.emplace();
  rebuild.stage = RebuildStage::waiting;
  rebuild.nodes = {NodeId{2}};
  rebuild.stays_down = true;
  EXPECT_THAT(status_text(state, Paint{}),
              HasSubstr("n2: declared dead after 5 minutes by default"));
  rebuild.dead_at = state.at + std::chrono::seconds{18};
  rebuild.advice = "Add a node.";
  state.judgement.next = {
      {state.at + std::chrono::seconds{6}, LineCode::copying, {}, "", {NodeId{2}}}};
  EXPECT_THAT(status_text(state, Paint{}),
              HasSubstr("\nn2: re-replication starts in about 6 s\nAdd a node.\n"));
  state.judgement.next.clear();
  EXPECT_THAT(status_text(state, Paint{}), HasSubstr("n2: re-replication starts soon\n"));
  counts.rebuilt = 38;
  counts.done_at = state.at + std::chrono::seconds{20};
  EXPECT_THAT(status_text(state, Paint{}),
              HasSubstr("n2: 38 of 65 replicas re-replicated; about 20 s left"));
}

TEST(StatusText, UnknownIsNotZeroAndALowerBoundSaysSo) {
  auto state = killed_state();
  state.judgement.ranges_without_quorum.reset();
  state.nodes[1].leader_ranges.reset();
  const auto text = status_text(state, Paint{});
  EXPECT_THAT(text, HasSubstr("unknown without quorum"));
  EXPECT_THAT(text, ContainsRegex("n2 +crdb-2 .* 65 +\\? "));
  state.judgement.ranges_without_quorum = 1;
  state.judgement.at_least = true;
  EXPECT_THAT(status_text(state, Paint{}), HasSubstr("at least 1 without quorum"));
}

TEST(StatusText, TellsTheMaintenanceWithVersionsWhileTheyDiffer) {
  auto state = killed_state();
  for (auto& node : state.nodes) node.version = "v25.2.0";
  EXPECT_THAT(status_text(state, Paint{}), Not(HasSubstr("VERSION")));
  state.nodes[1].version = "v25.4.1";
  state.nodes[1].status = {.code = NodeCode::live, .stage = NodeStage::catching_up};
  auto& maintenance = state.judgement.maintenance.emplace();
  maintenance.title = "Maintenance by ops";
  maintenance.text = "Waiting for n2 to catch up.";
  maintenance.nodes = {{.node_id = NodeId{2}, .text = "catching up"}};
  state.delayed_stops = {{{}, "db-2", "ops", state.at - milliseconds{20'000}, "why\x1b", true}};
  const auto text = status_text(state, Paint{});
  EXPECT_THAT(text, ContainsRegex("n2 +crdb-2 +catching_up [^\n]* v25.4.1 "));
  EXPECT_THAT(text, HasSubstr("by ops. Waiting for n2 to catch up.\n  n2 catching up\n"));
  EXPECT_THAT(text, ContainsRegex("db-2 +20 s +why"));
  EXPECT_THAT(text, Not(HasSubstr("\x1b")));
  const auto stops = std::exchange(state.delayed_stops, {});
  state.reservations.clear();
  EXPECT_THAT(status_text(state, Paint{}), Not(HasSubstr("by ops"))) << "it may have exited";
  state.delayed_stops = stops;
  maintenance.ended_at = state.at;
  EXPECT_THAT(status_text(state, Paint{}), Not(HasSubstr("by ops")));
}

TEST(StatusText, NamesUnavailableTablesAndLostWrites) {
  auto state = killed_state();
  state.outage = {15, 11, {"bank.public.cards", "bank.public.loans"}, {}, false};
  state.ledger = LedgerCounts{.lost = 222};
  const auto text = status_text(state, Paint{});
  EXPECT_THAT(text, HasSubstr("tables: bank.public.cards, bank.public.loans and 9 more\n"));
  EXPECT_THAT(text, HasSubstr("222 acknowledged test writes were lost\n"));
}

TEST(StatusText, TheIncidentHasTheJudgesNumbers) {
  auto state = killed_state();
  auto& incident = state.judgement.incident.emplace();
  incident.clients_affected = milliseconds{21'000};
  incident.without_quorum = milliseconds{66'000};
  incident.without_quorum_max = 14;
  const auto text = status_text(state, Paint{});
  EXPECT_THAT(text, ContainsRegex("statements failed for +21 s\n"));
  EXPECT_THAT(text, ContainsRegex("ranges without quorum, at worst +14\n"));
  EXPECT_THAT(text, ContainsRegex("quorum lost for +66 s\n"));
  EXPECT_THAT(text, Not(HasSubstr("test writes")));
  incident.writes_lost = 0;
  EXPECT_THAT(status_text(state, Paint{}), HasSubstr("0 found; not all are verified"));
  incident.writes_checked = 420;
  EXPECT_THAT(status_text(state, Paint{}), ContainsRegex("writes lost +0\n"));
  incident.at_least = true;
  EXPECT_THAT(status_text(state, Paint{}), ContainsRegex("failed for +at least 21 s\n"));
}

TEST(StatusText, APartitionHasTheFiguresOfAllClients) {
  auto state = killed_state();
  state.judgement.clients = {ClientSource::probe, 0, {}, {}};
  state.judgement.all_clients = {0.4, "all in region us"};
  state.judgement.partition.emplace();
  state.judgement.incident.emplace().all_clients.emplace().sentence = "28 s in region us";
  const auto text = status_text(state, Paint{});
  EXPECT_THAT(text, HasSubstr("40 % of the test writes fail, all in region us\n"));
  EXPECT_THAT(text, ContainsRegex("failed for +28 s in region us\n"));
  EXPECT_THAT(status_facts(state),
              testing::Contains("some of the test writes fail, all in region us"));
}

TEST(StatusText, OfAHealthyClusterFits80ColumnsAndHasNoHistory) {
  auto state = killed_state();
  std::string words;
  for (int i = 0; i < 30; ++i) words += "many words ";
  state.judgement.headline.code = HeadlineCode::all_well;
  state.judgement.headline.text = words;
  auto& incident = state.judgement.incident.emplace();
  incident.id = "f-1";
  incident.has_report = true;
  incident.title = incident.summary = words;
  EXPECT_THAT(status_text(state, Paint{}), Not(HasSubstr("ncident"))) << "it is still in progress";
  incident.closed_at = state.at;
  const auto text = status_text(state, Paint{});
  for (const auto& line : lines_of(text, 0)) EXPECT_LE(line.size(), 80U) << line;
  EXPECT_THAT(text, testing::EndsWith("\nDetails: faultline report f-1\n"));
}

TEST(StatusText, ADecommissionedNodeHasNoRow) {
  auto state = killed_state();
  EXPECT_THAT(status_text(state, Paint{}), HasSubstr("\nn3 "));
  state.nodes[2].liveness.state = Liveness::decommissioned;
  EXPECT_THAT(status_text(state, Paint{}), Not(HasSubstr("\nn3 ")));
}

TEST(StatusText, AFaultThatHasEndedIsNotOpen) {
  auto state = killed_state();
  state.faults[0].ended_at = state.at;
  EXPECT_THAT(status_text(state, Paint{}), Not(HasSubstr("f-17")));
}

TEST(StatusText, ColoursDoNotMoveTheColumns) {
  const std::vector<std::vector<Cell>> rows{{{"A"}, {"B"}, {"C"}},
                                            {{"über", Tone::good}, {"b"}, {"c"}}};
  EXPECT_EQ(table(rows, Paint{}), "A     B  C\nüber  b  c\n");
  EXPECT_THAT(table(rows, Paint{true}), HasSubstr("\x1b[32müber\x1b[0m  b  c"));
}

TEST(StatusText, ALongRowIsBrokenBetweenWordsToFitEightyColumns) {
  const std::string name(30, 'n');
  const std::string words = std::string(20, 'a') + " " + std::string(20, 'b');
  const std::string address(60, 'h');
  const std::vector<std::vector<Cell>> rows{{{name}, {words + " " + words}}, {{"n2"}, {address}}};
  EXPECT_EQ(table(rows, Paint{}), name + "  " + words + "\n" + std::string(32, ' ') + words +
                                      "\nn2\n    " + address + "\n");
  EXPECT_THAT(table(rows, Paint{}, LongRows::stay_whole), HasSubstr(words + " " + words));
}

TEST(StatusFacts, OnlyWhatIsNewsDiffers) {
  const auto before = killed_state();
  auto after = before;
  after.at += milliseconds{10'000};
  after.nodes[0].leader_ranges = 38;
  EXPECT_EQ(status_facts(after), status_facts(before));
  after.nodes[1].status.code = NodeCode::dead;
  after.nodes[1].liveness.state = Liveness::dead;
  const auto facts = status_facts(after);
  ASSERT_EQ(facts.size(), status_facts(before).size());
  EXPECT_EQ(facts[2], "n2 is dead; liveness dead, process unreachable, container exited");
}

}  // namespace
}  // namespace faultline::cli
