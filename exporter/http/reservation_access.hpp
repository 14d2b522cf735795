#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/log.hpp"
#include "common/input/token_book.hpp"
#include "exporter/http/pages.hpp"

namespace faultline::stream {

/// Identifies who asks for a change. It holds no secret.
struct Caller {
  std::string address;
  std::string forwarded_for;  ///< As the request says; anybody can send that header.
  std::string login;
  bool shows_token = false;
  std::optional<TokenBook::Entry> token = {};  ///< Empty unless the token is valid.
  std::optional<Role> role = {};               ///< Empty if a token is missing or wrong.
};

/// Returns the token of the Cookie or Authorization header; empty if neither has one. Pure.
[[nodiscard]] std::string presented_token(std::string_view authorization, std::string_view cookies);

/// Returns the 401 or 403 reply if the caller may change nothing. Pure.
[[nodiscard]] std::optional<Reply> refusal_of(const Caller& caller);

/// Logs a request to `target` and its uncompressed reply, unless it only extends a reservation.
void log_reservation_change(const Logger& log, const Caller& caller, std::string_view method,
                            std::string_view target, const Reply& reply);

}  // namespace faultline::stream
