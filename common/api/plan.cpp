#include "common/api/plan.hpp"

#include <algorithm>

namespace faultline::api {

/// A cluster is built to lose leases and replicas for a while. Every other risk needs acceptance,
/// even one that this release does not know. A lost quorum always gives no. Losing most nodes gives
/// no only if the impact is known. Yes needs a forecast and no risk that needs acceptance.
YesNo assess_risks(std::vector<PlannedRisk>& risks, bool has_forecast) {
  bool is_known = has_forecast;
  for (auto& risk : risks) {
    const Risk kind = risk.kind.known().value_or(Risk::unknown_impact);
    risk.needs_acceptance = kind != Risk::lease_loss && kind != Risk::under_replication;
    is_known = is_known && kind != Risk::unknown_impact;
  }
  const auto loses_quorum = [](const PlannedRisk& risk) { return risk.kind == Risk::quorum_loss; };
  if (std::ranges::any_of(risks, loses_quorum)) return YesNo::no;
  if (!is_known) return YesNo::cannot_tell;
  return std::ranges::any_of(risks, &PlannedRisk::needs_acceptance) ? YesNo::no : YesNo::yes;
}

}  // namespace faultline::api
