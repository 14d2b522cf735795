#include "cli/faults/node_ids.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "cli/client/node_choice.hpp"
#include "cli/view/words.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/poll/wakeup.hpp"
#include "common/wire/json_lenient.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;

constexpr std::chrono::seconds kNodeIdsPatience{20};
constexpr milliseconds kBetweenLooksForIds{200};

std::vector<std::string> running_without_id(const std::vector<NamedNode>& targets) {
  std::vector<std::string> names;
  for (const auto& one : targets) {
    if (one.up && !one.id) names.push_back(one.container);
  }
  return names;
}

/// Returns every name and node id by which the fault refers to a target.
std::vector<std::string> names_in_fault(const TargetChoice& fault) {
  const auto select = fault.select.value_or(TargetSelector{});
  auto names = select.names;
  for (const NodeId id : select.node_ids) names.push_back(std::to_string(id.value));
  if (fault.target) names.push_back(*fault.target);
  if (fault.node_id) names.push_back(std::to_string(fault.node_id->value));
  for (const auto& peer : fault.peers) {
    const json value = json::parse(peer.json_text);
    names.push_back(value.is_string() ? value.get<std::string>() : peer.json_text);
  }
  return names;
}

std::vector<TargetChoice> faults_in_order(const json& order) {
  auto [faults, steps] = wire::read_leniently<TargetChoices>(order, wire::Texts::verbatim);
  for (const auto& step : steps) {
    faults.insert(faults.end(), step.faults.begin(), step.faults.end());
  }
  return faults;
}

}  // namespace

MissingIds missing_ids(const json& order, const std::vector<api::Target>& targets) {
  const auto named = named_targets(targets);
  if (running_without_id(named).empty()) return MissingIds::harmless;
  const bool knows_none = std::ranges::none_of(named, [](const auto& one) { return !!one.id; });
  auto worst = MissingIds::harmless;
  for (const auto& fault : faults_in_order(order)) {
    const auto& select = fault.select;
    const bool is_for_each = !select && names_in_fault(fault).empty();
    if (is_for_each || (select && (select->locality || !select->role.empty()))) {
      if (knows_none) return MissingIds::needed;
      worst = MissingIds::may_matter;
    }
    for (const auto& name : names_in_fault(fault)) {
      const auto found = find_named(named, name);
      if (!found && node_id_in(name)) return MissingIds::needed;
      if (found && !named[*found].id) worst = MissingIds::may_matter;
    }
  }
  return worst;
}

Status await_node_ids(Session& session, const json& order, const Interrupt* interrupt) {
  const auto deadline = std::chrono::steady_clock::now() + kNodeIdsPatience;
  poll::Wakeup never;
  for (bool is_said = false; interrupt == nullptr || !interrupt->seen();) {
    const auto answer = session.chaosd().targets();
    if (!answer) return answer.error();
    const auto& targets = answer->targets;
    const auto missing = missing_ids(order, targets);
    if (missing == MissingIds::harmless) return kDone;
    const auto capabilities = session.chaosd().capabilities();
    if (!capabilities) return capabilities.error();
    const auto unknown =
        "chaosd does not know the node id of " + listed(running_without_id(named_targets(targets)));
    if (capabilities->has_exporter == false || std::chrono::steady_clock::now() > deadline) {
      if (missing != MissingIds::needed) return kDone;
      return Error{ErrorCode::unavailable,
                   "cannot tell which target is meant: " + unknown +
                       "; give the target's name, or see `faultline doctor`"};
    }
    // This goes to stderr, because `plan --export` prints manifests to stdout.
    if (!std::exchange(is_said, true)) {
      std::fprintf(stderr, "Waiting: %s yet\n", printable(unknown).c_str());
    }
    never.wait({}, std::chrono::steady_clock::now() + kBetweenLooksForIds);
  }
  return Error{ErrorCode::unavailable, "interrupted; nothing was broken"};
}

}  // namespace faultline::cli
