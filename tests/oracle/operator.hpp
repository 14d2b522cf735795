#pragma once

#include <optional>
#include <set>

#include "tests/oracle/findings.hpp"
#include "tests/oracle/stage.hpp"

namespace faultline::oracle {

/// Carries out one `Restart`, and never releases its reservation. It checks that the yes still
/// holds when it stops the node, and that the yes comes long before another reservation expires.
class Operator {
 public:
  /// Both arguments must outlive this object.
  Operator(const Restart& restart, Stage& stage) : restart_(restart), stage_(stage) {
    if (restart.together_with != 0) hosts_.insert(restart.together_with);
  }

  /// Asks, stops the node or starts it, whichever is due. Call it after the exporter's step.
  void act(Findings& findings);
  [[nodiscard]] bool is_done() const { return done_; }

 private:
  void ask(Findings& findings);
  void stop_node(Findings& findings);

  const Restart& restart_;
  Stage& stage_;
  std::set<int> hosts_{restart_.host};
  int moves_ = 0;  ///< How many replicas had moved at the yes.
  std::optional<questions::ImpactQuestion> sent_;
  int boot_ = 0;  ///< Which start of the exporter was asked last.
  std::optional<milliseconds> stops_at_;
  bool done_ = false;
};

}  // namespace faultline::oracle
