#include "exporter/sources/process.hpp"

#include <atomic>
#include <cerrno>
#include <thread>

#include <gtest/gtest.h>

#include "common/poll/poller.hpp"
#include "tests/unit/exporter/silent_listener.hpp"
#include "tests/unit/exporter/sources/fake_sources.hpp"
#include "tests/unit/exporter/stepped_clock.hpp"

namespace faultline::sources {
namespace {

const Member kMember{NodeId{1}, "h:1", "h:2", Answering::unknown};
const HttpAnswer kNotAsked;

HttpAnswer status(int code) { return Result<net::HttpResponse>{net::HttpResponse{code}}; }
HttpAnswer fails(ErrorCode code) { return Result<net::HttpResponse>{Error{code, "h does not"}}; }

const HttpAnswer kSpeaks = status(0);
const HttpAnswer kSilent = fails(ErrorCode::timeout);
const HttpAnswer kRefused = fails(ErrorCode::unavailable);

ProcessProbe judge(const HttpAnswer& ready, const HttpAnswer& greeted, int connect_error = 0) {
  return judge_process(kMember, ready, greeted, connect_error);
}
ProcessState state(const HttpAnswer& ready, const HttpAnswer& greeted) {
  return judge(ready, greeted).state;
}

TEST(Process, IsUntrustedWhenItsReasonIsTheCertificateOfTheHttpPort) {
  const HttpAnswer untrusted{
      Error{.code = ErrorCode::upstream, .message = "expired", .cause = ErrorCause::untrusted}};

  EXPECT_TRUE(judge(untrusted, kSpeaks).untrusted);
  EXPECT_FALSE(judge(untrusted, kRefused).untrusted) << "the reason is then the SQL port";
  EXPECT_FALSE(judge(fails(ErrorCode::upstream), kSpeaks).untrusted);
}

TEST(Process, IsReachableWhenEitherPortAnswers) {
  for (const auto& ready : {status(200), status(503), status(404), fails(ErrorCode::upstream)}) {
    for (const auto& greeted : {kSpeaks, kSilent, kRefused, kNotAsked}) {
      EXPECT_EQ(state(ready, greeted), ProcessState::reachable);
    }
  }
  for (const auto& ready : {kSilent, kRefused, kNotAsked}) {
    EXPECT_EQ(state(ready, kSpeaks), ProcessState::reachable);
  }
}

TEST(Process, IsUnresponsiveWhenItAcceptsAndDoesNotAnswer) {
  EXPECT_EQ(state(kSilent, kSilent), ProcessState::unresponsive);
  EXPECT_EQ(state(kRefused, kSilent), ProcessState::unresponsive);
  EXPECT_EQ(state(kNotAsked, kSilent), ProcessState::unresponsive);
  EXPECT_EQ(state(kSilent, kNotAsked), ProcessState::unresponsive);
}

TEST(Process, IsUnreachableWhenItDoesNotAccept) {
  EXPECT_EQ(state(kRefused, kRefused), ProcessState::unreachable);
  EXPECT_EQ(state(kSilent, kRefused), ProcessState::unreachable);
  EXPECT_EQ(state(kNotAsked, kRefused), ProcessState::unreachable);
  EXPECT_EQ(state(kRefused, kNotAsked), ProcessState::unreachable);
  EXPECT_EQ(state(kNotAsked, kNotAsked), ProcessState::unknown);
}

TEST(Process, OnlyARefusedConnectionIsARefusal) {
  EXPECT_TRUE(judge(kRefused, kRefused, ECONNREFUSED).refused);
  EXPECT_FALSE(judge(kRefused, kRefused, ETIMEDOUT).refused);
  EXPECT_FALSE(judge(kRefused, kRefused, EHOSTUNREACH).refused);
}

TEST(Process, WithoutAFileDescriptorForItItIsUnknown) {
  EXPECT_EQ(judge(kRefused, kRefused, EMFILE).state, ProcessState::unknown);
  EXPECT_EQ(judge(status(200), kRefused, EMFILE).state, ProcessState::reachable);
}

TEST(Process, ReadinessIsKnownOnlyFromItsOwnAnswer) {
  EXPECT_EQ(judge(status(200), kSpeaks).ready, true);
  EXPECT_EQ(judge(status(503), kSpeaks).ready, false);
  EXPECT_EQ(judge(status(404), kSpeaks).ready, std::nullopt);
  EXPECT_EQ(judge(kSilent, kSpeaks).ready, std::nullopt);
}

TEST(Process, AReasonNamesThePortThatDoesNotAnswer) {
  EXPECT_EQ(judge(status(200), kSpeaks).reason, "");
  EXPECT_EQ(judge(status(200), kRefused).reason, "SQL port: h does not");
  EXPECT_EQ(judge(kRefused, kSpeaks).reason, "HTTP port: h does not");
}

TEST(Process, APeerThatDoesNotAnswerIsJudgedWithinTheDeadline) {
  const test::SilentListener paused;
  net::AddressBook book;
  const SystemClock clock;
  NodeHttp nodes{book, {}, clock};
  for (const std::optional<std::string>& http : {std::optional{paused.address()}, {}}) {
    Roster roster{{}, {}};
    roster.set({{NodeId{1}, paused.address(), http, Answering::unknown}});
    ProcessSource source{roster, nodes, clock};
    const auto started = std::chrono::steady_clock::now();
    const auto part = source.read(started + milliseconds{200});
    ASSERT_TRUE(part);
    EXPECT_EQ(part->probes.at(0).state, ProcessState::unresponsive);
    EXPECT_LT(std::chrono::steady_clock::now() - started, std::chrono::seconds{2});
  }
}

/// A node whose ports both answer, each on as many connections as wanted, until it ends.
class FakeNode {
 public:
  FakeNode() : thread_([this] { serve(); }) {}
  ~FakeNode() { end(); }
  FakeNode(const FakeNode&) = delete;
  FakeNode& operator=(const FakeNode&) = delete;

  void end() {
    if (!thread_.joinable()) return;
    socket_.end();
    thread_.join();
  }
  [[nodiscard]] std::string address() const { return "127.0.0.1:" + socket_.port(); }
  [[nodiscard]] int connections() const { return connections_; }

 private:
  void serve() {
    std::vector<int> peers;
    std::vector<std::thread> threads;
    for (int peer; (peer = socket_.accept()) >= 0;) {
      ++connections_;
      peers.push_back(peer);
      threads.emplace_back([peer] {
        char buffer[2048];
        for (ssize_t size; (size = ::recv(peer, buffer, sizeof buffer, 0)) > 0;) {
          const std::string answer =
              buffer[0] == 'G' ? "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}" : "N";
          ::send(peer, answer.data(), answer.size(), MSG_NOSIGNAL);
        }
      });
    }
    for (const int peer : peers) ::shutdown(peer, SHUT_RDWR);
    for (auto& thread : threads) thread.join();
    for (const int peer : peers) ::close(peer);
  }

  test::LoopbackSocket socket_;
  std::atomic<int> connections_{0};
  std::thread thread_;
};

TEST(Process, AtRestEveryNodeIsAskedOnOneOpenConnection) {
  FakeNode node;
  Roster roster{{}, {}};
  roster.set({{NodeId{1}, node.address(), node.address(), Answering::unknown}});
  net::AddressBook book;
  const SystemClock clock;
  NodeHttp nodes{book, {}, clock};
  ProcessSource source{roster, nodes, clock};
  for (int i = 0; i < 3; ++i) {
    const auto part = source.read(test::soon());
    ASSERT_TRUE(part);
    EXPECT_EQ(part->probes.at(0).state, ProcessState::reachable);
    EXPECT_EQ(part->probes.at(0).ready, true);
    EXPECT_EQ(part->probes.at(0).reason, "");
  }
  EXPECT_EQ(node.connections(), 2) << "one for HTTP, and one to greet the SQL port once in 10 s";
}

TEST(Process, AddressesThatAnswerComeFirst) {
  const test::SilentListener silent;
  FakeNode node;
  net::AddressBook book;
  const test::ClosedPort closed;
  const auto after = [](milliseconds time) { return std::chrono::steady_clock::now() + time; };
  EXPECT_EQ(answering_first({closed.address(), node.address()}, book, after(milliseconds{20'000})),
            (std::vector{node.address(), closed.address()}));
  const std::vector no_answer{closed.address(), silent.address()};
  EXPECT_EQ(answering_first(no_answer, book, after(milliseconds{200})), no_answer);
}

TEST(Process, TheEndOfAProcessBringsTheNextReadForward) {
  FakeNode node;
  Roster roster{{}, {}};
  roster.set({{NodeId{1}, node.address(), node.address(), Answering::unknown}});
  net::AddressBook book;
  const SystemClock clock;
  NodeHttp nodes{book, {}, clock};
  ProcessSource source{roster, nodes, clock};
  poll::Wakeup news;
  const poll::Cadence slow{std::chrono::hours{1}, std::chrono::hours{1}, milliseconds{1000}};
  const ObserverClock observer_clock{clock};
  poll::Poller<ProcessPart> poller{
      "process", source, observer_clock, slow, [&] { news.ring(); }, make_logger("test")};
  poller.start();
  const auto state_after_next_read = [&] {
    EXPECT_EQ(news.wait({}, std::chrono::steady_clock::now() + std::chrono::seconds{30}),
              poll::Wakeup::By::ring);
    return poller.latest().part->probes.at(0).state;
  };
  ASSERT_EQ(state_after_next_read(), ProcessState::reachable);
  node.end();
  EXPECT_NE(state_after_next_read(), ProcessState::reachable) << "long before the hour is over";
}

}  // namespace
}  // namespace faultline::sources
