#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "chaosd/http/request.hpp"

namespace faultline::chaos {

/// More bytes are needed, or the request, or the reply to one that is refused.
using ReadResult = std::variant<std::monostate, HttpRequestIn, Reply>;

/// Reads the one request of a connection. Refuses everything that another reader, such as a
/// proxy, could read in another way: a disagreement on where a request ends lets a caller hide
/// a second one in its body.
class RequestReader {
 public:
  RequestReader();

  /// Not to be called again once it has returned a request or a reply.
  [[nodiscard]] ReadResult read(std::string_view bytes);

  [[nodiscard]] bool has_begun() const { return request_ || !received_.empty(); }

  static constexpr std::size_t kHeadMax = 16 << 10;  ///< Request line and headers.
  static constexpr std::size_t kBodyMax = 64 << 10;

 private:
  class Parser;

  /// Fills request_, or refuses.
  std::optional<Reply> read_head(const std::string& head);
  [[nodiscard]] ReadResult read_body();

  std::shared_ptr<Parser> parser_;
  std::string received_;                  ///< What the parser has not taken yet.
  std::optional<HttpRequestIn> request_;  ///< Without its body.
  std::ptrdiff_t fields_count_ = 0;       ///< Of the head. Beast adds trailers to them.
};

}  // namespace faultline::chaos
