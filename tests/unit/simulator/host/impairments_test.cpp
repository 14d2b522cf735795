// What a simulated fault does to messages and writes, and when it ends.
#include "simulator/host/impairments.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "simulator/host/fault_control.hpp"
#include "simulator/host/options.hpp"

namespace faultline::sim::host {
namespace {

using cluster::kMillisecond;
using cluster::kSecond;

struct Impaired : testing::Test {
  void hold(const Impairment& what) { faults.hold("f-1", what, 60 * kSecond, 30 * kSecond, now); }
  void run(int seconds) {
    for (int i = 0; i < seconds * 10; ++i) faults.expire(now += 100 * kMillisecond);
  }
  Impairments faults{1.0, 7};
  Time now = 1'000 * kSecond;
};

TEST_F(Impaired, ACutOfOneWayStopsThatWayAndNewConnectionsOfItsPeersAlone) {
  hold({.peers = {"b:1"}, .in = true, .loss_percent = 100});
  EXPECT_TRUE(faults.cuts("b:1", Way::in));
  EXPECT_FALSE(faults.cuts("b:1", Way::out));
  EXPECT_FALSE(faults.lets_connect("b:1"));
  EXPECT_TRUE(faults.lets_connect("b:2"));
  faults.arrival("b:2", Way::in, 0, now);
  EXPECT_EQ(faults.renew("f-1"), 0) << "no proof";
  faults.arrival("b:1", Way::in, 0, now);
  EXPECT_EQ(faults.renew("f-1"), 1);
}

TEST_F(Impaired, ItEndsWhenChaosdIsSilentForALease) {
  hold({.out = true, .loss_percent = 100});
  run(29);
  EXPECT_TRUE(faults.cuts("b:1", Way::out));
  run(2);
  EXPECT_FALSE(faults.cuts("b:1", Way::out));
  EXPECT_EQ(faults.renew("f-1"), std::nullopt);
}

TEST_F(Impaired, ItOutlastsAPauseOfTheNodeButNotItsDeadline) {
  hold({.out = true, .loss_percent = 100});
  faults.expire(now += 50 * kSecond);
  EXPECT_TRUE(faults.renew("f-1"));
  run(10);
  EXPECT_FALSE(faults.renew("f-1"));
}

TEST_F(Impaired, MessagesAreLateAndStayInOrder) {
  hold({.out = true, .delay = 100 * kMillisecond, .jitter = 50 * kMillisecond});
  Time previous = 0;
  for (int i = 0; i < 100; ++i, now += kMillisecond) {
    const Time due = faults.arrival("b:1", Way::out, previous, now);
    EXPECT_GE(due, std::max(previous, now + 50 * kMillisecond));
    EXPECT_LE(due, now + 150 * kMillisecond);
    previous = due;
  }
}

TEST_F(Impaired, AllPeersShareTheBandwidth) {
  hold({.out = true, .rate_kbit = 8});
  faults.transmit("b:1", 1'000, now);
  EXPECT_NEAR(static_cast<double>(faults.transmit("c:1", 1'000, now) - now), 2e9, 2e6);
}

// Recorded with 30 % loss: an UPSERT through that node took 80 ms at the median and 2.3 s at p99,
// and no node lost its liveness. Its few messages each take no longer than that.
TEST_F(Impaired, LossMakesMostMessagesALittleLateAndSomeBySeconds) {
  hold({.out = true, .loss_percent = 30});
  std::vector<Time> delays;
  Time previous = 0;
  for (int i = 0; i < 20'000; ++i, now += 50 * kMillisecond) {
    previous = faults.arrival("b:1", Way::out, previous, now);
    delays.push_back(previous - now);
  }
  std::ranges::sort(delays);
  EXPECT_LT(delays[delays.size() / 2], 200 * kMillisecond);
  EXPECT_GT(delays[delays.size() * 99 / 100], kSecond);
}

TEST_F(Impaired, ASlowDiskSyncsWhatHasGatheredAtOnce) {
  hold({.disk_syncs_per_second = 10});
  EXPECT_EQ(faults.sync(100, now), 0U);
  EXPECT_EQ(faults.sync(200, now + 50 * kMillisecond), 0U);
  EXPECT_EQ(faults.sync(300, now + 100 * kMillisecond), 100U);
  EXPECT_EQ(faults.sync(300, now + 200 * kMillisecond), 300U);
}

TEST_F(Impaired, AStalledDiskSyncsNothingUntilItIsReleased) {
  hold({.disk_bytes_per_second = 2});
  faults.sync(1, now);
  EXPECT_EQ(faults.sync(2, now + 20 * kSecond), 0U);
  EXPECT_EQ(faults.sync_age(now + 20 * kSecond), 20 * kSecond);
  faults.release("f-1");
  EXPECT_EQ(faults.sync(2, now + 20 * kSecond), 2U);
  EXPECT_EQ(faults.sync_age(now + 20 * kSecond), 0);
}

TEST_F(Impaired, ARequestThatIsWrongOrForAnotherProcessIsRefused) {
  for (const char* request : {R"({"verb":"hold","fault":"f-1","pid":0})", R"({"verb":"renew"})",
                              R"({"verb":"hold","pid":"x"})", R"({"verb":7})"}) {
    const auto answer = answer_fault_control(faults, request, now).value_or("");
    EXPECT_NE(answer.find(R"("ok":false)"), std::string::npos) << request;
  }
  EXPECT_TRUE(faults.ids().empty());
  EXPECT_EQ(answer_fault_control(faults, R"({"verb":"status"})", now), std::nullopt);
}

TEST(HostOptions, AddressesAndTheOrderOfFlagsAreAsInCockroach) {
  EXPECT_EQ(parse({"start", "--insecure"}).value().start.listen.host, "");
  EXPECT_EQ(parse({"start", "--insecure", "--listen-addr=a"}).value().start.advertise_http_address,
            "a:8080");
  EXPECT_EQ(parse({"--host=a:1", "init", "--insecure"}).value().host, "a:1");
}

}  // namespace
}  // namespace faultline::sim::host
