#include "chaosd/lifecycle/old_state.hpp"

#include <filesystem>
#include <format>

#include <sys/stat.h>

#include "chaosd/lifecycle/lever.hpp"
#include "chaosd/store/durable_file.hpp"
#include "common/base/files.hpp"

namespace faultline::chaos {

namespace {

namespace fs = std::filesystem;

/// Adds one file to the new folder. Old lines come first, because the last line of a record counts.
Status merge_file(const fs::path& from, const fs::path& to) {
  auto text = read_file(from);
  if (!text) return text.error();
  const auto present = read_file(to);
  if (!present && present.error().code != ErrorCode::not_found) return present.error();
  if (present && to.extension() == ".jsonl") {
    text->resize(text->rfind('\n') + 1);
    *text += *present;
  } else if (present) {
    const SystemChaosClock clock;
    if (to.filename() != "lever.json" || !Lever{from.parent_path(), clock}.state().engaged)
      return kDone;
  }
  return DurableFile{to}.replace(*text);
}

}  // namespace

Status take_over_state(const std::string& old_folder, const std::string& folder,
                       const Logger& log) try {
  struct stat journal {};
  if (::stat((old_folder + "/journal.jsonl").c_str(), &journal) != 0) return kDone;
  if (journal.st_uid != ::geteuid()) return kDone;
  fs::create_directories(folder);
  if (fs::equivalent(old_folder, folder)) return kDone;
  const auto old_lock = lock_directory(old_folder, "faultline-chaosd");
  if (!old_lock) return old_lock.error();
  const auto lock = lock_directory(folder, "faultline-chaosd");
  if (!lock) return lock.error();
  for (const auto& entry : fs::recursive_directory_iterator{old_folder}) {
    const auto name = entry.path().lexically_relative(old_folder);
    if (entry.is_directory()) fs::create_directories(folder / name);
    if (!entry.is_regular_file() || name == "lock" || name == "roles") continue;
    if (auto merged = merge_file(entry, folder / name); !merged) return merged;
  }
  // Without its journal the folder is not taken again, even if the rest cannot be removed.
  fs::remove(old_folder + "/journal.jsonl");
  std::error_code ignored;
  fs::remove_all(old_folder, ignored);
  log.info("moved the state to the default folder", {{"from", old_folder}, {"to", folder}});
  return kDone;
} catch (const fs::filesystem_error& error) {
  return Error{ErrorCode::unavailable,
               std::format("cannot move {} to {}: {}", old_folder, folder, error.code().message())};
}

}  // namespace faultline::chaos
