#include "common/poll/wakeup.hpp"

#include "common/base/result.hpp"

#include <poll.h>
#include <sys/eventfd.h>

namespace faultline::poll {

Wakeup::Wakeup() : event_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  FAULTLINE_ENSURE(event_, "a file descriptor is free");
}

void Wakeup::ring() { (void)!::eventfd_write(event_.get(), 1); }

Wakeup::By Wakeup::wait(const std::stop_token& stop, SteadyTime until,
                        const std::vector<int>& sockets) {
  const std::stop_callback on_stop{stop, [this] { ring(); }};
  std::vector<pollfd> waits;
  waits.reserve(1 + sockets.size());
  waits.push_back({event_.get(), POLLIN, 0});
  for (const int socket : sockets) waits.push_back({socket, POLLIN, 0});
  const int ready = ::poll(waits.data(), waits.size(), poll_ms(until));
  eventfd_t rings = 0;
  if (waits.front().revents != 0 && ::eventfd_read(event_.get(), &rings) == 0) return By::ring;
  return ready > 0 ? By::socket : By::time;
}

}  // namespace faultline::poll
