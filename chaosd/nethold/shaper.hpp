#pragma once

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "chaosd/nethold/ruleset.hpp"

struct nl_sock;

namespace faultline::nethold {

/// How many bytes may be sent at once at this rate in bytes per second: at least one Ethernet
/// packet, and a hundredth of a second's worth for the kernel's timers.
[[nodiscard]] std::uint32_t burst_of(std::uint64_t rate);

/// A queueing discipline (htb, with our handle) at the root of every device of this network
/// namespace except loopback, through libnl. It only slows down packets that the nftables rules put
/// into its class. A device that already has a discipline of someone else is refused.
class Shaper {
 public:
  enum class Devices { all_but_loopback, loopback };  ///< loopback: to try the kernel.
  [[nodiscard]] static Result<Shaper> create(const Marks& marks, Devices which);

  /// For the effects rate and delay.
  [[nodiscard]] Status install(const chaos::NetRules& rules);
  /// The same on new devices, of networks that the target was attached to since.
  [[nodiscard]] Status extend(const chaos::NetRules& rules);
  /// Removes what has our handle; also success if there is nothing.
  [[nodiscard]] Status remove();
  /// Packets that wait in our class or have left it, on all devices; `not_found` if it is gone.
  [[nodiscard]] Result<std::int64_t> packets();

 private:
  using Socket = std::unique_ptr<nl_sock, void (*)(nl_sock*)>;
  Shaper(Socket socket, std::uint32_t major, Devices which)
      : socket_(std::move(socket)), major_(major), which_(which) {}
  [[nodiscard]] Result<std::vector<int>> devices();
  [[nodiscard]] Status install_on(int device, const chaos::NetRules& rules);
  [[nodiscard]] Status add_leaf(int device, const chaos::NetRules& rules);

  Socket socket_;
  std::uint32_t major_;
  Devices which_;
  std::vector<int> shaped_;  ///< Devices that it was installed on.
};

}  // namespace faultline::nethold
