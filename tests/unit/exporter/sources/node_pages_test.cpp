#include "exporter/sources/node_pages.hpp"

#include <memory>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "common/base/descriptor.hpp"
#include "common/base/gzip.hpp"
#include "exporter/sources/node_metrics.hpp"
#include "tests/unit/exporter/sources/canned_server.hpp"
#include "tests/unit/exporter/sources/fake_sources.hpp"

namespace faultline::sources {
namespace {

using std::chrono::seconds;
using test::CannedServer;
using test::kPage;
using testing::Each;
using testing::HasSubstr;

Deadline in_time() { return std::chrono::steady_clock::now() + seconds{60}; }
Deadline in_a_moment() { return std::chrono::steady_clock::now() + milliseconds{20}; }

std::string gzipped(const std::string& text) {
  GzipWriter writer{1};
  const auto first = writer.add(text);
  return first + writer.finish();
}

std::string gzip_answer(const std::string& bytes) {
  return "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nContent-Length: " +
         std::to_string(bytes.size()) + "\r\n\r\n" + bytes;
}

struct FetchedPages : test::HttpSources {
  void add_server(std::vector<std::string> answers) {
    servers.push_back(std::make_unique<CannedServer>(std::move(answers)));
    addresses[servers.back()->address()] = {};
  }
  void fetch(bool in_turns = false) {
    pages.ask(addresses, in_turns);
    pages.wait_for_asked(in_time());
  }
  [[nodiscard]] std::vector<std::size_t> times_asked() const {
    std::vector<std::size_t> times;
    times.reserve(servers.size());
    for (const auto& server : servers) times.push_back(server->requests().size());
    return times;
  }
  [[nodiscard]] std::string why_closed(std::size_t server) const {
    const auto* why = pages.why_closed(servers.at(server)->address());
    return why == nullptr ? "" : *why;
  }

  std::vector<std::unique_ptr<CannedServer>> servers;
  std::map<std::string, PageOwner> addresses;
  NodePages pages{nodes, observer_clock};
};

TEST_F(FetchedPages, AreAskedForInGzipAndReadHoweverTheyCome) {
  const std::string large = "# " + std::string(1'500'000, 'x') + "\n" + kPage;
  add_server({CannedServer::ok(large)});
  add_server({gzip_answer(gzipped(large))});
  add_server({gzip_answer(gzipped(kPage.substr(0, 9)) + gzipped(kPage.substr(9)))});
  std::string chunked =
      "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nTransfer-Encoding: chunked\r\n\r\n";
  for (const char byte : gzipped(kPage)) chunked += std::string{"1\r\n"} + byte + "\r\n";
  add_server({chunked + "0\r\n\r\n"});
  fetch();
  ASSERT_EQ(pages.latest().size(), 4U);
  for (const auto& page : pages.latest()) {
    ASSERT_TRUE(page.vars) << page.error;
    EXPECT_EQ(page.vars->live_nodes, 3);
  }
  EXPECT_THAT(servers[0]->requests().at(0), HasSubstr("\r\nAccept-Encoding: gzip\r\n"));
}

TEST_F(FetchedPages, ThatAreDamagedGiveNoValuesAndSayWhy) {
  const auto whole = gzipped(kPage);
  auto wrong_checksum = whole;
  wrong_checksum[whole.size() - 5] ^= 1;
  add_server({gzip_answer(whole.substr(0, whole.size() - 3))});
  add_server({gzip_answer(wrong_checksum)});
  add_server({gzip_answer(kPage)});
  add_server({"HTTP/1.1 200 OK\r\nContent-Encoding: br\r\nContent-Length: 1\r\n\r\nx"});
  fetch();
  EXPECT_TRUE(pages.latest().empty());
  EXPECT_EQ(why_closed(0),
            "the response from " + servers[0]->address() + " is damaged gzip: it ends early");
  EXPECT_THAT(why_closed(1), HasSubstr("damaged gzip: incorrect data check"));
  EXPECT_THAT(why_closed(2), HasSubstr("damaged gzip: incorrect header check"));
  EXPECT_THAT(why_closed(3), HasSubstr("encoding that was not asked for"));
}

TEST_F(FetchedPages, ThatInflateWithoutEndAreCutOff) {
  const auto megabyte = gzipped(std::string(1U << 20U, 'x'));
  std::string bytes = gzipped(kPage);
  for (int i = 0; i < 70; ++i) bytes += megabyte;
  add_server({gzip_answer(bytes)});
  fetch();
  EXPECT_THAT(why_closed(0), HasSubstr("is over 67108864 bytes"));
}

TEST_F(FetchedPages, InTurnsEachIsReadEveryThirdTimeAndNoneIsMissingMeanwhile) {
  for (int i = 0; i < 5; ++i) add_server({CannedServer::ok(kPage)});
  fetch(true);
  EXPECT_THAT(times_asked(), Each(1U)) << "none has a page yet";
  for (std::size_t turn = 0; turn < NodePages::kTurns; ++turn) {
    fetch(true);
    EXPECT_EQ(pages.latest().size(), 5U);
    EXPECT_TRUE(pages.left_some_out());
  }
  EXPECT_THAT(times_asked(), Each(2U));
}

TEST_F(FetchedPages, InTurnsOneThatReportsAChangeHasTheOthersReadAtOnce) {
  for (int i = 0; i < 3; ++i) {
    add_server({CannedServer::ok(kPage + "rpc_connection_unhealthy 0\n"),
                CannedServer::ok(kPage + "rpc_connection_unhealthy 3\n")});
  }
  fetch();
  fetch(true);
  EXPECT_THAT(times_asked(), Each(2U));
  EXPECT_FALSE(pages.left_some_out());
  for (const auto& page : pages.latest()) EXPECT_EQ(page.vars->connections_bad, 3);
}

/// A node that answers when the test says so.
class LateNode {
 public:
  [[nodiscard]] std::string address() const { return "127.0.0.1:" + socket_.port(); }
  [[nodiscard]] std::uint32_t connections() const { return socket_.waiting(); }
  void answer() {
    peer_ = Descriptor{socket_.accept()};
    const auto text = CannedServer::ok(kPage);
    ASSERT_GT(::send(peer_.get(), text.data(), text.size(), MSG_NOSIGNAL), 0);
  }

 private:
  test::LoopbackSocket socket_;
  Descriptor peer_;
};

TEST_F(FetchedPages, OneThatTakesLongerThanAReadStillArrivesAndIsAskedOnce) {
  LateNode late;
  Roster roster{{}, {late.address()}};
  MetricsSource source{roster, nodes, database.factory(), observer_clock};
  do {
    EXPECT_EQ(source.read(in_a_moment()).error().code, ErrorCode::timeout) << "nothing to tell";
  } while (late.connections() == 0);
  EXPECT_FALSE(source.read(in_a_moment()));
  ASSERT_TRUE(source.is_unfinished());
  EXPECT_EQ(late.connections(), 1U);
  late.answer();
  const auto part = source.resume(in_time());
  ASSERT_TRUE(part) << part.error().message;
  EXPECT_EQ(part->pages.at(0).vars->live_nodes, 3);
  EXPECT_FALSE(source.is_unfinished());
}

TEST_F(FetchedPages, NodesThatAreKnownToBeSilentAreNotWaitedForAndLoseTheirPage) {
  const LateNode silent;
  add_server({CannedServer::ok(kPage)});
  addresses[silent.address()] = {.is_silent = true};
  fetch();
  EXPECT_EQ(pages.latest().size(), 1U);
  fetch();
  EXPECT_TRUE(pages.is_waiting());
  ASSERT_EQ(pages.latest().size(), 2U);
  for (const auto& page : pages.latest()) {
    EXPECT_EQ(page.vars.has_value(), page.http != silent.address()) << page.error;
  }
}

TEST(Audience, IsWhoLooksAgainAndAgainAndNotWhoLooksEveryTenSeconds) {
  SteadyTime now{};
  Audience audience{now};
  EXPECT_TRUE(audience.is_there(now));
  for (int i = 0; i < 6; ++i) audience.look(now += seconds{10});
  EXPECT_FALSE(audience.is_there(now));
  audience.look(now += seconds{1});
  EXPECT_TRUE(audience.is_there(now + seconds{29}));
  EXPECT_FALSE(audience.is_there(now += seconds{30}));
  audience.watch(now);
  EXPECT_TRUE(audience.is_there(now));
}

}  // namespace
}  // namespace faultline::sources
