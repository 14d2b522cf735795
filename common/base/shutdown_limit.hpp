#pragma once

#include <condition_variable>
#include <cstdlib>
#include <mutex>
#include <thread>

#include "common/base/io_queue.hpp"
#include "common/base/log.hpp"

namespace faultline {

/// Ends a daemon with exit code 1 if its shutdown takes too long, as when one of the threads that
/// it joins waits for a disk. Create it before those threads, so that it is destroyed after them.
class ShutdownLimit {
 public:
  void begin(Logger log) {
    thread_ = std::jthread{[log = std::move(log)](const std::stop_token& stop) {
      std::mutex mutex;
      std::unique_lock lock(mutex);
      const auto is_over = [&] { return stop.stop_requested(); };
      if (std::condition_variable_any{}.wait_for(lock, stop, kIoWaitMax, is_over)) return;
      log.error("exiting although some threads have not stopped; a disk may be hanging");
      std::quick_exit(1);
    }};
  }

 private:
  std::jthread thread_;
};

}  // namespace faultline
