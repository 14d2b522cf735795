#pragma once

#include <condition_variable>
#include <map>
#include <mutex>
#include <stop_token>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"

namespace faultline::net {

/// Where something listens: "host:port", "[v6]:port", or "unix:/path".
struct Endpoint {
  std::string host;  ///< Empty for a unix socket.
  std::string port;
  std::string path;  ///< Of a unix socket, else empty.
  [[nodiscard]] bool is_unix() const { return !path.empty(); }
  /// localhost or a loopback address: what is sent there does not leave this machine.
  [[nodiscard]] bool is_loopback() const;
};

[[nodiscard]] bool is_numeric(const std::string& host);  ///< An IPv4 or IPv6 address, no name.

/// Fails with `invalid` and a sentence that says what is expected.
[[nodiscard]] Result<Endpoint> parse_endpoint(std::string_view text);

/// Looks up the addresses of names, on a thread of its own, which starts with the first name:
/// getaddrinfo has no deadline, and a DNS server may take long to answer for a stopped container.
/// Keeps the last good answer. Any thread.
class AddressBook {
 public:
  AddressBook() = default;
  AddressBook(const AddressBook&) = delete;
  AddressBook& operator=(const AddressBook&) = delete;

  /// The numeric addresses of `host`: at once if it is numeric or known, else
  /// after the first lookup, or an error at `deadline`.
  [[nodiscard]] Result<std::vector<std::string>> resolve(const std::string& host,
                                                         Deadline deadline);

 private:
  struct Entry {
    std::vector<std::string> addresses;
    std::string error;
    bool looked_up = false;  ///< Successfully or not.
    SteadyTime next_lookup{};
  };

  void run(const std::stop_token& stop);

  std::mutex mutex_;  // Guards entries_.
  std::condition_variable_any changed_;
  std::map<std::string, Entry> entries_;
  std::jthread thread_;  // Last: stops and joins before the rest is destroyed.
};

}  // namespace faultline::net
