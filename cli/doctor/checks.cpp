#include "cli/doctor/checks.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include <nlohmann/json.hpp>

#include "cli/view/status_text.hpp"
#include "cli/view/words.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/cluster/localities.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_names.hpp"
#include "exporter/sources/placement.hpp"
#include "exporter/sql/access.hpp"
#include "exporter/sql/dialect.hpp"
#include "judge/advice/steps.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;

Tone tone_of(Finding finding) {
  switch (finding) {
    case Finding::ok: return Tone::good;
    case Finding::warning: return Tone::warning;
    case Finding::problem: return Tone::bad;
  }
  return Tone::plain;
}

Check check_cluster(const ClusterSnapshot& state) {
  if (state.cluster.simulated) {
    return {Finding::ok, "this is a simulated cluster, not a CockroachDB server", ""};
  }
  const auto version = state.cluster.version.value_or("");
  if (version.empty()) return {Finding::warning, "the cluster's version was not read", ""};
  return {Finding::ok, "the cluster runs " + version, ""};
}

/// Returns the first step of `faultline status` that names the node, if any does.
std::optional<ActionStep> step_naming(NodeId node, const ClusterSnapshot& state) {
  const auto& action = state.judgement.action;
  if (!action || !action->steps) return std::nullopt;
  for (const auto& step : *action->steps) {
    if (std::ranges::count(step.nodes, node) > 0) return step;
  }
  return std::nullopt;
}

/// The status is the judge's. Whether the exporter reaches the node is another question.
Check check_node(const ClusterSnapshot& state, const NodeView& node, const SetupAdvice& advice) {
  const auto name = node_name(node.id);
  const auto status = node.status.code;
  if (awaits_removal(node))
    return {Finding::warning, why_no_members({node}), how_to_remove({node})};
  const auto& address = node.address;
  const std::string process{to_string(node.process.state)};
  const std::string word{to_string(status)};
  const bool is_reached = node.process.state == ProcessState::reachable;
  const auto& reason = is_reached ? node.liveness.reason : node.process.reason;
  const auto detail = reason.empty() ? "" : " (" + reason + ")";
  const auto reached = name + " can be reached at " + address;
  if (status == NodeCode::live && is_reached) {
    return {Finding::ok, reached + ", " + node.version, ""};
  }
  if (status == NodeCode::live) {
    return {
        Finding::warning,
        name + " is live in the cluster, but cannot be reached at " + address + detail,
        "its metrics are missing until that address can be reached, or the exporter has another "
        "in --cockroach.sql; " +
            std::string{advice.way_to_nodes}};
  }
  const auto seen = is_reached ? reached + ", but its status is " + word + detail
                               : name + " is " + process + " at " + address + detail +
                                     ", and its status is " + word;
  for (const auto& fault : state.faults) {
    if (!node.status.ours || fault.node_id != node.id || fault.ended_at) {
      continue;
    }
    return {Finding::warning,
            seen + ", as a fault is active: " + std::string{to_string(fault.kind)},
            "wait until it ends, or run `faultline heal`"};
  }
  if (status == NodeCode::unknown && !is_reached) {
    return {Finding::problem, seen,
            "check the network first; if the connection to the cluster is slow, give a longer "
            "--timeout"};
  }
  const bool has_failed =
      node.status.gone &&
      (status == NodeCode::down || status == NodeCode::dead || status == NodeCode::paused ||
       status == NodeCode::silent || status == NodeCode::cut_off || status == NodeCode::suspect);
  const auto finding = has_failed ? Finding::problem : Finding::warning;
  if (const auto step = step_naming(node.id, state))
    return {finding, seen, judge::running_text(step->step)};
  return {finding, seen,
          has_failed ? "follow the steps of `faultline status`"
                     : "wait a few seconds; if it persists, read the log of " + name};
}

std::vector<Check> check_versions(const ClusterSnapshot& state) {
  std::set<std::string> versions;
  for (const auto& node : state.nodes) {
    if (!node.version.empty() && is_member(node)) versions.insert(node.version);
  }
  if (versions.size() < 2) return {};
  return {{Finding::warning,
           "the nodes run different versions: " + listed({versions.begin(), versions.end()}),
           "`faultline status` says what continuing the upgrade means"}};
}

/// Repeats the steps of `faultline status` that correct the setup. Those name differing localities
/// only while all else is well, so they are compared here too.
std::vector<Check> check_setup(const ClusterSnapshot& state) {
  std::vector<ActionStep> steps;
  if (const auto& action = state.judgement.action; action && action->steps) steps = *action->steps;
  if (const auto tiers = problem_of_localities(state.nodes)) {
    auto step = judge::step_for(*tiers);
    if (steps.empty() || steps.back().step.title != step.step.title) steps.push_back(step);
  }
  std::vector<Check> checks;
  for (const auto& step : steps) {
    if (step.code == ActionCode::correct_setup)
      checks.push_back({Finding::problem, judge::running_text(step.step), ""});
  }
  return checks;
}

/// What does not work without the source.
std::string lost_without(const std::string& source) {
  if (source == "process") return "whether processes respond";
  if (source == "metrics") return "ranges and leases by node, and the load of clients";
  if (source == "gossip") return "which nodes are live";
  if (source == "placement") return "`can-i stop`, the plans of faults, and ranges without quorum";
  if (source == "zones") return "where replicas may go, and whether they are where they should be";
  if (source == "kv_status") return "stores, and nodes that have left";
  if (source == "cluster_log") return "the cluster's own events";
  if (source == "containers") return "containers and faults";
  if (source == "alerts") return "whether an outage makes your alerts fire";
  if (source == "probe") return "what clients experience, and whether writes are lost";
  return "what it reads";
}

Check check_source(const SourceHealth& source) {
  const auto name = "source " + source.name;
  if (const auto& off = source.off; !off.empty()) {
    return {Finding::warning, name + " is not read: " + off,
            "without it, this is not known: " + lost_without(source.name)};
  }
  if (source.ok) return {Finding::ok, name + " is read", ""};
  if (!source.took_ms) {
    return {Finding::warning, name + " is still being read for the first time", "ask again later"};
  }
  return {source.stale ? Finding::problem : Finding::warning, name + " fails: " + source.error,
          "without it, this is not known: " + lost_without(source.name)};
}

/// Says how much the table checks measure, in place of a line about their source.
Check check_tables(const TableChecks& tables) {
  if (!tables.disagreement.empty()) {
    return {Finding::problem, "measurement and computation disagree: " + tables.disagreement,
            "do not stop any node, and save `faultline doctor --url URL --capture FILE` for a bug "
            "report"};
  }
  if (tables.problem.empty()) return {Finding::ok, lower(tables.sentence), ""};
  return {Finding::warning, lower(tables.sentence) + ": " + tables.problem,
          "without table checks, availability is only computed from replica placement"};
}

/// One line for each reason, with the kinds of fault that it keeps from running.
std::vector<Check> check_fault_kinds(const api::Capabilities& capabilities) {
  // A runtime that does not answer has its own line, and nothing is known of its kinds.
  if (!capabilities.runtime_ok) return {};
  std::map<std::string, std::vector<std::string>> kinds_by_reason;
  const auto& all = capabilities.faults;
  std::size_t possible = all.size();
  for (const auto& fault : all) {
    if (fault.support != api::Support::unsupported) continue;
    possible -= 1;
    kinds_by_reason[fault.reason].push_back(fault.kind.spelling);
  }
  std::vector<Check> checks;
  if (possible > 0) {
    checks.push_back({Finding::ok,
                      std::to_string(possible) + " of " + std::to_string(all.size()) +
                          " kinds of fault can be injected",
                      ""});
  }
  for (const auto& [reason, kinds] : kinds_by_reason) {
    checks.push_back({Finding::warning, listed(kinds) + " cannot be injected: " + reason, ""});
  }
  return checks;
}

constexpr std::string_view kSystem = "SYSTEM ";
constexpr std::string_view kTo = " TO ";

const sql::Privilege* privilege_of(const MissingGrant& grant) {
  const auto found = std::find_if(
      sql::kPrivileges.begin(), sql::kPrivileges.end(),
      [&](const auto& each) { return grant.privilege == std::string{kSystem}.append(each.name); });
  return found == sql::kPrivileges.end() ? nullptr : &*found;
}

/// Checks that the probe is on. Without chaosd the exporter only watches, and needs no probe.
Check check_probe(const ClusterSnapshot& state, bool has_chaosd, const SetupAdvice& advice) {
  if (state.ledger) return {Finding::ok, "the probe is on", ""};
  for (const auto& source : state.sources) {
    if (source.name != "probe") continue;
    return {Finding::warning, "the probe is on, and has not begun to write",
            "it needs a node that responds, a login and its grants"};
  }
  return {has_chaosd ? Finding::warning : Finding::ok,
          "the probe is off: lost writes are not counted, and scenarios that ask for them are "
          "refused",
          advice.probe};
}

Check check_exporter_follows(const ClusterSnapshot& state, const SetupAdvice& advice) {
  for (const auto& source : state.sources) {
    if (source.name != "containers") continue;
    if (source.ok) return {Finding::ok, "the exporter follows chaosd", ""};
    return {Finding::warning, "chaosd responds here, but not to the exporter",
            "check the exporter's --chaosd.address and --chaosd.token-file"};
  }
  return {Finding::warning, "the exporter does not follow chaosd: faults get no report",
          advice.reports};
}

std::vector<Check> check_targets_are_nodes(const ClusterSnapshot& state,
                                           const std::vector<api::Target>& targets,
                                           const SetupAdvice& advice) {
  std::set<NodeId> matched;
  for (const auto& target : targets) {
    if (const auto id = target.node_id) matched.insert(*id);
  }
  if (targets.empty()) return {};  // check_targets reports that case.
  if (matched.empty()) {
    return {{Finding::warning,
             "chaosd does not know the node id of any target, so no plan can be evaluated",
             "start chaosd with --exporter.address; if it has that, check that the targets' names "
             "are the hosts that the nodes advertise"}};
  }
  std::vector<NodeId> without;
  for (const auto& node : state.nodes) {
    if (!matched.contains(node.id) && is_member(node)) {
      without.push_back(node.id);
    }
  }
  if (without.empty()) return {{Finding::ok, "chaosd has a target for every node", ""}};
  return {{Finding::warning, node_names(without) + " cannot be broken: chaosd has no such target",
           advice.targets}};
}

constexpr auto kRangesOfLargeScan = sources::PlacementSource::kManyRanges;

/// Returns the number of ranges, or 0 if unknown. Without descriptors, it assumes three replicas.
std::int64_t estimate_ranges(const ClusterSnapshot& state) {
  const auto& nodes = state.nodes;
  std::int64_t replicas = 0;
  for (const auto& node : nodes) replicas += node.ranges.value_or(0);
  const auto each = std::clamp<std::int64_t>(std::ssize(nodes), 1, 3);
  return state.ranges_total.value_or(replicas / each);
}

/// Returns why a store seems to be missing, or "". No status table lists a lost store. But nodes
/// usually have equally many stores, and store ids have no gaps until a node leaves.
std::string sign_of_missing_store(const ClusterSnapshot& state) {
  std::map<std::size_t, std::vector<NodeId>> by_count;
  std::set<std::int64_t> ids;
  bool all_told = true;
  for (const auto& node : state.nodes) {
    const auto stores = node.stores.value_or(std::vector<StoreView>{});
    all_told = all_told && !stores.empty();
    if (stores.empty()) continue;
    by_count[stores.size()].push_back(node.id);
    for (const auto& store : stores) ids.insert(store.id.value);
  }
  std::int64_t gap = 1;
  while (ids.contains(gap)) ++gap;
  std::vector<std::string> signs;
  if (by_count.size() > 1) {
    signs.push_back("other nodes have more stores than " + node_names(by_count.begin()->second));
  }
  if (all_told && gap <= std::ssize(ids))
    signs.push_back("no node has store " + std::to_string(gap));
  return listed(signs);
}

}  // namespace

std::vector<Check> check_exporter(const Result<ClusterSnapshot>& state, const SetupAdvice& advice) {
  if (!state) {
    return {{Finding::problem, state.error().message, ""}};
  }
  std::vector<Check> checks{check_cluster(*state)};
  if (const auto lost = state->ledger ? state->ledger->lost : 0; lost > 0) {
    checks.push_back({Finding::problem, lost_writes_text(lost),
                      "find out whether a store was replaced, or the probe's rows were deleted"});
  }
  for (const auto& node : state->nodes) {
    if (is_member(node) || awaits_removal(node)) checks.push_back(check_node(*state, node, advice));
  }
  for (auto& check : check_setup(*state)) checks.push_back(std::move(check));
  for (auto& check : check_versions(*state)) checks.push_back(std::move(check));
  for (const auto& source : state->sources) {
    if (!source.grant && source.name != "tables") checks.push_back(check_source(source));
  }
  if (state->table_checks) checks.push_back(check_tables(*state->table_checks));
  return checks;
}

std::vector<Check> check_chaosd(const Result<api::Capabilities>& capabilities,
                                const SetupAdvice& advice) {
  if (!capabilities) {
    return {{Finding::warning, capabilities.error().message,
             "without chaosd the cluster can be watched, and no fault can be injected; " +
                 std::string{advice.chaosd}}};
  }
  const auto& able = *capabilities;
  std::vector<Check> checks{{Finding::ok, "chaosd responds", ""}};
  const auto runtime = "its runtime " + able.runtime.spelling;
  const auto& detail = able.runtime_detail;
  const bool has_machines = able.runtime == RuntimeKind::systemd;
  if (able.runtime_ok) {
    checks.push_back({Finding::ok, runtime + " responds: " + detail, ""});
  } else {
    // The error of a machine has its own remedy.
    checks.push_back(
        {Finding::problem, runtime + " does not respond: " + detail,
         has_machines ? ""
                      : "start it, or check chaosd's --docker.host or --kubernetes.config, and its "
                        "permission to use it"});
  }
  for (const auto& host : able.hosts) {
    if (host.ok) continue;
    checks.push_back({Finding::warning,
                      has_machines
                          ? host.detail
                          : "Docker host " + host.name + " does not respond: " + host.detail,
                      "its targets cannot be broken or reverted until it does"});
  }
  for (auto& check : check_fault_kinds(able)) checks.push_back(std::move(check));
  if (able.guard == api::GuardMode::enforce && able.has_exporter == false) {
    checks.push_back({Finding::warning, "the guard cannot tell whether a fault costs quorum",
                      "start chaosd with --exporter.address"});
  } else if (able.guard == api::GuardMode::enforce) {
    checks.push_back({Finding::ok, "the guard asks before quorum is lost", ""});
  } else {
    checks.push_back({Finding::warning,
                      "the guard is " + able.guard.spelling + ": faults may cause a loss of quorum",
                      "start chaosd with --exporter.address and --guard=enforce"});
  }
  if (const auto& mode = able.mode; mode != "normal") {
    checks.push_back({Finding::warning, "chaosd is in mode " + mode,
                      "no fault can be injected until it is started without --" + mode});
  }
  if (!able.disk_problem.empty()) {
    checks.push_back({Finding::problem,
                      "chaosd refuses faults that it cannot record, and " + able.disk_problem,
                      "make room in its state folder, or mend that disk"});
  }
  if (able.lever_engaged) {
    checks.push_back({Finding::warning, "the emergency stop is engaged: no fault is injected",
                      "release it with PUT /api/chaos/v1/lever"});
  }
  return checks;
}

std::vector<Check> check_targets(const Result<api::TargetList>& targets,
                                 const SetupAdvice& advice) {
  if (!targets) return {};
  const auto& all = targets->targets;
  if (all.empty()) {
    return {{Finding::warning, "chaosd has no targets: no fault can be injected", advice.targets}};
  }
  std::vector<Check> checks;
  for (const auto& target : all) {
    if (target.state != ContainerState::unknown) continue;
    checks.push_back({Finding::warning,
                      "chaosd does not know whether " + target.name + " runs: " + target.reason,
                      "it cannot be broken until that is known"});
  }
  return checks;
}

std::vector<Check> check_faults(const std::vector<api::Fault>& faults) {
  std::vector<Check> checks;
  for (const auto& fault : faults) {
    const auto name = fault.kind.spelling + " of " + target_name(fault.node_id, fault.target);
    if (fault.state == FaultState::revert_failed) {
      checks.push_back({Finding::problem, name + " could not be reverted: " + fault.reason,
                        "chaosd keeps trying"});
    } else if (fault.overdue) {
      // As is any pod that takes some seconds to start. chaosd decides when that has failed.
      checks.push_back({Finding::warning,
                        name + " is past its deadline, and still " + fault.state.spelling,
                        "wait a few seconds; if it persists, read chaosd's log"});
    }
  }
  return checks;
}

std::string checks_text(const std::vector<Check>& checks, Paint paint) {
  constexpr std::size_t kColumn = 9;
  std::string text;
  for (const auto& check : checks) {
    const std::string word{to_string(check.finding)};
    const auto said = printable(check.sentence + (check.advice.empty() ? "" : "; " + check.advice));
    // In a pipe a finding stays one line, so that `grep problem` shows all of it.
    text += paint(tone_of(check.finding), word) + std::string(kColumn - word.size(), ' ') +
            (paint.is_terminal ? wrapped(said, kColumn, Tone::plain, paint) : said) + '\n';
  }
  return text;
}

json checks_json(const std::vector<Check>& checks) {
  json list = json::array();
  for (const auto& check : checks) {
    list.push_back({{"result", to_string(check.finding)},
                    {"sentence", printable(check.sentence)},
                    {"advice", printable(check.advice)}});
  }
  return {{"checks", std::move(list)}};
}

SetupAdvice setup_advice_for(const Result<ClusterSnapshot>& state,
                             const Result<api::Capabilities>& capabilities) {
  const auto has_namespace = [](const NodeView& node) { return !pod_name_of(node).space.empty(); };
  const bool has_pods = capabilities ? capabilities->runtime == RuntimeKind::kubernetes
                                     : state && std::ranges::any_of(state->nodes, has_namespace);
  return has_pods ? kInKubernetes : kOnMachines;
}

std::vector<Check> check_grants(const ClusterSnapshot& state,
                                const std::vector<std::string>& refusals) {
  std::map<std::string, MissingGrant> missing;  // One for each privilege.
  const auto add = [&](const std::optional<MissingGrant>& grant) {
    if (grant) missing.emplace(grant->privilege, *grant);
  };
  for (const auto& error : refusals) add(sql::grant_asked_in(error));
  for (const auto& source : state.sources) add(source.grant);
  if (missing.empty()) return {};
  std::vector<Check> checks;
  std::string system;
  std::string others;
  const auto user = missing.begin()->second.user;
  for (const auto& [name, each] : missing) {
    const auto* privilege = privilege_of(each);
    const auto lost =
        privilege == nullptr ? "" : "; not known without it: " + std::string{privilege->needed_for};
    checks.push_back({Finding::problem, each.refused + lost, ""});
    if (name.starts_with(kSystem)) {
      add_item(system, ", ", name.substr(kSystem.size()));
    } else {
      others.append(" GRANT ").append(name).append(kTo).append(user).append(";");
    }
  }
  if (!system.empty()) {
    others = " GRANT " + std::string{kSystem} + system + std::string{kTo} + user + ";" + others;
  }
  checks.push_back({Finding::problem, "privileges are missing", "as an admin, run" + others});
  return checks;
}

std::vector<Check> check_wiring(const ClusterSnapshot& state,
                                const Result<api::TargetList>& targets, const SetupAdvice& advice) {
  std::vector<Check> checks;
  if (targets) {
    checks = check_targets_are_nodes(state, targets->targets, advice);
    checks.push_back(check_exporter_follows(state, advice));
  }
  checks.push_back(check_probe(state, targets.has_value(), advice));
  return checks;
}

std::vector<Check> check_stores(const ClusterSnapshot& state) {
  std::vector<Check> checks;
  for (const auto& store : state.cluster.missing_stores) {
    const auto id = store.node;
    const auto node = id ? node_name(*id) : "its node";
    checks.push_back({Finding::problem,
                      "store " + std::to_string(store.id.value) + (id ? " of " + node : "") +
                          " is missing, and ranges have replicas on it",
                      "restart " + node +
                          " with all its --store flags, or do not stop any node until those "
                          "replicas are replaced"});
  }
  // The computed verdict is valid only if every replica is on a known store, so none is missing.
  if (!checks.empty() || state.verdict.computed.valid) return checks;
  const auto sign = sign_of_missing_store(state);
  if (sign.empty()) return {};
  return {{Finding::warning, "a store may be missing: " + sign,
           "check the --store flags of the nodes, unless that is intended"}};
}

std::vector<Check> check_scan_cost(const ClusterSnapshot& state) {
  constexpr std::int64_t kRangesPerMegabyte = 1'000;
  const auto ranges = estimate_ranges(state);
  if (ranges == 0) return {};
  const auto cost = "a scan of the descriptors of about " + counted(ranges, "range") +
                    " takes one node an estimated " +
                    std::to_string((ranges - 1) / kRangesPerMegabyte + 1) +
                    " MB of memory, outside --max-sql-memory";
  if (ranges < kRangesOfLargeScan) return {{Finding::ok, cost, ""}};
  return {
      {Finding::warning, cost + ", and CockroachDB does not recommend it for production",
       "the exporter scans every 10 minutes and for questions, and so does each question with "
       "--url; --no-collector.placement turns the exporter's scans off, and with them `can-i`"}};
}

bool are_tables_named(const Ranges& ranges) {
  return std::ranges::none_of(ranges.tables, [](const TableRanges& table) {
    const auto& name = table.name;
    return name.starts_with("table ") && name.find_first_not_of("0123456789", 6) == name.npos;
  });
}

Check missing_table_names() {
  return {Finding::warning,
          "some table names cannot be read, so answers show ids and `survival --database` may not "
          "be able to tell",
          "unless those tables were dropped, grant the user CONNECT on each database, or "
          "VIEWSYSTEMTABLE"};
}

}  // namespace faultline::cli
