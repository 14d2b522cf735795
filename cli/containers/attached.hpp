#pragma once

#include <memory>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "cli/client/interrupt.hpp"
#include "cli/containers/name_keeper.hpp"
#include "cli/program/installation.hpp"
#include "common/base/result.hpp"

namespace faultline::cli {

/// The flags of `faultline up` that choose containers. It outlives the command.
struct ContainerFlags {
  ContainerChoice choice;
  bool yes = false;
  milliseconds wait{60'000};  ///< How long to wait for nodes that start late.

  void add_to(CLI::App& command);
  [[nodiscard]] bool given() const {
    return !choice.patterns.empty() || !choice.compose_project.empty();
  }
};

/// Holds the flags and names that the daemons need to reach the user's cluster.
struct Attachment {
  std::vector<std::string> exporter_arguments;
  std::vector<std::string> chaosd_arguments;  ///< Empty if the run only watches.
  std::unique_ptr<NameKeeper> names;          ///< Null without containers.
  bool has_helper = false;                    ///< Network and disk faults are possible.
};

/// Holds the other settings of `faultline up` that attach_containers needs.
struct AttachContext {
  std::vector<std::string> cluster_arguments;  ///< --url and the --cockroach flags, as given.
  bool probe = false;
  std::string folder;  ///< The state folder of this run.
};

/// Finds the nodes, lists them on stdout, asks for consent unless --yes is given, and builds the
/// helper image if it is missing. If the build fails, it says which faults are lost and continues.
[[nodiscard]] Result<Attachment> attach_containers(const ContainerFlags& flags,
                                                   const AttachContext& context,
                                                   const Installation& installation,
                                                   const Interrupt& interrupt);

}  // namespace faultline::cli
