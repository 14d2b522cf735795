#pragma once

#include <deque>

#include "common/cluster/snapshot.hpp"
#include "judge/headline/recovery.hpp"
#include "judge/nodes/reconnection.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// Picks the worst headline of the last seconds, so bad news shows at once and good news waits.
class Headlines {
 public:
  /// Returns the headline to show. Needs node statuses and the judgement of clients and tables.
  Headline next(const ClusterSnapshot& snapshot, const Sample& sample,
                const Reconnection& reconnection);

 private:
  struct Candidate {
    Headline headline;
    std::int64_t weight = 0;  ///< Among headlines with the same code, a higher weight is worse.
    WallTime until;
    bool of_cut = false;  ///< The headline says that nodes are cut off or reconnecting.
  };
  std::deque<Candidate> recent_;
  Headline shown_;
  Recovery recovery_;
  bool knows_ = false;         ///< Some headline was other than `not_known`.
  bool awaits_nodes_ = false;  ///< Nodes were catching up in the previous snapshot.
};

}  // namespace faultline::judge
