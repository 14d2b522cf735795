#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "chaosd/docker/docker_engine.hpp"
#include "cli/containers/container.hpp"
#include "common/base/result.hpp"

namespace faultline::cli {

/// Selects the user's containers. Given both patterns and a project, a container must match both.
struct ContainerChoice {
  std::vector<std::string> patterns;  ///< Shell patterns for container names.
  std::string compose_project;
  bool has_url = false;           ///< --url says how to log in, and where.
  bool has_certificates = false;  ///< --cockroach.certs-dir says how to log in.
  bool waits = false;             ///< There is still time to wait for nodes that start late.
};

/// Holds what discovery needs to know about this machine's network.
struct ThisMachine {
  enum class Dialled : std::uint8_t { nothing, refused, connected };

  std::string engine;                  ///< The host on which the Engine publishes ports.
  std::vector<std::string> addresses;  ///< The IPv4 addresses of this machine's interfaces.
  std::function<Dialled(const std::string& endpoint)> dial;

  /// Reads this machine's addresses and sets up `dial`. `book` must outlive the result.
  [[nodiscard]] static ThisMachine look(std::string engine, net::AddressBook& book);
};

struct FoundNode {
  Container container;
  std::string network;  ///< The network through which this machine reaches the node, or "".
};

/// A container that matches but will not be broken, and the reason.
struct LeftOut {
  std::string name;
  std::string why;
};

/// The result of `discover`.
struct Discovery {
  std::vector<FoundNode> nodes;  ///< Sorted by name; empty only while some are awaited.
  std::vector<LeftOut> left_out;
  std::vector<std::string> awaited;  ///< Containers whose node has not started yet.
};

/// Finds the nodes among the containers that match, and how to reach each. It changes nothing. A
/// node that is down counts only if a Faultline fault took it down. An error says what to do.
[[nodiscard]] Result<Discovery> discover(chaos::DockerEngine& engine, const ContainerChoice& choice,
                                         const ThisMachine& machine);

/// Returns whether `address` is in `subnet`, such as "172.18.0.0/16". It supports only IPv4.
[[nodiscard]] bool is_in_subnet(const std::string& address, const std::string& subnet);

}  // namespace faultline::cli
