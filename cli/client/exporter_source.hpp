#pragma once

#include <string>

#include "cli/client/api.hpp"
#include "cli/client/cluster_source.hpp"

namespace faultline::cli {

/// Asks a faultline-exporter.
class ExporterSource final : public ClusterSource {
 public:
  /// `api` outlives this.
  explicit ExporterSource(Api& api) : api_(api) {}

  [[nodiscard]] Result<nlohmann::json> state() override;
  [[nodiscard]] Result<nlohmann::json> ask(const std::string& path,
                                           const std::string& query) override;
  void begin_question(milliseconds at_most) override;

 private:
  static constexpr milliseconds kEvidenceTakes{8000};

  /// The exporter has just started, and its first read of the range descriptors has not failed.
  [[nodiscard]] bool awaits_first_descriptors(const nlohmann::json& answer);

  Api& api_;
  milliseconds patience_ = kEvidenceTakes;
};

}  // namespace faultline::cli
