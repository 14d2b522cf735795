#include "common/recording/line_reader.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

#include "common/base/gzip.hpp"
#include "common/base/text.hpp"
#include "common/base/utf8.hpp"
#include "common/input/text.hpp"
#include "common/recording/recording.hpp"
#include "common/wire/frame_json.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::recording {

namespace {

constexpr std::string_view kGzipStart = "\x1f\x8b";

/// Returns whether any "v" in the line is not 1. Parsing every line twice would double the work.
bool may_be_newer(std::string_view line) {
  constexpr std::string_view kKey = "\"v\"";
  for (auto at = find_word(line, kKey); at != line.npos; at = find_word(line, kKey)) {
    line.remove_prefix(at + kKey.size());
    const auto value = line.find_first_not_of(": \t");
    if (value == line.npos) return false;
    const auto start = line.substr(value, 2);
    if (start != "1," && start != "1}") return true;
  }
  return false;
}

Result<Descriptor> copy_of_pipe(const Descriptor& pipe) {
  const Error no_room{ErrorCode::invalid, "cannot be copied to a temporary file; name a file"};
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> copy{std::tmpfile(), &std::fclose};
  if (!copy) return no_room;
  bool is_written = true;
  const auto read = input::read_pieces(pipe.get(), [&](std::string_view piece) {
    is_written = std::fwrite(piece.data(), 1, piece.size(), copy.get()) == piece.size();
    return is_written;
  });
  if (!read) return read.error();
  if (!is_written || std::fflush(copy.get()) != 0) return no_room;
  return Descriptor{::fcntl(::fileno(copy.get()), F_DUPFD_CLOEXEC, 0)};
}

/// Cuts text that comes piece by piece into lines.
class LineSplitter {
 public:
  explicit LineSplitter(const std::function<bool(std::string_view)>& on_line) : on_line_(on_line) {}

  /// Adds text. Returns false if the callback wants no more lines, or if a line is too long.
  bool add(std::string_view text) {
    while (!text.empty()) {
      const auto until_lf = text.substr(0, text.find('\n'));
      const auto part = until_lf.substr(0, until_lf.find('\r'));
      const auto end = part.size();
      is_too_long_ = line_.size() + part.size() > kLineBytesMax;
      if (is_too_long_) return false;
      line_ += part;
      if (end == text.size()) break;
      const bool ends_crlf = is_after_cr_ && line_.empty() && text[end] == '\n';
      is_after_cr_ = text[end] == '\r';
      if (!ends_crlf && !end_line()) return false;
      text.remove_prefix(end + 1);
    }
    return true;
  }

  bool end_line() {
    const auto line = trimmed_line();
    const bool goes_on = line.empty() || on_line_(line);
    line_.clear();
    ++number_;
    return goes_on;
  }

  /// Returns whether the last line is incomplete. It may lack its line end, which editors drop.
  [[nodiscard]] bool is_cut_off() const {
    const auto line = trimmed_line();
    return !line.empty() && wire::is_worth_parsing(line) && !nlohmann::json::accept(line);
  }
  [[nodiscard]] bool is_too_long() const { return is_too_long_; }
  [[nodiscard]] std::size_t number() const { return number_; }

 private:
  [[nodiscard]] std::string_view trimmed_line() const {
    return input::without_blanks_around(line_);
  }

  const std::function<bool(std::string_view)>& on_line_;
  std::string line_;
  std::size_t number_ = 1;
  bool is_too_long_ = false;
  bool is_after_cr_ = false;
};

}  // namespace

Result<LineReader> LineReader::open(const std::string& path) {
  Descriptor file{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  if (!file) return input::unreadable(errno);
  if (::lseek(file.get(), 0, SEEK_SET) < 0) {
    auto copy = copy_of_pipe(file);
    if (!copy) return copy.error();
    file = std::move(copy).value();
  }
  LineReader reader;
  reader.file_ = std::make_shared<const Descriptor>(std::move(file));
  return reader;
}

LineReader LineReader::of(std::string_view bytes) {
  LineReader reader;
  reader.bytes_ = bytes;
  return reader;
}

Status LineReader::each_piece(const OnPiece& on_piece) const {
  if (file_) {
    if (::lseek(file_->get(), 0, SEEK_SET) < 0) return input::unreadable(errno);
    return input::read_pieces(file_->get(), on_piece);
  }
  constexpr std::size_t kPieceBytes = 16U << 10U;
  for (std::size_t at = 0; at < bytes_.size(); at += kPieceBytes) {
    if (!on_piece(bytes_.substr(at, kPieceBytes))) break;
  }
  return kDone;
}

Result<Ending> LineReader::each_while(const OnPiece& on_line) const {
  LineSplitter lines{on_line};
  std::optional<GzipReader> gzip;
  const OnPiece on_text = [&](std::string_view text) { return lines.add(text); };
  bool is_first = true;
  bool goes_on = true;
  const auto read = each_piece([&](std::string_view piece) {
    if (std::exchange(is_first, false) && piece.starts_with(kGzipStart)) gzip.emplace();
    goes_on = gzip ? gzip->add(piece, on_text) : on_text(piece);
    return goes_on;
  });
  if (!read) return read.error();
  if (lines.is_too_long()) {
    return Error{ErrorCode::too_large,
                 "line " + std::to_string(lines.number()) +
                     " is longer than the limit on a recording's line, 64 MiB"};
  }
  if (!goes_on) return Ending{false};
  const Ending ending{!lines.is_cut_off() && (!gzip || gzip->is_whole())};
  lines.end_line();
  return ending;
}

Result<Ending> LineReader::each(const std::function<void(std::string_view)>& on_line) const {
  Status readable = kDone;
  bool is_first = true;
  bool has_frame = false;
  std::size_t bytes = 0;
  auto ending = each_while([&](std::string_view line) {
    has_frame = has_frame || wire::has_frame_keys(line);
    bytes += line.size();
    if (!has_frame && bytes > wire::kForeignBytesMax) {
      readable =
          Error{ErrorCode::malformed,
                "is not a Faultline recording in UTF-8, because it does not begin with frames"};
    } else if (std::exchange(is_first, false) && valid_utf8_bytes(line) < line.size()) {
      // A later line that is no text is damage, which the readers pass over.
      readable = input::not_utf8(1);
    } else if (may_be_newer(line)) {
      const auto frame = wire::read_frame(line);
      if (!frame && frame.error().code == ErrorCode::invalid) readable = frame.error();
    }
    if (readable) on_line(line);
    return readable.has_value();
  });
  if (!readable) return readable.error();
  return ending;
}

bool LineReader::may_contain(std::string_view word) const {
  std::string text;  // The word may begin in the piece before.
  bool is_found = false;
  const auto read = each_piece([&](std::string_view piece) {
    text.erase(0, text.size() - std::min(text.size(), word.size())).append(piece);
    is_found = text.starts_with(kGzipStart) || find_word(text, word) != text.npos;
    return !is_found;
  });
  return is_found || !read;
}

std::optional<std::string> LineReader::document() const {
  constexpr std::size_t kDocumentMax = 16U << 20U;  // No report is larger.
  std::string text;
  bool is_one = true;
  bool has_ended = false;
  const auto ending = each_while([&](std::string_view line) {
    // A multi-line document does not end in its first line, and no later line looks like a frame.
    const bool is_frame = line.starts_with("{\"") && line.contains("\"type\"");
    is_one = !has_ended && (text.empty() || !is_frame) && text.size() + line.size() <= kDocumentMax;
    has_ended = is_one && text.empty() && line.ends_with('}') && nlohmann::json::accept(line);
    if (is_one) text.append(line).push_back('\n');
    return is_one;
  });
  if (!ending || !is_one) return std::nullopt;
  return text;
}

}  // namespace faultline::recording
