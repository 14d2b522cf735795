#pragma once

#include <string>
#include <string_view>

#include "common/base/result.hpp"
#include "common/cluster/names.hpp"

namespace faultline::exporter {

FAULTLINE_ENUM(GateOperation, eviction, deletion, other);

/// Holds an AdmissionReview of admission.k8s.io/v1. Anybody may have sent it, so it only names a
/// pod, and all facts about that pod come from the API server.
struct Review {
  std::string uid;
  GateOperation operation = GateOperation::other;
  std::string space = {};
  std::string pod = {};
  std::string user = {};
  bool is_dry_run = false;
  std::string address = {};  ///< The address that the review came from.
};

/// The outcome of a review. `allowed`: the check said yes. `passed`: the pod needs no check.
/// `would_deny`: the pod was let through only because the mode is `warn`.
FAULTLINE_ENUM(GateResult, allowed, passed, overridden, denied, would_deny);

struct GateAnswer {
  GateResult result = GateResult::passed;
  std::string sentence = {};  ///< The reason for a denial, or else a warning; may be empty.
};

/// Parses the body of an AdmissionReview request. Fails with `malformed` or `invalid`.
[[nodiscard]] Result<Review> read_review(std::string_view body);
/// Returns the JSON body with which the gate answers the review.
[[nodiscard]] std::string review_response(const Review& review, const GateAnswer& answer);

}  // namespace faultline::exporter
