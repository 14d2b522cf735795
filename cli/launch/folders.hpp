#pragma once

#include <functional>
#include <optional>
#include <string>

#include "common/base/result.hpp"

namespace faultline::cli::launch {

using Variables = std::function<std::optional<std::string>(const char*)>;

/// Returns an environment variable of this process. An empty variable counts as not set.
[[nodiscard]] std::optional<std::string> own_variable(const char* name);

/// Returns the prefix of this user's temporary files, such as "/tmp/faultline-1000-". The folder is
/// $TMPDIR, or else the first of /tmp, /var/tmp and $HOME that is writable.
[[nodiscard]] std::string temporary_prefix(const Variables& variables);

/// Returns the folder in which `faultline up` keeps its state. It is below $XDG_STATE_HOME, or else
/// ~/.local/state. Without a writable home it is among the temporary files.
[[nodiscard]] std::string lasting_folder(const Variables& variables);

/// Creates a folder that only this user can access. An existing folder must belong to this user,
/// because its files name processes to kill and arguments for chaosd.
[[nodiscard]] Status make_own_folder(const std::string& path);

/// Atomically replaces the file with one that only this user can read.
[[nodiscard]] Status write_private_file(const std::string& path, const std::string& text);

/// Returns the file's contents, or nothing unless it is a regular file that this user owns.
[[nodiscard]] std::optional<std::string> read_own_file(const std::string& path);

}  // namespace faultline::cli::launch
