#include "cli/program/installation.hpp"

#include <unistd.h>

#include <cstdlib>
#include <system_error>

#include "common/base/text.hpp"

namespace faultline::cli {

namespace {

std::string_view package_with(std::string_view name) {
  if (name == "faultline-nethold") return "faultline-chaosd";
  if (name == "crdbsim") return "faultline-simulator";
  if (name == "runbooks" || name == "Caddyfile") return "faultline-page";
  return name.starts_with("faultline-") ? name : "faultline";
}

}  // namespace

bool is_runnable_file(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored) && access(path.c_str(), X_OK) == 0;
}

Installation Installation::of_this_program() {
  std::error_code ignored;
  const auto self = std::filesystem::read_symlink("/proc/self/exe", ignored);
  const char* search_path = std::getenv("PATH");
  return Installation{self.parent_path().parent_path(), search_path == nullptr ? "" : search_path};
}

Result<std::string> Installation::program(std::string_view name) const {
  for (const char* folder : {"bin", "libexec/faultline", "lib/faultline-chaosd"}) {
    const auto path = prefix_ / folder / name;
    if (is_runnable_file(path)) return path.string();
  }
  return missing(prefix_ / "bin" / name, package_with(name));
}

std::string Installation::in_search_path(std::string_view name) const {
  for (const auto folder : split(search_path_, ':')) {
    const auto path = std::filesystem::path{folder} / name;
    if (path.is_absolute() && is_runnable_file(path)) return path.string();
  }
  return "";
}

Result<std::string> Installation::caddy() const {
  if (auto ours = program("caddy")) return ours;
  if (auto path = in_search_path("caddy"); !path.empty()) return path;
  return Error{ErrorCode::not_found,
               "caddy is missing, which serves the web UI: install the package caddy, or put the "
               "program into a folder of PATH"};
}

Result<std::string> Installation::shared(std::string_view name) const {
  const auto path = prefix_ / "share/faultline" / name;
  std::error_code ignored;
  if (std::filesystem::exists(path, ignored)) return path.string();
  return missing(path, package_with(name));
}

Result<std::string> Installation::page(const std::string& chosen) const {
  std::error_code ignored;
  const auto folder = chosen.empty() ? prefix_ / "share/faultline/page"
                                     : std::filesystem::absolute(chosen, ignored);
  if (std::filesystem::is_regular_file(folder / "index.html", ignored)) return folder.string();
  return missing(folder / "index.html", "faultline-page");
}

Error Installation::missing(const std::filesystem::path& path, std::string_view package) const {
  if (prefix_.empty()) {
    return {ErrorCode::not_found, "cannot find the other parts of Faultline: mount /proc"};
  }
  std::error_code ignored;
  std::string remedy = "unpack the entire archive of Faultline, or run `make install` again";
  if (prefix_ == "/usr") remedy = "install the package " + std::string{package};
  if (std::filesystem::exists(prefix_ / "CMakeCache.txt", ignored)) {
    remedy = path.filename() == "faultline-nethold" ? "`make helper` builds it"
                                                    : "`make demo` or `make build` builds it";
  }
  return {ErrorCode::not_found, path.string() + " is missing: " + remedy};
}

}  // namespace faultline::cli
