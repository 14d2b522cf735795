#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>

#include "exporter/probe/probe_ledger.hpp"
#include "exporter/sql/pqxx_session.hpp"
#include "tests/unit/exporter/sql/scripted_postgres.hpp"

namespace faultline::sql {
namespace {

/// Both ways to read an answer: as a whole by libpqxx (true), and row by row.
struct SqlAnswers : testing::TestWithParam<bool> {
  using Script = test::ScriptedPostgres;
  using Wire = test::FakePostgres;

  void serve(std::vector<std::string> answers) {
    SessionOptions options{.login = {}, .read_only = false, .limits = kSmallAnswers};
    if (!GetParam()) options.limits.rows = 1000;
    session.reset();
    session.emplace(server.emplace(std::move(answers)).address(), options, book, stop);
    ASSERT_TRUE(session->open(std::chrono::steady_clock::now() + milliseconds{60'000}));
  }
  Result<Rows> ask(milliseconds patience = milliseconds{60'000}) {
    return session->query("UPSERT", std::chrono::steady_clock::now() + patience);
  }

  const std::string one_row = Wire::row_description() + Wire::row("a") + Script::complete();
  net::AddressBook book;
  poll::Wakeup stop;
  std::optional<Script> server;
  std::optional<PqxxSession> session;
};

TEST_P(SqlAnswers, OnlyTheStatementsReachTheServer) {
  const auto null = Wire::message('D', std::string{"\0\1\xff\xff\xff\xff", 6});
  serve({one_row + Script::ready(),
         Wire::row_description() + Wire::row("") + null + Script::complete() + Script::ready(),
         ""});
  EXPECT_EQ(ask().value(), Rows{Row{Cell{"a"}}});
  EXPECT_EQ(ask().value(), (Rows{Row{Cell{""}}, Row{Cell{}}}));
  session.reset();
  const auto statement = Wire::message('Q', std::string{"UPSERT"} + '\0');
  EXPECT_EQ(server->heard(), statement + statement + Wire::message('X', ""));
}

TEST_P(SqlAnswers, ARefusalHasItsSqlstateAndLeavesTheConnectionOpen) {
  for (const char* state :
       {"08000", "0A000", "22012", "23505", "25006", "3D000", "40000", "40001", "40003", "40P01",
        "42501", "42601", "42P01", "53200", "53300", "53400", "57014", "58C00", "XXUUU"}) {
    serve({Script::error(state) + Script::ready(), one_row + Script::ready()});
    EXPECT_EQ(ask().error().sqlstate.text(), state);
    EXPECT_TRUE(ask()) << state;
  }
}

TEST_P(SqlAnswers, AThrottledWriteIsRefusedAlthoughItsMessageIsOurs) {
  serve({Script::error("XXC02", "maximum number of concurrently open transactions") +
         Script::ready()});
  EXPECT_EQ(sources::judge_write(ask().error()), sources::WriteEnd::refused);
}

TEST_P(SqlAnswers, SilenceAtAnyPointEndsAtTheDeadlineWithoutACancelRequest) {
  for (const auto& part : {std::string{}, one_row.substr(0, 30), one_row, Script::error("40001")}) {
    serve({part, ""});
    EXPECT_EQ(ask(milliseconds{30}).error().code, ErrorCode::timeout);
    session.reset();
    EXPECT_EQ(server->socket().waiting(), 0U);
  }
}

TEST_P(SqlAnswers, AConnectionThatEndsEarlyIsNoSuccessAndIsNotOpenedAgain) {
  for (const auto& part : {std::string{}, one_row.substr(0, 30), one_row, Script::error("57P01")}) {
    serve({part});
    EXPECT_EQ(ask().error().code, ErrorCode::unavailable);
    EXPECT_EQ(server->socket().waiting(), 0U);
  }
}

TEST_P(SqlAnswers, AnErrorAfterTheResultIsNoSuccess) {
  serve({one_row + Script::error("40001") + Script::ready()});
  EXPECT_FALSE(ask());
}

TEST_P(SqlAnswers, TheLimitOnBytesHoldsBeforeTheAnswerEnds) {
  serve({Wire::row_description() + Wire::row(std::string(5U << 20U, 'x')), ""});
  EXPECT_EQ(ask().error().code, ErrorCode::too_large);
}

TEST_P(SqlAnswers, CopyIsAnError) {
  serve({Wire::message('H', std::string(3, '\0')), ""});
  EXPECT_FALSE(ask());
}

INSTANTIATE_TEST_SUITE_P(Whole, SqlAnswers, testing::Bool());

}  // namespace
}  // namespace faultline::sql
