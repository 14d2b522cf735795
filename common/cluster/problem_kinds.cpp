#include "common/cluster/problem_kinds.hpp"

#include <algorithm>
#include <array>
#include <tuple>

namespace faultline {

// The short names stay in a namespace of their own.
namespace kinds {
namespace {

using Code = ProblemCode;
using Do = ActionCode;
using Test = ProblemKind::Sign::Test;
using enum ProblemKind::Trait;

constexpr auto kByCount = ProblemKind::Stop::by_count;
constexpr auto kUnreliable = ProblemKind::Stop::unreliable;
constexpr auto kNoStop = ProblemKind::Stop::forbidden;
constexpr auto kMayRemove = ProblemKind::Removal::by_count;
constexpr auto kNoRemoval = ProblemKind::Removal::forbidden;

/// A node stops itself at 80 % of --max-offset, for which the documentation goes as low as 250 ms.
constexpr std::int64_t kClockOffsetNanos = 200'000'000;

constexpr ProblemKind::Step kReturnToOldStore{
    51, Do::restart_node, "If that store exists, stop {detail} and start {nodes} on it",
    "Mount the disk while the process is stopped. Ranges may need {detail} by then, so ask "
    "`faultline can-i stop {detail}` first."};

/// Each row has its facts, then its step, and then the rest. The order of the rows means nothing.
// clang-format off
constexpr auto kProblemKinds = std::to_array<ProblemKind>({
    // The nodes cannot be reached, or take no clients.
    {Code::nothing_answers, failure | outage | absence, kByCount, kMayRemove, "",
     {10, Do::look_closer, "Check whether the nodes are running",
      "If they are running and clients work, only Faultline has lost its connection. Otherwise "
      "start all nodes, and check the network between them."}},
    {Code::addresses_wrong, failure | outage, kByCount, kMayRemove, "",
     {9, Do::correct_setup, "Check Faultline's addresses, and whether the nodes are running",
      "Faultline has never seen this cluster, and nothing responds at {detail}. If those nodes "
      "were replaced, give it the addresses of the current ones with --cockroach.sql or --url."},
     {}, {}, "Faultline finds no node at its addresses"},
    {Code::balancer_silent, failure | outage, kByCount, kMayRemove, "",
     {9, Do::correct_setup, "Check the load balancer or port forward at {detail}",
      "It is Faultline's only way to the nodes, so they may all be running. If it works, check "
      "whether the nodes behind it are."},
     {}, {}, "Faultline's only way to the nodes does not respond"},
    {Code::addresses_retired, aside, kByCount, kMayRemove, "",
     {78, Do::correct_setup, "Give Faultline the addresses of the current nodes",
      "Every address that it was given ({detail}) belongs to a node that has left the cluster. "
      "Once restarted, it would find no node. Change --cockroach.sql or --url."}},
    {Code::cannot_log_in, outage, kByCount, kMayRemove, "",
     {13, Do::correct_setup, "Correct Faultline's user or password",
      "It cannot see the cluster until then: {detail}. You do not need to restart any node."},
     {}, {}, "Faultline cannot log in"},
    {Code::cannot_read, outage, kByCount, kMayRemove, "",
     {13, Do::correct_setup, "Correct Faultline's login or privileges",
      "It cannot see the cluster until then: {detail}. `faultline doctor` says what to change."},
     {}, {}, "Faultline may not read the cluster's state"},
    {Code::certificate_expired, failure | outage | absence, kNoStop, kNoRemoval, "{detail}",
     {11, Do::correct_setup, "Renew the certificate, and do not stop any node until then",
      "Open connections still work, but new ones fail, so a node that stops cannot rejoin: "
      "{detail}. Replace the file on each node, and send the process SIGHUP to load it without a "
      "restart. Clients and Faultline need a renewed CA certificate too."}},
    {Code::certificate_refused, failure | outage | absence, kNoStop, kNoRemoval, "{detail}",
     {12, Do::correct_setup, "Check the certificates, and do not stop any node until then",
      "New connections fail: {detail}. If other clients can connect, correct Faultline's CA "
      "certificate or address. Otherwise replace the node's certificate, and send the process "
      "SIGHUP to load it without a restart."}},
    {Code::cannot_join, failure | outage | absence, kByCount, kMayRemove, "",
     {29, Do::correct_setup, "Check --store and --join of the waiting nodes",
      "Unless its log shows that it is still starting, a waiting node has an empty store: "
      "{detail}. If it had data, mount its disk. A new node joins once --join leads to a cluster "
      "with quorum. Do not initialize it, because that would create a second cluster. If quorum "
      "depends on disks that are permanently lost, you can only restore a backup, which loses all "
      "later writes for good."}},
    {Code::addresses_silent, failure | outage | absence, kByCount, kMayRemove, "",
     {14, Do::start_node, "Start the nodes at {detail}",
      "Nothing responds there. If they are already running, check their machines and network."}},
    {Code::logins_refused, failure | outage, kByCount, kMayRemove, "",
     {35, Do::correct_setup, "Find out why logins are refused",
      "The last response was from {detail}. If there are too many clients, close idle sessions or "
      "shrink the connection pools. You do not need to restart any node."}},
    {Code::awaits_init, outage | absence, kByCount, kMayRemove, "",
     {50, Do::correct_setup, "Run `cockroach init` once, but only if this is a new cluster",
      "No cluster was seen: {detail}. If these nodes had data or should join a cluster, check "
      "their disks, --store and --join instead, because that command would create a second "
      "cluster."},
     {}, {}, "Nodes are running, but not serving clients"},
    {Code::accepts_no_clients, outage, kByCount, kMayRemove, "",
     {55, Do::correct_setup, "Find out why the nodes were drained",
      "Faultline cannot log in: {detail}. If another node accepts clients, give Faultline its "
      "address. Only a restart ends a drain. Drained nodes still vote, so a range with three "
      "replicas can tolerate only one restart at a time, and none while another is down."},
     {}, {}, "Nodes are running, but not serving clients"},
    {Code::logins_hang, outage, kByCount, kMayRemove, "",
     {56, Do::correct_setup, "Give Faultline the nodes' HTTP addresses with --cockroach.http",
      "Connections are accepted, but {detail}. A node's /health?ready=1 shows whether it is "
      "waiting for `cockroach init` or is not live."}},

    // A node does not take part. The count of the voters leaves it out.
    {Code::stopped, failure | outage | absence | loss, kByCount, kMayRemove, "",
     {20, Do::start_node, "Start {nodes}",
      "If {it is|they are} already running, check {its|their} machine and network. {detail}"}},
    {Code::reserved_but_needed, outage | absence, kByCount, kMayRemove, "",
     {21, Do::start_node, "Start {nodes} despite the reservation",
      "Ranges need {it|them} for quorum, so the maintenance must wait. Tell whoever holds the "
      "reservation."}},
    {Code::hangs, failure | outage | absence | loss, kByCount, kMayRemove, "",
     {22, Do::check_node, "Check the machine of {nodes}",
      "A node that does not respond may be paused, overloaded or behind a firewall."}},
    {Code::gone_unseen, failure | outage | absence | loss, kByCount, kMayRemove, "",
     {23, Do::start_node, "Start {nodes}, or fix {its|their} network if {it is|they are} running",
      "{It is|They are} not live. Faultline cannot connect to every node directly, so it cannot "
      "tell why."}},
    {Code::not_live, failure | outage | absence, kByCount, kMayRemove, "",
     {30, Do::check_node, "Check {nodes}",
      "A node that does not renew its liveness record may have a slow disk, a wrong clock or a "
      "broken network."}},
    {Code::reserved, outage | passes, kByCount, kMayRemove, "",
     {91, Do::wait, "Wait until {nodes} {is|are} back",
      "Whoever holds the reservation must start {it|them} again."}},
    {Code::starting, outage | passes, kByCount, kNoRemoval, "{nodes} {is|are} still starting",
     {92, Do::wait, "Wait until {nodes} {is|are} back", "{It is|They are} starting. {detail}"}},
    {Code::recovering, outage | passes, kByCount, kNoRemoval,
     "{nodes} {is|are} still recovering from a fault",
     {93, Do::wait, "Wait until {nodes} {has|have} recovered", "The fault has just ended."}},
    {Code::catching_up, passes, kByCount, kMayRemove, "",
     {95, Do::wait, "Wait until {nodes} {has|have} caught up",
      "Run `faultline can-i stop` before you stop another node."}},
    {Code::drained, 0, kByCount, kMayRemove, "",
     {94, Do::wait, "Keep {nodes} running for now",
      "Only a restart ends a drain, and that is not safe yet: {detail}. Waiting does not help "
      "ranges with fewer than three replicas: give them three, or plan a short outage."},
     {}, {}, {},
     {61, Do::restart_node, "Restart {nodes} once it has drained",
      "Only a restart ends a drain. Ask `faultline can-i stop {nodes}` first."}},
    {Code::fault_must_end, outage, kByCount, kMayRemove, "",
     {52, Do::heal_fault, "Heal the fault on {nodes}",
      "The fault was injected on purpose. `faultline heal` ends it now."}},
    {Code::fault_open, 0, kByCount, kMayRemove, "",
     {90, Do::wait, "Wait, or heal the fault",
      "The fault was injected on purpose, and ends at its deadline. `faultline heal` ends it "
      "now."}},

    // Links fail.
    {Code::partitioned, failure | outage | absence, kUnreliable, kNoRemoval,
     "{nodes} {is|are} partitioned from the other nodes",
     {24, Do::mend_network, "Fix the network between {detail} and the other nodes",
      "Check firewalls, routes and certificates, in both directions."}},
    {Code::cut_off, failure | outage | absence, kUnreliable, kNoRemoval,
     "{nodes} cannot connect to some of the nodes that are up",
     {25, Do::mend_network, "Fix the network of {nodes}",
      "Check firewalls, routes and certificates. The DB Console's Network page shows which "
      "connections fail."}},
    {Code::link_cut, failure | outage | absence, kUnreliable, kNoRemoval,
     "the link between {nodes} fails",
     {26, Do::mend_network, "Fix the link between {nodes}",
      "Check firewalls, routes and certificates, in both directions."}},
    {Code::links_fail, failure | outage | absence, kUnreliable, kNoRemoval,
     "some connections of {nodes} keep failing",
     {27, Do::mend_network, "Fix the network of {nodes}",
      "{It reports|They report} failed connections. The DB Console's Network page shows which "
      "nodes are affected. Check firewalls, routes and certificates."}},
    {Code::links_unseen, failure, kUnreliable, kNoRemoval,
     "requests for the status of {nodes} keep timing out",
     {58, Do::mend_network, "Check the network of {nodes}",
      "Requests for {its|their} status keep timing out, as they do in a partial partition or under "
      "overload. The DB Console's Network page shows which connections fail."},
     Symptom::stuck_writes},

    // A node is unhealthy.
    {Code::disk_full, failure, kUnreliable, kNoRemoval,
     "a disk of {nodes} is almost full (capacity.available)",
     {40, Do::free_space, "Free or add disk space on {nodes}",
      "A node stops when its disk is full. Remove old logs and other files that do not belong to "
      "the store, or enlarge the disk."},
     Symptom::disk_full},
    {Code::clock_off, failure, kUnreliable, kNoRemoval,
     "the clock of {nodes} is far off (clock-offset.meannanos)",
     {41, Do::check_node, "Correct the clock of {nodes}",
      "Check the time synchronization on every node, because one wrong clock also shows on the "
      "others. A node stops when its clock is too far off."},
     {}, {"clock-offset.meannanos", Test::reaches, kClockOffsetNanos}},
    {Code::flapping, failure, kUnreliable, kNoRemoval,
     "{nodes} lost contact with the cluster repeatedly in the last few minutes",
     {42, Do::mend_network, "Find out why {nodes} {keeps|keep} losing contact",
      "{Its|Their} process kept running, so check the network first, and then whether the machine "
      "hangs. Faultline relies on a node again after 2 to 10 minutes without trouble."}},
    {Code::crash_loop, failure, kUnreliable, kNoRemoval,
     "{nodes} went down repeatedly in the last few minutes",
     {42, Do::check_node, "Find out why {nodes} {keeps|keep} crashing",
      "The log of the node or of its service names the cause, such as a lack of memory. Faultline "
      "relies on a node again after 2 to 10 minutes without trouble."}},
    {Code::crashed_after_upgrade, failure, kUnreliable, kNoRemoval, "{nodes} has failed on its new version",
     {42, Do::check_node, "Find out why {nodes} crashed after the upgrade",
      "The log of the node or of its service names the cause. Do not upgrade another node "
      "meanwhile. Faultline considers a node stable after ten minutes without a crash, or once it "
      "is rolled back."}},
    {Code::few_files, failure, kUnreliable, kNoRemoval,
     "{nodes} is close to the open file limit (sys.fd.open)",
     {43, Do::check_node, "Raise the open file limit on {nodes}",
      "`prlimit` raises it without a restart, and LimitNOFILE sets it for the next start. Also "
      "look for clients that do not close their connections."},
     {}, {"sys.fd.open", Test::exceeds_percent, 95, "sys.fd.softlimit"}},
    {Code::disk_slow, failure, kUnreliable, kNoRemoval,
     "a disk of {nodes} has just stalled for seconds (storage.disk-slow)",
     {44, Do::check_node, "Check the disk of {nodes}",
      "Look for errors or throttling in `dmesg` and in your cloud provider's console. A node stops "
      "when a write takes 20 s."},
     Symptom::strained, {"storage.disk-slow", Test::grows}},
    {Code::overloaded, failure, kUnreliable, kNoRemoval,
     "the storage of {nodes} is overloaded (admission.io.overload)",
     {45, Do::check_node, "Reduce the write load on {nodes}",
      "Pause bulk jobs such as imports and index builds, or give the disk more throughput."},
     Symptom::strained, {"admission.io.overload", Test::reaches, 1}},
    {Code::writes_stuck, failure, kUnreliable, kNoRemoval, "writes are stuck on {nodes}",
     {46, Do::check_node, "Find the ranges that are stuck on {nodes}",
      "The DB Console's Problem Ranges page lists them."},
     Symptom::stuck_writes},

    // A store is missing.
    {Code::quorum_gone, failure | outage | absence, kByCount, kMayRemove, "",
     {32, Do::look_closer, "Find the old store of {nodes}",
      "{detail} A node cannot return without its store. Restoring a backup or `cockroach debug "
      "recover` loses writes and cannot be undone, so first ask whether any node can restore "
      "quorum."},
     {}, {}, {}, kReturnToOldStore},
    {Code::replaced, failure, kByCount, kMayRemove, "",
     {47, Do::check_node, "Look for the old store of {nodes}",
      "{detail} That also happens when a machine starts without its data disk. With its store, the "
      "node can still return. {ask}"},
     {}, {}, {}, kReturnToOldStore},
    {Code::store_needed, failure | outage, kByCount, kMayRemove, "",
     {53, Do::check_node, "Find the missing store of {nodes}",
      "Compare its --store flags with its mounted disks. {detail}"},
     {}, {}, {},
     {53, Do::restart_node, "Restart {nodes} with all its stores{proviso}",
      "Compare its --store flags with its mounted disks first. If the disk is lost, leave the node "
      "running: the cluster re-replicates its data to nodes that have room. {detail}"}},
    {Code::store_doubted, failure | outage, kByCount, kMayRemove, "",
     {54, Do::check_node, "Check {nodes}",
      "A node that does not renew its liveness record may have a slow disk, a wrong clock or a "
      "broken network. Check those first. {detail} Compare the --store flags with the mounted "
      "disks. Only a restart brings a store back, and more ranges may be unavailable meanwhile."}},
    {Code::store_missing, failure, kByCount, kNoRemoval,
     "{nodes} {is|are} running with a store missing",
     {94, Do::wait, "Keep {nodes} running for now",
      "{It is|They are} running with a store missing. Fixing that takes a restart, which is not "
      "safe yet: {detail}."},
     {}, {}, {},
     {60, Do::restart_node, "Restart {nodes} with all its stores",
      "Compare its --store flags with its mounted disks first. If the disk is lost, leave the node "
      "running: the cluster re-replicates its data to nodes that have room. Ask `faultline can-i "
      "stop {nodes}` first."}},
    {Code::store_unclaimed, failure, kByCount, kMayRemove, "",
     {74, Do::look_closer, "Find the node that is running without one of its stores",
      "Compare each node's --store flags with its mounted disks."}},

    // Ranges do not serve, or lack replicas.
    {Code::ranges_do_not_serve, failure | outage, kByCount, kMayRemove, "",
     {57, Do::look_closer, "Find the ranges that cannot serve requests",
      "{detail} The DB Console's Problem Ranges page lists them. Check the disks and the network "
      "of the nodes that hold them."}},
    {Code::quorum_may_be_gone, 0, kByCount, kMayRemove, "",
     {101, Do::look_closer, "If {nodes} {is|are} permanently lost, decide which data to give up",
      "Ranges without quorum cannot be re-replicated. Restoring their tables from a backup, "
      "dropping them, or `cockroach debug recover` loses writes and cannot be undone. First ask "
      "whether {its|their} disks can run in another machine."}},
    {Code::no_free_node, 0, kByCount, kMayRemove, "",
     {70, Do::add_node, "Add {detail}",
      "A range needs three voters on different nodes to survive the loss of one. Do not "
      "decommission any node until the new replicas exist."}},
    {Code::no_room_to_leave, 0, kByCount, kMayRemove, "",
     {70, Do::add_node, "Add {detail}",
      "Wait until all ranges are fully replicated, and then ask again."}},
    {Code::lost_without_place, 0, kByCount, kMayRemove, "",
     {73, Do::add_node, "If {nodes} {is|are} permanently lost, add {detail}",
      "No other node can take some of the replicas. Wait until they are re-replicated. {ask}"}},
    {Code::lost_with_place, 0, kByCount, kMayRemove, "",
     {97, Do::wait, "If {nodes} {is|are} permanently lost, wait for re-replication",
      "Other nodes take over the replicas once {it is|they are} declared dead."}},
    {Code::lost_in_doubt, 0, kByCount, kMayRemove, "",
     {97, Do::add_node, "If {nodes} {is|are} permanently lost, you may have to add {detail}",
      "A zone configuration that Faultline cannot see may keep the other nodes from taking the "
      "replicas. `cockroach node decommission {ids} --dry-run` checks that, and changes nothing."}},
    {Code::zones_unmet, aside, kByCount, kMayRemove, "",
     {99, Do::check_zones, "Meet the zone configurations: {detail}",
      "Add the missing nodes, or start those that are down. If a configuration is wrong, change "
      "it only while all nodes are up."}},
    {Code::copying_stalled, 0, kByCount, kMayRemove, "",
     {75, Do::check_zones, "Check the zone configurations",
      "Ranges are waiting for re-replication, but it has made no progress recently. Compare SHOW "
      "ALL ZONE CONFIGURATIONS with the localities and the free space of the nodes, and add a node "
      "where one is needed."}},
    {Code::copying, 0, kByCount, kMayRemove, "",
     {98, Do::wait, "Wait until the new replicas are created",
      "Ranges get more replicas after a node has joined or num_replicas was raised."}},
    {Code::few_replicas, 0, kByCount, kMayRemove, "",
     {76, Do::check_zones, "Raise num_replicas",
      "A range needs three voters to survive the loss of one. SHOW ALL ZONE CONFIGURATIONS shows "
      "which zones ask for fewer."}},
    {Code::writes_lost, failure, kByCount, kMayRemove, "",
     {77, Do::look_closer, "Find out why writes were lost",
      "Somebody may have changed or restored the table that Faultline uses for test writes. If "
      "not, keep the disks and logs of the nodes as they are, and check your own data."}},
    {Code::degraded, 0, kByCount, kMayRemove, "",
     {78, Do::look_closer, "Run `faultline doctor` before you stop any node", "{detail}"}},
    {Code::not_read, 0, kByCount, kMayRemove, "",
     {99, Do::wait, "Ask again in half a minute",
      "If that does not help, run `faultline doctor`."}},

    // A node leaves the cluster.
    {Code::shrinks_unsafely, failure | outage, kByCount, kMayRemove, "",
     {31, Do::recommission_node, "Recommission {nodes}",
      "Decommissioning removes replicas from ranges that have no live voter to spare, so they can "
      "lose quorum. Run `cockroach node recommission {ids}`, and ask `faultline can-i "
      "decommission` again once the replicas are back or re-replicated."}},
    {Code::decommissioning_stuck, 0, kByCount, kMayRemove, "",
     {71, Do::add_node, "Add {detail}, or recommission {nodes}",
      "The decommissioning of {nodes} cannot finish, because no node that is up can take the "
      "replicas. To keep {it|them}, run `cockroach node recommission {ids}`, and start {it if it "
      "is|those that are} down."}},
    {Code::decommissioning, 0, kByCount, kMayRemove, "",
     {96, Do::wait, "Wait for the decommissioning of {nodes}",
      "{Its|Their} replicas are moving to other nodes. If that has stalled, `cockroach node "
      "recommission {ids}` cancels it."}},
    {Code::decommissioning_done, 0, kByCount, kMayRemove, "",
     {79, Do::look_closer, "Decide whether {nodes} {is|are} gone for good",
      "{It holds|They hold} no replicas any more, but the decommissioning is not finished, and "
      "`cockroach node recommission {ids}` still cancels it. {ask}"}},
    {Code::dead_member, 0, kByCount, kMayRemove, "",
     {72, Do::look_closer, "Decide whether {nodes} {is|are} gone for good",
      "{It is|They are} dead and {holds|hold} no replicas. While {it is a member|they are "
      "members}, {detail}. {ask}"}},

    // The cluster is healthy, and something is left to do.
    {Code::versions_differ, aside, kByCount, kMayRemove, "",
     {80, Do::look_closer, "Decide on the upgrade of {nodes}",
      "{It runs|They run} an older version than other nodes. {detail} Whether you continue or roll "
      "back, ask `faultline can-i stop` before each restart."}},
    {Code::upgrade_open, aside, kByCount, kMayRemove, "",
     {80, Do::look_closer, "Decide whether to keep the new version",
      "All nodes run it, and you can still roll back. Finalizing the upgrade cannot be undone, so "
      "first ask whether the new version has passed your tests. What finalizes it is {detail}."}},
    {Code::localities_differ, aside, kByCount, kMayRemove, "",
     {81, Do::correct_setup, "Correct the --locality of {nodes}",
      "All nodes need the same tiers in the same order, or replicas may not be spread over zones "
      "and regions: {detail}. The flag takes effect at the next start, and `faultline can-i stop` "
      "says when a node can stop."}},
    {Code::reservation_unsafe, aside, kByCount, kMayRemove, "",
     {100, Do::wait, "Do not stop {nodes}, despite the reservation",
      "{detail} Tell whoever holds the reservation, so that they cancel what they have ordered."}},
});
// clang-format on

constexpr bool is_sound(const ProblemKind& kind) {
  const auto action = kind.step.action;
  const bool refuses = kind.stop != kByCount || kind.removal != kMayRemove;
  return std::ranges::count(kProblemKinds, kind.code, &ProblemKind::code) == 1 &&
         action != Do::restart_node && action != Do::remove_node && action != Do::finish_upgrade &&
         (kind.restart.title.empty() || kind.restart.action == Do::restart_node) &&
         (!refuses || !kind.sentence.empty());
}
static_assert(kProblemKinds.size() == kNames<Code>.size(), "every ProblemCode needs its row");
static_assert(std::ranges::all_of(kProblemKinds, is_sound),
              "a restart needs a Proof, no step may be final, and a refusal needs a sentence");

}  // namespace
}  // namespace kinds

std::span<const ProblemKind> problem_kinds() { return kinds::kProblemKinds; }

const ProblemKind& kind_of(ProblemCode code) {
  return *std::ranges::find(kinds::kProblemKinds, code, &ProblemKind::code);
}

const ProblemKind::Step& step_of(const Problem& problem) {
  const auto& kind = kind_of(problem.code);
  return problem.proof ? kind.restart : kind.step;
}

std::vector<Problem> in_order(std::vector<Problem> problems) {
  std::ranges::stable_sort(problems, {}, [](const Problem& one) {
    return std::tuple{one.may_be_fault, !one.is_last_known, step_of(one).urgency,
                      to_string(one.code)};
  });
  return problems;
}

}  // namespace faultline
