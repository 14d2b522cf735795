#include <cstdlib>
#include <string>

#include <gmock/gmock.h>

#include "common/net/http_call.hpp"
#include "tests/unit/exporter/sources/canned_server.hpp"

namespace faultline::net {
namespace {

using test::CannedServer;
using testing::HasSubstr;

struct Response : testing::Test {
  Result<HttpResponse> call(const HttpRequest& request) {
    return client.call(request, std::chrono::steady_clock::now() + std::chrono::hours{1});
  }
  /// Returns what the client makes of a server that sends these bytes and closes the connection.
  Result<HttpResponse> of(const std::string& bytes, std::size_t limit = 100) {
    const CannedServer server{{bytes}};
    return call({.endpoint = server.address(), .response_limit = limit});
  }

  const std::string ok = "HTTP/1.1 200 OK\r\n";
  const std::string chunked = ok + "Transfer-Encoding: chunked\r\n\r\n";
  AddressBook book;
  HttpClient client{book};
};

TEST_F(Response, IsReadWithALengthInChunksOrUntilTheConnectionEnds) {
  for (const auto& bytes : {ok + "Content-Length: 5\r\n\r\nhello",
                            chunked + "2\r\nhe\r\n3;x=y\r\nllo\r\n0\r\nA: b\r\n\r\n",
                            std::string{"HTTP/1.0 200 OK\r\n\r\nhello"}}) {
    const auto answer = of(bytes, 5);
    ASSERT_TRUE(answer) << bytes << answer.error().message;
    EXPECT_EQ(answer->status, 200);
    EXPECT_EQ(answer->body, "hello");
  }
}

TEST_F(Response, ThatIsCutOffAnywhereIsAClosedConnection) {
  for (const auto& bytes : {ok + "Content-Length: 5\r\n\r\nhello", chunked + "2\r\nhe\r\n0\r\n"}) {
    for (std::size_t size = ok.size(); size < bytes.size(); ++size) {
      const auto answer = of(bytes.substr(0, size));
      ASSERT_FALSE(answer) << bytes.substr(0, size);
      EXPECT_EQ(answer.error().code, ErrorCode::unavailable) << answer.error().message;
    }
  }
  EXPECT_THAT(of("").error().message, HasSubstr("closed the connection"));
}

TEST_F(Response, OverTheLimitIsRejected) {
  std::string many_headers = ok;
  for (int i = 0; i < 1000; ++i) many_headers += "A: " + std::string(100, 'x') + "\r\n";
  for (const auto& bytes :
       {ok + "Content-Length: 6\r\n\r\nhello!", ok + "Content-Length: 6\r\n\r\n",
        chunked + "6\r\nhello!", ok + "\r\nhello!", many_headers,
        ok + "A: " + std::string(200'000, 'x')}) {
    const auto answer = of(bytes, 5);
    ASSERT_FALSE(answer) << bytes.substr(0, 60);
    EXPECT_EQ(answer.error().code, ErrorCode::too_large) << bytes.substr(0, 60);
  }
}

TEST_F(Response, ThatIsNotHttpIsRejected) {
  for (const auto& bytes :
       {std::string{"SSH-2.0-x\r\n"}, std::string{"\x15\x03\x01"},
        std::string{"HTTP/1.1 2x0 OK\r\n"}, ok + "Content-Length: 1\r\nContent-Length: 2\r\n\r\nab",
        ok + "Content-Length: -1\r\n\r\n", ok + "Transfer-Encoding: gzip\r\n\r\n",
        ok + "no colon\r\n\r\n", chunked + "zz\r\n"}) {
    const auto answer = of(bytes);
    ASSERT_FALSE(answer) << bytes;
    EXPECT_EQ(answer.error().code, ErrorCode::upstream) << bytes << answer.error().message;
  }
}

TEST_F(Response, ThatIsOnlyAnInterimOneIsSkipped) {
  const auto answer =
      of("HTTP/1.1 100 Continue\r\nA: b\r\n\r\nHTTP/1.1 204 No Content\r\nC: d\r\n\r\n");
  ASSERT_TRUE(answer) << answer.error().message;
  EXPECT_EQ(answer->status, 204);
  EXPECT_THAT(answer->headers, testing::ElementsAre(testing::Pair("c", "d")));
}

TEST_F(Response, ThatRedirectsIsNotFollowed) {
  CannedServer elsewhere{{CannedServer::ok("moved")}};
  const auto answer =
      of("HTTP/1.1 302 Found\r\nLocation: http://" + elsewhere.address() + "/\r\n\r\n");
  ASSERT_TRUE(answer) << answer.error().message;
  EXPECT_EQ(answer->status, 302);
  EXPECT_THAT(elsewhere.requests(), testing::IsEmpty());
}

TEST_F(Response, ComesFromTheServerEvenIfAVariableNamesAProxy) {
  const CannedServer proxy{{CannedServer::ok("proxy")}};
  const CannedServer server{{CannedServer::ok("server")}};
  // In a process of its own, so that no other test sees the variables.
  const auto ask = [&] {
    for (const char* name : {"http_proxy", "all_proxy"}) ::setenv(name, proxy.address().c_str(), 1);
    for (const char* name : {"no_proxy", "NO_PROXY"}) ::unsetenv(name);
    const auto answer = call({.endpoint = server.address()});
    std::_Exit(answer && answer->body == "server" ? 0 : 1);
  };
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(ask(), testing::ExitedWithCode(0), "");
}

TEST_F(Response, ToAGreetingIsAnyReactionAndLeavesNoConnectionOpen) {
  for (const char* reaction : {"N", ""}) {
    CannedServer server{{reaction}};
    const std::string greeting{"\0hi\r\n\r\n", 7};
    const auto answer = call({.endpoint = server.address(), .greeting = greeting});
    ASSERT_TRUE(answer) << answer.error().message;
    EXPECT_EQ(answer->status, 0);
    EXPECT_THAT(server.requests(), testing::ElementsAre(greeting));
    EXPECT_THAT(client.idle_sockets(), testing::IsEmpty());
  }
}

TEST_F(Response, AnswersARequestWithOnlyOurHeadersAndTheTargetAsGiven) {
  CannedServer server{{CannedServer::ok("")}};
  ASSERT_TRUE(call({server.address(), "POST", "/a/../b?c={d}", {{"Accept", "text/x"}}}));
  EXPECT_EQ(server.requests().at(0),
            "POST /a/../b?c={d} HTTP/1.1\r\nHost: " + server.address() +
                "\r\nUser-Agent: faultline\r\nConnection: close\r\nAccept: text/x\r\n"
                "Content-Length: 0\r\n\r\n");
}

}  // namespace
}  // namespace faultline::net
