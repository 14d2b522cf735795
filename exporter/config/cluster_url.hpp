#pragma once

#include "common/base/result.hpp"
#include "common/config/options.hpp"
#include "exporter/config/cluster_config.hpp"

namespace faultline::exporter {

/// Applies the connection URL of --url, COCKROACH_URL or --cockroach.sql to `config`, whose `sql`
/// then holds only addresses. Does nothing without a URL. Fails with `invalid`.
///
/// Where two settings conflict, a flag wins over an environment variable; otherwise the more
/// specific setting, such as --cockroach.user, wins over the URL. A URL that loses to another
/// address is ignored as a whole, so that its password goes to no other host.
[[nodiscard]] Status apply_url(ClusterConfig& config, const config::Options& options);

}  // namespace faultline::exporter
