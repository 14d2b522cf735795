#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "cli/launch/ports.hpp"
#include "cli/launch/run_record.hpp"
#include "cli/launch/wiring.hpp"

namespace faultline::cli {

/// Holds the flags that `demo` and `up` share. It must outlive the command.
struct LaunchFlags {
  launch::PortRequest page_port{launch::kDefaultPagePort, "the web UI", "", true};
  launch::PortRequest exporter_port{8095, "the exporter", ""};
  launch::PortRequest chaosd_port{8096, "chaosd", ""};
  std::string dir;
  std::string page;
  std::vector<std::string> access_flags;

  /// Adds the flags to `command`. Their environment variables are named FAULTLINE_COMMAND_FLAG.
  void add_to(CLI::App& command, const std::string& dir_help);
  /// Returns the daemons' wiring, and writes new tokens. Take the ports first.
  [[nodiscard]] Result<launch::Wiring> wiring(launch::Parts parts, std::string chaosd_program,
                                              const std::string& folder) const;
};

/// Adds --FLAG N and its environment variable. If either is given, only that port is used.
void add_port_flag(CLI::App& command, const std::string& flag, launch::PortRequest& wish);

/// Adds --FLAG N and its environment variable. `take` gets a number within `limits`; any other
/// value is a usage error.
CLI::Option& add_number_flag(CLI::App& command, const std::string& flag, const std::string& help,
                             std::pair<int, int> limits, std::function<void(int)> take);

}  // namespace faultline::cli
