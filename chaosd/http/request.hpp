#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "chaosd/lifecycle/chaos_service.hpp"
#include "common/base/result.hpp"
#include "common/input/token_book.hpp"

namespace faultline::chaos {

/// Holds one request as the server has read it.
struct HttpRequestIn {
  std::string method;
  std::string path;                          ///< Without the query, not percent-decoded.
  std::map<std::string, std::string> query;  ///< Percent-decoded.
  std::optional<std::string> host;
  std::optional<std::string> origin;
  std::optional<std::string> content_type;
  std::optional<std::string> authorization;
  std::string body;
  std::string remote;
  std::optional<std::string> idempotency_key = {};
  std::optional<std::string> request_id = {};  ///< What the caller calls it.
  bool is_forwarded = false;                   ///< A header shows that a proxy has sent it.
  bool is_owners_socket = false;               ///< See net::is_from_owner.
  SenderCheck sender = never_gives_up;
};

struct Reply {
  int status = 200;
  std::string body;
  std::string content_type = "application/json";
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string outcome = {};  ///< For the audit: one sentence, never a secret.
  bool is_routine = false;   ///< The call comes all the time and changes nothing: no audit.
};

/// Sends the one reply to a request; may be called from another thread, later.
using Responder = std::function<void(Reply)>;

/// Checks callers. A page of another site can make a browser send requests to chaosd, and can let
/// its own name point to chaosd's address: hence the lists of Hosts and Origins. Any thread.
struct AccessRules {
  std::optional<TokenBook> tokens;   ///< Empty: only the owner can change anything.
  std::vector<std::string> hosts;    ///< "name" (any port) or "name:port", beside localhost.
  std::vector<std::string> origins;  ///< "scheme://host[:port]", beside the page's own.
  bool allows_owner = false;         ///< The owner needs no token.

  [[nodiscard]] Status check_source(const HttpRequestIn& request) const;
  /// `unauthorized` if a token is needed and missing or wrong.
  [[nodiscard]] Result<Role> identify(const HttpRequestIn& request) const;
  /// Returns the error for a caller whose role is too low.
  [[nodiscard]] Error refusal(Role has, Role needs) const;
};

}  // namespace faultline::chaos
