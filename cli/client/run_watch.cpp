#include "cli/client/run_watch.hpp"

#include <utility>

#include "cli/view/json_at.hpp"

namespace faultline::cli {

using nlohmann::json;

namespace {

bool is_over(const json& experiment) {
  const bool run_ended =
      at(experiment, "last_run").is_null() || number_at(experiment, "last_run/ended_at_ms");
  return number_at(experiment, "ended_at_ms") && run_ended;
}

}  // namespace

RunWatch::Outcome RunWatch::until_over(Deadline deadline) {
  const auto path = "/api/chaos/v1/experiments/" + text_at(experiment_, "id");
  while (true) {
    auto now = chaosd_.get(path);
    if (now) experiment_ = *now;
    const std::string trouble = now ? "" : now.error().message;
    if (!now && !std::exchange(away_, true)) {
      say_({{"at_ms", to_ms(SystemClock{}.wall())}, {"sentence", trouble + "; still trying"}});
    }
    if (now) away_ = false;
    if (now && is_over(experiment_)) {
      tell(milliseconds{0});
      return {End::over, experiment_, ""};
    }
    if (interrupt_.seen()) return {End::interrupted, experiment_, trouble};
    if (std::chrono::steady_clock::now() > deadline) return {End::late, experiment_, trouble};
    tell(kOftenEnough);
  }
}

void RunWatch::tell(milliseconds longest) {
  for (const auto& event : events_.next(longest)) {
    if (at(event, "experiment_id") == at(experiment_, "id")) say_(event);
  }
}

std::chrono::seconds longest_run(const json& experiment) {
  // To revert one, to be sure of healing, to wait for evidence for the next, and to plan it.
  constexpr std::int64_t kBetweenStepsS = 110;
  std::int64_t sum = 0;
  for (const auto& step : list_at(experiment, "steps")) {
    sum += (sum > 0 ? kBetweenStepsS : 0) + number_at(step, "longest_s").value_or(0);
  }
  return std::chrono::seconds{sum};
}

}  // namespace faultline::cli
