#include <algorithm>
#include <vector>

#include "chaosd/http/api.hpp"
#include "chaosd/http/documents.hpp"
#include "chaosd/http/reply.hpp"
#include "common/wire/chaos_json.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;

std::string_view word_for(Support support) {
  switch (support) {
    case Support::supported: return "supported";
    case Support::degraded: return "degraded";
    case Support::unsupported: return "unsupported";
  }
  return "";
}

Reply get_capabilities(const Call& call) {
  const ApiParts& parts = call.parts;
  const Capabilities capabilities = parts.service.capabilities();
  json faults = json::array();
  for (const auto& fault : capabilities.faults) {
    faults.push_back({{"kind", to_string(fault.kind)},
                      {"support", word_for(fault.support)},
                      {"reason", fault.reason}});
    if (fault.simulated) faults.back()["simulated"] = true;
    for (const auto& [path, why] : fault.without) {
      faults.back()["paths_unsupported"].push_back(to_string(path));
    }
  }
  json hosts = json::array();
  for (const auto& [name, health] : capabilities.hosts) {
    hosts.push_back({{"name", name}, {"ok", health.ok}, {"detail", health.detail}});
  }
  return json_reply(200, {{"runtime", to_string(capabilities.runtime)},
                          {"hosts", hosts},
                          {"runtime_ok", capabilities.health.ok},
                          {"runtime_detail", capabilities.health.detail},
                          {"max_duration_s", capabilities.max_duration.count()},
                          {"faults", faults},
                          {"mode", to_string(parts.service.mode())},
                          {"guard", to_string(parts.guard.mode())},
                          {"lever_engaged", parts.service.lever().engaged}});
}

Reply list_targets(const Call& call) {
  const auto targets = call.parts.service.targets();
  if (!targets) return error_reply(targets.error());
  json list = json::array();
  for (const auto& target : *targets) list.push_back(wire::to_json(target));
  return json_reply(200, {{"targets", list}});
}

Reply list_audit(const Call& call) {
  constexpr std::int64_t kDefault = 100;
  constexpr auto kMost = static_cast<std::int64_t>(Audit::kEntriesKept);
  const auto limit = call.number("limit", 1, kMost);
  if (!limit) return error_reply(limit.error());
  const auto before = call.number("cursor", 1, std::int64_t{1} << 53);
  if (!before) return error_reply(before.error());
  const auto most = static_cast<std::size_t>(limit->value_or(kDefault));
  auto page =
      call.parts.audit.last(most + 1, *before);  // One more tells whether there is another page.
  const bool more = page.size() > most;
  if (more) page.pop_back();
  json entries = json::array();
  for (const auto& entry : page) entries.push_back(to_json(entry));
  return json_reply(
      200, {{"entries", entries}, {"next_cursor", more ? json(page.back().seq) : json(nullptr)}});
}

constexpr std::int64_t kWaitMaxMs = 30'000;

const char* word_for(ChaosEvent::Kind kind) {
  switch (kind) {
    case ChaosEvent::Kind::target_state: return "target_state";
    case ChaosEvent::Kind::fault_state: return "fault_state";
    case ChaosEvent::Kind::experiment_state: return "experiment_state";
  }
  FAULTLINE_ENSURE(false, "every kind has a name");
}

json to_json(const ChaosEvent& event) {
  return {{"seq", event.seq},
          {"at_ms", to_ms(event.at)},
          {"kind", word_for(event.kind)},
          {"target", event.target},
          {"node_id", wire::or_null(event.node_id)},
          {"fault_id", event.fault_id ? json(event.fault_id->value) : json(nullptr)},
          {"experiment_id", wire::or_null(event.experiment_id)},
          {"state", event.state},
          {"sentence", event.sentence}};
}

/// Everything as of now, which may be a little newer than the batch, never older.
json to_json(const FeedBatch& batch, const ChaosService& service,
             const ExperimentService& experiments) {
  json events = json::array();
  for (const auto& event : batch.events) events.push_back(to_json(event));
  json targets = json::array();
  for (const auto& target : service.known_targets()) targets.push_back(wire::to_json(target));
  json faults = json::array();
  for (const auto& fault : service.recent_faults()) faults.push_back(wire::to_json(fault));
  json recent = json::array();
  json next = json::array();
  for (const auto& experiment : experiments.recent()) {
    recent.push_back(to_json(experiment));
    const auto* run = experiment.current();
    if (run == nullptr || run->state != ExperimentState::running) continue;
    // The first step is still to come while the guard plans it.
    const auto& steps = experiment.steps;
    for (auto step = run->records.empty() ? 0 : run->step + 1; step < steps.size(); ++step) {
      const auto drafts = service.resolve(order_of(steps[step]));
      for (const auto& draft : drafts ? *drafts : std::vector<Draft>{}) {
        if (const auto node = draft.record.view.node_id) next.push_back(node->value);
      }
      if (step > run->step && !steps[step].faults.empty()) break;
    }
  }
  return {{"boot", batch.boot},    {"seq", batch.seq},     {"gap", batch.gap},
          {"events", events},      {"targets", targets},   {"faults", faults},
          {"experiments", recent}, {"next_node_ids", next}};
}

void answer_events(const Call& call, const Responder& respond) {
  const ApiParts& parts = call.parts;
  const auto after = call.number("after", 0, std::int64_t{1} << 53);
  if (!after) return respond(error_reply(after.error()));
  const auto wait = call.number("wait_ms", 0, kWaitMaxMs);
  if (!wait) return respond(error_reply(wait.error()));
  FeedQuery query;
  query.after = *after;
  query.wait = milliseconds{wait->value_or(0)};
  if (const auto boot = call.query.find("boot"); boot != call.query.end()) {
    query.boot = boot->second;
  }
  const auto accepted =
      parts.feed.poll(query, parts.clock.now().steady,
                      [&service = parts.service, &experiments = parts.experiments,
                       respond](const FeedBatch& batch) {
                        respond(json_reply(200, to_json(batch, service, experiments)));
                      });
  if (accepted) return;
  Reply reply = error_reply(accepted.error());
  say_try_again(reply);
  respond(std::move(reply));
}

}  // namespace

std::vector<Route> target_routes() {
  return {{"GET", "/api/chaos/v1/capabilities", Role::viewer, at_once<get_capabilities>},
          {"GET", "/api/chaos/v1/targets", Role::viewer, at_once<list_targets>},
          {"GET", "/api/chaos/v1/events", Role::viewer, answer_events},
          {"GET", "/api/chaos/v1/audit", Role::admin, at_once<list_audit>}};
}

}  // namespace faultline::chaos
