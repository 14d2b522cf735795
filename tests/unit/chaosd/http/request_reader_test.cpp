#include "chaosd/http/request_reader.hpp"

#include <gmock/gmock.h>

namespace faultline::chaos {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;

ReadResult read(const std::string& bytes) { return RequestReader{}.read(bytes); }

/// The status of the refusal; 0 when more bytes are needed, 200 for a request.
int status_of(const ReadResult& result) {
  if (const auto* refusal = std::get_if<Reply>(&result)) return refusal->status;
  return std::holds_alternative<HttpRequestIn>(result) ? 200 : 0;
}

TEST(RequestReader, ReadsARequestThatComesByteByByte) {
  const std::string bytes =
      "POST /a%20b?name=n%31&x&y=1=2 HTTP/1.1\r\nhost: localhost:8096\r\nOrigin:http://x\r\n"
      "Authorization: Bearer t\r\ncontent-type: application/json \r\nContent-Length: 4\r\n"
      "Idempotency-Key: k\r\nX-Request-Id: r\r\nAccept: x\r\n\r\n\r\n{}";
  RequestReader reader;
  for (std::size_t i = 0; i + 1 < bytes.size(); ++i) {
    ASSERT_EQ(status_of(reader.read(bytes.substr(i, 1))), 0) << i;
  }
  const auto request = std::get<HttpRequestIn>(reader.read(bytes.substr(bytes.size() - 1)));
  EXPECT_EQ(request.method, "POST");
  EXPECT_EQ(request.path, "/a%20b");
  EXPECT_THAT(request.query, ElementsAre(Pair("name", "n1"), Pair("x", ""), Pair("y", "1=2")));
  EXPECT_EQ(request.host, "localhost:8096");
  EXPECT_EQ(request.origin, "http://x");
  EXPECT_EQ(request.authorization, "Bearer t");
  EXPECT_EQ(request.content_type, "application/json");
  EXPECT_EQ(request.idempotency_key, "k");
  EXPECT_EQ(request.request_id, "r");
  EXPECT_EQ(request.body, "\r\n{}");
}

TEST(RequestReader, RefusesWhatTwoReadersMayReadDifferently) {
  const std::string start = "POST / HTTP/1.1\r\nHost: localhost\r\n";
  for (const std::string& bytes : {
           start + "Content-Length: 2\r\nContent-Length: 2\r\n\r\n{}",
           start + "Content-Length: 2, 2\r\n\r\n{}",
           start + "Content-Length: +2\r\n\r\n{}",
           start + "Content-Length: -2\r\n\r\n",
           start + "Content-Length: 0x2\r\n\r\n{}",
           start + "Content-Length:\r\n\r\n",
           start + "Content-Length: 99999999999999999999999\r\n\r\n",
           start + "Content-Length : 2\r\n\r\n{}",
           start + "Content-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
           start + "Transfer-Encoding: chunked\r\nContent-Length: 2\r\n\r\n0\r\n\r\n",
           start + "Content-Length: 2\r\n\r\n{}GET / HTTP/1.1\r\n",
           start + "\r\n{}",
           start + "Host: localhost\r\n\r\n",
           start + "Authorization: Bearer a\r\nauthorization: Bearer b\r\n\r\n",
           start + "X: a\r\n folded\r\n\r\n",
           start + "X: a\r\n\tfolded\r\n\r\n",
           start + "X: a\nContent-Length: 2\r\n\r\n",
           start + "X: a\rContent-Length: 2\r\n\r\n",
           start + std::string{"X: a\0b\r\n\r\n", 10},
           start + "X y: a\r\n\r\n",
           start + ": a\r\n\r\n",
           start + "X\r\n\r\n",
           std::string{"POST / HTTP/1.1\n"},
           std::string{"\r\n"},
           std::string{"\x16\x03\x01"},
           std::string{"GET  / HTTP/1.1\r\n\r\n"},
           std::string{"GET /\r\n\r\n"},
           std::string{"GET / HTTP/2.0\r\n\r\n"},
           std::string{"GET / HTTP/1.1 \r\n\r\n"},
           std::string{"GET http://localhost/ HTTP/1.1\r\n\r\n"},
           std::string{"CONNECT localhost:80 HTTP/1.1\r\n\r\n"},
           std::string{"OPTIONS * HTTP/1.1\r\n\r\n"},
           std::string{"GET /?name=n1&name=n2 HTTP/1.1\r\n\r\n"},
       }) {
    EXPECT_EQ(status_of(read(bytes)), 400) << bytes;
  }
  EXPECT_EQ(status_of(read(start + "Transfer-Encoding: gzip\r\n\r\n")), 411);
}

TEST(RequestReader, RefusesWrongEscapesControlCharactersAndANameInTwoSpellings) {
  for (const std::string text : {"%", "%4", "a%", "%zz", "%4g", "%00", "%0a", "%7f", "a\tb"}) {
    for (const auto* start : {"GET /faults/", "GET /?name=", "GET /?"})
      EXPECT_EQ(status_of(read(start + text + " HTTP/1.1\r\n\r\n")), 400) << start << text;
  }
  EXPECT_EQ(status_of(read("GET /?name=n1&n%61me=n2 HTTP/1.1\r\n\r\n")), 400);
}

TEST(RequestReader, ReadsAChunkedBodyWholeOrByteByByte) {
  const std::string bytes =
      "POST / HTTP/1.1\r\nTransfer-Encoding: Chunked\r\n\r\n"
      "2;a=b\r\n{\n\r\n00A\r\n0\r\n\r\n1234}\r\n0\r\n\r\n";
  RequestReader reader;
  for (std::size_t i = 0; i + 1 < bytes.size(); ++i) {
    ASSERT_EQ(status_of(reader.read(bytes.substr(i, 1))), 0) << i;
  }
  EXPECT_EQ(std::get<HttpRequestIn>(reader.read("\n")).body, "{\n0\r\n\r\n1234}");
  EXPECT_EQ(std::get<HttpRequestIn>(read(bytes)).body, "{\n0\r\n\r\n1234}");
}

TEST(RequestReader, RefusesChunksThatTwoReadersMayReadDifferently) {
  const std::string encoding = "Transfer-Encoding: chunked\r\n";
  const std::string start = "POST / HTTP/1.1\r\n" + encoding + "\r\n";
  for (const char* body :
       {"2\n{}\r\n0\r\n\r\n", "2\r\n{}\n0\r\n\r\n", "2;a\nb\r\n{}\r\n0\r\n\r\n",
        "2;a\rb\r\n{}\r\n0\r\n\r\n", "1\r\n{}\r\n0\r\n\r\n", "0x2\r\n{}\r\n0\r\n\r\n", "+2\r\n",
        "-2\r\n", " 2\r\n", "2 \r\n", "\r\n", "10000000000000002\r\n", "0\r\nHost: a\r\n\r\n",
        "0\r\n\r\nGET / HTTP/1.1\r\n"}) {
    EXPECT_EQ(status_of(read(start + body)), 400) << body;
  }
  EXPECT_EQ(status_of(read(start + std::string(RequestReader::kHeadMax + 1, '0'))), 400);
  EXPECT_EQ(status_of(read("POST / HTTP/1.0\r\n" + encoding + "\r\n0\r\n\r\n")), 400);
  EXPECT_EQ(status_of(read("POST / HTTP/1.1\r\n" + encoding + encoding + "\r\n0\r\n\r\n")), 400);
  const std::string full = start + "10000\r\n" + std::string(RequestReader::kBodyMax, ' ') + "\r\n";
  EXPECT_EQ(status_of(read(full + "0\r\n\r\n")), 200);
  EXPECT_EQ(status_of(read(full + "1\r\n")), 413);
}

TEST(RequestReader, HeadersAndBodyHaveALimit) {
  const std::string start = "POST / HTTP/1.1\r\n";
  const auto with_header = [&](std::size_t size) {
    return read(start + "X: " + std::string(size, 'x') + "\r\n\r\n");
  };
  EXPECT_EQ(status_of(with_header(RequestReader::kHeadMax - 100)), 200);
  EXPECT_EQ(status_of(with_header(RequestReader::kHeadMax)), 431);
  EXPECT_EQ(status_of(read(start + "X: " + std::string(RequestReader::kHeadMax, 'x'))), 431);
  const auto with_body = [&](std::size_t size) {
    return read(start + "Content-Length: " + std::to_string(size) + "\r\n\r\n" +
                std::string(size, ' '));
  };
  EXPECT_EQ(status_of(with_body(RequestReader::kBodyMax)), 200);
  EXPECT_EQ(status_of(with_body(RequestReader::kBodyMax + 1)), 413);
}

TEST(RequestReader, SaysWhatIsWrong) {
  const auto refusal = std::get<Reply>(read("GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n"));
  EXPECT_EQ(refusal.content_type, "application/problem+json");
  EXPECT_THAT(refusal.body, HasSubstr("Host is given twice"));
}

}  // namespace
}  // namespace faultline::chaos
