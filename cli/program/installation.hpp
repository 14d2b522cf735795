#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/result.hpp"

namespace faultline::cli {

/// Finds the other parts of Faultline below the prefix of this program, wherever that has been
/// moved to. A build folder has the same layout. Paths are absolute. A missing part is the error
/// `not_found`, with a sentence that says how to get the part.
class Installation {
 public:
  /// Returns the installation of the running program, which is PREFIX/bin/faultline.
  [[nodiscard]] static Installation of_this_program();
  /// `search_path` lists the folders in which to look for other programs, in the format of PATH.
  explicit Installation(std::filesystem::path prefix, std::string search_path = {})
      : prefix_(std::move(prefix)), search_path_(std::move(search_path)) {}

  [[nodiscard]] const std::filesystem::path& prefix() const { return prefix_; }

  /// Returns the path of a Faultline program, such as "crdbsim" or "faultline-nethold". It looks in
  /// bin, libexec/faultline and lib/faultline-chaosd.
  [[nodiscard]] Result<std::string> program(std::string_view name) const;
  /// Returns the path of one of the system's programs, or an empty string if there is none.
  [[nodiscard]] std::string in_search_path(std::string_view name) const;
  /// Returns the path of the Caddy that comes with Faultline, or else of the system's Caddy.
  [[nodiscard]] Result<std::string> caddy() const;
  /// Returns the path of an entry of share/faultline, such as "scenarios" or "Caddyfile".
  [[nodiscard]] Result<std::string> shared(std::string_view name) const;
  /// Returns the folder of the built web UI: `chosen`, or the installed one if `chosen` is empty.
  [[nodiscard]] Result<std::string> page(const std::string& chosen = {}) const;

 private:
  [[nodiscard]] Error missing(const std::filesystem::path& path, std::string_view package) const;

  std::filesystem::path prefix_;
  std::string search_path_;
};

/// Returns whether `path` is a regular file that this user may execute.
[[nodiscard]] bool is_runnable_file(const std::filesystem::path& path);

}  // namespace faultline::cli
