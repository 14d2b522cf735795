#include "chaosd/runtime/chaos_clock.hpp"

#include <fstream>

namespace faultline::chaos {

std::string this_boot_id() {
  std::string id;
  std::ifstream{"/proc/sys/kernel/random/boot_id"} >> id;
  return id;
}

// Without a boot id, deadlines are judged by the wall clock alone.
SystemChaosClock::SystemChaosClock() : boot_id_(this_boot_id()) {}

Now SystemChaosClock::now() const {
  const auto boot = since_boot();
  return {SystemClock{}.wall(), std::chrono::steady_clock::now(), {boot_id_, boot}};
}

}  // namespace faultline::chaos
