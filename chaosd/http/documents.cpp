#include "chaosd/http/documents.hpp"

#include <algorithm>
#include <type_traits>

#include "chaosd/http/reply.hpp"
#include "chaosd/lifecycle/outcome.hpp"
#include "common/api/codec.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;

/// Between two instances of one template.
template <class To, class From>
To with_fields_of(const From& from) {
  To to;
  const auto copy = []<class Field>(Field& field, const auto& value) {
    if constexpr (!std::is_const_v<Field>) field = value;  // Only a mark is const.
  };
  to.with_fields([&](auto&... field) {
    from.with_fields([&](const auto&... value) { (copy(field, value), ...); });
  });
  return to;
}

api::ExperimentRun run_document(const ExperimentRun& run) {
  return {.number = run.number,
          .state = run.state,
          .reason = run.reason,
          .started_at = run.started_at,
          .ended_at = run.ended_at,
          .step = static_cast<std::int64_t>(run.step) + 1};
}

/// Returns the parameters with which a request would repeat a fault, without default words.
json parameters_of(const FaultRecord& record) {
  const FaultRow& row = row_of(record.view.kind);
  json parameters(record.params.numbers);
  const json words = wire::to_json(record.params);
  for (const auto& choice : row.choices) {
    const auto word = wire::text_at(words, choice.name);
    if (!word.empty() && word != choice.words.front()) parameters[std::string{choice.name}] = word;
  }
  if (row.drains)
    parameters["grace_s"] = std::chrono::ceil<std::chrono::seconds>(record.grace).count();
  return parameters;
}

void add_targets_of_turn(wire::RawJson& written, const FaultRequest& expanded) {
  auto fault = wire::parse_json(written.json_text).value();
  if (expanded.node_id) fault["node_id"] = expanded.node_id->value;
  if (expanded.select) {
    fault["select"] = {{"node_ids", wire::to_json(expanded.select->node_ids)}, {"mode", "all"}};
  }
  written.json_text = wire::dump(fault);
}

/// Their faults are those of the request, with the targets of the turn.
std::vector<api::ExpandedStep> expanded_steps(const std::vector<ExperimentStep>& steps,
                                              const Result<json>& request) {
  const auto written = api::decode<api::ExperimentOrder>(request ? *request : json()).steps;
  std::vector<api::ExpandedStep> all;
  for (const auto& step : steps) {
    auto& one = all.emplace_back();
    one.written_as = static_cast<std::int64_t>(step.written_as) + 1;
    one.turn = step.turn;
    if (step.revert_when) one.revert_when = to_string(*step.revert_when);
    one.wait = step.wait;
    if (step.heal_timeout) one.until = "healed";
    one.timeout = step.heal_timeout;
    one.longest = longest(step);
    if (step.written_as < written.size()) one.faults = written[step.written_as].faults;
    if (!step.for_each) continue;
    for (std::size_t i = 0; i < std::min(one.faults.size(), step.faults.size()); ++i) {
      add_targets_of_turn(one.faults[i], step.faults[i]);
    }
  }
  return all;
}

api::Problem not_accepted(const std::string& changed, bool was_accepted, const std::string& why,
                          const std::string& hash, OrderIn written_in = OrderIn::body) {
  const std::string how = written_in == OrderIn::query
                              ? "add &accept_plan=" + hash + " to the URL"
                              : "send accept_plan \"" + hash + "\" with the same body";
  return problem_of(
      409, api::kPlanNotAccepted,
      (was_accepted ? changed : "this needs acceptance: ") + why + "; to do it anyway, " + how);
}

}  // namespace

api::Target document_of(const TargetView& target) { return with_fields_of<api::Target>(target); }

api::Fault document_of(const FaultView& fault) { return with_fields_of<api::Fault>(fault); }

api::Fault document_of(const FaultRecord& record) {
  auto document = document_of(record.view);
  if (const auto given = parameters_of(record); !given.empty())
    document.parameters = RawJson{wire::dump(given)};
  return document;
}

api::FaultRecord document_of(const FaultRecord& record, WallTime now) {
  api::FaultRecord document{document_of(record), {}, {}, {}};
  if (record.plan && record.plan->quorum_lost) document.forecast = *record.plan;
  if (const auto& seen = record.outcome) {
    document.outcome = api::Outcome{.ranges_unavailable = seen->ranges_unavailable,
                                    .under_replicated = seen->under_replicated,
                                    .can_lose_nodes = seen->can_lose_nodes,
                                    .verdicts = {seen->verdicts.begin(), seen->verdicts.end()},
                                    .watched = seen->watched,
                                    .unwatched = unwatched(record, now),
                                    .blind = seen->blind,
                                    .together_with = seen->together_with};
  }
  if (auto words = score(record, now); !words.empty()) document.score = std::move(words);
  return document;
}

api::FaultPlan kept_plan_of(const FaultRecord& record) {
  const auto& plan = record.plan;
  if (!plan) return {record.view.id, std::nullopt};
  return {record.view.id, api::PlanNote{*plan, plan->hash, plan->verdict, plan->accepted}};
}

api::Experiment document_of(const Experiment& experiment, SteadyTime now) {
  auto definition = wire::parse_json(experiment.body);
  // Each step has its own accepted plan, and another run would have its own client.
  for (const char* const key : {"accept_plan", "client"}) {
    if (definition) definition->erase(key);
  }
  const ExperimentRun* const last = experiment.last_run();
  return {.id = experiment.id,
          .name = experiment.spec.name,
          .desired = experiment.wanted ? "on" : "off",
          .state = experiment.state,
          .reason = experiment.reason,
          .created_at = experiment.created_at,
          .ended_at = experiment.ended_at,
          .next_run_at = experiment.next_run_at,
          .runs_total = experiment.runs_total,
          .runs_missed = experiment.missed,
          .steps_total = std::ssize(experiment.steps),
          .expect = experiment.spec.expect,
          .last_run = last != nullptr ? std::optional{run_document(*last)} : std::nullopt,
          .definition = definition ? RawJson{wire::dump(*definition)} : RawJson{},
          .checks = checks_of(experiment, now)};
}

api::ExperimentRecord record_of(const Experiment& experiment, SteadyTime now) {
  api::ExperimentRecord record{document_of(experiment, now)};
  record.steps = expanded_steps(experiment.steps, wire::parse_json(experiment.body));
  for (const auto& hash : experiment.accepted) {
    record.accepted_plans.push_back(hash.empty() ? std::nullopt : std::optional{hash});
  }
  for (const auto& run : experiment.runs) {
    record.runs.push_back({run_document(run), documents_of(run.records)});
  }
  return record;
}

api::ExperimentPlan document_of(const ExperimentAdmission& planned, std::string_view body) {
  api::ExperimentPlan document{.plan_hash = planned.hash, .steps = {}};
  const auto steps = expanded_steps(planned.steps, wire::parse_json(body));
  for (std::size_t i = 0; i < steps.size(); ++i) {
    document.steps.push_back({steps[i], planned.plans[i]});
  }
  return document;
}

Reply not_accepted_reply(const Plan& plan, const std::optional<std::string>& given,
                         OrderIn written_in) {
  api::PlanNotAccepted problem{
      not_accepted("the plan has changed since it was accepted: ", given.has_value(),
                   joined(plan.guard.reasons), plan.plan_hash, written_in)};
  problem.plan = plan;
  return problem_reply(problem, api::encode(problem));
}

Reply not_accepted_reply(const ExperimentAdmission& admission,
                         const std::optional<std::string>& given) {
  std::vector<std::string> reasons;
  std::vector<api::Plan> plans;
  for (std::size_t i = 0; i < admission.plans.size(); ++i) {
    const auto& plan = admission.plans[i];
    if (!plan) continue;
    plans.push_back(*plan);
    if (plan->guard.verdict != GuardVerdict::needs_acceptance) continue;
    for (const auto& reason : plan->guard.reasons) {
      reasons.push_back(name_of(admission.steps, i) + ": " + reason);
    }
  }
  api::PlanNotAccepted problem{not_accepted("the plans have changed since they were accepted: ",
                                            given.has_value(), joined(reasons), admission.hash)};
  problem.plan_hash = admission.hash;
  problem.plans = std::move(plans);
  return problem_reply(problem, api::encode(problem));
}

}  // namespace faultline::chaos
