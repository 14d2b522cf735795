#include "exporter/questions/ask.hpp"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <utility>

#include "exporter/safety/decommission.hpp"
#include "exporter/safety/overview.hpp"
#include "exporter/safety/restart_plan.hpp"
#include "exporter/safety/survival.hpp"

namespace faultline::questions {

namespace {

bool awaits_evidence(const auto& answer) { return answer.pending; }
bool awaits_evidence(const Overview& /*answer*/) { return false; }
bool awaits_evidence(const api::Reserved& answer) { return answer.impact.pending; }

std::vector<SafetyCondition> conditions_of(const auto& answer) { return answer.conditions; }
std::vector<SafetyCondition> conditions_of(const Overview& /*answer*/) { return {}; }
std::vector<SafetyCondition> conditions_of(const api::Reserved& answer) {
  return answer.impact.conditions;
}

std::optional<AnswerOrigin>& origin_in(auto& answer) { return answer.origin; }
std::optional<AnswerOrigin>& origin_in(api::Reserved& answer) { return answer.impact.origin; }

template <class Answer, class Rule>
Attempt<Answer> attempt(Cluster& cluster, const AskOptions& options, ImpactQuestion question,
                        const Rule& rule) {
  const auto latest = cluster.board().basis();
  if (!latest) return Error{ErrorCode::unavailable, "nothing has been read from the cluster yet"};
  const auto& clock = cluster.clock();
  question.asked = options.asked;
  question.waited = std::chrono::floor<milliseconds>(clock.steady() - options.asked);
  question.may_wait = question.waited < options.wait_max;
  question.ignores_chaosd = options.ignores_chaosd;
  question.sees_reservations = options.sees_reservations;
  auto basis = *latest;
  basis.reservations_unknown = cluster.reservations().why_unknown(options.asked);
  basis = cluster.reservations().table().applied_to(std::move(basis));
  basis.absences.insert(basis.absences.end(), options.absences.begin(), options.absences.end());
  for (const auto id : cluster.next_nodes()) {
    basis.absences.push_back({id, ReasonCode::next_in_scenario});
  }
  Result<Answer> answer = rule(basis, question, clock.wall());
  if (answer) origin_in(*answer) = basis.origin;
  if (!answer || !awaits_evidence(*answer) || !question.may_wait) return answer;
  question.needs_scan = std::ranges::contains(
      conditions_of(*answer), std::string{kPlacementCurrent}, &SafetyCondition::name);
  cluster.read_again(question);
  return std::nullopt;
}

/// Answers by `rule`, or with a no if somebody other than the holder has reserved one of the nodes.
/// chaosd's guard knows for whom a fault is ordered, and so decides that itself.
template <class Answer>
Attempt<Answer> attempt_for(const std::string& holder, Cluster& cluster, const AskOptions& options,
                            const ImpactQuestion& question, const auto& rule) {
  const auto unless_taken = [&](const ImpactBasis& basis, ImpactQuestion asked, WallTime now) {
    const auto other = options.shares_nodes || options.ignores_chaosd
                           ? std::nullopt
                           : cluster.reservations().table().held_against(holder, asked.nodes);
    asked.may_wait = asked.may_wait && !other;
    Result<Answer> answer = rule(basis, asked, now);
    if (answer && other) refuse_for(*other, basis, *answer);
    return answer;
  };
  return attempt<Answer>(cluster, options, question, unless_taken);
}

/// Adds to the overview that a reserved node is its holder's alone.
Result<Overview> overview_for_anybody(const ReservationTable& table, const ImpactBasis& basis,
                                      const ImpactQuestion& question, WallTime now) {
  auto made = overview(basis, question, now);
  if (!made) return made;
  for (auto& node : made->nodes) {
    if (const auto other = table.held_against("", {node.node_id}))
      node = {.node_id = node.node_id, .answer = YesNo::no, .reason = reserved_by(*other)};
  }
  return made;
}

}  // namespace

Attempt<Impact> ask(Cluster& cluster, const api::ImpactRequest& request,
                    const AskOptions& options) {
  ImpactQuestion question{request.nodes, request.fault, request.from};
  question.renewed_within = request.renewed_within;
  return attempt_for<Impact>(request.holder, cluster, options, question, impact);
}

Attempt<Decommission> ask(Cluster& cluster, const api::DecommissionRequest& request,
                          const AskOptions& options) {
  return attempt_for<Decommission>(request.holder, cluster, options,
                                   {.nodes = request.nodes, .from = {}, .needs_zones = true},
                                   decommission);
}

Attempt<RestartPlan> ask(Cluster& cluster, const api::RestartPlanRequest& request,
                         const AskOptions& options) {
  return attempt<RestartPlan>(
      cluster, options, {.nodes = {}, .from = {}, .renewed_within = request.renewed_within},
      [&](const ImpactBasis& basis, const ImpactQuestion& question, WallTime now) {
        return restart_plan(basis, question, static_cast<std::size_t>(request.max_parallel), now);
      });
}

Attempt<Survival> ask(Cluster& cluster, const api::SurvivalRequest& request,
                      const AskOptions& options) {
  constexpr std::chrono::seconds kZonesAwaitedFor{3};
  return attempt<Survival>(
      cluster, options, {.nodes = {}, .from = {}, .needs_zones = true},
      [&](const ImpactBasis& basis, const ImpactQuestion& question, WallTime now) {
        auto found = survival(basis, question, request, now);
        // Only the note depends on them, so the answer stands meanwhile.
        if (found && !found->databases.empty() && question.waited < kZonesAwaitedFor &&
            basis.looks.awaits_zones(question.asked, question.waited))
          found->pending = true;
        return found;
      });
}

Attempt<api::Reserved> ask(Cluster& cluster, const api::ReserveRequest& request,
                           const AskOptions& options) {
  return attempt<api::Reserved>(
      cluster, options, {request.nodes, ImpactFault::stop, {}},
      [&](const ImpactBasis& basis, const ImpactQuestion& question, WallTime /*now*/) {
        auto answer = cluster.reservations().reserve(basis, question, request, !question.may_wait);
        if (answer && answer->reservation) cluster.publish_soon();
        return answer;
      });
}

RecentOverview::State RecentOverview::state_of(const ClusterSnapshot& snapshot) {
  const auto& verdict = snapshot.verdict;
  State state{.verdict = verdict.state,
              .checking = verdict.checking,
              .can_lose_nodes = verdict.can_lose_nodes,
              .ranges_unavailable = snapshot.ranges_unavailable,
              .ranges_underreplicated = snapshot.ranges_underreplicated,
              .ranges_may_stall = verdict.ranges_may_stall,
              .stuck_nodes = verdict.stuck_nodes,
              .has_cuts = verdict.has_cuts,
              .headline = snapshot.judgement.headline.code,
              .headline_nodes = snapshot.judgement.headline.nodes,
              .reservations = snapshot.reservations.size()};
  for (const auto& node : snapshot.nodes) state.nodes.emplace_back(node.id, node.status.code);
  return state;
}

Result<Overview> RecentOverview::of(Cluster& cluster) {
  constexpr SteadyTime::duration kServesFor = std::chrono::seconds{2};
  // Every node renews its liveness record, and we read that, several times in this period.
  constexpr std::chrono::seconds kEvidenceLasts{15};
  const auto basis = cluster.board().basis();
  const auto snapshot = cluster.board().latest();
  const auto now = cluster.clock().steady();
  const auto state = snapshot ? state_of(*snapshot) : State{};
  // In a large cluster this takes a twentieth of the thread's time, or a fifth during changes.
  const auto serves_for = state == state_ ? std::max(kServesFor, 20 * took_) : 5 * took_;
  if (overview_.at != WallTime{} && now - made_at_ < serves_for) return overview_;
  const auto asked = std::min(now - kEvidenceLasts, basis ? basis->looks.ranges : now);
  auto made =
      *attempt<Overview>(cluster, {.asked = asked}, {},
                         std::bind_front(overview_for_anybody, cluster.reservations().table()));
  if (!made) return made;
  // At rest, some evidence expires a few seconds before it is read again. A question would have it
  // read at once. Here the last answer stays instead, and its time shows how old it is.
  const auto& plan = made->restart_plan;
  const bool only_waits =
      plan.pending && std::ranges::count(plan.conditions, YesNo::no, &SafetyCondition::state) == 0;
  if (state != state_ || !only_waits || overview_.restart_plan.pending ||
      std::chrono::abs(made->at - overview_.at) > kEvidenceLasts)
    overview_ = std::move(made).value();
  state_ = state;
  made_at_ = now;
  took_ = cluster.clock().steady() - now;
  return overview_;
}

Result<Reservation> renew(Cluster& cluster, const api::ReserveRequest& request) {
  const auto latest = cluster.board().basis();
  auto renewed = cluster.reservations().renew(latest ? *latest : ImpactBasis{}, request);
  cluster.publish_soon();
  return renewed;
}

}  // namespace faultline::questions
