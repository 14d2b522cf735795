#pragma once

#include <optional>
#include <string>

#include "cli/launch/run_record.hpp"
#include "cli/program/settings.hpp"
#include "common/net/http_service.hpp"

namespace faultline::cli {

/// The address of the web UI, which passes requests on to both daemons.
inline constexpr const char* kDefaultDaemonUrl = "http://localhost:8088";

/// Says where a daemon is, and how to log in to it.
struct DaemonAccess {
  net::HttpService service;
  RenewedSecret token = {};
  /// The flag, the variable or the file that has named the address. Empty if it is a default.
  std::string named_by = {};
};

struct Daemons {
  DaemonAccess exporter;
  DaemonAccess chaosd;
};

/// Finds the address of each daemon, and reads the secrets that belong to it. A daemon that the
/// settings do not name is that of `run`, or else the one on the default port. Fails with
/// `invalid`.
///
/// A secret belongs to the address that its own source names, or else a weaker source. If a
/// stronger source names another address, the secret is not used. Where none of them names one, a
/// secret in the settings file belongs to the default, and any other to the address that wins.
[[nodiscard]] Result<Daemons> find_daemons(const Settings& settings,
                                           const std::optional<launch::RunRecord>& run);

}  // namespace faultline::cli
