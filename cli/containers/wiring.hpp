#pragma once

#include <string>
#include <vector>

#include "cli/containers/discovery.hpp"

namespace faultline::cli {

// These pure functions turn a Discovery into text for the user and settings for the daemons.

/// Describes the containers that may be broken, those left out, and the limits of this setup.
[[nodiscard]] std::string discovery_text(const Discovery& found);

/// Returns the exporter's flags that say where the nodes are.
[[nodiscard]] std::vector<std::string> seed_arguments(const Discovery& found);

/// Returns an argument of the exporter with a container's own address in place of its port on
/// localhost, if that can be reached. The Engine's proxy removes the mark by which faults spare us.
[[nodiscard]] std::string without_published_ports(std::string argument, const Discovery& found);

/// Returns chaosd's flag --docker.containers, which lists the only containers that it may break.
[[nodiscard]] std::string closed_list_argument(const Discovery& found);

/// Returns the contents of the exporter's --names.file. `present` holds the nodes that are now in
/// the networks of `found`. A name that several nodes share gets no address.
[[nodiscard]] std::string names_file_text(const Discovery& found,
                                          const std::vector<Container>& present);

}  // namespace faultline::cli
