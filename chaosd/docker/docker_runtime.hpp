#pragma once

#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>

#include "chaosd/docker/docker_engine.hpp"
#include "chaosd/docker/docker_holds.hpp"
#include "chaosd/docker/docker_json.hpp"
#include "chaosd/docker/node_json.hpp"

namespace faultline::chaos {

/// Lists the only containers that chaosd may break, in place of those with its label. The list
/// holds full ids, so a container that takes the name of a listed container is not in it.
struct ClosedList {
  std::set<std::string> ids = {};  ///< Empty: there is no list, and the label decides.
  /// Unlisted containers on which the journal has an open fault. chaosd may undo that fault.
  std::set<std::string> left_over = {};

  [[nodiscard]] bool is_used() const { return !ids.empty(); }
};

/// Returns whether `id` is 64 hexadecimal digits. Docker tries anything shorter as a name first.
[[nodiscard]] inline bool is_full_id(std::string_view id) {
  return id.size() == 64 && id.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

/// The node that was last found in each container, by its id. All threads share it, so that an
/// injection does not read again what its plan has read.
struct KnownNodes {
  struct Entry {
    std::string instance;  ///< The run in which it was found.
    ContainerNode node;
    std::vector<std::string> places = {};  ///< See places_of_process(); empty: not read yet.
    std::string places_of_run = {};        ///< Podman may list the same pid in the next run.
  };
  std::mutex mutex;
  std::map<std::string, Entry> entries;
};

/// What a helper has last found out about the Engine's machine. All threads share it.
struct KnownAbilities {
  std::mutex mutex;
  MissingAbilities missing;
  SteadyTime valid_until;
};

struct DockerOptions {
  std::string host = "unix:///var/run/docker.sock";  ///< Or tcp://host:port.
  std::string label{kDefaultTargetLabel};            ///< Opt-in label; its value must be "true".
  std::string helper_image;                          ///< For network and disk faults.
  std::shared_ptr<const net::TlsTrust> tls = {};     ///< For tcp; null: plain HTTP.
  HostAccess access = {};
  ClosedList only = {};  ///< If it is used, `label` only names the owner of helpers and marks.
  std::shared_ptr<KnownNodes> nodes = std::make_shared<KnownNodes>();
  std::shared_ptr<KnownAbilities> abilities = std::make_shared<KnownAbilities>();
  std::string state_folder = {};  ///< That of chaosd, with its journal.
};

/// The containers of one Docker Engine. `invalid` if the options cannot be used. `book` and the
/// gate outlive it.
[[nodiscard]] Result<std::unique_ptr<Runtime>> make_docker_runtime(const DockerOptions& options,
                                                                   net::AddressBook& book);

}  // namespace faultline::chaos
