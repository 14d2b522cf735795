#pragma once

#include <deque>
#include <string>
#include <utility>

#include "common/pgwire/session_tracker.hpp"

namespace faultline::pg {

/// Keeps the later parts of a Query that is sent in parts, so that a fault can act between two of
/// its statements. While a part is left, the client gets no ReadyForQuery.
class SplitQuery {
 public:
  /// Cuts the `message` of a `request` after `count` statements. Returns the message of the first
  /// part, and leaves only that part's statements in the request.
  [[nodiscard]] std::string split(std::string_view message, Request& request, std::size_t count,
                                  bool is_in_block);
  /// Makes a Query the next part.
  void send_again(std::string message) { rest_.push_front(std::move(message)); }
  [[nodiscard]] bool has_rest() const { return !rest_.empty(); }
  /// Removes the next part, and returns its message.
  [[nodiscard]] std::string take_next();
  /// Forgets the rest, as a server does after an error.
  void drop_rest() { rest_.clear(); }

 private:
  std::deque<std::string> rest_;
};

}  // namespace faultline::pg
