#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.hpp"
#include "common/cluster/names.hpp"

namespace faultline::exporter {

/// A change of a pod's image restarts its container, and counts as a deletion.
FAULTLINE_ENUM(GateOperation, eviction, deletion, other);

/// Holds an AdmissionReview of admission.k8s.io/v1. Anybody may have sent it, so the facts on
/// which a reservation rests come from the API server.
struct Review {
  std::string uid;
  GateOperation operation = GateOperation::other;
  std::string space = {};
  std::string pod = {};
  std::string user = {};
  bool is_dry_run = false;
  std::string address = {};        ///< The address that the review came from.
  bool has_token = true;           ///< Without the gate's token, a review changes nothing.
  bool is_of_stopped_pod = false;  ///< It carries its pod, in which the database does not run.

  /// Returns whether the review may reserve a node, and is counted and shown.
  [[nodiscard]] bool has_effects() const { return has_token && !is_dry_run; }
};

/// The outcome of a review. `allowed`: the check said yes. `passed`: the pod needs no check.
/// `would_deny`: the pod was let through only because the mode is `warn`.
FAULTLINE_ENUM(GateResult, allowed, passed, overridden, denied, would_deny);

struct GateAnswer {
  GateResult result = GateResult::passed;
  std::string sentence = {};  ///< The reason for a denial, or else a warning; may be empty.
  /// If set, Kubernetes' client library repeats a denied request ten times, with this pause.
  std::optional<std::chrono::seconds> retry_after = {};
};

/// Parses the body of an AdmissionReview request. Fails with `malformed` or `invalid`.
[[nodiscard]] Result<Review> read_review(std::string_view body);
/// Returns the JSON body with which the gate answers the review.
[[nodiscard]] std::string review_response(const Review& review, const GateAnswer& answer);

}  // namespace faultline::exporter
