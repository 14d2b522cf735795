#include "chaosd/http/request_bodies.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "chaosd/experiments/expected_alerts.hpp"
#include "chaosd/experiments/rebuilding.hpp"
#include "chaosd/http/openapi.hpp"
#include "common/base/text.hpp"
#include "common/input/text.hpp"
#include "common/input/yaml.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/schema_check.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;
using std::chrono::seconds;

constexpr seconds kHealTimeoutDefault{600};
constexpr std::array<std::string_view, 7> kDays{"mon", "tue", "wed", "thu", "fri", "sat", "sun"};

/// Converts a part of the API's document, without its descriptions.
json schema_from(const input::Yaml& value) {
  if (value.is_null()) return nullptr;
  if (value.is_text())
    return value.is_plain() && json::accept(value.text()) ? json::parse(value.text())
                                                          : json(value.text());
  json all = value.is_list() ? json::array() : json::object();
  for (const auto& item : value.items()) all.push_back(schema_from(item));
  for (const auto& [key, item] : value.entries()) {
    if (key.text() != "description") all[key.text()] = schema_from(item);
  }
  return all;
}

/// Checks a body against the part of the API's schemas that `name` points to.
Status check_body(const json& body, const std::string& name, const std::string& path = "") {
  static const json schemas = [] {
    const auto text = openapi_document();
    return schema_from(input::parse_yaml(text.substr(text.find("\ncomponents:\n"))).value());
  }();
  const auto mistakes = wire::find_mistakes(schemas, body, wire::Checked::request,
                                            "/components/schemas/" + name, path);
  if (mistakes.empty()) return kDone;
  return Error{ErrorCode::invalid, mistakes.front().sentence, mistakes.front().pointer};
}

Result<json> parse_body(std::string_view body, const std::string& example) {
  if (body.empty()) return Error{ErrorCode::malformed, "the body is empty; send " + example};
  return wire::parse_json(body);
}

/// Returns a field of a body that has been checked. One that is absent or null is empty.
template <class T>
T field(const json& object, std::string_view name) {
  return wire::read_leniently<T>(wire::at(object, name), wire::Texts::verbatim);
}
template <class T>
std::optional<T> maybe(const json& object, std::string_view name) {
  return field<std::optional<T>>(object, name);
}
bool has(const json& object, std::string_view name) { return !wire::at(object, name).is_null(); }

Error wrong(const std::string& path, const std::string& name, const std::string& what) {
  return {ErrorCode::invalid, name + " " + what, path + "/" + name};
}

/// Reads each object of the list `name` into `to`.
template <class T, class Read>
Status read_each(const json& object, const std::string& path, const char* name, std::vector<T>& to,
                 const Read& read) {
  for (const auto& item : wire::list_at(object, name)) {
    auto one = read(item, path + "/" + name + "/" + std::to_string(to.size()));
    if (!one) return one.error();
    to.push_back(std::move(one).value());
  }
  return kDone;
}

/// Returns the tiers of "region=eu,zone=a", of "region=eu, zone=a", or of a list of such texts.
std::vector<std::string> tiers_in(const json& locality) {
  std::vector<std::string> tiers;
  for (const auto& text : locality) {  // A single text iterates over itself.
    for (const auto tier : split(text.get_ref<const std::string&>(), ',')) {
      auto& tight = tiers.emplace_back();
      for (const auto part : split(tier, '='))
        tight.append(input::without_blanks_around(part)).push_back('=');
      tight.pop_back();
    }
  }
  return tiers;
}

Result<Selector> read_selector(const json& object, const std::string& path) {
  Selector selector;
  selector.names = field<std::vector<std::string>>(object, "names");
  selector.node_ids = field<std::vector<NodeId>>(object, "node_ids");
  if (has(object, "labels")) object["labels"].get_to(selector.labels);
  selector.locality = tiers_in(wire::at(object, "locality"));
  selector.role = maybe<NodeRole>(object, "role");
  selector.table = field<std::string>(object, "table");
  selector.mode = field<SelectMode>(object, "mode");
  selector.count = field<std::int64_t>(object, "count");
  selector.percent = field<std::int64_t>(object, "percent");
  selector.seed = maybe<std::int64_t>(object, "seed");
  if (has(object, "count") && selector.mode != SelectMode::random)
    return wrong(path, "count", "is for mode random only");
  if (has(object, "percent") && selector.mode != SelectMode::percent)
    return wrong(path, "percent", "is for mode percent only");
  return selector;
}

Result<FaultRequest> read_fault(const json& object, const std::string& path) {
  FaultRequest request{field<FaultKind>(object, "kind"), maybe<std::string>(object, "target"),
                       maybe<NodeId>(object, "node_id"), field<std::int64_t>(object, "duration_s"),
                       maybe<std::int64_t>(object, "grace_s")};
  for (const char* const name : kOnlyInProxy) {
    if (has(object, name)) return wrong(path, name, kNeedsProxy);
  }
  request.after_s = field<std::int64_t>(object, "after_s");
  auto& params = request.params;
  params.direction = maybe<std::string>(object, "direction");
  params.on_restart = maybe<std::string>(object, "on_restart");
  params.path = maybe<std::string>(object, "path");
  params.reply = maybe<std::string>(object, "reply");
  for (const FaultKind kind : fault_kinds()) {
    for (const auto& number : row_of(kind).numbers) {
      if (has(object, number.name))
        params.numbers.emplace(number.name, field<std::int64_t>(object, number.name));
    }
  }
  for (const auto& peer : wire::list_at(object, "peers")) {
    if (peer.is_string()) params.peers.emplace_back(peer.get<std::string>());
    if (peer.is_number()) params.peers.emplace_back(NodeId{peer.get<std::int64_t>()});
  }
  if (!has(object, "select")) return request;
  auto selector = read_selector(object["select"], path + "/select");
  if (!selector) return selector.error();
  request.select = std::move(selector).value();
  return request;
}

Result<ExperimentStep> read_step(const json& object, const std::string& path) {
  ExperimentStep step{.faults = {},
                      .wait = field<seconds>(object, "wait_s"),
                      .for_each = maybe<ForEach>(object, "for_each"),
                      .revert_when = maybe<RevertWhen>(object, "revert_when")};
  if (has(object, "until")) {
    step.heal_timeout = maybe<seconds>(object, "timeout_s").value_or(kHealTimeoutDefault);
  } else if (has(object, "timeout_s")) {
    return wrong(path, "timeout_s", "is for until: healed; add that, or use wait_s");
  }
  const auto read_one = [&](const json& fault, const std::string& at) -> Result<FaultRequest> {
    for (const std::string key : {"target", "node_id", "select"}) {
      if (!step.for_each || !has(fault, key)) continue;
      return Error{ErrorCode::invalid, "for_each chooses the targets of its step; leave out " + key,
                   std::string{at}.append("/").append(key)};
    }
    return read_fault(fault, at);
  };
  if (auto read = read_each(object, path, "faults", step.faults, read_one); !read)
    return read.error();
  if (step.revert_when == RevertWhen::rebuilt &&
      std::ranges::none_of(step.faults, keeps_node_down, &FaultRequest::kind))
    return wrong(path, "revert_when", std::string{kNeedsNodeDown});
  if (!step.faults.empty()) return step;
  if (step.for_each)
    return wrong(path, "for_each", "has no faults to repeat; add faults, or leave it out");
  if (step.wait.count() > 0 || step.heal_timeout) return step;
  return wrong(path, "faults", "is missing; a step needs faults, wait_s above 0 or until");
}

Result<AbortCondition> read_condition(const json& object, const std::string& path) {
  std::vector<AbortCondition> given;
  const auto hold = field<seconds>(object, "for_s");
  if (const auto verdict = maybe<VerdictState>(object, "verdict"))
    given.push_back({VerdictCondition{*verdict}, hold});
  if (const auto ranges = maybe<std::int64_t>(object, "ranges_unavailable"))
    given.push_back({RangesCondition{*ranges}, hold});
  if (const auto query = maybe<std::string>(object, "promql"))
    given.push_back({QueryCondition{*query}, hold});
  if (given.size() == 1) return given.front();
  return Error{ErrorCode::invalid,
               "an abort condition has one of verdict, ranges_unavailable and promql; give one",
               path};
}

Result<ScheduleWindow> read_window(const json& object, const std::string& path) {
  ScheduleWindow window;
  for (const auto& [name, time] : {std::pair{"from", &window.from}, {"to", &window.to}}) {
    const auto text = field<std::string>(object, name);
    const bool has_form = text.size() == 5 && text[2] == ':';
    const auto hours = has_form ? parse_integer<unsigned>(text.substr(0, 2)) : std::nullopt;
    const auto minutes = has_form ? parse_integer<unsigned>(text.substr(3)) : std::nullopt;
    if (!hours || !minutes || *hours >= 24 || *minutes >= 60) {
      return wrong(path, name, "is \"" + text + "\"; use hours and minutes in UTC, as 09:00");
    }
    *time = std::chrono::minutes{*hours * 60 + *minutes};
  }
  if (window.from == window.to)
    return wrong(path, "to", "is the same as from; leave window out for the whole day");
  const auto days = field<std::vector<std::string>>(object, "days");
  std::ranges::transform(kDays, window.days.begin(), [&](std::string_view day) {
    return days.empty() || std::ranges::count(days, day) > 0;
  });
  return window;
}

}  // namespace

Result<InjectOrder> read_inject_order(std::string_view body) {
  const auto document = parse_body(body, R"({"kind": …, "target": …, "duration_s": …})");
  if (!document) return document.error();
  const auto read_checked = [](const json& fault, const std::string& path) -> Result<FaultRequest> {
    if (auto valid = check_body(fault, "FaultRequest", path); !valid) return valid.error();
    if (has(fault, "after_s"))
      return wrong(path, "after_s", "is only for the faults of a scenario's step");
    return read_fault(fault, path);
  };
  InjectOrder order{{}, has(*document, "faults"), maybe<std::string>(*document, "accept_plan")};
  if (auto read = read_each(*document, "", "faults", order.faults, read_checked); !read)
    return read.error();
  const auto valid = check_body(*document, order.as_list ? "InjectOrder/anyOf/1" : "Acceptance");
  if (!valid) return valid.error();
  order.reserved_by = maybe<std::string>(*document, "reserved_by");
  if (order.as_list) return order;
  auto only = read_checked(*document, "");
  if (!only) return only.error();
  order.faults.push_back(std::move(only).value());
  return order;
}

Result<ExperimentSpec> read_experiment(std::string_view body) {
  const auto document = parse_body(body, R"({"name": …, "steps": [{"faults": […]}]})");
  if (!document) return document.error();
  const json& order = *document;
  for (const std::string key : {"workload", "checks"}) {
    if (!has(order, key)) continue;
    return Error{ErrorCode::invalid,
                 "a scenario with " + key +
                     " runs only with `faultline run`: chaosd never runs your commands, SQL or "
                     "requests, neither once nor on a schedule",
                 "/" + key};
  }
  if (auto valid = check_body(order, "ExperimentOrder"); !valid) return valid.error();
  ExperimentSpec spec;
  spec.name = field<std::string>(order, "name");
  spec.accept_plan = maybe<std::string>(order, "accept_plan");
  spec.steady_state = maybe<SteadyState>(order, "steady_state");
  spec.expect = field<Expectations>(order, "expect");
  if (auto read = read_each(order, "", "steps", spec.steps, read_step); !read) return read.error();
  if (auto valid = validate_expected_alerts(spec.expect, spec.steps); !valid) return valid.error();
  if (auto read = read_each(order, "", "abort", spec.abort, read_condition); !read)
    return read.error();
  const json& schedule = wire::at(order, "schedule");
  spec.client = maybe<api::Heartbeat>(order, "client");
  if (spec.client && spec.client->checks) {
    for (auto& one : *spec.client->checks) one = {.name = one.name, .kind = one.kind};
  }
  if (schedule.is_null()) return spec;
  if (spec.client) return wrong("", "client", "is for one run; leave it out, or the schedule");
  spec.schedule = {field<seconds>(schedule, "every_s"),
                   maybe<std::int64_t>(schedule, "times"),
                   maybe<WallTime>(schedule, "not_before_ms"),
                   maybe<WallTime>(schedule, "not_after_ms"),
                   {}};
  if (!has(schedule, "window")) return spec;
  const auto window = read_window(schedule["window"], "/schedule/window");
  if (!window) return window.error();
  spec.schedule->window = *window;
  return spec;
}

Result<api::Heartbeat> read_heartbeat(std::string_view body) {
  const auto document = parse_body(body, "{}");
  if (!document) return document.error();
  if (auto valid = check_body(*document, "Heartbeat"); !valid) return valid.error();
  return field<api::Heartbeat>(*document, "");
}

Result<api::LeverOrder> read_lever_order(std::string_view body) {
  const auto document = parse_body(body, R"({"engaged": true, "reason": …})");
  if (!document) return document.error();
  if (auto valid = check_body(*document, "LeverOrder"); !valid) return valid.error();
  return field<api::LeverOrder>(*document, "");
}

Result<LessonOrder> read_lesson_order(std::string_view body) {
  const auto document = parse_body(body, R"({"revision": …, "step": …, "duration_s": …})");
  if (!document) return document.error();
  if (auto valid = check_body(*document, "LessonOrder"); !valid) return valid.error();
  return field<LessonOrder>(*document, "");
}

Result<std::string> read_original_name(const std::map<std::string, std::string>& query) {
  const auto name = query.find("name");
  if (name != query.end() && !name->second.empty()) return name->second;
  return Error{ErrorCode::invalid, "name is missing; give the name of one target", "/name"};
}

Result<InjectOrder> read_original_stop(const std::map<std::string, std::string>& query,
                                       std::chrono::seconds default_duration) {
  const auto name = read_original_name(query);
  if (!name) return name.error();
  FaultRequest request;
  request.target = *name;
  request.duration_s = default_duration.count();
  if (const auto given = query.find("duration_s"); given != query.end()) {
    const auto duration = parse_integer(given->second);
    if (!duration) {
      return Error{ErrorCode::invalid,
                   "duration_s is \"" + given->second + "\"; give a whole number of seconds",
                   "/duration_s"};
    }
    request.duration_s = *duration;
  }
  InjectOrder order{{request}};
  if (query.contains("accept_plan")) order.accept_plan = query.at("accept_plan");
  return order;
}

}  // namespace faultline::chaos
