#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/result.hpp"

namespace faultline::cli {

/// Where the other parts of Faultline are: below the prefix of this program, wherever that has been
/// moved to. A build folder has the same layout. Paths are absolute. What is missing is
/// `not_found`, with a sentence that says how to get it.
class Installation {
 public:
  /// That of the running program, PREFIX/bin/faultline.
  [[nodiscard]] static Installation of_this_program();
  /// `search_path`: as PATH, for Caddy.
  explicit Installation(std::filesystem::path prefix, std::string search_path = {})
      : prefix_(std::move(prefix)), search_path_(std::move(search_path)) {}

  [[nodiscard]] const std::filesystem::path& prefix() const { return prefix_; }

  /// One of ours, such as "crdbsim" or "faultline-nethold": in bin, libexec/faultline or
  /// lib/faultline-chaosd.
  [[nodiscard]] Result<std::string> program(std::string_view name) const;
  /// The one that comes with Faultline, else the system's.
  [[nodiscard]] Result<std::string> caddy() const;
  /// A file or folder in share/faultline: "scenarios", "runbooks", "Caddyfile".
  [[nodiscard]] Result<std::string> shared(std::string_view name) const;
  /// The folder of the built page; `chosen` replaces ours unless it is empty.
  [[nodiscard]] Result<std::string> page(const std::string& chosen = {}) const;

 private:
  [[nodiscard]] Error missing(const std::filesystem::path& path, std::string_view package) const;

  std::filesystem::path prefix_;
  std::string search_path_;
};

}  // namespace faultline::cli
