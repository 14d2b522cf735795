#pragma once

#include <string>
#include <string_view>

#include "common/base/descriptor.hpp"
#include "common/base/result.hpp"

namespace faultline {

/// The whole content of a small file. Not a std::ifstream: its buffer throws when a
/// read fails (a folder, or /proc of a process that ends at this moment), whatever
/// the exception mask of the stream says. Fails with `not_found` or `unavailable`.
[[nodiscard]] Result<std::string> read_file(const std::string& path);

struct ReplaceOptions {
  bool is_private = false;  ///< Only this user may read the file.
  bool is_flushed = false;  ///< The content is synced to disk before the rename.
  /// Other processes may replace the file concurrently, so the draft's name includes our pid.
  bool has_other_writers = false;
};

/// Writes the draft PATH.new and renames it, so that a reader sees the old file or all of the new
/// one. A failure leaves the old file and no draft. Returns the new file, open for appending.
[[nodiscard]] Result<Descriptor> replace_file(const std::string& path, std::string_view bytes,
                                              ReplaceOptions options = {});

/// Fails with `unavailable` if the disk of `folder` is full or read-only. It writes nothing, and
/// the folder need not exist yet.
[[nodiscard]] Status check_room(const std::string& folder);

/// Writes all of `bytes`. On failure it returns false and sets errno; a part may have been written.
[[nodiscard]] bool write_all(const Descriptor& file, std::string_view bytes);

}  // namespace faultline
