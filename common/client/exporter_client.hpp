#pragma once

#include <optional>
#include <string>

#include "common/api/exporter.hpp"
#include "common/api/reservations.hpp"
#include "common/client/connection.hpp"
#include "common/cluster/ranges.hpp"
#include "common/cluster/snapshot.hpp"
#include "common/report/report.hpp"

namespace faultline::client {

inline constexpr auto kStateRoute = "/api/v1/state";
inline constexpr auto kLeaseholdersRoute = "/api/v1/leaseholders";
inline constexpr auto kReportsRoute = "/api/v1/reports/";

struct RecordingRequest {
  WallTime from;
  std::optional<WallTime> to = {};  ///< Empty means until now.
  milliseconds step{0};             ///< The minimum time between two snapshots.
};

struct AskOptions {
  milliseconds wait{0};  ///< How long the exporter may wait for evidence.
  milliseconds limit = wait + Connection::kPatience;  ///< The timeout of the whole call.
  bool ignores_chaosd = false;  ///< chaosd's faults and scenarios make no node count as gone.
};

/// Calls the API of a faultline-exporter of any release. Strings in the returned structs are safe
/// to print. Use it from one thread.
class ExporterClient {
 public:
  static constexpr milliseconds kPatience = Connection::kPatience;

  /// `book` must outlive the client. `target` names a cluster of the exporter's targets file, which
  /// all calls are then about; empty: its main cluster.
  ExporterClient(net::HttpService service, net::AddressBook& book, std::string target = {});

  [[nodiscard]] Result<Received<ClusterSnapshot>> state(milliseconds limit = kPatience);
  /// Returns the ranges without leaseholders, which would cost the cluster one request per range.
  [[nodiscard]] Result<Ranges> ranges();
  /// Returns the alerts that the exporter has read, with the selection of `match`.
  [[nodiscard]] Result<AlertsView> alerts(const AlertLabels& match, milliseconds limit);
  [[nodiscard]] Result<TableLeases> leaseholders(const std::string& table, milliseconds limit);

  [[nodiscard]] Result<Received<Impact>> ask(const api::ImpactRequest& request,
                                             const AskOptions& options);
  [[nodiscard]] Result<Received<Decommission>> ask(const api::DecommissionRequest& request,
                                                   const AskOptions& options);
  [[nodiscard]] Result<Received<RestartPlan>> ask(const api::RestartPlanRequest& request,
                                                  const AskOptions& options);
  [[nodiscard]] Result<Received<Survival>> ask(const api::SurvivalRequest& request,
                                               const AskOptions& options);
  [[nodiscard]] Result<Received<api::GateStatus>> gate();
  // The calls for reservations fail with `forbidden` after both HTTP 401 and 403.
  [[nodiscard]] Result<Received<api::Reserved>> reserve(const api::ReserveRequest& request,
                                                        const AskOptions& options);
  [[nodiscard]] Status renew(const api::ReserveRequest& request);
  [[nodiscard]] Result<Received<api::ReservationList>> reservations(
      milliseconds limit = Connection::kPatience);
  /// Ends a reservation. Fails with `not_found` if the id is unknown or the reservation has ended.
  [[nodiscard]] Status release(const std::string& id);

  /// Returns the report of a fault or a run, without the points of its time series.
  [[nodiscard]] Result<report::Report> report(const std::string& id, milliseconds limit);
  /// Returns the whole report as text: JSON, unless `format` names another format, such as "html".
  [[nodiscard]] Result<std::string> report_text(const std::string& id, milliseconds limit,
                                                const std::string& format = {});
  /// Returns the recorded snapshots as NDJSON, which common/recording reads.
  [[nodiscard]] Result<std::string> recording(const RecordingRequest& request, milliseconds limit);

  [[nodiscard]] Connection& connection() { return connection_; }

 private:
  /// Adds the target, if there is one, to a path that may have a query.
  [[nodiscard]] std::string for_target(std::string path) const;
  /// `query` is empty or ends with "&".
  [[nodiscard]] Result<nlohmann::json> get_answer(std::string_view path, const std::string& query,
                                                  RequiredMembers shape, const AskOptions& options);

  Connection connection_;
  std::string target_;
};

// These functions parse documents as the client does. They are pure.
[[nodiscard]] Received<ClusterSnapshot> read_state(nlohmann::json document);
[[nodiscard]] Received<Impact> read_impact(nlohmann::json document);
[[nodiscard]] report::Report read_report(const nlohmann::json& document);

}  // namespace faultline::client
