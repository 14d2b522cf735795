#include "common/net/tcp_socket.hpp"

#include <algorithm>
#include <array>
#include <cstring>

#include <linux/filter.h>
#include <linux/inet_diag.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include "common/base/descriptor.hpp"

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
  const bool is_open = answer.socket.idiag_inode != 0 && answer.socket.idiag_state != TCP_LISTEN;
  return TcpSocket{is_open ? std::optional{answer.socket.idiag_uid} : std::nullopt,
                   std::chrono::milliseconds{info.tcpi_last_data_recv}};
}

bool silence(int socket) {
  sock_filter drop{BPF_RET, 0, 0, 0};
  const sock_fprog filter{1, &drop};
  return ::setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) == 0;
}

void listen_again(int socket) {
  const int one = 1;
  if (::setsockopt(socket, SOL_SOCKET, SO_DETACH_FILTER, &one, sizeof one) != 0) return;
  (void)::setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &one, sizeof one);
  (void)::setsockopt(socket, IPPROTO_TCP, TCP_KEEPIDLE, &one, sizeof one);
}

}  // namespace faultline::net
