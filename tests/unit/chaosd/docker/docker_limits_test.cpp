#include "chaosd/docker/docker_limits.hpp"

#include <algorithm>

#include <gmock/gmock.h>

#include "tests/unit/chaosd/deadline_in.hpp"
#include "tests/unit/chaosd/docker/docker_fake_engine.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;

const std::string kLimited = "1fe098e7b5867fe079c458dd5d9d7020ac61de2b1e043c7c9d78ce3a313aaa64";
constexpr std::int64_t kGigabyte = 1024 * 1024 * 1024;
const std::string kAtOnce = R"({"Memory":1073741824,"MemorySwap":-1})";
const std::string kInSteps = R"({"Memory":1073741824,"MemorySwap":9223372036854771712})";

/// An Engine whose kernel refuses some updates, as runc tells it.
class LimitsTest : public ::testing::Test {
 protected:
  FakeEngine::Answer answer(const std::string& request) {
    if (request.starts_with("GET ")) return {200, shown};
    updates.push_back(engine.body());
    const bool refused = std::find(refuses.begin(), refuses.end(), engine.body()) != refuses.end();
    if (!refused) return {200, R"({"Warnings":null})"};
    return {500, R"({"message":"memory.limit_in_bytes: invalid argument"})"};
  }

  std::string shown = "{}";
  std::vector<std::string> refuses;
  std::vector<std::string> updates;
  net::AddressBook book;
  FakeEngine engine{[this](const std::string& request) { return answer(request); }};
  DockerEngine client{engine.host(), book};
  DockerLimits limits{client};
};

// The Engine passes only a positive limit of swap on to the kernel.
TEST_F(LimitsTest, NoLimitOfSwapIsPutBackAsTheLargestNumberFirst) {
  for (const std::int64_t none : {-1, 0}) {
    updates.clear();
    EXPECT_TRUE(limits.set_memory(kLimited, {.memory = kGigabyte, .memory_swap = none}, in(20s)));
    EXPECT_THAT(updates, ElementsAre(kInSteps, kAtOnce));
  }
}

// With cgroups v2 the limit of swap is the difference of the two numbers.
TEST_F(LimitsTest, LiftingBothLimitsLeavesRoomForSwap) {
  EXPECT_TRUE(limits.set_memory(kLimited, {}, in(20s)));
  EXPECT_THAT(updates,
              ElementsAre(R"({"Memory":4611686018427387904,"MemorySwap":9223372036854771712})",
                          R"({"Memory":9223372036854771712,"MemorySwap":-1})"));
}

TEST_F(LimitsTest, TheMachineIsWhatTheEngineSaysAndWhatItDoesNotSayIsNotKnown) {
  std::string info = R"({"NCPU":4,"MemTotal":16777216})";
  FakeEngine other{[&](const std::string&) { return FakeEngine::Answer{200, info}; }};
  DockerEngine asked{other.host(), book};
  const auto machine = DockerLimits{asked}.machine_of(kLimited, in(2s));
  ASSERT_TRUE(machine);
  EXPECT_EQ(machine->cpus, 4);
  EXPECT_EQ(machine->memory, 16'777'216);
  info = "{}";
  EXPECT_EQ(DockerLimits{asked}.machine_of(kLimited, in(2s))->cpus, 0);
  info = "[";
  EXPECT_FALSE(DockerLimits{asked}.machine_of(kLimited, in(2s)));
}

TEST_F(LimitsTest, ARefusalIsAnErrorAndNothingElseIsTried) {
  refuses = {kAtOnce, kInSteps};
  EXPECT_FALSE(limits.set_memory(kLimited, {.memory = kGigabyte, .memory_swap = -1}, in(2s)));
  EXPECT_THAT(updates, ElementsAre(kInSteps));
}

TEST_F(LimitsTest, ALimitOfSwapIsNeverPutBackAsAnother) {
  const std::string both = R"({"Memory":1073741824,"MemorySwap":2147483648})";
  refuses = {both};
  EXPECT_FALSE(
      limits.set_memory(kLimited, {.memory = kGigabyte, .memory_swap = 2 * kGigabyte}, in(2s)));
  EXPECT_THAT(updates, ElementsAre(both));
}

TEST_F(LimitsTest, LiftingALimitOfTheCpuIsNeverWrittenAsZero) {
  for (const Limits& one :
       {Limits{}, Limits{0, 20'000}, Limits{50'000, 20'000}, Limits{0, 0, 500'000'000}}) {
    EXPECT_TRUE(limits.set_cpu(kLimited, one, in(2s)));
  }
  EXPECT_THAT(updates,
              ElementsAre(R"({"CpuQuota":-1})", R"({"CpuQuota":20000})",
                          R"({"CpuPeriod":50000,"CpuQuota":20000})", R"({"NanoCpus":500000000})"));
}

TEST_F(LimitsTest, OnPodmanAQuotaThatNoMachineReachesStandsForNone) {
  shown = R"({"Rootless":false,"HostConfig":{"CpuQuota":1000000000,"NanoCpus":10000000000000}})";
  EXPECT_TRUE(limits.set_cpu(kLimited, {}, in(20s)));
  EXPECT_THAT(updates, ElementsAre(R"({"CpuQuota":1000000000})"));
  EXPECT_EQ(limits.read(kLimited, in(20s)).value(), (Limits{0, -1}));
  shown = "unreadable";
  EXPECT_TRUE(limits.set_cpu(kLimited, {}, in(20s))) << "the Engine is asked only once what it is";
}

TEST_F(LimitsTest, LimitsAreReadAsTheyAreWrittenDown) {
  std::string body =
      R"({"HostConfig":{"CpuPeriod":0,"CpuQuota":-1,"NanoCpus":0,"Memory":1024,"MemorySwap":-1}})";
  FakeEngine other{[&](const std::string&) { return FakeEngine::Answer{200, body}; }};
  DockerEngine asked{other.host(), book};
  const auto now = DockerLimits{asked}.read(kLimited, in(2s));
  ASSERT_TRUE(now) << now.error().message;
  EXPECT_EQ(*now, (Limits{0, -1, 0, 1024, -1}));
  EXPECT_EQ(*read_limits(to_text(*now)), *now);
  for (const char* text : {"1/2/3/4", "1/2/3/4/5/6", "1/2/x/4/5"}) EXPECT_FALSE(read_limits(text));
  body = "{}";
  EXPECT_FALSE(DockerLimits{asked}.read(kLimited, in(2s)));
  EXPECT_FALSE(DockerLimits{asked}.memory_used(kLimited, in(2s))) << "unknown is not zero";
}

}  // namespace
}  // namespace faultline::chaos
