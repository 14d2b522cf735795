#include "common/pgwire/commit_watch.hpp"

#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace faultline {
namespace {

using namespace std::string_literals;

std::string length_of(std::size_t size) {
  std::string bytes;
  for (const unsigned shift : {24U, 16U, 8U, 0U}) bytes += static_cast<char>((size + 4) >> shift);
  return bytes;
}
std::string message(char type, const std::string& body = "") {
  return type + length_of(body.size()) + body;
}
std::string startup(const std::string& application = "shop") {
  const auto body = "\0\3\0\0user\0root\0application_name\0"s + application + "\0\0"s;
  return length_of(body.size()) + body;
}
std::string ssl_request() { return "\0\0\0\x08\x04\xd2\x16\x2f"s; }
std::string query() { return message('Q', "a statement\0"s); }
std::string execute() { return message('P') + message('B') + message('E'); }
std::string tag(const std::string& text) { return message('C', text + '\0'); }
std::string ready(const std::string& status = "I") { return message('Z', status); }
std::string ambiguous() {
  return message('E',
                 "SERROR\0VERROR\0C40003\0Mresult is ambiguous: Faultline lost the reply\0\0"s);
}

/// What the client sends, what the server answers, and what the client then gets, if not the same.
struct Turn {
  std::string asked;
  std::string answered;
  std::optional<std::string> passed = {};
};

/// Plays the turns in pieces of every size, and expects so many commits to be hit each time.
void expect_turns(const std::vector<Turn>& turns, std::int64_t commits, bool as_error = true,
                  int percent = 100) {
  for (std::size_t size = 1; size < 200; ++size) {
    ClientFault fault;
    fault.percent = percent;
    fault.as_error = as_error;
    CommitWatch watch;
    for (const Turn& turn : turns) {
      std::string passed;
      for (std::size_t at = 0; at < turn.asked.size(); at += size)
        watch.from_client(turn.asked.substr(at, size));
      for (std::size_t at = 0; at < turn.answered.size(); at += size)
        passed += watch.from_server(turn.answered.substr(at, size), &fault);
      ASSERT_EQ(passed, turn.passed.value_or(turn.answered)) << "in pieces of " << size;
    }
    ASSERT_EQ(fault.commits, commits);
    ASSERT_EQ(fault.connections, commits > 0 ? 1 : 0);
    ASSERT_EQ(watch.has_ended(), commits > 0 && !as_error);
  }
}

Turn login() { return {startup(), message('R', "\0\0\0\0"s) + ready()}; }

TEST(CommitWatch, LosesTheReplyToAnExplicitCommitAndToNoStatementBeforeIt) {
  expect_turns({{ssl_request(), "N"},
                login(),
                {query(), tag("BEGIN") + ready("T")},
                {query(), tag("UPDATE 2") + ready("T")},
                {query(), tag("SELECT 1") + ready("T")},
                {query(), tag("COMMIT") + ready(), ambiguous() + ready()},
                {query(), tag("SELECT 1") + ready()}},
               1);
}

TEST(CommitWatch, LosesTheReplyToASingleStatementInBothProtocols) {
  const auto rows = message('1') + message('2') + message('D', "a value");
  const auto notice = message('N', "a notice");
  expect_turns(
      {login(),
       {query(), tag("INSERT 0 10") + ready(), ambiguous() + ready()},
       {execute() + message('S'), rows + tag("DELETE 1") + notice + ready(),
        rows + notice + ambiguous() + ready()},
       {query(), message('G')},
       {message('d', "a row") + message('c'), tag("COPY 1") + ready(), ambiguous() + ready()}},
      3);
}

TEST(CommitWatch, LeavesAloneWhatCommitsNoWrite) {
  const auto error = message('E', "C40001\0\0"s);
  expect_turns({login(),
                {query(), tag("BEGIN") + tag("SELECT 5") + tag("COMMIT") + ready()},
                {query(), tag("INSERT 0 0") + ready()},
                {query(), message('H') + message('c') + tag("COPY 3") + ready()},
                {query(), tag("BEGIN") + tag("INSERT 0 1") + tag("ROLLBACK") + ready()},
                {execute() + message('S'), tag("INSERT 0 1") + error + ready()},
                {query(), tag("BEGIN") + tag("INSERT 0 1") + ready("T")},
                {query(), error + ready()},
                {query(), tag("SELECT 1") + ready()}},
               0);
}

TEST(CommitWatch, HoldsNothingBackThatTheClientWaitsFor) {
  expect_turns({login(), {execute() + message('H'), tag("INSERT 0 1")}, {message('S'), ready()}},
               0);
}

TEST(CommitWatch, CountsEveryCommitOfAPipelineWhoseConnectionEnds) {
  const auto asked = execute() + message('S');
  const auto wrote = message('2') + tag("INSERT 0 1") + ready();
  const auto read = tag("SELECT 1") + ready();
  expect_turns(
      {login(), {asked + asked + asked + asked, read + wrote + read + wrote, read + message('2')}},
      2, false);
  const auto lost = message('2') + ambiguous() + ready();
  expect_turns({login(), {asked + asked + asked, wrote + read + wrote, lost + read + lost}}, 2);
}

TEST(CommitWatch, PassesUnchangedWhatItMustNotOrCannotRead) {
  const Turn write{query(), tag("INSERT 0 1") + ready()};
  expect_turns({login(), write}, 0, true, 0);
  expect_turns({{startup("faultline-exporter"), ready()}, write}, 0);
  expect_turns({{ssl_request(), "S"}, login(), write}, 0);
  expect_turns({{"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "ab"}, write}, 0);
  expect_turns({login(), {query(), tag("INSERT 0 1") + "X\0\0\0\1"s}, write}, 0);
}

TEST(CommitWatch, GivesUpWhatItHoldsWhenTheServerCloses) {
  CommitWatch watch;
  watch.from_client(startup() + query());
  EXPECT_EQ(watch.from_server(tag("INSERT 0 1") + "Z", nullptr), "");
  EXPECT_TRUE(watch.awaits_reply());
  EXPECT_EQ(watch.rest(), tag("INSERT 0 1") + "Z");
}

TEST(CommitWatch, KeepsNothingOfAMessageOfAHundredMegabytes) {
  constexpr std::size_t kPieces = 1'600;
  const std::string piece(65'536, 'Z');
  ClientFault fault;
  fault.percent = 100;
  CommitWatch watch;
  watch.from_client(startup() + 'Q' + length_of(kPieces * piece.size()));
  for (std::size_t i = 0; i < kPieces; ++i) watch.from_client(piece);
  const auto header = 'D' + length_of(kPieces * piece.size());
  EXPECT_EQ(watch.from_server(header, &fault), header);
  for (std::size_t i = 0; i < kPieces; ++i) ASSERT_EQ(watch.from_server(piece, &fault), piece);
  EXPECT_EQ(watch.from_server(tag("INSERT 0 1") + ready(), &fault), "");
  EXPECT_EQ(fault.commits, 1);
}

}  // namespace
}  // namespace faultline
