#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "chaosd/docker/docker_engine.hpp"
#include "cli/program/installation.hpp"
#include "common/base/result.hpp"

namespace faultline::cli {

/// The image of faultline-nethold, chaosd's helper for network and disk faults: the installed
/// program and its libraries. It is made without a registry and without the command `docker`.
class HelperImage {
 public:
  /// Fails with `not_found` if the helper is not installed.
  [[nodiscard]] static Result<HelperImage> create(const Installation& installation);

  /// The name that chaosd uses without --docker.helper-image.
  [[nodiscard]] static std::string usual_name();
  /// A name that only an image of this very program has, so that no other image is replaced.
  [[nodiscard]] std::string own_name() const;

  /// Whether the Engine has an image of this very program under that name.
  [[nodiscard]] bool is_on(chaos::DockerEngine& engine, const std::string& name) const;
  [[nodiscard]] Status build(chaos::DockerEngine& engine, const std::string& name) const;

 private:
  HelperImage(std::vector<std::string> command, std::string program);

  std::vector<std::string> command_;  ///< What would run it with its libraries.
  std::string program_;               ///< The content.
  std::string digest_;
};

/// Fails with `unsupported` if the program with this content is known to be for another
/// architecture than the Engine's, such as "arm64". The Engine would label the image with its own,
/// and under QEMU the helper cannot reach nftables. Pure.
[[nodiscard]] Status check_architecture(const std::string& program, const std::string& of_engine);

/// By their path in the image, where the libraries are here; from what the loader prints for
/// LD_TRACE_LOADED_OBJECTS. Fails with `not_found` for one that is missing. Pure.
[[nodiscard]] Result<std::map<std::string, std::string>> libraries_in(std::string_view trace);

/// A tar archive of executable files that belong to root, from their contents by absolute path.
/// Fails with `invalid` for a path of 100 bytes or more. Pure.
[[nodiscard]] Result<std::string> tar_of(const std::map<std::string, std::string>& files);

}  // namespace faultline::cli
