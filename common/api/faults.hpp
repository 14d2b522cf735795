#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/api/plan.hpp"
#include "common/cluster/fault.hpp"
#include "common/wire/values.hpp"

namespace faultline::api {

// chaosd's documents about faults. schema/chaos-api.yaml documents each field.

/// Holds the fields that a request for any kind of fault has. The JSON also has the selector and
/// the parameters of the kind, as the user wrote them. Only chaosd reads those.
struct FaultRequest {
  wire::OpenEnum<FaultKind> kind;
  std::optional<std::string> target = {};
  std::optional<NodeId> node_id = {};
  std::chrono::seconds duration{0};
  std::optional<std::chrono::seconds> grace = {};
  std::optional<std::chrono::seconds> after = {};
  FAULTLINE_FIELDS(kind, duration, kOnlyIfSet, target, node_id, grace, after);
};

using Fault = BasicFault<wire::OpenEnum<FaultKind>, wire::OpenEnum<FaultState>>;

/// Returns whether the fault may still need undoing. An unknown state counts as open.
[[nodiscard]] inline bool is_open(const wire::OpenEnum<FaultState>& state) {
  return faultline::is_open(state.known().value_or(FaultState::active));
}

/// Holds what the exporter reported while a fault was in effect. An empty optional means unknown.
struct Outcome {
  std::optional<std::int64_t> ranges_unavailable;
  std::optional<std::int64_t> under_replicated;
  std::optional<std::int64_t> can_lose_nodes;
  std::vector<wire::OpenEnum<VerdictState>> verdicts;
  milliseconds watched{0};
  milliseconds unwatched{0};
  std::string blind;
  std::vector<FaultId> together_with;
  FAULTLINE_FIELDS(ranges_unavailable, under_replicated, can_lose_nodes, verdicts, watched,
                   unwatched, blind, together_with);
};

/// A fault together with its forecast and its actual outcome.
struct FaultRecord : Fault {
  using Extends = Fault;
  std::optional<KeptForecast> forecast;  ///< Replaces the shorter forecast in Fault.
  std::optional<Outcome> outcome;
  std::optional<std::string> score;
  FAULTLINE_FIELDS(forecast, outcome, score);
};

struct FaultList {
  std::vector<Fault> faults;
  FAULTLINE_FIELDS(faults);
};

struct FaultPage : FaultList {
  using Extends = FaultList;
  std::optional<std::string> next_cursor;
  FAULTLINE_FIELDS(next_cursor);
};

/// The response to a request that injects a list of faults, or a fault with a selector.
struct Injected : FaultList {
  using Extends = FaultList;
  std::optional<std::string> plan_hash;
  FAULTLINE_FIELDS(plan_hash);
};

}  // namespace faultline::api
