#include "common/base/printable.hpp"

#include "common/base/utf8.hpp"

namespace faultline {

namespace {

bool steers_a_terminal(char32_t code) {
  const bool is_control = code < 0x20 || (code >= 0x7F && code <= 0x9F);
  // Line and paragraph separators, then the overrides and isolates of the direction of writing.
  return is_control || (code >= 0x2028 && code <= 0x202E) || (code >= 0x2066 && code <= 0x2069);
}

}  // namespace

std::string printable(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  const auto valid = valid_utf8(text);
  for (std::string_view rest = valid; !rest.empty();) {
    const auto* const begin = rest.begin();
    const char32_t code = take_code_point(rest);
    if (!steers_a_terminal(code)) {
      out.append(begin, rest.begin());
    } else if (code == '\n' || code == '\r' || code == '\t') {
      out += code == '\n' ? "\\n" : code == '\r' ? "\\r" : "\\t";
    } else {
      out += "\\u";
      for (const unsigned shift : {12U, 8U, 4U, 0U}) {
        out += std::string_view{"0123456789abcdef"}[(code >> shift) & 0xFU];
      }
    }
  }
  return out;
}

}  // namespace faultline
