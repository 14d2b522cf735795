#pragma once

#include <condition_variable>
#include <cstddef>
#include <functional>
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

/// Looks up the addresses of names on threads of its own, as many as there are lookups at once and
/// at most eight: getaddrinfo has no deadline, and a DNS server may take long to answer for a
/// stopped container. Keeps the last good answer. Any thread.
class AddressBook {
 public:
  using Addresses = std::vector<std::string>;  ///< Numeric, and at least one.
  struct Options {
    std::function<Result<Addresses>(const std::string& host)> look_up;
    milliseconds refresh_every{10'000};
    /// A name that has neither resolved nor been asked for in this time is gone.
    milliseconds forget_after{600'000};
  };

  AddressBook();  ///< With the system's resolver.
  explicit AddressBook(Options options) : options_(std::move(options)) {}
  ~AddressBook();
  AddressBook(const AddressBook&) = delete;
  AddressBook& operator=(const AddressBook&) = delete;

  /// The numeric addresses of `host`: at once if it is numeric or known, else
  /// after the first lookup, or `timeout` at `deadline`.
  [[nodiscard]] Result<Addresses> resolve(const std::string& host, Deadline deadline);
  /// Puts an address that did not answer behind the others of its name.
  void try_last(const std::string& host, const std::string& address);

 private:
  struct Entry {
    Addresses addresses;
    Addresses silent;  ///< Those of them that did not answer, the latest last.
    std::string error;
    bool looked_up = false;  ///< Successfully or not.
    bool is_being_looked_up = false;
    int callers_waiting = 0;
    SteadyTime next_lookup{};
    SteadyTime keep_until{};
  };
  using Entries = std::map<std::string, Entry>;

  // These three are called with the mutex held.
  void wake_a_thread(SteadyTime now);
  [[nodiscard]] Entries::iterator next_due();
  void store(Entries::iterator name, Result<Addresses> found);

  void run(const std::stop_token& stop);

  const Options options_;
  std::mutex mutex_;  // Guards entries_ and threads_.
  std::condition_variable_any changed_;
  Entries entries_;
  std::vector<std::jthread> threads_;  // Last: they stop and join before the rest is destroyed.
};

/// Chooses which address of a host one SQL or HTTP connection tries next. An address that does not
/// answer is left for the next one, and gets the remaining time if all others fail. One thread.
class AddressFallback {
 public:
  /// `book` must outlive this object.
  AddressFallback(AddressBook& book, std::string host, AddressBook::Addresses addresses)
      : book_(book), host_(std::move(host)), addresses_(std::move(addresses)) {}

  [[nodiscard]] const std::string& address() const { return addresses_[current_]; }

  /// Moves on to the next address. Returns false if there is none.
  [[nodiscard]] bool next() {
    if (is_last()) return false;
    ++current_;
    began_ = std::chrono::steady_clock::now();
    return true;
  }

  /// Returns when to give up on this address if it has not accepted the connection.
  [[nodiscard]] SteadyTime leave_at() const {
    constexpr milliseconds kPatience{1500};  // Linux repeats a lost SYN after one second.
    return is_last() ? SteadyTime::max() : began_ + kPatience;
  }

  /// Notes that this address did not answer. Later connections begin with another address, which
  /// helps those with a short deadline.
  void mark_silent() {
    book_.try_last(host_, address());
    if (!is_last() && !std::exchange(has_second_try_, true)) addresses_.push_back(address());
  }

 private:
  [[nodiscard]] bool is_last() const { return current_ + 1 == addresses_.size(); }

  AddressBook& book_;
  std::string host_;
  AddressBook::Addresses addresses_;
  std::size_t current_ = 0;
  SteadyTime began_ = std::chrono::steady_clock::now();
  bool has_second_try_ = false;
};

}  // namespace faultline::net
