#pragma once

#include <string>

#include <sys/types.h>

#include "common/base/process_id.hpp"
#include "common/base/result.hpp"

namespace faultline::chaos {

/// Reads a pid file. Fails with `not_found` if there is no such file, or no process id in it. Any
/// other error means that it could not be checked: the process may well be running.
[[nodiscard]] Result<pid_t> read_pid_file(const std::string& path);

/// Does the same, but waits for a program that has emptied the file to write its own number.
[[nodiscard]] Result<pid_t> settled_pid(const std::string& path);

/// Whether the pid was used again: its process is younger than the file that names it.
[[nodiscard]] bool is_younger_than(const ProcStat& process, const std::string& pid_file);

}  // namespace faultline::chaos
