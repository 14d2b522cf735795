#pragma once

#include <string_view>

// How every program treats its standard output: what could not be written is an error, and a reader
// that has left ends the program quietly.

namespace faultline {

/// First thing in main. A standard stream that is closed stays unusable, but its number is taken:
/// otherwise the next file or socket would get it, and with it the output.
void reserve_standard_streams();

/// Writes to stdout at once. Any thread.
void print_out(std::string_view text);

/// Whether something could not be written. A command that goes on for long should end then.
[[nodiscard]] bool has_output_failed();
/// The same, and also if stdout is a pipe that has lost its reader since the last write.
[[nodiscard]] bool is_output_gone();

/// Last thing in main; returns the exit code. That is `code` if all was written. After a closed
/// pipe it is too, but in place of 0 the program ends by SIGPIPE. Any other failure is reported on
/// stderr, and gives `code_if_failed`.
[[nodiscard]] int finish_output(int code, int code_if_failed = 1);

/// Whether the program was started with this signal ignored, as `nohup` does with SIGHUP.
[[nodiscard]] bool is_signal_ignored(int signal);

}  // namespace faultline
