#include "cli/client/source_choice.hpp"

#include "common/base/printable.hpp"

namespace faultline::cli {

Result<ClusterSource*> SourceChoice::answering() {
  if (direct_ == nullptr) return exporter_;
  if (exporter_ != nullptr) {
    const auto same = check_same_cluster();
    was_same_ = was_same_ || same.has_value();
    if (same) return exporter_;
    if (is_exporter_named_ || was_same_ || !cluster_id_) return same.error();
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
  if (!cluster_id_) {
    const auto read = direct_->state();
    if (!read) return is_exporter_named_ ? unsure(read.error().message) : read.error();
    cluster_id_ = read->cluster.cluster_id.value_or("");
  }
  const auto watched = exporter_->state();
  if (!watched) {
    const auto& error = watched.error();
    return Error{error.code == ErrorCode::invalid ? ErrorCode::unavailable : error.code,
                 error.message +
                     ". Only the exporter knows the reservations; to ask the cluster "
                     "without them, add --no-exporter"};
  }
  const auto theirs = exporter_->origin_of(*watched);
  if (!theirs.cluster_id) return unsure("the exporter has not read its cluster yet");
  if (theirs.cluster_id == cluster_id_) return kDone;
  return Error{
      ErrorCode::invalid,
      printable("the exporter at " + theirs.exporter + " watches the cluster " +
                *theirs.cluster_id + " at " + theirs.address + ", but the URL names the cluster " +
                *cluster_id_ + " at " + direct_->cluster().config().sql.front() +
                "; correct --exporter or FAULTLINE_EXPORTER, or --url or COCKROACH_URL")};
}

void SourceChoice::stop_second_reader() {
  if (was_same_) direct_->cluster().stop();
}

}  // namespace faultline::cli
