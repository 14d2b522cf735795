#include "common/client/chaos_client.hpp"

#include <utility>

#include "common/api/codec.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::client {

using nlohmann::json;

namespace {

std::string chaos_path(const std::string& route) { return "/api/chaos/v1/" + route; }

constexpr Member kHasFaults{"faults", kList};
constexpr Member kHasId{"id", kString};
constexpr Member kHasState{"state", kString};

/// Splits a FaultList into its faults, each with its own JSON document.
Result<ChaosClient::Faults> listed_faults(const Result<json>& answer) {
  static_assert(api::FaultList::kFields == kHasFaults.name);
  if (!answer) return answer.error();
  ChaosClient::Faults faults;
  for (const json& fault : answer->at(kHasFaults.name))
    faults.push_back({api::decode<api::FaultRecord>(fault), fault});
  return faults;
}

/// Merges an experiment and its last run into one object, as the exporter's stream has them.
ExperimentView experiment_view(const api::Experiment& experiment) {
  api::ExperimentRun before_first;
  before_first.state = experiment.state;
  before_first.reason = experiment.reason;
  const auto run = experiment.last_run.value_or(before_first);
  return {.id = experiment.id,
          .name = experiment.name,
          .state = run.state.spelling,
          .reason = run.reason,
          .run = run.number,
          .step = run.step,
          .steps_total = experiment.steps_total,
          .started_at = run.started_at,
          .ended_at = run.ended_at,
          .expect = experiment.expect,
          .checks = experiment.checks,
          .scenario = experiment.definition == RawJson{} ? std::nullopt
                                                         : std::optional{experiment.definition}};
}

}  // namespace

ChaosClient::Answer<api::Capabilities> ChaosClient::capabilities() {
  return received<api::Capabilities>(connection_.get(chaos_path("capabilities"), {kHasFaults}));
}

ChaosClient::Answer<api::TargetList> ChaosClient::targets() {
  return received<api::TargetList>(connection_.get(chaos_path("targets"), {{"targets", kList}}));
}

ChaosClient::Answer<api::Events> ChaosClient::events(const std::string& boot, std::int64_t after,
                                                     milliseconds wait) {
  std::string path = chaos_path("events?wait_ms=") + std::to_string(wait.count());
  if (!boot.empty()) path += "&boot=" + boot + "&after=" + std::to_string(after);
  return received<api::Events>(
      connection_.get(path, {{"boot", kString}, kHasFaults}, wait + Connection::kPatience));
}

ChaosClient::Answer<api::Plan> ChaosClient::plan(const json& order) {
  return received<api::Plan>(
      connection_.post(chaos_path("plans"), order, {{"plan_hash", kString}}, kPlanPatience));
}

Result<ChaosClient::Faults> ChaosClient::inject(const json& order, int stop) {
  return listed_faults(
      connection_.post(chaos_path("faults"), order, {kHasFaults}, kPlanPatience, stop));
}

Result<ChaosClient::Faults> ChaosClient::open_faults() {
  return listed_faults(connection_.get(chaos_path("faults"), {kHasFaults}));
}

ChaosClient::Answer<api::FaultRecord> ChaosClient::fault(const FaultId& id) {
  return received<api::FaultRecord>(
      connection_.get(chaos_path("faults/" + id.value), {kHasId, kHasState}));
}

ChaosClient::Answer<api::FaultRecord> ChaosClient::revert(const FaultId& id) {
  return received<api::FaultRecord>(
      connection_.remove(chaos_path("faults/" + id.value), {kHasId, kHasState}));
}

Result<ChaosClient::Faults> ChaosClient::heal() {
  return listed_faults(connection_.post(chaos_path("heal"), nullptr, {kHasFaults}));
}

ChaosClient::Answer<api::ExperimentPlan> ChaosClient::plan_experiment(const json& order,
                                                                      bool with_forecast) {
  const auto path = chaos_path("experiment-plans") + (with_forecast ? "" : "?forecast=0");
  return received<api::ExperimentPlan>(
      connection_.post(path, order, {{"steps", kList}}, kPlanPatience));
}

ChaosClient::Answer<api::ExperimentRecord> ChaosClient::create_experiment(const json& order,
                                                                          int stop) {
  return received<api::ExperimentRecord>(
      connection_.post(chaos_path("experiments"), order, {kHasId, kHasState}, kPlanPatience, stop));
}

ChaosClient::Answer<api::ExperimentList> ChaosClient::open_experiments() {
  return received<api::ExperimentList>(
      connection_.get(chaos_path("experiments"), {{"experiments", kList}}));
}

ChaosClient::Answer<api::ExperimentRecord> ChaosClient::experiment(const std::string& id) {
  return received<api::ExperimentRecord>(
      connection_.get(chaos_path("experiments/" + id), {kHasId, kHasState}));
}

ChaosClient::Answer<api::ExperimentRecord> ChaosClient::stop_experiment(const std::string& id) {
  return received<api::ExperimentRecord>(
      connection_.remove(chaos_path("experiments/" + id), {kHasId, kHasState}));
}

Status ChaosClient::send_heartbeat(const std::string& id, const api::Heartbeat& heartbeat,
                                   int stop) {
  const auto sent = connection_.post(chaos_path("experiments/" + id + "/heartbeat"),
                                     api::encode(heartbeat), {kHasId}, Connection::kPatience, stop);
  return sent ? Status{kDone} : sent.error();
}

std::optional<api::PlanNotAccepted> ChaosClient::plans_to_accept() const {
  const auto& problem = connection_.last_failure().problem;
  if (problem.code != api::kPlanNotAccepted) return std::nullopt;
  return api::decode<api::PlanNotAccepted>(problem.document);
}

bool ChaosClient::is_result_unknown() const {
  const auto& [no_answer, status, problem] = connection_.last_failure();
  // A proxy's error has no request id.
  return no_answer.has_value() || (status >= 500 && problem.request_id.empty());
}

void accept_plan(json& order, const std::string& plan_hash) {
  order.update(api::encode(api::Acceptance{plan_hash}));
}

void add_client(json& order, const api::Heartbeat& declared) {
  order["client"] = api::encode(declared);
}

void order_on_behalf(json& order, const std::string& holder) {
  order.update(api::encode(api::Acceptance{std::nullopt, holder}));
}

Result<ChaosView> read_chaos_feed(const nlohmann::json& document) {
  auto state = wire::read<api::FeedState<TargetView, FaultView>>(document);
  if (!state) return state.error();
  const auto events = api::decode<api::Events>(document, wire::Texts::verbatim);
  ChaosView feed{.boot = state->boot,
                 .seq = state->seq,
                 .targets = std::move(state->targets),
                 .faults = std::move(state->faults),
                 .next_nodes = events.next_node_ids};
  for (const auto& one : events.experiments) feed.experiments.push_back(experiment_view(one));
  return feed;
}

}  // namespace faultline::client
