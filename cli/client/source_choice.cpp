#include "cli/client/source_choice.hpp"

namespace faultline::cli {

Result<ClusterSource*> SourceChoice::answering() {
  if (direct_ == nullptr) return exporter_;
  if (exporter_ != nullptr) {
    const auto same = check_same_cluster();
    was_same_ = was_same_ || same.has_value();
    if (same) return exporter_;
    if (given_.names_exporter || was_same_ || !at_url_) return same.error();
    exporter_ = nullptr;
  }
  return static_cast<ClusterSource*>(direct_);
}

Status SourceChoice::check_same_cluster() {
  const auto unsure = [&](const std::string& why) {
    return Error{ErrorCode::unavailable, "cannot tell whether the exporter at " +
                                             exporter_->exporter_url() +
                                             " watches the cluster of the URL, because " + why};
  };
  if (!at_url_) {
    const auto read = direct_->state();
    if (!read) return given_.names_exporter ? unsure(read.error().message) : read.error();
    at_url_ = {.id = read->cluster.cluster_id.value_or(""),
               .shown_address = direct_->cluster().config().sql.front()};
  }
  const auto watched = exporter_->state();
  if (!watched) {
    const auto& error = watched.error();
    return Error{error.code == ErrorCode::invalid ? ErrorCode::unavailable : error.code,
                 error.message +
                     ". Only the exporter knows the reservations; to ask the cluster "
                     "without them, add --no-exporter"};
  }
  if (!watched->cluster.cluster_id) return unsure("the exporter has not read its cluster yet");
  return check_not_different({given_.exporter, identity_of(*watched)}, {given_.url, *at_url_});
}

Result<ClusterSource*> SourceChoice::only() {
  auto source = answering();
  if (!source || *source == direct_) return source;
  if (given_.has_catch_up_limit) return limit_is_refused();
  if (was_same_) direct_->cluster().stop();
  return source;
}

Error SourceChoice::limit_is_refused() {
  return {ErrorCode::invalid,
          "the exporter decides when a node has caught up; give --catch-up.limit and "
          "--catch-up.backlog to faultline-exporter, or ask the cluster itself with --url and "
          "--no-exporter"};
}

}  // namespace faultline::cli
