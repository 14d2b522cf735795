#include "exporter/sources/roll_call.hpp"

#include <gmock/gmock.h>

#include <array>
#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "exporter/sources/kv_tier.hpp"
#include "tests/unit/exporter/stepped_clock.hpp"

namespace faultline::sources {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

/// Five nodes, whose address is their id.
class FiveCalledNodes : public ::testing::Test {
 protected:
  struct Node {
    int answers_as = 0;
    int reads_left = 100;  ///< Of the liveness range.
    int statements = 0;
  };

  class NodeSession final : public sql::Session {
   public:
    NodeSession(Node& node, std::atomic<int>& open) : node_(node), open_(open) { ++open_; }
    ~NodeSession() override { --open_; }
    Result<sql::Rows> query(const std::string& statement, Deadline /*deadline*/) override {
      ++node_.statements;
      const auto id = std::to_string(node_.answers_as);
      if (statement != KvGate::kCanary) return sql::Rows{{id, "Build", "v25.4.0"}};
      if (node_.reads_left-- > 0) return sql::Rows{};
      return Error{ErrorCode::timeout, "no answer"};
    }
    [[nodiscard]] std::int64_t generation() const override { return 1; }

   private:
    Node& node_;
    std::atomic<int>& open_;
  };

  FiveCalledNodes() { set_answering(5); }

  void set_answering(int count) {
    std::vector<Member> members;
    for (int id = 1; id <= 5; ++id) {
      const auto answering = id <= count ? Answering::ready : Answering::silent;
      members.push_back({NodeId{id}, std::to_string(id), {}, answering});
    }
    roster.set(members);
  }

  /// The nodes that are in touch since the question.
  std::vector<std::int64_t> ask() {
    call.want(asked);
    std::vector<std::int64_t> ids;
    const auto part = call.read(clock.steady() + 3s).value();
    for (const auto& [id, at] : part.in_touch) {
      if (at >= asked) ids.push_back(id.value);
    }
    return ids;
  }

  test::SteppedClock clock;
  SteadyTime asked = clock.steady();
  std::array<Node, 6> nodes{{{0}, {1}, {2}, {3}, {4}, {5}}};
  std::atomic<int> open{0};
  int logins = 0;
  Roster roster{{}, {}};
  RollCall call{roster,
                [this](const std::string& address) {
                  ++logins;
                  return std::make_unique<NodeSession>(nodes.at(std::stoul(address)), open);
                },
                clock, 3};
};

TEST_F(FiveCalledNodes, AreAskedOnceForAQuestionAndNeverWithoutOne) {
  EXPECT_THAT(call.read(clock.steady() + 3s)->in_touch, IsEmpty());
  EXPECT_THAT(ask(), ElementsAre(1, 2, 3, 4, 5));
  clock.advance(2s);
  EXPECT_THAT(ask(), ElementsAre(1, 2, 3, 4, 5));
  EXPECT_EQ(nodes[1].statements, 3);
  EXPECT_EQ(open, 0);
  asked = clock.steady();
  nodes[2].reads_left = 0;
  EXPECT_THAT(ask(), ElementsAre(1, 3, 4, 5)) << "an earlier answer does not count";
}

TEST_F(FiveCalledNodes, AMinorityThatIsServedProvesNothing) {
  nodes[3].reads_left = nodes[4].reads_left = nodes[5].reads_left = 0;
  EXPECT_THAT(ask(), IsEmpty());
}

TEST_F(FiveCalledNodes, OneThatServedItselfUntilTheLeaseMovedIsNotInTouch) {
  nodes[2].reads_left = 1;
  EXPECT_THAT(ask(), ElementsAre(1, 3, 4, 5));
}

TEST_F(FiveCalledNodes, ANodeCountsOnceAndOnlyForItself) {
  nodes[5].answers_as = 1;
  EXPECT_THAT(ask(), ElementsAre(1, 2, 3, 4));
  clock.advance(2s);
  asked = clock.steady();
  nodes[3].answers_as = nodes[4].answers_as = 1;
  EXPECT_THAT(ask(), IsEmpty());
}

TEST_F(FiveCalledNodes, OneThatWasMissingIsAskedAgainAfterAPause) {
  nodes[2].reads_left = 0;
  EXPECT_THAT(ask(), ElementsAre(1, 3, 4, 5));
  nodes[2].reads_left = 100;
  EXPECT_THAT(ask(), ElementsAre(1, 3, 4, 5));
  clock.advance(RollCall::kPause);
  EXPECT_THAT(ask(), ElementsAre(1, 2, 3, 4, 5));
}

TEST_F(FiveCalledNodes, NoSessionIsLeftWhenNobodyAsksAnyMore) {
  nodes[2].reads_left = 0;
  ask();
  clock.advance(30s);
  EXPECT_TRUE(call.read(clock.steady() + 3s));
  EXPECT_EQ(open, 0);
}

TEST_F(FiveCalledNodes, QuestionsThatKeepComingShareLoginsAndCalls) {
  for (int question = 0; question < 1000; ++question) {
    clock.advance(1ms);
    asked = clock.steady();
    ask();
  }
  EXPECT_EQ(logins, 2 * 5);
  EXPECT_EQ(nodes[1].statements, 3 * 40);
}

TEST_F(FiveCalledNodes, NoneIsAskedIfMostCannotBeDialled) {
  set_answering(2);
  EXPECT_THAT(ask(), IsEmpty());
  EXPECT_EQ(nodes[1].statements, 0);
}

}  // namespace
}  // namespace faultline::sources
