#include "cli/scenario/mistakes.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "common/base/text.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;

constexpr std::string_view kStepPart = "/method/0";
constexpr std::string_view kFaultPart = "/method/0/faults/0";
constexpr std::string_view kSelectPart = "/method/0/faults/0/select";

constexpr auto kScenarioExamples = std::to_array<ScenarioExample>({
    {"", "title: Lose one node"},
    {"", "method: [{faults: [{kind: kill, node_id: 2, duration_s: 30}]}]"},
    {"", "steady-state: {can_lose_nodes: 1}"},
    {"", "expect: {writes_lost: 0, healed_within_s: 120}"},
    {"", "abort: [{verdict: unavailable, for_s: 10}]"},
    {"", "accept: [quorum_loss]"},
    {"", "workload: {command: [./load.sh]}"},
    {"", "checks: [{name: it responds, sql: SELECT 1}]"},
    {"/steady-state", "{can_lose_nodes: 1, nodes_up: 3}"},
    {"/steady-state", "{ranges_without_quorum: 0, ranges_underreplicated: 0}"},
    {kStepPart, "{faults: [{kind: kill, node_id: 2, duration_s: 30}], wait_s: 10}"},
    {kStepPart, "{until: healed, timeout_s: 300}"},
    {kStepPart, "{for_each: node, faults: [{kind: stop, duration_s: 30}], until: healed}"},
    {kStepPart, "{faults: [{kind: kill, node_id: 2, duration_s: 1800}], revert_when: rebuilt}"},
    {kFaultPart, "{kind: kill, node_id: 2, duration_s: 30}"},
    {kFaultPart, "{kind: kill, target: n2, duration_s: 30}"},
    {kFaultPart, "{kind: kill, select: {role: most_leases, mode: one}, duration_s: 30}"},
    {kFaultPart, "{kind: kill, node_id: 2, after_s: 10, duration_s: 30}"},
    {kFaultPart, "{kind: stop, node_id: 2, grace_s: 15, duration_s: 30}"},
    {kFaultPart, "{kind: net.partition, node_id: 2, peers: [1, 3], duration_s: 30}"},
    {kFaultPart, "{kind: net.isolate, node_id: 2, direction: in, duration_s: 30}"},
    {kFaultPart, "{kind: net.isolate, node_id: 2, on_restart: end, duration_s: 30}"},
    {kFaultPart, "{kind: net.loss, node_id: 2, percent: 20, duration_s: 30}"},
    {kFaultPart, "{kind: net.latency, node_id: 2, latency_ms: 100, jitter_ms: 10, duration_s: 30}"},
    {kFaultPart, "{kind: net.latency, node_id: 2, latency_ms: 100, path: sql, duration_s: 30}"},
    {kFaultPart, "{kind: net.bandwidth, node_id: 2, rate_kbit: 1000, duration_s: 30}"},
    {kFaultPart, "{kind: memory.pressure, node_id: 2, headroom_mb: 64, duration_s: 30}"},
    {kFaultPart, "{kind: disk.fill, node_id: 2, leave_mb: 10240, duration_s: 30}"},
    {kFaultPart, "{kind: disk.slow, node_id: 2, read_kb_s: 512, write_kb_s: 512, duration_s: 30}"},
    {kFaultPart, "{kind: disk.slow, node_id: 2, iops: 50, duration_s: 30}"},
    {kFaultPart, "{kind: client.reset, node_id: 2, every_s: 5, duration_s: 30}"},
    {kFaultPart, "{kind: client.ambiguous, node_id: 2, percent: 9, reply: error, duration_s: 30}"},
    {kSelectPart, "{locality: region=eu, mode: all}"},
    {kSelectPart, "{role: leaseholder, table: bank.accounts, mode: one}"},
    {kSelectPart, "{node_ids: [1, 2, 3], mode: random, count: 1, seed: 7}"},
    {kSelectPart, "{names: [crdb-1, crdb-2], mode: all}"},
    {kSelectPart, "{labels: {tier: db}, mode: percent, percent: 30}"},
    {"/expect", "{ranges_without_quorum: 0, writes_lost: 0, stale_reads: 0}"},
    {"/expect", "{clients_back_within_s: 20, tables_back_within_s: 30}"},
    {"/expect", "{healed_within_s: 120, rebuilt_within_s: 1740}"},
    {"/expect", "{p99_ms: 500, writes_failed_percent: 5}"},
    {"/expect", "{alerts: [{fires_within_s: 60}]}"},
    {"/expect/alerts/0", "{match: {severity: page}, fires_within_s: 60, resolves_within_s: 120}"},
    {"/expect/alerts/0", "{step: 1, silent: true}"},
    {"/expect/alerts/0", "{pages: true, fires_within_s: 120}"},
    {"/abort/0", "{verdict: unavailable, for_s: 10}"},
    {"/abort/0", "{ranges_unavailable: 1}"},
    {"/abort/0", "{promql: up == 0}"},
    {"/workload", "{command: [./load.sh, --fast], warmup_s: 2, ready_s: 15, grace_s: 10}"},
    {"/checks/0", "{name: it responds, sql: SELECT 1, equals: 1, when: [before, after]}"},
    {"/checks/0", "{name: shop, http: 'https://localhost/health', status: 200, ca_file: ca.crt}"},
    {"/checks/0", "{name: orders, command: [./check.sh], max_gap_s: 15, every_s: 5, timeout_s: 5}"},
});

/// Words that the command line, chaosd's API or other tools use for a key of a scenario.
constexpr auto kKeySynonyms =
    std::to_array<std::pair<std::string_view, std::string_view>>({{"name", "title"},
                                                                  {"steps", "method"},
                                                                  {"expectations", "expect"},
                                                                  {"for", "duration_s"},
                                                                  {"type", "kind"},
                                                                  {"action", "kind"},
                                                                  {"fault", "kind"},
                                                                  {"sleep", "wait_s"}});

/// Plans pieces of an order, and collects chaosd's complaints about them.
class PiecePlanner {
 public:
  /// Both arguments outlive this.
  PiecePlanner(const PlanOrder& plan, std::vector<wire::Mistake>& mistakes)
      : plan_(plan), mistakes_(mistakes) {}

  void check_step(json step, const std::string& pointer) {
    // A correct fault stands in for each wrong one, which would hide the step's own mistakes.
    for (std::size_t i = 0; i < wire::list_at(step, "faults").size(); ++i) {
      const auto place = pointer + "/faults/" + std::to_string(i);
      const json alone{{"faults", json::array({step["faults"][i]})},
                       {"for_each", wire::at(step, "for_each")}};
      check({{"steps", json::array({alone})}}, "/steps/0/faults/0", place);
      if (wire::has_mistake_in(mistakes_, place))
        step["faults"][i] = {{"kind", "kill"}, {"duration_s", 1}};
    }
    check({{"steps", json::array({step})}}, "/steps/0", pointer);
  }

  void check_abort(const json& condition, const std::string& pointer) {
    const json pause{{"wait_s", 1}};
    check({{"steps", json::array({pause})}, {"abort", json::array({condition})}}, "/abort/0",
          pointer);
  }

 private:
  /// Plans `order`, whose piece at `sent` stands at `written` in the file.
  void check(json order, const std::string& sent, const std::string& written) {
    if (questions_left_ == 0) return;
    questions_left_ -= 1;
    order["name"] = "a part of a scenario";
    const auto planned = plan_(order);
    if (planned) return;
    const Error& error = planned.error();
    if (error.field.empty()) questions_left_ = 0;
    const bool is_mistake = error.code == ErrorCode::invalid || error.code == ErrorCode::not_found;
    if (!is_mistake || !error.field.starts_with(sent)) return;
    const auto pointer = written + error.field.substr(sent.size());
    if (!is_known(pointer)) mistakes_.push_back({pointer, error.message});
  }

  /// Returns whether a complaint may only repeat a mistake, or follow from one in the same fault.
  [[nodiscard]] bool is_known(const std::string& pointer) const {
    constexpr std::string_view kFaults = "/faults/";
    const auto fault = pointer.find(kFaults);
    const auto end = fault == std::string::npos ? fault : pointer.find('/', fault + kFaults.size());
    return wire::has_mistake_in(mistakes_, pointer.substr(0, end));
  }

  const PlanOrder& plan_;
  std::vector<wire::Mistake>& mistakes_;
  int questions_left_ = 64;
};

}  // namespace

std::span<const ScenarioExample> scenario_examples() { return kScenarioExamples; }

std::string_view example_for(const wire::Mistake& mistake) {
  std::string part;
  for (const auto name : split(mistake.pointer, '/')) {
    if (!name.empty()) part.append("/").append(parse_integer(name) ? "0" : name);
  }
  std::string key = mistake.missing_key;
  // The example is the closest object around the wrong key, so that it shows that key too.
  const auto is_wrong_key = [&] { return key.empty() && !part.empty() && !part.ends_with("/0"); };
  while (is_wrong_key() ||
         std::ranges::count(kScenarioExamples, part, &ScenarioExample::part) == 0) {
    key = part.substr(part.rfind('/') + 1);
    part.erase(part.rfind('/'));
  }
  for (const auto& [its_part, yaml] : kScenarioExamples) {
    if (its_part == part && yaml.contains(key + ":")) return yaml;
  }
  return std::ranges::find(kScenarioExamples, part, &ScenarioExample::part)->yaml;
}

std::string meant_key(const std::string& key, const json& properties) {
  for (const auto& [synonym, meant] : kKeySynonyms) {
    if (key == synonym && properties.contains(meant)) return std::string{meant};
  }
  for (const char* const ending : {"_s", "_ms", "_id", "_within_s"}) {
    if (properties.contains(key + ending)) return key + ending;
  }
  std::vector<std::string> known;
  for (const auto& one : properties.items()) known.push_back(one.key());
  const auto close = suggestion(key, known);
  const auto found =
      std::ranges::find_if(known, [&](const auto& one) { return suggestion(one, {one}) == close; });
  return found == known.end() ? "" : *found;
}

void add_chaosd_mistakes(const json& order, const PlanOrder& plan,
                         std::vector<wire::Mistake>& mistakes) {
  PiecePlanner planner{plan, mistakes};
  const json& steps = wire::list_at(order, "steps");
  for (std::size_t i = 0; i < steps.size(); ++i)
    planner.check_step(steps[i], "/method/" + std::to_string(i));
  const json& conditions = wire::list_at(order, "abort");
  for (std::size_t i = 0; i < conditions.size(); ++i)
    planner.check_abort(conditions[i], "/abort/" + std::to_string(i));
}

}  // namespace faultline::cli
