#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "chaosd/docker/docker_engine.hpp"
#include "chaosd/docker/docker_host.hpp"
#include "common/base/result.hpp"

namespace faultline::cli {

/// The Docker Engine that the command `docker` would use.
struct EngineAddress {
  chaos::DockerHost host;
  std::string tls_folder;  ///< Empty without TLS.

  /// Returns a client for this Engine. `book` must outlive the client.
  [[nodiscard]] chaos::DockerEngine client(net::AddressBook& book) const;
  /// Returns the host on which the Engine publishes ports.
  [[nodiscard]] std::string machine() const;
  [[nodiscard]] std::vector<std::string> chaosd_arguments() const;
};

using Variables = std::function<std::string(const char* name)>;  ///< Returns "" if it is not set.

/// Uses DOCKER_HOST, else Docker's current context, else the usual socket. Fails with `invalid`.
[[nodiscard]] Result<EngineAddress> engine_address(const Variables& variables);
/// Finds the Engine from this program's environment and pings it. An error says what to do.
[[nodiscard]] Result<EngineAddress> find_engine(net::AddressBook& book);

/// Returns the deadline for a request to the Engine that begins now.
[[nodiscard]] Deadline engine_deadline();

}  // namespace faultline::cli
