#pragma once

#include <optional>
#include <string>

#include "cli/client/direct_source.hpp"

namespace faultline::cli {

/// Decides who answers a command's questions, if it may have both an exporter and a URL of the
/// cluster. An exporter of the same cluster answers, because it knows the reservations and what has
/// happened before. If the user has named the exporter, nothing else may answer.
class SourceChoice {
 public:
  /// One of `exporter` and `direct` may be null. Both outlive this.
  SourceChoice(ClusterSource* exporter, bool is_exporter_named, DirectSource* direct)
      : exporter_(exporter), is_exporter_named_(is_exporter_named), direct_(direct) {}

  /// Returns the source that answers now. Fails with `invalid` if the named exporter watches
  /// another cluster than the URL, and with another code if that cannot be told.
  [[nodiscard]] Result<ClusterSource*> answering();
  /// Returns the source that reads the cluster at its URL, or null if there is no URL.
  [[nodiscard]] DirectSource* direct() const { return direct_; }
  /// Stops reading the cluster at its URL, if `answering` has chosen the exporter.
  void stop_second_reader();

 private:
  [[nodiscard]] Status check_same_cluster();

  ClusterSource* exporter_;
  const bool is_exporter_named_;
  DirectSource* const direct_;
  std::optional<std::string> cluster_id_;  ///< Of the cluster at the URL.
  bool was_same_ = false;
};

}  // namespace faultline::cli
