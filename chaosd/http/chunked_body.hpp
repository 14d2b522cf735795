#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/result.hpp"

namespace faultline::chaos {

/// Reads a request body with `Transfer-Encoding: chunked` as its bytes arrive. Every line must end
/// in CRLF; trailers, and bytes after the end, are refused. Pure.
class ChunkedBody {
 public:
  explicit ChunkedBody(std::size_t size_max) : size_max_(size_max) {}

  /// Reads the next bytes. Fails with `malformed` or `too_large`; do not call it again after that.
  [[nodiscard]] Status put(std::string_view bytes);

  [[nodiscard]] bool is_done() const { return part_ == Part::done; }
  [[nodiscard]] const std::string& text() const { return text_; }

  static constexpr std::size_t kLineMax = 256;  ///< Limits a chunk's size line, with extensions.

 private:
  enum class Part : std::uint8_t { size, data, data_end, last_line, done };

  [[nodiscard]] Status take_line(std::string_view line);

  std::size_t size_max_;
  Part part_ = Part::size;
  std::string line_;      ///< The part of a line that has arrived so far.
  std::size_t left_ = 0;  ///< The bytes of the current chunk that are still to come.
  std::string text_;
};

}  // namespace faultline::chaos
