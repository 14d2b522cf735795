#include <algorithm>
#include <vector>

#include "chaosd/http/api.hpp"
#include "chaosd/http/documents.hpp"
#include "chaosd/http/reply.hpp"
#include "common/api/codec.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;

Reply get_capabilities(const Call& call) {
  auto document = call.parts.service.capabilities();
  document.guard = call.parts.guard.mode();
  document.has_exporter = call.parts.guard.has_exporter();
  document.cluster_id = call.parts.guard.cluster_id();
  document.lever_engaged = call.parts.service.lever().engaged;
  const auto room = call.parts.check_disk();
  const auto refusal = call.parts.service.ledger_stats().journal_problem;
  if (!refusal.empty()) document.disk_problem = "its last write has failed: " + refusal;
  if (!room) document.disk_problem = room.error().message;
  document.role = to_string(call.role);
  return json_reply(200, api::encode(document));
}

Reply list_targets(const Call& call) {
  const auto targets = call.parts.service.targets();
  if (!targets) return error_reply(targets.error());
  return json_reply(200, api::encode(api::TargetList{documents_of(*targets)}));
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
  return json_reply(200, {{"entries", wire::to_json(page)},
                          {"next_cursor", more ? json(page.back().seq) : json(nullptr)}});
}

constexpr std::int64_t kWaitMaxMs = 30'000;

/// Everything as of now, which may be a little newer than the batch, never older.
api::Events events_of(FeedBatch document, const ChaosService& service,
                      const ExperimentService& experiments) {
  document.targets = documents_of(service.known_targets());
  document.faults = documents_of(service.recent_faults());
  for (const auto& experiment : experiments.recent()) {
    document.experiments.push_back(document_of(experiment, service.steady_now()));
    const auto* run = experiment.current();
    if (run == nullptr || run->state != ExperimentState::running) continue;
    // The first step is still to come while the guard plans it.
    const auto& steps = experiment.steps;
    for (auto step = run->records.empty() ? 0 : run->step + 1; step < steps.size(); ++step) {
      const auto drafts = service.resolve(order_of(steps[step]));
      for (const auto& draft : drafts ? *drafts : std::vector<Draft>{}) {
        if (const auto node = draft.record.view.node_id) document.next_node_ids.push_back(*node);
      }
      if (step > run->step && !steps[step].faults.empty()) break;
    }
  }
  return document;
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
  if (const auto boot = call.request.query.find("boot"); boot != call.request.query.end()) {
    query.boot = boot->second;
  }
  const auto accepted = parts.feed.poll(
      query, parts.clock.now().steady,
      [&service = parts.service, &experiments = parts.experiments,
       respond](const FeedBatch& batch) {
        respond(json_reply(200, api::encode(events_of(batch, service, experiments))));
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
