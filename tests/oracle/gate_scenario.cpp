#include "tests/oracle/gate_scenario.hpp"

#include <algorithm>

#include "tests/oracle/dice.hpp"

namespace faultline::oracle {

const GateScenario::Spell* GateScenario::spell(Trouble what, milliseconds now) const {
  const auto found = std::ranges::find_if(spells, [&](const Spell& one) {
    return one.what == what && one.at <= now && now < one.at + one.lasts;
  });
  return found == spells.end() ? nullptr : &*found;
}

GateScenario make_gate_scenario(std::uint64_t seed) {
  using enum Trouble;
  using sim::cluster::Release;
  Dice dice{seed ^ 0x6a7eU};
  GateScenario scenario;
  auto& cluster = scenario.cluster;
  cluster.seed = seed;
  cluster.release = dice.one_of({Release::v23_1, Release::v24_3, Release::v25_4, Release::v25_4});
  cluster.hosts = dice.one_of({3, 3, 3, 3, 3, 4, 5});
  cluster.one_address = dice.one_in(10);
  if (dice.one_in(2)) cluster.snapshot_takes = dice.seconds(1, 3);
  scenario.has_budget = !dice.one_in(3);
  scenario.pods_move = dice.one_in(2);

  const auto begin = dice.seconds(46, 52);  // The replicas have watched the pods by then.
  const auto hosts = dice.order(cluster.hosts);
  const auto add_drains = [&](int count, milliseconds from) {
    for (const int host : hosts) {
      if (count-- > 0) scenario.drains.push_back({from + dice.seconds(0, 4), host});
    }
  };
  const int kind = dice.between(1, 6);
  if (kind <= 2) add_drains(dice.between(1, 3), begin);
  if (kind == 2 || kind == 3)
    scenario.rollouts.push_back({begin + dice.seconds(0, 20), Template::good});
  if (kind >= 4) {
    using enum Template;
    const auto undone_at = begin + dice.seconds(50, 80);
    scenario.rollouts = {
        {begin, dice.one_of({wrong_probe, wrong_probe, wrong_command, missing_image})},
        {undone_at, good}};
    if (kind != 6) add_drains(dice.between(1, 2), undone_at - dice.seconds(5, 25));
    if (kind == 6)
      scenario.spells.push_back(
          {pod_breaks, undone_at - dice.seconds(12, 20), dice.seconds(40, 70), 1});
    if (kind == 6 && !dice.one_in(3))
      scenario.spells.push_back(
          {connections_reset, undone_at - dice.seconds(1, 10), dice.seconds(15, 50)});
  }
  if (!dice.one_in(3)) {
    scenario.spells.push_back({dice.one_of({replica_lost, replica_lost, replica_cut_off}),
                               begin + dice.seconds(0, 60), dice.seconds(3, 120),
                               dice.between(0, 1)});
  }
  for (const auto what : {api_absent, api_slow, budget_refuses}) {
    if (dice.one_in(5))
      scenario.spells.push_back(
          {what, begin + dice.seconds(0, 40) - dice.seconds(0, 1), dice.seconds(10, 120)});
  }
  if (dice.one_in(2)) scenario.spells.push_back({late_eviction, begin, dice.seconds(30, 150)});
  if (dice.one_in(3)) {
    scenario.spells.push_back({status_lags, begin + dice.seconds(0, 20), dice.seconds(40, 150),
                               dice.one_of({hosts.front(), cluster.hosts})});
    scenario.drains.push_back({begin + dice.seconds(40, 100), scenario.spells.back().which});
  }
  for (auto& spell : scenario.spells) {
    if (spell.what == replica_lost && dice.one_in(3)) spell.which = GateScenario::kBoth;
  }
  for (auto& drain : scenario.drains) drain.deletes = dice.one_in(4);
  return scenario;
}

std::string describe(const GateScenario& scenario) {
  auto text = describe(scenario.cluster) + (scenario.has_budget ? "  with" : "  without") +
              " a budget; pods " + (scenario.pods_move ? "move\n" : "need their machines\n");
  for (const auto& [at, host, deletes] : scenario.drains)
    text += "  " + time_text(at) + (deletes ? " delete host " : " drain host ") +
            std::to_string(host) + "\n";
  for (const auto& [at, to] : scenario.rollouts)
    text += "  " + time_text(at) + " roll out " + std::string{to_string(to)} + "\n";
  for (const auto& [what, at, lasts, which] : scenario.spells) {
    text += "  " + time_text(at) + " " + std::string{to_string(what)} + " " +
            std::to_string(which) + " until " + time_text(at + lasts) + "\n";
  }
  return text;
}

}  // namespace faultline::oracle
