#include "exporter/metrics/certificates.hpp"

#include <optional>

#include "common/metrics/families.hpp"
#include "common/net/certificate_dates.hpp"

namespace faultline::metrics {

namespace {

void add_certificate(Families& page, const std::string& name,
                     const std::optional<net::CertificateDates>& dates) {
  if (!dates) return;
  const Labels labels{{"certificate", name}};
  page.add("faultline_certificate_expiry_timestamp_seconds", labels,
           dates->expires_at.time_since_epoch().count());
  page.add("faultline_certificate_lifetime_seconds", labels, dates->lifetime.count());
}

}  // namespace

Renewed<std::string> watch_certificates(const sql::Login& login) {
  if (login.sslmode() == "disable") return Renewed<std::string>{};
  const auto render = [login](const WatchFile& watch) -> Result<std::string> {
    Families page;
    if (const auto file = sql::authority_file(login); !file.empty()) {
      watch(file);
      add_certificate(page, "ca", net::dates_of_authorities(file));
    }
    if (const auto client = sql::client_certificate(login)) {
      watch(client->certificate);
      add_certificate(page, "client", net::dates_of_chain(client->certificate));
    }
    return page.text();
  };
  return Renewed<std::string>::create(render).value();
}

}  // namespace faultline::metrics
