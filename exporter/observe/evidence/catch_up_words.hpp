#pragma once

#include "exporter/observe/evidence/catch_up.hpp"

namespace faultline::observe {

/// Returns which Raft metrics could not be read, or an empty string if all could.
[[nodiscard]] std::string unread_sentence(const RaftBacklog& backlog);

/// Returns the sentence by which a yes names --catch-up.limit, and what that has overruled.
[[nodiscard]] std::string rests_on_limit(milliseconds limit, const std::string& overruled);

/// Adds the sentences that say what an answer waits for, or what a yes rests on.
void describe_catch_up(DoubtedFollowers& followers, const CatchUpFindings& found,
                       const CatchUpWait& wait, const StuckWrites& stuck);

}  // namespace faultline::observe
