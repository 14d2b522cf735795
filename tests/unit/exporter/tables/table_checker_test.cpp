// The table checks in virtual time, from the statements to the headline and the answer of can-i.
#include "exporter/tables/table_checker.hpp"

#include <gmock/gmock.h>

#include "common/base/text.hpp"
#include "common/cluster/fields.hpp"
#include "exporter/metrics/page.hpp"
#include "judge/judge.hpp"
#include "tests/unit/exporter/safety/asked_cluster.hpp"

namespace faultline::test::table_checker {
namespace {

using sources::Answering;
using sources::TableChecker;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr auto kFirstKey = "ec89";  // That of table 100, the first of the cluster's 11.

/// Says how a node answers a statement, and after what time.
struct Response {
  Result<sql::Rows> rows = sql::Rows{{"1"}};
  milliseconds after{0};
};
Response error_with(const char* state, milliseconds after = {}) {
  return {Error{ErrorCode::upstream, state, "", SqlState{state}}, after};
}
Response timed_out() { return error_with("57014", TableChecker::kTimeout); }

/// A cluster of five nodes, whose SQL sessions answer as `respond` says.
struct CheckedCluster : Clock {
  [[nodiscard]] WallTime wall() const override { return asked.toy.now; }
  [[nodiscard]] SteadyTime steady() const override { return asked.steady; }

  AskedCluster asked{5, 3};
  std::function<Response(int node, const std::string& statement)> respond =
      [](int, const std::string&) { return Response{}; };
  std::vector<std::string> statements;
  std::set<int> nodes_asked;
};

class ScriptedSession final : public sql::AsyncSession {
 public:
  ScriptedSession(CheckedCluster& cluster, int node) : cluster_(cluster), node_(node) {}
  void start(const std::string& statement, Deadline /*deadline*/) override {
    cluster_.statements.push_back(statement);
    cluster_.nodes_asked.insert(node_);
    if (statement.starts_with("SET statement_timeout")) {
      timeout_ = milliseconds{std::stoi(statement.substr(statement.find('\'') + 1))};
      response_ = {};
    } else if (statement.contains("node_id")) {
      response_ = {sql::Rows{{std::to_string(node_)}}};
    } else {
      response_ = cluster_.respond(node_, statement);
      const bool node_hangs = !response_.rows && response_.rows.error().code == ErrorCode::timeout;
      if (!node_hangs && response_.after >= timeout_) response_ = error_with("57014", timeout_);
    }
    due_ = cluster_.steady() + response_.after;
  }
  std::optional<Result<sql::Rows>> poll() override {
    if (cluster_.steady() < due_) return std::nullopt;
    return response_.rows;
  }
  [[nodiscard]] bool was_sent() const override { return true; }
  [[nodiscard]] Wait waits_for() const override { return {}; }

 private:
  CheckedCluster& cluster_;
  int node_;
  Response response_;
  SteadyTime due_;
  milliseconds timeout_ = TableChecker::kTimeout;
};

class TableChecking : public testing::Test {
 protected:
  TableChecking() {
    reach_nodes(Answering::ready);
    checker.set_fast(true);
    asked.bend = [this](observe::Readings& all) {
      checker.set_without_quorum(asked.toy.basis.tables.keys_without_quorum);
      checker.step();
      all.tables = checker.latest();
    };
  }

  /// The address of a node is its number, and "0" is a load balancer.
  void reach_nodes(Answering how) {
    std::vector<sources::Member> members{{{}, "0", {}, Answering::answers}};
    for (int id = 1; id <= 5; ++id) members.push_back({NodeId{id}, std::to_string(id), {}, how});
    roster.set(members);
  }
  /// Kills all nodes but one, and watches until the loss of quorum is computed.
  void lose_majority() {
    for (const int id : {2, 3, 4, 5}) asked.toy.set(id, ToyCluster::State::killed);
    roster.set({{NodeId{1}, "1", {}, Answering::ready}});
    cluster.respond = [](int, const std::string&) { return timed_out(); };
    for (int second = 0; second < 60 && snapshot().outage.tables_unavailable == 0; ++second)
      asked.watch(1s);
  }
  [[nodiscard]] std::int64_t tables_in(TableState state) const {
    return std::ranges::count(checks().tables, state, &CheckedTable::state);
  }
  void respond_for_first_table(const Response& response) {
    cluster.respond = [=](int, const std::string& statement) {
      return statement.contains(kFirstKey) ? response : Response{};
    };
  }
  [[nodiscard]] const ClusterSnapshot& snapshot() const { return *asked.toy.memory.previous; }
  [[nodiscard]] TableChecks checks() const {
    return snapshot().table_checks.value_or(TableChecks{});
  }
  [[nodiscard]] CheckedTable first() const { return checks().tables.at(0); }
  [[nodiscard]] TableSilence silence() const { return first().silence.value_or(TableSilence{}); }
  YesNo can_stop() { return asked.ask({NodeId{2}}).answer; }

  CheckedCluster cluster;
  AskedCluster& asked = cluster.asked;
  sources::Roster roster{{}, {}};
  int balanced = 0;
  const ObserverClock observer_clock{cluster};
  TableChecker checker{{},
                       {roster, observer_clock,
                        [this](const std::string& address) {
                          const int node = address == "0" ? ++balanced : std::stoi(address);
                          return std::make_unique<ScriptedSession>(cluster, node);
                        },
                        [this] { return asked.toy.basis.placement; }, [] { return false; }, [] {}},
                       make_logger("test")};
};

TEST_F(TableChecking, AKeyIsAskedEverySecondDuringChangesAndTwiceAMinuteAtRest) {
  asked.watch(10s);
  EXPECT_EQ(cluster.statements.at(0), "SELECT crdb_internal.lease_holder('\\xec89'::BYTES)");
  EXPECT_EQ(cluster.statements.size(), 11 * 10);
  checker.set_fast(false);
  asked.watch(60s);
  EXPECT_EQ(cluster.statements.size(), 11 * 12);
  EXPECT_EQ(checks().sentence, "11 tables are measured, in 11 of 11 ranges");
}

TEST_F(TableChecking, ALeaseThatMovesIsAPauseBetweenItsBounds) {
  asked.watch(3s);
  const auto began = cluster.wall();
  respond_for_first_table(timed_out());
  asked.watch(10s);
  EXPECT_EQ(first().state, TableState::paused);
  EXPECT_EQ(snapshot().verdict.state, VerdictState::available);
  const auto ended = cluster.wall();
  respond_for_first_table({});
  EXPECT_EQ(can_stop(), YesNo::yes);
  EXPECT_FALSE(silence().is_outage);
  EXPECT_TRUE(silence().answered_at <= began && began <= silence().since);
  EXPECT_TRUE(silence().failed_at <= ended && ended <= silence().back_at);
}

TEST_F(TableChecking, ASilenceIsPublishedByTheMachinesClock) {
  asked.watch(3s);
  respond_for_first_table(timed_out());
  asked.watch(5s);
  respond_for_first_table({});
  asked.watch(5s);
  const auto before = checks();
  const auto pause = silence();
  asked.toy.readings.machine.ahead = 1s;
  asked.toy.assemble();
  EXPECT_EQ(checks().checked_at, before.checked_at.value() + 1s);
  EXPECT_EQ(silence(), (TableSilence{pause.answered_at + 1s, pause.since + 1s, pause.failed_at + 1s,
                                     pause.back_at.value() + 1s, pause.gateways}));
  EXPECT_EQ(checks(), *shifted(before, 1s));
}

TEST_F(TableChecking, ASilentTableIsAnOutageWhateverTheGaugesSay) {
  asked.watch(3s);
  respond_for_first_table(timed_out());
  asked.watch(3s);
  EXPECT_NE(can_stop(), YesNo::yes);
  asked.watch(12s);
  EXPECT_EQ(snapshot().verdict.sentence,
            "Unavailable: table 100 does not respond through n1, n3 and n5");
  auto judged = snapshot();
  judge::Judge{}.see(judged);
  EXPECT_EQ(judged.judgement.headline.title, "table 100 is unavailable");
  EXPECT_THAT(metrics::render_cluster(&judged, {}, judged.at),
              HasSubstr("faultline_tables{state=\"silent\"} 1"));
  EXPECT_NE(can_stop(), YesNo::yes);
  EXPECT_EQ(checks().disagreement, "");
  asked.watch(35s);
  EXPECT_THAT(checks().disagreement,
              HasSubstr("table 100 does not respond, although replica placement indicates quorum"));
  EXPECT_THAT(cluster.nodes_asked, ElementsAre(1, 3, 5));
  respond_for_first_table({});
  asked.watch(4s);
  EXPECT_TRUE(silence().is_outage);
  EXPECT_EQ(can_stop(), YesNo::yes);
}

TEST_F(TableChecking, AnAnswerDoesNotOverruleAComputedLossOfQuorum) {
  asked.watch(3s);
  asked.toy.set(4, ToyCluster::State::killed);
  asked.toy.set(5, ToyCluster::State::killed);
  asked.watch(50s);
  EXPECT_EQ(snapshot().verdict.state, VerdictState::unavailable);
  EXPECT_GT(snapshot().outage.tables_unavailable, 0);
  EXPECT_EQ(checks().tables_silent, 0);
  EXPECT_THAT(checks().disagreement,
              HasSubstr("although replica placement indicates a loss of quorum"));
}

TEST_F(TableChecking, AKeyThatHasNeverAnsweredIsUnknown) {
  respond_for_first_table(error_with("22023"));
  asked.watch(40s);
  EXPECT_EQ(first().state, TableState::unknown);
  EXPECT_EQ(checks().problem, "table 100 has not responded since the checks began (22023)");
  EXPECT_EQ(can_stop(), YesNo::yes);
}

TEST_F(TableChecking, ARefusalIsExplainedAndSeldomRepeated) {
  cluster.respond = [](int, const std::string&) { return error_with("42883"); };
  asked.watch(50s);
  EXPECT_EQ(checks().sentence, "No table is measured");
  EXPECT_EQ(checks().problem, "the server refuses crdb_internal.lease_holder (42883)");
  EXPECT_EQ(cluster.statements.size(), 6);
  EXPECT_EQ(can_stop(), YesNo::yes);
}

TEST_F(TableChecking, ATableThatWasNotAskedSinceQuorumWasLostHasNotAnswered) {
  asked.watch(3s);
  lose_majority();
  ASSERT_GT(tables_in(TableState::unknown), 0);
  EXPECT_EQ(tables_in(TableState::answers), 0);
  EXPECT_EQ(checks().tables_measured, 11 - tables_in(TableState::unknown));
  EXPECT_EQ(checks().ranges_measured, 11);
  EXPECT_THAT(checks().sentence, HasSubstr("not been checked since the outage began"));
  EXPECT_THAT(metrics::render_cluster(&snapshot(), {}, snapshot().at),
              testing::Not(testing::ContainsRegex("state=.answers.. [1-9]")));
}

TEST_F(TableChecking, RangesWithoutQuorumGetLessTimeUntilTheyHaveItAgain) {
  asked.watch(3s);
  lose_majority();
  asked.watch(9s);
  EXPECT_EQ(checks().tables_silent, 11);
  for (const int id : {2, 3, 4, 5}) asked.toy.set(id, ToyCluster::State::up);
  cluster.respond = [](int, const std::string&) { return Response{.after = 900ms}; };
  asked.watch(90s);
  EXPECT_EQ(tables_in(TableState::answers), 11);
}

TEST_F(TableChecking, AnUnknownErrorOfOneKeyLeavesTheOthersMeasured) {
  asked.watch(3s);
  respond_for_first_table(error_with("XX000"));
  cluster.statements.clear();
  for (int second = 0; second < 50; ++second) {
    asked.watch(1s);
    ASSERT_GE(checks().checked_at, cluster.wall() - 4s);
  }
  EXPECT_EQ(first().state, TableState::unknown);
  EXPECT_EQ(tables_in(TableState::answers), 10);
  EXPECT_EQ(checks().problem, "the server refuses the checks of table 100 (XX000)");
  EXPECT_THAT(cluster.statements, testing::Contains(HasSubstr(kFirstKey)).Times(6));
  respond_for_first_table({});
  asked.watch(TableChecker::kRest);
  EXPECT_EQ(tables_in(TableState::answers), 11);
  EXPECT_EQ(checks().problem, "");
}

TEST_F(TableChecking, AnUnknownErrorOfOneNodeLeavesAllTablesMeasured) {
  cluster.respond = [](int node, const std::string&) {
    return node == 1 ? error_with("XX000") : Response{};
  };
  asked.watch(5s);
  EXPECT_EQ(tables_in(TableState::answers), 11);
  EXPECT_EQ(checks().problem, "");
}

TEST_F(TableChecking, AnUnknownErrorOfEveryKeyIsARefusalAndSeldomRepeated) {
  cluster.respond = [](int, const std::string&) { return error_with("XX000"); };
  asked.watch(50s);
  EXPECT_EQ(checks().problem, "the server refuses crdb_internal.lease_holder (XX000)");
  EXPECT_EQ(cluster.statements.size(), 3 * (11 + 1));
}

TEST_F(TableChecking, GatewaysThatHangSayNothingAboutTables) {
  asked.watch(3s);
  cluster.respond = [](int, const std::string&) {
    return Response{Error{ErrorCode::timeout, "no response"}, TableChecker::kDeadline};
  };
  asked.watch(50s);
  EXPECT_EQ(checks().tables_measured, 0);
  EXPECT_EQ(snapshot().verdict.state, VerdictState::available);
  EXPECT_THAT(cluster.nodes_asked, ElementsAre(1, 2, 3, 4, 5));
}

TEST_F(TableChecking, TwoGatewaysThatAreCutOffMakeNoOutage) {
  asked.watch(3s);
  cluster.respond = [](int node, const std::string&) {
    return node == 3 ? Response{} : timed_out();
  };
  for (int second = 0; second < 40; ++second) {
    asked.watch(1s);
    ASSERT_EQ(checks().tables_silent, 0);
  }
}

TEST_F(TableChecking, BehindALoadBalancerTheGatewaysNameThemselves) {
  reach_nodes(Answering::silent);
  asked.watch(3s);
  respond_for_first_table(error_with("58C00"));
  asked.watch(18s);
  EXPECT_EQ(first().state, TableState::silent);
  EXPECT_THAT(silence().gateways, ElementsAre(NodeId{1}, NodeId{2}));
}

}  // namespace
}  // namespace faultline::test::table_checker
