#include "judge/advice/steps.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>
#include <utility>

#include "common/base/text.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

/// Says where a problem comes from. An `effect` is a failure that a fault or another problem may
/// have caused, so its step comes after theirs.
enum class Origin : std::uint8_t { failure, effect, routine };

/// Holds the harmless step for one problem. In its words, {nodes} and {ids} stand for the problem's
/// nodes, {detail} for its detail, and {is|are} for the singular or the plural.
struct StepRow {
  ProblemCode problem;
  ActionCode action;
  Origin origin;
  std::string_view title;
  std::string_view text;
};

constexpr auto kFailure = Origin::failure;
constexpr auto kEffect = Origin::effect;
constexpr auto kRoutine = Origin::routine;

constexpr auto kStepsForAccess = std::to_array<StepRow>({
    {ProblemCode::nothing_answers, ActionCode::look_closer, kFailure,
     "Check whether the nodes are running",
     "If they are running and clients work, only Faultline has lost its connection. Otherwise "
     "start all nodes, and check the network between them."},
    {ProblemCode::certificate_expired, ActionCode::correct_setup, kFailure,
     "Renew the certificate, and do not stop any node until then",
     "Open connections still work, but new ones fail, so a node that stops cannot rejoin: "
     "{detail}. Replace the file on each node, and send the process SIGHUP to load it without a "
     "restart. Clients and Faultline need a renewed CA certificate too."},
    {ProblemCode::certificate_refused, ActionCode::correct_setup, kFailure,
     "Check the certificates, and do not stop any node until then",
     "New connections fail: {detail}. If other clients can connect, correct Faultline's CA "
     "certificate or address. Otherwise replace the node's certificate, and send the process "
     "SIGHUP to load it without a restart."},
    {ProblemCode::awaits_init, ActionCode::correct_setup, kRoutine,
     "Run `cockroach init` once, but only if this is a new cluster",
     "No cluster was seen: {detail}. If these nodes had data or should join a cluster, check their "
     "disks, --store and --join instead, because that command would create a second cluster."},
    {ProblemCode::cannot_join, ActionCode::correct_setup, kFailure,
     "Check --store and --join of the waiting nodes",
     "Unless its log shows that it is still starting, a waiting node has an empty store: {detail}. "
     "If it had data, mount its disk. A new node joins once --join leads to a cluster with quorum. "
     "Do not initialize it, because that would create a second cluster. If quorum depends on disks "
     "that are permanently lost, restore a backup."},
    {ProblemCode::addresses_silent, ActionCode::start_node, kFailure, "Start the nodes at {detail}",
     "Nothing responds there. If they are already running, check their machines and network."},
});

constexpr auto kStepsForQuorum = std::to_array<StepRow>({
    {ProblemCode::stopped, ActionCode::start_node, kFailure, "Start {nodes}",
     "If {it is|they are} already running, check {its|their} machine and network."},
    {ProblemCode::hangs, ActionCode::check_node, kFailure, "Check the machine of {nodes}",
     "A node that does not respond may be paused, overloaded or behind a firewall."},
    {ProblemCode::gone_unseen, ActionCode::start_node, kFailure,
     "Start {nodes}, or fix {its|their} network if {it is|they are} running",
     "{It is|They are} not live. Faultline cannot connect to every node directly, so it cannot "
     "tell why."},
    {ProblemCode::partitioned, ActionCode::mend_network, kFailure,
     "Fix the network between {detail} and the other nodes",
     "Check firewalls, routes and certificates, in both directions."},
    {ProblemCode::cut_off, ActionCode::mend_network, kFailure, "Fix the network of {nodes}",
     "Check firewalls, routes and certificates. The DB Console's Network page shows which "
     "connections fail."},
    {ProblemCode::link_cut, ActionCode::mend_network, kFailure, "Fix the link between {nodes}",
     "Check firewalls, routes and certificates, in both directions."},
    {ProblemCode::links_fail, ActionCode::mend_network, kFailure, "Fix the network of {nodes}",
     "{It reports|They report} failed connections. The DB Console's Network page shows which nodes "
     "are affected. Check firewalls, routes and certificates."},
    {ProblemCode::not_live, ActionCode::check_node, kFailure, "Check {nodes}",
     "A node that does not renew its liveness record may have a slow disk, a wrong clock or a "
     "broken network."},
    {ProblemCode::shrinks_unsafely, ActionCode::recommission_node, kFailure, "Recommission {nodes}",
     "Decommissioning removes replicas from ranges that have no live voter to spare, so they can "
     "lose quorum. Run `cockroach node recommission {ids}`, and decommission only after the "
     "replicas are back or re-replicated."},
    {ProblemCode::quorum_gone, ActionCode::look_closer, kFailure, "Find the old store of {nodes}",
     "{detail} A node cannot return without its store. Restore a backup, or see `cockroach debug "
     "recover`, only if no node can restore quorum for these ranges."},
    {ProblemCode::reserved_but_needed, ActionCode::start_node, kRoutine,
     "Start {nodes} despite the reservation",
     "Ranges need {it|them} for quorum, so the maintenance must wait. Tell whoever holds the "
     "reservation."},
    {ProblemCode::fault_must_end, ActionCode::heal_fault, kRoutine, "Heal the fault on {nodes}",
     "The fault was injected on purpose. `faultline heal` ends it now."},
    {ProblemCode::fault_open, ActionCode::wait, kRoutine, "Wait, or heal the fault",
     "The fault was injected on purpose, and ends at its deadline. `faultline heal` ends it now."},
    {ProblemCode::reserved, ActionCode::wait, kRoutine, "Wait until {nodes} {is|are} back",
     "Whoever holds the reservation must start {it|them} again."},
    {ProblemCode::starting, ActionCode::wait, kRoutine, "Wait until {nodes} {is|are} back",
     "{It is|They are} starting. {detail}"},
    {ProblemCode::recovering, ActionCode::wait, kRoutine, "Wait until {nodes} {has|have} recovered",
     "The fault has just ended."},
    {ProblemCode::store_needed, ActionCode::check_node, kEffect,
     "Find the missing store of {nodes}",
     "Compare its --store flags with its mounted disks. {detail}"},
    {ProblemCode::store_doubted, ActionCode::check_node, kEffect, "Check {nodes}",
     "A node that does not renew its liveness record may have a slow disk, a wrong clock or a "
     "broken network. Check those first. {detail} Compare the --store flags with the mounted "
     "disks. Only a restart brings a store back, and more ranges may be unavailable meanwhile."},
    {ProblemCode::accepts_no_clients, ActionCode::correct_setup, kRoutine,
     "Find out why the nodes were drained",
     "Faultline cannot log in: {detail}. If another node accepts clients, give Faultline its "
     "address. Only a restart ends a drain. Drained nodes still vote, so a range with three "
     "replicas can tolerate only one restart at a time, and none while another is down."},
    {ProblemCode::logins_refused, ActionCode::correct_setup, kFailure,
     "Find out why logins are refused",
     "The last response was from {detail}. If there are too many clients, close idle sessions or "
     "shrink the connection pools. You do not need to restart any node."},
    {ProblemCode::logins_hang, ActionCode::correct_setup, kRoutine,
     "Give Faultline the nodes' HTTP addresses with --cockroach.http",
     "Connections are accepted, but {detail}. A node's /health?ready=1 shows whether it is waiting "
     "for `cockroach init` or is not live."},
    {ProblemCode::ranges_do_not_serve, ActionCode::look_closer, kEffect,
     "Find the ranges that cannot serve requests",
     "{detail} The DB Console's Problem Ranges page lists them. Check the disks and the network of "
     "the nodes that hold them."},
});

constexpr auto kStepsForHealth = std::to_array<StepRow>({
    {ProblemCode::disk_full, ActionCode::free_space, kFailure, "Free or add disk space on {nodes}",
     "A node stops when its disk is full. Remove old logs and other files that do not belong to "
     "the store, or enlarge the disk."},
    {ProblemCode::clock_off, ActionCode::check_node, kFailure, "Correct the clock of {nodes}",
     "Check the time synchronization on every node, because one wrong clock also shows on the "
     "others. A node stops when its clock is too far off."},
    {ProblemCode::crash_loop, ActionCode::check_node, kFailure,
     "Find out why {nodes} {keeps|keep} crashing",
     "The log of the node or of its service names the cause, such as a lack of memory. Faultline "
     "considers a node stable after two minutes without a crash, or ten minutes after an upgrade."},
    {ProblemCode::crashed_after_upgrade, ActionCode::check_node, kFailure,
     "Find out why {nodes} crashed after the upgrade",
     "The log of the node or of its service names the cause. Do not upgrade another node "
     "meanwhile. Faultline considers a node stable after ten minutes without a crash, or once it "
     "is rolled back."},
    {ProblemCode::few_files, ActionCode::check_node, kFailure,
     "Raise the open file limit on {nodes}",
     "`prlimit` raises it without a restart, and LimitNOFILE sets it for the next start. Also look "
     "for clients that do not close their connections."},
    {ProblemCode::disk_slow, ActionCode::check_node, kFailure, "Check the disk of {nodes}",
     "Look for errors or throttling in `dmesg` and in your cloud provider's console. A node stops "
     "when a write takes 20 s."},
    {ProblemCode::overloaded, ActionCode::check_node, kFailure, "Reduce the write load on {nodes}",
     "Pause bulk jobs such as imports and index builds, or give the disk more throughput."},
    {ProblemCode::writes_stuck, ActionCode::check_node, kFailure,
     "Find the ranges that are stuck on {nodes}",
     "The DB Console's Problem Ranges page lists them."},
    {ProblemCode::links_unseen, ActionCode::mend_network, kEffect, "Check the network of {nodes}",
     "Requests for {its|their} status keep timing out, as they do in a partial partition or under "
     "overload. The DB Console's Network page shows which connections fail."},
    {ProblemCode::store_missing, ActionCode::wait, kEffect, "Keep {nodes} running for now",
     "{It is|They are} running with a store missing. Fixing that takes a restart, which is not "
     "safe yet: {detail}."},
});

constexpr auto kStepsForOpenWork = std::to_array<StepRow>({
    {ProblemCode::drained, ActionCode::wait, kRoutine, "Keep {nodes} running for now",
     "Only a restart ends a drain, and that is not safe yet: {detail}."},
    {ProblemCode::replaced, ActionCode::check_node, kFailure, "Look for the old store of {nodes}",
     "{detail} That also happens when a machine starts without its data disk. With its store, the "
     "node can still return."},
    {ProblemCode::no_free_node, ActionCode::add_node, kRoutine, "Add {detail}",
     "A range needs three voters on different nodes to survive the loss of one. Do not "
     "decommission any node until the new replicas exist."},
    {ProblemCode::no_room_to_leave, ActionCode::add_node, kRoutine, "Add {detail}",
     "Wait until all ranges are fully replicated, and then ask again."},
    {ProblemCode::decommissioning_stuck, ActionCode::add_node, kRoutine,
     "Add {detail}, or recommission {nodes}",
     "The decommissioning of {nodes} cannot finish, because no node that is up can take the "
     "replicas. To keep {it|them}, run `cockroach node recommission {ids}`, and start {it if it "
     "is|those that are} down."},
    {ProblemCode::decommissioning_done, ActionCode::wait, kRoutine,
     "Do not finish decommissioning {nodes} yet",
     "{It holds|They hold} no replicas any more, but the cluster may need {it|them} while other "
     "nodes are unhealthy."},
    {ProblemCode::lost_without_place, ActionCode::add_node, kRoutine,
     "If {nodes} {is|are} permanently lost, add {detail}",
     "No other node can take some of the replicas. Wait until they are re-replicated before you "
     "decommission {it|them}."},
    {ProblemCode::store_unclaimed, ActionCode::look_closer, kEffect,
     "Find the node that is running without one of its stores",
     "Compare each node's --store flags with its mounted disks."},
    {ProblemCode::copying_stalled, ActionCode::check_zones, kRoutine,
     "Check the zone configurations",
     "Ranges are waiting for re-replication, but it has made no progress recently. Compare SHOW "
     "ALL ZONE CONFIGURATIONS with the localities and the free space of the nodes, and add a node "
     "where one is needed."},
    {ProblemCode::catching_up, ActionCode::wait, kRoutine,
     "Wait until {nodes} {has|have} caught up",
     "Run `faultline can-i stop` before you stop another node."},
    {ProblemCode::decommissioning, ActionCode::wait, kRoutine,
     "Wait for the decommissioning of {nodes}",
     "{Its|Their} replicas are moving to other nodes. If that has stalled, `cockroach node "
     "recommission {ids}` cancels it."},
    {ProblemCode::lost_with_place, ActionCode::wait, kRoutine,
     "If {nodes} {is|are} permanently lost, wait for re-replication",
     "Other nodes take over the replicas once {it is|they are} declared dead."},
    {ProblemCode::copying, ActionCode::wait, kRoutine, "Wait until the new replicas are created",
     "Ranges get more replicas after a node has joined or num_replicas was raised."},
    {ProblemCode::few_replicas, ActionCode::check_zones, kRoutine, "Raise num_replicas",
     "A range needs three voters to survive the loss of one. SHOW ALL ZONE CONFIGURATIONS shows "
     "which zones ask for fewer."},
    {ProblemCode::writes_lost, ActionCode::look_closer, kEffect, "Find out why writes were lost",
     "Somebody may have changed or restored the table that Faultline uses for test writes. If not, "
     "keep the disks and logs of the nodes as they are, and check your own data."},
    {ProblemCode::not_read, ActionCode::wait, kRoutine, "Ask again in half a minute",
     "If that does not help, run `faultline doctor`."},
    {ProblemCode::degraded, ActionCode::look_closer, kRoutine,
     "Run `faultline doctor` before you stop any node", "{detail}"},
    {ProblemCode::versions_differ, ActionCode::wait, kRoutine, "Pause the upgrade of {nodes}",
     "{It runs|They run} an older version than other nodes, but it may not be safe to continue: "
     "{detail}."},
    {ProblemCode::upgrade_open, ActionCode::wait, kRoutine, "Do not finalize the upgrade yet",
     "All nodes run the new version, but finalizing cannot be undone, and {detail}."},
    {ProblemCode::localities_differ, ActionCode::correct_setup, kRoutine,
     "Correct the --locality of {nodes}",
     "All nodes need the same tiers in the same order, or replicas may not be spread over zones "
     "and regions: {detail}. The flag takes effect at the next start, and `faultline can-i stop` "
     "says when a node can stop."},
    {ProblemCode::reservation_unsafe, ActionCode::wait, kRoutine,
     "Do not stop {nodes}, despite the reservation",
     "{detail} Tell whoever holds the reservation, so that they cancel what they have ordered."},
});

constexpr auto kStepRows = [] {
  std::array<StepRow, kNames<ProblemCode>.size()> rows{};
  auto* next = std::ranges::copy(kStepsForAccess, rows.data()).out;
  next = std::ranges::copy(kStepsForQuorum, next).out;
  std::ranges::copy(kStepsForOpenWork, std::ranges::copy(kStepsForHealth, next).out);
  return rows;
}();
static_assert(std::ranges::equal(kStepRows, kNames<ProblemCode>, {},
                                 [](const StepRow& row) { return to_string(row.problem); }),
              "every ProblemCode needs its step here, in the same order");

constexpr bool is_risky(ActionCode code) {
  return code == ActionCode::restart_node || code == ActionCode::remove_node ||
         code == ActionCode::finish_upgrade;
}
static_assert(std::ranges::none_of(kStepRows, is_risky, &StepRow::action),
              "a risky step needs a Proof, so it belongs in kRiskyRows");

/// Holds a step that only a `Proof` selects. {proviso} stands for the proof's proviso.
struct RiskyRow {
  RiskyStep step;
  ActionCode action;
  std::string_view title;
  std::string_view text;
};

constexpr auto kRiskyRows = std::to_array<RiskyRow>({
    {RiskyStep::restart_with_stores, ActionCode::restart_node,
     "Restart {nodes} with all its stores{proviso}",
     "Compare its --store flags with its mounted disks first. If the disk is lost, leave the node "
     "running: the cluster re-replicates its data to nodes that have room. {detail}"},
    {RiskyStep::restart_drained, ActionCode::restart_node, "Restart {nodes} once it has drained",
     "Only a restart ends a drain. {detail}"},
    {RiskyStep::return_to_old_store, ActionCode::restart_node,
     "If that store exists, stop {detail} and start {nodes} on it",
     "Mount the disk while the process is stopped. Ranges may need {detail} by then, so ask "
     "`faultline can-i stop {detail}` first."},
    {RiskyStep::decommission_replaced, ActionCode::remove_node,
     "If that store is permanently lost, decommission {nodes}",
     "Faultline cannot tell whether the store is lost, and decommissioning cannot be undone. "
     "`cockroach node decommission {ids}` re-replicates its data to other nodes."},
    {RiskyStep::finish_decommissioning, ActionCode::remove_node, "Finish decommissioning {nodes}",
     "{It holds|They hold} no replicas any more. Run `cockroach node decommission {ids}`."},
    {RiskyStep::continue_upgrade, ActionCode::finish_upgrade, "Finish the upgrade on {nodes}",
     "{It runs|They run} an older version than other nodes. If you are not rolling back, restart "
     "one node at a time, beginning with {detail}. Ask `faultline can-i stop` before each "
     "restart."},
    {RiskyStep::finalize_upgrade, ActionCode::finish_upgrade,
     "If the new version has passed your tests, finalize the upgrade",
     "All nodes run the new version. {detail} finalizes it, which cannot be undone."},
});
static_assert(std::ranges::equal(kRiskyRows, kNames<RiskyStep>, {},
                                 [](const RiskyRow& row) { return to_string(row.step); }),
              "every RiskyStep needs its words here, in the same order");

const StepRow& step_row(ProblemCode code) { return kStepRows.at(static_cast<std::size_t>(code)); }

std::string value_of_mark(std::string_view mark, const Problem& problem) {
  const auto& nodes = problem.nodes;
  if (mark == "detail") return problem.detail;
  if (mark == "proviso") return problem.proof->proviso();
  if (mark == "nodes") return nodes.empty() ? "the nodes" : named_nodes(nodes, {}).name;
  if (mark == "ids") {
    std::string ids;
    for (const auto id : nodes) add_item(ids, " ", std::to_string(id.value));
    return ids;
  }
  const auto bar = mark.find('|');
  return std::string{nodes.size() == 1 ? mark.substr(0, bar) : mark.substr(bar + 1)};
}

std::string with_marks_filled(std::string_view words, const Problem& problem) {
  std::string text;
  for (auto open = words.find('{'); open != std::string_view::npos; open = words.find('{')) {
    const auto close = words.find('}');
    text += words.substr(0, open);
    text += value_of_mark(words.substr(open + 1, close - open - 1), problem);
    words.remove_prefix(close + 1);
  }
  return std::string{trimmed(text += words)};
}

/// Returns the place of a problem in the list, before its code decides.
int rank_of(const Problem& problem) {
  const auto& row = step_row(problem.code);
  if (problem.may_be_fault) return 4;
  if (problem.is_last_known) return 0;
  if (problem.proof) return 2;
  if (row.action == ActionCode::wait) return 3;
  return row.origin == Origin::failure ? 1 : 2;
}

}  // namespace

ActionStep step_for(const Problem& problem) {
  const auto words = [&](const auto& row) {
    return Remark{with_marks_filled(row.title, problem), with_marks_filled(row.text, problem)};
  };
  if (const auto& proof = problem.proof) {
    const auto& row = kRiskyRows.at(static_cast<std::size_t>(proof->step()));
    return {row.action, words(row), proof->nodes()};
  }
  const auto& row = step_row(problem.code);
  ActionStep step{row.action, words(row), problem.nodes};
  if (problem.is_last_known)
    step.step.text =
        "This was seen before the node went down, so do this step first. " + step.step.text;
  if (problem.may_be_fault) step.step.text += " The injected fault may be the cause.";
  return step;
}

std::vector<Problem> in_order(std::vector<Problem> problems) {
  std::ranges::stable_sort(problems, {}, [](const Problem& problem) {
    // Nothing ends a reservation by itself, so its node is started together with the others.
    if (problem.code == ProblemCode::reserved_but_needed) return std::pair{1, ProblemCode::stopped};
    return std::pair{rank_of(problem), problem.code};
  });
  return problems;
}

std::string step_text(const Problem& problem) { return running_text(step_for(problem).step); }

std::string running_text(const Remark& step) {
  auto text = step.title + ". " + step.text;
  return text.erase(text.find_last_not_of(". ") + 1);
}

bool is_failure(const Problem& problem) {
  return step_row(problem.code).origin != Origin::routine && !problem.may_be_fault;
}

}  // namespace faultline::judge
