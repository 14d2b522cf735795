#include "cli/program/local_token.hpp"

#include <pwd.h>
#include <unistd.h>

#include <cstdint>

#include "cli/launch/run_record.hpp"
#include "cli/launch/wiring.hpp"
#include "common/base/text.hpp"
#include "common/net/address_book.hpp"
#include "common/net/tcp_socket.hpp"

namespace faultline::cli {

namespace {

std::string token_file_for_port(const std::string& daemon, std::uint16_t port) {
  const auto user = net::listening_user(port);
  for (const auto& run : launch::announced_runs()) {
    // While its Caddy restarts, another user could take the port.
    if (run.port == port && user.value_or(::geteuid()) == ::geteuid())
      return run.folder + launch::kOperatorTokenFile;
  }
  const passwd* const account = user ? ::getpwuid(*user) : nullptr;
  const std::string name = account == nullptr ? "" : account->pw_name;
  const bool is_packaged = name == "faultline-page" || name == "faultline-" + daemon;
  return is_packaged ? "/etc/faultline/" + daemon + "/operator" : "";
}

}  // namespace

std::string local_token_file(const std::string& daemon, net::HttpService& service) {
  const auto to = net::parse_endpoint(service.endpoint);
  if (!to || service.is_https || (to->host != "localhost" && to->host != launch::kLoopback))
    return "";
  const auto port = parse_integer<std::uint16_t>(to->port).value_or(0);
  auto file = token_file_for_port(daemon, port);
  if (::access(file.c_str(), R_OK) != 0) return "";
  service.endpoint = launch::on_loopback(port);
  return file;
}

}  // namespace faultline::cli
