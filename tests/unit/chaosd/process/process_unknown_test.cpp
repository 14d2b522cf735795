// Processes that could not be checked, or that are not what the process file says.
#include <gmock/gmock.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "tests/unit/chaosd/few_descriptors.hpp"
#include "tests/unit/chaosd/process/process_runtime_under_test.hpp"

namespace faultline::chaos {
namespace {

using ::testing::HasSubstr;

TEST_F(ProcessRuntimeTest, AProcessWithOtherFlagsThanTheFileIsUnknownAndNeverTouched) {
  const auto& real = add("n1", {"sleep", "86402"});
  ProcessRuntime before{specs_};
  ASSERT_TRUE(before.start("process:n1", in(5s)));
  auto wrong = real;
  wrong.argv = {"sleep", "86403"};
  ProcessRuntime runtime{{wrong}};
  const auto targets = runtime.list(in(1s));
  ASSERT_TRUE(targets);
  EXPECT_EQ(targets->front().state, ContainerState::unknown);
  EXPECT_THAT(targets->front().reason, HasSubstr("it has 86402, and not 86403"));
  EXPECT_EQ(runtime.inspect("process:n1", in(1s))->state, ContainerState::unknown);
  for (const auto& done :
       {runtime.stop("process:n1", 0s, in(1s)), runtime.kill("process:n1", in(1s)),
        runtime.pause("process:n1", in(1s)), runtime.unpause("process:n1", in(1s)),
        runtime.start("process:n1", in(1s))}) {
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error().code, ErrorCode::conflict);
  }
  EXPECT_EQ(state(before, "n1"), ContainerState::running);
}

TEST_F(ProcessRuntimeTest, WithoutAPidFileATargetWhosePortAnswersIsUnknown) {
  const int listener = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  ASSERT_EQ(::bind(listener, reinterpret_cast<sockaddr*>(&address), size), 0);
  ASSERT_EQ(::getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size), 0);
  add_sleeper("n1").addresses = {"localhost:" + std::to_string(ntohs(address.sin_port))};
  ProcessRuntime runtime{specs_};
  EXPECT_EQ(state(runtime, "n1"), ContainerState::exited);
  ASSERT_EQ(::listen(listener, 4), 0);
  const auto target = runtime.inspect("process:n1", in(1s));
  ASSERT_TRUE(target);
  EXPECT_EQ(target->state, ContainerState::unknown);
  EXPECT_THAT(target->reason, HasSubstr("something responds at localhost:"));
  for (int look = 0; look < 10; ++look) {
    EXPECT_EQ(state(runtime, "n1"), ContainerState::unknown) << "its queue of connections fills";
  }
  ::close(listener);
  EXPECT_EQ(state(runtime, "n1"), ContainerState::exited);
}

TEST_F(ProcessRuntimeTest, ADeletedPidFileChangesNothing) {
  const auto& spec = add_sleeper("n1");
  ProcessRuntime runtime{specs_};
  ASSERT_TRUE(runtime.start("process:n1", in(5s)));
  ASSERT_TRUE(runtime.pause("process:n1", in(5s)));
  const auto run = runtime.inspect("process:n1", in(1s))->instance;
  std::filesystem::remove(spec.pid_file);
  EXPECT_EQ(state(runtime, "n1"), ContainerState::paused);
  ASSERT_TRUE(runtime.unpause("process:n1", in(5s)));
  EXPECT_EQ(state(runtime, "n1"), ContainerState::running);
  ASSERT_TRUE(runtime.kill("process:n1", in(5s)));
  const auto ended = runtime.inspect("process:n1", in(1s));
  EXPECT_EQ(ended->state, ContainerState::exited);
  EXPECT_TRUE(runtime.is_same_run(run, ended->instance));
}

TEST_F(ProcessRuntimeTest, OnlyTheVeryRunThatTheJournalNamesIsFoundWithoutAPidFile) {
  auto spec = add_sleeper("n1");
  ProcessRuntime before{specs_};
  ASSERT_TRUE(before.start("process:n1", in(5s)));
  const auto run = before.inspect("process:n1", in(1s))->instance;
  std::filesystem::remove(spec.pid_file);
  const auto state_after = [&](const std::string& instance) {
    spec.last_run = std::make_shared<LastRun>();
    ProcessRuntime restarted{{spec}};
    restarted.recall("process:n1", instance);
    return state(restarted, "n1");
  };
  EXPECT_EQ(state_after(run), ContainerState::running);
  EXPECT_EQ(state_after("other-boot" + run.substr(run.find('/'))), ContainerState::exited);
  EXPECT_EQ(state_after(std::string{run}.insert(run.find('/') + 1, "1")), ContainerState::exited);
}

/// How many files can still be opened: at each number another one of the checks fails.
class WithFewDescriptorsTest : public ProcessRuntimeTest,
                               public ::testing::WithParamInterface<rlim_t> {};
INSTANTIATE_TEST_SUITE_P(Left, WithFewDescriptorsTest, ::testing::Values(0, 1));

TEST_P(WithFewDescriptorsTest, WhatCannotBeCheckedIsNeverTakenForGone) {
  add_sleeper("n1");
  ProcessRuntime runtime{specs_};
  ASSERT_TRUE(runtime.start("process:n1", in(5s)));
  ASSERT_TRUE(runtime.pause("process:n1", in(5s)));
  std::ignore = runtime.list(in(1s));
  {
    const FewDescriptors few{GetParam()};
    EXPECT_EQ(runtime.list(in(1s)).error().code, ErrorCode::unavailable);
    for (const auto& done :
         {runtime.stop("process:n1", 0s, in(1s)), runtime.kill("process:n1", in(1s)),
          runtime.pause("process:n1", in(1s)), runtime.unpause("process:n1", in(1s)),
          runtime.start("process:n1", in(1s))}) {
      ASSERT_FALSE(done);
      EXPECT_EQ(done.error().code, ErrorCode::unavailable);
    }
    const auto target = runtime.inspect("process:n1", in(1s));
    ASSERT_FALSE(target);
    EXPECT_EQ(target.error().code, ErrorCode::unavailable);
    const auto until = in(60ms);
    EXPECT_TRUE(runtime.wait_for_change(until, {}));
    EXPECT_GE(std::chrono::steady_clock::now(), until) << "it is no change either";
  }
  EXPECT_EQ(state(runtime, "n1"), ContainerState::paused);
}

}  // namespace
}  // namespace faultline::chaos
