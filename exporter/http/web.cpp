#include "exporter/http/web.hpp"

#include <optional>
#include <utility>

#include "common/metrics/registry.hpp"
#include "common/net/certificate_dates.hpp"
#include "exporter/http/web_config.hpp"

namespace faultline::stream {

namespace {

/// Returns why `next` must not replace `last` automatically, or an empty string if it may.
std::string weakening_of(const WebConfig& last, const WebConfig& next) {
  if (last.tls.has_value() != next.tls.has_value()) {
    return "tls_server_config was added or removed; restart the exporter";
  }
  if (!last.users.empty() && next.users.empty()) {
    return "basic_auth_users was removed; send SIGHUP to serve without logins";
  }
  if (last.tls && last.tls->client_must_have_cert && !next.tls->client_must_have_cert) {
    return "RequireAndVerifyClientCert was removed; send SIGHUP to serve without client "
           "certificates";
  }
  return "";
}

/// Shows in the metrics when the server's certificate expires: Prometheus cannot scrape it then.
void show_certificate(const std::string& file) {
  const auto dates = net::dates_of_chain(file);
  if (!dates) return;
  metrics::gauge("faultline_web_certificate_expiry_timestamp_seconds")
      .Set(static_cast<double>(dates->expires_at.time_since_epoch().count()));
  metrics::gauge("faultline_web_certificate_lifetime_seconds")
      .Set(static_cast<double>(dates->lifetime.count()));
}

Result<Web> web_of(const WebConfig& config, const WatchFile& watch) {
  Web web{nullptr, std::make_shared<Gate>(config.users), config.headers};
  if (!config.tls) return web;
  watch(config.tls->cert_file);
  watch(config.tls->key_file);
  if (!config.tls->client_ca_file.empty()) watch(config.tls->client_ca_file);
  auto tls = net::make_tls_context(*config.tls);
  if (!tls) return tls.error();
  web.tls = std::move(tls).value();
  show_certificate(config.tls->cert_file);
  return web;
}

}  // namespace

Result<Renewed<Web>> watch_web(const std::string& file) {
  if (file.empty()) return Renewed<Web>{web_of({}, {}).value()};
  const auto last = std::make_shared<std::optional<WebConfig>>();
  return Renewed<Web>::create([file, last](const WatchFile& watch) -> Result<Web> {
    watch(file);
    const auto config = read_web_config(file);
    if (!config) return config.error();
    if (const auto why = *last ? weakening_of(**last, *config) : ""; !why.empty()) {
      return Error{ErrorCode::invalid, "--web.config.file " + file + ": " + why};
    }
    auto web = web_of(*config, watch);
    if (web) *last = *config;
    return web;
  });
}

}  // namespace faultline::stream
