#pragma once

#include <string>
#include <type_traits>

#include <nlohmann/json.hpp>

#include "common/base/ensure.hpp"
#include "common/cluster/fields.hpp"
#include "common/wire/json_at.hpp"
#include "common/wire/json_fields.hpp"

namespace faultline::wire {

// These functions are for code that edits JSON in place, to keep the fields of other releases. It
// names a field by its member, as in `key_of<&ClusterSnapshot::at>()`, which the compiler checks.

template <class Struct, class Field>
[[nodiscard]] std::string find_key(Field Struct::*member) {
  const Struct item{};
  std::string key;
  if constexpr (HasFields<Struct>) {
    visit_fields(item, [&](const char* name, auto get, Change = Change::sent_at_once) {
      if constexpr (std::is_same_v<decltype(get), Field Struct::*>) {
        if (get == member) key = name;
      }
    });
  } else {
    each_field(item, [&](const std::string& name, const auto& field) {
      if (static_cast<const void*>(&field) == &(item.*member)) key = name;
    });
  }
  FAULTLINE_ENSURE(!key.empty(), "the member is one of the fields that are written");
  return key;
}

/// Returns the JSON key of a struct's member.
template <auto Member>
[[nodiscard]] const std::string& key_of() {
  static const std::string kKey = find_key(Member);
  return kKey;
}

/// Returns the member's value in `object`, or a JSON null if the object lacks it.
template <auto Member>
[[nodiscard]] const nlohmann::json& part_of(const nlohmann::json& object) {
  return at(object, key_of<Member>());
}

}  // namespace faultline::wire
