#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/cluster/problems.hpp"
#include "common/net/address_book.hpp"
#include "exporter/sql/pqxx_connection.hpp"

namespace faultline::sql {

/// Says why new connections refuse a node's certificate.
struct CertificateFlaw {
  ProblemCode code;
  std::string subject;    ///< Such as "the node certificate".
  std::string predicate;  ///< Such as "expired at 2027-01-03 05:40:00 UTC".
  bool operator==(const CertificateFlaw&) const = default;
};

/// Returns "expired at" and the time, if the first certificate in the file has expired; else "".
[[nodiscard]] std::string expiry_of_file(const std::string& file);

/// Checks the certificates of SQL ports, each with a TLS handshake that ends before the login.
///
/// Connections that are open outlive a certificate, so nothing else shows that it has expired. A
/// port is checked every minute, when its certificate expires, and when it is back. One thread.
class CertificateChecks {
 public:
  struct Port {
    std::string address;
    bool answers = false;
    bool may_be_balancer = false;  ///< Each connection may then get another node's certificate.
  };

  /// `book` and `clock` outlive this. It checks nothing if `login` does not use TLS.
  CertificateChecks(Login login, net::AddressBook& book, const Clock& clock)
      : login_(std::move(login)), book_(book), clock_(clock) {}

  /// Begins the checks that are due, and forgets other ports. A handshake that has not ended by
  /// `deadline` continues in later calls, which do not wait for it.
  void check(const std::vector<Port>& ports, Deadline deadline);
  /// Returns what the last check has found, also if the port no longer answers.
  [[nodiscard]] std::optional<CertificateFlaw> flaw_at(const std::string& address) const;

 private:
  struct Check {
    Port port;
    std::optional<CertificateFlaw> flaw;
    SteadyTime flaw_seen_at;
    SteadyTime due = SteadyTime::min();
    std::unique_ptr<PqxxConnection> handshake;
    short events = 0;  ///< What the handshake waits for.
  };

  void begin(Check& check);
  void advance(Check& check);

  const Login login_;
  net::AddressBook& book_;
  const Clock& clock_;
  std::map<std::string, Check> checks_;  ///< By address.
};

}  // namespace faultline::sql
