#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/api/chaos_status.hpp"
#include "common/client/connection.hpp"
#include "common/client/received.hpp"

namespace faultline::client {

/// chaosd's API (schema/chaos-api.yaml). All texts of its answers are printable. Orders are JSON,
/// because they carry what a user wrote. One thread.
class ChaosClient {
 public:
  template <class Document>
  using Answer = Result<Received<Document>>;
  using Faults = std::vector<Received<api::FaultRecord>>;  ///< From a list: no outcome or score.

  /// For calls that make a plan, which waits for the exporter's evidence.
  static constexpr milliseconds kPlanPatience{35000};

  /// `connection` outlives this.
  explicit ChaosClient(Connection& connection) : connection_(connection) {}

  [[nodiscard]] Answer<api::Capabilities> capabilities();
  [[nodiscard]] Answer<api::TargetList> targets();
  /// Waits up to `wait` for events after `after`. An empty `boot` asks for the first time.
  [[nodiscard]] Answer<api::Events> events(const std::string& boot, std::int64_t after,
                                           milliseconds wait);

  [[nodiscard]] Answer<api::Plan> plan(const nlohmann::json& order);
  /// `order` has a list of faults.
  [[nodiscard]] Result<Faults> inject(const nlohmann::json& order);
  [[nodiscard]] Result<Faults> open_faults();
  [[nodiscard]] Answer<api::FaultRecord> fault(const FaultId& id);
  [[nodiscard]] Answer<api::FaultRecord> revert(const FaultId& id);
  /// Stops all experiments, and returns the faults that are being reverted.
  [[nodiscard]] Result<Faults> heal();

  [[nodiscard]] Answer<api::ExperimentPlan> plan_experiment(const nlohmann::json& order,
                                                            bool with_forecast);
  [[nodiscard]] Answer<api::ExperimentRecord> create_experiment(const nlohmann::json& order);
  [[nodiscard]] Answer<api::ExperimentList> open_experiments();
  [[nodiscard]] Answer<api::ExperimentRecord> experiment(const std::string& id);
  [[nodiscard]] Answer<api::ExperimentRecord> stop_experiment(const std::string& id);

  /// The plans, if the last call failed because they were not accepted.
  [[nodiscard]] std::optional<api::PlanNotAccepted> plans_to_accept() const;

 private:
  Connection& connection_;
};

/// Makes an order of faults or of an experiment accept the risks of that plan.
void accept_plan(nlohmann::json& order, const std::string& plan_hash);

}  // namespace faultline::client
