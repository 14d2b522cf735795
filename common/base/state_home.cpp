#include "common/base/state_home.hpp"

#include <cstdlib>

#include <pwd.h>
#include <unistd.h>

namespace faultline {

std::filesystem::path state_home() {
  const auto path_in = [](const char* variable) {
    const char* value = std::getenv(variable);
    return std::filesystem::path{value == nullptr ? "" : value};
  };
  // The XDG specification says to ignore a relative path.
  auto folder = path_in("XDG_STATE_HOME");
  if (!folder.is_absolute()) {
    // A service has no HOME, and must still find what its user's commands have stored.
    const auto* account = ::getpwuid(::geteuid());
    const auto home = path_in("HOME");
    folder = (home.empty() && account != nullptr ? account->pw_dir : home) / ".local/state";
  }
  return folder.is_absolute() ? folder / "faultline" : "";
}

}  // namespace faultline
