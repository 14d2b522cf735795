#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.hpp"

namespace faultline::net {

// The names file has the addresses of names that DNS does not know, such as containers. It applies
// to the whole process, like /etc/hosts. FAULTLINE_NAMES_FILE names it; it is reloaded on change.

/// Maps each name, in lower case, to its address, or to "" if the name has no address now.
using NamedAddresses = std::map<std::string, std::string>;

/// Parses lines of "NAME [ADDRESS]"; "#" begins a comment. Fails with `invalid` and the line.
[[nodiscard]] Result<NamedAddresses> parse_names(std::string_view text);

/// Sets FAULTLINE_NAMES_FILE, and fails if the file is unusable. Call it before any thread starts.
[[nodiscard]] Status use_names_file(const std::string& path);

/// Returns the host's address, "" if it has none now, or nullopt if it is not listed. Any thread.
[[nodiscard]] std::optional<std::string> address_in_names_file(const std::string& host);

}  // namespace faultline::net
