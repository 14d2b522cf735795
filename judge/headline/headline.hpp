#pragma once

#include <optional>

#include "judge/headline/headline_words.hpp"

namespace faultline::judge {

/// Gives each snapshot its headline. It has the only hold for display: bad news shows at once, and
/// stays for `kGoodNewsAfter` after its end. Nothing else is held, so no good news outlives its
/// evidence.
class Headlines {
 public:
  /// Returns the headline to show. Needs node statuses and the judgement of clients and tables.
  Headline next(const ClusterSnapshot& snapshot, const Sample& sample);

 private:
  std::optional<Worded> held_;  ///< The worst bad news of the last seconds.
  std::optional<WallTime> ended_at_;
};

}  // namespace faultline::judge
