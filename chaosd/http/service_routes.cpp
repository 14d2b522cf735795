#include "chaosd/http/api.hpp"
#include "chaosd/http/openapi.hpp"
#include "chaosd/http/reply.hpp"
#include "chaosd/http/request_bodies.hpp"
#include "chaosd/metrics/page.hpp"
#include "common/api/codec.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::chaos {

namespace {

Reply get_lever(const Call& call) {
  return json_reply(200, api::encode(call.parts.service.lever()));
}

Reply move_lever(const Call& call) {
  ChaosService& service = call.parts.service;
  const auto order = read_lever_order(call.request.body);
  if (!order) return error_reply(order.error());
  const auto& [engaged, reason] = *order;
  const auto moved = service.set_lever(engaged, reason);
  if (!moved) {
    Error error = moved.error();
    if (engaged) error.message = "engaged, but only until chaosd exits: " + error.message;
    return error_reply(error);
  }
  return json_reply(200, api::encode(service.lever()),
                    std::string{"the emergency stop is "} + (engaged ? "engaged" : "released"));
}

Reply get_lesson(const Call& call) {
  return json_reply(200, wire::to_json(call.lesson.get(call.parts.clock.now())));
}

Reply change_lesson(const Call& call) {
  const auto order = read_lesson_order(call.request.body);
  if (!order) return error_reply(order.error());
  const auto lesson = call.lesson.change(*order, call.parts.clock.now());
  if (!lesson) return error_reply(lesson.error());
  return json_reply(200, wire::to_json(*lesson),
                    "the lesson is at step " + std::to_string(lesson->step));
}

Reply say_healthy(const Call& /*call*/) { return {200, "healthy\n", "text/plain"}; }

Reply say_ready(const Call& call) {
  const auto capabilities = call.parts.service.capabilities();
  if (call.parts.service.closed()) {
    return error_reply({ErrorCode::unavailable, "chaosd is shutting down"});
  }
  if (!capabilities.runtime_ok) {
    return error_reply({ErrorCode::unavailable, capabilities.runtime_detail});
  }
  std::string words = "ready\n";
  for (const auto& host : capabilities.hosts) {
    if (!host.ok) words += "host " + host.name + " does not respond: " + host.detail + "\n";
  }
  return {200, words, "text/plain"};
}

Reply get_openapi(const Call& /*call*/) {
  return {200, std::string{openapi_document()}, "application/yaml"};
}

Reply get_metrics(const Call& call) {
  const ApiParts& parts = call.parts;
  return {200, render_metrics(parts.service, parts.experiments, parts.audit),
          "text/plain; version=0.0.4; charset=utf-8"};
}

}  // namespace

std::vector<Route> service_routes() {
  constexpr const char* kLever = "/api/chaos/v1/lever";
  constexpr const char* kLesson = "/api/chaos/v1/lesson";
  return {
      {"GET", kLever, Role::viewer, at_once<get_lever>},
      {"PUT", kLever, Role::fault_operator, at_once<move_lever>, Effect::heals},
      {"GET", kLesson, Role::viewer, at_once<get_lesson>},
      {"PUT", kLesson, Role::fault_operator, at_once<change_lesson>, Effect::heals},
      // Without a token, as the exporter's: it tells counts only, and Caddy does not pass it on.
      {"GET", "/metrics", Role::anyone, at_once<get_metrics>},
      {"GET", "/-/healthy", Role::anyone, at_once<say_healthy>},
      {"GET", "/-/ready", Role::anyone, at_once<say_ready>},
      {"GET", "/api/chaos/v1/openapi.yaml", Role::anyone, at_once<get_openapi>}};
}

}  // namespace faultline::chaos
