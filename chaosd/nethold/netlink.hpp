#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/result.hpp"

struct nl_sock;

/// Speaks to nftables through libnl. Messages and attributes are byte strings, and a
/// list is their concatenation. The numbers come from <linux/netfilter/nf_tables.h>.
namespace faultline::nethold::netlink {

/// Returns the bytes of `value` in this machine's byte order.
template <class Value>
[[nodiscard]] std::string bytes_of(const Value& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

/// These four functions each encode one attribute, which must hold less than 64 KiB.
[[nodiscard]] std::string raw(int type, std::string_view bytes);
[[nodiscard]] std::string text(int type, const std::string& value);
[[nodiscard]] std::string number(int type, std::uint32_t value);
[[nodiscard]] std::string nested(int type, std::string_view attributes);
/// Returns the content of the attribute of that type, or an empty string if there is none.
[[nodiscard]] std::string_view content_of(int type, std::string_view attributes);

/// Encodes a request for the nftables family inet, which covers IPv4 and IPv6.
[[nodiscard]] std::string message(int type, int flags, std::string_view attributes);

/// A connection to the nftables of this network namespace, for one thread. The kernel's ENOENT is
/// `not_found`, a missing feature is `unsupported`, and its other errors are `upstream`.
class Socket {
 public:
  [[nodiscard]] static Result<Socket> create();

  /// Applies all of the messages, or none.
  [[nodiscard]] Status commit(const std::string& messages);
  /// Sends a request, and returns the attributes of each message of the answer.
  [[nodiscard]] Result<std::vector<std::string>> ask(const std::string& request);

 private:
  using Handle = std::unique_ptr<nl_sock, void (*)(nl_sock*)>;
  explicit Socket(Handle handle) : handle_(std::move(handle)) {}

  Handle handle_;
};

}  // namespace faultline::nethold::netlink
