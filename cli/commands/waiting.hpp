#pragma once

#include <functional>

#include "cli/maintenance/stop_answer.hpp"
#include "cli/program/session.hpp"

namespace faultline::cli {

/// Asks once. A yes ends the wait if `is_decisive`, and evidence is awaited for `patience` at most.
using AskOnce = std::function<Result<CanIAnswer>(bool is_decisive, milliseconds patience)>;

/// Repeats a question for --wait until the answer has been yes for `stable`, and prints what it
/// waits for. Returns the last answer, or an error that waiting cannot end.
[[nodiscard]] Result<CanIAnswer> wait_for_yes(const Session& session, milliseconds limit,
                                              milliseconds stable, const AskOnce& ask);

}  // namespace faultline::cli
