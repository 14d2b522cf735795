#pragma once

#include <string>
#include <string_view>

#include "common/base/descriptor.hpp"
#include "common/base/result.hpp"

namespace faultline {

struct ReplaceOptions {
  bool is_private = false;  ///< Only this user may read it.
  bool is_flushed = false;  ///< It is on the disk before it gets its name.
  /// Other processes may replace it at the same time, so the draft's name has our process id.
  bool has_other_writers = false;
};

/// Writes the draft PATH.new and renames it, so that a reader sees the old file or all of the new
/// one. A failure leaves the old file and no draft. Returns the new file, open for appending.
[[nodiscard]] Result<Descriptor> replace_file(const std::string& path, std::string_view bytes,
                                              ReplaceOptions options = {});

/// False with errno; a part may have been written then.
[[nodiscard]] bool write_all(const Descriptor& file, std::string_view bytes);

}  // namespace faultline
