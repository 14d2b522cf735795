#include "exporter/sql/session_pool.hpp"

#include <algorithm>
#include <utility>

#include <poll.h>

namespace faultline::sql {

SessionPool::SessionPool(std::string address, AsyncFactory dial, std::size_t limit,
                         const Clock& clock)
    : address_(std::move(address)), dial_(std::move(dial)), limit_(limit), clock_(clock) {}

void SessionPool::send(const std::string& statement, milliseconds timeout, Done done) {
  const auto idle =
      std::find_if(slots_.begin(), slots_.end(), [](const Slot& slot) { return !slot.done; });
  const auto at = static_cast<std::size_t>(idle - slots_.begin());
  if (at == limit_) {
    return done({Error{ErrorCode::timeout,
                       std::to_string(limit_) + " statements are waiting for a response"}});
  }
  if (idle == slots_.end()) slots_.push_back({dial_(address_), {}, {}, {}});
  auto& slot = slots_[at];
  slot.began = clock_.steady();
  slot.deadline = slot.began + timeout;
  slot.done = std::move(done);
  slot.session->start(statement, slot.deadline);
  poll(at);
}

void SessionPool::poll(std::size_t at) {
  auto& slot = slots_[at];
  auto rows = slot.session->poll();
  if (!rows) return;
  const auto took =
      std::chrono::duration_cast<std::chrono::microseconds>(clock_.steady() - slot.began);
  const bool was_sent = slot.session->was_sent();
  std::exchange(slot.done, {})({std::move(*rows), was_sent, took});  // May change slots_.
}

void SessionPool::poll() {
  for (std::size_t at = 0; at < slots_.size(); ++at) {
    if (slots_[at].done) poll(at);
  }
  const bool spare = slots_.size() > 1 && !slots_.back().done;
  if (spare && clock_.steady() - slots_.back().began > kIdleMax) slots_.pop_back();
}

std::size_t SessionPool::open() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(slots_, [](const Slot& slot) { return slot.done != nullptr; }));
}

void SessionPool::close() {
  auto slots = std::exchange(slots_, {});
  for (auto& slot : slots) {
    if (!slot.done) continue;
    slot.done(
        {Error{ErrorCode::unavailable, "the connection was closed"}, slot.session->was_sent(), {}});
  }
}

SteadyTime SessionPool::add_waits(std::vector<AsyncSession::Wait>& waits) const {
  constexpr milliseconds kLookup{20};  // A name is looked up on another thread.
  auto next = SteadyTime::max();
  for (const auto& slot : slots_) {
    if (!slot.done) continue;
    const auto wait = slot.session->waits_for();
    if (wait.socket >= 0) waits.push_back(wait);
    next = std::min(next, wait.socket >= 0 ? slot.deadline : clock_.steady() + kLookup);
  }
  return next;
}

bool await_answers(const std::vector<AsyncSession::Wait>& waits, const poll::Wakeup& wakeup,
                   SteadyTime until, const Clock& clock) {
  std::vector<pollfd> sockets{{wakeup.descriptor(), POLLIN, 0}};
  for (const auto& wait : waits) sockets.push_back({wait.socket, wait.events, 0});
  (void)::poll(sockets.data(), sockets.size(), std::min(poll_ms(until, clock.steady()), 1'000));
  return sockets.front().revents != 0;
}

}  // namespace faultline::sql
