#pragma once

#include <deque>

#include "judge/reconnection.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// Bad news comes at once, and good news waits: the headline is the worst of the last seconds.
class Headlines {
 public:
  /// Needs the status of the nodes, and what the judgement says of clients and tables.
  Headline next(const ClusterSnapshot& snapshot, const Sample& sample,
                const Reconnection& reconnection);

 private:
  struct Candidate {
    Headline headline;
    std::int64_t weight = 0;  ///< Among those of one code, more is worse.
    WallTime until;
    bool of_cut = false;  ///< It says that nodes are cut off, or reconnect.
  };
  std::deque<Candidate> recent_;
  Headline shown_;
  bool knows_ = false;         ///< Something has been known.
  bool awaits_nodes_ = false;  ///< Some were catching up in the snapshot before.
};

}  // namespace faultline::judge
