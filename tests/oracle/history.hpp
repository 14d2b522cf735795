#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/cluster/fault.hpp"
#include "common/cluster/names.hpp"
#include "simulator/cluster/profile.hpp"

namespace faultline::oracle {

/// Names what can happen to the cluster, to the probe's table, or to the exporter. After a `crash`
/// the node starts again by itself. `latency` is a fault of chaosd that is too mild to matter.
FAULTLINE_ENUM(Mishap, kill, pause, isolate, drain, decommission, replace, lose_store, wipe,
               delete_newest_row, delete_all_rows, drop_table, exporter_killed, exporter_frozen,
               exporter_cut_off, clock_back, clock_forward, cut, empty_disk, unmounted_disk,
               upgrade, crash, latency);

/// The delay of `Mishap::latency`.
inline constexpr milliseconds kMildDelay{20};

/// Schedules one mishap. Times count from the first start of the exporter, and hosts from 1.
struct Happening {
  Mishap what = Mishap::kill;
  milliseconds at{0};
  milliseconds lasts{0};  ///< For a clock jump, this is how far the clock jumps.
  int host = 0;
  bool by_chaosd = false;  ///< If false, nobody tells the exporter about the mishap.
  int peer = 0;            ///< For a cut between two hosts, this is the other host.
  bool one_way = false;
};

[[nodiscard]] milliseconds end_of(const Happening& happening);

/// A cluster with all its replicas counts as calm again this long after the last mishap.
inline constexpr milliseconds kCalmAfter{20'000};

/// Nothing may rely on a node for this long after its third isolation, or any later one.
inline constexpr milliseconds kFlappingCountsFor{120'000};

/// Schedules one `faultline can-i stop` for the nodes on `hosts`.
struct Question {
  milliseconds at{0};
  std::vector<int> hosts;
};

/// Schedules an operator who repeats `can-i stop --reserve` from `at` on until the answer is yes,
/// and then restarts a host.
struct Restart {
  milliseconds at{0};
  int host = 0;
  milliseconds hesitates{0};  ///< The delay between the yes and the stop.
  milliseconds down{0};       ///< If 0, the host is left down.
  int together_with = 0;      ///< A host that stops too, unless that is refused.
};

FAULTLINE_ENUM(BlindSource, health, pages, gossip, descriptors, node_status, store_status, metrics);
/// `dropped` fails each read, so that the last good one ages. The others spoil each answer.
FAULTLINE_ENUM(BlindSpot, dropped, truncated, without_node, with_old_node, without_column);

/// Takes something away from what the exporter reads. `metrics` means pages and both status tables.
struct Blindness {
  BlindSource source = BlindSource::pages;
  BlindSpot spot = BlindSpot::dropped;
  milliseconds from{0};
  int node = 1;
  std::size_t position = 0;  ///< Chooses the column, the metric, or the end of the answer.
};

FAULTLINE_ENUM(FormerNode, dead, replaced, half_decommissioned, never_joined);

/// Describes what is left of a cluster's past: a node without replicas, and noise in the gauges.
struct Past {
  FormerNode node = FormerNode::dead;
  milliseconds dead_for{0};
  int dialled_by = 0;                ///< Has a bit for each node that still dials the former node.
  bool has_probed_follower = false;  ///< Now and then a leader probes one follower.
};

/// Describes a cluster and what happens to it. Everything is derived from the seed.
struct History {
  std::uint64_t seed = 0;
  sim::cluster::Release release = sim::cluster::Release::v25_4;
  int hosts = 3;
  int stores = 1;                       ///< Per node.
  int zones = 9;                        ///< The hosts take turns in them.
  std::vector<std::string> localities;  ///< If there are any, the hosts take turns in these.
  bool has_chaosd = false;              ///< chaosd runs even if it has no fault to inject.
  bool forecasts_losses = false;        ///< The snapshots say which losses are survived.
  bool hides_zones = false;             ///< The exporter's user is no admin.
  bool is_watched = true;               ///< If not, a calm cluster is read less often.
  bool non_voters = false;
  bool one_address = false;      ///< The exporter reaches a load balancer and nothing else.
  bool records_to_disk = false;  ///< After a restart the judge is shown what was recorded.
  milliseconds step{500};
  /// If not 0, user ranges are busy, and a follower too far behind needs a snapshot of each range.
  milliseconds snapshot_takes{0};
  std::int64_t entries_per_second = 1000;  ///< Raft entries in each busy range.
  milliseconds follower_delay{50};         ///< The lag of a follower that keeps up.
  bool asks_until_yes = false;             ///< The questions are those of one `can-i --wait`.
  bool rebalances = false;                 ///< A learner is always receiving a snapshot.
  bool wants_more = false;     ///< The zone of one range asks for replicas that no node may take.
  milliseconds scan_takes{0};  ///< How long a read of the range descriptors takes.
  std::chrono::seconds dead_after{300};  ///< The setting server.time_until_store_dead.
  bool has_five_replicas = false;  ///< The user's ranges want five voters, as the system's do.
  bool follows_advice = false;     ///< At the end, somebody carries out the next actions.
  std::vector<int> lost_hosts;     ///< That person cannot start these hosts again.
  std::vector<int> leaving_hosts;  ///< That person first asks `can-i decommission` for these.
  /// These two hosts begin without a range of three voters in common.
  std::vector<int> apart_hosts;
  milliseconds moves_from{0};  ///< From then until `moves_until`, replicas move at random.
  milliseconds moves_until{0};
  int only_replica_on = 0;  ///< If not 0, this host has the only replica of `kLoneRange`.
  /// Until then each login is refused. Such an exporter is given only two addresses.
  milliseconds lacks_password_until{0};
  bool reads_placement = true;  ///< If not, it runs with --no-collector.placement.
  int flapping_host = 0;        ///< If not 0, somebody isolates this host again and again.
  std::optional<Blindness> blindness;
  std::optional<Past> past;
  std::vector<Happening> happenings;
  std::vector<Question> questions;
  std::vector<Restart> restarts;
  /// If this is set, chaosd's faults form one run of an experiment, and the probe is on.
  std::optional<Expectations> expect;
  std::optional<milliseconds> run_begins;  ///< If empty, the run begins with its first fault.
  bool harmless = false;                   ///< The run must pass.
};

/// Returns a random history. A seed gives the same history on every machine.
[[nodiscard]] History make_history(std::uint64_t seed);
/// Returns an experiment run that violates an expectation in a way that is easy to miss: by a cut
/// between two nodes that both stay live, or while the run still waits for its first fault.
[[nodiscard]] History make_sly_history(std::uint64_t seed);
/// Returns a history with any set of cut links, some of them one-way, that chaosd did not make.
[[nodiscard]] History make_cut_history(std::uint64_t seed);
/// Returns a history in which a node is isolated, and later a node on the larger side stops.
[[nodiscard]] History make_split_history(std::uint64_t seed);
/// Returns a history under load: a node returns after a long time, and can-i asks about the others.
[[nodiscard]] History make_loaded_history(std::uint64_t seed);
/// Returns a history with a steady load of random size and a random follower lag. Somebody waits
/// for a yes, in some histories after a node has restarted.
[[nodiscard]] History make_busy_history(std::uint64_t seed);
/// Returns a history in which two operators, unaware of each other, each restart a node while the
/// exporter has mishaps.
[[nodiscard]] History make_history_of_two_operators(std::uint64_t seed);
/// Returns a history in which replicas move, and the exporter may restart, between an approval and
/// its stop. The node shares no range with another that stops too, is reserved or is down.
[[nodiscard]] History make_moving_history(std::uint64_t seed);
/// Returns a history with up to two mishaps that last until somebody follows the advice.
[[nodiscard]] History make_neglected_history(std::uint64_t seed);
/// Returns a history in which the obvious step is wrong: an upgrade that may crash, a real failure
/// beside an injected fault, a disk that is only not mounted, or a zone that is cut off.
[[nodiscard]] History make_misleading_history(std::uint64_t seed);
/// Returns one of the other kinds of history, in a cluster with a past.
[[nodiscard]] History make_history_with_a_past(std::uint64_t seed);
/// Returns a history in which somebody isolates one node three times or more within minutes.
[[nodiscard]] History make_flapping_history(std::uint64_t seed);
/// Returns a history in which a node fails while something is lacking from the start: a table's
/// other replicas, the exporter's password, or its descriptors.
[[nodiscard]] History make_lacking_history(std::uint64_t seed);
[[nodiscard]] std::string describe(const History& history);
[[nodiscard]] bool has_cut(const History& history);
/// Returns whether `History::flapping_host` must not be relied on at that time.
[[nodiscard]] bool is_flapping(const History& history, milliseconds at);
/// Formats a time of the history, such as "+3 s" or "+3.50 s".
[[nodiscard]] std::string time_text(milliseconds time);

}  // namespace faultline::oracle
