#include <gmock/gmock.h>

#include "chaosd/nethold/holder.hpp"
#include "chaosd/nethold/netlink.hpp"
#include "chaosd/nethold/ruleset.hpp"
#include "chaosd/nethold/shaper.hpp"
#include "tests/unit/chaosd/temporary_folder.hpp"

namespace faultline::nethold {
namespace {

using namespace std::chrono_literals;
using chaos::NetDirection;
using chaos::NetEffect;
using chaos::NetRules;

NetRules partition() {
  NetRules rules;
  rules.peers = {"10.0.0.2", "fd00::2"};
  rules.ports = {26257, 26258};
  return rules;
}

Marks marks() { return *marks_of("f-6b042173e3f7-1"); }

TEST(NetholdRate, WhatMayGoAtOnceIsLittleOfTenSecondsAndNoLessThanAPacket) {
  for (const std::uint64_t kbit : {64U, 256U, 1000U, 8000U, 1'000'000U}) {
    const auto rate = kbit * 1000 / 8;
    EXPECT_LE(burst_of(rate), rate * 10 / 40) << kbit;  // A fortieth: 2.5 % more.
    EXPECT_GE(burst_of(rate), std::max<std::uint64_t>(1514, rate / 100)) << kbit;
  }
  EXPECT_EQ(burst_of(1000), 2000U);
}

TEST(NetholdMarks, ComeFromTheFaultsIdAlone) {
  EXPECT_EQ(marks().table, "faultline_f_6b042173e3f7_1");
  EXPECT_GE(marks().major, 0x4000U);
  EXPECT_LT(marks().major, 0x8000U) << "the kernel hands these out itself";
  EXPECT_NE(marks().major, marks_of("f-6b042173e3f7-2")->major);
}

TEST(NetholdMarks, AnIdThatCouldBeACommandIsRefused) {
  for (const char* id : {"", "f;flush ruleset", "f 1", "F-1", "f_1", "f\n1"}) {
    const auto refused = marks_of(id);
    ASSERT_FALSE(refused) << id;
    EXPECT_EQ(refused.error().field, "--fault");
  }
  EXPECT_FALSE(marks_of(std::string(49, 'a')));
}

// What the kernel makes of the rules is in tests/integration/chaosd/test_nethold.py.
TEST(NetholdRuleset, MatchesBothDirectionsOfAConnectionInBothChains) {
  std::vector<Rule> expected{{.loopback_only = true}};
  for (const auto& [family, peer] :
       {std::pair{Rule::Family::ipv4, "10.0.0.2"}, std::pair{Rule::Family::ipv6, "fd00::2"}}) {
    for (const auto side : {Rule::Side::destination, Rule::Side::source}) {
      expected.push_back({.family = family,
                          .peers = {peer},
                          .ports = {26257, 26258},
                          .ports_side = side,
                          .action = Rule::Action::drop});
    }
  }
  const auto chains = packet_chains(marks(), partition());
  for (const auto& chain : chains) EXPECT_EQ(chain.rules, expected);
  EXPECT_EQ(count_rules(chains), 8);
}

TEST(NetholdRuleset, OneWayHasOneChain) {
  auto rules = partition();
  for (const auto direction : {NetDirection::in, NetDirection::out}) {
    rules.direction = direction;
    const auto chains = packet_chains(marks(), rules);
    ASSERT_EQ(chains.size(), 1U);
    EXPECT_EQ(chains[0].incoming, direction == NetDirection::in);
    EXPECT_EQ(count_rules(chains), 4);
  }
}

TEST(NetholdRuleset, WithoutPeersTheExemptAreLetThroughFirst) {
  NetRules rules;
  rules.ports = {26257};
  rules.exempt = {"172.18.0.1", "172.18.0.9"};
  const auto chains = packet_chains(marks(), rules);
  EXPECT_EQ(chains.at(0).rules.at(1), (Rule{.family = Rule::Family::ipv4, .peers = rules.exempt}));
  EXPECT_EQ(chains.at(0).rules.at(2), (Rule{.ports = {26257}, .action = Rule::Action::drop}));
  EXPECT_EQ(count_rules(chains), 4);
}

TEST(NetholdRuleset, LossDropsAShareAndRateGivesThePriorityOfTheClass) {
  auto rules = partition();
  const auto last = [&] { return packet_chains(marks(), rules).back().rules.back(); };
  rules.effect = NetEffect::loss;
  rules.percent = 30;
  EXPECT_EQ(last().action, Rule::Action::lose);
  EXPECT_EQ(last().argument, 30U);
  rules.effect = NetEffect::rate;
  EXPECT_EQ(last().action, Rule::Action::classify);
  EXPECT_EQ(last().argument, marks().major * 0x10000 + 1);
}

TEST(NetholdRuleset, WithoutAnyPeerLeftThereIsNoRuleAndTheChainsStay) {
  NetRules rules;
  rules.ports = {26257};
  rules.no_peers = true;
  const auto chains = packet_chains(marks(), rules);
  EXPECT_EQ(count_rules(chains), 0);
  EXPECT_EQ(chains.size(), 2U);
}

TEST(NetholdInbox, RulesArePutAndReadAsAWholeAndNoneAreNoRules) {
  const chaos::TemporaryFolder folder;
  EXPECT_FALSE(read_rules(folder.path()));
  auto rules = partition();
  ASSERT_TRUE(write_rules(rules, folder.path()));
  EXPECT_EQ(*read_rules(folder.path()), rules);
  rules.peers = {"10.0.0.7"};
  ASSERT_TRUE(write_rules(rules, folder.path()));
  EXPECT_EQ(*read_rules(folder.path()), rules);
  EXPECT_FALSE(write_rules(rules, folder.path() + "/not-there"));
}

TEST(NetholdRelayRules, RedirectNewClientsExceptExemptOnesAndLoopback) {
  NetRules rules;
  rules.effect = NetEffect::relay;
  rules.ports = {26257, 26258};
  rules.exempt = {"10.0.0.2", "fd00::2"};
  const auto chains = relay_chains(rules, 40001, true);
  // Only a SYN, as the kernel takes a connection that it has not tracked so far for a new one.
  Rule lead{.ports = rules.ports,
            .tcp_flags = 0x12,
            .tcp_flags_set = 0x02,
            .action = Rule::Action::redirect,
            .argument = 40001};
  EXPECT_THAT(
      chains.at(0).rules,
      ::testing::ElementsAre(Rule{.loopback_only = true},
                             Rule{.family = Rule::Family::ipv4, .peers = {"10.0.0.2"}},
                             Rule{.family = Rule::Family::ipv6, .peers = {"fd00::2"}}, lead));
  lead.mark = kWitnessMark;
  EXPECT_THAT(chains.at(1).rules, ::testing::ElementsAre(lead));
  EXPECT_EQ(count_rules(chains), 2);
}

TEST(NetholdRelayRules, Ipv6ClientsAreNotRedirectedToARelayWithoutIpv6) {
  NetRules rules;
  rules.ports = {26257};
  for (const auto& chain : relay_chains(rules, 40001, false)) {
    EXPECT_EQ(chain.rules.back().family, Rule::Family::ipv4);
  }
}

TEST(NetholdNetlink, AnAttributeIsFoundBehindPaddingAndOneThatIsCutOffIsNot) {
  const auto all = netlink::raw(1, "abcde") + netlink::nested(2, netlink::raw(3, "four"));
  EXPECT_EQ(netlink::content_of(1, all), "abcde");
  EXPECT_EQ(netlink::content_of(3, netlink::content_of(2, all)), "four");
  EXPECT_EQ(netlink::content_of(3, all), "");
  for (std::size_t size = 0; size < all.size(); ++size) {
    EXPECT_EQ(netlink::content_of(2, std::string_view{all}.substr(0, size)), "");
  }
}

TEST(NetholdLease, EndsAtTheDeadlineHoweverOftenItIsRenewed) {
  Lease lease{.deadline = 2000ms, .lease = 300ms, .renewed = 1000ms};
  for (auto now = 1000ms; now < 2000ms; now += 100ms) {
    lease.renewed = now;
    EXPECT_GT(lease.left(now), 0ms);
  }
  lease.renewed = 2000ms;
  EXPECT_EQ(lease.left(2000ms), 0ms);
}

TEST(NetholdLease, EndsWithoutRenewalBeforeTheDeadline) {
  Lease lease{.deadline = 11'000ms, .lease = 300ms, .renewed = 1000ms};
  EXPECT_EQ(lease.left(1299ms), 1ms);
  EXPECT_EQ(lease.left(1300ms), 0ms);
  lease.renewed = 1200ms;
  EXPECT_EQ(lease.left(1250ms), 250ms);
}

TEST(NetRulesWord, ComesBackAsItWas) {
  NetRules rules = partition();
  rules.effect = NetEffect::delay;
  rules.direction = NetDirection::out;
  rules.exempt = {"10.0.0.9"};
  rules.witnesses = {"10.0.0.2"};
  rules.no_peers = true;
  rules.percent = 1;
  rules.rate_kbit = 8000;
  rules.delay = 100ms;
  rules.jitter = 10ms;
  const auto word = chaos::to_word(rules);
  EXPECT_EQ(word.find(' '), std::string::npos);
  const auto read = chaos::read_word(word);
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(*read, rules);
}

TEST(NetRulesWord, IsTheSameInWhateverOrder) {
  auto rules = partition();
  auto other = rules;
  other.peers = {"fd00::2", "10.0.0.2", "10.0.0.2"};
  other.ports = {26258, 26257};
  EXPECT_TRUE(chaos::same_rules(rules, other));
  other.no_peers = true;
  EXPECT_FALSE(chaos::same_rules(rules, other));
}

TEST(NetRulesWord, WhatCouldBecomeARuleOfItsOwnIsRefused) {
  for (const std::string part :
       {"peer=10.0.0.2 } drop", "peer=n2", "port=0", "port=65536", "port=1 }", "effect=flush",
        "direction=up", "percent=x", "delay-ms=-1", "unknown=1", "peer", "no-peers=no", ""}) {
    EXPECT_FALSE(chaos::read_word("port=26257," + part)) << part;
  }
  EXPECT_FALSE(chaos::read_word("effect=drop")) << "without a port";
  EXPECT_FALSE(chaos::read_word("effect=loss,port=1")) << "without percent";
  EXPECT_FALSE(chaos::read_word("effect=relay,port=1")) << "without delay-ms";
}

}  // namespace
}  // namespace faultline::nethold
