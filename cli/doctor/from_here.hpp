#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/doctor/checks.hpp"
#include "common/net/http_call.hpp"

namespace faultline::cli {

inline constexpr std::string_view kLicenceGauge = "seconds_until_enterprise_license_expiry";

/// What this machine sees of the nodes of a Snapshot (schema/stream.schema.json).
struct FromHere {
  std::map<std::int64_t, std::string> unreachable;  ///< Node ids, each with the reason.
  /// As a node reports it: 0: there is no licence; negative: it has expired. Empty: unknown.
  std::optional<std::int64_t> licence_seconds;
  std::string page_error = {};  ///< Why the last page that was asked for did not arrive.
};

/// Asks the HTTP address of every node, within a few seconds. `tls` is a `Login::http_trust`:
/// without it, a secure cluster does not say anything about its licence.
[[nodiscard]] FromHere look_from_here(const ClusterSnapshot& state, net::AddressBook& book,
                                      const net::TlsFiles& tls);

/// `FromHere::licence_seconds` out of a node's /_status/vars. Pure.
[[nodiscard]] std::optional<std::int64_t> licence_in(std::string_view page);

[[nodiscard]] std::vector<Check> check_reach(const ClusterSnapshot& state, const FromHere& seen);
/// Without a licence, some releases limit a cluster to 5 open transactions after a week, which
/// looks like an outage: a warning, and a problem while a node does refuse statements. Pure.
[[nodiscard]] Check check_licence(const ClusterSnapshot& state,
                                  const std::optional<std::int64_t>& seconds);

}  // namespace faultline::cli
