#include "chaosd/http/server.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <future>
#include <thread>

#include <gmock/gmock.h>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "chaosd/http/request_reader.hpp"
#include "common/metrics/registry.hpp"
#include "common/net/http_call.hpp"
#include "tests/unit/chaosd/http/api_under_test.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::StartsWith;

/// The API behind a real server on a free port, spoken to over real connections.
class Served : public ApiTest {
 protected:
  Served()
      : server(HttpServer::start({"127.0.0.1:0"}, *api, silent_logger()).value()),
        feed_thread([this](const std::stop_token& stop) { life->feed.run(stop); }),
        desk_thread([this](const std::stop_token& stop) { life->desk.run(stop); }) {}
  ~Served() override {
    life->feed.close();
    server->stop(2s);
  }

  Result<net::HttpResponse> send(const std::string& method, const std::string& target,
                                 const std::string& body = "", const std::string& token = kOperator,
                                 std::vector<std::pair<std::string, std::string>> headers = {}) {
    net::HttpClient client{book};
    headers.emplace_back("Authorization", "Bearer " + token);
    if (!body.empty()) headers.emplace_back("Content-Type", "application/json");
    return client.call({address(), method, target, std::move(headers), body},
                       std::chrono::steady_clock::now() + 10s);
  }
  [[nodiscard]] std::string address() const {
    return "127.0.0.1:" + std::to_string(server->port());
  }

  [[nodiscard]] int connect(const HttpServer& to, int receive_buffer = 0) const {
    const int connection = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const timeval limit{10, 0};
    ::setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    if (receive_buffer > 0) {
      ::setsockopt(connection, SOL_SOCKET, SO_RCVBUF, &receive_buffer, sizeof receive_buffer);
    }
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(to.port());
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    EXPECT_EQ(::connect(connection, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    return connection;
  }
  /// All until the server closes the connection, which it must.
  static std::string read_all(int connection) {
    std::string answer;
    std::array<char, 1 << 14> part{};
    ssize_t size = 0;
    while ((size = ::recv(connection, part.data(), part.size(), 0)) > 0) {
      answer.append(part.data(), static_cast<std::size_t>(size));
    }
    EXPECT_EQ(size, 0) << "not closed: " << std::strerror(errno);
    ::close(connection);
    return answer;
  }
  /// A new connection with these bytes on their way.
  [[nodiscard]] int send_raw(const std::string& bytes) const {
    const int connection = connect(*server);
    for (std::size_t sent = 0; sent < bytes.size();) {
      const auto size = ::send(connection, bytes.data() + sent, bytes.size() - sent, MSG_NOSIGNAL);
      if (size <= 0) break;
      sent += static_cast<std::size_t>(size);
    }
    return connection;
  }
  [[nodiscard]] std::string raw(const std::string& bytes) const {
    return read_all(send_raw(bytes));
  }

  net::AddressBook book;
  std::unique_ptr<HttpServer> server;
  std::jthread feed_thread;
  std::jthread desk_thread;
};

TEST_F(Served, AFaultGoesInAndComesBack) {
  const auto posted = send("POST", kFaults, kKill);
  ASSERT_TRUE(posted);
  EXPECT_EQ(posted->status, 202);
  EXPECT_EQ(posted->headers.at("content-type"), "application/json");
  const auto listed = send("GET", kFaults);
  ASSERT_TRUE(listed);
  EXPECT_THAT(listed->body, HasSubstr("\"kind\":\"kill\""));
}

TEST_F(Served, EveryAnswerForbidsCachingAndSniffing) {
  const std::string answer = raw("GET /-/healthy HTTP/1.1\r\nHost: localhost\r\n\r\n");
  EXPECT_THAT(answer, StartsWith("HTTP/1.1 200"));
  EXPECT_THAT(answer, HasSubstr("Cache-Control: no-store\r\n"));
  EXPECT_THAT(answer, HasSubstr("X-Content-Type-Options: nosniff\r\n"));
}

TEST_F(Served, TheQueryArrivesDecodedAndTheHeadersWithTheirValues) {
  EXPECT_EQ(send("POST", "/api/chaos/node/stop?name=n%31&duration_s=7")->status, 202);
  EXPECT_EQ(send("POST", "/api/chaos/node/stop?name=n2", "", "wrong")->status, 401);
  const auto foreign = send("POST", kFaults, kKill, kOperator, {{"Origin", "http://evil.example"}});
  EXPECT_EQ(foreign->status, 403);
}

TEST_F(Served, ALongPollIsAnsweredFromTheFeedsThread) {
  // The poll's end is set by the fake clock, and the feed's thread compares it with the real one.
  clock.advance(
      std::chrono::ceil<milliseconds>(std::chrono::steady_clock::now().time_since_epoch()));
  const auto seq = std::to_string(life->newest_seq());
  auto answer = std::async(std::launch::async, [&] {
    return send("GET", "/api/chaos/v1/events?boot=run1&wait_ms=9000&after=" + seq);
  });
  // It must get the event, whether it already waits or comes later.
  world.at("n1").state = ContainerState::exited;
  life->watch.step();
  const auto response = answer.get();
  ASSERT_TRUE(response) << response.error().message;
  EXPECT_THAT(response->body, HasSubstr("n1 is exited"));
}

TEST_F(Served, ALongPollThatHangsUpDisturbsNoOtherClient) {
  for (int i = 0; i < 20; ++i) {
    const int connection = connect(*server);
    const std::string poll =
        "GET /api/chaos/v1/events?wait_ms=9000&after=" + std::to_string(life->newest_seq()) +
        " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + kViewer + "\r\n\r\n";
    ASSERT_GT(::send(connection, poll.data(), poll.size(), MSG_NOSIGNAL), 0);
    const linger reset{1, 0};
    if (i % 2 == 0) ::setsockopt(connection, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
    ::close(connection);
  }
  world.at("n1").state = ContainerState::exited;
  life->watch.step();
  EXPECT_EQ(send("GET", "/-/healthy")->status, 200);
}

TEST_F(Served, LeavingAnswersThePollsThatWait) {
  const auto seq = std::to_string(life->newest_seq());
  auto answer = std::async(std::launch::async, [&] {
    return send("GET", "/api/chaos/v1/events?wait_ms=9000&after=" + seq);
  });
  // A request that comes after close() is answered at once, so the order does not matter.
  life->feed.close();
  const auto response = answer.get();
  ASSERT_TRUE(response) << response.error().message;
  EXPECT_EQ(response->status, 200);
}

TEST_F(Served, APortThatIsTakenIsAnErrorThatNamesTheFlag) {
  const auto second = HttpServer::start({address()}, *api, silent_logger());
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().field, "--web.listen-address");
}

struct BadInput {
  const char* name;
  std::string bytes;
  const char* answer;  ///< How the answer begins.
};

class BadRequest : public Served, public ::testing::WithParamInterface<BadInput> {};

TEST_P(BadRequest, IsAnsweredAndChangesNothing) {
  EXPECT_THAT(raw(GetParam().bytes), StartsWith(GetParam().answer));
  life->work();
  EXPECT_TRUE(world.calls.empty());
  EXPECT_TRUE(life->service.faults(false).empty());
  EXPECT_EQ(send("GET", "/-/healthy")->status, 200);
}

std::string post(const std::string& headers, const std::string& body,
                 const std::string& path = kFaults) {
  return "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + kOperator +
         "\r\n" + headers + "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
}

const std::string kJson = "Content-Type: application/json\r\n";

INSTANTIATE_TEST_SUITE_P(
    Matrix, BadRequest,
    ::testing::Values(
        BadInput{"malformed_json", post(kJson, "{\"kind\":"), "HTTP/1.1 400"},
        BadInput{"wrong_type", post(kJson, R"({"kind":"kill","target":1,"duration_s":1})"),
                 "HTTP/1.1 422"},
        BadInput{"unknown_target", post(kJson, R"({"kind":"kill","target":"n9","duration_s":1})"),
                 "HTTP/1.1 404"},
        BadInput{"unknown_node", post(kJson, R"({"kind":"kill","node_id":9,"duration_s":1})"),
                 "HTTP/1.1 409"},
        BadInput{"empty_selection", post(kJson, R"({"kind":"kill","duration_s":1})"),
                 "HTTP/1.1 422"},
        BadInput{"missing_duration", post(kJson, R"({"kind":"kill","target":"n1"})"),
                 "HTTP/1.1 422"},
        BadInput{
            "length_that_is_no_number",
            "POST /api/chaos/v1/heal HTTP/1.1\r\nHost: localhost\r\nContent-Length: abc\r\n\r\n",
            "HTTP/1.1 400"},
        BadInput{"length_and_chunks",
                 "POST /api/chaos/v1/heal HTTP/1.1\r\nHost: localhost\r\nContent-Length: 3\r\n"
                 "Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
                 "HTTP/1.1 400"},
        BadInput{"no_content_type", post("", kKill), "HTTP/1.1 415"},
        BadInput{"form", post("Content-Type: application/x-www-form-urlencoded\r\n", kKill),
                 "HTTP/1.1 415"},
        BadInput{"foreign_origin", post(kJson + "Origin: http://evil.example\r\n", kKill),
                 "HTTP/1.1 403"},
        BadInput{"body_over_limit", post(kJson, std::string(RequestReader::kBodyMax + 1, ' ')),
                 "HTTP/1.1 413"},
        BadInput{"wrong_token",
                 "POST /api/chaos/v1/heal HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer "
                 "nope\r\nContent-Length: 0\r\n\r\n",
                 "HTTP/1.1 401"},
        BadInput{"no_token",
                 "POST /api/chaos/v1/heal HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n",
                 "HTTP/1.1 401"},
        BadInput{"foreign_host", "GET /-/healthy HTTP/1.1\r\nHost: evil.example\r\n\r\n",
                 "HTTP/1.1 403"},
        BadInput{"no_host", "GET /-/healthy HTTP/1.1\r\n\r\n", "HTTP/1.1 400"},
        BadInput{"unknown_path", "GET /etc/passwd HTTP/1.1\r\nHost: localhost\r\n\r\n",
                 "HTTP/1.1 404"},
        BadInput{"dots", "GET /api/chaos/v1/../v1/faults HTTP/1.1\r\nHost: localhost\r\n\r\n",
                 "HTTP/1.1 404"},
        BadInput{
            "wrong_method",
            "PUT /api/chaos/v1/faults HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n",
            "HTTP/1.1 405"},
        BadInput{"unknown_method", "QUERY /api/chaos/v1/faults HTTP/1.1\r\nHost: localhost\r\n\r\n",
                 "HTTP/1.1 405"},
        BadInput{"get_does_not_stop",
                 "GET /api/chaos/node/stop?name=n1 HTTP/1.1\r\nHost: localhost\r\n\r\n",
                 "HTTP/1.1 405"}),
    [](const auto& row) { return std::string{row.param.name}; });

/// A page of another site cannot send a token. It hides the beginning of a second request in the
/// body of its own, for the next request on the same connection to complete: that one has a token.
class Smuggling : public Served {
 protected:
  /// `offset`: where in the stream of bytes the hidden request begins, if the path has 1 byte.
  void attack(const std::string& method_and_path, const std::string& headers, std::size_t offset,
              std::size_t path_size = 1) {
    const std::string hidden =
        "POST /api/chaos/node/stop?name=n1&duration_s=20 HTTP/1.1\r\nHost: localhost\r\nX-Tail: ";
    std::string first = method_and_path + std::string(path_size - 1, 'x') +
                        " HTTP/1.1\r\nHost: localhost\r\nOrigin: http://evil.example\r\n"
                        "Content-Type: text/plain\r\n" +
                        headers;
    const auto head_size =
        first.size() - path_size + 1 + std::strlen("Content-Length: 12345\r\n\r\n");
    const auto filler = offset - head_size;
    first += "Content-Length: " + std::to_string(100'000 + filler + hidden.size()).substr(1) +
             "\r\n\r\n" + std::string(filler, 'x') + hidden;
    const std::string next =
        std::string{
            "GET /-/healthy HTTP/1.1\r\nHost: localhost\r\nAuthorization: "
            "Bearer "} +
        kOperator + "\r\n\r\n";
    attacks.push_back(send_raw(first + next));
    if (attacks.size() == 64) read_answers();
  }
  /// One each: the hidden request and the next one are not read.
  void read_answers() {
    for (const int connection : std::exchange(attacks, {})) {
      const std::string answer = read_all(connection);
      EXPECT_THAT(answer, StartsWith("HTTP/1.1 4"));
      EXPECT_EQ(answer.find("HTTP/1.1 "), answer.rfind("HTTP/1.1 ")) << answer;
    }
  }
  void TearDown() override {
    read_answers();
    EXPECT_TRUE(life->service.faults(false).empty());
  }

  std::vector<int> attacks;
};

// Pistache reads 4,096 bytes at a time, and dropped the read in which it found an error. With
// each length of the path the hidden request begins at another byte of a read.
constexpr std::size_t kPistacheRead = 4096;

TEST_F(Smuggling, BehindABodyOverTheLimitAtEveryOffset) {
  for (std::size_t size = 1; size <= kPistacheRead; ++size) {
    attack("POST /", "", 21 * kPistacheRead - 2000, size);
  }
}

TEST_F(Smuggling, BehindAHeaderThatPistacheCannotParseAtEveryOffset) {
  for (std::size_t size = 1; size <= kPistacheRead; ++size) {
    attack("POST /", "Accept: x\r\n", kPistacheRead - 2000, size);
  }
}

TEST_F(Smuggling, BehindEveryOtherErrorOfPistache) {
  for (const char* header : {"Accept: text",
                             "Cache-Control: max-age=x",
                             "Connection: x y",
                             "Content-Encoding: x",
                             "Content-Length: 5",
                             "Content-Length: -5",
                             "Content-Length: 99999999999999999999",
                             "Content-Length: x",
                             "Content-Type: x",
                             "Cookie: x",
                             "Date: x",
                             "Expect: x",
                             "Host: localhost:x",
                             "Host: localhost:99999",
                             "Host: [::1",
                             "Transfer-Encoding: chunked",
                             "Transfer-Encoding: gzip",
                             "Transfer-Encoding : chunked",
                             "no colon",
                             " folded: x"}) {
    attack("POST /", std::string{header} + "\r\n", kPistacheRead);
  }
  for (const char* start : {"BREW /", "POST  /", "post /", "POST http://localhost/", "POST /%zz"}) {
    attack(start, "", kPistacheRead);
  }
}

TEST_F(Served, HeadersThatItDoesNotNeedMayHaveAnyValue) {
  for (const char* header :
       {"Accept: x", "Cache-Control: max-age=x", "Content-Type: x", "Date: x"}) {
    EXPECT_THAT(
        raw(std::string{"GET /-/healthy HTTP/1.1\r\nHost: localhost\r\n"} + header + "\r\n\r\n"),
        StartsWith("HTTP/1.1 200"))
        << header;
  }
}

TEST_F(Served, AClientThatReadsSlowlyDelaysNoOtherAndGetsItsWholeReply) {
  const std::string path = "/" + std::string(290, 'x');
  for (int i = 0; i < 900; ++i) call("POST", path);
  const std::string get =
      std::string{
          "GET /api/chaos/v1/audit?limit=900 HTTP/1.1\r\nHost: localhost\r\nAuthorization: "
          "Bearer "} +
      kAdmin + "\r\n\r\n";
  std::vector<int> slow;
  for (int i = 0; i < 4; ++i) {
    slow.push_back(connect(*server, 1));
    ASSERT_GT(::send(slow.back(), get.data(), get.size(), MSG_NOSIGNAL), 0);
  }
  for (int i = 0; i < 8; ++i) EXPECT_EQ(send("GET", "/-/healthy")->status, 200);
  for (const int connection : slow) {
    const std::string answer = read_all(connection);
    EXPECT_GT(answer.size(), 300'000U);
    EXPECT_THAT(answer, EndsWith("}"));
  }
}

TEST_F(Served, MoreConnectionsThanAllowedAreAnswered503AndClosed) {
  const auto small = HttpServer::start({"127.0.0.1:0", 2, 8}, *api, silent_logger()).value();
  std::vector<pollfd> idle;
  for (int i = 0; i < 12; ++i) idle.push_back({connect(*small), POLLIN, 0});
  while (idle.size() > 8) {
    ASSERT_GT(::poll(idle.data(), idle.size(), 10'000), 0);
    const auto refused =
        std::find_if(idle.begin(), idle.end(), [](const pollfd& one) { return one.revents != 0; });
    EXPECT_THAT(read_all(refused->fd), StartsWith("HTTP/1.1 503"));
    idle.erase(refused);
  }
  EXPECT_EQ(::poll(idle.data(), idle.size(), 0), 0);
  EXPECT_EQ(metrics::counter("faultline_chaosd_http_refused_connections_total").Value(), 4);
  for (const pollfd& one : idle) ::close(one.fd);
}

TEST_F(Served, ARequestMustArriveInTimeAndItsReplyMayTakeLonger) {
  const auto hasty = HttpServer::start({"127.0.0.1:0", 2, 8, 100ms}, *api, silent_logger()).value();
  const int silent = connect(*hasty);
  const int slow = connect(*hasty);
  const int polling = connect(*hasty);
  const std::string half = "GET /-/healthy HTTP/1.1\r\nHost:";
  const std::string poll =
      "GET /api/chaos/v1/events?wait_ms=9000&after=" + std::to_string(life->newest_seq()) +
      " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + kViewer + "\r\n\r\n";
  ASSERT_GT(::send(slow, half.data(), half.size(), MSG_NOSIGNAL), 0);
  ASSERT_GT(::send(polling, poll.data(), poll.size(), MSG_NOSIGNAL), 0);
  EXPECT_EQ(read_all(silent), "");
  EXPECT_THAT(read_all(slow), StartsWith("HTTP/1.1 408"));
  world.at("n1").state = ContainerState::exited;
  life->watch.step();
  EXPECT_THAT(read_all(polling), StartsWith("HTTP/1.1 200"));
}

}  // namespace
}  // namespace faultline::chaos
