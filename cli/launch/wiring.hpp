#pragma once

#include <string>

#include "cli/launch/child.hpp"
#include "cli/launch/ports.hpp"
#include "cli/program/installation.hpp"
#include "common/base/result.hpp"

namespace faultline::cli::launch {

/// The files of an installation that every run needs.
struct Parts {
  std::string exporter;
  std::string caddy;
  std::string caddyfile;
  std::string page;
  std::string runbooks;

  /// `page` replaces the installed one unless it is empty.
  [[nodiscard]] static Result<Parts> of(const Installation& installation, const std::string& page);
};

/// How exporter, chaosd and Caddy know of each other. Each function returns a child to which the
/// caller adds what is about the cluster. They are pure.
struct Wiring {
  Parts parts;
  std::string chaosd_program;  ///< Empty: it only watches.
  std::string folder;
  std::string page_host = kLoopback;  ///< The daemons listen on loopback in any case.
  int page_port = 0;
  int exporter_port = 0;
  int chaosd_port = 0;
  std::string operator_token = {};

  [[nodiscard]] Child exporter() const;
  /// With its guard, which asks the exporter.
  [[nodiscard]] Child chaosd() const;
  /// One that needs no exporter, and only reverts.
  [[nodiscard]] Child healing_chaosd() const;
  [[nodiscard]] Child caddy() const;
};

/// "127.0.0.1:8095".
[[nodiscard]] std::string on_loopback(int port);

/// Writes new tokens for chaosd and the exporter into the folder, and returns the operator's.
[[nodiscard]] Result<std::string> write_tokens(const std::string& folder);

}  // namespace faultline::cli::launch
