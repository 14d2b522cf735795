#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "common/base/result.hpp"
#include "judge/judge.hpp"

namespace faultline::judge {

// These functions judge a recording (NDJSON, see common/recording), and skip its damaged lines.

/// A function that calls its argument with each line of a recording.
using Lines = std::function<void(const std::function<void(std::string_view)>&)>;

/// Passes the recorded snapshots and events to `judge`.
void read_into(Judge& judge, const Lines& lines);
/// Returns the lines of a text that outlives them. They end early once it `is_abandoned`.
[[nodiscard]] Lines lines_of(
    std::string_view recording,
    const recording::IsAbandoned& is_abandoned = recording::never_abandoned);

/// Says which lines were judged for a report. They count from 0.
struct JudgedLines {
  std::size_t first = 0;  ///< A whole snapshot before the report's window, or the first line.
  std::size_t count = 0;
};

/// Returns the report `id`: "f-17", "e-3.1" for the first run of e-3, or "i-…" for a failure.
/// Faults that overlap in time share a report. An empty `id` selects the last report. Fails with
/// `malformed` or `not_found`. It calls `lines` more than once, and judges only those that can
/// matter. Pure.
[[nodiscard]] Result<report::Report> make_report(const Lines& lines, std::string_view id = {},
                                                 JudgedLines* judged = nullptr);
[[nodiscard]] Result<report::Report> make_report(std::string_view recording,
                                                 std::string_view id = {});

/// Returns the recording with a judgement added to snapshots of older releases that lack it. Pure.
/// The result is incomplete once it `is_abandoned`.
[[nodiscard]] std::string with_judgement(
    std::string recording, const recording::IsAbandoned& is_abandoned = recording::never_abandoned);
/// Does the same line by line. The result calls `lines` twice.
[[nodiscard]] Lines with_judgement(Lines lines);

}  // namespace faultline::judge
