#pragma once

#include <cstdint>
#include <string_view>

// Every program treats its standard output alike: a failed write is an error, a closed pipe ends
// the program quietly, and a reader that stalls does not stop the program.

namespace faultline {

/// Gives `stderr` a queue, which also gets the warnings of libraries, and drops lines when it is
/// full. At exit, the queues are written for as long as their readers make progress. A closed
/// stream keeps its descriptor, so that no file gets the output. Call it first in main.
void reserve_standard_streams();

/// Returns how many lines could not be written to stderr.
[[nodiscard]] std::int64_t dropped_log_lines();

/// Writes to stdout through a queue, which `printf` would bypass. A full queue is a failed write.
/// Any thread.
void print_out(std::string_view text);
/// Waits until stdout has taken all that was printed, so that long output never fills the queue.
void await_output();

/// Returns whether a write to stdout has failed. A long-running command should then end.
[[nodiscard]] bool has_output_failed();
/// Returns whether a write has failed, or stdout is a pipe whose reader has left since then.
[[nodiscard]] bool is_output_gone();

/// Flushes stdout and returns the exit code; call it last in main. Returns `code` if everything was
/// written or the pipe was closed, except that a closed pipe turns 0 into death by SIGPIPE. Any
/// other failure is reported on stderr and returns `code_if_failed`. The output is a result, so by
/// default this waits for a reader that has paused, such as a pager.
[[nodiscard]] int finish_output(int code, int code_if_failed = 1, bool waits_for_reader = true);

/// Returns whether the program was started with this signal ignored, as `nohup` does with SIGHUP.
[[nodiscard]] bool is_signal_ignored(int signal);

}  // namespace faultline
