#include "chaosd/systemd/shell.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::chaos::systemd {
namespace {

using testing::HasSubstr;

TEST(MachineShell, ChecksHostKeysAndNeverPrompts) {
  const auto command = shell_command("ops@db1");
  EXPECT_THAT(command, testing::IsSupersetOf({"-oBatchMode=yes", "-oStrictHostKeyChecking=yes"}));
  EXPECT_EQ(command.at(command.size() - 3), "--");
  EXPECT_EQ(shell_command("").front(), "sh");
}

TEST(MachineShell, ARefusalSaysWhatToDo) {
  const auto explained = [](const char* printed) { return explain_refusal("ops@db1", printed); };
  EXPECT_THAT(explained("No ED25519 host key is known\r\nHost key verification failed.\r\n"),
              HasSubstr("check it with `ssh ops@db1`"));
  EXPECT_THAT(explained("Welcome\nsudo: a password is required\n"),
              HasSubstr("without a password"));
  EXPECT_THAT(explained("ops@db1: Permission denied (publickey).\r\n"), HasSubstr("ssh-agent"));
  EXPECT_EQ(explained("ssh: connect to host db1 port 22: No route to host\r\n"),
            "ssh: connect to host db1 port 22: No route to host");
  EXPECT_EQ(explained(""), "the connection was closed");
}

}  // namespace
}  // namespace faultline::chaos::systemd
