#include <utility>

#include "chaosd/http/api.hpp"
#include "chaosd/http/documents.hpp"
#include "chaosd/http/reply.hpp"
#include "chaosd/http/request_bodies.hpp"
#include "common/api/codec.hpp"

namespace faultline::chaos {

namespace {

constexpr const char* kExperiments = "/api/chaos/v1/experiments";

Reply accepted_reply(const Experiment& experiment, const ApiParts& parts) {
  Reply reply = json_reply(202, api::encode(record_of(experiment, parts.clock.now().steady)),
                           describe(experiment));
  reply.headers.emplace_back("Location", std::string{kExperiments} + "/" + experiment.id);
  return reply;
}

void create(const Call& call, const Responder& respond) {
  const auto spec = read_experiment(call.request.body);
  if (!spec) return respond(error_reply(spec.error()));
  answer_later(call, respond,
               [&parts = call.parts, spec = *spec, body = call.request.body, once = call.once,
                sender = call.request.sender] {
                 if (once) {  // An earlier run of chaosd may have done it, whose memory is gone.
                   const auto before = parts.experiments.asked_before(*once);
                   if (!before) return error_reply(before.error());
                   if (*before) {
                     Reply reply = accepted_reply(**before, parts);
                     say_replayed(reply);
                     return reply;
                   }
                 }
                 const auto admission = parts.experiments.create(spec, body, once, sender);
                 if (!admission) return error_reply(admission.error());
                 if (admission->experiment) return accepted_reply(*admission->experiment, parts);
                 return not_accepted_reply(*admission, spec.accept_plan);
               });
}

void plan_experiment(const Call& call, const Responder& respond) {
  const auto spec = read_experiment(call.request.body);
  if (!spec) return respond(error_reply(spec.error()));
  const auto forecast = call.number("forecast", 0, 1);
  if (!forecast) return respond(error_reply(forecast.error()));
  const bool with_forecast = forecast->value_or(1) == 1;
  const auto& body = call.request.body;
  answer_later(call, respond, [&parts = call.parts, spec = *spec, body, with_forecast] {
    const auto planned = parts.experiments.plan(spec, with_forecast);
    if (!planned) return error_reply(planned.error());
    return json_reply(200, api::encode(document_of(*planned, body)), "plans " + planned->hash);
  });
}

Reply list(const Call& call) {
  const auto open_only = call.open_only();
  if (!open_only) return error_reply(open_only.error());
  api::ExperimentList all;
  for (const auto& one : call.parts.experiments.list(*open_only))
    all.experiments.push_back(document_of(one, call.parts.clock.now().steady));
  return json_reply(200, api::encode(all));
}

Reply get(const Call& call) {
  const auto found = call.parts.experiments.find(call.id);
  return found ? json_reply(200, api::encode(record_of(*found, call.parts.clock.now().steady)))
               : error_reply(found.error());
}

Reply hear(const Call& call) {
  const auto heartbeat = read_heartbeat(call.request.body);
  const auto heard =
      heartbeat ? call.parts.experiments.hear(call.id, *heartbeat) : heartbeat.error();
  if (!heard) return error_reply(heard.error());
  Reply reply = json_reply(200, api::encode(document_of(*heard, call.parts.clock.now().steady)));
  reply.is_routine = !heartbeat->checks;
  return reply;
}

Reply stop(const Call& call) {
  const auto stopped = call.parts.experiments.stop(call.id, "stopped on request");
  return stopped ? accepted_reply(*stopped, call.parts) : error_reply(stopped.error());
}

}  // namespace

std::vector<Route> experiment_routes() {
  const std::string one = std::string{kExperiments} + "/{id}";
  return {{"GET", kExperiments, Role::viewer, at_once<list>},
          {"POST", kExperiments, Role::fault_operator, create},
          {"POST", "/api/chaos/v1/experiment-plans", Role::viewer, plan_experiment, Effect::none},
          {"GET", one, Role::viewer, at_once<get>},
          {"POST", one + "/heartbeat", Role::fault_operator, at_once<hear>},
          {"DELETE", one, Role::fault_operator, at_once<stop>, Effect::heals}};
}

}  // namespace faultline::chaos
