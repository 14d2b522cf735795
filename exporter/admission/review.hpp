#pragma once

#include <string>
#include <string_view>

#include "common/base/result.hpp"
#include "common/cluster/names.hpp"

namespace faultline::exporter {

FAULTLINE_ENUM(GateOperation, eviction, deletion, other);

/// An AdmissionReview of admission.k8s.io/v1. Anybody may have sent it, so it only names a pod, and
/// all facts about that pod come from the API server.
struct Review {
  std::string uid;
  GateOperation operation = GateOperation::other;
  std::string space = {};
  std::string pod = {};
  std::string user = {};
  bool is_dry_run = false;
  std::string address = {};  ///< From which it came.
};

/// allowed: after a yes. passed: the pod needs none. would_deny: let through in the mode `warn`.
FAULTLINE_ENUM(GateResult, allowed, passed, overridden, denied, would_deny);

struct GateAnswer {
  GateResult result = GateResult::passed;
  std::string sentence = {};  ///< Of the denial, or else a warning; may be empty.
};

/// Fails with `malformed` or `invalid`.
[[nodiscard]] Result<Review> read_review(std::string_view body);
[[nodiscard]] std::string review_response(const Review& review, const GateAnswer& answer);

}  // namespace faultline::exporter
