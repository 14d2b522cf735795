#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::pg {

/// The words of a run's statements, in lower case and without quotes. No value is among them.
using Names = std::set<std::string>;

/// Recognises the names that an application makes up in each run, such as a test's schema.
class GeneratedNames {
 public:
  GeneratedNames() = default;
  /// Reads patterns as a shell has them, and exceptions, as in "test_*,!test_results".
  explicit GeneratedNames(std::string_view list);

  /// Returns the pattern that stands for a name, or nothing if the name is not generated.
  [[nodiscard]] std::string_view pattern_of(const std::string& name) const;
  /// Returns a label such as "INSERT test_*.seats", with patterns in place of generated names.
  [[nodiscard]] std::string masked(std::string_view label) const;

 private:
  std::vector<std::string> patterns_;
  Names exceptions_;
};

}  // namespace faultline::pg
