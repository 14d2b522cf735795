#include "exporter/observe/verdict/verdict.hpp"

#include <gtest/gtest.h>

#include "exporter/observe/quorum/opinions.hpp"

namespace faultline::observe {
namespace {

const WallTime kJudgedAt = from_ms(1'795'423'340'000);

/// What the headline is made of. Three nodes, all well, 66 ranges on all of them.
struct Given {
  NodeCounts nodes{.anything_read = true,
                   .expected = 3,
                   .answering = 3,
                   .up = 3,
                   .may_be_up = 3,
                   .processes_known = true,
                   .confirmed = true};
  Opinions opinions{.native = {true, 0, "", kJudgedAt},
                    .computed = {true, 0, "", kJudgedAt},
                    .quorum = Quorum{.ranges = 66, .can_lose_nodes = 1},
                    .up = 3,
                    .underreplicated = 0};
  std::string cuts, remarks;

  void lose(std::int64_t nodes_lost) {
    nodes.answering = nodes.up = nodes.may_be_up = opinions.up = 3 - nodes_lost;
    opinions.underreplicated = 66;
    opinions.quorum = Quorum{.ranges = 66, .underreplicated = 66, .at_risk = 66};
  }
  void claim(GaugeClaim claim) {
    opinions.claim = claim;
    opinions.claimed = 1;
    opinions.claimed_by = "n2";
  }
};

struct Case {
  const char* name;
  void (*change)(Given&);
  VerdictState state;
  const char* sentence;
};

// Every sentence of the headline, and the only place where they are tested.
const Case kCases[] = {
    {"NothingRead", [](Given& given) { given.nodes = {}; }, VerdictState::unknown,
     "Nothing read yet"},
    {"AllWell", [](Given&) {}, VerdictState::available, "Available, can lose 1 more node"},
    {"OneLost", [](Given& given) { given.lose(1); }, VerdictState::degraded,
     "Available, but no redundancy is left: 66 ranges cannot lose another replica"},
    {"OneRangeUnderReplicated", [](Given& given) { given.opinions.underreplicated = 1; },
     VerdictState::degraded, "Available, can lose 1 more node; 1 range under-replicated"},
    {"OneNode",
     [](Given& given) {
       given.nodes.expected = given.nodes.up = 1;
       given.opinions.quorum = Quorum{.ranges = 66, .at_risk = 66};
     },
     VerdictState::available, "Available, with a single node"},
    {"WithoutDescriptors", [](Given& given) { given.opinions.quorum.reset(); },
     VerdictState::available, "Available: 3 of 3 nodes are up"},
    {"TwoOfFiveLostWithoutDescriptorsAndGauges",
     [](Given& given) {
       given.nodes.expected = 5;
       given.opinions.quorum.reset();
       given.opinions.native = given.opinions.computed = {};
     },
     VerdictState::unknown,
     "Cluster status unknown: 3 of 5 nodes are up, and it is not yet known which ranges have "
     "quorum"},
    {"OutOfReach", [](Given& given) { given.remarks = "cannot connect to n2, n3 from here"; },
     VerdictState::available,
     "Available, can lose 1 more node; cannot connect to n2, n3 from here"},
    {"Cut", [](Given& given) { given.cuts = "n1 and n2 cannot reach each other"; },
     VerdictState::degraded,
     "Another node may not be safe to stop; n1 and n2 cannot reach each other"},
    {"StoreMissing", [](Given& given) { given.opinions.lost_stores = "store 6 of n2 is missing"; },
     VerdictState::degraded, "Available, can lose 1 more node; store 6 of n2 is missing"},
    {"TwoLost",
     [](Given& given) {
       given.lose(2);
       given.opinions.computed.ranges_unavailable = 66;
     },
     VerdictState::unavailable, "66 ranges without quorum: 1 of 3 nodes is up"},
    {"TwoLostWithoutDescriptors",
     [](Given& given) {
       given.lose(2);
       given.opinions.computed = {};
     },
     VerdictState::unavailable, "No quorum: 1 of 3 nodes is up"},
    {"OneLostBesideADeadNodeWithoutDescriptors",
     [](Given& given) {
       given.lose(1);
       given.nodes.expected = 4;
       given.nodes.dead = 1;
       given.opinions.quorum.reset();
       given.opinions.native = given.opinions.computed = {};
     },
     VerdictState::unknown,
     "Cluster status unknown: 2 of 4 nodes are up, and it is not yet known which ranges have "
     "quorum"},
    {"ProbeFails",
     [](Given& given) {
       given.opinions.probe = {true, 1, "", kJudgedAt};
     },
     VerdictState::unavailable,
     "Test writes get no response: at least one range is suspected to have no quorum"},
    {"WritesLost",
     [](Given& given) {
       given.opinions.writes_lost = 222;
       given.opinions.lost_lately = true;
     },
     VerdictState::degraded,
     "Available, can lose 1 more node; 222 acknowledged test writes were lost"},
    {"WriteLostLongAgo", [](Given& given) { given.opinions.writes_lost = 1; },
     VerdictState::available,
     "Available, can lose 1 more node; 1 acknowledged test write was lost"},
    {"WritesLostAndNoQuorum",
     [](Given& given) {
       given.lose(2);
       given.opinions.computed = {};
       given.opinions.writes_lost = 2;
       given.opinions.lost_lately = true;
     },
     VerdictState::unavailable,
     "No quorum: 1 of 3 nodes is up; 2 acknowledged test writes were lost"},
    {"AllSilent",
     [](Given& given) {
       given.nodes.answering = given.nodes.up = 0;
       given.nodes.silent = 3;
     },
     VerdictState::unreachable,
     "Cluster unreachable: 0 of 3 nodes respond (3 accept connections but do not respond)"},
    {"NoNodeLive",
     [](Given& given) {
       given.lose(1);
       given.nodes.denied = given.opinions.doubt_is_young = true;
       given.opinions.computed = {};
     },
     VerdictState::settling, "Settling: 2 of 3 nodes respond, but no node reports itself live yet"},
    {"NoNodeLiveForLong",
     [](Given& given) {
       given.lose(1);
       given.nodes.denied = true;
       given.opinions.computed = {};
     },
     VerdictState::unavailable,
     "Unavailable: 2 of 3 nodes respond, but no node reports itself live"},
    {"LoginsFailForLong",
     [](Given& given) {
       given.nodes.denied = given.nodes.logins_fail = true;
       given.opinions.computed = {};
     },
     VerdictState::unavailable,
     "Unavailable: 3 of 3 nodes respond, but logins fail as they do without quorum"},
    {"ASurvivorInDoubt",
     [](Given& given) {
       given.lose(2);
       given.nodes.may_be_up = 2;
       given.opinions.on_hold = given.opinions.doubt_is_young = true;
       given.opinions.computed = {};
     },
     VerdictState::settling, "Settling: 1 of 3 nodes is up, 1 more may be"},
    {"NodesLeft",
     [](Given& given) {
       given.opinions.perhaps_moved = 20;
       given.opinions.departed = "n4 and n5";
     },
     VerdictState::settling, "Settling: checking where 20 ranges moved when n4 and n5 left"},
    {"NewRange", [](Given& given) { given.opinions.lost_early = 1; }, VerdictState::settling,
     "Settling: checking whether 1 new range had replicas on other nodes"},
    {"GaugesYoung", [](Given& given) { given.claim(GaugeClaim::too_young); },
     VerdictState::settling, "Settling: nodes report 1 range without quorum"},
    {"GaugesConfirmed", [](Given& given) { given.claim(GaugeClaim::confirmed); },
     VerdictState::unavailable, "1 range without quorum, as the nodes report"},
    {"GaugesOfOneNode", [](Given& given) { given.claim(GaugeClaim::unconfirmed); },
     VerdictState::degraded,
     "Available, can lose 1 more node; only n2 reports 1 range without quorum"},
    {"OnlyOwnTablesLost",
     [](Given& given) {
       given.opinions.computed.ranges_unavailable = 5;
       given.opinions.probe = {true, 1, "", kJudgedAt};
       given.opinions.quorum = Quorum{.ranges = 66, .without_quorum = 5, .only_own_tables = true};
     },
     VerdictState::degraded, "Available, but Faultline's own tables have no quorum"},
    {"NodesReportMoreThanOwnTables",
     [](Given& given) {
       given.opinions.computed.ranges_unavailable = 5;
       given.opinions.native.ranges_unavailable = 6;
       given.opinions.quorum = Quorum{.ranges = 66, .without_quorum = 5, .only_own_tables = true};
     },
     VerdictState::unavailable, "6 ranges without quorum: 3 of 3 nodes are up"},
    {"NoWitness", [](Given& given) { given.nodes.confirmed = false; }, VerdictState::unknown,
     "Cluster status unknown: 3 of 3 nodes respond"},
};

TEST(VerdictOfOwnTables, OldGaugesAndTestWritesMakeNoOutageOfTheirReturn) {
  Verdict before;
  before.computed = {true, 5, "", kJudgedAt};
  before.only_own_tables = true;
  Given given;
  given.opinions.native.ranges_unavailable = 5;
  given.opinions.probe = {true, 1, "", kJudgedAt};
  const auto state = [&] {
    return judge(given.nodes, given.opinions, "", "", &before, kJudgedAt).state;
  };
  given.claim(GaugeClaim::too_young);
  EXPECT_EQ(state(), VerdictState::settling);
  given.claim(GaugeClaim::confirmed);
  EXPECT_EQ(state(), VerdictState::unavailable);
}

TEST(VerdictOfASmallCluster, SaysWhatItLacksOnlyIfNothingElseIsWrong) {
  const auto lacks = [](std::int64_t nodes, std::int64_t up, std::int64_t under, const char* cuts) {
    Given given;
    given.lose(3 - up);
    given.nodes.expected = nodes;
    given.opinions.underreplicated = under;
    return judge(given.nodes, given.opinions, cuts, "", nullptr, kJudgedAt).lacks;
  };
  EXPECT_EQ(lacks(1, 1, 66, ""), "two more nodes");
  EXPECT_EQ(lacks(1, 1, 0, ""), "");
  EXPECT_EQ(lacks(2, 2, 66, ""), "a third node");
  EXPECT_EQ(lacks(2, 2, 66, "n1 and n2 cannot connect"), "");
  EXPECT_EQ(lacks(3, 2, 66, ""), "");
  EXPECT_EQ(lacks(3, 3, 66, ""), "");
  EXPECT_EQ(lacks(3, 3, 0, ""), "a zone configuration with more replicas");
}

class VerdictOf : public testing::TestWithParam<Case> {};

TEST_P(VerdictOf, Is) {
  Given given;
  GetParam().change(given);
  const auto verdict =
      judge(given.nodes, given.opinions, given.cuts, given.remarks, nullptr, kJudgedAt);
  EXPECT_EQ(verdict.state, GetParam().state) << to_string(verdict.state);
  EXPECT_EQ(verdict.sentence, GetParam().sentence);
}

INSTANTIATE_TEST_SUITE_P(Table, VerdictOf, testing::ValuesIn(kCases),
                         [](const auto& of) { return std::string{of.param.name}; });

}  // namespace
}  // namespace faultline::observe
