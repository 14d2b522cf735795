#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <stop_token>

#include "common/base/clock.hpp"
#include "common/base/descriptor.hpp"

namespace faultline::net {

/// Calls handlers when their sockets are ready, and tasks when they are due, all on one thread.
/// A socket stays registered from one event to the next. Asio spends a system call on each event to
/// register it again, which is a third of all that a relay makes.
class EventLoop {
 public:
  /// The registration of one socket. Only a task may destroy it while the loop runs.
  struct Watch {
    std::function<void(std::uint32_t events)> handler;
    std::uint32_t events = 0;
  };

  EventLoop();
  void run(const std::stop_token& stop);
  /// Sets the epoll events that a handler waits for; 0 removes it. Returns whether that worked.
  bool watch(int socket, Watch& watch, std::uint32_t events);
  /// Runs a task at a time or later. Any thread may call it.
  void schedule(std::function<void()> task, SteadyTime due = std::chrono::steady_clock::now());

 private:
  void run_due_tasks();
  void set_timer();

  Descriptor epoll_;
  Descriptor timer_;
  std::mutex mutex_;  // Guards the tasks, and the setting of the timer.
  std::multimap<SteadyTime, std::function<void()>> tasks_;
};

}  // namespace faultline::net
