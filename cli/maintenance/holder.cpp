#include "cli/maintenance/holder.hpp"

#include <array>

#include <pwd.h>
#include <unistd.h>

#include "common/api/reservations.hpp"

namespace faultline::cli {

std::string default_holder() {
  // A container may run as a user who has no name.
  const auto* account = ::getpwuid(::getuid());
  const std::string user = account != nullptr ? account->pw_name : std::to_string(::getuid());
  std::array<char, 256> host{};
  const bool has_host = ::gethostname(host.data(), host.size() - 1) == 0;
  return (has_host ? user + "@" + host.data() : user)
      .substr(0, api::ReserveRequest::kHolderBytesMax);
}

}  // namespace faultline::cli
