#include "tests/oracle/operator.hpp"

#include <algorithm>
#include <chrono>
#include <string>

#include "tests/oracle/truth.hpp"

namespace faultline::oracle {

void Operator::act(Findings& findings) {
  constexpr std::chrono::minutes kYesWithin{3};
  const auto now = stage_.now();
  if (done_ || now < restart_.at) return;
  if (!stops_at_) ask(findings);
  if (stops_at_ == now) stop_node(findings);
  if (stops_at_ == now - restart_.down) {
    for (const int host : hosts_) {
      if (restart_.down.count() > 0) stage_.world().start(host);
    }
    done_ = true;
  } else if (!stops_at_ && now > restart_.at + kYesWithin) {
    findings.broken.push_back("no yes for host " + std::to_string(restart_.host) + " until " +
                              time_text(now));
    done_ = true;
  }
}

void Operator::ask(Findings& findings) {
  auto* exporter = stage_.exporter();
  if (exporter == nullptr) return;
  const auto now = stage_.clock().steady();
  if (!sent_ || boot_ != stage_.boots()) {
    // The readings of this step were made before the question.
    sent_ = {{}, ImpactFault::stop, {}, now + stage_.world().history().step};
    for (const int host : hosts_) sent_->nodes.push_back(NodeId{stage_.world().node_on(host)});
    boot_ = stage_.boots();
    return exporter->read_again(sent_->asked);
  }
  sent_->waited = std::chrono::floor<milliseconds>(now - sent_->asked);
  const bool is_due = sent_->waited >= kAnswerWithin;
  const auto answer = exporter->reserve(*sent_, is_due);
  if (answer && answer->impact.pending && !is_due) return exporter->read_again(sent_->asked);
  sent_.reset();
  if (!answer) return;
  if (answer->reservation) {
    stops_at_ = stage_.now() + restart_.hesitates;
    moves_ = stage_.world().moves();
  } else if (hosts_.size() > 1 && !answer->impact.pending) {
    ++findings.counts["two nodes refused"];
    hosts_ = {restart_.host};
  } else if (std::ranges::count(answer->impact.reasons, ReasonCode::reserved, &ImpactReason::code) >
             0) {
    findings.counts["an operator waits for another"] = 1;
  }
}

void Operator::stop_node(Findings& findings) {
  auto& world = stage_.world();
  ++findings.counts["reserved stop"];
  if (boot_ != stage_.boots()) ++findings.counts["reserved stop, after the exporter's restart"];
  if (moves_ != world.moves()) ++findings.counts["reserved stop, after replicas moved"];
  if (hosts_.size() > 1) ++findings.counts["reserved stop of two nodes"];
  std::set<model::NodeNumber> nodes;
  for (const int host : hosts_) nodes.insert(world.node_on(host));
  if (stopping_loses_quorum(world, nodes)) {
    ++findings.counts[kWrongYeses];
    findings.broken.push_back("a reserved yes was not kept: stopping host " +
                              std::to_string(restart_.host) + " at " + time_text(stage_.now()) +
                              " loses a quorum");
  }
  for (const int host : hosts_) world.kill(host);
}

}  // namespace faultline::oracle
