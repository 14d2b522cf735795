#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/cluster/names.hpp"

namespace faultline::stream {

/// The part of a URL after "?", decoded, in order. Remembers the first thing that is wrong, so that
/// a page reads all that it needs and checks once.
class Query {
 public:
  explicit Query(std::string_view text);

  /// The only one of this name; empty when absent.
  [[nodiscard]] std::optional<std::string> one(const std::string& name);
  /// The same as a whole number within the limits; `fallback` when absent.
  [[nodiscard]] std::int64_t number(const std::string& name, std::int64_t fallback,
                                    std::int64_t least, std::int64_t most);
  /// The same as one of the names of `Enum`; empty when absent.
  template <class Enum>
  [[nodiscard]] std::optional<Enum> choice(const std::string& name) {
    const auto text = one(name);
    const auto chosen = text ? parse_enum<Enum>(lower(*text)) : std::nullopt;
    if (text && !chosen) fail(name, "is \"" + *text + "\"; use " + names_in_words<Enum>());
    return chosen;
  }
  /// Of every time that the name comes.
  [[nodiscard]] std::vector<std::string> all(std::string_view name) const;

  /// `what` follows the name: "is missing; use ...".
  void fail(const std::string& name, const std::string& what);
  [[nodiscard]] const std::optional<Error>& error() const { return error_; }

 private:
  std::vector<QueryItem> items_;
  std::optional<Error> error_;
};

}  // namespace faultline::stream
