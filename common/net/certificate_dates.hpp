#pragma once

#include <chrono>
#include <optional>
#include <string>

namespace faultline::net {

/// Says for how long a certificate is valid.
struct CertificateDates {
  std::chrono::sys_seconds expires_at;
  std::chrono::seconds lifetime;
};

// Both read a PEM file, and return nothing if it cannot be read or has no certificate.

/// Returns the dates of the certificate that expires first, because a chain needs all of them.
[[nodiscard]] std::optional<CertificateDates> dates_of_chain(const std::string& file);
/// Returns the dates of the CA that expires last, because a new CA is added beside the old one.
[[nodiscard]] std::optional<CertificateDates> dates_of_authorities(const std::string& file);

}  // namespace faultline::net
