#include "chaosd/http/documents.hpp"

#include <algorithm>

#include "chaosd/http/reply.hpp"
#include "chaosd/service/outcome.hpp"
#include "common/wire/chaos_json.hpp"
#include "common/wire/json_at.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;

json to_json(const std::optional<Impact>& forecast) {
  if (!forecast) return nullptr;
  return {{"ranges_total", wire::or_null(forecast->ranges_total)},
          {"lease_lost", wire::or_null(forecast->lease_lost)},
          {"quorum_lost", wire::or_null(forecast->quorum_lost)},
          {"quorum_lost_already", wire::or_null(forecast->quorum_lost_already)},
          {"under_replicated", wire::or_null(forecast->under_replicated)},
          {"system_ranges", forecast->system_ranges},
          {"can_lose_nodes_after", wire::or_null(forecast->can_lose_nodes_after)},
          {"sentence", forecast->sentence}};
}

json forecast_of(const std::optional<PlanNote>& plan) {
  if (!plan || !plan->quorum_lost) return nullptr;
  return {{"lease_lost", wire::or_null(plan->lease_lost)},
          {"quorum_lost", *plan->quorum_lost},
          {"quorum_lost_already", wire::or_null(plan->quorum_lost_already)},
          {"under_replicated", wire::or_null(plan->under_replicated)},
          {"can_lose_nodes_after", wire::or_null(plan->can_lose_nodes_after)},
          {"sentence", plan->sentence}};
}

json outcome_of(const FaultRecord& record, WallTime now) {
  if (!record.outcome) return nullptr;
  const Outcome& outcome = *record.outcome;
  json verdicts = json::array();
  for (const auto verdict : outcome.verdicts) verdicts.push_back(to_string(verdict));
  json together = json::array();
  for (const auto& id : outcome.together_with) together.push_back(id.value);
  return {{"ranges_unavailable", wire::or_null(outcome.ranges_unavailable)},
          {"under_replicated", wire::or_null(outcome.under_replicated)},
          {"can_lose_nodes", wire::or_null(outcome.can_lose_nodes)},
          {"verdicts", verdicts},
          {"watched_ms", outcome.watched.count()},
          {"unwatched_ms", unwatched(record, now).count()},
          {"blind", outcome.blind},
          {"together_with", together}};
}

json to_json(const PlannedTarget& target) {
  json object{{"kind", to_string(target.kind)},   {"target", target.name},
              {"container_id", target.id},        {"node_id", wire::or_null(target.node_id)},
              {"state", to_string(target.state)}, {"obstacle", target.obstacle}};
  for (const auto& text : target.manifests.objects)
    object["manifests"].push_back(json::parse(text));
  return object;
}

json to_json(const ExperimentRun& run) {
  return {{"number", run.number},
          {"state", to_string(run.state)},
          {"reason", run.reason},
          {"started_at_ms", to_ms(run.started_at)},
          {"ended_at_ms", wire::or_null(run.ended_at)},
          {"step", run.step + 1}};
}

/// "ExpandedStep" of each. Their faults are those of the request, with the targets of the turn.
json steps_json(const std::vector<ExperimentStep>& steps, const json& request) {
  json all = json::array();
  const json& written = wire::list_at(request, "steps");
  for (const auto& step : steps) {
    json faults = step.written_as < written.size()
                      ? wire::list_at(written[step.written_as], "faults")
                      : json::array();
    for (std::size_t i = 0; step.for_each && i < std::min(faults.size(), step.faults.size()); ++i) {
      const FaultRequest& fault = step.faults[i];
      if (fault.node_id) faults[i]["node_id"] = fault.node_id->value;
      if (fault.select) {
        faults[i]["select"] = {{"node_ids", wire::to_json(fault.select->node_ids)},
                               {"mode", "all"}};
      }
    }
    all.push_back({{"written_as", step.written_as + 1},
                   {"turn", step.turn},
                   {"faults", faults},
                   {"wait_s", step.wait.count()},
                   {"until", step.heal_timeout ? json("healed") : json(nullptr)},
                   {"timeout_s", wire::to_json(step.heal_timeout)},
                   {"longest_s", longest(step).count()}});
  }
  return all;
}

/// `more`: the plans.
Reply not_accepted(const std::string& changed, bool was_accepted, const std::string& why,
                   const std::string& hash, const json& more) {
  Reply reply = problem_reply(409, "plan_not_accepted",
                              (was_accepted ? changed : "this needs acceptance: ") + why +
                                  "; to do it all the same, send accept_plan \"" + hash +
                                  "\" with the same body");
  json body = json::parse(reply.body);
  body.update(more);
  reply.body = wire::dump(body);
  return reply;
}

}  // namespace

json to_json(const Plan& plan, GuardMode mode) {
  json targets = json::array();
  for (const auto& target : plan.targets) targets.push_back(to_json(target));
  json risks = json::array();
  for (const auto& risk : plan.risks) {
    risks.push_back({{"kind", to_string(risk.kind)},
                     {"ranges", wire::or_null(risk.ranges)},
                     {"sentence", risk.sentence}});
  }
  return {{"plan_hash", plan.hash},
          {"targets", targets},
          {"risks", risks},
          {"guard",
           {{"mode", to_string(mode)},
            {"verdict", to_string(plan.verdict)},
            {"reasons", plan.reasons}}},
          {"forecast", to_json(plan.forecast)}};
}

json to_json(const std::optional<PlanNote>& plan) {
  if (!plan) return nullptr;
  return {{"plan_hash", plan->hash},
          {"verdict", plan->verdict},
          {"accepted", plan->accepted},
          {"lease_lost", wire::or_null(plan->lease_lost)},
          {"quorum_lost", wire::or_null(plan->quorum_lost)},
          {"under_replicated", wire::or_null(plan->under_replicated)},
          {"sentence", plan->sentence}};
}

json to_json(const FaultRecord& record, WallTime now) {
  json object = wire::to_json(record.view);
  const std::string words = score(record, now);
  object["forecast"] = forecast_of(record.plan);
  object["outcome"] = outcome_of(record, now);
  object["score"] = words.empty() ? json(nullptr) : json(words);
  return object;
}

Reply not_accepted_reply(const Plan& plan, GuardMode mode,
                         const std::optional<std::string>& given) {
  return not_accepted("the plan has changed since it was accepted: ", given.has_value(),
                      joined(plan.reasons), plan.hash, {{"plan", to_json(plan, mode)}});
}

json to_json(const Experiment& experiment) {
  return {{"id", experiment.id},
          {"name", experiment.spec.name},
          {"desired", experiment.wanted ? "on" : "off"},
          {"state", to_string(experiment.state)},
          {"reason", experiment.reason},
          {"created_at_ms", to_ms(experiment.created_at)},
          {"ended_at_ms", wire::or_null(experiment.ended_at)},
          {"next_run_at_ms", wire::or_null(experiment.next_run_at)},
          {"runs_total", experiment.runs_total},
          {"runs_missed", experiment.missed},
          {"steps_total", experiment.steps.size()},
          {"expect", wire::to_json(experiment.spec.expect)},
          {"last_run", experiment.runs.empty() ? json(nullptr) : to_json(experiment.runs.back())}};
}

json to_detailed_json(const Experiment& experiment) {
  json object = to_json(experiment);
  auto definition = wire::parse_json(experiment.body);
  if (definition) definition->erase("accept_plan");  // Each step has its own.
  object["definition"] = definition ? *definition : json(nullptr);
  object["steps"] = steps_json(experiment.steps, object["definition"]);
  object["accepted_plans"] = json::array();
  for (const auto& hash : experiment.accepted) {
    object["accepted_plans"].push_back(hash.empty() ? json(nullptr) : json(hash));
  }
  object["runs"] = json::array();
  for (const auto& run : experiment.runs) {
    json one = to_json(run);
    one["records"] = json::array();
    for (const auto& fault : run.records) one["records"].push_back(wire::to_json(fault));
    object["runs"].push_back(std::move(one));
  }
  return object;
}

json to_json(const ExperimentAdmission& planned, std::string_view body, GuardMode mode) {
  const auto request = wire::parse_json(body);
  json steps = steps_json(planned.steps, request ? *request : json(nullptr));
  const auto plans = planned.plans_by_step();
  for (std::size_t i = 0; i < plans.size(); ++i) {
    steps[i]["plan"] = plans[i] != nullptr ? to_json(*plans[i], mode) : json(nullptr);
  }
  return {{"plan_hash", planned.hash}, {"steps", steps}};
}

Reply not_accepted_reply(const ExperimentAdmission& admission, GuardMode mode,
                         const std::optional<std::string>& given) {
  std::vector<std::string> reasons;
  json plans = json::array();
  const auto by_step = admission.plans_by_step();
  for (std::size_t i = 0; i < by_step.size(); ++i) {
    if (by_step[i] == nullptr) continue;
    plans.push_back(to_json(*by_step[i], mode));
    if (by_step[i]->verdict != GuardVerdict::needs_acceptance) continue;
    for (const auto& reason : by_step[i]->reasons) {
      reasons.push_back(name_of(admission.steps, i) + ": " + reason);
    }
  }
  return not_accepted("the plans have changed since they were accepted: ", given.has_value(),
                      joined(reasons), admission.hash,
                      {{"plan_hash", admission.hash}, {"plans", plans}});
}

}  // namespace faultline::chaos
