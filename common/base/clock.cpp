#include "common/base/clock.hpp"

#include <ctime>

namespace faultline {

std::optional<WallTime> read_time(const std::string& text) {
  std::tm parts{};
  const char* rest = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  if (rest == nullptr || parts.tm_year < 70) return std::nullopt;
  milliseconds fraction{0};
  if (*rest == '.') {
    int unit = 100;
    for (++rest; *rest >= '0' && *rest <= '9'; ++rest, unit /= 10) {
      fraction += milliseconds{unit * (*rest - '0')};
    }
  }
  (void)::strptime(rest, "%z", &parts);
  const std::chrono::seconds offset{parts.tm_gmtoff};
  return WallTime{std::chrono::seconds{::timegm(&parts)} - offset + fraction};
}

}  // namespace faultline
