// The relay of nethold over loopback, where nothing is asked of the clock but "not before".
#include "common/pgwire/relay.hpp"

#include <array>
#include <cerrno>
#include <string>

#include <gmock/gmock.h>

#include "common/base/descriptor.hpp"
#include "tests/unit/common/net/loopback_socket.hpp"

namespace faultline::relay {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

tcp::endpoint on_loopback(std::uint16_t port) {
  return {boost::asio::ip::address_v4::loopback(), port};
}

void say(const Descriptor& file, std::string_view text) {
  EXPECT_EQ(::send(file.get(), text.data(), text.size(), MSG_NOSIGNAL),
            static_cast<ssize_t>(text.size()));
}

/// So many bytes, or those before the end of the stream.
std::string hear(const Descriptor& file, std::size_t most = 1) {
  std::string text(most, '-');
  const auto read = ::recv(file.get(), text.data(), most, MSG_WAITALL);
  return read < 0 ? "broken" : text.substr(0, static_cast<std::size_t>(read));
}

/// In front of a listener.
class RelayTest : public ::testing::Test {
 protected:
  void begin(Lateness late) {
    auto made = Relay::create(late, [this](int) { return destination; });
    ASSERT_TRUE(made) << made.error().message;
    relay = std::move(made).value();
  }
  [[nodiscard]] Descriptor connect() const {
    Descriptor client{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    const timeval patience{20, 0};
    ::setsockopt(client.get(), SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    const auto to = on_loopback(relay->port());
    EXPECT_EQ(::connect(client.get(), to.data(), static_cast<socklen_t>(to.size())), 0);
    return client;
  }
  [[nodiscard]] Descriptor accept() const { return Descriptor{listener.accept()}; }
  /// As much as is taken, until no more is accepted for a while.
  std::size_t flood(const std::vector<Descriptor>& ends) const {
    const std::string much(64 * 1024, 'x');
    std::size_t sent = 0;
    for (int quiet = 0; quiet < 20 && sent < std::size_t{1} << 30U; ++quiet) {
      for (const auto& end : ends) {
        const auto taken = ::send(end.get(), much.data(), much.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
        if (taken <= 0) continue;
        sent += static_cast<std::size_t>(taken);
        quiet = 0;
      }
      std::this_thread::sleep_for(2ms);
    }
    return sent;
  }

  test::LoopbackSocket listener{128};
  std::optional<tcp::endpoint> destination =
      on_loopback(static_cast<std::uint16_t>(std::stoi(listener.port())));
  std::unique_ptr<Relay> relay;
};

TEST_F(RelayTest, ARoundTripTakesBothDelays) {
  begin({30ms, 0ms});
  const auto client = connect();
  const auto server = accept();
  const auto began = Clock::now();
  say(client, "q");
  ASSERT_EQ(hear(server), "q");
  EXPECT_GE(Clock::now() - began, 30ms);
  say(server, "a");
  ASSERT_EQ(hear(client), "a");
  EXPECT_GE(Clock::now() - began, 60ms);
}

TEST_F(RelayTest, JitterNeverChangesTheOrder) {
  begin({5ms, 50ms});
  const auto client = connect();
  const auto server = accept();
  std::string sent;
  for (int i = 0; i < 100; ++i) {
    sent += static_cast<char>('a' + i % 26);
    say(client, sent.substr(sent.size() - 1));
    std::this_thread::sleep_for(100us);
  }
  EXPECT_EQ(hear(server, sent.size()), sent);
}

TEST_F(RelayTest, AnEndThatStopsSendingStillReceives) {
  begin({10ms, 0ms});
  const auto client = connect();
  auto server = accept();
  say(client, "last words");
  ::shutdown(client.get(), SHUT_WR);
  EXPECT_EQ(hear(server, 100), "last words") << "and the end is passed on";
  say(server, "answer");
  server.reset();
  EXPECT_EQ(hear(client, 100), "answer");
}

TEST_F(RelayTest, TheLastBytesOfABrokenEndArrive) {
  begin({10ms, 0ms});
  const auto client = connect();
  auto server = accept();
  say(server, "FATAL: why");
  const linger at_once{1, 0};
  ::setsockopt(server.get(), SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
  server.reset();
  EXPECT_EQ(hear(client, 100), "FATAL: why");
}

TEST_F(RelayTest, StoppingItCutsBothEnds) {
  begin({1ms, 0ms});
  const auto client = connect();
  const auto server = accept();
  say(client, "q");
  ASSERT_EQ(hear(server), "q");
  relay.reset();
  for (const auto* end : {&client, &server}) {
    EXPECT_EQ(hear(*end), "broken");
    EXPECT_EQ(errno, ECONNRESET);
  }
}

TEST_F(RelayTest, AClientOfARefusedConnectionIsReset) {
  destination = on_loopback(1);
  begin({1ms, 0ms});
  EXPECT_EQ(hear(connect()), "broken");
}

TEST_F(RelayTest, AClientThatWasNotRedirectedIsRefused) {
  destination.reset();
  begin({1ms, 0ms});
  EXPECT_EQ(hear(connect()), "");
}

TEST_F(RelayTest, AnEndThatDoesNotReadSlowsDownTheOtherUntilItReads) {
  begin({1ms, 0ms});
  const auto client = connect();
  std::vector<Descriptor> server;
  server.push_back(accept());
  const auto sent = flood(server);
  EXPECT_GT(sent, Relay::kMost);
  EXPECT_GE(relay->bytes_held(), Relay::kMost);
  EXPECT_LE(relay->bytes_held(), Relay::kMost + 2 * Relay::kPiece);
  EXPECT_EQ(hear(client, sent).size(), sent);
  say(server.front(), "more");
  EXPECT_EQ(hear(client, 4), "more");
}

TEST_F(RelayTest, AHundredSilentReadersHoldNoMoreThanIsAllowed) {
  constexpr std::size_t kClients = 100;
  begin({1ms, 0ms});
  std::vector<Descriptor> clients;
  std::vector<Descriptor> servers;
  for (std::size_t i = 0; i < kClients; ++i) {
    clients.push_back(connect());
    servers.push_back(accept());
  }
  EXPECT_LT(flood(servers), std::size_t{1} << 30U) << "it swallows without end";
  EXPECT_LE(relay->bytes_held(),
            Relay::kMostTogether + kClients * (Relay::kEnough + 2 * Relay::kPiece));
  EXPECT_GT(relay->bytes_held(), std::size_t{1} << 20U) << "the test reached no limit";
}

}  // namespace
}  // namespace faultline::relay
