#pragma once

#include <optional>
#include <string>

#include "common/cluster/names.hpp"

namespace faultline::wire {

/// An enumerator in a document of another program, which may be newer and know more of them. It
/// keeps its spelling. One that is unknown or missing equals no enumerator, so compare it with the
/// good case: `answer != yes`, not `answer == no`.
template <HasNames Enum>
struct OpenEnum {
  using Known = Enum;
  std::string spelling;  ///< Empty: the field was missing.

  OpenEnum() = default;
  OpenEnum(Enum known) : spelling(to_string(known)) {}  // NOLINT(google-explicit-constructor)

  [[nodiscard]] std::optional<Enum> known() const { return parse_enum<Enum>(spelling); }
  bool operator==(const OpenEnum&) const = default;
};

/// A part of a document that is passed on as it is, such as a user's request or a manifest.
struct RawJson {
  std::string json_text = "null";
};

/// The same, of which the fields of `T` can be read. Only its text is written.
template <class T>
struct AsWritten : T, RawJson {};

/// How a reader takes texts. What may reach a terminal is read as `printable`.
enum class Texts : bool { verbatim, printable };

}  // namespace faultline::wire
