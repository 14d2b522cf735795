#include "chaosd/nethold/netlink.hpp"

#include <cerrno>
#include <cstring>
#include <limits>

#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>
#include <sys/socket.h>

#include "common/base/result.hpp"

namespace faultline::nethold::netlink {

namespace {

using Message = std::unique_ptr<nl_msg, decltype(&nlmsg_free)>;

Message with_room_for(std::size_t bytes) {
  constexpr std::size_t kHeadersBytes = 64;
  Message made{nlmsg_alloc_size(kHeadersBytes + bytes), &nlmsg_free};
  FAULTLINE_ENSURE(made != nullptr, "libnl fails here only without memory");
  return made;
}

/// Returns the attributes of a message whose own header has `head_bytes`.
std::string attributes_of(nl_msg* message, int head_bytes) {
  const auto* const head = nlmsg_hdr(message);
  return {reinterpret_cast<const char*>(nlmsg_attrdata(head, head_bytes)),
          static_cast<std::size_t>(nlmsg_attrlen(head, head_bytes))};
}

std::string framed(int type, int flags, nfgenmsg about, std::string_view attributes) {
  auto payload = bytes_of(about).append(attributes);
  const auto made = with_room_for(payload.size());
  const auto* const head = nlmsg_put(made.get(), 0, 0, type, 0, NLM_F_REQUEST | flags);
  nlmsg_append(made.get(), payload.data(), payload.size(), NLMSG_ALIGNTO);
  return {reinterpret_cast<const char*>(head), head->nlmsg_len};
}

Error error_of(int reason) {
  auto code = reason == ENOENT ? ErrorCode::not_found : ErrorCode::upstream;
  if (reason == EOPNOTSUPP || reason == EAFNOSUPPORT) code = ErrorCode::unsupported;
  return {code, std::string{"nftables: "} + std::strerror(reason)};
}

int keep_answer(nl_msg* message, void* answers) {
  static_cast<std::vector<std::string>*>(answers)->push_back(
      attributes_of(message, sizeof(nfgenmsg)));
  return NL_OK;
}

/// Keeps the kernel's errno, of which libnl's own codes tell less.
int keep_first_error(sockaddr_nl* /*peer*/, nlmsgerr* error, void* first) {
  auto& reason = *static_cast<int*>(first);
  if (reason == 0) reason = -error->error;
  return NL_SKIP;
}

}  // namespace

std::string raw(int type, std::string_view bytes) {
  FAULTLINE_ENSURE(sizeof(nlattr) + bytes.size() <= std::numeric_limits<std::uint16_t>::max(),
                   "long lists are split");
  const auto made = with_room_for(bytes.size());
  nla_put(made.get(), type, static_cast<int>(bytes.size()), bytes.data());
  return attributes_of(made.get(), 0);
}

std::string text(int type, const std::string& value) { return raw(type, value + '\0'); }

std::string number(int type, std::uint32_t value) { return raw(type, bytes_of(htonl(value))); }

std::string nested(int type, std::string_view attributes) {
  return raw(type | NLA_F_NESTED, attributes);
}

std::string_view content_of(int type, std::string_view attributes) {
  const auto* const found = nla_find(reinterpret_cast<const nlattr*>(attributes.data()),
                                     static_cast<int>(attributes.size()), type);
  if (found == nullptr) return {};
  return {static_cast<const char*>(nla_data(found)), static_cast<std::size_t>(nla_len(found))};
}

std::string message(int type, int flags, std::string_view attributes) {
  return framed((NFNL_SUBSYS_NFTABLES << 8) | type, flags, {NFPROTO_INET, NFNETLINK_V0, 0},
                attributes);
}

Result<Socket> Socket::create() {
  constexpr std::size_t kDatagramBytesMax = 65'536;
  Handle handle{nl_socket_alloc(), &nl_socket_free};
  if (!handle || nl_connect(handle.get(), NETLINK_NETFILTER) < 0) return error_of(errno);
  nl_socket_set_nonblocking(handle.get());
  nl_socket_disable_seq_check(handle.get());
  nl_socket_set_msg_buf_size(handle.get(), kDatagramBytesMax);
  const int file = nl_socket_get_fd(handle.get());
  // With this option, an error message from the kernel does not repeat the request.
  const int yes = 1;
  ::setsockopt(file, SOL_NETLINK, NETLINK_CAP_ACK, &yes, sizeof yes);
  // A transaction must fit one datagram. In a user namespace, the system's limit on buffers holds.
  const int room = 4 << 20;
  if (::setsockopt(file, SOL_SOCKET, SO_SNDBUFFORCE, &room, sizeof room) != 0) {
    ::setsockopt(file, SOL_SOCKET, SO_SNDBUF, &room, sizeof room);
  }
  return Socket{std::move(handle)};
}

Status Socket::commit(const std::string& messages) {
  const nfgenmsg about{AF_UNSPEC, NFNETLINK_V0, htons(NFNL_SUBSYS_NFTABLES)};
  const auto answer = ask(framed(NFNL_MSG_BATCH_BEGIN, 0, about, "") + messages +
                          framed(NFNL_MSG_BATCH_END, 0, about, ""));
  return answer ? Status{kDone} : answer.error();
}

/// The kernel answers within send(), and continues a list within recv(), so there is no wait.
/// Everything is read even after an error, or the rest would be taken for the next answer.
Result<std::vector<std::string>> Socket::ask(const std::string& request) {
  auto* const socket = handle_.get();
  if (nl_sendto(socket, std::string{request}.data(), request.size()) < 0) return error_of(errno);
  std::vector<std::string> answers;
  int first_error = 0;
  nl_socket_modify_cb(socket, NL_CB_VALID, NL_CB_CUSTOM, keep_answer, &answers);
  nl_socket_modify_err_cb(socket, NL_CB_CUSTOM, keep_first_error, &first_error);
  for (int code = 0; (code = nl_recvmsgs_default(socket)) != -NLE_AGAIN;) {
    if (code < 0 && code != -NLE_NOMEM) return error_of(EBADMSG);
    if (code < 0 && first_error == 0) first_error = ENOBUFS;
  }
  if (first_error != 0) return error_of(first_error);
  return answers;
}

}  // namespace faultline::nethold::netlink
