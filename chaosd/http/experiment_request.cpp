#include "chaosd/http/experiment_request.hpp"

#include <algorithm>
#include <array>

#include "chaosd/http/body_reader.hpp"
#include "chaosd/http/fault_request.hpp"
#include "common/base/number.hpp"
#include "common/base/utf8.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;
using std::chrono::seconds;

constexpr std::size_t kStepsMax = 16;
constexpr std::size_t kConditionsMax = 8;
constexpr std::size_t kNameMax = 100;  // Characters, as the document counts.
constexpr std::size_t kHypothesisMax = 500;
constexpr std::size_t kQueryMax = 2000;
constexpr std::int64_t kWaitMost = 3600;
constexpr std::int64_t kHoldMost = 3600;
constexpr std::int64_t kRangesMost = 1'000'000'000;
constexpr std::int64_t kWithinMost = 86'400;
constexpr std::int64_t kHealTimeoutLeast = 15;
constexpr seconds kHealTimeoutDefault{600};
constexpr std::int64_t kLatencyMsMost = 3'600'000;
constexpr std::int64_t kEveryLeast = 60;
constexpr std::int64_t kEveryMost = 31 * 86'400;
constexpr std::int64_t kTimesMost = 100'000;
constexpr std::int64_t kTimeMost = 253'402'300'799'000;  // The end of the year 9999.
constexpr std::array<std::string_view, 7> kDays{"mon", "tue", "wed", "thu", "fri", "sat", "sun"};

std::optional<seconds> seconds_in(BodyReader& reader, const char* name, std::int64_t least,
                                  std::int64_t most) {
  const auto number = reader.number_in(name, least, most);
  return number ? std::optional{seconds{*number}} : std::nullopt;
}

std::optional<WallTime> time_in(BodyReader& reader, const char* name) {
  const auto ms = reader.number_in(name, 0, kTimeMost);
  return ms ? std::optional{from_ms(*ms)} : std::nullopt;
}

void read_until(BodyReader& reader, ExperimentStep& step) {
  const auto until = reader.maybe_text("until");
  const auto timeout = seconds_in(reader, "timeout_s", kHealTimeoutLeast, kWithinMost);
  if (until && until != "healed") reader.fail("until", "is \"" + *until + "\"; use healed");
  if (timeout && !until) reader.fail("timeout_s", "is for until: healed; add that, or use wait_s");
  if (until) step.heal_timeout = timeout.value_or(kHealTimeoutDefault);
}

Result<ExperimentStep> read_step(const json& object, const std::string& path) {
  BodyReader reader{object, path, {"for_each", "faults", "wait_s", "until", "timeout_s"}};
  ExperimentStep step;
  step.for_each = reader.get<std::optional<ForEach>>("for_each");
  step.wait = seconds_in(reader, "wait_s", 0, kWaitMost).value_or(seconds{0});
  read_until(reader, step);
  if (reader.member("faults") != nullptr) {
    step.faults = reader.objects("faults", kFaultsMax, read_fault_request);
  } else if (step.for_each) {
    reader.fail("for_each", "has no faults to repeat; add faults, or leave it out");
  } else if (step.wait.count() == 0 && !step.heal_timeout) {
    reader.fail("faults", "is missing; a step needs faults, wait_s above 0 or until");
  }
  if (reader.error()) return *reader.error();
  for (std::size_t i = 0; step.for_each && i < step.faults.size(); ++i) {
    const FaultRequest& fault = step.faults[i];
    if (!fault.target && !fault.node_id && !fault.select) continue;
    const char* const key = fault.target ? "target" : fault.node_id ? "node_id" : "select";
    return Error{ErrorCode::invalid,
                 std::string{"for_each chooses the targets of its step; leave out "} + key,
                 path + "/faults/" + std::to_string(i) + "/" + key};
  }
  return step;
}

VerdictCondition verdict_in(BodyReader& reader, const std::string& text) {
  const auto verdict = parse_enum<VerdictState>(text).value_or(VerdictState::unknown);
  const bool on_the_scale = verdict == VerdictState::degraded ||
                            verdict == VerdictState::unavailable ||
                            verdict == VerdictState::unreachable;
  if (!on_the_scale) {
    reader.fail("verdict", "is \"" + text + "\"; use degraded, unavailable or unreachable");
  }
  return {verdict};
}

Result<AbortCondition> read_condition(const json& object, const std::string& path) {
  BodyReader reader{object, path, {"verdict", "ranges_unavailable", "promql", "for_s"}};
  const auto verdict = reader.maybe_text("verdict");
  const auto query = reader.maybe_text("promql");
  const auto ranges = reader.number_in("ranges_unavailable", 1, kRangesMost);
  AbortCondition condition;
  condition.hold = seconds_in(reader, "for_s", 0, kHoldMost).value_or(seconds{0});
  if (reader.error()) return *reader.error();
  if ((verdict ? 1 : 0) + (query ? 1 : 0) + (ranges ? 1 : 0) != 1) {
    return Error{ErrorCode::invalid,
                 "an abort condition has one of verdict, ranges_unavailable and promql; give one",
                 path};
  }
  if (verdict) condition.of = verdict_in(reader, *verdict);
  if (ranges) condition.of = RangesCondition{*ranges};
  if (query) condition.of = QueryCondition{*query};
  if (query && (query->empty() || characters_in(*query) > kQueryMax)) {
    reader.fail("promql",
                "is empty or too long; use 1 to " + std::to_string(kQueryMax) + " characters");
  }
  return reader.result(std::move(condition));
}

Result<Expectations> read_expect(const json& object, const std::string& path) {
  BodyReader reader{object,
                    path,
                    {"ranges_without_quorum", "writes_lost", "clients_back_within_s",
                     "healed_within_s", "stale_reads", "p99_ms", "writes_failed_percent"}};
  Expectations expect{reader.number_in("ranges_without_quorum", 0, kRangesMost),
                      reader.number_in("writes_lost", 0, kRangesMost),
                      seconds_in(reader, "clients_back_within_s", 1, kWithinMost),
                      seconds_in(reader, "healed_within_s", 1, kWithinMost),
                      reader.number_in("stale_reads", 0, kRangesMost)};
  if (const auto ms = reader.number_in("p99_ms", 1, kLatencyMsMost)) expect.p99 = milliseconds{*ms};
  const auto percent = reader.get<std::optional<double>>("writes_failed_percent");
  if (percent && (*percent < 0 || *percent > 100)) {
    reader.fail("writes_failed_percent", "is " + json(*percent).dump() + "; use 0 to 100");
  }
  expect.writes_failed_percent = percent;
  return reader.result(expect);
}

Result<SteadyState> read_steady_state(const json& object, const std::string& path) {
  BodyReader reader{
      object,
      path,
      {"nodes_up", "can_lose_nodes", "ranges_without_quorum", "ranges_underreplicated"}};
  return reader.result(SteadyState{reader.number_in("nodes_up", 0, kRangesMost),
                                   reader.number_in("can_lose_nodes", 0, kRangesMost),
                                   reader.number_in("ranges_without_quorum", 0, kRangesMost),
                                   reader.number_in("ranges_underreplicated", 0, kRangesMost)});
}

/// "09:30", and nothing else.
std::chrono::minutes clock_time(BodyReader& reader, const char* name) {
  const std::string text = reader.text(name);
  if (text.size() == 5 && text[2] == ':') {
    const auto hours = parse_integer<unsigned>(text.substr(0, 2));
    const auto minutes = parse_integer<unsigned>(text.substr(3));
    if (hours && minutes && *hours < 24 && *minutes < 60) {
      return std::chrono::minutes{*hours * 60 + *minutes};
    }
  }
  reader.fail(name, "is \"" + text + "\"; use hours and minutes in UTC, as 09:00");
  return {};
}

Result<ScheduleWindow> read_window(const json& object, const std::string& path) {
  BodyReader reader{object, path, {"from", "to", "days"}};
  ScheduleWindow window;
  window.from = clock_time(reader, "from");
  window.to = clock_time(reader, "to");
  if (window.from == window.to) {
    reader.fail("to", "is the same as from; leave window out for the whole day");
  }
  if (reader.member("days") == nullptr) return reader.result(window);
  const auto days = reader.texts_or_empty("days");
  if (days.empty()) reader.fail("days", "is empty; leave it out for every day");
  window.days.fill(false);
  for (const auto& name : days) {
    const auto day = std::ranges::find(kDays, name);
    if (day == kDays.end()) {
      reader.fail("days", "has \"" + name + "\"; use mon, tue, wed, thu, fri, sat, sun");
      break;
    }
    window.days[static_cast<std::size_t>(day - kDays.begin())] = true;
  }
  return reader.result(window);
}

Result<Schedule> read_schedule(const json& object, const std::string& path) {
  BodyReader reader{object, path, {"every_s", "times", "not_before_ms", "not_after_ms", "window"}};
  const auto every = seconds_in(reader, "every_s", kEveryLeast, kEveryMost);
  if (!every) {
    reader.fail("every_s", "is missing; give " + std::to_string(kEveryLeast) + " seconds or more");
  }
  return reader.result(Schedule{every.value_or(seconds{0}),
                                reader.number_in("times", 1, kTimesMost),
                                time_in(reader, "not_before_ms"), time_in(reader, "not_after_ms"),
                                reader.maybe("window", read_window)});
}

}  // namespace

Result<ExperimentSpec> read_experiment(std::string_view body) {
  if (body.empty()) {
    return Error{ErrorCode::malformed,
                 R"(the body is empty; send {"name": …, "steps": [{"faults": […]}]})"};
  }
  const auto document = wire::parse_json(body);
  if (!document) return document.error();
  for (const std::string key : {"workload", "checks"}) {
    if (BodyReader{*document, ""}.member(key.c_str()) == nullptr) continue;
    return Error{ErrorCode::invalid,
                 "a scenario with " + key +
                     " runs only with `faultline run`: chaosd never runs your commands, SQL or "
                     "requests, neither once nor on a schedule",
                 "/" + key};
  }
  BodyReader reader{*document,
                    "",
                    {"name", "hypothesis", "steady_state", "steps", "expect", "schedule", "abort",
                     "accept_plan"}};
  ExperimentSpec spec;
  spec.name = reader.text("name");
  if (spec.name.empty() || characters_in(spec.name) > kNameMax) {
    reader.fail("name", "is empty or too long; use 1 to 100 characters");
  }
  spec.hypothesis = reader.text_or("hypothesis", "");
  if (characters_in(spec.hypothesis) > kHypothesisMax) {
    reader.fail("hypothesis", "is too long; use at most 500 characters");
  }
  api::Acceptance acceptance;
  reader.read_fields(acceptance);
  spec.accept_plan = acceptance.accept_plan;
  spec.steps = reader.objects("steps", kStepsMax, read_step);
  if (reader.member("abort") != nullptr) {
    spec.abort = reader.objects("abort", kConditionsMax, read_condition);
  }
  spec.expect = reader.maybe("expect", read_expect).value_or(Expectations{});
  spec.steady_state = reader.maybe("steady_state", read_steady_state);
  spec.schedule = reader.maybe("schedule", read_schedule);
  return reader.result(std::move(spec));
}

}  // namespace faultline::chaos
