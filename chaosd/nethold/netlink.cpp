#include "chaosd/nethold/netlink.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <limits>

#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <sys/socket.h>

#include "common/base/result.hpp"

namespace faultline::nethold::netlink {

namespace {

constexpr std::size_t kHeadBytes = sizeof(nlmsghdr) + sizeof(nfgenmsg);
constexpr std::size_t kDatagramBytesMax = 65'536;

std::size_t aligned(std::size_t size) { return (size + 3) / 4 * 4; }

template <class Value>
Value value_at(std::string_view bytes) {
  Value value{};
  bytes.copy(reinterpret_cast<char*>(&value), sizeof value);
  return value;
}

std::string framed(int type, int flags, nfgenmsg about, std::string_view attributes) {
  nlmsghdr head{};
  head.nlmsg_len = static_cast<std::uint32_t>(kHeadBytes + attributes.size());
  head.nlmsg_type = static_cast<std::uint16_t>(type);
  head.nlmsg_flags = static_cast<std::uint16_t>(NLM_F_REQUEST | flags);
  return bytes_of(head).append(bytes_of(about)).append(attributes);
}

Error error_of(int reason) {
  auto code = reason == ENOENT ? ErrorCode::not_found : ErrorCode::upstream;
  if (reason == EOPNOTSUPP || reason == EAFNOSUPPORT) code = ErrorCode::unsupported;
  return {code, std::string{"nftables: "} + std::strerror(reason)};
}

/// Appends the datagram's messages to `answers`. Returns the first errno that it reports, or 0.
int read_datagram(std::string_view bytes, std::vector<std::string>& answers) {
  while (!bytes.empty()) {
    const auto head = value_at<nlmsghdr>(bytes);
    if (head.nlmsg_len < kHeadBytes || head.nlmsg_len > bytes.size()) return EBADMSG;
    if (head.nlmsg_type != NLMSG_ERROR && head.nlmsg_type != NLMSG_DONE) {
      answers.emplace_back(bytes.substr(kHeadBytes, head.nlmsg_len - kHeadBytes));
    } else if (const int code = value_at<int>(bytes.substr(sizeof head)); code < 0) {
      return -code;
    }
    bytes.remove_prefix(std::min(aligned(head.nlmsg_len), bytes.size()));
  }
  return 0;
}

}  // namespace

std::string raw(int type, std::string_view bytes) {
  const std::size_t size = sizeof(nlattr) + bytes.size();
  FAULTLINE_ENSURE(size <= std::numeric_limits<std::uint16_t>::max(), "long lists are split");
  auto all = bytes_of(nlattr{static_cast<std::uint16_t>(size), static_cast<std::uint16_t>(type)});
  all.append(bytes).resize(aligned(size));
  return all;
}

std::string text(int type, const std::string& value) { return raw(type, value + '\0'); }

std::string number(int type, std::uint32_t value) { return raw(type, bytes_of(htonl(value))); }

std::string nested(int type, std::string_view attributes) {
  return raw(type | NLA_F_NESTED, attributes);
}

std::string_view content_of(int type, std::string_view attributes) {
  while (!attributes.empty()) {
    const auto head = value_at<nlattr>(attributes);
    if (head.nla_len < sizeof head || head.nla_len > attributes.size()) break;
    if ((head.nla_type & NLA_TYPE_MASK) == type) {
      return attributes.substr(sizeof head, head.nla_len - sizeof head);
    }
    attributes.remove_prefix(std::min(aligned(head.nla_len), attributes.size()));
  }
  return {};
}

std::string message(int type, int flags, std::string_view attributes) {
  return framed((NFNL_SUBSYS_NFTABLES << 8) | type, flags, {NFPROTO_INET, NFNETLINK_V0, 0},
                attributes);
}

Result<Socket> Socket::create() {
  Descriptor file{::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_NETFILTER)};
  if (!file) return error_of(errno);
  // With this option, an error message from the kernel does not repeat the request.
  const int yes = 1;
  ::setsockopt(file.get(), SOL_NETLINK, NETLINK_CAP_ACK, &yes, sizeof yes);
  // A transaction must fit one datagram. In a user namespace, the system's limit on buffers holds.
  const int room = 4 << 20;
  if (::setsockopt(file.get(), SOL_SOCKET, SO_SNDBUFFORCE, &room, sizeof room) != 0) {
    ::setsockopt(file.get(), SOL_SOCKET, SO_SNDBUF, &room, sizeof room);
  }
  return Socket{std::move(file)};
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
  if (::send(file_.get(), request.data(), request.size(), 0) < 0) return error_of(errno);
  std::vector<std::string> answers;
  std::string buffer(kDatagramBytesMax, '\0');
  int first_error = 0;
  for (;;) {
    const auto size = ::recv(file_.get(), buffer.data(), buffer.size(), 0);
    if (size < 0 && errno == EAGAIN) break;
    if (size < 0 && errno != ENOBUFS) return error_of(errno);
    const int reason =
        size < 0 ? ENOBUFS
                 : read_datagram({buffer.data(), static_cast<std::size_t>(size)}, answers);
    if (first_error == 0) first_error = reason;
  }
  if (first_error != 0) return error_of(first_error);
  return answers;
}

}  // namespace faultline::nethold::netlink
