#pragma once

#include <string>
#include <vector>

#include "simulator/sql/failure.hpp"

namespace faultline::sim::sql {

/// Reads the constraints of a zone configuration.
/// "[+region=eu, +zone=a]": the tiers that every replica needs. "{+region=eu: 2, +region=us: 1}":
/// those that so many need, returned as "region=eu:2". Other constraints of a real server are not
/// supported.
inline std::vector<std::string> required_tiers(const std::string& text) {
  const auto bad = [&text] {
    return failure("22023", "constraints \"" + text +
                                "\": the simulated server takes a list of required tiers, as "
                                "[+region=eu, +zone=a], or a count for each, as "
                                "{+region=eu: 2, +region=us: 1}");
  };
  std::vector<std::string> tiers;
  const bool is_counted = text.starts_with('{') && text.ends_with('}');
  if (!is_counted && !(text.starts_with('[') && text.ends_with(']'))) throw bad();
  std::string rest = text.substr(1, text.size() - 2);
  while (!rest.empty()) {
    const auto comma = rest.find(',');
    std::string tier = rest.substr(0, comma);
    rest = comma == std::string::npos ? "" : rest.substr(comma + 1);
    std::erase_if(tier, [](char one) { return one == ' ' || one == '"'; });
    const auto colon = tier.find(':');
    const bool has_count = colon + 2 == tier.size() && tier.back() >= '1' && tier.back() <= '9';
    if (is_counted != (colon != std::string::npos) || (is_counted && !has_count)) throw bad();
    if (!tier.starts_with('+') || tier.find('=') == std::string::npos) throw bad();
    tiers.push_back(tier.substr(1));
  }
  return tiers;
}

}  // namespace faultline::sim::sql
