#include "chaosd/planning/rehearsal.hpp"

#include <variant>

#include "chaosd/runtime/engine_disk.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

/// Refuses to end a process whose data would be lost, and adds what else that may cost.
Status weigh_ending(const TargetInfo& target, std::vector<api::PlannedRisk>& risks) {
  const auto lost = [](const std::string& why, const std::string& remedy) {
    return Error{ErrorCode::conflict, why + ", so its data would be lost when its process exits, " +
                                          "and the fault could not be reverted; " + remedy};
  };
  if (target.removed_when_down) return lost("it was made with --rm", "create it without --rm");
  for (const auto& store : target.stores ? *target.stores : std::vector<Store>{}) {
    if (store.survives_stop) continue;
    const char* const where = target.pod ? " is on no volume" : " is in memory (tmpfs)";
    return lost(store.path.empty() ? "it has a store in memory (type=mem)"
                                   : "its store " + store.path + where,
                "give the store a disk");
  }
  if (!target.stores) {
    risks.push_back({api::Risk::unknown_impact,
                     {},
                     "cannot tell whether the stores of " + target.name +
                         " survive when it stops: " + target.stores.error().message});
  }
  if (!target.in_namespaces.empty()) {
    risks.push_back({api::Risk::other_containers,
                     {},
                     "if " + target.name + " stops, its network or processes are lost for " +
                         listed(target.in_namespaces) + ", which you must then restart"});
  }
  return kDone;
}

/// Adds what a fault of the disk does to its other users. A full or stalled disk needs consent for
/// that. A slow disk limits only the node, so the others wait only if they sync the whole disk.
Status weigh_disk(const TargetInfo& target, const FaultRow& row, Rehearsal& found) {
  const auto disk = target.stores ? target.stores->front().disk : StoreDisk::not_touched;
  const bool stalls = row.effect == NodeEffect::stalls;
  if (stalls && disk == StoreDisk::of_system) return stall_could_block_undo("the machine's system");
  const std::string its_disk = "the disk of " + target.name;
  const auto waits = "`sync` and a shutdown of the machine would wait for " + its_disk;
  if (!stalls && row.share == Share::io) {
    if (disk != StoreDisk::not_touched) found.caveats.push_back(waits);
    return kDone;
  }
  const std::string harm = stalls ? ", which may have to wait too" : ", which would be as full";
  if (!target.on_disk.empty()) {
    found.risks.push_back(
        {api::Risk::other_containers,
         {},
         its_disk + " may also contain volumes of " + listed(target.on_disk) + harm});
  }
  if (disk == StoreDisk::not_touched) return kDone;
  if (disk != StoreDisk::own) {
    found.risks.push_back(
        {api::Risk::machine, {}, its_disk + " also contains other folders of its machine" + harm});
  }
  if (stalls) found.risks.push_back({api::Risk::machine, {}, waits + " until the fault ends"});
  return kDone;
}

/// Adds what only the order for the helper shows, such as whether the Engine is on a limited disk.
void weigh_held(const HoldWhat& held, const std::string& target_name, Rehearsal& found) {
  if (const auto* const manifests = std::get_if<Manifests>(&held)) found.manifests = *manifests;
  const auto* const throttle = std::get_if<DiskThrottle>(&held);
  const std::string harm = throttle != nullptr ? harm_to_engine(*throttle) : "";
  if (!harm.empty()) found.risks.push_back({api::Risk::machine, {}, target_name + " " + harm});
}

/// Refuses a network that others use too. For a pod, the fault checks its peers as well.
Status check_own_network(const TargetInfo& target) {
  std::string others = listed(target.in_network);
  if (!target.network_of.empty())
    others = target.network_of == "host" ? "its host" : "another container";
  if (others.empty() || target.pod) return kDone;
  return Error{ErrorCode::unsupported,
               "it shares the network of " + others +
                   ", which would be affected as well; give it a network of its own"};
}

/// Returns which clients a fault in the target's network does not reach, or not as it says.
std::vector<std::string> network_caveats(const TargetInfo& target, FaultKind kind,
                                         const FaultParams& params) {
  std::vector<std::string> all;
  if (params.path == NetPath::sql)
    all.emplace_back("connections that are already open are not delayed");
  if (kind == FaultKind::client_ambiguous && !target.simulated.has_value())
    all.emplace_back(
        "commits of clients that use TLS are not hit; `faultline proxy` reaches those");
  if (params.number("jitter_ms") > params.number("latency_ms"))
    all.emplace_back("jitter_ms is above latency_ms, so the average delay is too");
  if (target.published == Publishing::none || !params.peers.empty()) return all;
  const std::string clients = "clients that come through a published port ";
  if (!spares_node(kind) && params.path != NetPath::sql) {
    all.push_back(clients + "from this machine are not affected");
  } else if (target.published == Publishing::from_inside) {
    all.push_back(
        clients +
        "are not affected, because rootless Podman connects them from inside the container");
  } else if (kind == FaultKind::client_silence) {
    all.push_back(clients +
                  "on localhost talk to the Engine's proxy, which keeps acknowledging their "
                  "packets, so their TCP timeouts do not fire");
  }
  return all;
}

Result<Rehearsal> rehearse_on(Runtime& runtime, FaultKind kind, const FaultOrder& order,
                              const std::string& target_name, Deadline deadline) {
  const FaultRow& row = row_of(kind);
  const bool in_network = row.family == FaultFamily::network || row.family == FaultFamily::clients;
  if (row.may_end_process || row.family == FaultFamily::process) {
    if (const auto free = runtime.check_unsupervised(order.target_id); !free) return free.error();
  }
  Rehearsal found;
  if (row.may_end_process || in_network) {
    const auto target = runtime.examine(order.target_id, deadline);
    if (!target) return target.error();
    auto possible = in_network ? check_own_network(*target) : weigh_ending(*target, found.risks);
    if (possible && row.family == FaultFamily::disk) possible = weigh_disk(*target, row, found);
    if (!possible) return possible.error();
    if (in_network) found.caveats = network_caveats(*target, kind, order.params);
  }
  found.caveats.append_range(runtime.fault(kind).caveats(order.params));
  const auto held = runtime.fault(kind).rehearse(runtime, order, deadline);
  if (!held) return held.error();
  if (const auto& what = *held) weigh_held(*what, target_name, found);
  return found;
}

}  // namespace

Result<Rehearsal> rehearse(FaultKind kind, const FaultOrder& order, const std::string& target_name,
                           Deadline deadline) {
  const auto runtime = order.hosts->of(order.target_id, deadline);
  auto found =
      runtime ? rehearse_on(**runtime, kind, order, target_name, deadline) : runtime.error();
  if (found) return found;
  Error error = found.error();
  const bool lasts = error.code == ErrorCode::unsupported || error.code == ErrorCode::conflict;
  if (lasts && error.field.empty()) error.field = "/kind";
  error.message.insert(0, target_name + " cannot have " + std::string{to_string(kind)} + ": ");
  return error;
}

}  // namespace faultline::chaos
