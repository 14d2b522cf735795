#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "chaosd/planning/exporter_client.hpp"

namespace faultline::chaos {

/// Answers what the test sets, and records the questions.
class FakeExporter final : public Exporter {
 public:
  [[nodiscard]] Result<ClusterState> state() override {
    looks += 1;
    if (during_next_look) std::exchange(during_next_look, nullptr)();
    return state_answer;
  }
  [[nodiscard]] Result<Impact> impact(const ImpactQuestion& question, bool patient) override {
    was_patient = patient;
    impact_questions.push_back(question);
    if (while_asked) std::exchange(while_asked, {})();
    return question.at_once && answer_at_once ? *answer_at_once : impact_answer;
  }
  [[nodiscard]] Result<std::vector<Reservation>> reservations() override { return reserved; }
  Result<std::vector<Reservation>> reserved = std::vector<Reservation>{};

  [[nodiscard]] Result<FaultFigures> figures(const FaultId& /*fault*/) override {
    return figures_answer;
  }
  [[nodiscard]] Result<AlertsView> alerts(const AlertLabels& /*match*/) override {
    return alerts_view;
  }
  Result<AlertsView> alerts_view = Error{ErrorCode::unsupported, "no alerts are read"};

  [[nodiscard]] Result<TableLeases> leaseholders(const std::string& table) override {
    tables.push_back(table);
    return leases_answer;
  }

  /// Only leases move, and some ranges have a replica less.
  static Impact harmless() {
    Impact impact;
    impact.valid = true;
    impact.answer = YesNo::yes;
    impact.ranges_total = 65;
    impact.lease_lost = 20;
    impact.quorum_lost = 0;
    impact.quorum_lost_already = 0;
    impact.under_replicated = 39;
    impact.can_lose_nodes_after = 0;
    impact.sentence = "20 ranges would lose their lease";
    return impact;
  }
  static Impact losing_quorum(std::int64_t ranges = 14) {
    Impact impact = harmless();
    impact.quorum_lost = ranges;
    impact.answer = YesNo::no;
    impact.sentence = "ranges would lose quorum";
    return impact;
  }
  static ClusterState calm() {
    return {VerdictState::degraded, "Available, can lose 0 more nodes", 0, 39, 0, {}};
  }
  static ClusterState with_down(std::set<NodeId> nodes) {
    ClusterState state = calm();
    state.down = std::move(nodes);
    return state;
  }

  std::function<void()> during_next_look;
  Result<ClusterState> state_answer = calm();
  Result<FaultFigures> figures_answer = FaultFigures{0, 39, milliseconds{0}, false};
  Result<Impact> impact_answer = harmless();
  std::optional<Result<Impact>> answer_at_once;  ///< Empty: the same.
  Result<TableLeases> leases_answer = TableLeases{.table = "app.public.kv",
                                                  .state = TableLeases::State::known,
                                                  .ranges = 9,
                                                  .nodes = {{NodeId{2}, 6}, {NodeId{1}, 3}}};
  int looks = 0;
  std::vector<ImpactQuestion> impact_questions;
  bool was_patient = false;  ///< At the last of them.
  std::vector<std::string> tables;
  std::function<void()> while_asked;  ///< Once, during the next question about an impact.
};

}  // namespace faultline::chaos
