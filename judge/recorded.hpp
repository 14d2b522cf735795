#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "common/base/result.hpp"
#include "judge/judge.hpp"

namespace faultline::judge {

// The judge over a recording: NDJSON (common/recording), which is read as far as possible.

/// Calls its argument with each line of a recording.
using Lines = std::function<void(const std::function<void(std::string_view)>&)>;

/// Lets `judge` see what was recorded.
void read_into(Judge& judge, const Lines& lines);
[[nodiscard]] Lines lines_of(std::string_view recording);

/// The report of the fault or run with this id: "f-17", or "e-3.1" for the first run of e-3. The
/// ids of faults that overlap in time lead to the same report. An empty `id`: the last one. Fails
/// with `malformed` or `not_found`. Pure.
[[nodiscard]] Result<report::Report> make_report(const Lines& lines, std::string_view id = {});
[[nodiscard]] Result<report::Report> make_report(std::string_view recording,
                                                 std::string_view id = {});

/// The same recording, in which snapshots of earlier releases have their judgement. Pure.
[[nodiscard]] std::string with_judgement(std::string_view recording);

}  // namespace faultline::judge
