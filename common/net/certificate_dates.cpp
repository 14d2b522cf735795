#include "common/net/certificate_dates.hpp"

#include <algorithm>
#include <ctime>
#include <memory>
#include <vector>

#include <openssl/err.h>
#include <openssl/pem.h>

#include "common/base/files.hpp"

namespace faultline::net {

namespace {

std::chrono::sys_seconds seconds_of_asn1(const ASN1_TIME* time) {
  std::tm parts{};
  ::ASN1_TIME_to_tm(time, &parts);
  return std::chrono::sys_seconds{std::chrono::seconds{::timegm(&parts)}};
}

/// Returns the dates of the certificates in a file, in the order in which they expire.
std::vector<CertificateDates> dates_in_file(const std::string& file) {
  const auto pem = read_file(file);
  if (!pem) return {};
  const std::unique_ptr<BIO, decltype(&::BIO_free)> text{
      ::BIO_new_mem_buf(pem->data(), static_cast<int>(pem->size())), &::BIO_free};
  std::vector<CertificateDates> all;
  while (const std::unique_ptr<X509, decltype(&::X509_free)> one{
      ::PEM_read_bio_X509(text.get(), nullptr, nullptr, nullptr), &::X509_free}) {
    const auto expires_at = seconds_of_asn1(::X509_get0_notAfter(one.get()));
    all.push_back({expires_at, expires_at - seconds_of_asn1(::X509_get0_notBefore(one.get()))});
  }
  ::ERR_clear_error();
  std::ranges::sort(all, {}, &CertificateDates::expires_at);
  return all;
}

}  // namespace

std::optional<CertificateDates> dates_of_chain(const std::string& file) {
  const auto all = dates_in_file(file);
  return all.empty() ? std::nullopt : std::optional{all.front()};
}

std::optional<CertificateDates> dates_of_authorities(const std::string& file) {
  const auto all = dates_in_file(file);
  return all.empty() ? std::nullopt : std::optional{all.back()};
}

}  // namespace faultline::net
