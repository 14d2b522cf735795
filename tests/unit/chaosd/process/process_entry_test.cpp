#include "chaosd/process/pidfd.hpp"

#include <gtest/gtest.h>

#include <csignal>
#include <fstream>

#include <unistd.h>

#include "chaosd/process/pid_file.hpp"
#include "chaosd/process/proc_entry.hpp"
#include "tests/unit/chaosd/few_descriptors.hpp"
#include "tests/unit/chaosd/temporary_folder.hpp"

namespace faultline::chaos {
namespace {

using Words = std::vector<std::string>;

constexpr auto kStat =
    "4242 (crdbsim) T 1 4242 4242 0 -1 4194304 1 2 3 4 5 6 7 8 20 0 9 0 987654 11 12 13";

TEST(ProcEntry, StateAndStartAreReadFromStat) {
  const auto stat = parse_stat(kStat);
  ASSERT_TRUE(stat);
  EXPECT_EQ(stat->state, 'T');
  EXPECT_EQ(stat->start_ticks, 987654U);
}

TEST(ProcEntry, ANameFullOfParenthesesAndBlanksIsSkipped) {
  std::string text = kStat;
  const auto stat = parse_stat(text.replace(text.find("crdbsim"), 7, "a) R 1 (b"));
  ASSERT_TRUE(stat);
  EXPECT_EQ(stat->state, 'T');
  EXPECT_EQ(stat->start_ticks, 987654U);
}

TEST(ProcEntry, WhatIsNoStatLineIsNothing) {
  for (const char* text : {"", "x", "1 (a)", "1 (a) ", "1 (a) R 1 2 3",
                           "1 (a) R 1 2 3 4 5 6 7 8 9 0 "
                           "1 2 3 4 5 6 7 8 x"}) {
    EXPECT_FALSE(parse_stat(text)) << text;
  }
}

TEST(ProcEntry, OurOwnEntryIsAliveAndStartedInThePast) {
  const auto stat = read_stat(::getpid());
  ASSERT_TRUE(stat);
  EXPECT_FALSE(is_over(*stat));
  const auto started = started_at(stat->start_ticks);
  const auto now = std::chrono::system_clock::now();
  EXPECT_LE(started, now + std::chrono::seconds{1});
  EXPECT_GT(started, now - std::chrono::minutes{10});
  EXPECT_FALSE(read_command(::getpid())->empty());
}

TEST(ProcEntry, OnlyWhatIsNotThereIsNotFound) {
  const TemporaryFolder folder;
  const std::string file = folder.path() + "/pid";
  std::ofstream{file} << ::getpid();
  constexpr pid_t kNone = 1 << 30;  // More than the kernel ever gives.
  const auto codes = [&](pid_t pid, const std::string& pid_file) {
    const auto code = [](const auto& result) {
      return result ? std::optional<ErrorCode>{} : result.error().code;
    };
    return std::vector{code(read_stat(pid)), code(read_command(pid)),
                       code(read_pid_file(pid_file))};
  };
  using Codes = std::vector<std::optional<ErrorCode>>;
  EXPECT_EQ(codes(::getpid(), file), Codes(3));
  EXPECT_EQ(codes(kNone, folder.path() + "/none"), Codes(3, ErrorCode::not_found));
  const FewDescriptors none{0};
  EXPECT_EQ(codes(::getpid(), file), Codes(3, ErrorCode::unavailable));
}

TEST(ProcEntry, AProcessIsOverWithItsLastThread) {
  EXPECT_EQ(parse_stat(kStat)->threads, 9);
  EXPECT_FALSE(is_over(ProcStat{'Z', 1, 2}));
  EXPECT_TRUE(is_over(ProcStat{'Z', 1, 1}));
}

TEST(ProcEntry, WithoutAPidfdAReusedPidGetsNoSignalAndUnknownIsNotEnded) {
  const auto self = ProcessId::of(::getpid()).value();
  const ProcessId earlier{self.pid, self.started - 1};
  EXPECT_TRUE(earlier.send(SIGKILL));
  EXPECT_TRUE(earlier.ends_within({}));
  const FewDescriptors none{0};
  EXPECT_FALSE(self.ends_within({}));
  EXPECT_FALSE(self.send(0));
}

TEST(ProcEntry, ADifferenceNamesTheFlagsThatDiffer) {
  const Words argv{"cockroach", "start", "--store=a", "--insecure"};
  EXPECT_EQ(difference({"/bin/cockroach", "start", "--store=b", "--insecure"}, argv),
            "it has --store=b, and not --store=a");
  EXPECT_EQ(
      difference({"sh", "cockroach", "start", "--store=a", "--insecure", "--cache=1GiB"}, argv),
      "it also has --cache=1GiB");
  EXPECT_EQ(difference({"cockroach", "start", "--store=a"}, argv), "it has no --insecure");
  EXPECT_EQ(difference({"cockroach", "start", "--insecure", "--store=a"}, argv),
            "it has the same flags in another order");
  EXPECT_EQ(difference({"/bin/sleep", "5"}, argv), "it is /bin/sleep, and not cockroach");
}

TEST(ProcEntry, ACommandIsTheSameWhenProgramAndAllArgumentsAre) {
  const Words argv{"build/bin/crdbsim", "start", "--store=n2"};
  EXPECT_TRUE(is_command_of({"build/bin/crdbsim", "start", "--store=n2"}, argv));
  EXPECT_TRUE(is_command_of({"/work/build/bin/crdbsim", "start", "--store=n2"}, argv));
  EXPECT_TRUE(is_command_of({"/bin/sh", "build/bin/crdbsim", "start", "--store=n2"}, argv));
}

TEST(ProcEntry, AnotherNodeOfTheSameProgramIsNotIt) {
  const Words argv{"crdbsim", "start", "--store=n2"};
  EXPECT_FALSE(is_command_of({"crdbsim", "start", "--store=n3"}, argv));
  EXPECT_FALSE(is_command_of({"crdbsim", "start", "--store=n2", "--background"}, argv));
  EXPECT_FALSE(is_command_of({"other", "start", "--store=n2"}, argv));
  EXPECT_FALSE(is_command_of({"start", "--store=n2"}, argv));
  EXPECT_FALSE(is_command_of({}, argv));
  EXPECT_FALSE(is_command_of({"crdbsim"}, {}));
}

}  // namespace
}  // namespace faultline::chaos
