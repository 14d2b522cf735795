#include "exporter/recorder/segment_files.hpp"

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <iterator>
#include <optional>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

#include "common/base/files.hpp"
#include "common/base/gzip.hpp"
#include "common/base/text.hpp"
#include "common/wire/frame_json.hpp"

namespace faultline::recorder {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kEnding = ".ndjson.gz";

std::optional<SegmentId> segment_named(std::string_view name) {
  if (!name.ends_with(kEnding)) return std::nullopt;
  name.remove_suffix(kEnding.size());
  const auto dot = name.find('.');
  const auto first = parse_integer(name.substr(0, dot));
  const auto jumps = dot == std::string_view::npos ? 0 : parse_integer<int>(name.substr(dot + 1));
  if (!first || !jumps) return std::nullopt;
  return SegmentId{*jumps, from_ms(*first)};
}

}  // namespace

bool is_newer_segment(std::string_view compressed) {
  // As we write it, which saves reading a whole snapshot.
  if (gunzip(compressed, 256).text.contains(R"("type":"snapshot","v":1,)")) return false;
  const auto text = gunzip(compressed, 16U << 20U).text;
  const auto frame = wire::read_frame(std::string_view{text}.substr(0, text.find('\n')));
  return !frame && frame.error().code == ErrorCode::invalid;
}

Result<SegmentFiles> SegmentFiles::open(const std::string& folder, Limits limits, Logger log) {
  std::error_code error;
  fs::create_directories(folder, error);
  if (error || ::access(folder.c_str(), W_OK | X_OK) != 0) {
    const auto why = error ? error.message() : std::strerror(errno);
    return Error{ErrorCode::invalid, "cannot write to " + folder + ": " + why, "--recorder.dir"};
  }
  auto lock = lock_directory(folder, "exporter");
  if (!lock) return Error{lock.error().code, lock.error().message, "--recorder.dir"};
  SegmentFiles files{folder, std::move(lock).value(), limits, std::move(log)};
  for (const auto& entry : fs::directory_iterator(folder, error)) {
    const auto id = segment_named(entry.path().filename().string());
    if (!id) continue;
    const auto size = entry.file_size(error);
    if (error) continue;
    files.sizes_[*id] = size;
    files.bytes_ += size;
  }
  return files;
}

SegmentFiles::SegmentFiles(std::string folder, Descriptor lock, Limits limits, Logger log)
    : folder_(std::move(folder)), lock_(std::move(lock)), limits_(limits), log_(std::move(log)) {}

void SegmentFiles::begin(const SegmentId& id) {
  file_.reset();
  remove_old(id.first);
  file_ = Descriptor{::open(path_of(id).c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0640)};
  if (!file_) return failed("open");
  sizes_.emplace(id, 0);
  current_ = id;
}

void SegmentFiles::append(std::string_view bytes) {
  while (file_ && !bytes.empty()) {
    const auto written = ::write(file_.get(), bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) {
      failed("write");
      // The stream is cut here: what follows in it could not be read.
      file_.reset();
      return;
    }
    const auto count = static_cast<std::size_t>(written);
    bytes.remove_prefix(count);
    sizes_[current_] += count;
    bytes_ += count;
    if (std::exchange(failing_, false)) log_.info("recording to disk again", {{"dir", folder_}});
  }
}

std::vector<SegmentId> SegmentFiles::ids() const {
  std::vector<SegmentId> all;
  all.reserve(sizes_.size());
  for (const auto& [id, size] : sizes_) all.push_back(id);
  return all;
}

std::string SegmentFiles::path_of(const SegmentId& id) const {
  const std::string jumps = id.jumps == 0 ? "" : "." + std::to_string(id.jumps);
  return folder_ + "/" + std::to_string(to_ms(id.first)) + jumps + std::string{kEnding};
}

void SegmentFiles::remove_old(WallTime now, WallTime confirmed) {
  const auto length_of = [&](auto file) {
    const auto next = std::next(file);
    return recorded_time(file->first.first,
                         next == sizes_.end() ? now : end_of(file->first, next->first));
  };
  milliseconds age{0};
  for (auto file = sizes_.begin(); file != sizes_.end(); ++file) age += length_of(file);
  for (auto file = sizes_.begin(); file != sizes_.end();) {
    const SegmentId id = file->first;
    age -= length_of(file);
    const bool is_old = age > limits_.age || id.first + length_of(file) + limits_.age < confirmed;
    if ((bytes_ <= limits_.bytes && !is_old) || (file_ && id == current_)) return;
    const auto path = path_of(id);
    if (const auto bytes = read_file(path); bytes && is_newer_segment(*bytes)) {
      log_.warn("a file of the recording is of a newer version, and is not removed",
                {{"path", path}});
    } else if (::unlink(path.c_str()) != 0 && errno != ENOENT) {
      return failed("remove");
    }
    bytes_ -= file->second;
    file = sizes_.erase(file);
  }
}

void SegmentFiles::failed(const char* what) {
  errors_.Increment();
  if (std::exchange(failing_, true)) return;
  log_.warn("cannot record to disk, recording in memory only",
            {{"dir", folder_}, {"call", what}, {"error", std::strerror(errno)}});
}

}  // namespace faultline::recorder
