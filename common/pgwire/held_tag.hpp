#pragma once

#include <string>
#include <string_view>

namespace faultline::pg {

/// Keeps the last CommandComplete of an implicit transaction from the client until the commit is
/// known, because an error may have to take its place. Messages that follow the tag wait behind it,
/// so that the client gets them in order.
class HeldTag {
 public:
  [[nodiscard]] bool is_held() const { return !tag_.empty(); }
  /// Returns how many bytes wait behind the tag.
  [[nodiscard]] std::size_t bytes_behind() const { return behind_.size(); }

  void hold(std::string_view tag) { tag_ += tag; }
  void hold_behind(std::string_view message) { behind_ += message; }
  /// Forgets the tag. The messages behind it stay until `release_to`.
  void drop() { tag_.clear(); }
  void release_to(std::string& to_client) {
    if (tag_.empty() && behind_.empty()) return;
    to_client.append(tag_).append(behind_);
    *this = {};
  }

 private:
  std::string tag_;
  std::string behind_;
};

}  // namespace faultline::pg
