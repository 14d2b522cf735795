#pragma once

#include <string>
#include <vector>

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

  /// Finds the files. Unless `page` is empty, it replaces the installed web UI.
  [[nodiscard]] static Result<Parts> of(const Installation& installation, const std::string& page);
};

/// The file in a run's folder from which its owner's commands take their token.
inline constexpr const char* kOperatorTokenFile = "/operator.token";

struct Tokens {
  std::string of_operator;
  std::string of_viewer;
};

/// Holds the ports and paths that connect the exporter, chaosd and Caddy. Each function is pure,
/// and returns a child to which the caller adds the flags for the cluster.
struct Wiring {
  Parts parts;
  std::string chaosd_program;  ///< Empty if the run only watches, without chaosd.
  std::string folder;
  std::string page_host = kLoopback;  ///< The daemons listen on loopback in any case.
  int page_port = 0;
  int exporter_port = 0;
  int chaosd_port = 0;
  Tokens tokens = {};
  bool is_open = false;                        ///< Whoever reaches the web UI is an operator.
  std::vector<std::string> access_flags = {};  ///< Further origins and hosts, for both daemons.

  [[nodiscard]] Child exporter() const;
  /// Returns a chaosd whose guard asks the exporter whether a fault is safe.
  [[nodiscard]] Child chaosd() const;
  /// Returns a chaosd that only reverts faults, and needs no exporter.
  [[nodiscard]] Child healing_chaosd() const;
  [[nodiscard]] Child caddy() const;
};

/// Returns the loopback address with this port, such as "127.0.0.1:8095".
[[nodiscard]] std::string on_loopback(int port);

/// Writes new tokens for chaosd and the exporter into the folder.
[[nodiscard]] Result<Tokens> write_tokens(const std::string& folder);

/// Returns 192 random bits as hexadecimal digits.
[[nodiscard]] Result<std::string> random_token();

}  // namespace faultline::cli::launch
