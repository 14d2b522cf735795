#pragma once

#include <stop_token>
#include <string>
#include <thread>

#include "cli/containers/discovery.hpp"
#include "cli/containers/engine.hpp"
#include "common/base/result.hpp"
#include "common/net/address_book.hpp"

namespace faultline::cli {

/// Keeps the exporter's --names.file up to date, because a restarted container may get another
/// address, even its neighbour's. The file lists every node in the cluster's networks, including
/// nodes that Faultline must not break. This class only reads from the Engine.
class NameKeeper {
 public:
  NameKeeper(EngineAddress address, Discovery found, std::string path);

  /// Writes the file if its contents would change. Do not call it after `follow`.
  [[nodiscard]] Status step(const std::stop_token& stop = {});
  /// Starts a thread that updates the file whenever a container starts or ends. While the Engine
  /// does not answer, the file stays as it is.
  void follow();

 private:
  [[nodiscard]] Result<std::vector<Container>> present_nodes(const std::stop_token& stop);
  void run(const std::stop_token& stop);

  const EngineAddress address_;
  const Discovery found_;
  const std::string path_;
  net::AddressBook book_;
  chaos::DockerEngine engine_;
  std::string written_;
  std::jthread thread_;  // Declared last, so that it joins before the rest is destroyed.
};

}  // namespace faultline::cli
