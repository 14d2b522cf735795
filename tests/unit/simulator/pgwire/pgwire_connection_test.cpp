#include "simulator/pgwire/connection.hpp"
#include "tests/unit/simulator/pgwire/pgwire_number.hpp"

#include <gtest/gtest.h>

#include <random>
#include <string>
#include <vector>

#include "tests/unit/simulator/sql/sql_fake_catalog.hpp"

namespace faultline::sim::pgwire {
namespace {

using namespace std::string_literals;

std::string startup(const std::string& parameters) {
  return number(parameters.size() + 9, 4) + number(196608, 4) + parameters + '\0';
}

std::string message(char type, const std::string& payload) {
  return type + number(payload.size() + 4, 4) + payload;
}

std::string query(const std::string& text) { return message('Q', text + '\0'); }
std::string parse(const std::string& name, const std::string& text) {
  return message('P', name + '\0' + text + '\0' + number(0, 2));
}
/// Binds text values, and asks for at most `limit` rows.
std::string bind_and_run(const std::string& name, const std::vector<std::string>& values = {},
                         std::uint64_t limit = 0) {
  std::string bind = '\0' + name + '\0' + number(0, 2) + number(values.size(), 2);
  for (const auto& value : values) bind += number(value.size(), 4) + value;
  return message('B', bind + number(0, 2)) + message('E', '\0' + number(limit, 4));
}
const std::string kSync = message('S', "");

/// A conversation with a node; answers are read back message by message.
class PgwireTest : public testing::Test {
 protected:
  std::string say(const std::string& bytes) {
    connection().feed(bytes);
    while (connection().step()) {
    }
    return connection().take_output();
  }
  void log_in() { (void)say(startup("user\0root\0database\0app\0"s)); }

  /// The types of the messages in an answer: "TDDCZ".
  static std::string types(const std::string& answer) {
    std::string found;
    for (std::size_t at = 0; at + 5 <= answer.size();) {
      found += answer[at];
      at += 1 + read_integer(std::string_view(answer).substr(at + 1, 4));
    }
    return found;
  }
  Connection& connection() {
    if (!connection_) connection_ = std::make_unique<Connection>(catalog, flags, options);
    return *connection_;
  }

  sql::FakeCatalog catalog;
  ConnectionFlags flags;
  ConnectionOptions options{{(3U << 20U) | 5U, 99}, {}, {}, {}};

 private:
  std::unique_ptr<Connection> connection_;
};

TEST_F(PgwireTest, LoginSaysTwelveParametersKeyAndReady) {
  const std::string answer = say(startup("user\0root\0application_name\0me\0"s));
  EXPECT_EQ(types(answer), "RSSSSSSSSSSSSKZ");
  EXPECT_NE(answer.find("application_name\0me\0"s), std::string::npos);
  EXPECT_NE(answer.find("crdb_version\0CockroachDB CCL v22.1.0-test (simulated)\0"s),
            std::string::npos);
  EXPECT_LT(answer.find("DateStyle"), answer.find("crdb_version"));
}

TEST_F(PgwireTest, TlsIsDeclinedAndTheConnectionGoesOn) {
  EXPECT_EQ(say(number(8, 4) + number(80877103, 4)), "N");
  EXPECT_EQ(types(say(startup("user\0root\0"s))).substr(0, 1), "R");
}

TEST_F(PgwireTest, GssIsAnErrorAndTheEnd) {
  EXPECT_EQ(say(number(8, 4) + number(80877104, 4)),
            "E\0\0\0SSERROR\0C08P01\0Fserver.go\0L656\0RServeConn\0MGSS encryption is not yet "
            "supported\0\0"s);
  EXPECT_TRUE(connection().is_closed());
}

TEST_F(PgwireTest, UnknownAndMissingUsersAreRefusedAsRecorded) {
  EXPECT_EQ(say(startup("user\0ghost\0"s)),
            "E\0\0\0nSERROR\0C28000\0Fauth.go\0L196\0RNewErrPasswordUserAuthFailed\0Mpassword "
            "authentication failed for user ghost\0\0"s);
  EXPECT_TRUE(connection().is_closed());
}

TEST_F(PgwireTest, OtherProtocolsGetAnHttp2Greeting) {
  EXPECT_EQ(say("GET / HTTP/1.1\r\n\r\n"), http2_greeting());
  EXPECT_EQ(say("more"), "");
  EXPECT_FALSE(connection().is_closed());
}

TEST_F(PgwireTest, ALoginWaitsInSilenceUntilTheNodeIsReady) {
  bool ready = false;
  options.accepts_logins = [&] { return ready; };
  EXPECT_EQ(say(startup("user\0root\0"s)), "");
  EXPECT_TRUE(connection().waits_for_login());
  EXPECT_EQ(say(""), "");
  ready = true;
  EXPECT_EQ(types(say("")).back(), 'Z');
}

TEST_F(PgwireTest, ADrainingNodeRefusesLogins) {
  options.draining = [] { return true; };
  EXPECT_NE(say(startup("user\0root\0"s)).find("C57P01"), std::string::npos);
}

TEST_F(PgwireTest, StartupOptionsSetVariables) {
  (void)say(
      startup("user\0root\0options\0-c statement_timeout=3000 -c allow_unsafe_internals=true"
              " --application-name=x\0nosuch\0y\0"s));
  EXPECT_NE(say(query("SHOW statement_timeout")).find("3000"), std::string::npos);
}

TEST_F(PgwireTest, SimpleQueriesAnswerStatementByStatement) {
  log_in();
  EXPECT_EQ(types(say(query("SELECT 1; SELECT 2, 3"))), "TDCTDCZ");
  EXPECT_EQ(types(say(query("SELECT 1; SELECT nosuch; SELECT 2"))), "TDCEZ");
  EXPECT_EQ(types(say(query(""))), "IZ");
  EXPECT_EQ(types(say(query("SET application_name = 'x'"))), "CZ");
  EXPECT_NE(say(query("SHOW DATABASES")).find("CSHOW DATABASES 2"s.substr(1)), std::string::npos);
  EXPECT_NE(say(query("SELECT 1")).find("SELECT 1\0"s), std::string::npos);
}

TEST_F(PgwireTest, ReadyHasTheTransactionsState) {
  log_in();
  EXPECT_EQ(say(query("BEGIN")).back(), 'T');
  EXPECT_EQ(say(query("SELECT nosuch")).back(), 'E');
  EXPECT_EQ(say(query("SELECT 1")).back(), 'E');
  EXPECT_EQ(say(query("COMMIT")), message('C', "ROLLBACK\0"s) + message('Z', "I"));
}

TEST_F(PgwireTest, RowDescriptionIsAsRecorded) {
  log_in();
  const std::string answer =
      say(query("SELECT node_id, started_at FROM crdb_internal.gossip_nodes"));
  const std::string expected =
      message('T', number(2, 2) + "node_id\0"s + number(4294967273, 4) + number(1, 2) +
                       number(20, 4) + number(8, 2) + number(0xFFFFFFFF, 4) + number(0, 2) +
                       "started_at\0"s + number(4294967273, 4) + number(7, 2) + number(1114, 4) +
                       number(24, 2) + number(0xFFFFFFFF, 4) + number(0, 2));
  EXPECT_EQ(answer.substr(0, expected.size()), expected);
}

TEST_F(PgwireTest, AParameterTakesTheTypeOfItsPlace) {
  log_in();
  const auto answer = say(parse("s", "SELECT $1 + 1, $2") + message('D', "Ss\0"s) +
                          bind_and_run("s", {"41", "a"}) + kSync);
  EXPECT_EQ(types(answer), "1tT2DCZ");
  EXPECT_NE(answer.find(number(2, 2) + number(20, 4) + number(25, 4)), std::string::npos);
  EXPECT_NE(answer.find(number(2, 4) + "42"), std::string::npos);
}

TEST_F(PgwireTest, AfterAnErrorAllIsSkippedUpToSync) {
  log_in();
  (void)say(parse("s", "SELECT $1 + 1") + kSync);
  for (const auto& [bytes, state] : {std::pair{parse("", "SELECT 1 UNION SELECT 2"), "0A000"},
                                     {parse("s", "SELECT 1"), "42P05"},
                                     {parse("", "SELECT $2"), "42P18"},
                                     {bind_and_run("none"), "26000"},
                                     {bind_and_run("s"), "08P01"},
                                     {bind_and_run("s", {"x"}), "22P02"},
                                     {message('E', "p"), "08P01"}}) {
    const auto answer = say(bytes + bind_and_run("s", {"1"}) + kSync);
    EXPECT_EQ(types(answer), "EZ") << state;
    EXPECT_NE(answer.find("C"s + state), std::string::npos) << state;
  }
}

TEST_F(PgwireTest, ASuspendedPortalMustBeClosedUnlessACommitFollows) {
  log_in();
  const auto after_suspension = [&](const std::string& bytes) {
    (void)say(query("ROLLBACK") + query("BEGIN"));
    EXPECT_EQ(types(say(parse("", "SELECT 1") + bind_and_run("", {}, 1) + kSync)), "12DsZ");
    const auto answer = say(bytes);
    return types(answer) + answer.back();
  };
  EXPECT_EQ(after_suspension(message('E', '\0' + number(1, 4)) + query("SELECT 1")), "CTDCZT");
  EXPECT_EQ(after_suspension(message('C', "P\0"s) + query("ROLLBACK")), "3CZI");
  EXPECT_EQ(after_suspension(query("COMMIT")), "CZI");
  EXPECT_EQ(after_suspension(parse("", "COMMIT") + bind_and_run("") + kSync), "12CZI");
  EXPECT_EQ(after_suspension(query("ROLLBACK")), "EZE");
  EXPECT_EQ(after_suspension(message('C', "S\0"s) + kSync), "EZE");
}

TEST_F(PgwireTest, WithoutABlockSyncClosesASuspendedPortal) {
  log_in();
  EXPECT_EQ(types(say(parse("", "SELECT 1") + bind_and_run("", {}, 1) + kSync + query("SELECT 1"))),
            "12DsZTDCZ");
}

TEST_F(PgwireTest, AfterASyntaxErrorTheRetrySavepointOpensTheBlockAgain) {
  log_in();
  for (const auto& wrong : {query("no statement"), parse("", "no statement") + kSync}) {
    EXPECT_EQ(say(query("BEGIN; SAVEPOINT cockroach_restart") + wrong).back(), 'E');
    EXPECT_NE(say(parse("", "SELECT 1") + kSync).find("C25P02"), std::string::npos);
    const auto restart = parse("", "ROLLBACK TO SAVEPOINT cockroach_restart") + bind_and_run("");
    EXPECT_EQ(say(restart + kSync).back(), 'T');
    EXPECT_EQ(say(wrong + query("ROLLBACK")).back(), 'I');
  }
}

TEST_F(PgwireTest, LengthsOutOfBoundsEndTheConversation) {
  log_in();
  EXPECT_NE(say("Q" + number(3, 4)).find("C08P01"), std::string::npos);
  EXPECT_TRUE(connection().is_closed());
}

TEST_F(PgwireTest, MessagesMayComeByteByByte) {
  std::string answer;
  for (const char c : startup("user\0root\0"s) + query("SELECT 'x'"))
    answer += say(std::string(1, c));
  EXPECT_EQ(types(answer), "RSSSSSSSSSSSSKZTDCZ");
}

TEST_F(PgwireTest, ACancelRequestCarriesItsKeyAndGetsNoAnswer) {
  CancelKey seen;
  options.cancel = [&](CancelKey key) { seen = key; };
  EXPECT_EQ(say(number(16, 4) + number(80877102, 4) + number(7, 4) + number(8, 4)), "");
  EXPECT_EQ(seen.pid, 7U);
  EXPECT_EQ(seen.secret, 8U);
  EXPECT_TRUE(connection().is_closed());
}

TEST_F(PgwireTest, AShutdownIsAnError) {
  log_in();
  connection().shut_down();
  EXPECT_EQ(connection().take_output(),
            "E\0\0\0RSERROR\0C57P01\0Fserver.go\0L1252\0RnewAdminShutdownErr\0Mserver is shutting "
            "down\0\0"s);
}

// Changes random bytes of real conversations. No input may crash the node.
TEST(PgwireFuzz, RandomBytesNeverCrashASession) {
  sql::FakeCatalog catalog;
  constexpr unsigned kSeed = 20261123;
  std::mt19937 random(kSeed);
  const std::vector<std::string> pieces{
      query("SELECT node_id, attrs->'a' FROM crdb_internal.gossip_nodes WHERE node_id IN (1, 2)"),
      query("SELECT count(*), 1.5::FLOAT8 FROM kv a LEFT JOIN kv b ON a.k = b.k GROUP BY 2"),
      parse("s", "SELECT k FROM kv"),
      kSync,
      query("UPSERT INTO kv VALUES (1, 'x'); DELETE FROM kv WHERE k = 5"),
      message('X', "")};
  for (int round = 0; round < 4000; ++round) {
    ConnectionFlags flags;
    Connection connection(catalog, flags, {{1, 1}, {}, {}, {}});
    std::string bytes = startup("user\0root\0database\0app\0"s);
    const std::size_t count = random() % 6;
    for (std::size_t at = 0; at < count; ++at) bytes += pieces[random() % pieces.size()];
    const std::size_t changes = random() % 4;
    // Mostly behind the login, so that not every round ends there.
    const std::size_t spared = random() % 10 == 0 ? 0 : 33;
    for (std::size_t at = 0; at < changes && bytes.size() > spared; ++at) {
      bytes[spared + random() % (bytes.size() - spared)] = static_cast<char>(random());
    }
    if (random() % 5 == 0) bytes.resize(random() % (bytes.size() + 1));
    connection.feed(bytes);
    while (connection.step()) {
    }
    ASSERT_LT(connection.take_output().size(), std::size_t{10'000'000})
        << "seed " << kSeed << " round " << round;
  }
}

// clang-format off
const std::vector<std::string>& fuzz_words() {
  static const std::vector<std::string> words{
      "SELECT", "FROM", "kv", "k", "v", "WHERE", "(", ")", ",", "*", "1", "'x'", "=", "AND",
      "NOT", "IN", "NULL", "GROUP BY", "ORDER BY", "count(", "::INT", "::TEXT", "JOIN", "ON",
      "LIMIT", "-", "->", "VALUES", "INSERT INTO", "SHOW", "[", "]", "AS", "t", "t.", "now()",
      "sum(", "crdb_internal.gossip_nodes", "LEFT", "IS", "LIKE", "1.5", ";", "min(",
      "array_length(", "AS a", "a", "GROUP BY a", "GROUP BY 1", "ORDER BY 1"};
  return words;
}
// clang-format on

// The same with SQL texts: every statement must end in rows or in an error.
TEST(SqlFuzz, RandomTokensNeverCrashTheEvaluator) {
  sql::FakeCatalog catalog;
  constexpr unsigned kSeed = 4711;
  std::mt19937 random(kSeed);
  const auto& words = fuzz_words();
  for (int round = 0; round < 6000; ++round) {
    std::string text = random() % 3 == 0 ? "" : "SELECT ";
    const std::size_t count = 1 + random() % 14;
    for (std::size_t at = 0; at < count; ++at) text += words[random() % words.size()] + " ";
    sql::Session session(catalog, {"root", "app", nullptr});
    auto parsed = session.parse(text);
    auto* all = std::get_if<std::vector<sql::Statement>>(&parsed);
    if (all == nullptr) continue;
    for (const sql::Statement& statement : *all) {
      const auto result = session.execute(statement);
      const auto* error = std::get_if<sql::SqlError>(&result);
      ASSERT_TRUE(error == nullptr || error->sqlstate != "XX000")
          << error->message << " by " << text;
    }
  }
}

}  // namespace
}  // namespace faultline::sim::pgwire
