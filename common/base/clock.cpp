#include "common/base/clock.hpp"

#include <ctime>

namespace faultline {

ObserverClock::ObserverClock(const Clock& machine)
    : machine_(machine), began_(machine.steady()), began_at_(machine.wall().time_since_epoch()) {}

ObserverTime ObserverClock::now() const {
  return began_at_ + std::chrono::floor<milliseconds>(machine_.steady() - began_);
}

MachineOffset ObserverClock::offset() const {
  constexpr milliseconds kStepLeast{50};
  // The thread may be interrupted between two reads of a clock, which is no step.
  const auto before = now();
  const auto wall = machine_.wall();
  const auto after = now();
  const auto own = MachineOffset{ahead_}.to_observer(wall);
  if (own < before - kStepLeast || own > after + kStepLeast) ahead_ = offset_of(wall, before).ahead;
  return {ahead_};
}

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
