#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/renewed.hpp"
#include "common/base/result.hpp"

namespace faultline {

/// The access level of a caller. Each role includes those before it. `anyone` needs no token.
enum class Role { anyone, viewer, fault_operator, admin };

/// Returns the role as it is spelled in the token file, the audit log and error messages.
[[nodiscard]] std::string_view to_string(Role role);

/// Holds the tokens of --web.token-file, whose lines are "viewer|operator|admin TOKEN". Any thread.
class TokenBook {
 public:
  /// Describes a token without revealing it, and so is safe to log.
  struct Entry {
    Role role = Role::anyone;
    int line = 0;
  };

  /// Parses the text of a token file. Fails with `invalid` and a line number, never the line.
  [[nodiscard]] static Result<TokenBook> parse(std::string_view text);
  /// Reads a token file, and reads it again when it changes. At startup, a file with a mistake or
  /// without a token is an error. Later, exactly the tokens on its valid lines are accepted, and
  /// none if it is gone or cannot be read, so that no mistake keeps a removed token in use.
  [[nodiscard]] static Result<TokenBook> from_file(const std::string& path);

  /// Looks up a token in constant time, so that timing does not reveal parts of a token.
  [[nodiscard]] std::optional<Entry> find(std::string_view token) const;
  [[nodiscard]] std::optional<Role> role_of(std::string_view token) const;

 private:
  using Tokens = std::vector<std::pair<Entry, std::string>>;
  struct Lines {
    Tokens tokens;        ///< Those of the valid lines.
    std::string mistake;  ///< The first one; empty if there is none.
  };

  explicit TokenBook(Renewed<Tokens> tokens) : tokens_(std::move(tokens)) {}
  [[nodiscard]] static Lines read_lines(std::string_view text);

  Renewed<Tokens> tokens_;
};

/// Says what a request shows of its caller.
struct Credential {
  std::string_view token;
  bool is_owner = false;  ///< The daemon's own user or root calls on loopback, without a proxy.
};

/// Returns a caller's role at either daemon, or nothing if a token is missing or wrong. Without
/// `tokens`, the owner is an operator and everybody else a viewer. With them, the token decides,
/// but the owner needs none if `allows_owner` is set.
[[nodiscard]] std::optional<Role> role_of_caller(Credential caller,
                                                 const std::optional<TokenBook>& tokens,
                                                 bool allows_owner);

/// The refusal of a change for a caller who is not the owner, at a daemon without tokens.
inline constexpr const char* kOnlyTheOwner =
    "without --web.token-file, only the daemon's own user and root can change anything, on "
    "loopback and without a proxy";

/// The help of the flag --web.allow-owner, which both daemons have.
inline constexpr const char* kAllowOwnerHelp =
    "With --web.token-file, the daemon's own user and root need no token on loopback";

/// Compares a caller's text with a secret that is not empty, so that timing does not reveal it.
[[nodiscard]] bool equal_in_constant_time(std::string_view given, std::string_view secret);

/// Returns the token of an Authorization header, or "" if the scheme is not Bearer.
[[nodiscard]] std::string_view bearer_token(std::string_view authorization);

}  // namespace faultline
