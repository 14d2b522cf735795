#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/cluster/names.hpp"
#include "common/cluster/yes_no.hpp"

namespace faultline {

FAULTLINE_ENUM(CheckKind, workload, sql, http, command);

/// Attempts in a row that ended alike.
struct CheckSpan {
  WallTime from;
  WallTime to;
  YesNo state = YesNo::cannot_tell;
  static constexpr auto kYesNo = kCheckWords;
  FAULTLINE_FIELDS(from, to, state);
};

/// The workload or a check that the client of a run has declared. It is `open` until the client
/// reports on it. Everybody can read it, so it has nothing of what the check has printed.
struct RunCheck {
  std::string name;
  CheckKind kind = CheckKind::command;
  YesNo state = YesNo::open;
  std::vector<CheckSpan> spans = {};
  std::optional<milliseconds> longest_gap = {};
  static constexpr auto kYesNo = kCheckWords;
  FAULTLINE_FIELDS(name, kind, state, spans, longest_gap);
};

/// The checks of a run. It is empty if the run has declared none.
using RunChecks = std::optional<std::vector<RunCheck>>;

[[nodiscard]] inline bool has_check(const RunChecks& checks, YesNo state) {
  return checks && std::ranges::contains(*checks, state, &RunCheck::state);
}

/// Stops waiting for the checks that have not reported, be they those of a run or of its report.
template <class AnyCheck>
void give_up_on(std::optional<std::vector<AnyCheck>>& checks) {
  if (!checks) return;
  for (auto& one : *checks) {
    if (one.state == YesNo::open) one.state = YesNo::cannot_tell;
  }
}

}  // namespace faultline
