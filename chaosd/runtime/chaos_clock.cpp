#include "chaosd/runtime/chaos_clock.hpp"

#include <fstream>

namespace faultline::chaos {

SystemChaosClock::SystemChaosClock() {
  // Empty when it cannot be read: then deadlines are judged by the wall clock alone.
  std::ifstream{"/proc/sys/kernel/random/boot_id"} >> boot_id_;
}

Now SystemChaosClock::now() const {
  const auto boot = since_boot();
  return {SystemClock{}.wall(), std::chrono::steady_clock::now(), {boot_id_, boot}};
}

}  // namespace faultline::chaos
