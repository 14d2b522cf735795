#include "chaosd/runtime/ownership_marks.hpp"

#include <optional>

#include "chaosd/runtime/text.hpp"

namespace faultline::chaos {

Status can_be_marked(const FaultId& fault) {
  constexpr std::size_t kIdMost = 48;
  const bool fits =
      !fault.value.empty() && fault.value.size() <= kIdMost &&
      fault.value.find_first_not_of("0123456789abcdefghijklmnopqrstuvwxyz-") == std::string::npos;
  if (fits) return kDone;
  return Error{ErrorCode::invalid, "\"" + fault.value + "\" is not the id of a fault"};
}

MarkFields to_fields(const Mark& mark) {
  return {{"fault", mark.fault.value},
          {"kind", std::string{to_string(mark.kind)}},
          {"target-id", mark.target_id},
          {"target", mark.target},
          {"touched", mark.touched},
          {"grace-s", std::to_string(mark.grace.count())},
          {"saved", mark.saved},
          {"since-ms", std::to_string(to_ms(mark.since))},
          {"until-ms", std::to_string(to_ms(mark.until))}};
}

Result<Mark> read_mark(const MarkFields& given) {
  const auto wrong = [](const std::string& name, const char* what) {
    return Error{ErrorCode::malformed, "its " + name + " " + what, name};
  };
  for (const auto& [name, usual] : to_fields({})) {
    if (!given.contains(name)) return wrong(name, "is missing");
    if (whole_number(usual) && !whole_number(given.at(name))) return wrong(name, "is not a number");
  }
  if (!can_be_marked({given.at("fault")})) return wrong("fault", "is not the id of a fault");
  const auto kind = parse_enum<FaultKind>(given.at("kind"));
  if (!kind) return wrong("kind", "is not a known kind of fault");
  const auto number = [&](const char* name) { return *whole_number(given.at(name)); };
  return Mark{{given.at("fault")},        *kind,
              given.at("target-id"),      given.at("target"),
              given.at("touched"),        std::chrono::seconds{number("grace-s")},
              given.at("saved"),          from_ms(number("since-ms")),
              from_ms(number("until-ms"))};
}

}  // namespace faultline::chaos
