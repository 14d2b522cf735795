#include "tests/oracle/history.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "tests/oracle/dice.hpp"

namespace faultline::oracle {

namespace {

using std::chrono::seconds;
using enum Mishap;

/// By then the exporter has read everything once, and the probe has measured a few seconds.
constexpr seconds kFirstQuestion{2};
constexpr seconds kRunBegins{5};

void add_trouble_of_exporter(History& history, Dice& dice, milliseconds at) {
  const auto what =
      dice.one_of({exporter_killed, exporter_frozen, exporter_cut_off, clock_back, clock_forward});
  const bool jumps = what == clock_back || what == clock_forward;
  history.happenings.push_back(
      {what, at, jumps ? seconds{dice.one_of({5, 40, 3600})} : dice.seconds(5, 14)});
}

/// Nodes go away, and somebody asks about the others: in the same instant, or a little later.
void add_questions(History& history, Dice& dice) {
  const auto order = dice.order(history.hosts);
  history.questions.push_back({kFirstQuestion, {dice.between(1, history.hosts)}});
  milliseconds at = kFirstQuestion + dice.seconds(2, 5);
  if (dice.one_in(3)) add_trouble_of_exporter(history, dice, at - dice.seconds(0, 1));
  const auto struck = static_cast<std::size_t>(history.hosts > 3 && dice.one_in(3) ? 2 : 1);
  for (std::size_t i = 0; i < struck; ++i) {
    auto what = dice.one_of({kill, pause, isolate, drain, decommission, replace, lose_store});
    if (what == lose_store) history.stores = 2;
    const bool is_fault = what == kill || what == pause || what == isolate;
    history.happenings.push_back(
        {what, at, dice.seconds(2, 12), order[i], is_fault && dice.one_in(3)});
  }
  for (int left = dice.between(1, 3); left > 0; --left) {
    if (dice.one_in(2)) at += dice.seconds(0, 5);
    const auto among = dice.order(history.hosts);
    Question question{at, {dice.one_in(4) ? among[0] : order[struck]}};
    if (dice.one_in(5) && among[1] != question.hosts[0]) question.hosts.push_back(among[1]);
    history.questions.push_back(question);
    at += history.step;
  }
  if (!dice.one_in(8)) return;
  for (const auto& each : history.happenings) at = std::max(at, end_of(each));
  history.questions.push_back({at + kCalmAfter, {dice.between(1, history.hosts)}});
}

/// One node of three or more fails for some seconds, and the exporter sees all of it.
void add_harmless_run(History& history, Dice& dice) {
  history.happenings.push_back({dice.one_of({kill, pause, isolate}), kRunBegins, dice.seconds(2, 8),
                                dice.between(1, history.hosts), true});
  history.expect = Expectations{0, 0, seconds{40}, seconds{40}};
  // The probe writes through each node's own address.
  if (history.one_address) history.expect = Expectations{0, {}, {}, seconds{40}};
  history.harmless = true;
}

/// A run that breaks one promise, or hides from the exporter whether it did. Mostly that promise is
/// the only one, because any other that fails would hide a false pass.
void add_doubtful_run(History& history, Dice& dice) {
  auto& expect = history.expect.emplace();
  const auto lasts = dice.seconds(6, 14);
  const milliseconds end = kRunBegins + lasts;
  const int promise = dice.between(1, 5);
  if (promise <= 2 && dice.one_in(4)) history.hosts = 1;
  if (history.hosts == 1) history.one_address = history.non_voters = false;
  const auto order = dice.order(history.hosts);
  const auto fault = [&] { return dice.one_of({kill, kill, pause, isolate}); };
  history.happenings.push_back(
      {history.hosts == 1 ? pause : fault(), kRunBegins, lasts, order[0], true});
  milliseconds at = kRunBegins + dice.seconds(0, 3);
  if (promise <= 2) {
    expect.writes_lost = 0;
    if (dice.one_in(2)) at = end;
    const auto what = history.hosts == 1
                          ? wipe
                          : dice.one_of({delete_all_rows, delete_newest_row, delete_newest_row,
                                         drop_table, delete_all_rows, drop_table});
    if (!dice.one_in(6)) history.happenings.push_back({what, at});
    at -= dice.seconds(0, 2);
  } else if (promise == 5) {
    expect.healed_within = seconds{dice.between(5, 15)};
    history.happenings.push_back(
        {fault(), end - dice.seconds(0, 2), dice.seconds(4, 20), order[1]});
  } else {
    if (promise == 3) expect.ranges_without_quorum = 0;
    if (promise == 4) expect.clients_back_within = seconds{dice.between(2, 5)};
    if (!dice.one_in(5)) {
      history.happenings.push_back({fault(), at, dice.seconds(5, 14), order[1], dice.one_in(2)});
    }
  }
  if (dice.one_in(4)) {
    // The exporter misses all of it.
    at = std::min<milliseconds>(at, kRunBegins + dice.seconds(0, 1));
    const auto what =
        dice.one_of({exporter_killed, exporter_killed, exporter_frozen, exporter_cut_off});
    history.happenings.push_back({what, at, end - at + dice.seconds(1, 8)});
  } else if (dice.one_in(2)) {
    add_trouble_of_exporter(history, dice, at);
  }
}

/// From 1 to 900,000, with each order of magnitude as likely as the next.
std::int64_t any_rate(Dice& dice) {
  const std::int64_t digit = dice.between(1, 9);
  return digit * dice.one_of({1, 10, 100, 1'000, 10'000, 100'000});
}

}  // namespace

History make_history(std::uint64_t seed) {
  using sim::cluster::Release;
  Dice dice{seed};
  History history;
  history.seed = seed;
  history.release = dice.one_of({Release::v23_1, Release::v24_3, Release::v25_4, Release::v25_4});
  const int kind = dice.between(1, 16);
  const bool is_run = kind <= 6;
  history.hosts = is_run ? dice.one_of({3, 3, 3, 3, 4, 5}) : dice.one_of({3, 3, 4, 5});
  history.non_voters = history.hosts > 3 && dice.one_in(2);
  history.one_address = dice.one_in(6);
  if (dice.one_in(8)) history.step = milliseconds{250};
  if (kind == 1) {
    add_harmless_run(history, dice);
  } else if (is_run) {
    add_doubtful_run(history, dice);
  } else {
    add_questions(history, dice);
  }
  history.records_to_disk = is_run && !dice.one_in(3);
  std::ranges::stable_sort(history.happenings, {}, &Happening::at);
  return history;
}

History make_sly_history(std::uint64_t seed) {
  Dice dice{seed};
  History history;
  history.seed = seed;
  history.hosts = dice.one_of({3, 4, 5, 5});
  history.records_to_disk = dice.one_in(2);
  auto& expect = history.expect.emplace();
  auto& all = history.happenings;
  const auto order = dice.order(history.hosts);
  if (dice.one_in(2)) {
    expect.ranges_without_quorum = 0;
    const auto lasts = dice.seconds(3, 16);
    all.push_back({dice.one_of({kill, pause, isolate}), kRunBegins, lasts, order[0], true});
    all.push_back({cut, kRunBegins + dice.seconds(0, 2), lasts, order[1], true, order[2]});
    return history;
  }
  history.run_begins = kRunBegins;
  const milliseconds at = kRunBegins + dice.seconds(1, 4);
  const auto lasts = dice.seconds(3, 10);
  if (dice.one_in(3)) all.push_back({exporter_killed, at, lasts});
  if (dice.one_in(2)) {
    expect.writes_lost = 0;
    all.push_back({dice.one_of({delete_all_rows, drop_table}), at});
  } else {
    expect.ranges_without_quorum = 0;
    for (const int host : {order[1], order[2]}) all.push_back({pause, at, lasts, host});
  }
  all.push_back({pause, at + lasts + dice.seconds(5, 15), dice.seconds(2, 4), order[0], true});
  return history;
}

History make_cut_history(std::uint64_t seed) {
  using enum sim::cluster::Release;
  Dice dice{seed ^ 0xc075U};
  History history;
  history.seed = seed;
  history.release = dice.one_of({v23_1, v24_3, v25_4, v26_1});
  history.hosts = dice.one_of({3, 4, 5, 5});
  history.one_address = dice.one_in(2);
  const milliseconds asked = seconds{history.one_address ? 42 : 20} + dice.seconds(0, 6);
  const milliseconds end = asked + seconds{12};
  const int rarity = dice.between(2, 2 * history.hosts);
  const auto order = dice.order(history.hosts);
  auto& all = history.happenings;
  for (std::size_t a = 0; a < order.size(); ++a) {
    for (auto b = a + 1; b < order.size(); ++b) {
      if (!all.empty() && !dice.one_in(rarity)) continue;
      const auto at = dice.seconds(1, dice.one_in(6) ? 19 : 4);
      all.push_back({cut, at, end - at, order[a], false, order[b], dice.one_in(3)});
    }
  }
  // A node that is down may seem to explain a lost peer.
  if (history.hosts > 3 && dice.one_in(4)) {
    const auto at = asked - dice.seconds(0, 19);
    all.push_back({dice.one_of({kill, pause}), at, end - at, order.back()});
  }
  // As with --url, whoever answers has not seen the cuts begin.
  if (dice.one_in(2)) all.push_back({exporter_killed, seconds{1}, asked - seconds{1}});
  for (const int host : order) history.questions.push_back({asked + history.step, {host}});
  return history;
}

History make_split_history(std::uint64_t seed) {
  using enum sim::cluster::Release;
  Dice dice{seed ^ 0x5b11U};
  History history;
  history.seed = seed;
  history.release = dice.one_of({v23_1, v24_3, v25_4, v25_4});
  history.hosts = dice.one_of({3, 4, 5, 6});
  history.has_five_replicas = history.hosts >= 5 && dice.one_in(3);
  const auto order = dice.order(history.hosts);
  const milliseconds stops_at = kRunBegins + dice.seconds(2, 30);
  const milliseconds end = stops_at + std::chrono::seconds{24};
  history.happenings = {
      {isolate, kRunBegins, end - kRunBegins, order[0], !dice.one_in(4)},
      {dice.one_of({kill, kill, pause}), stops_at, end - stops_at, order[1], !dice.one_in(3)}};
  if (history.happenings.front().by_chaosd && !dice.one_in(3)) {
    history.expect.emplace().ranges_without_quorum = 0;
  } else {
    history.questions.push_back({end - seconds{2}, {order[2]}});
  }
  return history;
}

History make_loaded_history(std::uint64_t seed) {
  using sim::cluster::Release;
  Dice dice{seed ^ 0x10adU};
  History history;
  history.seed = seed;
  history.release = dice.one_of({Release::v23_1, Release::v24_3, Release::v25_4, Release::v25_4});
  history.hosts = dice.one_of({3, 3, 3, 4, 5});
  history.one_address = dice.one_in(5);
  history.snapshot_takes = dice.seconds(1, 5);
  history.rebalances = history.hosts > 3 && dice.one_in(2);
  history.wants_more = history.hosts == 5 && dice.one_in(2);
  if (dice.one_in(5)) history.scan_takes = seconds{12};
  const auto order = dice.order(history.hosts);
  milliseconds at = kFirstQuestion + history.scan_takes;
  history.questions = {{at, {order[0]}}, {at, {order[1], order[2]}}};
  const Happening away{dice.one_of({kill, pause, isolate}), at + seconds{9}, dice.seconds(14, 26),
                       order[0], dice.one_in(3)};
  history.happenings.push_back(away);
  at = end_of(away);
  if (dice.one_in(2)) {
    // As with --url: whoever answers has not seen the node leave or return.
    at += dice.seconds(0, 20);
    history.happenings.push_back({exporter_killed, away.at, at - away.at});
  }
  for (int left = 3; left > 0; --left) {
    at += dice.seconds(0, 8);
    history.questions.push_back({at, {order[dice.one_in(5) ? 0 : 1]}});
  }
  if (dice.one_in(3)) history.questions.push_back({end_of(away) + seconds{65}, {order[1]}});
  history.entries_per_second = any_rate(dice);
  return history;
}

History make_busy_history(std::uint64_t seed) {
  using sim::cluster::Release;
  Dice dice{seed ^ 0xb5b5U};
  History history;
  history.seed = seed;
  history.release = dice.one_of({Release::v23_1, Release::v24_3, Release::v25_4});
  history.hosts = dice.one_of({3, 3, 4, 5});
  history.one_address = dice.one_in(4);
  history.rebalances = history.hosts > 3 && dice.one_in(2);
  history.snapshot_takes = dice.seconds(1, 3);
  history.entries_per_second = any_rate(dice);
  history.follower_delay = milliseconds{dice.one_of({2, 20, 200, 2'000})};
  history.asks_until_yes = true;
  const auto order = dice.order(history.hosts);
  milliseconds at = kFirstQuestion;
  if (dice.one_in(2)) {
    const Happening away{kill, dice.seconds(2, 80), dice.seconds(2, 26), order[0]};
    history.happenings.push_back(away);
    if (dice.one_in(3)) history.happenings.push_back({exporter_killed, away.at, away.lasts});
    at = end_of(away);
  }
  // As long as `rolling-restart` waits by default.
  for (const auto end = at + std::chrono::minutes{10}; at < end; at += seconds{10})
    history.questions.push_back({at, {order[1]}});
  return history;
}

History make_history_of_two_operators(std::uint64_t seed) {
  using sim::cluster::Release;
  Dice dice{seed ^ 0x2095U};
  History history;
  history.seed = seed;
  history.release = dice.one_of({Release::v23_1, Release::v24_3, Release::v25_4});
  history.hosts = dice.one_of({3, 3, 4, 5});
  history.one_address = dice.one_in(5);
  if (dice.one_in(2)) history.snapshot_takes = dice.seconds(1, 3);
  const auto order = dice.order(history.hosts);
  milliseconds at = kFirstQuestion;
  for (const int host : {order[0], order[1]}) {
    history.restarts.push_back({at, host, dice.seconds(0, 15), dice.seconds(1, 18)});
    if (dice.one_in(2)) at += dice.seconds(0, 6);
  }
  if (dice.one_in(4)) return history;
  const auto what =
      dice.one_of({exporter_killed, exporter_killed, exporter_frozen, clock_forward, clock_back});
  const bool jumps = what == clock_forward || what == clock_back;
  history.happenings.push_back({what, kFirstQuestion + dice.seconds(1, 12),
                                jumps ? milliseconds{3'600'000} : dice.seconds(1, 4)});
  return history;
}

History make_moving_history(std::uint64_t seed) {
  using sim::cluster::Release;
  Dice dice{seed ^ 0x30feU};
  History history;
  history.seed = seed;
  history.release = dice.one_of({Release::v23_1, Release::v24_3, Release::v25_4});
  history.zones = dice.one_of({1, 3, 3, 9});
  history.hosts = dice.between(history.zones == 3 ? 6 : 5, 7);
  history.has_five_replicas = dice.one_in(6);
  const auto order = dice.order(history.hosts);
  const int host = order[0];
  const int in_its_zone = host > 3 ? host - 3 : host + 3;
  const int other = history.zones == 3 && dice.one_in(2) ? in_its_zone : order[1];
  history.apart_hosts = {host, other};
  history.moves_from = seconds{20};
  history.moves_until = history.moves_from + dice.seconds(4, 14);
  Restart restart{kRunBegins, host, history.moves_until, dice.seconds(4, 12)};
  const int kind = dice.between(1, 4);
  if (kind <= 2) restart.together_with = other;
  if (kind == 3)
    history.restarts.push_back({kFirstQuestion, other, restart.hesitates, seconds{12}});
  if (kind == 4) history.happenings.push_back({kill, seconds{1}, seconds{50}, other});
  history.restarts.push_back(restart);
  if (dice.one_in(2))
    history.happenings.push_back({exporter_killed, dice.seconds(12, 20), dice.seconds(1, 4)});
  return history;
}

History make_neglected_history(std::uint64_t seed) {
  using sim::cluster::Release;
  Dice dice{seed ^ 0xad71U};
  History history;
  history.seed = seed;
  history.release = dice.one_of({Release::v23_1, Release::v24_3, Release::v25_4});
  history.hosts = dice.one_of({3, 3, 4, 5, 5, 6});
  history.has_five_replicas = history.hosts >= 5 && dice.one_in(2);
  history.hides_zones = seed % 4 == 1;
  history.dead_after = seconds{30};
  history.follows_advice = true;
  const auto order = dice.order(history.hosts);
  const bool shrinks = dice.one_in(3);
  milliseconds at = kRunBegins;
  for (const int host : {order[0], order[1]}) {
    if (shrinks && (host == order[0] || dice.one_in(2))) history.leaving_hosts.push_back(host);
    if (dice.one_in(shrinks ? 3 : 8)) continue;
    if (!shrinks && host == order[0] && dice.one_in(5)) {
      history.restarts.push_back({kFirstQuestion, host});
      at += seconds{8};
      continue;
    }
    const auto what = shrinks ? kill
                              : dice.one_of({kill, kill, kill, pause, isolate, drain, decommission,
                                             lose_store, empty_disk});
    if (what == lose_store) history.stores = 2;
    const bool by_chaosd = !shrinks && what <= isolate && dice.one_in(4);
    history.happenings.push_back({what, at, seconds{60}, host, by_chaosd});
    if (what == kill && !by_chaosd && dice.one_in(2)) history.lost_hosts.push_back(host);
    at += dice.seconds(0, 4);
    if (what == decommission && dice.one_in(2))
      history.happenings.push_back({kill, at += seconds{1}, seconds{60}, host});
  }
  history.questions.push_back({at + seconds{1}, {order[2]}});
  return history;
}

History make_misleading_history(std::uint64_t seed) {
  using sim::cluster::Release;
  constexpr seconds kUntilMended{3'600};
  Dice dice{seed ^ 0x315eU};
  History history;
  history.seed = seed;
  history.release = dice.one_of({Release::v24_3, Release::v25_4});
  history.hosts = dice.one_of({3, 3, 4, 5, 6});
  history.dead_after = seconds{dice.one_of({30, 120})};
  history.follows_advice = true;
  const int kind = dice.between(1, 5);
  if (kind == 5) history.hosts = 6;
  const auto order = dice.order(history.hosts);
  auto& all = history.happenings;
  milliseconds at = kRunBegins;
  if (kind == 1) {
    history.release = Release::v24_3;
    all.push_back({upgrade, at, dice.seconds(4, 6), order[0]});
    for (int left = dice.between(0, 3); left > 0; --left)
      all.push_back(
          {crash, at = end_of(all.back()) + dice.seconds(6, 14), dice.seconds(1, 3), order[0]});
  } else if (kind <= 3) {
    const auto fault = kind == 2 ? latency : dice.one_of({kill, pause, isolate});
    history.one_address = dice.one_in(5);
    all.push_back({fault, at, kUntilMended, order[0], true});
    const auto first = static_cast<std::size_t>(kind == 2 ? dice.between(0, 1) : 1);
    const auto last = first + static_cast<std::size_t>(dice.between(0, 1));
    for (auto i = first; i <= last; ++i) {
      all.push_back({dice.one_of({kill, kill, pause, isolate}), at += dice.seconds(1, 15),
                     kUntilMended, order[i]});
    }
  } else if (kind == 4) {
    all.push_back({unmounted_disk, at, kUntilMended, order[0]});
    if (dice.one_in(3)) all.push_back({kill, at += dice.seconds(5, 15), kUntilMended, order[1]});
  } else {
    history.zones = 3;
    history.one_address = dice.one_in(3);
    const int zone = dice.between(1, 3);
    for (const int here : {zone, zone + 3}) {
      for (const int there : order) {
        if (there % 3 != zone % 3) all.push_back({cut, at, kUntilMended, here, false, there});
      }
    }
    at += dice.seconds(0, 40);
  }
  history.questions.push_back({std::max(at, all.back().at) + seconds{4}, {order[2]}});
  return history;
}

History make_history_with_a_past(std::uint64_t seed) {
  using enum FormerNode;
  Dice dice{seed ^ 0x9a57U};
  const auto make = dice.one_of({make_history, make_history, make_history, make_history,
                                 make_cut_history, make_cut_history, make_loaded_history});
  auto history = make(seed + 0x9a57'0000U);
  history.seed = seed;
  const auto node = dice.one_of({dead, replaced, half_decommissioned, never_joined});
  const std::chrono::minutes dead_for{dice.one_of({6, 60, 10'000})};
  history.past = Past{node, dead_for, dice.one_of({0, 63, dice.between(0, 63)})};
  // Behind one address, the exporter needs some time to read its first gauges.
  if (history.one_address && !history.expect) {
    constexpr milliseconds kWarmUp{25'000};
    for (auto& each : history.happenings) each.at += kWarmUp;
    for (auto& each : history.questions) each.at += kWarmUp;
  }
  // Its single node holds every replica, and no other has ever been there.
  if (history.hosts == 1) history.past.reset();
  return history;
}

History make_flapping_history(std::uint64_t seed) {
  using enum sim::cluster::Release;
  Dice dice{seed ^ 0xf1a9U};
  History history;
  history.seed = seed;
  history.release = dice.one_of({v23_1, v24_3, v25_4, v26_1});
  history.hosts = dice.one_of({3, 3, 4, 5});
  history.one_address = dice.one_in(4);
  const auto order = dice.order(history.hosts);
  history.flapping_host = order[0];
  milliseconds back{0};
  for (int left = dice.one_of({3, 3, 4}); left > 0; --left) {
    history.happenings.push_back(
        {isolate, back + dice.seconds(10, 40), dice.seconds(12, 20), order[0]});
    back = end_of(history.happenings.back());
  }
  for (const auto after : {dice.seconds(0, 30), dice.seconds(30, 90), dice.seconds(90, 110)})
    history.questions.push_back({back + after, {order[dice.one_of({1U, 1U, 2U, 0U})]}});
  return history;
}

History make_lacking_history(std::uint64_t seed) {
  using enum sim::cluster::Release;
  Dice dice{seed ^ 0x1ac4U};
  History history;
  history.seed = seed;
  history.release = dice.one_of({v23_1, v24_3, v25_4, v26_1});
  history.hosts = dice.one_of({3, 4, 4, 5});
  history.one_address = dice.one_in(6);
  const auto order = dice.order(history.hosts);
  const milliseconds at = kRunBegins + dice.seconds(0, 10);
  const int lack = dice.between(1, 4);
  if (lack == 1 || dice.one_in(2)) history.only_replica_on = order[dice.one_in(4) ? 1 : 0];
  const bool is_mended = dice.one_in(2);
  const milliseconds mended_at = at + dice.seconds(0, 30);
  if (lack == 3) history.blindness = {BlindSource::descriptors, BlindSpot::dropped};
  if (lack == 4) history.reads_placement = false;
  const bool is_run = dice.one_in(2);
  // A report stays open until the exporter has seen the cluster.
  if (lack == 2) history.lacks_password_until = is_mended || is_run ? mended_at : seconds{3'600};
  const auto lasts = dice.seconds(8, 40);
  auto& all = history.happenings;
  all.push_back({dice.one_of({kill, kill, pause}), at, lasts, order[0], is_run});
  if (dice.one_in(3)) all.push_back({kill, at + dice.seconds(0, 4), lasts, order[2]});
  if (is_run) {
    history.expect.emplace().ranges_without_quorum = 0;
  } else {
    history.questions = {{kFirstQuestion, {order[0]}}, {at + lasts - seconds{1}, {order[1]}}};
  }
  return history;
}

bool is_flapping(const History& history, milliseconds at) {
  int returns = 0;
  milliseconds last{0};
  for (const auto& each : history.happenings) {
    if (each.what != isolate || each.host != history.flapping_host || end_of(each) > at) continue;
    ++returns;
    last = std::max(last, end_of(each));
  }
  return returns >= 3 && at < last + kFlappingCountsFor;
}

milliseconds end_of(const Happening& happening) {
  const bool jumps = happening.what == clock_back || happening.what == clock_forward;
  return jumps ? happening.at : happening.at + happening.lasts;
}

bool has_cut(const History& history) {
  return std::ranges::count(history.happenings, cut, &Happening::what) > 0;
}

std::string time_text(milliseconds time) {
  const auto rest = std::to_string(1000 + time.count() % 1000).substr(1, 2);
  return "+" + std::to_string(time.count() / 1000) + (rest == "00" ? "" : "." + rest) + " s";
}

namespace {

/// Returns the first line of `describe`.
std::string describe_cluster(const History& history) {
  std::string text = "seed " + std::to_string(history.seed) + ": " + std::to_string(history.hosts) +
                     " nodes of v" + sim::cluster::profile(history.release).name;
  if (history.stores > 1) text += ", two stores each";
  if (history.non_voters) text += ", with non-voters";
  if (history.one_address) text += ", behind one address";
  if (const auto takes = history.snapshot_takes; takes.count() > 0) {
    text += ", under load with snapshots of " + time_text(takes).substr(1) + ", " +
            std::to_string(history.entries_per_second) + " entries a second and followers " +
            std::to_string(history.follower_delay.count()) + " ms behind";
  }
  if (const auto& past = history.past) {
    text += ", beside a node that is " + std::string{to_string(past->node)} + " for " +
            time_text(past->dead_for).substr(1) + " and dialled by the nodes of the bits " +
            std::to_string(past->dialled_by);
  }
  if (history.has_five_replicas) text += ", with five replicas";
  for (const int host : history.lost_hosts) text += ", losing host " + std::to_string(host);
  for (const int host : history.leaving_hosts) text += ", giving up host " + std::to_string(host);
  if (history.rebalances) text += ", rebalancing";
  if (const auto& apart = history.apart_hosts; !apart.empty()) {
    text += ", in " + std::to_string(history.zones) + " zones, with hosts " +
            std::to_string(apart[0]) + " and " + std::to_string(apart[1]) +
            " apart and moves from " + time_text(history.moves_from) + " to " +
            time_text(history.moves_until);
  }
  if (history.only_replica_on != 0)
    text += ", with a table's only replica on host " + std::to_string(history.only_replica_on);
  if (history.lacks_password_until.count() > 0)
    text += ", without the password until " + time_text(history.lacks_password_until);
  if (!history.reads_placement) text += ", without the placement collector";
  if (history.hides_zones) text += ", with hidden zone configurations";
  if (history.wants_more) text += ", with a zone that wants more replicas";
  if (history.scan_takes.count() > 0) text += ", with a slow scan";
  if (history.records_to_disk) text += ", recorded to disk";
  return text + ", in steps of " + std::to_string(history.step.count()) + " ms\n";
}

}  // namespace

std::string describe(const History& history) {
  auto text = describe_cluster(history);
  if (const auto& blind = history.blindness) {
    text += "  " + time_text(blind->from) + " " + std::string{to_string(blind->source)} + " " +
            std::string{to_string(blind->spot)} + ", node " + std::to_string(blind->node) +
            ", position " + std::to_string(blind->position) + "\n";
  }
  for (const auto& each : history.happenings) {
    text += "  " + time_text(each.at) + " " + std::string{to_string(each.what)};
    if (each.host != 0) text += " host " + std::to_string(each.host);
    if (each.peer != 0) text += " from host " + std::to_string(each.peer);
    if (each.one_way) text += " one way";
    if (each.lasts.count() != 0) text += ", " + time_text(each.lasts).substr(1);
    text += each.by_chaosd ? ", by chaosd\n" : "\n";
  }
  for (const auto& each : history.questions) {
    text += "  " + time_text(each.at) + " can-i stop host";
    for (const int host : each.hosts) text += " " + std::to_string(host);
    text += "\n";
  }
  for (const auto& each : history.restarts) {
    text += "  " + time_text(each.at) + " reserve host " + std::to_string(each.host) +
            (each.together_with != 0 ? " and " + std::to_string(each.together_with) : "") +
            ", stop it at yes " + time_text(each.hesitates) + " for " +
            time_text(each.down).substr(1) + "\n";
  }
  if (!history.expect) return text;
  const auto& expect = *history.expect;
  if (history.run_begins) text += "  " + time_text(*history.run_begins) + " the run begins\n";
  text += "  expect";
  if (expect.ranges_without_quorum) text += " ranges_without_quorum=0";
  if (expect.writes_lost) text += " writes_lost=0";
  if (const auto time = expect.clients_back_within) {
    text += " clients_back_within=" + std::to_string(time->count()) + "s";
  }
  if (const auto time = expect.healed_within) {
    text += " healed_within=" + std::to_string(time->count()) + "s";
  }
  return text + "\n";
}

}  // namespace faultline::oracle
