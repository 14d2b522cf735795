#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <stop_token>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/log.hpp"
#include "common/base/result.hpp"
#include "common/poll/wakeup.hpp"

#include <pthread.h>

namespace faultline::poll {

/// Whether a reading differs from the one before in more than its time. To be overloaded next to a
/// Part that mostly repeats itself: what is not news waits until the observer's next look.
template <class Part>
[[nodiscard]] bool is_news(const Part& /*before*/, const Part& /*now*/) {
  return true;
}

/// Something that can be read. Only its poller's thread calls it.
template <class Part>
class Source {
 public:
  virtual ~Source() = default;
  /// Returns by `deadline`, even if a peer accepts connections and never answers.
  [[nodiscard]] virtual Result<Part> read(Deadline deadline) = 0;
  /// Whether answers are still on their way, which `resume` waits for until the next read is due.
  /// Meanwhile a `timeout` says that there is nothing to tell yet.
  [[nodiscard]] virtual bool is_unfinished() const { return false; }
  [[nodiscard]] virtual Result<Part> resume(Deadline deadline) { return read(deadline); }
  /// The address that the last read asked, to be shown.
  [[nodiscard]] virtual std::optional<std::string> gateway() const { return std::nullopt; }
  /// Idle connections to what is read: when one is closed, the next read follows at once.
  [[nodiscard]] virtual std::vector<int> idle_sockets() const { return {}; }
  [[nodiscard]] const std::string& off() const { return off_; }
  [[nodiscard]] milliseconds pause_least() const { return pause_; }

 protected:
  std::string off_;        ///< Why the last read did not ask; empty when it did.
  milliseconds pause_{0};  ///< The least pause before the next read, whatever the cadence says.
};

/// How a source is doing.
struct ReadHealth {
  bool ok = false;
  std::string error = "not read yet";
  std::optional<std::string> gateway;
  std::optional<ObserverTime> read_at;      ///< Last good read.
  std::optional<double> took_ms;            ///< Duration of the last read, good or not.
  std::string off = {};                     ///< Why it is not read at present; empty when it is.
  SteadyTime began = {};                    ///< Of the last good read.
  ErrorCode code = ErrorCode::unavailable;  ///< Of `error`.
  ErrorCause cause = ErrorCause::other;     ///< Of `error`.
  SqlState sqlstate = {};                   ///< Of `error`.
};

/// The last good part, with its age, and how the last read went.
template <class Part>
struct Reading {
  std::shared_ptr<const Part> part;  ///< Null until the first good read.
  ReadHealth health;
  std::int64_t reads = 0;  ///< Completed reads; 0 means that nothing is known.
};

/// How often a source is read. At rest slowly, because the cluster pays for it;
/// fast while something happens, because then somebody is looking.
struct Cadence {
  milliseconds rest;
  milliseconds fast;
  milliseconds budget;                   ///< The deadline of one read.
  milliseconds retry = milliseconds{0};  ///< The least pause after a failure.
  /// A long read has cost the peer nothing, so the next follows at once.
  bool is_long_poll = false;
  milliseconds unwatched =
      milliseconds{0};            ///< In place of `rest` while nobody watches, if longer.
  bool grows_with_nodes = false;  ///< Whether a read costs more with each node of the cluster.
};

/// A cluster with more nodes is read less often.
inline constexpr std::size_t kManyNodes = 20;

/// Returns the cadence for a cluster of that size. A `fast` interval grows as the cost of a read
/// does, so that the work in a second stays the same, but never beyond the interval at rest.
[[nodiscard]] inline Cadence for_nodes(Cadence cadence, std::size_t nodes) {
  if (cadence.grows_with_nodes && nodes > kManyNodes)
    cadence.fast = std::min<milliseconds>(cadence.rest, cadence.fast * nodes / kManyNodes);
  return cadence;
}

/// While nobody watches, reads begin at multiples of this time, so that the machine wakes once for
/// all of them. A read moves to the tick before it is due, unless that adds over 5 % more reads.
inline constexpr milliseconds kTick{3333};

/// The pause before the next read. After failures it doubles, up to twice the pause
/// at rest (while fast: up to the pause at rest), so that a dead peer is not
/// hammered and its return is still noticed soon. `jitter` in [-1, 1] moves the
/// pause after a failure by up to a tenth, so that exporters do not march in step.
[[nodiscard]] inline milliseconds pause_after(const Cadence& cadence, bool fast, int failures,
                                              double jitter) {
  const auto base = fast ? cadence.fast : cadence.rest;
  if (failures == 0) return base;
  const auto most = std::max(fast ? cadence.rest : cadence.rest * 2, cadence.retry);
  auto pause = std::max(base, cadence.retry);
  for (int i = 1; i < failures && pause < most; ++i) pause *= 2;
  // The jitter only shortens at the limit: never later than promised.
  const auto moved = static_cast<double>(pause.count()) * (1.0 + 0.1 * jitter);
  return std::min(milliseconds{static_cast<std::int64_t>(moved)}, most);
}

/// The speed of a poller, whatever it reads. Any thread.
class Pace {
 public:
  virtual ~Pace() = default;
  /// Fast while something happens; reads at once when that begins.
  virtual void set_fast(bool fast) = 0;
  /// Ends the current pause.
  virtual void hurry() = 0;
};

/// Reads one source periodically on its own thread, so that a hung database does not delay the
/// news of a stopped container. Tests call `step`, which has all of the logic.
template <class Part>
class Poller final : public Pace {
 public:
  using OnReading = std::function<void()>;

  /// All references outlive this. `on_reading` is called after each read that has news or was
  /// hurried, and at the full pace after each, on the reading thread. It must return at once.
  /// `is_unwatched`: nothing happens and nobody watches. `count_nodes`: the size of the cluster.
  Poller(std::string name, Source<Part>& source, const ObserverClock& clock, Cadence cadence,
         OnReading on_reading, Logger log, std::function<bool()> is_unwatched = {},
         std::function<std::size_t()> count_nodes = {})
      : name_(std::move(name)),
        source_(source),
        clock_(clock),
        cadence_(cadence),
        on_reading_(std::move(on_reading)),
        is_unwatched_(std::move(is_unwatched)),
        count_nodes_(std::move(count_nodes)),
        log_(std::move(log)),
        random_(std::hash<std::string>{}(name_)) {}

  /// At most once.
  void start() {
    thread_ = std::jthread([this](const std::stop_token& stop) {
      ::pthread_setname_np(::pthread_self(), name_.substr(0, 15).c_str());  // For `top -H`.
      stop_ = stop;
      int early = 0;  // Reads in a row that a closed connection brought forward.
      while (!stop.stop_requested()) {
        const auto due = step();
        // A peer that closes every connection must not make us read without a pause.
        const auto sockets = early < kEarlyMax ? source_.idle_sockets() : std::vector<int>{};
        early = wakeup_.wait(stop, due, sockets) == Wakeup::By::socket ? early + 1 : 0;
        // That something happens is no reason to repeat a read that costs the peer much.
        const auto earliest = started_ + source_.pause_least();
        while (!stop.stop_requested() && !insists_ && clock_.steady() < earliest) {
          wakeup_.wait(stop, earliest);
        }
      }
    });
  }
  /// `on_step` is then told after each step when that began, on the reading thread. Before `start`.
  void report_steps(std::function<void(SteadyTime began)> on_step) {
    on_step_ = std::move(on_step);
  }
  /// The thread ends after the current read.
  void request_stop() { thread_.request_stop(); }

  /// One read, or more of one that is unfinished. Returns when the next step is due.
  SteadyTime step() {
    const auto now = clock_.steady();
    const bool hurried = hurried_.exchange(false);
    insists_ = false;
    const bool resumes = !hurried && source_.is_unfinished() && now < due_;
    if (!resumes) started_ = now;
    const auto deadline = now + cadence_.budget;
    // Blocking: no lock held.
    auto result = resumes ? source_.resume(std::min(deadline, due_)) : source_.read(deadline);
    const auto ended = clock_.steady();
    const bool ok = result.has_value();
    const bool unfinished = source_.is_unfinished();
    const auto cadence = count_nodes_ ? for_nodes(cadence_, count_nodes_()) : cadence_;
    if (ok || !unfinished || result.error().code != ErrorCode::timeout) {
      const std::chrono::duration<double, std::milli> took = ended - started_;
      const bool news = remember(std::move(result), took.count());
      const bool is_at_full_pace = fast_.load() && cadence.fast == cadence_.fast;
      if ((news || hurried || is_at_full_pace) && on_reading_) on_reading_();
    }
    if (on_step_) on_step_(now);
    const double jitter = std::uniform_real_distribution<double>{-1.0, 1.0}(random_);
    const bool is_slow = ok && !fast_.load() && is_unwatched_ && is_unwatched_();
    const auto pause =
        std::max({pause_after(cadence, fast_.load(), failures_, jitter), source_.pause_least(),
                  is_slow ? cadence_.unwatched : milliseconds{0}});
    // After a good read the interval counts from its start. A failed one may have taken all of its
    // budget: then the peer gets the whole pause.
    const auto breath = cadence_.is_long_poll ? milliseconds{0} : kPauseMin;
    auto next = started_ + pause;
    if (is_slow && pause % kTick <= pause / 20 && pause > source_.pause_least())
      next -= next.time_since_epoch() % kTick;
    const auto due = ok ? std::max(next, ended + breath) : ended + pause;
    due_ = resumes ? std::min(due_, due) : due;
    return unfinished ? ended : due_;
  }

  [[nodiscard]] Reading<Part> latest() const {
    const std::lock_guard lock(mutex_);
    return reading_;
  }

  void set_fast(bool fast) override {
    if (fast_.exchange(fast) != fast && fast) wake();
  }
  void hurry() override {
    insists_ = true;
    wake();
  }

 private:
  static constexpr milliseconds kPauseMin{10};
  static constexpr int kEarlyMax = 5;

  void wake() {
    hurried_ = true;
    wakeup_.ring();
  }

  /// Whether there is something new in it.
  bool remember(Result<Part> result, double took_ms) {
    if (stop_.stop_requested()) return false;  // That is why it failed.
    const bool ok = result.has_value();
    const auto now = clock_.now();
    // Logged once for each kind of failure until the source works again.
    const auto reason = ok ? 0U : 1U << static_cast<unsigned>(result.error().code);
    if ((reasons_logged_ & reason) != reason) {
      log_.warn("source failed", {{"source", name_}, {"error", result.error().message}});
      reasons_logged_ |= reason;
    } else if (ok && failures_ > 0) {
      log_.info("source works again", {{"source", name_}, {"failures", failures_}});
    }
    failures_ = ok ? 0 : failures_ + 1;
    if (ok) reasons_logged_ = 0;
    const std::lock_guard lock(mutex_);
    const bool news = reading_.reads == 0 || ok != reading_.health.ok ||
                      (ok && is_news(*reading_.part, result.value()));
    reading_.reads += 1;
    reading_.health.ok = ok;
    reading_.health.took_ms = took_ms;
    reading_.health.gateway = source_.gateway();
    reading_.health.off = source_.off();
    if (ok) {
      reading_.part = std::make_shared<const Part>(std::move(result).value());
      reading_.health.read_at = now;
      reading_.health.began = started_;
      reading_.health.error.clear();
    } else {
      reading_.health.code = result.error().code;
      reading_.health.cause = result.error().cause;
      reading_.health.sqlstate = result.error().sqlstate;
      reading_.health.error = result.error().message;  // The last good part stays, with its age.
    }
    return news;
  }

  const std::string name_;
  Source<Part>& source_;
  const ObserverClock& clock_;
  const Cadence cadence_;
  const OnReading on_reading_;
  const std::function<bool()> is_unwatched_;
  const std::function<std::size_t()> count_nodes_;
  const Logger log_;
  std::function<void(SteadyTime)> on_step_;
  std::stop_token stop_;  // The reading thread's own, as are the next five.
  SteadyTime started_;    // Of the last read.
  SteadyTime due_;        // The next one.
  std::minstd_rand random_;
  int failures_ = 0;
  unsigned reasons_logged_ = 0;  // A bit for each error code since the last good read.
  std::atomic<bool> fast_{false};
  std::atomic<bool> hurried_{false};
  std::atomic<bool> insists_{false};  // Even within the least pause of the source.
  Wakeup wakeup_;
  mutable std::mutex mutex_;  // Guards reading_.
  Reading<Part> reading_;
  std::jthread thread_;  // Last: stops and joins before the rest is destroyed.
};

}  // namespace faultline::poll
