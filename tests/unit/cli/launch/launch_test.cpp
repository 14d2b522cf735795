#include <unistd.h>

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/launch/cluster_access.hpp"
#include "cli/launch/demo_cluster.hpp"
#include "cli/launch/folders.hpp"
#include "cli/launch/run_record.hpp"
#include "cli/launch/supervisor.hpp"
#include "cli/launch/wiring.hpp"

namespace faultline::cli::launch {
namespace {

using ::testing::Contains;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

Variables only_variables(std::map<std::string, std::string> values) {
  return [values = std::move(values)](const char* name) {
    return values.contains(name) ? std::optional{values.at(name)} : std::nullopt;
  };
}

std::vector<std::string> localities_of(int count) {
  std::vector<std::string> all;
  for (int number = 1; number <= count; ++number) all.push_back(demo_locality(number, count));
  return all;
}

TEST(DemoLocality, FiveNodesHaveAMinorityRegionThatCanBeCutOff) {
  EXPECT_THAT(localities_of(5),
              ElementsAre("region=eu,zone=a", "region=eu,zone=b", "region=eu,zone=c",
                          "region=us,zone=a", "region=us,zone=b"));
}

TEST(DemoLocality, EverySizeHasARegionWithoutWhichAMajorityIsLeft) {
  for (int count = 3; count <= 15; ++count) {
    std::map<std::string, int> sizes;
    for (const auto& locality : localities_of(count)) ++sizes[locality.substr(7, 2)];
    EXPECT_EQ(sizes.size(), count <= 5 ? 2U : 3U) << count;
    EXPECT_LT(2 * sizes.at("us"), count);
  }
}

TEST(MeantRun, IsThatOnTheDefaultPortOrTheOnlyOne) {
  const RunRecord demo{"demo", 9000};
  const RunRecord other{"up", 9001};
  EXPECT_FALSE(meant_run({})->has_value());
  EXPECT_EQ(meant_run({demo})->value_or(RunRecord{}).port, 9000);
  EXPECT_EQ(meant_run({demo, {"up", 8088}})->value_or(RunRecord{}).port, 8088);
  EXPECT_THAT(meant_run({demo, other}).error().message,
              HasSubstr("`faultline up` at http://localhost:9001 are running"));
}

TEST(ProcessId, IsNotAnotherProcessWithTheSamePid) {
  const auto self = ProcessId::of(getpid()).value_or(ProcessId{});
  EXPECT_TRUE(self.is_running());
  EXPECT_FALSE((ProcessId{self.pid, self.started + 1}.is_running()));
  EXPECT_FALSE(ProcessId{}.is_running());
}

TEST(ChildEnvironment, HasOursWithoutWhatItReplacesOrMustNotInherit) {
  const Child child{"x", {}, {{"A", "new"}}, {"FAULTLINE_WEB_"}};
  EXPECT_THAT(environment_of(child, {"A=old", "AB=FAULTLINE_WEB_", "FAULTLINE_WEB_X=1"}),
              ElementsAre("AB=FAULTLINE_WEB_", "A=new"));
}

TEST(Restart, WaitsLongerWhileAChildKeepsDying) {
  using std::chrono::seconds;
  EXPECT_EQ(pause_before_restart(seconds{0}, seconds{1}), seconds{1});
  EXPECT_EQ(pause_before_restart(seconds{4}, seconds{1}), seconds{8});
  EXPECT_EQ(pause_before_restart(seconds{30}, seconds{1}), seconds{30});
  EXPECT_EQ(pause_before_restart(seconds{30}, seconds{10}), seconds{1});
}

TEST(LastingFolder, FollowsXdgAndWorksWithoutAHome) {
  EXPECT_EQ(lasting_folder(only_variables({{"XDG_STATE_HOME", "/s"}})), "/s/faultline/up");
  EXPECT_EQ(lasting_folder(only_variables(
                {{"XDG_STATE_HOME", "relative"}, {"HOME", "/no/such/home"}, {"TMPDIR", "/t"}})),
            "/t/faultline-" + std::to_string(geteuid()) + "-up");
}

TEST(Wiring, TheTokenIsInNoCommandLineAndAWatcherKnowsNoChaosd) {
  Wiring wiring{{}, "chaosd", "/state", kLoopback, 1, 2, 3, {"sesame", "peek"}};
  for (const auto& child : {wiring.exporter(), wiring.chaosd(), wiring.caddy()}) {
    EXPECT_THAT(child.argv, Each(Not(HasSubstr("sesame"))));
  }
  EXPECT_THAT(wiring.chaosd().argv, Contains("--exporter.address=127.0.0.1:2"));
  EXPECT_EQ(wiring.caddy().variables.at("HOME"), "/state/caddy");
  EXPECT_FALSE(wiring.caddy().variables.contains("FAULTLINE_CHAOS_TOKEN"));
  wiring.chaosd_program.clear();
  EXPECT_THAT(wiring.exporter().argv, Each(Not(HasSubstr("--chaosd."))));
  EXPECT_TRUE(wiring.caddy().variables.contains("FAULTLINE_WATCH_ONLY"));
}

TEST(GiveCluster, AnAddressWithAPasswordGoesIntoAVariableThatWins) {
  Child exporter;
  give_cluster(exporter, {"--cockroach.sql=postgresql://a:sesame@n1:1", "--cockroach.http=n1:2"});
  EXPECT_THAT(exporter.argv, ElementsAre("--cockroach.http=n1:2"));
  EXPECT_THAT(environment_of(exporter, {"COCKROACH_URL=postgresql://other"}),
              ElementsAre("FAULTLINE_COCKROACH_SQL=postgresql://a:sesame@n1:1"));
}

TEST(Ports, ADefaultThatIsTakenMovesOnAndAChosenOneIsRefused) {
  Ports first;
  Ports second;
  PortRequest taken{14'000, "one", "--one"};
  ASSERT_TRUE(first.take({&taken}));
  PortRequest moves{taken.first, "two", "--two", false, 3};
  ASSERT_TRUE(second.take({&moves}));
  EXPECT_GT(moves.first, taken.first);
  PortRequest fixed{taken.first, "three", "--three", true};
  EXPECT_THAT(second.take({&fixed}).error().message, HasSubstr("for three is in use"));
}

}  // namespace
}  // namespace faultline::cli::launch
