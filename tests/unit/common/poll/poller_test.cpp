#include "common/poll/poller.hpp"

#include <deque>

#include <gtest/gtest.h>
#include <spdlog/logger.h>
#include <spdlog/sinks/ostream_sink.h>

#include "tests/unit/common/base/silent_logger.hpp"

namespace faultline::poll {
namespace {

using std::chrono::milliseconds;

struct FakeClock final : Clock {
  WallTime wall() const override { return from_ms(1'000'000) + elapsed; }
  SteadyTime steady() const override { return SteadyTime{} + elapsed; }
  milliseconds elapsed{0};
};

/// Answers what is in the queue; each read takes as long as it says.
struct FakeSource final : Source<int> {
  explicit FakeSource(FakeClock& time) : clock(time) {}
  Result<int> read(Deadline deadline) override {
    last_budget = std::chrono::duration_cast<milliseconds>(deadline - clock.steady());
    clock.elapsed += takes;
    auto answer = answers.front();
    answers.pop_front();
    return answer;
  }
  std::optional<std::string> gateway() const override { return "n1"; }
  bool is_unfinished() const override { return unfinished; }
  Result<int> resume(Deadline deadline) override {
    ++resumed;
    return read(deadline);
  }
  bool unfinished = false;
  int resumed = 0;
  FakeClock& clock;
  std::deque<Result<int>> answers;
  milliseconds takes{5};
  milliseconds last_budget{0};
};

constexpr Cadence kCadence{milliseconds{2000}, milliseconds{200}, milliseconds{700}};

struct PollerTest : testing::Test {
  FakeClock clock;
  const ObserverClock observer_clock{clock};
  FakeSource source{clock};
  std::ostringstream lines;
  int rung = 0;
  Poller<int> poller{"gossip",
                     source,
                     observer_clock,
                     kCadence,
                     [this] { ++rung; },
                     Logger{std::make_shared<spdlog::logger>(
                         "test", std::make_shared<spdlog::sinks::ostream_sink_st>(lines))}};
  Error failure{ErrorCode::timeout, "no answer"};
};

TEST_F(PollerTest, EachKindOfReasonIsOneLineUntilItAnswersAgain) {
  const Error other{ErrorCode::unavailable, "refused"};
  source.answers = {failure, other, failure, other, 7, failure};
  for (int i = 0; i < 6; ++i) poller.step();
  const auto text = lines.str();
  const auto count = [&](const std::string& what) {
    std::size_t found = 0;
    for (auto at = text.find(what); at != std::string::npos; at = text.find(what, at + 1)) ++found;
    return found;
  };
  EXPECT_EQ(count("no answer"), 2U) << text;
  EXPECT_EQ(count("refused"), 1U) << text;
  EXPECT_EQ(count("works again"), 1U) << text;
}

TEST_F(PollerTest, AnUnfinishedReadIsResumedAtOnceUntilTheNextIsDue) {
  source.unfinished = true;
  source.takes = milliseconds{700};
  source.answers = {1, 2, 3, 4, 5};
  const auto due = poller.step();
  EXPECT_EQ(due, clock.steady());
  EXPECT_EQ(*poller.latest().part, 1) << "what there is, is passed on";
  poller.step();
  poller.step();
  EXPECT_EQ(source.resumed, 2);
  EXPECT_EQ(source.last_budget, milliseconds{600}) << "what is left of the interval";
  poller.step();
  poller.hurry();
  poller.step();
  EXPECT_EQ(source.resumed, 2) << "one read was due, and one was asked for";
}

TEST_F(PollerTest, AReadThatHasNothingToTellYetIsNoFailure) {
  source.unfinished = true;
  source.answers = {failure, failure};
  poller.step();
  EXPECT_EQ(poller.latest().reads, 0);
  EXPECT_EQ(lines.str(), "");
  source.answers = {Error{ErrorCode::unavailable, "refused"}};
  poller.step();
  EXPECT_EQ(poller.latest().health.error, "refused");
}

TEST_F(PollerTest, AGoodReadIsRememberedWithItsTimeAndRings) {
  source.answers = {7};
  const auto due = poller.step();
  const auto reading = poller.latest();
  EXPECT_EQ(*reading.part, 7);
  EXPECT_TRUE(reading.health.ok);
  EXPECT_EQ(reading.health.read_at, observer_clock.now());
  EXPECT_EQ(reading.health.gateway, "n1");
  EXPECT_DOUBLE_EQ(*reading.health.took_ms, 5.0);
  EXPECT_EQ(source.last_budget, kCadence.budget);
  EXPECT_EQ(rung, 1);
  EXPECT_EQ(due, SteadyTime{} + milliseconds{2000}) << "the rhythm is from start to start";
}

TEST_F(PollerTest, AFailureKeepsTheLastGoodPartWithItsAge) {
  source.answers = {7, failure};
  poller.step();
  const auto read_at = observer_clock.now();
  clock.elapsed += milliseconds{2000};
  poller.step();
  const auto reading = poller.latest();
  EXPECT_EQ(*reading.part, 7);
  EXPECT_FALSE(reading.health.ok);
  EXPECT_EQ(reading.health.error, "no answer");
  EXPECT_EQ(reading.health.read_at, read_at);
  EXPECT_EQ(reading.reads, 2);
}

struct Level {
  int value;
};
bool is_news(const Level& before, const Level& now) { return before.value != now.value; }

TEST(PollerNews, AtRestOnlyAChangeRings) {
  struct Levels final : Source<Level> {
    Result<Level> read(Deadline) override {
      const int value = values.front();
      values.erase(values.begin());
      if (value < 0) return Error{ErrorCode::timeout, "no answer"};
      return Level{value};
    }
    std::vector<int> values{1, 1, 2, -1, -1, 2, 2};
  } source;
  const SystemClock clock;
  const ObserverClock observer_clock{clock};
  int rung = 0;
  Poller<Level> poller{"x",
                       source,
                       observer_clock,
                       {milliseconds{1}, milliseconds{1}, milliseconds{1}},
                       [&] { ++rung; },
                       silent_logger()};
  std::vector<int> after_each;
  while (source.values.size() > 1) {
    poller.step();
    after_each.push_back(rung);
  }
  EXPECT_EQ(after_each, (std::vector<int>{1, 1, 2, 3, 3, 4}));
  poller.set_fast(true);
  poller.step();
  EXPECT_EQ(rung, 5) << "while something happens every read counts";
}

TEST_F(PollerTest, NothingReadYetIsNotAGoodReading) {
  const auto reading = poller.latest();
  EXPECT_EQ(reading.part, nullptr);
  EXPECT_FALSE(reading.health.ok);
  EXPECT_EQ(reading.reads, 0);
}

TEST_F(PollerTest, AnOutageOfAnyLengthIsTwoLines) {
  source.answers = {failure, failure, failure, failure, 1, 2};
  for (int i = 0; i < 6; ++i) poller.step();
  const auto text = lines.str();
  EXPECT_EQ(std::count(text.begin(), text.end(), '\n'), 2) << text;
}

TEST_F(PollerTest, AReadLongerThanItsPauseIsFollowedByABreath) {
  source.answers = {7};
  source.takes = milliseconds{5000};
  const auto due = poller.step();
  EXPECT_EQ(due, clock.steady() + milliseconds{10});
}

TEST_F(PollerTest, ALongPollIsRepeatedAtOnceUnlessItEndedEarly) {
  auto cadence = kCadence;
  cadence.is_long_poll = true;
  Poller<int> waiting{"x", source, observer_clock, cadence, {}, silent_logger()};
  source.answers = {7, 8};
  source.takes = milliseconds{5000};
  const auto due = waiting.step();
  EXPECT_EQ(due, clock.steady());
  source.takes = milliseconds{5};
  EXPECT_EQ(waiting.step(), due + kCadence.rest);
}

TEST_F(PollerTest, FastIsFast) {
  source.answers = {7};
  poller.set_fast(true);
  EXPECT_EQ(poller.step(), SteadyTime{} + milliseconds{200});
}

TEST_F(PollerTest, WhileNobodyWatchesItIsSlowerUnlessItFailsOrSomethingHappens) {
  auto cadence = kCadence;
  cadence.unwatched = milliseconds{7000};
  bool unwatched = false;
  Poller<int> slow{"process",
                   source,
                   observer_clock,
                   cadence,
                   {},
                   make_logger("test"),
                   [&] { return unwatched; }};
  const auto pause = [&] {
    const auto began = clock.steady();
    return slow.step() - began;
  };
  source.answers = {1, 1, failure, 1};
  EXPECT_EQ(pause(), cadence.rest);
  unwatched = true;
  const auto before = clock.steady().time_since_epoch();
  const auto to_tick = pause();
  EXPECT_EQ((before + to_tick) % kTick, milliseconds{0});
  EXPECT_LE(to_tick, cadence.unwatched);
  EXPECT_GT(to_tick, cadence.unwatched - kTick);
  EXPECT_LT(pause(), milliseconds{5000});
  slow.set_fast(true);
  EXPECT_EQ(pause(), cadence.fast);
}

TEST(Cadence, FailuresBackOffToTwiceTheRestAndNeverBeyond) {
  for (int failures = 1; failures < 40; ++failures) {
    for (const double jitter : {-1.0, 0.0, 1.0}) {
      EXPECT_LE(pause_after(kCadence, false, failures, jitter), kCadence.rest * 2);
      EXPECT_LE(pause_after(kCadence, true, failures, jitter), kCadence.rest);
    }
  }
  EXPECT_EQ(pause_after(kCadence, true, 1, 0.0), milliseconds{200});
  EXPECT_EQ(pause_after(kCadence, true, 3, 0.0), milliseconds{800});
  EXPECT_EQ(pause_after(kCadence, false, 9, 0.0), milliseconds{4000});
  constexpr Cadence kLongPoll{milliseconds{10}, milliseconds{10}, milliseconds{1700},
                              milliseconds{500}};
  EXPECT_EQ(pause_after(kLongPoll, false, 0, 0.0), milliseconds{10});
  EXPECT_EQ(pause_after(kLongPoll, false, 9, 0.0), milliseconds{500});
}

TEST_F(PollerTest, TheFastIntervalGrowsWithTheClusterUpToTheIntervalAtRest) {
  const auto pause_with = [&](std::size_t nodes, bool grows) {
    auto cadence = kCadence;
    cadence.grows_with_nodes = grows;
    Poller<int> sized{"process",       source, observer_clock,       cadence, {},
                      silent_logger(), {},     [=] { return nodes; }};
    sized.set_fast(true);
    source.answers = {1};
    const auto began = clock.steady();
    return sized.step() - began;
  };
  EXPECT_EQ(pause_with(0, true), kCadence.fast);
  EXPECT_EQ(pause_with(20, true), kCadence.fast);
  EXPECT_EQ(pause_with(50, true), milliseconds{500});
  EXPECT_EQ(pause_with(1000, true), kCadence.rest);
  EXPECT_EQ(pause_with(1000, false), kCadence.fast);
}

struct Unchanged {};
bool is_news(const Unchanged& /*before*/, const Unchanged& /*now*/) { return false; }

TEST_F(PollerTest, InALargeClusterAFastReadRingsOnlyForNews) {
  struct Same final : Source<Unchanged> {
    Result<Unchanged> read(Deadline /*deadline*/) override { return Unchanged{}; }
  } same;
  std::size_t nodes = kManyNodes;
  auto cadence = kCadence;
  cadence.grows_with_nodes = true;
  Poller<Unchanged> sized{"process",       same, observer_clock,       cadence, [this] { ++rung; },
                          silent_logger(), {},   [&] { return nodes; }};
  sized.set_fast(true);
  sized.step();
  sized.step();
  EXPECT_EQ(rung, 2);
  nodes = 200;
  sized.step();
  EXPECT_EQ(rung, 2);
}

TEST(WakeupTest, ARingBeforeTheWaitIsNotLost) {
  Wakeup bell;
  const std::stop_source stop;
  bell.ring();
  bell.ring();
  EXPECT_EQ(bell.wait(stop.get_token(), SteadyTime::max()), Wakeup::By::ring);
  EXPECT_EQ(bell.wait(stop.get_token(), std::chrono::steady_clock::now()), Wakeup::By::time);
}

TEST(PollerThread, EndsWhileItWaits) {
  SystemClock clock;
  const ObserverClock observer_clock{clock};
  struct Always final : Source<int> {
    Result<int> read(Deadline) override { return 1; }
  } source;
  Wakeup read;
  Poller<int> poller{"x",
                     source,
                     observer_clock,
                     {std::chrono::hours{1}, std::chrono::hours{1}, milliseconds{10}},
                     [&] { read.ring(); },
                     silent_logger()};
  poller.start();
  const std::stop_source never;
  EXPECT_EQ(read.wait(never.get_token(), SteadyTime::max()), Wakeup::By::ring);
  poller.hurry();
  EXPECT_EQ(read.wait(never.get_token(), SteadyTime::max()), Wakeup::By::ring);
  poller.request_stop();
}

}  // namespace
}  // namespace faultline::poll
