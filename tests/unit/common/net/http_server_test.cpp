#include "common/net/http_server.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <future>
#include <thread>

#include <arpa/inet.h>

namespace faultline::net {
namespace {

/// A server whose handler only hands its first request to the test's thread, with a client of it.
class HttpServerTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(server_.open("--address", {"127.0.0.1:0"}));
    thread_ = std::jthread{[this] { server_.run(); }};
    const timeval limit{30, 0};
    const sockaddr_in at{AF_INET, htons(server_.port(0)), {htonl(INADDR_LOOPBACK)}, {}};
    ASSERT_EQ(::setsockopt(client_.get(), SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit), 0);
    ASSERT_EQ(::connect(client_.get(), reinterpret_cast<const sockaddr*>(&at), sizeof at), 0);
  }
  void TearDown() override { io_.stop(); }

  std::shared_ptr<ServerRequest> send(std::string_view text) {
    EXPECT_EQ(::send(client_.get(), text.data(), text.size(), 0), std::ssize(text));
    return first_.get_future().get();
  }

  std::string read_until_closed() {
    std::string text;
    std::array<char, 1024> piece{};
    ssize_t size = 0;
    while ((size = ::recv(client_.get(), piece.data(), piece.size(), 0)) > 0)
      text.append(piece.data(), static_cast<std::size_t>(size));
    EXPECT_EQ(size, 0) << "the server did not close the connection";
    return text;
  }

  void handle(const std::shared_ptr<ServerRequest>& request) {
    if (request->target() == "/first") return first_.set_value(request);
    request->respond({.body = "second", .closes = true});
  }

  static constexpr milliseconds kLong{60'000};
  boost::asio::io_context io_;
  std::promise<std::shared_ptr<ServerRequest>> first_;
  HttpServer server_{io_,
                     {.handle = [this](const auto& request) { handle(request); },
                      .connections_max = 1,
                      .header_max = kLong,
                      .idle_max = kLong,
                      .write_max = kLong},
                     make_logger("test")};
  Descriptor client_{::socket(AF_INET, SOCK_STREAM, 0)};
  std::jthread thread_;
};

TEST_F(HttpServerTest, AnotherThreadRespondsLaterAndOnlyItsFirstResponseCounts) {
  const auto request =
      send("GET /first HTTP/1.1\r\nHost: a\r\n\r\nGET / HTTP/1.1\r\nHost: a\r\n\r\n");
  request->respond({.body = "late"});
  request->respond({.body = "twice"});
  EXPECT_EQ(read_until_closed(),
            "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nlate"
            "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 6\r\n\r\nsecond");
}

TEST_F(HttpServerTest, ABodyThatWasNotReadIsNeverTakenForTheNextRequest) {
  const auto request =
      send("POST /first HTTP/1.1\r\nHost: a\r\nContent-Length: 18\r\n\r\nGET / HTTP/1.0\r\n\r\n");
  request->respond({.body = "only"});
  EXPECT_THAT(read_until_closed(), testing::EndsWith("\r\n\r\nonly"));
}

TEST_F(HttpServerTest, AHandlerLearnsThatItsClientHasLeft) {
  const auto request = send("GET /first HTTP/1.1\r\nHost: a\r\n\r\n");
  EXPECT_FALSE(request->has_left());
  client_.reset();
  const auto end = std::chrono::steady_clock::now() + kLong;
  while (!request->has_left() && std::chrono::steady_clock::now() < end) std::this_thread::yield();
  EXPECT_TRUE(request->has_left());
}

}  // namespace
}  // namespace faultline::net
