#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/poll/poller.hpp"
#include "exporter/sources/gateway_session.hpp"
#include "exporter/sources/zone_config.hpp"

namespace faultline::sources {

/// The ids of the named ranges' zones.
inline constexpr std::int64_t kDefaultZone = 0;
inline constexpr std::int64_t kMetaZone = 16;
inline constexpr std::int64_t kSystemZone = 17;
inline constexpr std::int64_t kTimeseriesZone = 18;
inline constexpr std::int64_t kLivenessZone = 22;

/// Holds the zone configurations that the user may see, each with its inherited values. Equal
/// configurations are one object.
struct ZonesPart {
  using Config = std::shared_ptr<const ZoneConfig>;

  std::map<std::int64_t, Config> named;
  std::map<std::string, Config> databases = {};
  std::map<std::int64_t, Config> tables = {};
  /// By table: the configurations of its indexes and partitions, each once.
  std::map<std::int64_t, std::vector<Config>> subzones = {};
  /// The server leaves out the rows of databases and tables on which the user has no privilege, and
  /// does not say so. Only for an admin does a missing row mean that there is no configuration.
  bool is_complete = false;
  std::map<NodeId, std::vector<std::string>> node_attributes = {};
  milliseconds serves_for{0};  ///< A question this soon after the read began causes no other.
};

/// Parses the rows of `ZonesSource::kStatement`. Fails if there is no default zone.
[[nodiscard]] Result<ZonesPart> parse_zones(const sql::Rows& rows);

/// Reads the zone configurations. The server scans system.namespace and system.zones for that, and
/// fetches the descriptor of each database and table that has a configuration.
class ZonesSource final : public poll::Source<ZonesPart> {
 public:
  static const std::string kStatement;
  static const std::string kRolesStatement;
  static const std::string kAttributesStatement;
  static constexpr milliseconds kReadEvery{60'000};
  static constexpr milliseconds kSlowRead{25'000};  ///< The extra time for `kStatement`.
  /// The reads keep one session busy for one part in this many at most.
  static constexpr int kRestPerRead = 20;

  /// Both outlive this.
  ZonesSource(GatewaySession& session, const Clock& clock) : session_(session), clock_(clock) {}

  [[nodiscard]] Result<ZonesPart> read(Deadline deadline) override;
  [[nodiscard]] std::optional<std::string> gateway() const override { return session_.gateway(); }

 private:
  GatewaySession& session_;
  const Clock& clock_;
  milliseconds took_{0};
};

}  // namespace faultline::sources
