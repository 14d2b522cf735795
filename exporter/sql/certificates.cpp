#include "exporter/sql/certificates.hpp"

#include <algorithm>
#include <array>
#include <ctime>
#include <utility>

#include <libpq-fe.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "exporter/sql/session_options.hpp"

#include <poll.h>

namespace faultline::sql {

namespace {

constexpr std::chrono::seconds kCertificateEvery{60};
/// The interval after a flaw or a failed handshake, and for a load balancer.
constexpr std::chrono::seconds kCertificateSoon{10};

std::chrono::seconds time_left_of(const X509* certificate) {
  int days = 0;
  int seconds = 0;
  ::ASN1_TIME_diff(&days, &seconds, nullptr, ::X509_get0_notAfter(certificate));
  return std::chrono::days{days} + std::chrono::seconds{seconds};
}

std::string expiry_of(const X509* certificate) {
  std::tm end{};
  if (::X509_cmp_current_time(::X509_get0_notAfter(certificate)) >= 0) return "";
  ::ASN1_TIME_to_tm(::X509_get0_notAfter(certificate), &end);
  std::array<char, 64> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "expired at %F %T UTC", &end)};
}

/// Unlike OpenSSL, libpq and CockroachDB accept a wildcard before a single label, as in "*.crdb".
bool is_for_host(X509* certificate, const std::string& host) {
  const auto has = [&](const std::string& name) {
    return ::X509_check_host(certificate, name.c_str(), 0, 0, nullptr) == 1;
  };
  return has(host) || has("*" + host.substr(std::min(host.find('.'), host.size()))) ||
         ::X509_check_ip_asc(certificate, host.c_str(), 0) == 1;
}

/// Verifies a server's certificates as `login` does, and their dates in any case. Shortens
/// `holds_for` to the time after which one of them has expired.
std::optional<CertificateFlaw> flaw_of(STACK_OF(X509) * chain, const Login& login,
                                       const std::string& host, std::chrono::seconds& holds_for) {
  X509* const own = sk_X509_value(chain, 0);
  const std::unique_ptr<X509_STORE, decltype(&::X509_STORE_free)> store{::X509_STORE_new(),
                                                                        &::X509_STORE_free};
  const std::unique_ptr<X509_STORE_CTX, decltype(&::X509_STORE_CTX_free)> context{
      ::X509_STORE_CTX_new(), &::X509_STORE_CTX_free};
  const auto ca = credentials_of(login).parameters["sslrootcert"];
  const bool has_ca = ::X509_STORE_load_file(store.get(), ca.c_str()) == 1;
  ::X509_STORE_CTX_init(context.get(), store.get(), own, chain);
  ::X509_STORE_CTX_set_default(context.get(), "ssl_server");
  const bool is_trusted = ::X509_verify_cert(context.get()) == 1 || !has_ca;
  ::ERR_clear_error();
  const auto* const used = ::X509_STORE_CTX_get0_chain(context.get());
  for (int i = 0; i < sk_X509_num(used); ++i) {
    const X509* const one = sk_X509_value(used, i);
    if (auto expiry = expiry_of(one); !expiry.empty()) {
      return CertificateFlaw{ProblemCode::certificate_expired,
                             i == 0 ? "the node certificate" : "the CA certificate", expiry};
    }
    holds_for = std::min(holds_for, time_left_of(one));
  }
  std::string why = ::X509_verify_cert_error_string(::X509_STORE_CTX_get_error(context.get()));
  if (is_trusted && (login.sslmode() != "verify-full" || is_for_host(own, host))) return {};
  why = is_trusted ? "is not for the host " + host : "is not trusted by " + ca + " (" + why + ")";
  return CertificateFlaw{ProblemCode::certificate_refused, "the node certificate", why};
}

}  // namespace

std::string expiry_of_file(const std::string& file) {
  const std::unique_ptr<BIO, decltype(&::BIO_free)> text{::BIO_new_file(file.c_str(), "r"),
                                                         &::BIO_free};
  const std::unique_ptr<X509, decltype(&::X509_free)> certificate{
      text ? ::PEM_read_bio_X509(text.get(), nullptr, nullptr, nullptr) : nullptr, &::X509_free};
  ::ERR_clear_error();
  return certificate ? expiry_of(certificate.get()) : "";
}

void CertificateChecks::check(const std::vector<Port>& ports, Deadline deadline) {
  if (login_.sslmode() == "disable") return;
  auto before = std::exchange(checks_, {});
  std::vector<const Check*> begun;
  for (const auto& port : ports) {
    checks_.insert(before.extract(port.address));
    auto& one = checks_[port.address];
    one.port = port;
    if (!port.answers) one.due = SteadyTime::min();
    if (!port.answers || clock_.steady() < one.due) continue;
    begin(one);
    begun.push_back(&one);
  }
  for (bool waits = true; waits;) {
    std::vector<pollfd> sockets;
    for (auto& [address, one] : checks_) {
      advance(one);
      if (one.handshake && std::ranges::count(begun, &one) > 0)
        sockets.push_back({::PQsocket(one.handshake->handle()), one.events, 0});
    }
    waits = !sockets.empty() && poll_ms(deadline) > 0 &&
            ::poll(sockets.data(), sockets.size(), poll_ms(deadline)) > 0;
  }
}

std::optional<CertificateFlaw> CertificateChecks::flaw_at(const std::string& address) const {
  const auto found = checks_.find(address);
  return found == checks_.end() ? std::nullopt : found->second.flaw;
}

void CertificateChecks::begin(Check& check) {
  check.due = clock_.steady() + kCertificateSoon;
  const auto to = net::parse_endpoint(check.port.address);
  const auto numeric = to ? book_.resolve(to->host, Deadline{}) : to.error();
  if (!numeric) return;
  auto parameters = session_parameters({}, *to, numeric->front());
  // With files that cannot exist, libpq accepts every certificate, and presents none.
  parameters.insert({{"user", login_.user},
                     {"sslmode", "require"},
                     {"sslrootcert", "/dev/null/none"},
                     {"sslcert", "/dev/null/none"}});
  check.handshake = std::make_unique<PqxxConnection>(parameters);
  check.events = POLLOUT;
}

void CertificateChecks::advance(Check& check) {
  while (check.handshake) {
    PGconn* const pg = check.handshake->handle();
    pollfd socket{::PQsocket(pg), check.events, 0};
    if (socket.fd >= 0 && ::poll(&socket, 1, 0) <= 0) return;
    const auto next = ::PQconnectPoll(pg);
    check.events = next == PGRES_POLLING_READING ? POLLIN : POLLOUT;
    const auto* const tls = static_cast<SSL*>(::PQsslStruct(pg, "OpenSSL"));
    auto* const chain = tls != nullptr && ::SSL_is_init_finished(tls) == 1
                            ? ::SSL_get_peer_cert_chain(tls)
                            : nullptr;
    if (chain != nullptr) {
      const auto now = clock_.steady();
      const bool is_shared = check.port.may_be_balancer;
      auto holds_for = is_shared ? kCertificateSoon : kCertificateEvery;
      auto flaw = flaw_of(chain, login_, ::PQhost(pg), holds_for);
      check.due = now + (flaw ? kCertificateSoon : holds_for);
      if (flaw) check.flaw_seen_at = now;
      if (flaw || !is_shared || now - check.flaw_seen_at > kCertificateEvery)
        check.flaw = std::move(flaw);
    }
    if (chain != nullptr || next == PGRES_POLLING_FAILED || next == PGRES_POLLING_OK)
      check.handshake.reset();
  }
}

}  // namespace faultline::sql
