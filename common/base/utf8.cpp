#include "common/base/utf8.hpp"

#include <iterator>

#include <utf8.h>

namespace faultline {

std::size_t valid_utf8_bytes(std::string_view text) {
  return static_cast<std::size_t>(utf8::find_invalid(text.begin(), text.end()) - text.begin());
}

std::string valid_utf8(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  utf8::replace_invalid(text.begin(), text.end(), std::back_inserter(out));
  return out;
}

char32_t take_code_point(std::string_view& text) {
  constexpr std::size_t kCharacterBytesMax = 4;
  const bool is_valid = valid_utf8_bytes(text.substr(0, kCharacterBytesMax)) > 0;
  const auto* end = is_valid ? text.begin() : text.begin() + 1;
  const char32_t code = is_valid ? utf8::unchecked::next(end) : U'\uFFFD';
  text = {end, text.end()};
  return code;
}

std::size_t characters_in(std::string_view text) {
  const auto valid = valid_utf8(text);
  return static_cast<std::size_t>(utf8::unchecked::distance(valid.begin(), valid.end()));
}

}  // namespace faultline
