#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "chaosd/docker/docker_engine.hpp"
#include "cli/program/installation.hpp"
#include "common/base/result.hpp"

namespace faultline::cli {

/// Builds the image of faultline-nethold, chaosd's helper for network and disk faults, from the
/// installed program and its libraries. It needs neither a registry nor the command `docker`.
class HelperImage {
 public:
  /// Reads the installed helper. Fails with `not_found` if it is not installed.
  [[nodiscard]] static Result<HelperImage> create(const Installation& installation);

  /// Returns the image name that chaosd uses without --docker.helper-image.
  [[nodiscard]] static std::string usual_name();
  /// Returns an image name that includes the helper's digest, so that no other image is replaced.
  [[nodiscard]] std::string own_name() const;

  /// Returns whether the Engine has an image of exactly this helper under `name`.
  [[nodiscard]] bool is_on(chaos::DockerEngine& engine, const std::string& name) const;
  [[nodiscard]] Status build(chaos::DockerEngine& engine, const std::string& name) const;

 private:
  HelperImage(std::vector<std::string> command, std::string program);

  std::vector<std::string> command_;  ///< The command that runs the helper with its libraries.
  std::string program_;               ///< The bytes of the helper's executable.
  std::string digest_;
};

/// Checks the executable in `program` against the Engine's architecture, such as "arm64". Fails
/// with `unsupported` if they are known to differ: the Engine would label the image with its own
/// architecture, and under QEMU the helper cannot reach nftables. Pure.
[[nodiscard]] Status check_architecture(const std::string& program, const std::string& of_engine);

/// Maps each library's path in the image to its path on this machine. `trace` is what the loader
/// prints for LD_TRACE_LOADED_OBJECTS. Fails with `not_found` if a library is missing. Pure.
[[nodiscard]] Result<std::map<std::string, std::string>> libraries_in(std::string_view trace);

/// Returns a tar archive of executables that belong to root. `files` maps absolute paths to
/// contents. Fails with `invalid` for a path of 100 bytes or more. Pure.
[[nodiscard]] Result<std::string> tar_of(const std::map<std::string, std::string>& files);

}  // namespace faultline::cli
