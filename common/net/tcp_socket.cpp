#include "common/net/tcp_socket.hpp"

#include <algorithm>
#include <array>
#include <cstring>

#include <linux/filter.h>
#include <linux/inet_diag.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <unistd.h>

#include "common/base/descriptor.hpp"
#include "common/base/text.hpp"

namespace faultline::net {

namespace {

/// Copies the address of one end, and returns its port.
in_port_t copy_end(const sockaddr& end, void* address) {
  const auto& four = reinterpret_cast<const sockaddr_in&>(end);
  if (end.sa_family == AF_INET) {
    std::memcpy(address, &four.sin_addr, sizeof(in_addr));
  } else {
    std::memcpy(address, &reinterpret_cast<const sockaddr_in6&>(end).sin6_addr, sizeof(in6_addr));
  }
  return four.sin_port;
}

bool is_on_loopback(const sockaddr_storage& end) {
  constexpr unsigned char kNetwork = 127;
  std::array<unsigned char, sizeof(in6_addr)> bytes{};
  copy_end(reinterpret_cast<const sockaddr&>(end), bytes.data());
  if (end.ss_family != AF_INET6) return end.ss_family == AF_INET && bytes[0] == kNetwork;
  const auto& six = reinterpret_cast<const sockaddr_in6&>(end).sin6_addr;
  return IN6_IS_ADDR_LOOPBACK(&six) || (IN6_IS_ADDR_V4MAPPED(&six) && bytes[12] == kNetwork);
}

/// The addresses of a connection.
struct Ends {
  sockaddr_storage here{};
  sockaddr_storage there{};

  sockaddr& ours() { return reinterpret_cast<sockaddr&>(here); }
  sockaddr& far() { return reinterpret_cast<sockaddr&>(there); }
  bool read(int socket) {
    socklen_t size = sizeof here;
    return ::getsockname(socket, &ours(), &size) == 0 && ::getpeername(socket, &far(), &size) == 0;
  }
};

}  // namespace

std::optional<TcpSocket> find_tcp_socket(const sockaddr& local, const sockaddr& remote) {
  struct {
    nlmsghdr header;
    inet_diag_req_v2 wanted;
  } question{
      {sizeof question, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST, 0, 0},
      {static_cast<__u8>(local.sa_family), IPPROTO_TCP, 1U << (INET_DIAG_INFO - 1), 0, ~0U, {}}};
  auto& id = question.wanted.id;
  id.idiag_sport = copy_end(local, id.idiag_src);
  id.idiag_dport = copy_end(remote, id.idiag_dst);
  id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
  struct {
    nlmsghdr header;
    inet_diag_msg socket;
    std::array<char, 2048> attributes;
  } answer{};
  const Descriptor kernel{::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG)};
  if (::send(kernel.get(), &question, sizeof question, 0) < 0 ||
      ::recv(kernel.get(), &answer, sizeof answer, MSG_DONTWAIT) < 0 ||
      answer.header.nlmsg_type != SOCK_DIAG_BY_FAMILY)
    return std::nullopt;
  tcp_info info{};
  auto left = std::ssize(answer.attributes);
  for (auto* one = reinterpret_cast<rtattr*>(answer.attributes.data()); RTA_OK(one, left);
       one = RTA_NEXT(one, left)) {
    if (one->rta_type == INET_DIAG_INFO)
      std::memcpy(&info, RTA_DATA(one), std::min(RTA_PAYLOAD(one), sizeof info));
  }
  const bool is_open = answer.socket.idiag_inode != 0;
  return TcpSocket{is_open ? std::optional{answer.socket.idiag_uid} : std::nullopt,
                   std::chrono::milliseconds{info.tcpi_last_data_recv},
                   answer.socket.idiag_state == TCP_LISTEN};
}

std::optional<uid_t> listening_user(std::uint16_t port) {
  const sockaddr_in at{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  const auto found = find_tcp_socket(reinterpret_cast<const sockaddr&>(at), {AF_INET, {}});
  return found ? found->owner : std::nullopt;
}

bool is_from_owner(int socket) {
  Ends ends;
  if (!ends.read(socket) || !is_on_loopback(ends.there)) return false;
  const auto far = find_tcp_socket(ends.far(), ends.ours());
  return far && !far->is_listener && (far->owner == ::geteuid() || far->owner == uid_t{0});
}

bool is_header_of_proxy(std::string_view name) {
  const auto plain = lower(name);
  return plain.starts_with("x-forwarded-") || plain == "forwarded" || plain == "via" ||
         plain == "x-real-ip";
}

/// A peer whose packets are dropped sends them ever more rarely, and may resume only two minutes
/// after the silence. So on loopback its packets arrive, and ours are dropped: they carry an option
/// to record their route that has no room for a second address. That needs no privilege.
bool silence(int socket) {
  constexpr std::array<unsigned char, 8> kShortRoute{IPOPT_RR, 8, IPOPT_MINOFF};
  Ends ends;
  const auto& six = reinterpret_cast<const sockaddr_in6&>(ends.there).sin6_addr;
  if (ends.read(socket) && is_on_loopback(ends.there) &&
      (ends.there.ss_family == AF_INET || IN6_IS_ADDR_V4MAPPED(&six)) &&
      ::setsockopt(socket, IPPROTO_IP, IP_OPTIONS, &kShortRoute, sizeof kShortRoute) == 0)
    return true;
  sock_filter drop{BPF_RET, 0, 0, 0};
  const sock_fprog filter{1, &drop};
  return ::setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) == 0;
}

bool listen_again(int socket) {
  const int one = 1;
  (void)::setsockopt(socket, IPPROTO_IP, IP_OPTIONS, nullptr, 0);
  (void)::setsockopt(socket, SOL_SOCKET, SO_DETACH_FILTER, &one, sizeof one);
  (void)::setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &one, sizeof one);
  (void)::setsockopt(socket, IPPROTO_TCP, TCP_KEEPIDLE, &one, sizeof one);
  Ends ends;
  if (!ends.read(socket)) return false;
  if (!is_on_loopback(ends.there) || !find_tcp_socket(ends.ours(), ends.far())) return true;
  const auto far = find_tcp_socket(ends.far(), ends.ours());
  return far && far->owner && !far->is_listener;
}

}  // namespace faultline::net
