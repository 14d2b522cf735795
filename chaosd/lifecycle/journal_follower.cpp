#include "chaosd/lifecycle/journal_follower.hpp"

#include <cerrno>
#include <format>
#include <utility>

#include <fcntl.h>

#include "chaosd/lifecycle/journal.hpp"
#include "common/base/files.hpp"
#include "common/base/lock_file.hpp"

namespace faultline::chaos {

void JournalFollower::read() {
  Descriptor present{::open(path_.c_str(), O_PATH | O_CLOEXEC)};
  is_deleted_ = !present && (errno == ENOENT || errno == ENOTDIR);
  // A file that was replaced may have last lines that its successor lacks.
  if (file_ && !is_same_file(file_, present)) read_held_file();
  if (!present) return;
  file_ = std::move(present);
  read_held_file();
}

/// Parses only what was appended, because a journal of a megabyte changes several times a second.
void JournalFollower::read_held_file() {
  auto text = read_file(std::format("/proc/self/fd/{}", file_.get()));
  if (!text) return;
  text->resize(text->rfind('\n') + 1);
  if (!text->starts_with(text_)) {
    text_.clear();
    in_file_.clear();
  }
  for (auto& record : read_journal(std::string_view{*text}.substr(text_.size())).records) {
    in_file_.insert(record.view.id);
    std::erase_if(open_, [&](const FaultRecord& one) { return one.view.id == record.view.id; });
    if (is_open(record.view.state)) open_.push_back(std::move(record));
  }
  text_ = std::move(text).value();
}

}  // namespace faultline::chaos
