#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "common/api/chaos_status.hpp"
#include "common/base/result.hpp"
#include "common/client/connection.hpp"
#include "common/cluster/fault.hpp"

namespace faultline::client {

/// Calls chaosd's API (schema/chaos-api.yaml). All strings in the answers are safe to print. Orders
/// (request bodies) are JSON, because they carry what a user wrote. Use it from one thread.
class ChaosClient {
 public:
  template <class Document>
  using Answer = Result<Received<Document>>;
  using Faults = std::vector<Received<api::FaultRecord>>;  ///< These lack outcome and score.

  /// The timeout of calls that make a plan, because planning waits for the exporter's evidence.
  static constexpr milliseconds kPlanPatience{35000};

  /// `connection` must outlive the client.
  explicit ChaosClient(Connection& connection) : connection_(connection) {}

  [[nodiscard]] Answer<api::Capabilities> capabilities();
  [[nodiscard]] Answer<api::TargetList> targets();
  /// Waits up to `wait` for events after number `after`. Pass an empty `boot` in the first call.
  [[nodiscard]] Answer<api::Events> events(const std::string& boot, std::int64_t after,
                                           milliseconds wait);

  [[nodiscard]] Answer<api::Plan> plan(const nlohmann::json& order);
  /// Injects the faults that `order` lists, and returns them.
  /// The order is given up as soon as the descriptor `stop` is readable.
  [[nodiscard]] Result<Faults> inject(const nlohmann::json& order, int stop);
  [[nodiscard]] Result<Faults> open_faults();
  [[nodiscard]] Answer<api::FaultRecord> fault(const FaultId& id);
  [[nodiscard]] Answer<api::FaultRecord> revert(const FaultId& id);
  /// Stops all experiments, and returns the faults that are being reverted.
  [[nodiscard]] Result<Faults> heal();

  [[nodiscard]] Answer<api::ExperimentPlan> plan_experiment(const nlohmann::json& order,
                                                            bool with_forecast);
  [[nodiscard]] Answer<api::ExperimentRecord> create_experiment(const nlohmann::json& order,
                                                                int stop);
  [[nodiscard]] Answer<api::ExperimentList> open_experiments();
  [[nodiscard]] Answer<api::ExperimentRecord> experiment(const std::string& id);
  [[nodiscard]] Answer<api::ExperimentRecord> stop_experiment(const std::string& id);
  [[nodiscard]] Status send_heartbeat(const std::string& id, const api::Heartbeat& heartbeat,
                                      int stop);
  [[nodiscard]] const Connection& connection() const { return connection_; }

  /// Returns the plans that need acceptance, if that is why the last call failed.
  [[nodiscard]] std::optional<api::PlanNotAccepted> plans_to_accept() const;
  /// Returns whether the last call may have acted although it failed: chaosd's own reply is
  /// missing.
  [[nodiscard]] bool is_result_unknown() const;

 private:
  Connection& connection_;
};

/// Adds `plan_hash` to an order of faults or an experiment, to accept the risks of that plan.
void accept_plan(nlohmann::json& order, const std::string& plan_hash);

/// Makes the run of an experiment last only as long as it gets heartbeats.
void add_client(nlohmann::json& order, const api::Heartbeat& declared);
/// Lets an order of faults break the nodes that `holder` has reserved.
void order_on_behalf(nlohmann::json& order, const std::string& holder);

/// Reads api::Events for the exporter. A fault or a target that does not fit into a snapshot must
/// not go unnoticed, so it fails with `invalid` and the JSON pointer of the field.
[[nodiscard]] Result<ChaosView> read_chaos_feed(const nlohmann::json& document);

}  // namespace faultline::client
