#include "cli/client/watches.hpp"

#include <algorithm>
#include <utility>

namespace faultline::cli {

namespace {

/// Ctrl-C is noticed after so long.
constexpr milliseconds kOftenEnough{500};

bool is_over(const api::Experiment& experiment) {
  return experiment.ended_at && (!experiment.last_run || experiment.last_run->ended_at);
}

/// A deadline that does not count the time in which this program stood still, as in a suspend.
/// chaosd has then probably stood still too, and needs some seconds to revert.
class AwakeDeadline {
 public:
  explicit AwakeDeadline(Deadline deadline) : deadline_(deadline) {}

  [[nodiscard]] bool has_passed(milliseconds grace) {
    constexpr milliseconds kOneLookMax = 3 * client::Connection::kPatience;
    const SteadyTime now = std::chrono::steady_clock::now();
    const auto pause = now - std::exchange(looked_at_, now);
    if (pause > kOneLookMax + kOftenEnough) deadline_ += pause;
    return now > deadline_ + grace;
  }

 private:
  Deadline deadline_;
  SteadyTime looked_at_ = std::chrono::steady_clock::now();
};

/// While chaosd answers and waits for a node to come back, its own minute for that is added.
template <class Faults>
bool is_late(AwakeDeadline& deadline, const Faults& faults, const std::string& trouble) {
  const auto awaits_node = [](const api::Fault& fault) {
    return !has_ended(fault) && !fault.unconfirmed.empty();
  };
  const bool awaits = trouble.empty() && std::ranges::any_of(faults, awaits_node);
  return deadline.has_passed(std::chrono::seconds{awaits ? 65 : 0});
}

/// Reads every fault again; why not, if that fails.
std::string read_again(client::ChaosClient& chaosd, ReceivedFaults& faults) {
  for (auto& fault : faults) {
    auto record = chaosd.fault(fault.id);
    if (!record) return record.error().message;
    fault = std::move(record).value();
  }
  return "";
}

}  // namespace

ChaosWatch::Outcome ChaosWatch::until_over(api::ExperimentRecord& experiment, Deadline deadline,
                                           const std::function<void()>& meanwhile) {
  const auto tell = [&](milliseconds longest) {
    for (const auto& event : next_events(longest)) {
      const bool is_passing =
          event.fault_id &&
          (event.state == "queued" || event.state == "injecting" || event.state == "reverting");
      if (event.experiment_id == experiment.id && !is_passing) say_(event.at, event.sentence);
    }
    meanwhile();
  };
  for (AwakeDeadline awake{deadline};;) {
    auto now = chaosd_.experiment(experiment.id);
    if (now) experiment = *now;
    const std::string trouble = now ? "" : now.error().message;
    if (!now && !std::exchange(away_, true)) {
      say_(SystemClock{}.wall(), trouble + "; still trying");
    }
    if (now) away_ = false;
    if (now && is_over(experiment)) {
      tell(milliseconds{0});
      return {End::done, ""};
    }
    if (interrupt_.seen()) return {End::interrupted, trouble};
    const auto faults =
        experiment.runs.empty() ? std::vector<api::Fault>{} : experiment.runs.back().records;
    if (const auto lost = std::ranges::find_if(faults, &api::Fault::has_lost_node);
        lost != faults.end()) {
      tell(milliseconds{0});
      return {End::late, lost->unconfirmed};
    }
    if (is_late(awake, faults, trouble)) return {End::late, trouble};
    tell(kOftenEnough);
  }
}

std::chrono::seconds longest_run(const api::ExperimentRecord& experiment) {
  // To revert one, to be sure of healing, to wait for evidence for the next, and to plan it.
  constexpr std::int64_t kBetweenStepsS = 110;
  std::int64_t sum = 0;
  for (const auto& step : experiment.steps) {
    sum += (sum > 0 ? kBetweenStepsS : 0) + step.longest.count();
  }
  return std::chrono::seconds{sum};
}

std::vector<api::Event> ChaosWatch::next_events(milliseconds longest) {
  const auto news = chaosd_.events(boot_, seq_, longest);
  if (!news) {
    interrupt_.wait(longest);
    return {};
  }
  boot_ = news->boot;
  seq_ = news->seq;
  return news->events;
}

ChaosWatch::Outcome ChaosWatch::until(ReceivedFaults& faults,
                                      const std::function<bool(const api::Fault&)>& reached,
                                      Deadline deadline) {
  for (AwakeDeadline awake{deadline};;) {
    auto trouble = read_again(chaosd_, faults);
    const bool done = trouble.empty() && std::all_of(faults.begin(), faults.end(), reached);
    if (done) return {End::done, ""};
    if (interrupt_.seen()) return {End::interrupted, std::move(trouble)};
    if (is_late(awake, faults, trouble)) return {End::late, std::move(trouble)};
    next_events(kOftenEnough);
  }
}

bool has_begun(const api::Fault& fault) {
  return was_in_effect(fault) || has_ended(fault) || fault.state == FaultState::revert_failed;
}

bool was_in_effect(const api::Fault& fault) { return fault.active_at.has_value(); }

bool has_ended(const api::Fault& fault) { return fault.ended_at || fault.has_lost_node(); }

}  // namespace faultline::cli
