#pragma once

#include <optional>
#include <string>

#include "common/base/raw_json.hpp"
#include "common/cluster/names.hpp"

namespace faultline::wire {

/// Holds an enumerator as text, because the program that sent it may be newer and know more values.
/// An unknown or missing value equals no enumerator, so compare with the good case: `answer !=
/// yes`, not `answer == no`.
template <HasNames Enum>
struct OpenEnum {
  using Known = Enum;
  std::string spelling;  ///< Empty if the field was missing.

  OpenEnum() = default;
  OpenEnum(Enum known) : spelling(to_string(known)) {}  // NOLINT(google-explicit-constructor)

  [[nodiscard]] std::optional<Enum> known() const { return parse_enum<Enum>(spelling); }
  bool operator==(const OpenEnum&) const = default;
};

using faultline::RawJson;

/// Holds raw JSON whose fields can also be read as a `T`. Only the raw text is written back.
template <class T>
struct AsWritten : T, RawJson {};

/// Says whether a reader escapes strings. Use `printable` for anything that may reach a terminal.
enum class Texts : bool { verbatim, printable };

}  // namespace faultline::wire
