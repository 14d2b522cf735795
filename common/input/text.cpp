#include "common/input/text.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

#include "common/base/descriptor.hpp"
#include "common/base/utf8.hpp"

namespace faultline::input {

namespace {

constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";

bool is_any_blank(char32_t code) {
  const bool has_no_width = code == 0x200B || code == 0x2060 || code == 0xFEFF;
  return code == ' ' || (code >= '\t' && code <= '\r') || has_no_width ||
         is_typographic_space(code);
}

}  // namespace

std::string with_plain_lines(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
    const auto line = text.substr(0, text.find_first_of("\r\n"));
    out += line;
    text.remove_prefix(line.size());
    if (text.empty()) break;
    // CR CR LF is what a CRLF becomes when it is written as text on Windows.
    text.remove_prefix(text.starts_with("\r\r\n") ? 3 : text.starts_with("\r\n") ? 2 : 1);
    out += '\n';
  }
  return out;
}

Error not_utf8(std::size_t line) {
  return {ErrorCode::invalid,
          "is not UTF-8 text in line " + std::to_string(line) + "; save it as UTF-8"};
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
  auto text = with_plain_lines(bytes);
  const auto good =
      std::string_view{text}.substr(0, std::min(valid_utf8_bytes(text), text.find('\0')));
  if (good.size() == text.size()) return text;
  return not_utf8(1 + static_cast<std::size_t>(std::ranges::count(good, '\n')));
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

std::string path_from(const std::filesystem::path& folder, const std::string& written) {
  const char* const home = std::getenv("HOME");
  if (written.starts_with("~/") && home != nullptr) return home + written.substr(1);
  return (folder / written).string();
}

}  // namespace faultline::input
