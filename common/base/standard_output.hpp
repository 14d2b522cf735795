#pragma once

#include <string_view>

// Every program treats its standard output alike: a failed write is an error, and a closed pipe
// ends the program quietly.

namespace faultline {

/// Occupies the descriptor of each closed standard stream, which stays unusable. Otherwise the next
/// file or socket would get that number, and with it the output. Call it first in main.
void reserve_standard_streams();

/// Writes to stdout and flushes. Any thread.
void print_out(std::string_view text);

/// Returns whether a write to stdout has failed. A long-running command should then end.
[[nodiscard]] bool has_output_failed();
/// Returns whether a write has failed, or stdout is a pipe whose reader has left since then.
[[nodiscard]] bool is_output_gone();

/// Flushes stdout and returns the exit code; call it last in main. Returns `code` if everything was
/// written or the pipe was closed, except that a closed pipe turns 0 into death by SIGPIPE. Any
/// other failure is reported on stderr and returns `code_if_failed`.
[[nodiscard]] int finish_output(int code, int code_if_failed = 1);

/// Returns whether the program was started with this signal ignored, as `nohup` does with SIGHUP.
[[nodiscard]] bool is_signal_ignored(int signal);

}  // namespace faultline
