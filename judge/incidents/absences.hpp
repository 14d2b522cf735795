#pragma once

#include <map>
#include <vector>

#include "judge/incidents/other_causes.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// Lists the times in which the nodes of an unplanned incident were out of service.
class Absences {
 public:
  void add(const Sample& sample);
  /// Returns those of the nodes that have failed by themselves, and not through the loss of others.
  [[nodiscard]] std::vector<report::Absence> of(const OtherCauses& causes) const;

 private:
  std::vector<report::Absence> all_;
  std::map<NodeId, std::size_t> latest_;  ///< Indexes into `all_`.
};

}  // namespace faultline::judge
