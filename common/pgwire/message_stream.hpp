#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace faultline::pg {

/// Keeps the unread bytes of one direction of a connection. It copies only what a call leaves over.
class MessageStream {
 public:
  /// Adds bytes, which the caller keeps alive until `keep_unread`.
  void add(std::string_view bytes) {
    lent_ = kept_.empty() ? bytes : "";
    kept_ += bytes.substr(lent_.size());
  }
  void keep_unread() {
    if (read_ > 0 || !lent_.empty()) std::string{unread()}.swap(kept_);
    lent_ = {};
    read_ = 0;
  }
  void put_back(std::string_view message) { kept_.insert(0, message); }
  [[nodiscard]] std::string_view unread() const {
    return (kept_.empty() ? lent_ : kept_).substr(read_);
  }

  /// Returns those of the first `size` unread bytes that have not been forwarded yet.
  std::string_view forward(std::size_t size = SIZE_MAX) {
    const auto part = unread().substr(0, size).substr(std::min(forwarded_, size));
    forwarded_ += part.size();
    return part;
  }
  /// Removes `size` unread bytes. The `tail` of their message follows, and is not read.
  void consume(std::size_t size, std::size_t tail = 0, bool drops_tail = false) {
    read_ += size;
    forwarded_ -= std::min(forwarded_, size);
    tail_ = tail;
    drops_tail_ = drops_tail && tail > 0;
  }
  /// Removes what has arrived of a tail, or else all bytes. Returns those that are to be forwarded.
  std::string_view skip() {
    const auto size = tail_ > 0 ? std::min(tail_, unread().size()) : unread().size();
    const auto part = drops_tail_ ? "" : forward(size);
    consume(size, tail_ - std::min(tail_, size), drops_tail_);
    return part;
  }
  [[nodiscard]] bool has_tail() const { return tail_ > 0; }
  /// Returns whether a message has begun to pass, so that it can no longer be held or replaced.
  [[nodiscard]] bool is_inside_message() const { return forwarded_ > 0 || tail_ > 0; }
  [[nodiscard]] bool withholds_bytes() const { return forwarded_ < unread().size() || drops_tail_; }

 private:
  std::string kept_;
  std::string_view lent_;
  std::size_t read_ = 0;
  std::size_t forwarded_ = 0;
  std::size_t tail_ = 0;
  bool drops_tail_ = false;
};

}  // namespace faultline::pg
