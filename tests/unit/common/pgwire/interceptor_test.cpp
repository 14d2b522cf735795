#include "common/pgwire/interceptor.hpp"

#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace faultline {
namespace {

using pg::Interceptor;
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
std::string query(const std::string& sql = "a statement") { return message('Q', sql + '\0'); }
std::string execute(const std::string& sql = "") {
  return message('P', '\0' + sql) + message('B') + message('E');
}
std::string bound() { return message('1') + message('2'); }
std::string tag(const std::string& text) { return message('C', text + '\0'); }
std::string ready(const std::string& status = "I") { return message('Z', status); }
std::string ambiguous() {
  return message('E',
                 "SERROR\0VERROR\0C40003\0Mresult is ambiguous: Faultline lost the reply\0\0"s);
}

/// What the client sends, what the server answers, and what each then gets, if not the same.
struct Turn {
  std::string asked;
  std::string answered;
  std::optional<std::string> passed = {};
  std::optional<std::string> sent = {};
};

/// Plays the turns in pieces of many sizes, and expects so many commits to be hit each time.
void expect_turns(const std::vector<Turn>& turns, std::int64_t commits,
                  const ClientFault::Order& order = {.as_error = true}) {
  for (std::size_t size = 1; size < 200; size += 1 + size / 20) {
    ClientFault fault{order};
    auto watch = order.match.empty() ? Interceptor{} : Interceptor{"shop"};
    for (const Turn& turn : turns) {
      Interceptor::Output all;
      const auto add = [&](const Interceptor::Output& more) {
        all.to_server += more.to_server;
        all.to_client += more.to_client;
      };
      for (std::size_t at = 0; at < turn.asked.size(); at += size)
        add(watch.from_client(turn.asked.substr(at, size), &fault));
      for (std::size_t at = 0; at < turn.answered.size(); at += size)
        add(watch.from_server(turn.answered.substr(at, size), &fault));
      ASSERT_EQ(all.to_client, turn.passed.value_or(turn.answered)) << "in pieces of " << size;
      ASSERT_EQ(all.to_server, turn.sent.value_or(turn.asked)) << "in pieces of " << size;
    }
    ASSERT_EQ(fault.hits().commits, commits);
    ASSERT_EQ(fault.hits().connections, commits > 0 ? 1 : 0);
    ASSERT_EQ(watch.has_ended(), commits > 0 && !order.as_error);
  }
}

Turn login() { return {startup(), message('R', "\0\0\0\0"s) + ready()}; }

TEST(Interceptor, LosesTheReplyToAnExplicitCommitAndToNoStatementBeforeIt) {
  expect_turns({{ssl_request(), "N"},
                login(),
                {query(), tag("BEGIN") + ready("T")},
                {query(), tag("UPDATE 2") + ready("T")},
                {query(), tag("SELECT 1") + ready("T")},
                {query(), tag("COMMIT") + ready(), ambiguous() + ready()},
                {query(), tag("SELECT 1") + ready()}},
               1);
}

TEST(Interceptor, LosesTheReplyToASingleStatementInBothProtocols) {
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

TEST(Interceptor, LeavesAloneWhatCommitsNoWrite) {
  const auto error = message('E', "C40001\0\0"s);
  expect_turns({login(),
                {query(), tag("BEGIN") + tag("SELECT 5") + tag("COMMIT") + ready()},
                {query(), tag("INSERT 0 0") + ready()},
                {query(), message('H') + message('c') + tag("COPY 3") + ready()},
                {query(), tag("BEGIN") + tag("INSERT 0 1") + tag("ROLLBACK") + ready()},
                {execute() + message('S'), bound() + tag("INSERT 0 1") + error + ready()},
                {query(), tag("BEGIN") + tag("INSERT 0 1") + ready("T")},
                {query(), error + ready()},
                {query(), tag("SELECT 1") + ready()}},
               0);
}

TEST(Interceptor, HoldsNothingBackThatTheClientWaitsFor) {
  expect_turns({login(),
                {execute() + message('H'), bound() + tag("INSERT 0 1")},
                {message('S'), ready(), ambiguous() + ready()}},
               1);
}

TEST(Interceptor, SendsNothingAfterACommitOfAPipelineWhoseConnectionEnds) {
  const auto asked = execute() + message('S');
  const auto wrote = bound() + tag("INSERT 0 1") + ready();
  const auto read = bound() + tag("SELECT 1") + ready();
  expect_turns(
      {login(), {asked + asked + asked + asked, read + wrote, read + bound(), asked + asked}}, 1,
      {});
  const auto lost = bound() + ambiguous() + ready();
  expect_turns({login(), {asked + asked + asked, wrote + read + wrote, lost + read + lost}}, 2);
}

Turn open_write() {
  return {query("BEGIN; INSERT INTO t"), tag("BEGIN") + tag("INSERT 0 1") + ready("T")};
}

TEST(Interceptor, HitsTheReleaseOfTheRetrySavepointAndAbortsItsBlock) {
  expect_turns({login(),
                open_write(),
                {query("RELEASE SAVEPOINT cockroach_restart"),
                 tag("COMMIT") + ready("T") + tag("COMMIT") + ready() + tag("BEGIN") + ready("T") +
                     message('E', "C42601\0\0"s) + ready("E"),
                 ambiguous() + ready("E"),
                 query("RELEASE SAVEPOINT cockroach_restart") + query("COMMIT") + query("BEGIN") +
                     query("Faultline has aborted this transaction")},
                {query("ROLLBACK"), tag("ROLLBACK") + ready()}},
               1);
}

/// What the server answers to the statements that leave a client in an aborted block.
std::string aborted() {
  return tag("BEGIN") + ready("T") + message('E', "C42601\0\0"s) + ready("E");
}
std::string abort_block() {
  return query("BEGIN") + query("Faultline has aborted this transaction");
}

TEST(Interceptor, RollsBackInPlaceOfShowCommitTimestampAndAbortsItsBlock) {
  expect_turns({login(),
                open_write(),
                {query("show commit timestamp"), tag("ROLLBACK") + ready() + aborted(),
                 ambiguous() + ready("E"), query("ROLLBACK") + abort_block()},
                {query("ROLLBACK"), tag("ROLLBACK") + ready()}},
               1, {.as_error = true, .committed = false});
}

TEST(Interceptor, LosesTheReplyToShowCommitTimestampAndAbortsItsBlock) {
  const auto show = query("SHOW COMMIT TIMESTAMP");
  const auto row = message('T') + message('D', "a time");
  expect_turns({login(),
                open_write(),
                {show, row + tag("COMMIT") + ready("T") + tag("COMMIT") + ready() + aborted(),
                 row + ambiguous() + ready("E"), show + query("COMMIT") + abort_block()}},
               1);
}

TEST(Interceptor, ShowCommitTimestampOutsideABlockLeavesNoBlock) {
  const Turn show{query("SHOW COMMIT TIMESTAMP"), tag("SHOW COMMIT TIMESTAMP") + ready()};
  expect_turns(
      {login(),
       show,
       {query("INSERT INTO t; SHOW COMMIT TIMESTAMP"),
        tag("BEGIN") + ready("T") + tag("INSERT 0 1") + ready("T") + tag("ROLLBACK") + ready(),
        ambiguous() + ready(), query("BEGIN") + query("INSERT INTO t;") + query("ROLLBACK")},
       show},
      1, {.as_error = true, .committed = false});
}

TEST(Interceptor, RemembersAWriteAcrossARollbackToASavepoint) {
  expect_turns({login(),
                open_write(),
                {query(), message('E', "C23505\0\0"s) + ready("E")},
                {query("ROLLBACK TO s"), tag("ROLLBACK") + ready("T")},
                {query("COMMIT"), tag("COMMIT") + ready(), ambiguous() + ready()}},
               1);
}

TEST(Interceptor, TellsASuspendedWriteFromASuspendedRead) {
  const auto suspended = bound() + message('s');
  expect_turns({login(),
                {execute("SELECT 1") + message('S'), suspended + ready()},
                {execute("INSERT INTO t") + message('S'), suspended + ready(),
                 suspended + ambiguous() + ready()}},
               1);
}

TEST(Interceptor, RollsBackInPlaceOfACommitThatMustNotTakeEffect) {
  const auto undone = tag("ROLLBACK") + ready();
  const auto begun = tag("BEGIN") + ready("T");
  const auto update = query("UPDATE t");
  expect_turns({login(),
                open_write(),
                {query("COMMIT"), undone, ambiguous() + ready(), query("ROLLBACK")},
                {update, begun + tag("UPDATE 0") + ready("T") + tag("COMMIT") + ready(),
                 tag("UPDATE 0") + ready(), query("BEGIN") + update + query("COMMIT")},
                {update, begun + tag("UPDATE 1") + ready("T") + undone, ambiguous() + ready(),
                 query("BEGIN") + update + query("ROLLBACK")}},
               2, {.as_error = true, .committed = false});
}

TEST(Interceptor, ClosesASuspendedPortalBeforeItsOwnRollback) {
  const auto limited = message('P', "\0SELECT 1"s) + message('B', "p\0\0"s) + message('E', "p\0"s);
  expect_turns({login(),
                open_write(),
                {limited + message('S'), bound() + message('s') + ready("T")},
                {query("COMMIT"), message('3') + tag("ROLLBACK") + ready(), ambiguous() + ready(),
                 message('C', "Pp\0"s) + query("ROLLBACK")}},
               1, {.as_error = true, .committed = false});
}

TEST(Interceptor, Error40001WaitsForTheConcurrentWriter) {
  ClientFault fault{
      {.effect = ClientFault::Effect::retry, .committed = false, .awaits_writer = true}};
  Interceptor watch{"shop"};
  (void)watch.from_client(open_write().asked, &fault);
  (void)watch.from_server(open_write().answered, &fault);
  EXPECT_EQ(watch.from_client(query("COMMIT"), &fault).to_server, query("ROLLBACK"));
  EXPECT_EQ(watch.from_server(tag("ROLLBACK") + ready(), &fault).to_client, "");
  ASSERT_TRUE(fault.await_rollback(1));
  fault.release(1);
  EXPECT_NE(watch.from_client({}, &fault).to_client.find("C40001"), std::string::npos);
}

TEST(Interceptor, ChoosesByTextAndByNumber) {
  const auto row = tag("SELECT 1") + ready();
  const Turn pay{query("select PAY(1)"), row};
  expect_turns({{query("INSERT INTO log"), tag("INSERT 0 1") + ready()},
                {query("SELECT * FROM payments"), row},
                pay,
                {pay.asked, row, ambiguous() + ready()},
                pay},
               1, {.as_error = true, .skip = 1, .count = 1, .match = "pay"});
}

TEST(Interceptor, PassesUnchangedWhatItMustNotOrCannotRead) {
  const Turn write{query(), tag("INSERT 0 1") + ready()};
  expect_turns({login(), write}, 0, {.percent = 0});
  expect_turns({{startup("faultline-exporter"), ready()}, write}, 0);
  expect_turns({{ssl_request(), "S"}, login(), write}, 0);
  expect_turns({{"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "ab"}, write}, 0);
  expect_turns({login(), {query(), tag("INSERT 0 1") + "X\0\0\0\1"s}, write}, 0);
}

TEST(Interceptor, AnImpossibleReplyIsCountedAndTheRestOfTheSessionPasses) {
  const auto wrote = tag("INSERT 0 1") + ready();
  for (const auto& impossible : {message('2'), message('G') + message('G'), ready() + wrote}) {
    ClientFault fault{{}};
    Interceptor watch{"shop"};
    (void)watch.from_client(query(), &fault);
    EXPECT_EQ(watch.from_server(impossible + wrote, &fault).to_client, impossible + wrote);
    EXPECT_EQ(watch.tracker().state(), pg::SessionState::unreadable);
    EXPECT_EQ(fault.hits(), (ClientHits{.unread = 1}));
  }
}

TEST(Interceptor, AnImpossibleReplyInsideAnInjectedBlockEndsTheConnection) {
  ClientFault fault{{.committed = false}};
  Interceptor watch{"shop"};
  (void)watch.from_client(query("UPDATE t"), &fault);
  EXPECT_EQ(watch.from_server(message('2'), &fault).to_client, "");
  EXPECT_TRUE(watch.has_ended());
}

TEST(Interceptor, AProcedureInAnInjectedBlockKeepsTheLastHitForItself) {
  ClientFault fault{{.committed = false, .count = 1}};
  Interceptor first{"shop"};
  Interceptor second{"shop"};
  const auto call = query("CALL book_now()");
  EXPECT_EQ(first.from_client(call, &fault).to_server, query("BEGIN") + call);
  EXPECT_EQ(second.from_client(call, &fault).to_server, call);
  (void)first.from_server(tag("BEGIN") + ready("T") + message('E', "C2D000\0\0"s), &fault);
  EXPECT_EQ(fault.hits().commits, 1);
}

TEST(Interceptor, CausesNoErrorOfAStatementThatCockroachDbRefusesInABlock) {
  ClientFault fault{{.effect = ClientFault::Effect::retry, .committed = false}};
  const auto past = query("SELECT st_area(a) FROM t AS OF SYSTEM TIME '-1s'");
  EXPECT_EQ(Interceptor{"shop"}.from_client(past, &fault).to_server, past);
  Interceptor watch{"shop"};
  (void)watch.from_client(query("CALL add_column()"), &fault);
  const auto refused = tag("BEGIN") + ready("T") + message('E', "C0A000\0\0"s);
  EXPECT_EQ(watch.from_server(refused, &fault).to_client, "");
  EXPECT_EQ(fault.hits().commits, 1);
}

TEST(Interceptor, ASessionThatCannotBeFollowedMayHaveWritten) {
  ClientFault fault{{.percent = 0, .keeps_log = true}};
  Interceptor watch{"shop"};
  (void)watch.from_server(message('2'), &fault);
  (void)watch.server_closed(&fault);
  ASSERT_EQ(fault.record().writes.size(), 1U);
  EXPECT_EQ(fault.record().writes.begin()->first.group, pg::WriteGroup::not_understood);
}

TEST(Interceptor, AFaultHitsATransactionThatBeganOnTheDirectPath) {
  ClientFault fault{{.as_error = true}};
  Interceptor watch{"shop"};
  ASSERT_TRUE(watch.is_passive(nullptr));
  watch.follow(open_write().asked, true, nullptr);
  watch.follow(open_write().answered, false, nullptr);
  ASSERT_FALSE(watch.is_passive(&fault));
  (void)watch.from_client(query("COMMIT"), &fault);
  EXPECT_EQ(watch.from_server(tag("COMMIT") + ready(), &fault).to_client, ambiguous() + ready());
}

TEST(Interceptor, GivesUpWhatItHoldsWhenTheServerCloses) {
  ClientFault fault{{}};
  Interceptor watch{"shop"};
  (void)watch.from_client(query(), &fault);
  EXPECT_EQ(watch.from_server(tag("INSERT 0 1") + "Z", &fault).to_client, "");
  EXPECT_TRUE(watch.tracker().awaits_reply());
  EXPECT_EQ(watch.server_closed(&fault), tag("INSERT 0 1") + "Z");
}

TEST(Interceptor, KeepsNothingOfAMessageOfAHundredMegabytes) {
  constexpr std::size_t kPieces = 1'600;
  const std::string piece(65'536, 'Z');
  ClientFault fault{{}};
  Interceptor watch{"shop"};
  (void)watch.from_client('Q' + length_of(kPieces * piece.size()), &fault);
  for (std::size_t i = 0; i < kPieces; ++i) {
    const auto sent = watch.from_client(piece, &fault).to_server;
    ASSERT_TRUE(i < 16 || sent == piece) << "only the first mebibyte waits";
  }
  const auto header = 'D' + length_of(kPieces * piece.size());
  EXPECT_EQ(watch.from_server(header, &fault).to_client, header);
  for (std::size_t i = 0; i < kPieces; ++i)
    ASSERT_EQ(watch.from_server(piece, &fault).to_client, piece);
  EXPECT_EQ(watch.from_server(tag("INSERT 0 1") + ready(), &fault).to_client, "");
  EXPECT_EQ(fault.hits().commits, 1);
}

}  // namespace
}  // namespace faultline
