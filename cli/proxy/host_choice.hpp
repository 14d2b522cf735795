#pragma once

#include <cstdint>

#include "exporter/sql/connection_url.hpp"

namespace faultline::cli::proxy {

/// Says which of a URL's hosts a client wants, in whichever driver's words the URL has that.
struct HostChoice {
  /// A primary may be read-only, so `primary` and `read_write` differ.
  enum class Server : std::uint8_t { any, read_write, read_only, primary, standby };

  Server server = Server::any;
  bool takes_any_at_last = false;  ///< If no host is such a server, another one will do.
  bool is_random = false;          ///< The hosts are tried in random order.
  std::string written = {};        ///< The parameter that has set `server`, for an error.

  [[nodiscard]] bool wants_reader() const {
    return server == Server::read_only || server == Server::standby;
  }
};

/// Reads the choice from a URL, or else from libpq's variables. Fails with `invalid` for a choice
/// that the proxy cannot carry out, because ignoring it would lead to another server.
[[nodiscard]] Result<HostChoice> host_choice_of(const sql::ConnectionUrl& url);

/// Refuses the text of a URL that lists its hosts as "?host=a&host=b". SQLAlchemy tries each of
/// them, and libpq takes only the last.
[[nodiscard]] Status check_repeated_hosts(std::string_view text);

}  // namespace faultline::cli::proxy
