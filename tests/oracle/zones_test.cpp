// Plays random zone configurations, and compares what Faultline says with what the cluster does.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <map>
#include <set>
#include <string>

#include <gtest/gtest.h>

#include "common/base/text.hpp"
#include "tests/oracle/seeds.hpp"
#include "tests/oracle/situation.hpp"
#include "tests/oracle/truth.hpp"

namespace faultline::oracle {
namespace {

Situation::Words words_of_line(const std::string& line) {
  const auto words = split(line, ' ');
  return {words.begin(), words.end()};
}

/// Draws a situation line by line, so that a failure prints a script for situations/.
class ZonedHistory {
 public:
  ZonedHistory(std::uint64_t seed, std::map<std::string, int>& counts)
      : dice_(seed ^ 0x20e5U),
        counts_(counts),
        script_("= seed " + std::to_string(seed) + "\n"),
        situation_(Situation::cluster_of(noted(draw_cluster())).value()) {}

  void play() {
    for (int left = dice_.between(1, 2); left > 0; --left) configure();
    act("wait 90s");
    const auto order = dice_.order(hosts_);
    std::set<int> leaving{order[0]};
    if (dice_.one_in(4)) leaving.insert(order[1]);
    if (dice_.one_in(3)) lose(order[dice_.one_in(3) ? 1 : 0]);
    decommission(leaving);
  }

 private:
  static constexpr std::chrono::minutes kEmptyWithin{3};

  Situation::Words noted(const std::string& line) {
    script_ += line + "\n";
    return words_of_line(line);
  }
  void act(const std::string& line) { ASSERT_TRUE(situation_.act(noted(line))) << line; }

  std::string draw_cluster() {
    const int regions = dice_.between(2, 3);
    const bool has_zones = dice_.one_in(3);
    std::string all;
    for (int host = 0; host < hosts_; ++host) {
      const int region = host < regions ? host + 1 : dice_.between(1, regions);
      localities_.push_back("region=r" + std::to_string(region) +
                            (has_zones ? dice_.one_of({",zone=a", ",zone=b"}) : ""));
      add_item(all, "/", localities_.back());
    }
    return "cluster " + std::to_string(hosts_) + " dead-after=20s localities=" + all +
           (is_hidden_ ? " hidden-zones" : "");
  }

  /// Returns the locality of some node, or one of its tiers. The server refuses any other.
  std::string draw_terms() {
    const auto& locality = localities_.at(static_cast<std::size_t>(dice_.between(0, hosts_ - 1)));
    const auto tiers = split(locality, ',');
    return dice_.one_in(4) ? locality : std::string{dice_.one_in(4) ? tiers.back() : tiers.front()};
  }

  void configure() {
    const int replicas = dice_.one_of({3, 3, 3, 5});
    std::string constraints;
    const auto first = draw_terms();
    const auto second = draw_terms();
    const int kind = dice_.between(1, 6);
    if (kind == 1) constraints = " " + first;
    if (kind == 2) constraints = " -" + std::string{split(first, ',').front()};
    if (kind >= 3 && kind <= 5) constraints = " " + first + ":" + dice_.one_of({"1", "2", "2"});
    if (kind >= 4 && kind <= 5 && first != second) constraints += " " + second + ":1";
    const auto target = dice_.one_of<std::string>({"default", "47", "47", "46"});
    act("zone " + target + " " + std::to_string(replicas) + constraints);
  }

  bool become_empty(const std::set<int>& hosts) {
    const auto is_left = [&](int host) { return has_voters(situation_.world(), host); };
    for (const auto end = situation_.now() + kEmptyWithin; situation_.now() < end;) {
      if (std::ranges::none_of(hosts, is_left)) return true;
      situation_.wait(std::chrono::seconds{1});
    }
    return false;
  }

  /// Returns whether a hidden configuration already rules out one of the hosts for its replica.
  [[nodiscard]] bool breaks_hidden_constraint(const std::set<int>& hosts) const {
    const auto& world = situation_.world();
    const auto* node = world.awake(world.awake(1) != nullptr ? 1 : 2);
    for (const auto& [id, range] : world.ranges()) {
      const auto zone = node->zone(range);
      for (const int host : hosts) {
        const auto& locality = localities_.at(static_cast<std::size_t>(host) - 1);
        auto room = zone.replicas;
        for (const auto& [terms, count] : zone.shares)
          room -= model::matches(locality, terms) ? 0 : count;
        if (range.store_on(host) != 0 && (room == 0 || !model::allows(zone, locality)))
          return is_hidden_;
      }
    }
    return false;
  }

  void lose(int host) {
    act("kill " + std::to_string(host));
    if (!truly_without_quorum(situation_.world()).empty()) return;
    act("wait 15s");
    const bool has_forecast =
        !situation_.answer(noted("state /healing/done_at_ms")).contains("null");
    ++counts_[has_forecast ? "forecast" : "no forecast"];
    if (!has_forecast) return act("wait 60s");
    const bool is_misplaced = breaks_hidden_constraint({host});
    EXPECT_TRUE(become_empty({host}) || is_misplaced) << "the forecast was wrong\n" << script_;
  }

  void decommission(const std::set<int>& hosts) {
    std::string nodes;
    for (const int host : hosts) nodes += " n" + std::to_string(host);
    const auto answer = situation_.answer(noted("can-i decommission" + nodes));
    const bool is_yes = answer.starts_with("Yes");
    const bool is_no = answer.starts_with("No") && answer.contains("could not move");
    const bool is_doubt = answer.contains("SQL user may not see");
    ++counts_[std::string{is_hidden_ ? "hidden, " : "seen, "} + (is_yes     ? "yes"
                                                                 : is_no    ? "no by a constraint"
                                                                 : is_doubt ? "in doubt"
                                                                            : "other refusal")];
    EXPECT_TRUE(!is_doubt || (is_hidden_ && answer.contains("--dry-run"))) << script_ << answer;
    if (!is_yes && !is_no) return;
    const bool is_misplaced = breaks_hidden_constraint(hosts);
    act("decommission" + nodes);
    const bool finishes = become_empty(hosts);
    if (is_yes && !finishes && is_misplaced && answer.contains("hidden constraints")) {
      ++counts_["known limit: a replica breaks a hidden constraint"];
    } else {
      EXPECT_EQ(finishes, is_yes) << script_ << answer;
    }
  }

  Dice dice_;
  std::map<std::string, int>& counts_;
  const int hosts_ = dice_.between(4, 7);
  const bool is_hidden_ = dice_.one_in(2);
  std::vector<std::string> localities_;
  std::string script_;
  Situation situation_;
};

TEST(Oracle, NoApprovedDecommissioningStallsUnderRandomZoneConfigurations) {
  constexpr std::uint64_t kUsual = 100;
  const auto first = number_from("FAULTLINE_ORACLE_SEED", 1);
  const auto histories = number_from("FAULTLINE_ORACLE_HISTORIES", kUsual);
  std::map<std::string, int> counts;
  for (auto seed = first; seed < first + histories; ++seed) ZonedHistory{seed, counts}.play();
  for (const auto& [what, count] : counts) std::printf("%6d %s\n", count, what.c_str());
  if (histories < kUsual) return;
  for (const auto* what : {"seen, yes", "seen, no by a constraint", "hidden, yes",
                           "hidden, in doubt", "forecast", "no forecast"})
    EXPECT_GT(counts[what], 0) << what;
}

}  // namespace
}  // namespace faultline::oracle
