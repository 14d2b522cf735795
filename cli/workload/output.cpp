#include "cli/workload/output.hpp"

#include <algorithm>

#include "common/base/printable.hpp"
#include "common/base/secret.hpp"
#include "common/base/text.hpp"
#include "common/base/url_secrets.hpp"

namespace faultline::cli::workload {

namespace {

constexpr std::size_t kOutputKeptBytes = 16U << 10U;
constexpr std::size_t kOutputShownBytes = 4'000;
constexpr std::size_t kOutputShownLines = 40;

/// Removes escape sequences such as colours, and turns a lone CR into a newline, a tab into spaces.
std::string as_plain_lines(std::string_view text) {
  std::string plain;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text.substr(at, 2) == "\x1b[") {
      at = std::min(text.find_first_not_of("0123456789;:?", at + 2), text.size());
    } else if (text[at] == '\t') {
      plain += "    ";
    } else if (text.substr(at, 2) != "\r\n") {
      plain += text[at] == '\r' ? '\n' : text[at];
    }
  }
  return plain;
}

}  // namespace

void keep_end(std::string& kept, std::string_view more) {
  kept += more.substr(more.size() - std::min(more.size(), kOutputKeptBytes));
  if (kept.size() > kOutputKeptBytes) kept.erase(0, kept.size() - kOutputKeptBytes);
}

std::string shown_output(std::string_view kept, const std::vector<std::string>& secrets) {
  // Far more is kept than shown, because a password that is cut in two would not be recognised.
  std::string plain = as_plain_lines(kept);
  for (const auto& secret : secrets) plain = Secret{secret}.redact(std::move(plain));
  plain.erase(plain.find_last_not_of("\n ") + 1);
  const auto lines = split(plain, '\n');
  std::string shown;
  for (auto at = lines.size() - std::min(lines.size(), kOutputShownLines); at < lines.size();
       ++at) {
    shown += (shown.empty() ? "" : "\n") + printable(without_secrets(lines[at]));
  }
  if (shown.size() <= kOutputShownBytes) return shown;
  auto begin = shown.size() - kOutputShownBytes;
  while ((static_cast<unsigned char>(shown[begin]) & 0xC0U) == 0x80U) ++begin;  // Mid-character.
  return "…" + shown.substr(begin);
}

}  // namespace faultline::cli::workload
