#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace faultline {

/// The answer to any question: whether a node can stop, a condition holds, or a run has passed.
/// Compare it with `yes`, because nothing else is good news.
enum class YesNo : std::uint8_t {
  cannot_tell,
  no,
  yes,
  assumed,          ///< It was not seen, and the answer that relies on it says so.
  open,             ///< It is too early to tell, because the run is not over.
  nothing_checked,  ///< The run has no expectations.
};

/// How a document spells the answers that it can give. A struct names them as its `kYesNo`.
struct YesNoWords {
  std::string_view cannot_tell = "cannot_tell";
  std::string_view no;
  std::string_view yes;
  std::string_view assumed = {};
  std::string_view open = {};
  std::string_view nothing_checked = {};

  /// In the order of YesNo.
  [[nodiscard]] constexpr auto all() const {
    return std::array{cannot_tell, no, yes, assumed, open, nothing_checked};
  }
  [[nodiscard]] constexpr std::string_view of(YesNo answer) const {
    const auto word = all().at(static_cast<std::size_t>(answer));
    return word.empty() ? cannot_tell : word;
  }
  [[nodiscard]] constexpr std::optional<YesNo> parse(std::string_view word) const {
    const auto words = all();
    const auto* const found = std::find(words.begin(), words.end(), word);
    if (word.empty() || found == words.end()) return std::nullopt;
    return static_cast<YesNo>(found - words.begin());
  }
};

inline constexpr YesNoWords kImpactWords{.no = "no", .yes = "yes"};
inline constexpr YesNoWords kAdviceWords{.cannot_tell = "unknown", .no = "no", .yes = "yes"};
inline constexpr YesNoWords kConditionWords{
    .cannot_tell = "unknown", .no = "fails", .yes = "holds", .assumed = "assumed"};
inline constexpr YesNoWords kExpectationWords{.no = "not_met", .yes = "met", .open = "open"};
inline constexpr YesNoWords kCheckWords{.no = "failed", .yes = "passed", .open = "open"};
inline constexpr YesNoWords kResultWords{
    .no = "failed", .yes = "passed", .open = "open", .nothing_checked = "nothing_checked"};

}  // namespace faultline
