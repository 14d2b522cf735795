#include "common/input/text.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

#include "common/base/descriptor.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/base/utf8.hpp"

namespace faultline::input {

namespace {

constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";

bool is_any_blank(char32_t code) {
  const bool has_no_width = code == 0x200B || code == 0x2060 || code == 0xFEFF;
  return code == ' ' || (code >= '\t' && code <= '\r') || has_no_width ||
         is_typographic_space(code);
}

/// Detects UTF-16 and UTF-32 as YAML 1.2 does (section 5.2): by the byte order mark, or by the zero
/// bytes of a first character that is ASCII.
bool is_wide(std::string_view bytes) {
  return bytes.starts_with("\xFE\xFF") || bytes.starts_with("\xFF\xFE") ||
         bytes.substr(0, 2).find('\0') != std::string_view::npos;
}

/// Whether the bytes spell a key in ASCII, as "expect: ". In UTF-16 they would be a run of Chinese
/// characters, which a comment would hide.
bool has_narrow_key(std::string_view bytes) {
  constexpr std::size_t kLettersLeast = 4;
  std::size_t letters = 0;
  for (std::size_t at = 0; at + 1 < bytes.size(); ++at) {
    const bool ends_key = bytes[at] == ':' && contains(" \r\n", bytes.substr(at + 1, 1));
    if (ends_key && letters >= kLettersLeast) return true;
    letters = (bytes[at] >= 'a' && bytes[at] <= 'z') || bytes[at] == '_' ? letters + 1 : 0;
  }
  return false;
}

}  // namespace

std::string Decoder::add(std::string_view bytes) {
  bytes_ += bytes;
  if (unit_bytes_ == 0 && bytes_.size() < 4) return {};
  return take_lines(false);
}

std::string Decoder::finish() { return take_lines(true); }

void Decoder::choose_encoding() {
  const auto is_zero = [&](std::size_t at) { return at < bytes_.size() && bytes_[at] == '\0'; };
  is_big_endian_ = is_zero(0) || bytes_.starts_with("\xFE\xFF");
  const bool is_widest = is_big_endian_ ? is_zero(0) && is_zero(1) : is_zero(2) && is_zero(3);
  unit_bytes_ = !is_wide(bytes_) ? 1 : is_widest ? 4 : 2;
}

std::string Decoder::take_utf8(bool is_last) {
  if (unit_bytes_ == 0) choose_encoding();
  std::string out;
  if (unit_bytes_ == 1) {
    out.swap(bytes_);
    return out;
  }
  const auto unit_at = [&](std::size_t at) {
    char32_t code = 0;
    for (std::size_t i = 0; i < unit_bytes_ && at + unit_bytes_ <= bytes_.size(); ++i) {
      const char byte = bytes_[at + (is_big_endian_ ? i : unit_bytes_ - 1 - i)];
      code = (code << 8U) | static_cast<unsigned char>(byte);
    }
    return code;
  };
  std::size_t at = 0;
  // Keep the last unit for the next call: it may be the first half of a surrogate pair.
  for (; at + (is_last ? 1 : 2) * unit_bytes_ <= bytes_.size(); at += unit_bytes_) {
    char32_t code = unit_at(at);
    if (const char32_t whole = joined_surrogates(code, unit_at(at + unit_bytes_)); whole != 0) {
      code = whole;
      at += unit_bytes_;
    }
    const bool is_character = code < 0xD800 || (code > 0xDFFF && code < kStrayByte);
    append_utf8(out, is_character ? code : U'\uFFFD');
  }
  bytes_.erase(0, at);
  // Tools that know no UTF-16 end a file with one byte of LF.
  if (is_last && !bytes_.empty() && bytes_ != "\n") append_utf8(out, U'\uFFFD');
  return out;
}

std::string Decoder::take_lines(bool is_last) {
  text_ += take_utf8(is_last);
  std::string out;
  std::string_view rest = text_;
  while (rest.size() >= (is_last ? 1 : kByteOrderMark.size())) {
    if (at_line_start_ && rest.starts_with(kByteOrderMark)) {
      rest.remove_prefix(kByteOrderMark.size());
    } else if (rest.front() == '\r' || rest.front() == '\n') {
      // CR CR LF is what a CRLF becomes when it is written as text on Windows.
      rest.remove_prefix(rest.starts_with("\r\r\n") ? 3 : rest.starts_with("\r\n") ? 2 : 1);
      out += '\n';
      at_line_start_ = true;
    } else {
      std::size_t size = 1;
      for (const char* const bytes = rest.data(); size < rest.size(); ++size) {
        if (bytes[size] == '\n' || bytes[size] == '\r') break;
      }
      out += rest.substr(0, size);
      rest.remove_prefix(size);
      at_line_start_ = false;
    }
  }
  text_.erase(0, text_.size() - rest.size());
  return out;
}

std::string decoded(std::string_view bytes) {
  Decoder decoder;
  std::string text = decoder.add(bytes);
  text += decoder.finish();
  return text;
}

Error unreadable(int reason) {
  if (reason == EISDIR) return {ErrorCode::invalid, "is a folder; name a file in it"};
  return {ErrorCode::invalid, "cannot be read: " + std::generic_category().message(reason)};
}

Status read_pieces(int file, const std::function<bool(std::string_view)>& on_piece) {
  std::array<char, 16 * 1024> piece{};
  for (;;) {
    const ssize_t got = ::read(file, piece.data(), piece.size());
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return unreadable(errno);
    if (got == 0 || !on_piece({piece.data(), static_cast<std::size_t>(got)})) return kDone;
  }
}

Result<std::string> read_text_file(const std::string& path) {
  const Descriptor file{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  if (!file) return unreadable(errno);
  std::string bytes;
  const auto read = read_pieces(file.get(), [&](std::string_view piece) {
    return bytes.append(piece).size() <= kFileBytesMax;
  });
  if (!read) return read.error();
  if (bytes.size() > kFileBytesMax) {
    return Error{ErrorCode::too_large, "is larger than the limit on a file's size, 1 MiB"};
  }
  if (is_wide(bytes) && has_narrow_key(bytes)) {
    return Error{
        ErrorCode::invalid,
        "begins in UTF-16 and continues in UTF-8, as after >> in a shell; save it again as UTF-8"};
  }
  return decoded(bytes);
}

bool is_typographic_space(char32_t code) {
  return code == 0xA0 || (code >= 0x2000 && code <= 0x200A) || code == 0x202F || code == 0x205F ||
         code == 0x3000;
}

std::string_view without_blanks_after(std::string_view text) {
  while (!text.empty()) {
    std::size_t start = text.size() - 1;
    while (start > 0 && (static_cast<unsigned char>(text[start]) & 0xC0U) == 0x80U) --start;
    auto last = text.substr(start);
    if (!is_any_blank(take_code_point(last)) || !last.empty()) break;
    text = text.substr(0, start);
  }
  return text;
}

std::string_view without_blanks_around(std::string_view text) {
  for (auto rest = text; !rest.empty() && is_any_blank(take_code_point(rest));) text = rest;
  return without_blanks_after(text);
}

std::vector<std::string_view> words_in(std::string_view line) {
  std::vector<std::string_view> words;
  for (auto rest = line; !line.empty();) {
    const auto word = line.substr(0, line.size() - rest.size());
    const char32_t code = rest.empty() ? ' ' : take_code_point(rest);
    if (code > ' ' && !is_any_blank(code)) continue;
    if (!word.empty()) words.push_back(word);
    line = rest;
  }
  return words;
}

bool has_other_encoding(std::string_view text) { return valid_utf8(text) != text; }

std::string path_from(const std::filesystem::path& folder, const std::string& written) {
  const char* const home = std::getenv("HOME");
  if (written.starts_with("~/") && home != nullptr) return home + written.substr(1);
  return (folder / written).string();
}

}  // namespace faultline::input
