#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "chaosd/runtime/chaos_clock.hpp"
#include "chaosd/targets/target_board.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/client/exporter_client.hpp"
#include "common/cluster/impact.hpp"
#include "common/cluster/measured.hpp"
#include "common/cluster/ranges.hpp"
#include "common/cluster/states.hpp"

namespace faultline::chaos {

/// The cluster as GET /api/v1/state shows it. An empty optional means unknown, not zero.
struct ClusterState {
  VerdictState verdict = VerdictState::unknown;
  std::string sentence;
  std::optional<std::int64_t> ranges_unavailable;  ///< By the worst valid opinion.
  std::optional<std::int64_t> under_replicated;
  std::optional<std::int64_t> can_lose_nodes;
  /// Nodes whose status is gone. One that is cut off or suspect, perhaps by our own fault, is not
  /// among them.
  std::set<NodeId> down;
  /// Nodes that the cluster calls live and that can connect to each other. Of a decommissioned one
  /// nothing else is expected.
  std::set<NodeId> well = {};
  std::vector<NodeAddress> nodes = {};
  std::optional<std::int64_t> nodes_up = {};
  Measured measured = {};
  std::optional<bool> healed = {};  ///< Empty: the exporter has not judged it.
  std::string not_healed = {};      ///< What is missing for that.
  std::set<NodeId> rebuilt = {};    ///< Dead nodes whose replicas are all rebuilt on other nodes.
  std::vector<AlertProgress> alert_progress = {};
  std::optional<std::string> cluster_id = {};
};

/// "What would happen if these nodes failed, or were cut off from those?"
struct ImpactQuestion {
  std::set<NodeId> nodes;
  ImpactFault fault = ImpactFault::kill;
  std::set<NodeId> from;           ///< Of a partition; empty: from all others.
  bool at_once = false;            ///< By what the exporter knows already, without new evidence.
  milliseconds renewed_within{0};  ///< As in api::ImpactRequest.
  bool operator==(const ImpactQuestion&) const = default;
};

/// What the exporter's report says of one fault. An empty optional means unknown, not zero.
struct FaultFigures {
  std::optional<std::int64_t> ranges_unavailable;  ///< At most, as is the next.
  std::optional<std::int64_t> under_replicated;
  milliseconds watched{0};
  bool has_ended = false;
  std::string grade = {};  ///< "as forecast", "better", "worse" or "unknown".
};

// What chaosd takes from the exporter's documents; `upstream` if one cannot be used. Pure.
[[nodiscard]] Result<ClusterState> state_of(const client::Received<ClusterSnapshot>& snapshot);
/// A valid impact has all counts that are not optional in schema/impact.schema.json, and another
/// one has none.
[[nodiscard]] Result<Impact> usable_impact(const client::Received<Impact>& impact);
/// Whether the answer only waits to see if a node that has returned has caught up.
[[nodiscard]] bool awaits_raft_gauges(const Impact& impact);
[[nodiscard]] Result<FaultFigures> figures_of(const report::Report& report, const FaultId& fault);

/// What chaosd asks the exporter. Every call may block, for a bounded time. An error means that
/// the answer is not known, and says why. The other implementation is in the tests.
class Exporter {
 public:
  virtual ~Exporter() = default;
  /// Returns false while an exporter that nobody has named is missing, or watches another cluster.
  [[nodiscard]] virtual bool is_found() const { return true; }
  [[nodiscard]] virtual Result<ClusterState> state() = 0;
  /// `patient`: the answer is needed and not just the counts, so evidence is worth seconds.
  [[nodiscard]] virtual Result<Impact> impact(const ImpactQuestion& question, bool patient) = 0;
  [[nodiscard]] virtual Result<std::vector<Reservation>> reservations() = 0;
  [[nodiscard]] virtual Result<FaultFigures> figures(const FaultId& fault) = 0;
  /// At least one holder. `invalid`: `table` is not the full name of a table.
  [[nodiscard]] virtual Result<TableLeases> leaseholders(const std::string& table) = 0;
  /// Returns a view with the selection of `match`. `unsupported`: the exporter reads no alerts.
  [[nodiscard]] virtual Result<AlertsView> alerts(const AlertLabels& match) = 0;
};

/// Returns whether chaosd has an exporter now. `exporter` is null if it is to use none.
[[nodiscard]] inline bool is_present(const Exporter* exporter) {
  return exporter != nullptr && exporter->is_found();
}

/// Keeps `board` up to date with the nodes and their addresses until `stop`, so that a fault can
/// name a node id.
void keep_nodes_known(const std::stop_token& stop, Exporter& exporter, TargetBoard& board,
                      const ChaosClock& clock);

/// Asks faultline-exporter over HTTP. Any thread.
class HttpExporter final : public Exporter {
 public:
  /// `targets` is set if the address is only a guess: the exporter is then used while it watches
  /// one of them. It outlives this, as do `book` and `clock`.
  HttpExporter(net::HttpService service, net::AddressBook& book, const ChaosClock& clock,
               const TargetBoard* targets = nullptr)
      : service_(std::move(service)), book_(book), clock_(clock), targets_(targets) {}

  [[nodiscard]] bool is_found() const override { return is_found_; }
  [[nodiscard]] Result<ClusterState> state() override;
  /// After a timeout the exporter is not asked again for `kRestAfterTimeout`, so that a plan does
  /// not wait for it each time.
  [[nodiscard]] Result<Impact> impact(const ImpactQuestion& question, bool patient) override;
  /// Also rests after a timeout of `impact`.
  [[nodiscard]] Result<std::vector<Reservation>> reservations() override;
  [[nodiscard]] Result<FaultFigures> figures(const FaultId& fault) override;
  /// The exporter asks the database; this repeats the question until the answer is there.
  [[nodiscard]] Result<TableLeases> leaseholders(const std::string& table) override;
  [[nodiscard]] Result<AlertsView> alerts(const AlertLabels& match) override;

  static constexpr milliseconds kStateLimit{1000};
  static constexpr milliseconds kImpactLimit{1000};
  static constexpr milliseconds kEvidenceLimit{8000};  ///< More, if the exporter says that it pays.
  static constexpr milliseconds kLeaseholdersLimit{4000};  ///< More than the exporter's own.
  static constexpr milliseconds kRestAfterTimeout{3000};

 private:
  /// `waited` is the time since the question was first asked.
  [[nodiscard]] Result<Impact> ask(const ImpactQuestion& question, milliseconds waited,
                                   milliseconds wait, Deadline deadline);
  /// Why the client's last call has failed, with the flags of chaosd.
  [[nodiscard]] Error failure_of(client::ExporterClient& exporter, std::string_view path) const;

  const net::HttpService service_;
  net::AddressBook& book_;
  const ChaosClock& clock_;
  const TargetBoard* const targets_;
  std::atomic<bool> is_found_ = targets_ == nullptr;
  std::atomic<SteadyTime> no_impact_before_ = SteadyTime{};
};

}  // namespace faultline::chaos
