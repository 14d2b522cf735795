#include "chaosd/nethold/sockets.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>

#include <linux/filter.h>
#include <linux/netfilter_ipv4.h>
#include <net/ethernet.h>
#include <netinet/tcp.h>
#include <poll.h>

#include "chaosd/nethold/netlink.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/text.hpp"
#include "common/net/tcp_socket.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline::nethold {

namespace {

namespace ip = boost::asio::ip;
using namespace std::chrono_literals;
using namespace std::string_literals;
using netlink::bytes_of;

Error refused_by_kernel() {
  return {ErrorCode::upstream, "a raw socket failed: " + std::generic_category().message(errno)};
}

/// Reads 4 or 16 bytes. An IPv4 address in the form of IPv6 becomes one of IPv4.
ip::address address_from(std::string_view bytes) {
  const auto whole = (bytes.size() == 4 ? std::string(10, '\0') + "\xff\xff" : "").append(bytes);
  ip::address_v6::bytes_type all{};
  std::memcpy(all.data(), whole.data(), std::min(whole.size(), all.size()));
  const ip::address_v6 address{all};
  if (!address.is_v4_mapped()) return address;
  return ip::make_address_v4(ip::v4_mapped, address);
}

std::string address_bytes(const tcp::endpoint& end) {
  const auto address = end.address();
  return address.is_v4() ? bytes_of(address.to_v4().to_bytes())
                         : bytes_of(address.to_v6().to_bytes());
}

/// Reads "0100007F:6691" of /proc/net/tcp, whose address is in words of this machine's byte order.
tcp::endpoint endpoint_from(std::string_view text) {
  constexpr int kHex = 16;
  constexpr std::size_t kWordDigits = 8;
  const auto parts = split(text, ':');
  std::string bytes;
  for (std::size_t at = 0; at < parts.front().size(); at += kWordDigits) {
    const auto word = parse_integer<std::uint32_t>(parts.front().substr(at, kWordDigits), kHex);
    bytes += bytes_of(word.value_or(0));
  }
  return {address_from(bytes), parse_integer<std::uint16_t>(parts.back(), kHex).value_or(0)};
}

std::uint16_t word_at(std::string_view bytes, std::size_t at) {
  return static_cast<std::uint16_t>(static_cast<unsigned char>(bytes[at]) * 256U +
                                    static_cast<unsigned char>(bytes[at + 1]));
}

/// Returns the Internet checksum of an even number of bytes, in the network's byte order.
std::string checksum(std::string_view bytes) {
  std::uint32_t sum = 0;
  for (std::size_t at = 0; at < bytes.size(); at += 2) sum += word_at(bytes, at);
  return bytes_of(htons(static_cast<std::uint16_t>(0xffffU - sum % 0xffffU)));
}

/// Returns the size of a packet's IP header.
std::size_t ip_header_size(std::string_view packet) {
  const unsigned first = word_at(packet, 0);
  return first >> 12U == 4 ? 4 * ((first >> 8U) & 0xfU) : 40;
}

/// Opens a socket that gets a copy of every packet, from its IP header on.
Descriptor open_tap() {
  constexpr int kBufferBytes = 8 << 20;
  Descriptor tap{::socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, htons(ETH_P_ALL))};
  if (tap)
    (void)::setsockopt(tap.get(), SOL_SOCKET, SO_RCVBUFFORCE, &kBufferBytes, sizeof kBufferBytes);
  return tap;
}

/// The headers of a TCP packet.
struct Segment {
  Link link;               ///< Its sender is `remote`.
  bool is_marked = false;  ///< It has kOwnTrafficClass.
  std::uint32_t sequence = 0;
  std::uint32_t acknowledged = 0;
  unsigned flags = 0;
};

std::optional<Segment> segment_in(std::string_view packet) {
  const unsigned first = word_at(packet, 0);
  const bool is_v4 = first >> 12U == 4;
  if (packet[is_v4 ? 9 : 6] != IPPROTO_TCP) return std::nullopt;
  const std::size_t size = is_v4 ? 4 : 16;
  const std::size_t source = is_v4 ? 12 : 8;
  const std::size_t ports = ip_header_size(packet);
  const Link link{{address_from(packet.substr(source + size, size)), word_at(packet, ports + 2)},
                  {address_from(packet.substr(source, size)), word_at(packet, ports)}};
  const auto number_at = [&](std::size_t at) {
    return word_at(packet, ports + at) * 0x10000U + word_at(packet, ports + at + 2);
  };
  // The last two bits of the class signal congestion.
  return Segment{link, ((is_v4 ? first : first >> 4U) & 0xfcU) == net::kOwnTrafficClass,
                 number_at(4), number_at(8), word_at(packet, ports + 12)};
}

/// Returns the start of a TCP packet without data, up to its ports. The kernel completes the header
/// of IPv4.
std::string packet_start(const tcp::endpoint& from, const tcp::endpoint& to) {
  // These are for 20 bytes of TCP and 64 hops.
  const auto header =
      to.address().is_v4() ? "\x45\0\0\x28\0\0\0\0\x40\x06\0\0"s : "\x60\0\0\0\0\x14\x06\x40"s;
  return header + address_bytes(from) + address_bytes(to) + bytes_of(htons(from.port())) +
         bytes_of(htons(to.port()));
}

/// A packet that cannot be sent is no error. It gets no answer, which tells enough.
Status send_raw(int protocol, const std::string& packet, const ip::address& to, int times = 1) {
  const tcp::endpoint host{to, 0};
  const Descriptor raw{::socket(host.protocol().family(), SOCK_RAW | SOCK_CLOEXEC, protocol)};
  if (!raw) return refused_by_kernel();
  while (times-- > 0) {
    (void)::sendto(raw.get(), packet.data(), packet.size(), MSG_DONTWAIT, host.data(),
                   static_cast<socklen_t>(host.size()));
  }
  return kDone;
}

/// Nudges the remote ends of `links` that are not in `heard`, and waits until they are. `heard`
/// gets the first segment of every sender, because one that has answered another helper ignores us.
void await_answers(std::set<Link> links, const Descriptor& tap, std::chrono::milliseconds patience,
                   std::map<Link, Segment>& heard) {
  constexpr int kReadsMax = 100'000;
  std::erase_if(links, [&](const Link& link) { return heard.contains(link); });
  for (const Link& link : links) (void)nudge(link.local, link.remote);
  const auto until = std::chrono::steady_clock::now() + patience;
  for (int reads = 0; reads < kReadsMax && !links.empty(); ++reads) {
    const auto left = (until - std::chrono::steady_clock::now()) / 1ms;
    pollfd readable{tap.get(), POLLIN, 0};
    if (::poll(&readable, 1, std::max(0, static_cast<int>(left))) <= 0) break;
    std::array<char, 80> headers{};
    (void)!::recv(tap.get(), headers.data(), headers.size(), MSG_DONTWAIT);
    const auto seen = segment_in({headers.data(), headers.size()});
    if (!seen || (seen->flags & TH_SYN) != 0) continue;
    heard.emplace(seen->link, *seen);
    links.erase(seen->link);
  }
}

/// Makes the sender of `sent` repeat at once what `reply` does not acknowledge. For each ICMP
/// "destination unreachable" about that data, TCP undoes one doubling of its timer (RFC 6069).
void hurry(const Segment& sent, const Segment& reply) {
  constexpr int kDoublingsMax = 16;
  if (((sent.flags | reply.flags) & TH_RST) != 0 ||
      static_cast<std::int32_t>(sent.sequence - reply.acknowledged) <= 0)
    return;
  const auto& [to, from] = sent.link;
  const bool is_v4 = from.address().is_v4();
  const auto kind = is_v4 ? "\3\1"s : "\1\0"s;  // The kernel corrects the checksum of IPv6.
  const auto body = "\0\0\0\0"s + packet_start(from, to) + bytes_of(htonl(reply.acknowledged));
  (void)send_raw(is_v4 ? int{IPPROTO_ICMP} : int{IPPROTO_ICMPV6},
                 kind + checksum(kind + body) + body, from.address(), kDoublingsMax);
}

}  // namespace

Sockets list_sockets() {
  Sockets all;
  for (const char* const path : {"/proc/self/net/tcp", "/proc/self/net/tcp6"}) {
    std::ifstream table{path};
    for (std::string line; std::getline(table, line);) {
      std::array<std::string, 4> fields;  // A number, the two ends, and the state.
      std::istringstream{line} >> fields[0] >> fields[1] >> fields[2] >> fields[3];
      const Link link{endpoint_from(fields[1]), endpoint_from(fields[2])};
      if (link.local.address().is_loopback()) continue;
      if (fields[3] == "0A") all.listeners.insert(link.local);
      if (fields[3] == "01" && link.local.address() != link.remote.address())
        all.links.insert(link);
    }
  }
  return all;
}

std::optional<std::int64_t> count_accepted() {
  constexpr std::size_t kPassiveOpens = 6;
  std::ifstream table{"/proc/self/net/snmp"};
  // The first line of a protocol has the names of the numbers in its second.
  for (std::string line; std::getline(table, line);) {
    const auto fields = split(line, ' ');
    if (fields.front() != "Tcp:" || fields.size() <= kPassiveOpens) continue;
    if (const auto count = parse_integer(fields[kPassiveOpens])) return count;
  }
  return std::nullopt;
}

Status nudge(const tcp::endpoint& from, const tcp::endpoint& to) {
  const auto start = packet_start(from, to);
  // Sequence numbers of 0, a header of 5 words, the flags, and a window.
  const auto rest = std::string(8, '\0') + '\x50' + static_cast<char>(TH_SYN | TH_ACK) + "\xff\xff";
  const auto addresses_and_ports = start.substr(to.address().is_v4() ? 12 : 8);
  const auto sum = checksum("\0\x06\0\x14"s + addresses_and_ports + rest);
  return send_raw(IPPROTO_RAW, start + rest + sum + "\0\0"s, to.address());
}

Result<std::map<Link, bool>> marks_among(std::set<Link> links) {
  const Descriptor tap = open_tap();
  if (!tap) return refused_by_kernel();
  std::map<Link, bool> marks;
  const auto until = std::chrono::steady_clock::now() + 1s;
  while (!links.empty() && std::chrono::steady_clock::now() < until) {
    const auto open = list_sockets().links;
    std::erase_if(links, [&](const Link& link) { return !open.contains(link); });
    std::map<Link, Segment> heard;
    await_answers(links, tap, 200ms, heard);
    for (const auto& [link, answer] : heard) {
      if (links.erase(link) > 0) marks[link] = answer.is_marked;
    }
  }
  return marks;
}

/// The two ACKs that the nudges cause tell each end what the other has received, and let it send
/// what it has not sent yet. They also show whether data is missing.
void resume(std::set<Link> links) {
  const Descriptor tap = links.empty() ? Descriptor{} : open_tap();
  if (!tap) return;
  std::map<Link, Segment> heard;
  // The last round is for an end whose answer was dropped, and which gives no other for 500 ms.
  for (const auto patience : {100ms, 420ms, 100ms}) {
    await_answers(links, tap, patience, heard);
    // A silent peer may have a fault of its own, at whose end our side must be free to answer.
    std::set<Link> reversed;
    for (const Link& link : links) {
      if (heard.contains(link)) reversed.insert({link.remote, link.local});
    }
    await_answers(reversed, tap, patience, heard);
    for (const Link& link : reversed) {
      if (!heard.contains(link)) continue;
      const Segment& theirs = heard.at({link.remote, link.local});
      hurry(theirs, heard.at(link));
      hurry(heard.at(link), theirs);
      links.erase(theirs.link);
    }
  }
}

Result<Descriptor> tap_logins() {
  std::array<sock_filter, 17> program{{
      {BPF_LDX | BPF_IMM, 0, 0, 40},  // X is the size of the IP header: that of IPv6,
      {BPF_LD | BPF_B | BPF_ABS, 0, 0, 0},
      {BPF_JMP | BPF_JGE, 1, 0, 0x60},
      {BPF_LDX | BPF_B | BPF_MSH, 0, 0, 0},  // or that of IPv4.
      {BPF_LD | BPF_B | BPF_IND, 0, 0, 12},  // Add the size of the TCP header.
      {BPF_ALU | BPF_RSH, 0, 0, 4},
      {BPF_ALU | BPF_LSH, 0, 0, 2},
      {BPF_ALU | BPF_ADD | BPF_X, 0, 0, 0},
      {BPF_MISC | BPF_TAX, 0, 0, 0},
      {BPF_LD | BPF_H | BPF_IND, 0, 0, 4},  // The major version must be 3,
      {BPF_JMP | BPF_JEQ, 0, 5, 3},
      {BPF_LD | BPF_IND, 0, 0, 0},  // and the length that of a startup message.
      {BPF_JMP | BPF_JGT, 3, 0, pg::kStartupMax},
      {BPF_JMP | BPF_JGT, 0, 2, pg::kStartupHeaderBytes},
      {BPF_ALU | BPF_ADD | BPF_X, 0, 0, 0},
      {BPF_RET | BPF_A, 0, 0, 0},
      {BPF_RET, 0, 0, 0},
  }};
  const sock_fprog filter{program.size(), program.data()};
  Descriptor tap = open_tap();
  if (!tap || ::setsockopt(tap.get(), SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) != 0)
    return refused_by_kernel();
  return tap;
}

std::vector<Login> read_logins(const Descriptor& tap) {
  constexpr int kReadsMax = 10'000;
  std::vector<Login> all;
  for (int reads = 0; reads < kReadsMax; ++reads) {
    std::string packet(2048, '\0');
    if (::recv(tap.get(), packet.data(), packet.size(), MSG_DONTWAIT) <= 0) break;
    const auto sender = segment_in(packet);
    const auto segment = std::string_view{packet}.substr(ip_header_size(packet));
    auto parameters =
        pg::parameters_of(segment.substr(std::size_t{4} * (word_at(segment, 12) >> 12U)));
    if (sender && parameters.contains("user"))
      all.push_back({sender->link, sender->is_marked, parameters["application_name"]});
  }
  return all;
}

std::optional<tcp::endpoint> original_destination(int client,
                                                  const std::vector<std::int64_t>& ports) {
  tcp::endpoint found;
  auto size = static_cast<socklen_t>(found.capacity());
  if (::getsockname(client, found.data(), &size) != 0) return std::nullopt;
  const int level = found.protocol() == tcp::v6() ? IPPROTO_IPV6 : IPPROTO_IP;
  // The number is the same in both families.
  if (::getsockopt(client, level, SO_ORIGINAL_DST, found.data(), &size) != 0 ||
      std::find(ports.begin(), ports.end(), found.port()) == ports.end()) {
    return std::nullopt;
  }
  return found;
}

}  // namespace faultline::nethold
