#include "cli/doctor/from_here.hpp"

#include <gmock/gmock.h>

#include "common/client/exporter_client.hpp"
#include "tests/unit/cli/fixture.hpp"

namespace faultline::cli {
namespace {

using testing::HasSubstr;

ClusterSnapshot running(const std::string& tag) {
  ClusterSnapshot state;
  state.cluster.version =
      "CockroachDB CCL " + tag + " (x86_64-pc-linux-gnu, built 2024/10/10, go1.22)";
  return state;
}

TEST(Licence, IsNeededByReleasesThatLimitClustersWithoutOne) {
  for (const char* version : {"v22.2.0", "v23.1.28", "v24.2.4"}) {
    EXPECT_EQ(check_licence(running(version), 0).finding, Finding::ok) << version;
  }
  for (const char* version : {"v23.1.29", "v24.1.7", "v24.3.0", "v26.1.0"}) {
    const auto check = check_licence(running(version), 0);
    EXPECT_EQ(check.finding, Finding::warning) << version;
    EXPECT_THAT(check.sentence, HasSubstr("5 open transactions"));
  }
}

TEST(Licence, EndsAndMayBeUnknown) {
  constexpr std::int64_t kDay = 86'400;
  EXPECT_EQ(check_licence(running("v25.2.0"), 90 * kDay).finding, Finding::ok);
  EXPECT_EQ(check_licence(running("v25.2.0"), 5 * kDay).finding, Finding::warning);
  EXPECT_THAT(check_licence(running("v25.2.0"), -2 * kDay).sentence, HasSubstr("2 days ago"));
  EXPECT_THAT(check_licence(running("v25.2.0"), {}).sentence, HasSubstr("unknown"));
}

TEST(Licence, IsNotNeededByTheRecordedServer) {
  EXPECT_EQ(check_licence(client::read_state(fixture("snapshot.json")), 0).sentence,
            "v22.1.0 needs no licence");
}

TEST(Licence, IsAProblemWhileANodeThrottlesWhateverItsExpiry) {
  auto state = running("v25.4.1");
  auto& source = state.sources.emplace_back();
  source.name = "gossip";
  source.error =
      "XXC02: The maximum number of concurrently open transactions has been "
      "reached because the license requires diagnostic reporting";
  const auto check = check_licence(state, 90 * 86'400);
  EXPECT_EQ(check.finding, Finding::problem);
  EXPECT_THAT(check.sentence, HasSubstr("refused the source gossip"));
}

TEST(Licence, IsReadFromALargePageWithHelpAndLabels) {
  const std::string name = "seconds_until_enterprise_license_expiry";
  std::string page = "# HELP " + name + " Seconds until expiry (0 if no license present)\n";
  while (page.size() < 1'200'000) page += "sql_exec_latency_bucket{node_id=\"1\",le=\"1e+06\"} 7\n";
  EXPECT_EQ(licence_in(page), std::nullopt);
  EXPECT_EQ(licence_in(page + name + " 0\n"), 0);
  EXPECT_EQ(licence_in(page + name + "{node_id=\"1\",team=\"a b\"} 3.1536e+07\n"), 31'536'000);
  EXPECT_EQ(licence_in(name + "{tenant=\"system\"} -60\n" + name + "{tenant=\"main\"} 0"), -60);
  EXPECT_EQ(licence_in(page + name + "_other 5\n"), std::nullopt);
  for (const char* cut_off : {"{node_id=\"1", " ", " NaN", " +Inf"}) {
    EXPECT_EQ(licence_in(page + name + cut_off), std::nullopt) << cut_off;
  }
}

TEST(Reach, IsThatOfThisMachine) {
  const auto state = client::read_state(fixture("snapshot.json"));
  const auto checks = check_reach(state, {{{1, "refused"}, {2, "refused"}}, {}});
  ASSERT_EQ(checks.size(), 1U) << "n2 is down, which is another line";
  EXPECT_THAT(checks[0].sentence, HasSubstr("n1 cannot be reached from this machine (refused)"));
}

}  // namespace
}  // namespace faultline::cli
