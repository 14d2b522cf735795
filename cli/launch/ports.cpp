#include "cli/launch/ports.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <iterator>

namespace faultline::cli::launch {

namespace {

constexpr int kLastPort = 65'535;
constexpr int kPortsTriedMost = 500;

template <class Address>
int error_of_bind(const Descriptor& socket, const Address& address) {
  const auto* generic = reinterpret_cast<const sockaddr*>(&address);
  return socket && bind(socket.get(), generic, sizeof address) == 0 ? 0 : errno;
}

/// Returns 0 if a server could listen on the port now, and otherwise errno.
int error_of_listening(const std::string& host, int port) {
  const Descriptor trial{socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  const int on = 1;
  setsockopt(trial.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  inet_pton(AF_INET, host.c_str(), &address.sin_addr);
  return error_of_bind(trial, address);
}

/// Claims the port by binding an abstract Unix socket, which the kernel frees however its holder
/// ends. Returns true if the port is already claimed.
bool is_claimed_by_another(const Descriptor& claim, int port) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::ranges::copy("faultline-port-" + std::to_string(port), &address.sun_path[1]);
  return error_of_bind(claim, address) == EADDRINUSE;
}

Error port_problem(const PortRequest& wish, int port, int code) {
  const auto subject = "port " + std::to_string(port) + " for " + wish.user;
  auto other = "choose another port with " + wish.setting;
  if (wish.count > 1) other += " (the first of " + std::to_string(wish.count) + ")";
  if (code == EADDRINUSE) {
    return {ErrorCode::conflict, subject + " is in use by another program: stop it, or " + other};
  }
  return {ErrorCode::unavailable,
          subject + " cannot be used (" + std::strerror(code) + "): " + other};
}

}  // namespace

Status Ports::take(const std::vector<PortRequest*>& wishes) {
  auto in_order = wishes;
  std::stable_partition(in_order.begin(), in_order.end(),
                        [](const PortRequest* wish) { return wish->is_fixed; });
  for (PortRequest* wish : in_order) {
    const auto as_wished = take_row(*wish);
    bool is_taken = as_wished.has_value();
    for (int tried = 0; !is_taken && !wish->is_fixed && tried < kPortsTriedMost; ++tried) {
      ++wish->first;
      is_taken = take_row(*wish).has_value();
    }
    if (!is_taken) return as_wished.error();
  }
  return kDone;
}

Status Ports::take_row(const PortRequest& wish) {
  std::vector<Descriptor> row;
  for (int port = wish.first; port < wish.first + wish.count; ++port) {
    if (port > kLastPort) return port_problem(wish, port, ERANGE);
    row.emplace_back(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const int code =
        is_claimed_by_another(row.back(), port) ? EADDRINUSE : error_of_listening(wish.host, port);
    if (code != 0) return port_problem(wish, port, code);
  }
  std::ranges::move(row, std::back_inserter(claims_));
  return kDone;
}

}  // namespace faultline::cli::launch
