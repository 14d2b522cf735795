#include "common/net/http_call.hpp"

#include <atomic>
#include <map>
#include <thread>

#include <gtest/gtest.h>

#include "common/base/descriptor.hpp"
#include "common/net/calls.hpp"
#include "tests/unit/common/net/loopback_socket.hpp"

#include <sys/eventfd.h>

namespace faultline::net {
namespace {

/// Accepts connections in the kernel and never answers, like a paused node.
class SilentListener {
 public:
  [[nodiscard]] std::string endpoint() const { return "127.0.0.1:" + socket_.port(); }

 private:
  test::LoopbackSocket socket_;
};

TEST(HttpClient, ASilentPeerEndsInATimeoutNotInAHang) {
  AddressBook book;
  HttpClient client{book};
  const SilentListener silent;
  const auto deadline = std::chrono::steady_clock::now() + milliseconds{50};
  const auto answer = client.call({.endpoint = silent.endpoint(), .target = "/health"}, deadline);
  ASSERT_FALSE(answer);
  EXPECT_EQ(answer.error().code, ErrorCode::timeout);
}

TEST(HttpClient, AStopEndsACallBeforeItsDeadline) {
  AddressBook book;
  const Descriptor stop{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  HttpClient client{book, stop.get()};
  const SilentListener silent;
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::hours{1};
  const std::jthread stopping{[&] {
    std::this_thread::sleep_for(milliseconds{20});
    ::eventfd_write(stop.get(), 1);
  }};
  EXPECT_FALSE(client.call({.endpoint = silent.endpoint()}, deadline));
  EXPECT_FALSE(client.call({.endpoint = silent.endpoint()}, deadline))
      << "nor does a later one run";
}

/// Calls a silent peer first and a closed port second, and returns the two errors. The silent peer
/// could take an hour, so this ends in time only if the second call does not wait for it.
std::vector<ErrorCode> errors_of_silent_and_closed(const std::string& greeting) {
  constexpr milliseconds kHour = std::chrono::hours{1};
  AddressBook book;
  HttpClient client{book};
  const SilentListener silent;
  const test::ClosedPort closed;
  std::map<std::string, ErrorCode> errors;
  Calls calls{client, {2, kHour, kHour, kHour}};
  for (const auto& endpoint : {silent.endpoint(), closed.address()}) {
    calls.add({{.endpoint = endpoint, .greeting = greeting},
               [&errors, endpoint](const Result<HttpResponse>& answer) {
                 errors[endpoint] = answer.error().code;
               }});
  }
  calls.run(std::chrono::steady_clock::now() + kHour, [&] { return !errors.empty(); });
  calls.give_up();
  return {errors.at(silent.endpoint()), errors.at(closed.address())};
}

TEST(HttpClient, OneSilentPeerDoesNotHoldUpAnotherAnswer) {
  EXPECT_EQ(errors_of_silent_and_closed(""),
            (std::vector{ErrorCode::timeout, ErrorCode::unavailable}));
}

TEST(HttpClient, AGreetingTellsASilentPeerFromNoPeer) {
  EXPECT_EQ(errors_of_silent_and_closed("hello"),
            (std::vector{ErrorCode::timeout, ErrorCode::unavailable}));
}

TEST(HttpClient, TheAnswersHaveTheOrderOfTheRequests) {
  AddressBook book;
  HttpClient client{book};
  const test::ClosedPort closed;
  const auto answers = client.call_all({{.endpoint = closed.address()}, {.endpoint = "nonsense"}},
                                       std::chrono::steady_clock::now() + std::chrono::hours{1});
  ASSERT_EQ(answers.size(), 2U);
  EXPECT_EQ(answers[0].error().code, ErrorCode::unavailable);
  EXPECT_EQ(answers[1].error().code, ErrorCode::invalid);
}

/// An HTTP server that keeps its connections open until it has to close one.
class KeepingServer {
 public:
  KeepingServer() : thread_([this] { serve(); }) {}
  ~KeepingServer() {
    socket_.end();
    close_connection();
    thread_.join();
  }
  KeepingServer(const KeepingServer&) = delete;
  KeepingServer& operator=(const KeepingServer&) = delete;

  void close_connection() { ::shutdown(peer_, SHUT_RDWR); }
  void fall_silent_on_this_connection() { silent_ = peer_.load(); }
  void hold_answers(milliseconds time) { held_ = time; }
  [[nodiscard]] int connections() const { return connections_; }
  [[nodiscard]] HttpRequest request() const {
    return {.endpoint = "127.0.0.1:" + socket_.port(), .keep_open = true};
  }

 private:
  void serve() {
    std::vector<std::jthread> peers;
    for (int peer; (peer = socket_.accept()) >= 0;) {
      ++connections_;
      peer_ = peer;
      peers.emplace_back([this, peer] {
        char buffer[2048];
        while (::recv(peer, buffer, sizeof buffer, 0) > 0) {
          constexpr std::string_view kAnswer = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
          std::this_thread::sleep_for(held_.load());
          if (silent_ != peer) ::send(peer, kAnswer.data(), kAnswer.size(), MSG_NOSIGNAL);
        }
        ::close(peer);
      });
    }
  }

  test::LoopbackSocket socket_;
  std::atomic<int> peer_{-1};
  std::atomic<int> silent_{-1};
  std::atomic<int> connections_{0};
  std::atomic<milliseconds> held_{milliseconds{0}};
  std::thread thread_;
};

struct KeptConnection : testing::Test {
  Result<HttpResponse> get(milliseconds patience = milliseconds{60'000}) {
    return client.call(server.request(), std::chrono::steady_clock::now() + patience);
  }
  KeepingServer server;
  AddressBook book;
  HttpClient client{book};
};

TEST_F(KeptConnection, IsUsedForTheNextRequest) {
  ASSERT_TRUE(get());
  const auto idle = client.idle_sockets();
  EXPECT_EQ(idle.size(), 1U);
  ASSERT_TRUE(get());
  EXPECT_EQ(client.idle_sockets(), idle);
  EXPECT_EQ(server.connections(), 1);
}

TEST_F(KeptConnection, ThatThePeerHasClosedIsReplacedWithinTheSameCall) {
  ASSERT_TRUE(get());
  server.close_connection();
  EXPECT_TRUE(get());
  EXPECT_EQ(server.connections(), 2);
}

TEST_F(KeptConnection, IsNotReplacedWhileThePeerMayHoldItsAnswerBack) {
  ASSERT_TRUE(get());
  server.hold_answers(milliseconds{21'000});  // Over half of the time.
  auto request = server.request();
  request.held = milliseconds{40'000};
  EXPECT_TRUE(client.call(request, std::chrono::steady_clock::now() + milliseconds{41'000}));
  EXPECT_EQ(server.connections(), 1);
}

TEST_F(KeptConnection, ThatHasGoneSilentIsReplacedWithinTheSameCall) {
  ASSERT_TRUE(get());
  server.fall_silent_on_this_connection();
  EXPECT_TRUE(get(milliseconds{6000}));  // It is replaced after half of the time.
  EXPECT_EQ(server.connections(), 2);
}

}  // namespace
}  // namespace faultline::net
