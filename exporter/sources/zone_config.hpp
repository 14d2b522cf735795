#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::sources {

/// Says how many replicas must be on stores that match all its terms.
struct Constraint {
  /// "+region=eu" requires a tier of the locality, and "-ssd" prohibits an attribute.
  std::vector<std::string> terms;
  std::int64_t replicas = 0;  ///< 0: every replica.
  bool of_voters = false;     ///< It is one of the voter_constraints.
  auto operator<=>(const Constraint&) const = default;
};

/// Holds what a zone configuration says about the placement of replicas.
struct ZoneConfig {
  static constexpr std::size_t kConstraintsMax = 64;

  std::int64_t replicas = 0;  ///< 0: not known.
  std::int64_t voters = 0;
  std::vector<Constraint> constraints = {};
  auto operator<=>(const ZoneConfig&) const = default;
};

/// Parses a statement "ALTER ... CONFIGURE ZONE USING" as the server prints it. Returns nothing
/// unless every field that decides about placement is understood. Pure.
[[nodiscard]] std::optional<ZoneConfig> parse_zone_config(std::string_view statement);

/// Prints the fields in the form that `parse_zone_config` reads. Pure.
[[nodiscard]] std::string zone_config_text(const ZoneConfig& config);

/// Parses the attributes of a node or a store, such as ["ssd", "nvme"]. Pure.
[[nodiscard]] std::vector<std::string> parse_attributes(std::string_view json);

}  // namespace faultline::sources
