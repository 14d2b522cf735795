#include "common/net/calls.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "common/base/text.hpp"
#include "common/net/exchange.hpp"

#include <poll.h>

namespace faultline::net {

namespace {

/// The text of a body that is taken out of its response as it arrives.
class BodyText {
 public:
  [[nodiscard]] Status take(HttpResponse& response, const Call& call) {
    if (response.body.empty()) return kDone;
    const auto taken = put(response, call);
    response.body.clear();
    return taken;
  }
  [[nodiscard]] bool is_whole() const { return !inflater_ || inflater_->is_whole(); }

 private:
  [[nodiscard]] Status put(const HttpResponse& response, const Call& call) {
    const auto limit = call.request.response_limit;
    const auto too_large = [limit] {
      return Error{ErrorCode::too_large, "over " + std::to_string(limit) + " bytes"};
    };
    const auto pass_on = [&](std::string_view text) -> Status {
      text_bytes_ += text.size();
      return text_bytes_ > limit ? too_large() : call.on_text(text);
    };
    sent_bytes_ += response.body.size();
    if (sent_bytes_ > limit) return too_large();
    if (response.status != 200) return kDone;
    const auto header = response.headers.find("content-encoding");
    const auto encoding = header == response.headers.end() ? "" : lower(header->second);
    if (encoding.empty() || encoding == "identity") return pass_on(response.body);
    if (encoding != "gzip" && encoding != "x-gzip") {
      return Error{ErrorCode::upstream, "in an encoding that was not asked for"};
    }
    if (!inflater_) inflater_.emplace();
    return inflater_->put(response.body, pass_on);
  }

  std::optional<Inflater> inflater_;
  std::size_t sent_bytes_ = 0;
  std::size_t text_bytes_ = 0;
};

}  // namespace

struct Calls::Running {
  Call call;
  SteadyTime began;
  SteadyTime
      dialled;  ///< Later than `began` after a lookup, or if an old connection was of no use.
  std::unique_ptr<Exchange> exchange;
  BodyText text;
};

Calls::Calls(HttpClient& client, Pace pace) : client_(client), pace_(pace) {}

Calls::~Calls() = default;

void Calls::run(Deadline until, const std::function<bool()>& is_enough) {
  auto now = std::chrono::steady_clock::now();
  std::vector<pollfd> events;
  events.reserve(running_.size() + waiting_.size() + 1);
  while (!empty() && now < until) {
    auto wake = begin_waiting(now, until);
    events.clear();
    for (const auto& item : running_) {
      events.push_back(item->exchange->event());
      wake = std::min({wake, due_at(*item), item->exchange->advance_at()});
    }
    events.push_back({client_.stop_, POLLIN, 0});
    const bool enough = is_enough && is_enough();
    // What has arrived is taken before anything is called overdue.
    ::poll(events.data(), events.size(), enough ? 0 : poll_ms(wake));
    now = std::chrono::steady_clock::now();
    for (std::size_t i = 0; i < running_.size(); ++i) {
      Exchange& exchange = *running_[i]->exchange;
      if (exchange.is_resolving()) running_[i]->dialled = now;
      if (events[i].revents != 0 || now >= exchange.advance_at()) exchange.advance();
      if (settle(*running_[i], now, until)) running_[i].reset();
    }
    std::erase(running_, nullptr);
    if (events.back().revents != 0 || (enough && is_enough())) return;
  }
}

void Calls::give_up() {
  for (const auto& item : std::exchange(running_, {})) {
    item->exchange->give_up();
    item->call.on_answer(*item->exchange->error());
  }
  for (auto& call : std::exchange(waiting_, {})) {
    Exchange unsent{client_.book(), call.request};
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
    if (item.call.on_text) item.call.request.headers.emplace_back("Accept-Encoding", "gzip");
    item.began = now;
    item.exchange = client_.begin(item.call.request);
    item.exchange->advance();
    item.dialled = std::chrono::steady_clock::now();
    next_turn = std::min(next_turn, now + pace_.patience);
  }
  return waiting_.empty() ? until : next_turn;
}

SteadyTime Calls::due_at(const Running& item) const {
  if (item.exchange->is_over()) return item.began;
  const auto held = item.call.request.held;
  if (item.exchange->is_reused()) return item.began + held + (pace_.answer_max - held) / 2;
  const auto last = item.began + pace_.answer_max;
  return item.exchange->is_connecting() ? std::min(last, item.dialled + pace_.connect_max) : last;
}

bool Calls::settle(Running& item, SteadyTime now, Deadline until) {
  const auto& request = item.call.request;
  auto& exchange = item.exchange;
  const bool is_due = now >= due_at(item);
  if (exchange->is_reused() && is_due && now < item.began + pace_.answer_max) {
    if (now >= until) return false;
    // The peer has closed the old connection, or does not answer on it.
    exchange = std::make_unique<Exchange>(client_.book(), request);
    item.dialled = now;
    exchange->advance();
  } else if (is_due && !exchange->is_over()) {
    exchange->give_up();
  }
  const auto fail = [&](const Error& error) {
    item.call.on_answer(
        Error{error.code, "the answer of " + request.endpoint + " is " + error.message});
    return true;
  };
  if (const auto& error = exchange->error()) {
    item.call.on_answer(*error);
    return true;
  }
  if (item.call.on_text) {
    const auto taken = item.text.take(exchange->parser().response(), item.call);
    if (!taken) return fail(taken.error());
  }
  if (!exchange->is_over()) return false;
  if (!item.text.is_whole()) return fail({ErrorCode::upstream, "damaged gzip: it ends early"});
  auto response = std::move(exchange->parser().response());
  if (request.keep_open && exchange->parser().keeps_open()) client_.keep(std::move(exchange));
  item.call.on_answer(std::move(response));
  return true;
}

}  // namespace faultline::net
