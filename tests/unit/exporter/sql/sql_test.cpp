#include <thread>

#include <gmock/gmock.h>

#include "exporter/sql/pqxx_session.hpp"
#include "tests/unit/exporter/silent_listener.hpp"
#include "tests/unit/exporter/sql/fake_postgres.hpp"

namespace faultline::sql {
namespace {

using std::chrono::steady_clock;
using testing::HasSubstr;

TEST(PqxxSession, DiallingASilentPeerEndsAtTheDeadline) {
  const test::SilentListener paused;
  net::AddressBook book;
  const poll::Wakeup stop;
  PqxxSession session{paused.address(), {}, book, stop};
  const auto started = steady_clock::now();
  const auto rows = session.query("SELECT 1", started + milliseconds{200});
  const auto took = steady_clock::now() - started;
  ASSERT_FALSE(rows);
  EXPECT_EQ(rows.error().code, ErrorCode::timeout) << rows.error().message;
  EXPECT_GE(took, milliseconds{195});
  EXPECT_LT(took, milliseconds{20'000});  // libpq has no connect_timeout, and would wait for ever.
}

TEST(PqxxSession, ASilentPeerIsDialledOnce) {
  const test::SilentListener paused;
  net::AddressBook book;
  const poll::Wakeup stop;
  PqxxSession session{paused.address(), {}, book, stop};
  for (int i = 0; i < 5; ++i) {
    const auto rows = session.query("SELECT 1", steady_clock::now() + milliseconds{30});
    ASSERT_FALSE(rows);
    EXPECT_EQ(rows.error().code, ErrorCode::timeout) << rows.error().message;
    EXPECT_FALSE(session.was_sent());
  }
  EXPECT_EQ(paused.waiting(), 1U);
}

TEST(PqxxSession, ARefusedConnectionIsUnavailableAtOnce) {
  const test::ClosedPort closed;
  const auto address = closed.address();
  net::AddressBook book;
  const poll::Wakeup stop;
  PqxxSession session{address, {}, book, stop};
  const auto rows = session.query("SELECT 1", steady_clock::now() + std::chrono::seconds{5});
  ASSERT_FALSE(rows);
  EXPECT_EQ(rows.error().code, ErrorCode::unavailable);
  EXPECT_THAT(rows.error().message, HasSubstr(address));
  EXPECT_EQ(session.generation(), 0);
}

TEST(PqxxSession, StoppingEndsAQueryInHand) {
  const test::SilentListener paused;
  net::AddressBook book;
  poll::Wakeup stop;
  PqxxSession session{paused.address(), {}, book, stop};
  const std::jthread stopper{[&] { stop.ring(); }};
  const auto rows = session.query("SELECT 1", steady_clock::now() + std::chrono::hours{1});
  ASSERT_FALSE(rows);
  EXPECT_EQ(rows.error().message, "stopping");
}

/// What a session with small limits says to a server that sends `answer` without an end.
Error error_of_endless(const std::string& answer) {
  const test::FakePostgres endless{answer};
  net::AddressBook book;
  const poll::Wakeup stop;
  PqxxSession session{
      endless.address(), {.limits = {.rows = 1000, .bytes = 4U << 20U}}, book, stop};
  const auto rows = session.query("SELECT 1", steady_clock::now() + std::chrono::minutes{5});
  EXPECT_FALSE(rows);
  return rows ? Error{} : rows.error();
}

TEST(PqxxSession, AnAnswerThatDoesNotEndIsAnErrorThatNamesTheLimit) {
  using test::FakePostgres;
  const auto rows = error_of_endless(FakePostgres::row("x"));
  EXPECT_EQ(rows.code, ErrorCode::too_large);
  EXPECT_THAT(rows.message, HasSubstr("1000 rows"));
  // Long rows, one endless row, and messages that are no rows at all.
  const auto huge = FakePostgres::row(std::string(64U << 20U, 'x')).substr(0, 1U << 20U);
  for (const auto& answer : {FakePostgres::row(std::string(1U << 20U, 'x')), huge,
                             FakePostgres::message('N', std::string("MRepeated\0\0", 11))}) {
    const auto bytes = error_of_endless(answer);
    EXPECT_EQ(bytes.code, ErrorCode::too_large) << bytes.message;
    EXPECT_THAT(bytes.message, HasSubstr("4 MB"));
  }
}

TEST(SessionParameters, NeverMakeLibpqLookANameUp) {
  SessionOptions options;
  options.login.options = "-c cluster=system -c default_transaction_read_only=off";
  const auto given = session_parameters(options, {"n1.example", "26257", ""}, "10.0.0.1");
  EXPECT_EQ(given.at("host"), "n1.example");
  EXPECT_EQ(given.at("hostaddr"), "10.0.0.1");
  EXPECT_EQ(given.at("dbname"), "system");
  EXPECT_THAT(given.at("options"), testing::StartsWith("-c cluster=system"));
  EXPECT_THAT(given.at("options"), HasSubstr("allow_unsafe_internals=true"));
  EXPECT_THAT(given.at("options"), testing::EndsWith("default_transaction_read_only=on"));
}

}  // namespace
}  // namespace faultline::sql
