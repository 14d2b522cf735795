#include "common/input/pem.hpp"

#include <filesystem>
#include <string_view>
#include <system_error>

#include "common/base/read_file.hpp"
#include "common/base/text.hpp"
#include "common/input/text.hpp"

namespace faultline::input {

std::string pem_problem(const std::string& path, const std::string& reported) {
  constexpr std::string_view kBegin = "-----BEGIN ";
  std::error_code no_regular_file;
  if (std::filesystem::file_size(path, no_regular_file) > kFileBytesMax) return reported;
  const auto bytes = read_file(path);
  if (!bytes || !contains(decoded(*bytes), kBegin)) return reported;
  if (!contains(*bytes, kBegin)) return "it is saved as UTF-16 or UTF-32, not as UTF-8";
  if (!contains(*bytes, "\n") && contains(*bytes, "\r")) return "its lines end in CR, not in LF";
  if (contains(*bytes, "\xC2\xA0")) return "it has no-break spaces";
  return reported;
}

}  // namespace faultline::input
