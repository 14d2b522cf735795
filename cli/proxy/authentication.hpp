#pragma once

#include "cli/proxy/upstream.hpp"

namespace faultline::cli::proxy {

/// Holds what answers a server's questions during a login.
struct LoginAnswers {
  std::string user;
  std::string password;
  X509* certificate = nullptr;  ///< The server's, if SCRAM may bind the login to it.
  bool needs_binding = false;
  std::string require_auth = {};
  bool needs_tls = false;  ///< The connection lacks the TLS that a password would need.
};

/// Sends a startup message, and answers with a password in clear text, MD5 or SCRAM. Returns the
/// server's messages from AuthenticationOk to ReadyForQuery. An error has the server's SQLSTATE.
[[nodiscard]] Result<std::string> authenticate(const Peer& server, std::string_view startup,
                                               const LoginAnswers& answers,
                                               bool& has_used_password);

/// Asks a caller for a password, and returns it. It comes in clear text, which does not leave this
/// machine. If the user's variables forbid that, the caller must prove one of `known` with SCRAM.
[[nodiscard]] std::string ask_password(const Peer& caller, std::span<const std::string> known);

}  // namespace faultline::cli::proxy
