#include "chaosd/lifecycle/chaos_service.hpp"

#include <algorithm>
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

constexpr std::chrono::seconds kGraceDefault{30};

std::string text(std::int64_t number) { return std::to_string(number); }

Error leaving() { return {ErrorCode::unavailable, "chaosd is shutting down"}; }

/// The grace period of a stop without grace_s: a drain takes a while, and must leave time in which
/// the node is really down.
std::chrono::seconds default_grace(FaultKind kind, std::int64_t duration_s) {
  if (!row_of(kind).drains) return {};
  return std::min(kGraceDefault, std::chrono::seconds{std::max<std::int64_t>(1, duration_s / 2)});
}

/// `where`: "here", "on crdb-1".
Status check_support(const FaultRequest& request, const FaultSupport& support,
                     const std::string& where) {
  const auto refused = [&](const std::string& why, const char* field) {
    return Error{ErrorCode::unsupported,
                 std::string{to_string(request.kind)} + " is not possible " + where + ": " + why,
                 field};
  };
  if (support.support == Support::unsupported) return refused(support.reason, "/kind");
  const auto path = parse_enum<NetPath>(request.params.path.value_or("all"));
  if (!path || !support.without.contains(*path)) return kDone;  // A wrong one is refused later.
  const auto other = *path == NetPath::all ? NetPath::sql : NetPath::all;
  return refused(
      support.without.at(*path) + "; path: " + std::string{to_string(other)} + " is possible",
      "/path");
}

/// A partition of selected targets that names no peers cuts them off from all other targets, so
/// that one scenario fits clusters of any size.
void add_default_peers(FaultRequest& request, const std::vector<TargetInfo>& selected,
                       const TargetBoard& board) {
  auto& peers = request.params.peers;
  if (!request.select || row_of(request.kind).peers != PeerRule::required || !peers.empty()) return;
  for (const auto& other : board.targets()) {
    if (std::ranges::count(selected, other.name, &TargetInfo::name) == 0)
      peers.emplace_back(other.name);
  }
}

}  // namespace

std::string_view to_string(ServiceMode mode) {
  switch (mode) {
    case ServiceMode::normal: return "normal";
    case ServiceMode::heal_only: return "heal-only";
    case ServiceMode::read_only: return "read-only";
  }
  FAULTLINE_ENSURE(false, "every mode has a name");
}

api::Capabilities ChaosService::capabilities() const {
  const RuntimeHealth health = board_.runtime_health();
  api::Capabilities answer;
  answer.runtime = board_.runtime();
  answer.runtime_ok = health.ok;
  answer.runtime_detail = health.detail;
  answer.max_duration = limits_.max_duration;
  answer.mode = to_string(limits_.mode);
  answer.hosts = board_.hosts_health();
  for (const FaultKind kind : fault_kinds()) {
    const auto support = board_.support_of(kind);
    api::FaultSupport one{.kind = kind, .support = support.support, .reason = support.reason};
    if (!health.ok) {
      one.support = Support::unsupported;
      one.reason = "the runtime does not respond: " + health.detail;
    }
    if (support.simulated) one.simulated = true;
    for (const auto& [path, why] : support.without) {
      one.paths_unsupported.emplace_back(to_string(path));
    }
    answer.faults.push_back(std::move(one));
  }
  return answer;
}

Result<std::vector<TargetView>> ChaosService::targets() const {
  auto targets = board_.targets();
  // An empty list means that no target is labelled, never that the runtime did not answer.
  if (targets.empty()) {
    if (auto complete = board_.complete(); !complete) return complete.error();
  }
  return targets;
}

std::vector<FaultRecord> ChaosService::recent_faults() const {
  return ledger_.records_since(clock_.now().wall - std::chrono::minutes{1});
}

Result<FaultRecord> ChaosService::fault(const FaultId& id) const {
  if (auto found = ledger_.record_of(id)) return std::move(*found);
  return Error{ErrorCode::not_found, "unknown fault " + id.value};
}

Status ChaosService::check_times(const FaultRequest& request) const {
  const auto max = limits_.max_duration.count();
  if (request.duration_s <= 0 || request.duration_s > max) {
    return Error{ErrorCode::invalid,
                 "duration_s is " + text(request.duration_s) + "; use 1 to " + text(max) +
                     " seconds (--fault.max-duration)",
                 "/duration_s"};
  }
  if (!request.grace_s) return kDone;
  if (!row_of(request.kind).drains) {
    return Error{
        ErrorCode::invalid,
        "grace_s is for stop and restart; leave it out for " + std::string{to_string(request.kind)},
        "/grace_s"};
  }
  if (*request.grace_s < 0 || *request.grace_s >= request.duration_s) {
    return Error{ErrorCode::invalid,
                 "grace_s is " + text(*request.grace_s) +
                     "; use 0 or more and less than duration_s, so that the node is down before "
                     "it is started again",
                 "/grace_s"};
  }
  return kDone;
}

Result<TargetInfo> ChaosService::find_target(const std::string& name) const {
  auto found = board_.find(name);
  if (found || found.error().code != ErrorCode::not_found) return found;
  if (auto complete = board_.complete(); !complete) return complete.error();
  std::string known;
  for (const auto& target : board_.targets()) add_item(known, ", ", target.name);
  return Error{ErrorCode::not_found,
               "no target is named \"" + name +
                   "\"; known targets: " + (known.empty() ? "none" : known) + limits_.how_to_add,
               "/target"};
}

Result<std::vector<TargetInfo>> ChaosService::select(const FaultRequest& request) const {
  const int ways = (request.target ? 1 : 0) + (request.node_id ? 1 : 0) + (request.select ? 1 : 0);
  if (ways != 1) {
    return Error{ErrorCode::invalid,
                 ways == 0 ? "no target is selected; give target, node_id or select"
                           : "give only one of target, node_id and select",
                 ways == 0 ? "/target" : (request.node_id ? "/node_id" : "/select")};
  }
  if (request.target) {
    if (request.target->empty()) {
      return Error{ErrorCode::invalid, "target is empty; give the name of one target", "/target"};
    }
    auto target = find_target(*request.target);
    if (!target) return target.error();
    return std::vector{std::move(target).value()};
  }
  if (auto readable = board_.readable(); !readable) return readable.error();
  if (request.select) {
    Selector selector = *request.select;
    for (auto& name : selector.names) {
      auto target = board_.find(name);
      if (target) name = target->name;
      if (target || target.error().code == ErrorCode::not_found) continue;
      return Error{target.error().code, target.error().message, "/select/names"};
    }
    const auto candidates = board_.candidates();
    if (spares_node(request.kind) && selector.names.empty()) {  // It needs no criterion.
      for (const auto& one : candidates) selector.names.push_back(one.target.name);
    }
    return select_targets(selector, candidates);
  }
  auto target = board_.find_node(*request.node_id);
  if (!target) return target.error();
  return std::vector{std::move(target).value()};
}

Result<Draft> ChaosService::draft(const FaultRequest& request, const TargetInfo& target) const {
  auto params = check_params(request.params, request.kind, target, [this](const auto& peer) {
    const auto* name = std::get_if<std::string>(&peer);
    return name != nullptr ? find_target(*name) : board_.find_node(std::get<NodeId>(peer));
  });
  if (!params) return params.error();
  const std::chrono::seconds duration{request.duration_s};
  const Now now = clock_.now();
  FaultRecord record;
  record.view.kind = request.kind;
  record.view.target = target.name;
  record.params = std::move(params).value();
  record.view.detail = describe(record.params, request.kind);
  if (request.kind == FaultKind::net_latency && record.params.path == NetPath::all)
    record.view.delay = milliseconds{record.params.number("latency_ms")};
  record.view.node_id = board_.node_of_target(target.name);
  // A latency fault that lacks only the other path is done in full.
  const auto support = board_.support_of(request.kind, target.host);
  if (support.support == Support::degraded && support.without.empty())
    record.view.degraded = support.reason;
  if (support.simulated) record.view.simulated = true;
  for (const auto& peer : record.params.peers) {
    if (!record.view.peers) record.view.peers.emplace();
    record.view.peers->push_back(peer.name);
  }
  record.view.created_at = now.wall;
  record.view.expires_at = now.wall + duration;
  record.target_id = target.id;
  record.instance = target.instance;
  record.grace = request.grace_s ? std::chrono::seconds{*request.grace_s}
                                 : default_grace(request.kind, request.duration_s);
  record.deadline = {now.boot.boot_id, now.boot.since_boot + duration};
  const char* field = request.target ? "/target" : request.node_id ? "/node_id" : "/select";
  return Draft{std::move(record), target, field};
}

Result<std::vector<Draft>> ChaosService::resolve(const InjectOrder& order) const {
  std::vector<Draft> drafts;
  std::vector<const FaultRequest*> requests;  // The request of each draft.
  for (std::size_t i = 0; i < order.faults.size(); ++i) {
    const std::string at = order.as_list ? "/faults/" + std::to_string(i) : "";
    const auto in_place = [&](Error error) {
      if (!error.field.empty()) error.field = at + error.field;
      return error;
    };
    FaultRequest request = order.faults[i];
    const auto here = check_support(request, board_.support_of(request.kind), "here");
    if (!here) return in_place(here.error());
    if (auto times = check_times(request); !times) return in_place(times.error());
    const auto targets = select(request);
    if (!targets) return in_place(targets.error());
    add_default_peers(request, *targets, board_);
    for (const auto& target : *targets) {
      const auto there =
          check_support(request, board_.support_of(request.kind, target.host), "on " + target.name);
      if (!there) return in_place(there.error());
      auto drafted = draft(request, target);
      if (!drafted) return in_place(drafted.error());
      Draft one = std::move(drafted).value();
      for (std::size_t other = 0; other < drafts.size(); ++other) {
        if (request.ends_before(*requests[other]) || requests[other]->ends_before(request))
          continue;
        if (auto together = overlap(drafts[other].record, one.record); !together) {
          return in_place({ErrorCode::invalid, together.error().message, one.field});
        }
      }
      one.field = at + one.field;
      one.at = at;
      one.is_of_quorum = request.select && request.select->role == NodeRole::quorum;
      one.record.view.experiment = order.experiment;
      drafts.push_back(std::move(one));
      requests.push_back(&order.faults[i]);
    }
  }
  return drafts;
}

Status ChaosService::check_obstacle(const Draft& draft) const {
  if (const auto free = ledger_.check_conflicts(draft.record); !free) {
    return Error{free.error().code, free.error().message, draft.field};
  }
  const TargetInfo& target = draft.target;
  if (target.state != ContainerState::running) {
    const std::string why = target.reason.empty() ? "" : " (" + target.reason + ")";
    return Error{ErrorCode::conflict,
                 target.name + " is " + std::string{to_string(target.state)} + why +
                     "; a fault needs a running target, so start it first",
                 draft.field};
  }
  return kDone;
}

Status ChaosService::may_begin() const {
  if (closed_) return leaving();
  if (limits_.mode != ServiceMode::normal) {
    return Error{
        ErrorCode::forbidden,
        "chaosd runs with --" + std::string{to_string(limits_.mode)} + " and accepts no faults"};
  }
  if (const LeverState now = lever(); now.engaged) {
    return Error{ErrorCode::conflict, "the emergency stop is engaged (" + now.reason +
                                          "); release it with PUT /api/chaos/v1/lever"};
  }
  return kDone;
}

Status ChaosService::set_lever(bool engaged, const std::string& reason) {
  return lever_.set(engaged, reason, [&] { heal("the emergency stop was engaged: " + reason); });
}

Result<std::vector<FaultView>> ChaosService::open(std::vector<Draft> drafts,
                                                  const std::optional<PlanNote>& plan,
                                                  const std::optional<GuardTicket>& ticket,
                                                  const SenderCheck& sender) {
  const auto is_wanted = [&] {
    const auto begin = may_begin();
    return begin ? sender() : begin;
  };
  if (auto wanted = is_wanted(); !wanted) return wanted.error();
  std::vector<FaultRecord> records;
  const auto opened_at = clock_.now();
  std::vector<FaultView> views;
  for (auto& draft : drafts) {
    if (auto free = draft.free ? check_obstacle(draft) : draft.free; !free) return free.error();
    draft.record.view.id.value = "f-" + run_ + "-" + text(next_++);
    draft.record.plan = plan;
    // The plan may have waited for evidence, and that time is not part of the duration.
    const auto duration = draft.record.view.expires_at - draft.record.view.created_at;
    draft.record.view.created_at = opened_at.wall;
    draft.record.view.expires_at = opened_at.wall + duration;
    draft.record.deadline = {opened_at.boot.boot_id, opened_at.boot.since_boot + duration};
    if (plan && plan->quorum_lost) {
      draft.record.view.forecast =
          FaultForecast{*plan->quorum_lost, plan->lease_lost, plan->under_replicated};
    }
    views.push_back(draft.record.view);
    records.push_back(std::move(draft.record));
  }
  if (auto opened = ledger_.open(records, ticket); !opened) {
    Error error = opened.error();
    if (!error.field.empty()) error.field = drafts.front().field;
    return error;
  }
  // While the disk was written, the lever may have been engaged, or the sender may have left.
  if (auto still = is_wanted(); !still) {
    for (const auto& view : views) (void)ledger_.request_undo(view.id, still.error().message);
    return still.error();
  }
  return views;
}

Result<FaultView> ChaosService::undo(const FaultId& id) {
  return ledger_.request_undo(id, "reverted on request");
}

std::vector<FaultView> ChaosService::heal(const std::string& reason) {
  auto undone = ledger_.request_undo_if([](const FaultRecord&) { return true; }, reason);
  ledger_.request_sweep();
  return undone;
}

Result<StartOutcome> ChaosService::start(const std::string& name) {
  if (closed_) return leaving();
  const auto target = find_target(name);
  if (!target) return target.error();
  StartOutcome outcome;
  for (auto& view : board_.targets()) {
    if (view.container_id == target->id) outcome.target = std::move(view);
  }
  const auto undone = ledger_.request_undo_if(
      [&](const FaultRecord& record) { return record.target_id == target->id; },
      "reverted on request");
  if (!undone.empty()) outcome.fault = undone.front();
  // The end of a fault brings a node back only if such a fault can have stopped it.
  const auto may_have_stopped_it = [](const FaultView& fault) {
    const auto& row = row_of(fault.kind);
    return row.effect == NodeEffect::stops || row.may_end_process;
  };
  const bool stays_down =
      target->state != ContainerState::running && std::ranges::none_of(undone, may_have_stopped_it);
  if (outcome.fault && !outcome.fault->has_lost_node() && !stays_down) return outcome;
  if (auto asked = ledger_.request_start(target->id, target->name); !asked) return asked.error();
  return outcome;
}

}  // namespace faultline::chaos
