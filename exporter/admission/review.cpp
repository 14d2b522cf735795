#include "exporter/admission/review.hpp"

#include <algorithm>
#include <cstddef>

#include "common/base/printable.hpp"
#include "common/kubernetes/api_server.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"
#include "exporter/admission/pods.hpp"

namespace faultline::exporter {

namespace {

constexpr auto kReviewVersion = "admission.k8s.io/v1";
constexpr auto kReviewKind = "AdmissionReview";
constexpr std::size_t kUserBytesMax = 120;

GateOperation operation_of(const nlohmann::json& request) {
  if (wire::text_at(request, "resource/resource") != "pods") return GateOperation::other;
  const auto verb = wire::text_at(request, "operation");
  const auto part = wire::text_at(request, "subResource");
  if (verb == "CREATE" && part == "eviction") return GateOperation::eviction;
  const bool stops = (verb == "DELETE" || verb == "UPDATE") && part.empty();
  return stops ? GateOperation::deletion : GateOperation::other;
}

}  // namespace

Result<Review> read_review(std::string_view body) {
  using wire::text_at;
  const auto document = wire::parse_json(body);
  if (!document) return document.error();
  const auto& request = wire::at(*document, "request");
  Review review{text_at(request, "uid"), operation_of(request), text_at(request, "namespace"),
                text_at(request, "name"),
                printable(text_at(request, "userInfo/username").substr(0, kUserBytesMax))};
  if (text_at(*document, "apiVersion") != kReviewVersion ||
      text_at(*document, "kind") != kReviewKind || review.uid.empty() ||
      text_at(request, "operation").empty()) {
    return Error{
        ErrorCode::invalid,
        std::string{"the body is not the request of an AdmissionReview of "} + kReviewVersion};
  }
  std::ranges::replace(review.user, '\'', '`');  // The log puts the user name in single quotes.
  // When a collection is deleted, only `oldObject` has the pod's name.
  if (review.pod.empty()) review.pod = text_at(request, "oldObject/metadata/name");
  if (review.operation != GateOperation::other &&
      (!kube::is_object_name(review.space) || !kube::is_object_name(review.pod))) {
    return Error{ErrorCode::invalid, "the review does not name a namespace and a pod"};
  }
  // `kubectl drain --dry-run=server` sets only deleteOptions.dryRun.
  review.is_dry_run = wire::is_true_at(request, "dryRun") ||
                      !wire::list_at(request, "object/deleteOptions/dryRun").empty();
  const auto pod = pod_in(wire::at(request, "oldObject"));
  review.is_of_stopped_pod = pod && !pod->is_running;
  return review;
}

std::string review_response(const Review& review, const GateAnswer& answer) {
  const bool is_denied = answer.result == GateResult::denied;
  nlohmann::json response{{"uid", review.uid}, {"allowed", !is_denied}};
  if (is_denied) {
    response["status"] = {
        {"code", 429}, {"reason", "TooManyRequests"}, {"message", answer.sentence}};
    if (answer.retry_after)
      response["status"]["details"] = {{"retryAfterSeconds", answer.retry_after->count()}};
  } else if (!answer.sentence.empty()) {
    response["warnings"] = nlohmann::json::array({answer.sentence});
  }
  return wire::dump(nlohmann::json{
      {"apiVersion", kReviewVersion}, {"kind", kReviewKind}, {"response", response}});
}

}  // namespace faultline::exporter
