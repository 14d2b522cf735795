#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/cluster/names.hpp"

namespace faultline::api {

FAULTLINE_ENUM(GateProblemKind, unseen_pods, cannot_decide, one_replica);

/// One reason why the gate for Kubernetes does not protect the database as it should.
struct GateProblem {
  std::string kind;  ///< A GateProblemKind, or one that a newer exporter knows.
  std::string sentence;
  FAULTLINE_FIELDS(kind, sentence);
  bool operator==(const GateProblem&) const = default;
};

/// Says whether the gate that delays pod stops in Kubernetes is on, and whether it works.
struct GateStatus {
  static constexpr std::string_view kPath = "/api/v1/gate";
  std::string mode = "off";
  std::vector<GateProblem> problems = {};
  static constexpr int kVersion = 1;
  FAULTLINE_FIELDS(mode, problems);
};

}  // namespace faultline::api
