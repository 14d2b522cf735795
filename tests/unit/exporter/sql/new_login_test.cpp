#include <array>
#include <string>
#include <thread>
#include <vector>

#include <gmock/gmock.h>

#include "exporter/sql/pqxx_session.hpp"
#include "tests/unit/exporter/sql/fake_postgres.hpp"

#include <poll.h>

namespace faultline::sql {
namespace {

/// A session that may write, and a server that follows a script for each connection: to the next
/// message it says `w` welcome, `d` that it drains, `a` an answer, or `-` nothing. Then it hangs
/// up.
struct NewLogin : testing::Test {
  void serve(const std::vector<std::string>& scripts) {
    server = std::jthread([this, scripts] {
      for (const auto& script : scripts) {
        const Descriptor peer{socket.accept()};
        for (const char step : script) {
          std::array<char, 4096> heard{};
          ::recv(peer.get(), heard.data(), heard.size(), 0);
          const auto said = reply(step);
          ::send(peer.get(), said.data(), said.size(), MSG_NOSIGNAL);
        }
      }
    });
  }
  static std::string reply(char step) {
    using namespace std::string_literals;
    const auto message = test::FakePostgres::message;
    if (step == '-') return "";
    if (step == 'd') return message('E', "SERROR\0C57P01\0Mserver is not accepting clients\0\0"s);
    return (step == 'w' ? message('R', "\0\0\0\0"s) : message('C', "OK\0"s)) + message('Z', "I");
  }
  bool works(const std::string& statement) {
    return session.query(statement, std::chrono::steady_clock::now() + milliseconds{30'000})
        .has_value();
  }
  void TearDown() override { socket.end(); }

  test::LoopbackSocket socket;
  std::jthread server;
  net::AddressBook book;
  poll::Wakeup stop;
  PqxxSession session{"127.0.0.1:" + socket.port(), {.login = {}, .read_only = false}, book, stop};
};

TEST_F(NewLogin, PrecedesAWriteIfTheIdleConnectionWasClosed) {
  serve({"wa", "wa"});
  ASSERT_TRUE(works("UPSERT"));
  pollfd closed{session.waits_for().socket, POLLIN, 0};
  ASSERT_EQ(::poll(&closed, 1, 30'000), 1);
  EXPECT_TRUE(works("UPSERT"));
  EXPECT_EQ(session.generation(), 2);
}

TEST_F(NewLogin, RepeatsAReadThatMetTheCloseAndNeverAWrite) {
  serve({"wa-", "wa-", "wa"});
  ASSERT_TRUE(works("SELECT 1"));
  EXPECT_TRUE(works("SELECT 1"));
  EXPECT_FALSE(works("UPSERT"));
  EXPECT_TRUE(session.was_sent());
}

TEST_F(NewLogin, FollowsOneThatALoadBalancerGaveToANodeThatDrainsOrIsGone) {
  serve({"d", "-", "wa"});
  EXPECT_TRUE(works("UPSERT"));
}

}  // namespace
}  // namespace faultline::sql
