#pragma once

#include "common/net/address_book.hpp"
#include "exporter/sql/connection_url.hpp"

namespace faultline::cli::proxy {

/// Tells whether another address or URL leads to the database behind the proxy. It only looks up
/// names, and never connects: another URL in the user's variables may be that of production.
class SameDatabase {
 public:
  /// The first address of `ours` is the one that has responded. With `has_equal_hosts`, its other
  /// addresses serve the same database too, as the nodes of CockroachDB do.
  SameDatabase(sql::ConnectionUrl ours, bool has_equal_hosts);

  /// Returns whether "host:port" is our server, under any of its names.
  [[nodiscard]] bool is_at(const std::string& address);
  /// Returns whether a URL, which names its user and database, leads to our database.
  [[nodiscard]] bool is_named_by(const sql::ConnectionUrl& other);

 private:
  /// Returns the name of a host and its numeric addresses.
  [[nodiscard]] std::vector<std::string> names_of(const std::string& host);

  const sql::ConnectionUrl ours_;
  std::vector<std::string> addresses_;  ///< Those that the proxy dials.
  net::AddressBook book_;
};

}  // namespace faultline::cli::proxy
