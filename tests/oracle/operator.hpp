#pragma once

#include <optional>

#include "tests/oracle/findings.hpp"
#include "tests/oracle/stage.hpp"

namespace faultline::oracle {

/// Carries out one `Restart`, and never releases its reservation. Its yes must still be true when
/// it stops the node, and must come long before another reservation's time is over.
class Operator {
 public:
  /// Both outlive this.
  Operator(const Restart& restart, Stage& stage) : restart_(restart), stage_(stage) {}

  /// After the exporter's step.
  void act(Findings& findings);
  [[nodiscard]] bool is_done() const { return done_; }

 private:
  void ask(Findings& findings);
  void stop_node(Findings& findings);

  const Restart& restart_;
  Stage& stage_;
  std::optional<questions::ImpactQuestion> sent_;
  int boot_ = 0;  ///< Of the exporter that was asked last.
  std::optional<milliseconds> stops_at_;
  bool done_ = false;
};

}  // namespace faultline::oracle
