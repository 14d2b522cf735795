#pragma once

#include <optional>
#include <string>

#include "common/api/exporter_access.hpp"
#include "common/api/gate_status.hpp"
#include "common/api/questions.hpp"
#include "common/api/reservations.hpp"
#include "common/client/connection.hpp"
#include "common/cluster/ranges.hpp"
#include "common/cluster/snapshot.hpp"
#include "common/cluster/table_leases.hpp"
#include "common/report/report.hpp"

namespace faultline::client {

inline constexpr auto kStateRoute = "/api/v1/state";
inline constexpr auto kLeaseholdersRoute = "/api/v1/leaseholders";
inline constexpr auto kReportsRoute = "/api/v1/reports/";

struct RecordingRequest {
  WallTime from;
  std::optional<WallTime> to = {};  ///< Empty: until now.
  milliseconds step{0};             ///< At least so long from one snapshot to the next.
};

struct AskOptions {
  milliseconds wait{0};  ///< How long the exporter may wait for evidence.
  milliseconds limit = wait + Connection::kPatience;  ///< Of the whole call.
  bool ignores_chaosd = false;  ///< Its faults and scenarios make no node count as gone.
};

/// The API of a faultline-exporter of any release. Texts in the structs are printable. One thread.
class ExporterClient {
 public:
  static constexpr milliseconds kPatience = Connection::kPatience;

  /// `book` outlives this.
  ExporterClient(net::HttpService service, net::AddressBook& book);

  [[nodiscard]] Result<Received<ClusterSnapshot>> state(milliseconds limit = kPatience);
  /// Without leaseholders, which would cost the cluster a request for each range.
  [[nodiscard]] Result<Ranges> ranges();
  [[nodiscard]] Result<TableLeases> leaseholders(const std::string& table, milliseconds limit);

  // These fail with `not_found` if the exporter is too old for the question.
  [[nodiscard]] Result<Received<Impact>> ask(const api::ImpactRequest& request,
                                             const AskOptions& options);
  [[nodiscard]] Result<Received<Decommission>> ask(const api::DecommissionRequest& request,
                                                   const AskOptions& options);
  [[nodiscard]] Result<Received<RestartPlan>> ask(const api::RestartPlanRequest& request,
                                                  const AskOptions& options);
  [[nodiscard]] Result<Received<Survival>> ask(const api::SurvivalRequest& request,
                                               const AskOptions& options);
  [[nodiscard]] Result<Received<api::ExporterAccess>> access();
  [[nodiscard]] Result<Received<api::GateStatus>> gate();
  // These three fail with `forbidden` after both 401 and 403.
  [[nodiscard]] Result<Received<api::Reserved>> reserve(const api::ReserveRequest& request,
                                                        const AskOptions& options);
  [[nodiscard]] Status renew(const api::ReserveRequest& request);
  [[nodiscard]] Result<Received<api::ReservationList>> reservations();
  /// `not_found` also if it has ended.
  [[nodiscard]] Status release(const std::string& id);

  /// Of a fault or a run, without the points of its series.
  [[nodiscard]] Result<report::Report> report(const std::string& id, milliseconds limit);
  /// The whole report as a file; JSON unless `format` names another, such as "html".
  [[nodiscard]] Result<std::string> report_text(const std::string& id, milliseconds limit,
                                                const std::string& format = {});
  /// As NDJSON, which common/recording reads.
  [[nodiscard]] Result<std::string> recording(const RecordingRequest& request, milliseconds limit);

  [[nodiscard]] Connection& connection() { return connection_; }

 private:
  /// `query` is empty or ends with "&".
  [[nodiscard]] Result<nlohmann::json> get_answer(std::string_view path, const std::string& query,
                                                  Shape shape, const AskOptions& options);

  Connection connection_;
};

// How the client reads these documents. Pure.
[[nodiscard]] Received<ClusterSnapshot> read_state(nlohmann::json document);
/// An exporter that sends no answer has only counted ranges, which means "cannot tell".
[[nodiscard]] Received<Impact> read_impact(nlohmann::json document);
[[nodiscard]] report::Report read_report(const nlohmann::json& document);

}  // namespace faultline::client
