#pragma once

#include <cstdint>
#include <string>

#include "tests/unit/common/net/loopback_socket.hpp"

namespace faultline::test {

/// What a paused process looks like from outside: the kernel accepts, acknowledges,
/// and no answer ever comes.
class SilentListener {
 public:
  [[nodiscard]] const std::string& address() const { return address_; }
  /// Connections that wait to be accepted.
  [[nodiscard]] std::uint32_t waiting() const { return socket_.waiting(); }

 private:
  LoopbackSocket socket_{64};
  std::string address_ = "127.0.0.1:" + socket_.port();
};

}  // namespace faultline::test
