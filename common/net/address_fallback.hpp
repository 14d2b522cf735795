#pragma once

#include <cstddef>
#include <string>
#include <utility>

#include "common/net/address_book.hpp"

namespace faultline::net {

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
