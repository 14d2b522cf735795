#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"

namespace faultline::chaos::systemd {

/// Says which unit on which machine is a target.
struct UnitAddress {
  std::string name;         ///< Of the target.
  std::string destination;  ///< What `ssh` takes, such as "ops@db1". Empty means this machine.
  std::string unit;         ///< With its suffix, as "cockroach.service".

  /// Reads "[NAME=][DESTINATION:]UNIT". The name is that of the host, or else of the unit, unless
  /// it is given. Fails with `invalid`, also for anything that `ssh` could take for an option.
  [[nodiscard]] static Result<UnitAddress> read(std::string_view text);
  /// Returns the text that read() takes.
  [[nodiscard]] std::string text() const;
  bool operator==(const UnitAddress&) const = default;
};

/// Reads each text. Fails with `invalid` if two have the same name or are the same unit.
[[nodiscard]] Result<std::vector<UnitAddress>> read_unit_addresses(
    const std::vector<std::string>& texts);

}  // namespace faultline::chaos::systemd
