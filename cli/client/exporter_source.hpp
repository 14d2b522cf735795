#pragma once

#include "cli/client/cluster_source.hpp"
#include "common/client/connection.hpp"
#include "common/client/exporter_client.hpp"

namespace faultline::cli {

/// Asks a faultline-exporter.
class ExporterSource final : public ClusterSource {
 public:
  /// `exporter` outlives this.
  explicit ExporterSource(client::ExporterClient& exporter) : exporter_(exporter) {}

  [[nodiscard]] Result<ClusterSnapshot> state() override;
  [[nodiscard]] std::string exporter_url() const override { return exporter_.connection().url(); }
  [[nodiscard]] Reply<Impact> ask(const api::ImpactRequest& request) override;
  [[nodiscard]] Reply<Decommission> ask(const api::DecommissionRequest& request) override;
  [[nodiscard]] Reply<RestartPlan> ask(const api::RestartPlanRequest& request) override;
  [[nodiscard]] Reply<Survival> ask(const api::SurvivalRequest& request) override;
  [[nodiscard]] Reply<api::Reserved> reserve(const api::ReserveRequest& request) override;
  [[nodiscard]] Status renew(const api::ReserveRequest& request) override {
    return exporter_.renew(request);
  }
  [[nodiscard]] Reply<api::ReservationList> reservations() override;
  [[nodiscard]] Status release(const std::string& id) override { return exporter_.release(id); }
  void begin_question(milliseconds at_most) override;

 private:
  static constexpr milliseconds kEvidenceTakes{8000};

  template <class Request>
  [[nodiscard]] Reply<typename Request::Answer> await_answer(const Request& request);
  /// Adds this exporter to the origin of an answer and of its document.
  void name_exporter(std::optional<AnswerOrigin>& origin, nlohmann::json& document) const;
  /// The exporter has just started, and its first read of the range descriptors has not failed.
  [[nodiscard]] bool awaits_first_descriptors();
  /// Returns `error`, or for a missing route the reason why this address has no exporter.
  [[nodiscard]] Error explained(const Error& error);

  client::ExporterClient& exporter_;
  milliseconds patience_ = kEvidenceTakes;
};

}  // namespace faultline::cli
