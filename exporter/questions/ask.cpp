#include "exporter/questions/ask.hpp"

#include <cstddef>
#include <utility>

#include "exporter/safety/decommission.hpp"
#include "exporter/safety/restart_plan.hpp"
#include "exporter/safety/survival.hpp"

namespace faultline::questions {

namespace {

bool awaits_evidence(const auto& answer) { return answer.pending; }
bool awaits_evidence(const api::Reserved& answer) { return answer.impact.pending; }

template <class Answer, class Rule>
Attempt<Answer> attempt(Cluster& cluster, const AskOptions& options, ImpactQuestion question,
                        const Rule& rule) {
  const auto latest = cluster.board().basis();
  if (!latest) return Error{ErrorCode::unavailable, "nothing has been read from the cluster yet"};
  const auto& clock = cluster.clock();
  question.asked = options.asked;
  question.waited = std::chrono::floor<milliseconds>(clock.steady() - options.asked);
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
  if (!answer || !awaits_evidence(*answer) || question.waited >= options.wait_max) return answer;
  cluster.read_again(question);
  return std::nullopt;
}

}  // namespace

Attempt<Impact> ask(Cluster& cluster, const api::ImpactRequest& request,
                    const AskOptions& options) {
  ImpactQuestion question{request.nodes, request.fault, request.from};
  question.renewed_within = request.renewed_within;
  return attempt<Impact>(cluster, options, std::move(question), impact);
}

Attempt<Decommission> ask(Cluster& cluster, const api::DecommissionRequest& request,
                          const AskOptions& options) {
  return attempt<Decommission>(cluster, options, {request.nodes, ImpactFault::kill, {}},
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
  return attempt<Survival>(cluster, options, {},
                           [&](const ImpactBasis& basis, const ImpactQuestion& question,
                               WallTime now) { return survival(basis, question, request, now); });
}

Attempt<api::Reserved> ask(Cluster& cluster, const api::ReserveRequest& request,
                           const AskOptions& options) {
  return attempt<api::Reserved>(
      cluster, options, {request.nodes, ImpactFault::stop, {}},
      [&](const ImpactBasis& basis, const ImpactQuestion& question, WallTime /*now*/) {
        const bool is_due = question.waited >= options.wait_max;
        auto answer = cluster.reservations().reserve(basis, question, request, is_due);
        if (answer && answer->reservation) cluster.publish_soon();
        return answer;
      });
}

Result<Reservation> renew(Cluster& cluster, const api::ReserveRequest& request) {
  const auto latest = cluster.board().basis();
  auto renewed = cluster.reservations().renew(latest ? *latest : ImpactBasis{}, request);
  cluster.publish_soon();
  return renewed;
}

}  // namespace faultline::questions
