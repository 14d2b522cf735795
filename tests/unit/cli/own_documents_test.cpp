#include <filesystem>
#include <string>
#include <vector>

#include <unistd.h>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/commands/run_files.hpp"
#include "cli/launch/cluster_access.hpp"
#include "cli/launch/run_record.hpp"
#include "cli/workload/sql_access.hpp"
#include "common/client/exporter_client.hpp"
#include "common/report/checks.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli {
namespace {

TEST(OwnDocuments, ARunRecordIsReadAsItWasWritten) {
  const auto path = testing::TempDir() + "run-record-" + std::to_string(getpid());
  for (const char* command : {"demo", "up"}) {
    const launch::RunRecord run{
        command, 8090, "/a\tb", {7, 70}, {{"chaosd", {8, 80}, milliseconds{900}}}};
    ASSERT_TRUE(launch::write_run_record(path, run));
    const auto read = launch::read_run_record(path).value();
    std::filesystem::remove(path);
    EXPECT_EQ(read.command, command);
    EXPECT_EQ(read.port, run.port);
    EXPECT_EQ(read.folder, run.folder);
    EXPECT_EQ(read.supervisor, run.supervisor);
    EXPECT_EQ(read.processes.at(0).id, run.processes[0].id);
    EXPECT_EQ(read.processes.at(0).grace, run.processes[0].grace);
  }
}

TEST(OwnDocuments, ChecksDialTheNodesThatAreUpFirstAndNoneThatHasLeft) {
  ClusterSnapshot state;
  for (const char* address : {"down:1", "left:1", "advertised:1"}) {
    state.nodes.emplace_back().sql_address = address;
  }
  state.nodes[1].liveness.state = Liveness::decommissioned;
  state.nodes[2].up = true;
  state.nodes[2].sql_dial_address = "dialled:1";
  workload::SqlAccess access;
  access.find_nodes(client::read_state(wire::to_json(state)));
  EXPECT_THAT(access.found, testing::ElementsAre("dialled:1", "down:1"));
}

TEST(OwnDocuments, UpShowsAnErrorOfTheClusterOnlyAfterAnAttempt) {
  ClusterSnapshot state;
  auto& gossip = state.sources.emplace_back();
  gossip.name = "gossip";
  gossip.error = "refused\n";
  const auto line = [&] { return launch::first_sight(client::read_state(wire::to_json(state))); };
  EXPECT_EQ(line(), "");
  gossip.took_ms = 1.5;
  EXPECT_THAT(line(), testing::EndsWith("keeps trying: refused\\n"));
}

TEST(ReportResult, ACheckThatCannotTellCountsAsSuchAnExpectationDoes) {
  for (const auto own : {YesNo::yes, YesNo::nothing_checked}) {
    report::Report made;
    made.state = report::State::complete;
    made.result = own;
    report::add_checks(made, {{"sum", report::CheckKind::sql, YesNo::cannot_tell}});
    EXPECT_EQ(made.result, YesNo::cannot_tell);
  }
}

TEST(ReportResult, AnInterruptedRunNeverPasses) {
  report::Report made;
  made.state = report::State::complete;
  made.result = YesNo::yes;
  report::mark_interrupted(made);
  EXPECT_EQ(made.result, YesNo::cannot_tell);
}

}  // namespace
}  // namespace faultline::cli
