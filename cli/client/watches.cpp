#include "cli/client/watches.hpp"

#include <algorithm>
#include <utility>

namespace faultline::cli {

namespace {

bool is_over(const api::Experiment& experiment) {
  return experiment.ended_at && (!experiment.last_run || experiment.last_run->ended_at);
}

/// While chaosd answers and waits for a node to come back, its own minute for that is added.
template <class Faults>
bool is_late(Deadline deadline, const Faults& faults, const std::string& trouble) {
  const auto awaits_node = [](const api::Fault& fault) {
    return !has_ended(fault) && !fault.unconfirmed.empty();
  };
  if (trouble.empty() && std::ranges::any_of(faults, awaits_node))
    deadline += std::chrono::seconds{65};
  return std::chrono::steady_clock::now() > deadline;
}

}  // namespace

RunWatch::Outcome RunWatch::until_over(Deadline deadline) {
  while (true) {
    auto now = chaosd_.experiment(experiment_.id);
    if (now) experiment_ = *now;
    const std::string trouble = now ? "" : now.error().message;
    if (!now && !std::exchange(away_, true)) {
      say_(SystemClock{}.wall(), trouble + "; still trying");
    }
    if (now) away_ = false;
    if (now && is_over(experiment_)) {
      tell(milliseconds{0});
      return {End::over, experiment_, ""};
    }
    if (interrupt_.seen()) return {End::interrupted, experiment_, trouble};
    const auto faults =
        experiment_.runs.empty() ? std::vector<api::Fault>{} : experiment_.runs.back().records;
    if (const auto lost = std::ranges::find_if(faults, &api::Fault::has_lost_node);
        lost != faults.end()) {
      tell(milliseconds{0});
      return {End::late, experiment_, lost->unconfirmed};
    }
    if (is_late(deadline, faults, trouble)) return {End::late, experiment_, trouble};
    tell(kOftenEnough);
  }
}

void RunWatch::tell(milliseconds longest) {
  for (const auto& event : events_.next(longest)) {
    if (event.experiment_id == experiment_.id) say_(event.at, event.sentence);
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

std::vector<api::Event> EventPoll::next(milliseconds longest) {
  const auto news = chaosd_.events(boot_, seq_, longest);
  if (!news) {
    interrupt_.wait(longest);
    return {};
  }
  boot_ = news->boot;
  seq_ = news->seq;
  return news->events;
}

FaultWatch::Outcome FaultWatch::until(const std::function<bool(const api::Fault&)>& reached,
                                      Deadline deadline) {
  while (true) {
    auto trouble = refresh();
    const bool done = trouble.empty() && std::all_of(faults_.begin(), faults_.end(), reached);
    if (done) return {End::done, faults_, ""};
    if (interrupt_.seen()) return {End::interrupted, faults_, std::move(trouble)};
    if (is_late(deadline, faults_, trouble)) return {End::late, faults_, std::move(trouble)};
    (void)events_.next(kOftenEnough);
  }
}

std::string FaultWatch::refresh() {
  for (auto& fault : faults_) {
    auto record = chaosd_.fault(fault.id);
    if (!record) return record.error().message;
    fault = std::move(record).value();
  }
  return "";
}

bool has_begun(const api::Fault& fault) {
  return was_in_effect(fault) || has_ended(fault) || fault.state == FaultState::revert_failed;
}

bool was_in_effect(const api::Fault& fault) { return fault.active_at.has_value(); }

bool has_ended(const api::Fault& fault) { return fault.ended_at || fault.has_lost_node(); }

}  // namespace faultline::cli
