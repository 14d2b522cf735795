#include "common/net/event_loop.hpp"

#include <array>
#include <utility>

#include <sys/epoll.h>
#include <sys/timerfd.h>

namespace faultline::net {

EventLoop::EventLoop()
    : epoll_(::epoll_create1(EPOLL_CLOEXEC)),
      timer_(::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK)) {
  epoll_event timer{EPOLLIN, {nullptr}};
  const bool is_added = ::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, timer_.get(), &timer) == 0;
  FAULTLINE_ENSURE(is_added, "a program has two descriptors free when it starts");
}

void EventLoop::run(const std::stop_token& stop) {
  const std::stop_callback wake{stop, [this] { schedule([] {}); }};
  std::array<epoll_event, 64> ready{};
  while (!stop.stop_requested()) {
    const int count = ::epoll_wait(epoll_.get(), ready.data(), ready.size(), -1);
    bool has_tasks = false;
    for (std::size_t i = 0; std::cmp_less(i, count); ++i) {
      const auto* const watch = static_cast<const Watch*>(ready.at(i).data.ptr);
      has_tasks |= watch == nullptr;
      if (watch != nullptr && watch->events != 0) watch->handler(std::uint32_t{ready.at(i).events});
    }
    if (has_tasks) run_due_tasks();
  }
}

bool EventLoop::watch(int socket, Watch& watch, std::uint32_t events) {
  if (events == watch.events) return true;
  const int change = events == 0         ? EPOLL_CTL_DEL
                     : watch.events == 0 ? EPOLL_CTL_ADD
                                         : EPOLL_CTL_MOD;
  epoll_event wanted{events, {&watch}};
  watch.events = events;
  return ::epoll_ctl(epoll_.get(), change, socket, &wanted) == 0;
}

void EventLoop::schedule(std::function<void()> task, SteadyTime due) {
  const std::lock_guard lock(mutex_);
  const auto added = tasks_.emplace(due, std::move(task));
  if (added == tasks_.begin()) set_timer();
}

void EventLoop::run_due_tasks() {
  const auto now = std::chrono::steady_clock::now();
  std::unique_lock lock(mutex_);
  while (!tasks_.empty() && tasks_.begin()->first <= now) {
    auto task = tasks_.extract(tasks_.begin());
    lock.unlock();
    task.mapped()();
    task = {};
    lock.lock();
  }
  set_timer();
}

/// Setting the timer also clears its last expiry, so it is never read.
void EventLoop::set_timer() {
  constexpr std::int64_t kSecond = 1'000'000'000;
  const std::chrono::nanoseconds due =
      (tasks_.empty() ? SteadyTime{} : tasks_.begin()->first).time_since_epoch();
  const itimerspec setting{{}, {due.count() / kSecond, due.count() % kSecond}};
  (void)::timerfd_settime(timer_.get(), TFD_TIMER_ABSTIME, &setting, nullptr);
}

}  // namespace faultline::net
