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

  void add_to(CLI::App& command);
  [[nodiscard]] bool given() const {
    return !choice.patterns.empty() || !choice.compose_project.empty();
  }
};

/// What the daemons need to know of the user's cluster.
struct Attachment {
  std::vector<std::string> exporter_arguments;
  std::vector<std::string> chaosd_arguments;  ///< Empty: it only watches.
  std::unique_ptr<NameKeeper> names;          ///< Null without containers.
};

struct AttachContext {
  std::vector<std::string> cluster_arguments;  ///< --url and the --cockroach flags, as given.
  bool probe = false;
  std::string folder;  ///< Of this run's state.
};

/// Finds the nodes, lists them on stdout, asks unless --yes, and builds the helper's image if it is
/// missing. Without that image it goes on, and says which faults are lost.
[[nodiscard]] Result<Attachment> attach_containers(const ContainerFlags& flags,
                                                   const AttachContext& context,
                                                   const Installation& installation,
                                                   const Interrupt& interrupt);

}  // namespace faultline::cli
