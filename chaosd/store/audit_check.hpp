#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace faultline::chaos {

/// Checks that no entry of the audit log is missing or unreadable: their numbers follow each other.
/// An entry of release 27fda5a also has the hash of the line before it, which is checked. Pure.
class AuditCheck {
 public:
  /// Checks the entries in the text of one file. Call it for each file, oldest first.
  void follow(std::string_view text, const std::string& path);
  /// Marks the log as broken. Only the first reason is kept.
  void fail(const std::string& reason);

  [[nodiscard]] bool is_whole() const { return broken_.empty() && unreadable_.empty(); }
  /// Returns the result in words, such as "15 entries, the chain is whole".
  [[nodiscard]] std::string sentence() const;

 private:
  void follow_line(std::string_view line, const std::string& place);

  std::int64_t entries_ = 0;
  std::int64_t without_hash_ = 0;
  std::int64_t last_seq_ = 0;
  std::string last_line_;
  /// Why the last line is not an entry. The hash in the next entry may show that chaosd wrote the
  /// line like that.
  std::string unreadable_;
  std::string broken_;
};

}  // namespace faultline::chaos
