#include <algorithm>

#include "chaosd/http/api.hpp"
#include "chaosd/http/documents.hpp"
#include "chaosd/http/reply.hpp"
#include "chaosd/http/request_bodies.hpp"
#include "common/api/codec.hpp"
#include "common/base/text.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::chaos {

namespace {

constexpr const char* kFaults = "/api/chaos/v1/faults";

std::string sentence_of(const FaultView& fault) { return fault.id.value + ": " + describe(fault); }

Reply fault_reply(const FaultView& fault) {
  Reply reply = json_reply(202, api::encode(document_of(fault)), sentence_of(fault));
  reply.headers.emplace_back("Location", std::string{kFaults} + "/" + fault.id.value);
  return reply;
}

constexpr std::int64_t kPageMost = 500;

/// Says where a page ended, also when its last fault is no longer remembered.
std::string cursor_of(const FaultView& fault) {
  return std::to_string(to_ms(fault.created_at)) + "~" + fault.id.value;
}

/// Of "f-<run>-<number>"; faults of one run may have been created in one millisecond.
std::optional<std::int64_t> number_of(const std::string& id) {
  return parse_integer(id.substr(std::min(id.size(), id.rfind('-') + 1)));
}

/// Where the page after the cursor begins; the faults are all there are, in order of creation.
Result<std::size_t> place_after(const std::vector<FaultView>& faults, const Call& call) {
  const auto given = call.request.query.find("cursor");
  if (given == call.request.query.end()) return std::size_t{0};
  const auto mark = given->second.find('~');
  const auto created = parse_integer(given->second.substr(0, mark));
  if (mark == std::string::npos || !created) {
    return Error{ErrorCode::invalid, "cursor is not valid; send next_cursor as you received it",
                 "/cursor"};
  }
  const std::string id = given->second.substr(mark + 1);
  const auto known =
      std::ranges::find_if(faults, [&](const auto& fault) { return fault.id.value == id; });
  if (known != faults.end()) return static_cast<std::size_t>(known - faults.begin()) + 1;
  const auto number = number_of(id);
  const auto next = std::ranges::find_if(faults, [&](const auto& fault) {
    const auto at = to_ms(fault.created_at);
    return at > *created || (at == *created && number && number_of(fault.id.value) > number);
  });
  return static_cast<std::size_t>(next - faults.begin());
}

Reply list_faults(const Call& call) {
  const auto open_only = call.open_only();
  if (!open_only) return error_reply(open_only.error());
  const auto limit = call.number("limit", 1, kPageMost);
  if (!limit) return error_reply(limit.error());
  // Among all faults: the one of the cursor may have ended since.
  const auto faults = call.parts.service.faults(false);
  const auto begin = place_after(faults, call);
  if (!begin) return error_reply(begin.error());
  const auto most = static_cast<std::size_t>(limit->value_or(kPageMost));
  std::vector<FaultView> page;
  bool more = false;
  for (auto at = *begin; at < faults.size() && !more; ++at) {
    if (*open_only && !is_open(faults[at].state)) continue;
    more = page.size() == most;
    if (!more) page.push_back(faults[at]);
  }
  const auto cursor = more ? std::optional{cursor_of(page.back())} : std::nullopt;
  return json_reply(200, api::encode(api::FaultPage{{documents_of(page)}, cursor}));
}

/// What was selected or listed as a list, one fault as itself.
Reply injection_reply(const InjectOrder& order, const Injection& injection) {
  const auto& faults = injection.faults;
  if (!order.as_list && !order.faults.front().select) return fault_reply(faults.front());
  std::string sentence;
  for (const auto& fault : faults) add_item(sentence, ", ", sentence_of(fault));
  api::Injected injected{{documents_of(faults)}, std::nullopt};
  if (!injection.plan.plan_hash.empty()) injected.plan_hash = injection.plan.plan_hash;
  Reply reply = json_reply(202, api::encode(injected), sentence);
  reply.headers.emplace_back("Location", kFaults);
  return reply;
}

/// The original design's call names its parameters otherwise.
Reply renamed(Error error) {
  if (error.field == "/target") error.field = "/name";
  return error_reply(error);
}

/// Answers both calls that inject faults. `written_in` says where the order came from.
void inject(const Call& call, const Responder& respond, Result<InjectOrder> read,
            OrderIn written_in) {
  if (!read) return respond(error_reply(read.error()));
  read->sender = call.request.sender;
  answer_later(call, respond, [&guard = call.parts.guard, order = *read, written_in] {
    const auto injection = guard.inject(order);
    if (!injection && written_in == OrderIn::query) return renamed(injection.error());
    if (!injection) return error_reply(injection.error());
    if (!injection->faults.empty()) return injection_reply(order, *injection);
    return not_accepted_reply(injection->plan, order.accept_plan, written_in);
  });
}

void inject_faults(const Call& call, const Responder& respond) {
  inject(call, respond, read_inject_order(call.request.body), OrderIn::body);
}

void original_stop(const Call& call, const Responder& respond) {
  const auto order = read_original_stop(call.request.query, call.parts.service.default_duration());
  inject(call, respond, order, OrderIn::query);
}

void plan_faults(const Call& call, const Responder& respond) {
  const auto order = read_inject_order(call.request.body);
  if (!order) return respond(error_reply(order.error()));
  const auto wait = call.request.query.find("wait");
  const bool waits = wait == call.request.query.end() || wait->second == "true";
  if (!waits && wait->second != "false") {
    return respond(error_reply(
        {ErrorCode::invalid, "wait is \"" + wait->second + "\"; use true or false", "/wait"}));
  }
  const auto forecast = waits ? Guard::Forecast::with_new_evidence : Guard::Forecast::at_once;
  answer_later(call, respond, [&guard = call.parts.guard, order = *order, forecast] {
    const auto plan = guard.plan_order(order, forecast);
    if (!plan) return error_reply(plan.error());
    return json_reply(200, api::encode<api::Plan>(*plan),
                      "plan " + plan->plan_hash + ": " + plan->guard.verdict.spelling);
  });
}

Reply get_fault(const Call& call) {
  const auto fault = call.parts.service.fault({call.id});
  if (!fault) return error_reply(fault.error());
  return json_reply(200, api::encode(document_of(*fault, call.parts.service.now())));
}

Reply get_plan(const Call& call) {
  const auto fault = call.parts.service.fault({call.id});
  if (!fault) return error_reply(fault.error());
  return json_reply(200, api::encode(kept_plan_of(*fault)));
}

Reply undo_fault(const Call& call) {
  const auto fault = call.parts.service.undo({call.id});
  return fault ? fault_reply(*fault) : error_reply(fault.error());
}

/// Experiments first, as they would begin their next step.
Reply heal_all(const Call& call) {
  const std::string reason = "all faults are reverted on request";
  const auto stopped = call.parts.experiments.stop_all(reason);
  const auto faults = call.parts.service.heal(reason);
  if (!stopped) return error_reply(stopped.error());
  return json_reply(202, api::encode(api::FaultList{documents_of(faults)}),
                    std::to_string(faults.size()) + " faults are being reverted");
}

Reply original_start(const Call& call) {
  const auto name = read_original_name(call.request.query);
  if (!name) return error_reply(name.error());
  const auto outcome = call.parts.service.start(*name);
  if (!outcome) return renamed(outcome.error());
  const auto& fault = outcome->fault;
  api::StartedTarget started{document_of(outcome->target), std::nullopt};
  if (fault) started.fault = document_of(*fault);
  return json_reply(202, api::encode(started),
                    fault ? sentence_of(*fault) : outcome->target.name + " is being started");
}

}  // namespace

std::vector<Route> fault_routes() {
  const std::string one = std::string{kFaults} + "/{id}";
  constexpr Role kOperator = Role::fault_operator;
  return {{"GET", kFaults, Role::viewer, at_once<list_faults>},
          {"POST", kFaults, kOperator, inject_faults},
          {"GET", one, Role::viewer, at_once<get_fault>},
          {"DELETE", one, kOperator, at_once<undo_fault>, Effect::heals},
          {"GET", one + "/plan", Role::viewer, at_once<get_plan>},
          {"POST", "/api/chaos/v1/plans", Role::viewer, plan_faults, Effect::none},
          {"POST", "/api/chaos/v1/heal", kOperator, at_once<heal_all>, Effect::heals},
          {"POST", "/api/chaos/node/stop", kOperator, original_stop},
          {"POST", "/api/chaos/node/start", kOperator, at_once<original_start>, Effect::heals}};
}

}  // namespace faultline::chaos
