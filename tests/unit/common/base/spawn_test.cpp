#include "common/base/spawn.hpp"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <string>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/descriptor.hpp"

namespace faultline {
namespace {

struct SpawnPipe {
  SpawnPipe() {
    std::array<int, 2> ends{};
    EXPECT_EQ(::pipe2(ends.data(), O_CLOEXEC), 0);
    reader = Descriptor{ends[0]};
    writer = Descriptor{ends[1]};
  }
  Descriptor reader;
  Descriptor writer;
};

int status_of_spawned(pid_t pid) {
  int status = -1;
  EXPECT_EQ(::waitpid(pid, &status, 0), pid);
  return status;
}

/// Runs the program to its end, and returns what it wrote to stdout.
std::string output_of_spawned(SpawnRequest&& request) {
  SpawnPipe pipe;
  request.output = pipe.writer.get();
  const Spawned spawned = spawn_program(request);
  EXPECT_EQ(spawned.error, 0);
  pipe.writer.reset();
  std::string text;
  for (char byte = 0; ::read(pipe.reader.get(), &byte, 1) == 1;) text += byte;
  if (spawned.pid > 0) status_of_spawned(spawned.pid);
  return text;
}

ExecList shell_line(const std::string& line) { return ExecList{{"sh", "-c", line}}; }

TEST(Spawn, TheProgramGetsItsEnvironmentItsFolderAndNoInput) {
  EXPECT_EQ(output_of_spawned({.argv = shell_line("echo $A $HOME; pwd; readlink /proc/$$/fd/0"),
                               .environment = ExecList{{"A=1"}},
                               .folder = "/proc",
                               .has_input = false}),
            "1\n/proc\n/dev/null\n");
}

TEST(Spawn, AFailureNamesItsStepAndLeavesNoChild) {
  const auto lost = spawn_program({.argv = shell_line("true"), .folder = "/nowhere"});
  EXPECT_EQ(lost.error, ENOENT);
  EXPECT_STREQ(lost.failed_step, "cannot enter its working folder");
  const auto refused = spawn_program({.argv = shell_line("true"), .before_exec = [] {
                                        errno = EROFS;
                                        return "cannot prepare";
                                      }});
  EXPECT_EQ(refused.error, EROFS);
  EXPECT_STREQ(refused.failed_step, "cannot prepare");
  // A file that is named is not looked up in PATH.
  const auto missing = spawn_program(
      {.argv = shell_line("true"), .file = "sh", .group = SpawnRequest::Group::detached});
  EXPECT_EQ(missing.error, ENOENT);
  EXPECT_STREQ(missing.failed_step, "cannot execute its program");
  EXPECT_EQ(::waitpid(-1, nullptr, WNOHANG), -1);
}

TEST(Spawn, EachGroupSaysWhoLeadsAndWhoIsTheParent) {
  using Group = SpawnRequest::Group;
  const auto place_in = [](Group group) {
    // Prints whether it is our child, leads its group, leads its session, and is in our session.
    const auto line =
        "read pid _ _ parent group session _ </proc/$$/stat; echo $((parent == " +
        std::to_string(::getpid()) +
        ")) $((group == pid)) $((session == pid)) $((session == " + std::to_string(::getsid(0)) +
        "))";
    return output_of_spawned({.argv = shell_line(line), .group = group});
  };
  EXPECT_EQ(place_in(Group::inherited), "1 0 0 1\n");
  EXPECT_EQ(place_in(Group::own_group), "1 1 0 1\n");
  EXPECT_EQ(place_in(Group::own_session), "1 1 1 0\n");
  EXPECT_EQ(place_in(Group::detached), "0 0 0 0\n");
}

TEST(Spawn, SignalsStayIgnoredAndBlockedUnlessTheRequestSaysOtherwise) {
  sigset_t blocked{};
  sigset_t before{};
  ::sigaddset(&blocked, SIGHUP);
  ::pthread_sigmask(SIG_SETMASK, &blocked, &before);
  const auto handler = std::signal(SIGHUP, SIG_IGN);
  // SIGHUP is the lowest bit of each mask.
  const std::vector<std::string> odd_masks{"grep", "-cE", "^Sig(Blk|Ign):.*[13579bdf]$",
                                           "/proc/self/status"};
  EXPECT_EQ(output_of_spawned({.argv = ExecList{odd_masks}}), "2\n");
  EXPECT_EQ(output_of_spawned({.argv = ExecList{odd_masks}, .unblocks_signals = true}), "1\n");
  EXPECT_EQ(output_of_spawned({.argv = ExecList{odd_masks},
                               .default_signals = all_signals(),
                               .unblocks_signals = true}),
            "0\n");
  std::signal(SIGHUP, handler);
  ::pthread_sigmask(SIG_SETMASK, &before, &blocked);
  EXPECT_EQ(::sigismember(&blocked, SIGTERM), 0) << "the caller keeps its own mask";
}

TEST(Spawn, OtherFilesAreClosedOnRequest) {
  const Descriptor file{::open("/dev/zero", O_RDONLY)};
  const auto line = "readlink /proc/$$/fd/" + std::to_string(file.get());
  EXPECT_EQ(output_of_spawned({.argv = shell_line(line)}), "/dev/zero\n");
  EXPECT_EQ(output_of_spawned({.argv = shell_line(line), .closes_other_files = true}), "");
}

TEST(Spawn, TheEndOfTheCallingThreadSignalsTheProgram) {
  Spawned spawned;
  std::thread{[&] {
    spawned =
        spawn_program({.argv = shell_line("exec sleep 600"), .signal_when_orphaned = SIGKILL});
  }}.join();
  ASSERT_GT(spawned.pid, 0);
  EXPECT_EQ(status_of_spawned(spawned.pid), SIGKILL);
}

TEST(Spawn, TheWaitForAStartThatHangsEndsAtTheDeadlineOrOnRequest) {
  const auto hang = []() -> const char* {
    ::pause();
    return nullptr;
  };
  SpawnPipe cancel;
  cancel.writer.reset();
  const auto now = std::chrono::steady_clock::now();
  for (const Spawned& spawned :
       {spawn_program({.argv = shell_line("true"), .before_exec = hang, .deadline = now}),
        spawn_program(
            {.argv = shell_line("true"), .before_exec = hang, .cancel = cancel.reader.get()})}) {
    EXPECT_TRUE(spawned.is_pending);
    ASSERT_GT(spawned.pid, 0);
    ::kill(spawned.pid, SIGKILL);
    EXPECT_EQ(status_of_spawned(spawned.pid), SIGKILL);
  }
}

}  // namespace
}  // namespace faultline
