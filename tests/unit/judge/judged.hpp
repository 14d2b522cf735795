#pragma once

#include <string>
#include <vector>

#include "common/recording/recording.hpp"
#include "common/wire/snapshot_read.hpp"
#include "judge/recorded.hpp"
#include "tests/unit/judge/story.hpp"

namespace faultline::judge {

using Script = report::Story;

/// Returns the snapshots of a recording with their judgements, as the stream would carry them.
inline std::vector<ClusterSnapshot> judged(const std::string& text) {
  std::vector<ClusterSnapshot> all;
  recording::Replay replay;
  recording::each_line(with_judgement(text), [&](std::string_view line) {
    if (replay.feed(line) && replay.has_new_snapshot()) {
      all.push_back(wire::read_snapshot(replay.snapshot()));
    }
  });
  return all;
}

inline void set_down(Script& script, std::size_t node, bool down) {
  auto& one = script.nodes.at(node - 1);
  one.live = !down;
  one.errors = down ? one.rate : 0;
}

/// Makes the script report this many ranges without quorum, with the matching verdict.
inline void set_lost(Script& script, std::int64_t ranges) {
  script.without_quorum = ranges;
  script.verdict = ranges > 0 ? "unavailable" : "available";
  script.computed = {{"valid", true}, {"ranges_unavailable", ranges}};
}

}  // namespace faultline::judge
