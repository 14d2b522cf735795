#include "common/base/duration_text.hpp"

#include <algorithm>
#include <cmath>
#include <format>

namespace faultline {

namespace {

std::string in_units(std::int64_t count, const char* unit, std::int64_t rest = 0,
                     const char* smaller = "") {
  return std::to_string(count) + unit + (rest > 0 ? " " + std::to_string(rest) + smaller : "");
}

std::string as_flag_value(std::int64_t ms) {
  if (ms == 0) return "0s";
  if (ms % 3'600'000 == 0) return in_units(ms / 3'600'000, "h");
  if (ms % 60'000 == 0) return in_units(ms / 60'000, "m");
  return ms % 1'000 == 0 ? in_units(ms / 1'000, "s") : in_units(ms, "ms");
}

std::string as_countdown(std::int64_t whole) {
  if (whole < 3600) return std::format("{}:{:02}", whole / 60, whole % 60);
  return std::format("{}:{:02}:{:02}", whole / 3600, whole / 60 % 60, whole % 60);
}

}  // namespace

std::string duration_text(milliseconds time, DurationForm form) {
  const double exact = static_cast<double>(time.count()) / 1'000;
  const std::int64_t whole = time.count() / 1'000;
  const std::int64_t nearest = std::llround(exact);
  switch (form) {
    case DurationForm::flag: return as_flag_value(time.count());
    case DurationForm::clock: return as_countdown(std::max<std::int64_t>(0, whole));
    case DurationForm::seconds: return in_units(whole, " s");
    case DurationForm::age:
      return whole < 120 ? in_units(whole, " s") : in_units(whole / 60, " min");
    case DurationForm::measured:
      if (whole < 10 && time.count() % 1'000 >= 50) return std::format("{:.1f} s", exact);
      if (nearest < 120) return in_units(nearest, " s");
      break;
    case DurationForm::rounded:
      if (nearest < 60) return in_units(std::max<std::int64_t>(0, nearest), " s");
      if (nearest >= 3600) return in_units(nearest / 3600, " h", nearest % 3600 / 60, " min");
      break;
  }
  return in_units(nearest / 60, " min", nearest % 60, " s");
}

}  // namespace faultline
