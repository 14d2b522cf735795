#include "chaosd/store/durable_file.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <format>
#include <utility>

#include <fcntl.h>
#include <unistd.h>
#include <zlib.h>

#include "chaosd/store/saved_lines.hpp"
#include "common/base/files.hpp"

namespace faultline::chaos {

namespace {

/// CRC-32.
std::string checksum(std::string_view text) {
  const auto* bytes = reinterpret_cast<const Bytef*>(text.data());
  return std::format("{:08x}", ::crc32(0, bytes, static_cast<uInt>(text.size())));
}

Status write_and_flush(const Descriptor& file, std::string_view text, const std::string& path) {
  if (!write_all(file, text)) return file_error("cannot write", path);
  if (::fsync(file.get()) != 0) return file_error("cannot flush", path);
  return kDone;
}

/// Makes a rename in this folder durable.
Status flush_folder(const std::string& directory) {
  const Descriptor folder{::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  if (folder && ::fsync(folder.get()) == 0) return kDone;
  return file_error("cannot flush", directory);
}

/// Before the file is rewritten without its corrupt lines.
Status keep_corrupt(const std::string& path) {
  std::error_code problem;
  std::filesystem::copy_file(path, path + ".corrupt",
                             std::filesystem::copy_options::overwrite_existing, problem);
  if (!problem) return kDone;
  return Error{ErrorCode::unavailable,
               "cannot copy " + path + ", which has unreadable lines: " + problem.message()};
}

}  // namespace

Error file_error(const std::string& what, const std::string& path) {
  return {ErrorCode::unavailable, what + " " + path + ": " + std::strerror(errno)};
}

std::string checked_line(std::string_view body) {
  return checksum(body) + " " + std::string{body} + "\n";
}

std::optional<std::string_view> body_of_line(std::string_view line) {
  constexpr std::size_t kChecksumSize = 8;
  if (line.size() <= kChecksumSize + 1 || line[kChecksumSize] != ' ') return std::nullopt;
  const auto body = line.substr(kChecksumSize + 1);
  if (line.substr(0, kChecksumSize) != checksum(body)) return std::nullopt;
  return body;
}

Result<std::string> DurableFile::load(FileDamage& damage) const {
  auto text = read_file(path_);
  if (text) return as_written(*text);
  if (text.error().code == ErrorCode::not_found) return std::string{};
  if (std::rename(path_.c_str(), (path_ + ".unreadable").c_str()) != 0) return text.error();
  damage.unreadable = true;
  return std::string{};
}

void DurableFile::renew(std::string_view text, FileDamage& damage) {
  newer_lines_ = damage.newer_lines;
  auto renewed = damage.corrupt_lines > 0 ? keep_corrupt(path_) : Status{kDone};
  if (renewed) renewed = replace(text);
  if (renewed) return;
  damage.unwritten = renewed.error().message;
  if (damage.unreadable || file_) return;
  keeps_old_ = true;
  (void)open_old();  // If that fails, the next append tries again and reports it.
}

Status DurableFile::append(std::string_view lines) {
  if (!file_ && !keeps_old_) return replace(lines);  // The first one.
  if (!file_) {
    if (auto opened = open_old(); !opened) return opened;
  }
  const auto written = write_and_flush(file_, lines, path_);
  if (!written) {
    if (::ftruncate(file_.get(), size_) != 0) return file_error("cannot repair", path_);
    return written.error();
  }
  size_ += static_cast<std::int64_t>(lines.size());
  return kDone;
}

void DurableFile::remove_last(std::size_t bytes) {
  if (::ftruncate(file_.get(), size_ - static_cast<off_t>(bytes)) != 0) return;
  size_ -= static_cast<std::int64_t>(bytes);
  (void)::fsync(file_.get());
}

Status DurableFile::open_old() {
  const auto text = read_file(path_);
  if (!text) {
    return Error{ErrorCode::unavailable, "cannot read " + path_ + ": " + text.error().message};
  }
  Descriptor file{::open(path_.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC)};
  if (!file) return file_error("cannot open", path_);
  const auto last = text->rfind('\n');
  const auto whole = static_cast<std::int64_t>(last == std::string::npos ? 0 : last + 1);
  if (whole != static_cast<std::int64_t>(text->size()) && ::ftruncate(file.get(), whole) != 0) {
    return file_error("cannot repair", path_);
  }
  file_ = std::move(file);
  size_ = whole;
  return kDone;
}

Status DurableFile::replace(std::string_view lines) {
  const std::string text = newer_lines_ + std::string{lines};
  auto file = replace_file(path_, text, {.is_private = true, .is_flushed = true});
  // A long text would otherwise have to be replaced again at once.
  compact_above_ = std::max(kCompactAbove, 2 * static_cast<std::int64_t>(text.size()));
  if (!file) return file.error();
  file_ = std::move(file).value();
  size_ = static_cast<std::int64_t>(text.size());
  // From the rename on the new file is in use, whatever the flush says.
  return flush_folder(std::filesystem::path{path_}.parent_path().string());
}

void log_damage(const FileDamage& damage, const std::string& name, const Logger& log) {
  if (damage.unreadable)
    log.error("cannot read a file, it was renamed", {{"file", name}, {"to", name + ".unreadable"}});
  if (damage.corrupt_lines > 0) {
    log.error("a file has unreadable lines",
              {{"file", name}, {"copy", name + ".corrupt"}, {"count", damage.corrupt_lines}});
  }
  if (!damage.newer_lines.empty()) {
    log.error(
        "a file has lines of a newer version, which are kept and not acted on; run that version to "
        "end its faults and experiments",
        {{"file", name}, {"count", std::ranges::count(damage.newer_lines, '\n')}});
  }
  if (!damage.unwritten.empty()) {
    log.error("cannot rewrite a file, nothing new is started until it can be written",
              {{"file", name}, {"error", damage.unwritten}});
  }
}

}  // namespace faultline::chaos
