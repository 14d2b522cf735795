#pragma once

#include <optional>
#include <string>
#include <utility>

#include "cli/client/cluster_identity.hpp"
#include "cli/client/direct_source.hpp"

namespace faultline::cli {

/// Decides who answers a command's questions, if it may have both an exporter and a URL of the
/// cluster. An exporter of the same cluster answers, because it knows the reservations and what has
/// happened before. If the user has named the exporter, nothing else may answer.
class SourceChoice {
 public:
  /// Holds what the user has said about the two sources.
  struct Given {
    std::string exporter;  ///< How an error names it.
    std::string url;       ///< The same.
    bool names_exporter = false;
    bool has_catch_up_limit = false;  ///< Only the cluster itself can be asked with that.
  };

  /// One of `exporter` and `direct` may be null. Both outlive this.
  SourceChoice(ClusterSource* exporter, DirectSource* direct, Given given)
      : exporter_(exporter), direct_(direct), given_(std::move(given)) {}

  /// Returns the source that answers now. Fails with `invalid` if the named exporter watches
  /// another cluster than the URL, and with another code if that cannot be told.
  [[nodiscard]] Result<ClusterSource*> answering();
  /// Returns the source that reads the cluster at its URL, or null if there is no URL.
  [[nodiscard]] DirectSource* direct() const { return direct_; }
  /// Returns `answering` for a command that needs no other source, and stops reading the other.
  [[nodiscard]] Result<ClusterSource*> only();

  /// Returns the error for a --catch-up flag if an exporter answers.
  [[nodiscard]] static Error limit_is_refused();

 private:
  [[nodiscard]] Status check_same_cluster();

  ClusterSource* exporter_;
  DirectSource* const direct_;
  const Given given_;
  std::optional<ClusterIdentity> at_url_;
  bool was_same_ = false;
};

}  // namespace faultline::cli
