#include <atomic>
#include <future>
#include <memory>
#include <string>

#include <gmock/gmock.h>

#include "common/net/calls.hpp"
#include "exporter/sources/node_metrics.hpp"
#include "exporter/sql/pqxx_session.hpp"
#include "tests/unit/exporter/sources/canned_server.hpp"
#include "tests/unit/exporter/sources/fake_sources.hpp"
#include "tests/unit/exporter/sql/scripted_postgres.hpp"

namespace faultline::net {
namespace {

Deadline within(milliseconds time = milliseconds{30'000}) {
  return std::chrono::steady_clock::now() + time;
}

/// A name whose server is at its second address.
struct TwoAddresses : testing::Test {
  /// The first refuses, or drops every SYN because its queue is full. Returns "name:port".
  std::string break_first(const std::string& server, bool is_silent) {
    const auto port = parse_endpoint(server)->port;
    sockaddr_in where{};
    where.sin_family = AF_INET;
    where.sin_port = htons(static_cast<std::uint16_t>(std::stoi(port)));
    where.sin_addr.s_addr = htonl(INADDR_LOOPBACK + 1);
    const auto* const address = reinterpret_cast<sockaddr*>(&where);
    EXPECT_EQ(::bind(first.get(), address, sizeof where), 0);
    if (is_silent) {
      ::listen(first.get(), 0);
      EXPECT_EQ(::connect(queued.get(), address, sizeof where), 0);
    }
    return "node:" + port;
  }

  Descriptor first{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  Descriptor queued{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  AddressBook book{{[](const std::string&) {
    return AddressBook::Addresses{"127.0.0.2", "127.0.0.1"};
  }}};
  poll::Wakeup stop;
};

TEST_F(TwoAddresses, SqlGoesOnAfterARefusal) {
  const test::ScriptedPostgres server{{""}};
  sql::PqxxSession session{break_first(server.address(), false), {}, book, stop};
  EXPECT_TRUE(session.open(within()));
}

TEST_F(TwoAddresses, SqlGoesOnAfterSilenceAndTheNextConnectionBeginsThere) {
  const test::ScriptedPostgres server{{""}};
  sql::PqxxSession session{break_first(server.address(), true), {}, book, stop};
  EXPECT_TRUE(session.open(within()));
  EXPECT_EQ(book.resolve("node", within())->front(), "127.0.0.1");
}

TEST_F(TwoAddresses, HttpGoesOnAfterSilence) {
  const test::CannedServer server{{test::CannedServer::ok("here")}};
  EXPECT_TRUE(HttpClient{book}.call({.endpoint = break_first(server.address(), true)}, within()));
}

TEST(NameLookups, OneThatHangsDelaysNoOtherCall) {
  std::promise<void> release;
  AddressBook book{{[released = release.get_future().share()](const std::string& host) {
    if (host == "slow") released.wait();
    return AddressBook::Addresses{"127.0.0.1"};
  }}};
  const test::CannedServer server{{test::CannedServer::ok("here")}};
  const auto port = parse_endpoint(server.address())->port;
  HttpClient client{book};
  const milliseconds hour = std::chrono::hours{1};
  Calls calls{client, {2, hour, hour, hour}};
  std::vector<std::string> said;
  for (const auto* host : {"slow:", "quick:"}) {
    calls.add({{.endpoint = host + port}, [&](const Result<HttpResponse>& answer) {
                 said.push_back(answer ? answer->body : answer.error().message);
               }});
  }
  calls.run(within(), [&] { return !said.empty(); });
  calls.give_up();
  release.set_value();
  EXPECT_THAT(said, testing::ElementsAre("here", "looking up slow takes too long"));
}

TEST(NameLookups, ANameThatIsGoneKeepsItsAddressUntilItIsForgotten) {
  for (const bool is_kept : {true, false}) {
    std::atomic<int> lookups = 0;
    const auto only_once = [&](const std::string&) -> Result<AddressBook::Addresses> {
      if (++lookups > 1) return Error{ErrorCode::unavailable, "gone"};
      return AddressBook::Addresses{"127.0.0.1"};
    };
    AddressBook book{{only_once, milliseconds{1}, std::chrono::hours{is_kept ? 1 : 0}}};
    const auto deadline = within();
    const auto is_known = [&] { return book.resolve("pod", deadline).has_value(); };
    while (is_known() && !(is_kept && lookups > 2) && std::chrono::steady_clock::now() < deadline) {
      std::this_thread::yield();
    }
    EXPECT_EQ(is_known(), is_kept);
  }
}

/// Its login ends in the fifth call, whatever their deadlines.
struct SlowLoginSession final : sql::Session {
  Result<sql::Rows> query(const std::string& statement, Deadline /*deadline*/) override {
    if (++calls < 5) return Error{ErrorCode::timeout, "no answer"};
    if (statement == sources::MetricsSource::kRuntimeStatement) {
      return sql::Rows{{"2", "UI", "Scheme", "https"}};
    }
    return sql::Rows{{std::nullopt, "liveness.livenodes", "3"}};
  }
  [[nodiscard]] std::int64_t generation() const override { return calls < 5 ? 0 : 1; }
  int calls = 0;
};

using SlowLogin = test::HttpSources;

TEST_F(SlowLogin, GoesOnOverAsManyReadsOfTheMetricsAsItTakes) {
  sources::Roster roster{{"a:1"}, {}};
  roster.set({{NodeId{2}, "a:1", {}, sources::Answering::ready}});
  sources::MetricsSource source{
      roster, nodes, [](const std::string&) { return std::make_unique<SlowLoginSession>(); },
      observer_clock};
  for (int i = 0; i < 4; ++i) static_cast<void>(source.read(within()));
  const auto part = source.read(within());
  ASSERT_TRUE(part) << part.error().message;
  EXPECT_EQ(part->pages.at(0).vars->live_nodes, 3);
}

}  // namespace
}  // namespace faultline::net
