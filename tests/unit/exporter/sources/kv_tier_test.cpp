#include "exporter/sources/kv_tier.hpp"

#include <set>

#include <gmock/gmock.h>

#include "exporter/sources/gossip.hpp"
#include "tests/unit/exporter/sql/sql_error.hpp"
#include "tests/unit/exporter/stepped_clock.hpp"

namespace faultline::sources {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;

/// A tier whose inner source fails on demand, and whose nodes' liveness records expire on demand.
struct Tier : testing::Test {
  struct Inner final : poll::Source<int> {
    Result<int> read(Deadline) override {
      ++reads;
      if (error) return *error;
      return reads;
    }
    int reads = 0;
    std::optional<Error> error;
  };
  struct Session final : sql::Session {
    Session(Tier& owner, std::string at) : tier(owner), address(std::move(at)) {}
    Result<sql::Rows> query(const std::string& statement, Deadline) override {
      EXPECT_EQ(statement, GossipSource::kStatement);
      ++tier.checks;
      if (tier.check_error) return *tier.check_error;
      sql::Row row{"1", "1",      tier.expired_at.contains(address) ? "99.0,0" : "105.0,0",
                   "f", "active", "100.0"};
      row.resize(14);
      return sql::Rows{row};
    }
    std::int64_t generation() const override { return 1; }
    Tier& tier;
    std::string address;
  };

  Result<int> read() { return tier.read(std::chrono::steady_clock::now() + seconds{5}); }

  test::SteppedClock clock;
  Inner inner;
  int checks = 0;
  std::optional<Error> check_error;
  std::set<std::string> expired_at;
  Roster roster{{"a:1", "b:1"}, {}};
  GatewaySession session{
      "tier", roster,
      [this](const std::string& at) { return std::make_unique<Session>(*this, at); },
      milliseconds{500}, false};
  KvTier<int> tier{inner, session, clock};
};

TEST_F(Tier, ReadsAtRestNeedNoCheckUntilOneFails) {
  for (int i = 0; i < 4; ++i) {
    ASSERT_TRUE(read());
    clock.advance(seconds{60});
  }
  EXPECT_EQ(checks, 1);
  inner.error = Error{ErrorCode::timeout, "no response"};
  expired_at = {"a:1", "b:1"};
  EXPECT_FALSE(read());
  EXPECT_FALSE(read());
  EXPECT_EQ(inner.reads, 5) << "the second time only gossip is asked";
}

TEST_F(Tier, IsOffWhileAllLivenessRecordsHaveExpiredAndReturnsWithTheFirst) {
  expired_at = {"a:1", "b:1"};
  for (int second = 0; second < 300; ++second) {
    ASSERT_FALSE(read());
    EXPECT_THAT(tier.off(), HasSubstr("all liveness records have expired"));
    clock.advance(seconds{1});
  }
  EXPECT_EQ(inner.reads, 0) << "the tier itself is not asked";
  expired_at.clear();
  ASSERT_TRUE(read());
  EXPECT_EQ(tier.off(), "");
}

TEST_F(Tier, AGatewayThatIsCutOffIsLeftForAnother) {
  expired_at = {"a:1"};
  EXPECT_FALSE(read());
  EXPECT_TRUE(read());
  EXPECT_EQ(session.gateway(), "b:1");
}

TEST_F(Tier, IsOffWhileEvenGossipTimesOut) {
  check_error = test::sql_error("57014: too long");
  EXPECT_FALSE(read());
  EXPECT_THAT(tier.off(), HasSubstr("57014"));
  EXPECT_EQ(inner.reads, 0);
}

TEST_F(Tier, AUserWhoMayNotReadGossipStillReadsTheTier) {
  check_error = Error{ErrorCode::forbidden, "run GRANT"};
  EXPECT_TRUE(read());
}

TEST_F(Tier, ARefusedLoginIsAFailureAndNoReasonToBeOff) {
  check_error = Error{ErrorCode::unauthorized, "login refused"};
  EXPECT_EQ(read().error().message, "login refused");
  EXPECT_EQ(tier.off(), "");
}

TEST_F(Tier, ThreeFailuresInARowOpenTheBreakerAndItsPauseGrows) {
  inner.error = Error{ErrorCode::timeout, "no response"};
  for (int i = 0; i < KvTier<int>::kFailuresMax; ++i) {
    EXPECT_FALSE(read());
    EXPECT_EQ(tier.off(), "") << "it was asked";
  }
  EXPECT_FALSE(read());
  EXPECT_THAT(tier.off(), HasSubstr("paused for 15 s after 3 failures in a row"));
  EXPECT_EQ(inner.reads, 3);
  clock.advance(KvTier<int>::kPause);
  EXPECT_FALSE(read());
  EXPECT_EQ(inner.reads, 4) << "one try";
  EXPECT_FALSE(read());
  EXPECT_THAT(tier.off(), HasSubstr("30 s"));
  clock.advance(KvTier<int>::kPauseMax);
  inner.error.reset();
  EXPECT_TRUE(read());
  EXPECT_TRUE(read());
}

}  // namespace
}  // namespace faultline::sources
