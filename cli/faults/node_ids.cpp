#include "cli/faults/node_ids.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "cli/client/node_choice.hpp"
#include "cli/view/json_at.hpp"
#include "cli/view/words.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/poll/wakeup.hpp"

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

/// Every name and id by which the fault means a target.
std::vector<std::string> names_in_fault(const json& fault) {
  std::vector<std::string> names;
  const auto take = [&](const json& one) {
    if (one.is_string()) names.push_back(one.get<std::string>());
    if (one.is_number_integer()) names.push_back(one.dump());
  };
  take(at(fault, "target"));
  take(at(fault, "node_id"));
  for (const char* list : {"peers", "select/names", "select/node_ids"}) {
    for (const auto& one : list_at(fault, list)) take(one);
  }
  return names;
}

}  // namespace

MissingIds missing_ids(const json& faults, const json& targets) {
  const auto named = named_targets(targets);
  if (running_without_id(named).empty()) return MissingIds::harmless;
  const bool knows_none = std::ranges::none_of(named, [](const auto& one) { return !!one.id; });
  auto worst = MissingIds::harmless;
  for (const auto& fault : faults) {
    const bool is_for_each = at(fault, "select").is_null() && names_in_fault(fault).empty();
    if (is_for_each || !at(fault, "select/locality").is_null() ||
        !at(fault, "select/role").is_null()) {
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

Status await_node_ids(Session& session, const json& faults, const Interrupt* interrupt) {
  const auto deadline = std::chrono::steady_clock::now() + kNodeIdsPatience;
  poll::Wakeup never;
  for (bool is_said = false; interrupt == nullptr || !interrupt->seen();) {
    const auto answer = session.chaosd().get("/api/chaos/v1/targets");
    if (!answer) return answer.error();
    const auto& targets = list_at(*answer, "targets");
    const auto missing = missing_ids(faults, targets);
    if (missing == MissingIds::harmless) return kDone;
    const auto capabilities = session.chaosd().get("/api/chaos/v1/capabilities");
    if (!capabilities) return capabilities.error();
    // The guard is off if chaosd has no exporter, from which the ids would come.
    const bool is_alone = text_at(*capabilities, "guard") == "off";
    const auto unknown =
        "chaosd does not know the node id of " + listed(running_without_id(named_targets(targets)));
    if (is_alone || std::chrono::steady_clock::now() > deadline) {
      if (missing != MissingIds::needed) return kDone;
      return Error{ErrorCode::unavailable,
                   "cannot tell which target is meant: " + unknown +
                       "; give the target's name, or see `faultline doctor`"};
    }
    // Not to stdout, where `plan --export` prints manifests.
    if (!std::exchange(is_said, true)) {
      std::fprintf(stderr, "Waiting: %s yet\n", printable(unknown).c_str());
    }
    never.wait({}, std::chrono::steady_clock::now() + kBetweenLooksForIds);
  }
  return Error{ErrorCode::unavailable, "interrupted; nothing was broken"};
}

}  // namespace faultline::cli
