#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "chaosd/config.hpp"
#include "chaosd/docker/docker_runtime.hpp"
#include "chaosd/lifecycle/container_watch.hpp"
#include "chaosd/process/process_file.hpp"

namespace faultline::chaos {

/// Makes the runtimes that the flags ask for: each worker and each watch has its own. Outlives
/// them. One thread.
class Runtimes {
 public:
  /// `invalid` with the flag that is wrong. `config` and `book` outlive this.
  [[nodiscard]] static Result<Runtimes> create(const ChaosdConfig& config, net::AddressBook& book);

  /// What is to be done about the faults of an earlier run. One that is open outside the closed
  /// list is undone at once; only runtimes that are made after this call can do that.
  [[nodiscard]] std::vector<Recovered> recover(std::vector<FaultRecord> journal, const Now& now);

  /// The names of the Docker hosts; a single empty one if there is only one.
  [[nodiscard]] std::vector<std::string> hosts() const;
  /// For one worker.
  [[nodiscard]] Hosts make() const;
  /// For the watch of one host.
  [[nodiscard]] std::unique_ptr<Runtime> make_watched(std::size_t host) const {
    return hosts_[host].make(true);
  }
  /// In a journal that was written before the hosts had names, targets have none. Asks for two
  /// seconds at most: a target whose host does not answer stays as it is, and is then looked up on
  /// every host.
  [[nodiscard]] std::vector<FaultRecord> with_hosts(std::vector<FaultRecord> records) const;

 private:
  struct Host {
    std::string name;
    std::function<std::unique_ptr<Runtime>(bool always)> make;  ///< See HostAccess::always.
  };

  std::vector<Host> hosts_;
  std::unique_ptr<ClosedList> only_ = std::make_unique<ClosedList>();  ///< The hosts refer to it.
  std::vector<std::unique_ptr<HostGate>> gates_;  ///< One for each of several Docker hosts.
};

}  // namespace faultline::chaos
