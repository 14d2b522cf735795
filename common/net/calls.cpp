#include "common/net/calls.hpp"

#include <algorithm>
#include <mutex>
#include <utility>

#include "common/net/exchange.hpp"

namespace faultline::net {

struct Calls::Running {
  Call call;
  SteadyTime began;
  std::unique_ptr<Exchange> exchange;
};

Calls::Calls(HttpClient& client, Pace pace) : client_(client), pace_(pace) {
  const std::lock_guard lock(client_.mutex_);
  auto& idle = client_.idle_pools_;
  pool_ = idle.empty() ? std::make_unique<ConnectionPool>() : std::move(idle.back());
  std::erase(idle, nullptr);
}

Calls::~Calls() {
  running_.clear();
  const std::lock_guard lock(client_.mutex_);
  client_.idle_pools_.push_back(std::move(pool_));
}

void Calls::run(Deadline until, const std::function<bool()>& is_enough) {
  auto now = std::chrono::steady_clock::now();
  while (!empty() && now < until) {
    auto wake = begin_waiting(now, until);
    for (const auto& item : running_)
      wake = std::min({wake, due_at(*item), item->exchange->advance_at()});
    const bool enough = is_enough && is_enough();
    // What has arrived is taken before anything is called overdue.
    const bool goes_on = pool_->wait(enough ? now : wake, client_.stop_);
    now = std::chrono::steady_clock::now();
    for (auto& item : running_) {
      item->exchange->advance();
      if (settle(*item, now, until)) item.reset();
    }
    std::erase(running_, nullptr);
    if (!goes_on || (enough && is_enough())) return;
  }
}

void Calls::give_up() {
  for (const auto& item : std::exchange(running_, {})) {
    item->exchange->give_up();
    item->call.on_answer(*item->exchange->error());
  }
  for (auto& call : std::exchange(waiting_, {})) {
    Exchange unsent{client_.book(), *pool_, call.request};
    unsent.give_up();
    call.on_answer(*unsent.error());
  }
}

SteadyTime Calls::begin_waiting(SteadyTime now, Deadline until) {
  auto next_turn = until;
  std::size_t counted = 0;
  for (const auto& item : running_) {
    if (item->began + pace_.patience <= now) continue;
    ++counted;
    next_turn = std::min(next_turn, item->began + pace_.patience);
  }
  for (; !waiting_.empty() && counted < pace_.at_once; ++counted) {
    auto& item = *running_.emplace_back(std::make_unique<Running>());
    item.call = std::move(waiting_.front());
    waiting_.pop_front();
    item.began = now;
    item.exchange =
        std::make_unique<Exchange>(client_.book(), *pool_, item.call.request, item.call.on_text);
    item.exchange->advance();
    next_turn = std::min(next_turn, now + pace_.patience);
  }
  return waiting_.empty() ? until : next_turn;
}

SteadyTime Calls::due_at(const Running& item) const {
  if (item.exchange->is_over()) return item.began;
  const auto held = item.call.request.held;
  if (item.exchange->is_reused()) return item.began + held + (pace_.answer_max - held) / 2;
  const auto last = item.began + pace_.answer_max;
  const auto dialled = item.exchange->connecting_since();
  return dialled ? std::min(last, *dialled + pace_.connect_max) : last;
}

bool Calls::settle(Running& item, SteadyTime now, Deadline until) {
  auto& exchange = item.exchange;
  const bool is_due = now >= due_at(item);
  if (exchange->is_reused() && is_due && now < item.began + pace_.answer_max) {
    if (now >= until) return false;
    // The peer has closed the old connection, or does not answer on it.
    exchange = std::make_unique<Exchange>(client_.book(), *pool_, item.call.request,
                                          item.call.on_text, /*may_reuse=*/false);
    exchange->advance();
  } else if (is_due && !exchange->is_over()) {
    exchange->give_up();
  }
  if (!exchange->is_over()) return false;
  const auto& error = exchange->error();
  item.call.on_answer(error ? Result<HttpResponse>{*error} : std::move(exchange->response()));
  return true;
}

}  // namespace faultline::net
