#include "chaosd/lifecycle/guard.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/report/bounds.hpp"

namespace faultline::chaos {

namespace {

PlanNote note_of(const Plan& plan, bool accepted) {
  return {plan.forecast.value_or(api::Forecast{}), plan.plan_hash, plan.guard.verdict.spelling,
          accepted};
}

/// Returns the risks that were accepted for `part` with the plan of the `whole` step. There are
/// none if a target or an open fault is not in that plan, or if system ranges are newly at risk.
/// Whoever accepts a loss of quorum also accepts that it cannot be ruled out.
std::set<Risk> risks_accepted_with(const api::Plan& whole, const Plan& part, const Ledger& ledger) {
  const auto is_planned = [&](const auto& one) {
    return std::ranges::count(whole.targets, one.target, &api::PlannedTarget::target) > 0;
  };
  const auto hits_system = [](const api::Plan& plan) {
    return plan.forecast && !plan.forecast->system_ranges.empty();
  };
  if (!std::ranges::all_of(part.targets, is_planned) ||
      !std::ranges::all_of(ledger.faults(true), is_planned) ||
      (hits_system(part) && !hits_system(whole))) {
    return {};
  }
  std::set<Risk> risks;
  for (const auto& risk : whole.risks) {
    if (const auto kind = risk.kind.known()) risks.insert(*kind);
  }
  if (risks.contains(Risk::quorum_loss)) risks.insert(Risk::unknown_impact);
  return risks;
}

/// The counts that the exporter has are enough for a choice. The plan then waits for evidence.
Result<bool> costs_quorum(Exporter& exporter, const std::set<NodeId>& nodes) {
  auto impact = exporter.impact({nodes, ImpactFault::kill, {}, true}, false);
  if (impact && !impact->valid && impact->pending)
    impact = exporter.impact({nodes, ImpactFault::kill, {}}, true);
  if (!impact) return impact.error();
  if (!impact->valid) return Error{ErrorCode::conflict, impact->reason};
  return impact->quorum_lost > 0;
}

/// Returns how many ranges lose quorum even without the plan's precautions; 0 if that is unknown.
/// It changes only the words of a plan, so the counts that the exporter has are enough.
std::int64_t certain_quorum_loss(Exporter& exporter, const PlanInput& input) {
  auto question = question_without_precautions(input);
  if (question.nodes.empty() || question == question_of(input)) return 0;
  question.at_once = true;
  const auto impact = exporter.impact(question, false);
  return impact && impact->valid ? report::quorum_loss_of(*impact).least : 0;
}

}  // namespace

/// Signs of life take up to seconds for each question, and those of now say nothing about a later
/// step. So its counts are enough; the plan at its turn waits for evidence.
Result<Impact> Guard::later_impact(ImpactQuestion question) const {
  question.at_once = true;
  auto known = exporter_->impact(question, false);
  if (!known || !known->pending || known->quorum_lost > 0) return known;
  if (known->valid && known->answer != YesNo::no && known->quorum_lost_already == 0) {
    Impact kept = std::move(known).value();
    kept.answer = YesNo::yes;
    return kept;
  }
  question.at_once = false;
  return exporter_->impact(question, true);
}

PlanInput Guard::input_of(const std::vector<Draft>& drafts,
                          const std::optional<FaultId>& itself) const {
  PlanInput input;
  input.mode = mode_;
  input.nodes_known = board_.nodes_known();
  input.non_members = board_.non_members();
  for (const auto& fault : ledger_.faults(true)) {
    if (fault.id == itself || spares_node(fault.kind) || !fault.node_id) continue;
    input.broken_already.insert(*fault.node_id);
    if (row_of(fault.kind).effect == NodeEffect::stops)
      input.stopped_already.insert(*fault.node_id);
  }
  if (const auto begin = service_.may_begin(); !begin) input.refusal = begin.error().message;
  for (const auto& draft : drafts) {
    const auto& view = draft.record.view;
    if (draft.is_of_quorum) input.of_quorum.insert(draft.record.target_id);
    const std::string obstacle = draft.free ? "" : draft.free.error().message;
    input.targets.push_back(
        {view.kind, view.target, draft.record.target_id, view.node_id, draft.target.state, obstacle,
         text_to_hash(draft.record.params, view.kind), board_.nodes_of(draft.record.params.peers),
         draft.rehearsal, draft.record.params.number("latency_ms")});
  }
  return input;
}

Guard::Evidence Guard::evidence_for(const PlanInput& input, Forecast forecast) const {
  const auto unknown = [](const std::string& why) {
    return Evidence{Error{ErrorCode::unavailable, why}};
  };
  if (forecast == Forecast::none || spares_nodes(input))
    return unknown("no forecast was asked for");
  if (!is_present(exporter_))
    return unknown("no exporter watches the targets (--exporter.address)");
  if (nodes_of(input).empty()) return unknown(board_.nodes_failure());
  if (forecast == Forecast::for_later) return {later_impact(question_of(input))};
  return checked_evidence(question_of(input), forecast);
}

Plan Guard::plan_of(const std::vector<Draft>& drafts, const std::optional<FaultId>& itself,
                    const std::optional<std::string>& reserved_by, Forecast forecast) const {
  PlanInput input = input_of(drafts, itself);
  Evidence evidence = evidence_for(input, forecast);
  if (evidence.impact && evidence.impact->quorum_lost > 0)
    input.quorum_lost_min = certain_quorum_loss(*exporter_, input);
  // Reservations are read last, because a node may be reserved while the evidence is awaited.
  if (is_present(exporter_) && forecast != Forecast::none) {
    auto reservations = exporter_->reservations();
    if (reservations) input.reservations = std::move(reservations).value();
    std::erase_if(input.reservations, [&](const auto& one) { return one.holder == reserved_by; });
    if (!reservations && evidence.impact) evidence = {reservations.error()};
  }
  Plan plan = make_plan(input, evidence.impact);
  plan.checking = evidence.checking;
  return plan;
}

Guard::Check Guard::take_check(const ImpactQuestion& question) const {
  const auto now = clock_.now().steady;
  const std::lock_guard lock(checks_mutex_);
  const auto found = std::ranges::find(checks_, question, &Check::question);
  auto check = found != checks_.end() && now <= found->ends ? *found : Check{question, now};
  std::erase_if(checks_,
                [&](const Check& one) { return one.question == question || now > one.ends; });
  return check;
}

Guard::Evidence Guard::checked_evidence(ImpactQuestion question, Forecast forecast) const {
  auto check = take_check(question);
  const auto now = clock_.now().steady;
  if (forecast == Forecast::with_new_evidence) check = {question, now};
  question.renewed_within = std::chrono::floor<milliseconds>(now - check.began);
  const bool waits = forecast != Forecast::at_once || question.renewed_within >= kCheckTakes;
  const auto impact = exporter_->impact(question, waits);
  const auto answer = impact ? impact->answer : YesNo::cannot_tell;
  if (answer == YesNo::yes && !std::exchange(check.has_passed, true))
    check.ends = clock_.now().steady + kYesServesFor;
  const bool checking = !waits && impact && impact->pending && answer == YesNo::cannot_tell;
  const std::lock_guard lock(checks_mutex_);
  if (checking || check.has_passed) checks_.push_back(std::move(check));
  return {impact, checking};
}

Status Guard::confirm_back(const FaultView& fault, std::optional<WallTime> since,
                           bool connected) const {
  if (service_.closed()) return Error{ErrorCode::unsupported, "chaosd was ending, or had ended"};
  if (!is_present(exporter_)) {
    return Error{ErrorCode::unsupported, "no exporter watches the targets (--exporter.address)"};
  }
  if (!fault.node_id) return Error{ErrorCode::unsupported, "its node id is not known"};
  const auto state = exporter_->state();
  if (!state) return Error{ErrorCode::unavailable, state.error().message};
  const std::string name = node_name(*fault.node_id);
  const auto node = std::ranges::find(state->nodes, *fault.node_id, &NodeAddress::id);
  if (node == state->nodes.end())
    return Error{ErrorCode::unavailable, "the exporter does not list " + name};
  if (node->decommissioned) return kDone;
  for (const auto& other : state->nodes) {
    if (other.address != node->address || other.started_at <= node->started_at) continue;
    return Error{ErrorCode::not_found,
                 fault.target + " came back as " + node_name(other.id) + ", without the data of " +
                     name + "; restore its store, or ask `faultline can-i decommission " + name +
                     "`"};
  }
  if (state->down.contains(node->id) ||
      (since && as_wall(node->started_at).value_or(*since) < *since)) {
    return Error{ErrorCode::conflict, name + " has not been seen to run again"};
  }
  if (!connected || state->well.contains(node->id)) return kDone;
  return Error{ErrorCode::conflict,
               "CockroachDB does not report " + name + " as live with all its connections"};
}

void Guard::probe_again() const {
  const std::lock_guard lock(hosts_mutex_);
  for (const auto& [host, runtime] : hosts_.all()) {
    runtime->forget_abilities();
    const auto missing = runtime->probe(clock_.now().steady + kRehearsalLimit / 2);
    board_.put_support(support_by(*runtime, missing), host);
  }
}

Result<std::vector<Draft>> Guard::drafts_of(const InjectOrder& order) const {
  auto drafts = service_.resolve(order);
  if (!drafts && drafts.error().code == ErrorCode::unsupported) {
    probe_again();
    drafts = service_.resolve(order);
  }
  if (!drafts) return drafts;
  const std::lock_guard lock(hosts_mutex_);
  const Now drafted = clock_.now();
  for (auto& draft : *drafts) {
    draft.free = service_.check_obstacle(draft);
    if (!draft.free) continue;
    FaultOrder asked = order_of(draft.record, drafted);
    asked.hosts = &hosts_;
    auto rehearsal = rehearse(draft.record.view.kind, asked, draft.target.name,
                              clock_.now().steady + kRehearsalLimit);
    if (!rehearsal) {
      const Error& error = rehearsal.error();
      return Error{error.code, error.message, error.field.empty() ? "" : draft.at + error.field};
    }
    draft.rehearsal = std::move(rehearsal).value();
  }
  return drafts;
}

Result<InjectOrder> Guard::with_roles(InjectOrder order) const {
  for (std::size_t i = 0; i < order.faults.size(); ++i) {
    auto& select = order.faults[i].select;
    if (select && select->role == NodeRole::quorum && is_present(exporter_))
      select->costs_quorum = [this](const auto& nodes) { return costs_quorum(*exporter_, nodes); };
    if (!select || select->role != NodeRole::leaseholder || select->table.empty()) continue;
    const std::string field =
        (order.as_list ? "/faults/" + std::to_string(i) : std::string{}) + "/select/table";
    if (!is_present(exporter_)) {
      return Error{ErrorCode::unsupported,
                   "role leaseholder needs an exporter; start chaosd with --exporter.address",
                   field};
    }
    auto leases = exporter_->leaseholders(select->table);
    if (!leases) {
      const bool invalid = leases.error().code == ErrorCode::invalid;
      return Error{leases.error().code,
                   (invalid ? "" : "the leaseholders of " + select->table + " are not known: ") +
                       leases.error().message,
                   field};
    }
    select->holders = std::move(leases->nodes);
  }
  return order;
}

Result<Plan> Guard::plan_order(const InjectOrder& asked, Forecast forecast) const {
  const auto order = with_roles(asked);
  if (!order) return order.error();
  const auto drafts = drafts_of(*order);
  if (!drafts) return drafts.error();
  return plan_of(*drafts, std::nullopt, asked.reserved_by, forecast);
}

Result<Plan> Guard::plan(const InjectOrder& order, const Plan* before) const {
  // If evidence is missing now, it may be at this step's turn too, and that must be accepted.
  const bool is_later = before != nullptr && std::ranges::count(before->risks, Risk::unknown_impact,
                                                                &PlannedRisk::kind) == 0;
  return plan_order(order, is_later ? Forecast::for_later : Forecast::with_evidence);
}

Result<Injection> Guard::inject(const InjectOrder& asked) {
  if (auto begin = service_.may_begin(); !begin) return begin.error();
  const auto order = with_roles(asked);
  if (!order) return order.error();
  std::unique_lock one_order(one_order_, std::defer_lock);
  if (mode_ != GuardMode::off) one_order.lock();
  auto drafts = drafts_of(*order);
  if (!drafts) return drafts.error();
  Injection injection;
  std::optional<PlanNote> note;
  std::optional<GuardTicket> ticket;
  for (const auto& draft : *drafts) {  // The exporter is not asked about what is impossible.
    if (!draft.free) return draft.free.error();
  }
  if (mode_ != GuardMode::off) {
    injection.plan = plan_of(*drafts, std::nullopt, asked.reserved_by);
    if (injection.plan.guard.verdict == GuardVerdict::refuse) {
      return Error{ErrorCode::conflict, joined(injection.plan.guard.reasons)};
    }
    const auto agreed = order->part_of
                            ? risks_accepted_with(*order->part_of, injection.plan, ledger_)
                            : std::set<Risk>{};
    const bool accepted = order->accept_plan == injection.plan.plan_hash ||
                          (!agreed.empty() && new_risks(injection.plan, agreed).empty());
    if (injection.plan.guard.verdict == GuardVerdict::needs_acceptance && !accepted) {
      plans_to_accept_.Increment();
      return injection;
    }
    note = note_of(injection.plan, accepted);
    if (mode_ == GuardMode::enforce) {
      ticket = GuardTicket{clock_.now().steady, agreed, asked.reserved_by};
      if (accepted) {
        for (const auto& risk : injection.plan.risks) ticket->accepted.insert(*risk.kind.known());
      }
    }
  }
  auto opened = service_.open(std::move(drafts).value(), note, ticket, asked.sender);
  if (!opened) return opened.error();
  injection.faults = std::move(opened).value();
  return injection;
}

Status Guard::recheck(const FaultRecord& record, const GuardTicket& ticket) const {
  if (clock_.now().steady - ticket.planned_at <= kFresh) return kDone;
  const Plan now = plan_of({{record, {}, ""}}, record.view.id, ticket.reserved_by);
  if (now.guard.verdict == GuardVerdict::refuse) {
    return Error{ErrorCode::conflict, joined(now.guard.reasons)};
  }
  const std::string risks = new_risks(now, ticket.accepted);
  if (risks.empty()) return kDone;
  return Error{ErrorCode::conflict, "there are new risks since the fault was planned: " + risks};
}

}  // namespace faultline::chaos
