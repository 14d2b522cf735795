#include "chaosd/systemd/unit_address.hpp"

#include <algorithm>
#include <cctype>
#include <format>

#include "common/cluster/identity.hpp"

namespace faultline::chaos::systemd {

namespace {

constexpr std::string_view kSuffix = ".service";

bool is_plain(std::string_view word, std::string_view signs) {
  const auto is_allowed = [&](unsigned char one) {
    return std::isalnum(one) != 0 || signs.contains(static_cast<char>(one));
  };
  return !word.empty() && word.size() <= 200 && !word.starts_with('-') && !word.starts_with('.') &&
         std::ranges::all_of(word, is_allowed);
}

std::string usual_name(const UnitAddress& address) {
  std::string_view name = address.destination;
  name = name.empty() ? std::string_view{address.unit}.substr(0, address.unit.rfind('.'))
                      : host_in(name.substr(name.find_last_of("@/") + 1));
  std::string plain{name};
  std::ranges::replace_if(
      plain, [](char one) { return one == '@' || one == ':'; }, '-');
  return plain;
}

}  // namespace

Result<UnitAddress> UnitAddress::read(std::string_view text) {
  const auto refuse = [](std::string_view part, std::string_view what) {
    return Error{ErrorCode::invalid, std::format("\"{}\" is not {}", part.substr(0, 80), what)};
  };
  const auto equals = text.find('=');
  const bool has_name = equals != std::string_view::npos;
  const auto place = text.substr(equals + 1);
  const auto colon = place.rfind(':');
  const bool is_remote = colon != std::string_view::npos;
  UnitAddress address{.name = std::string{text.substr(0, has_name ? equals : 0)},
                      .destination = std::string{place.substr(0, is_remote ? colon : 0)},
                      .unit = std::string{place.substr(colon + 1)}};
  if (is_remote && !is_plain(address.destination, "@.-_:/[]"))
    return refuse(address.destination, "a destination for ssh, such as ops@db1");
  if (!is_plain(address.unit, "@.-_"))
    return refuse(address.unit, "the name of a service, such as cockroach");
  if (!address.unit.ends_with(kSuffix)) address.unit += kSuffix;
  if (!has_name) address.name = usual_name(address);
  if (!is_plain(address.name, ".-_")) return refuse(address.name, "a name for a target");
  return address;
}

std::string UnitAddress::text() const {
  return std::format("{}={}{}{}", name, destination, destination.empty() ? "" : ":", unit);
}

Result<std::vector<UnitAddress>> read_unit_addresses(const std::vector<std::string>& texts) {
  std::vector<UnitAddress> all;
  for (const auto& text : texts) {
    const auto address = UnitAddress::read(text);
    if (!address) return address.error();
    for (const auto& other : all) {
      if (other.destination == address->destination && other.unit == address->unit)
        return Error{ErrorCode::invalid, std::format("\"{}\" is given twice", text)};
      if (other.name != address->name) continue;
      return Error{ErrorCode::invalid,
                   std::format("two targets are called {}; put NAME= before each", other.name)};
    }
    all.push_back(*address);
  }
  return all;
}

}  // namespace faultline::chaos::systemd
