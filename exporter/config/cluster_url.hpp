#pragma once

#include "common/base/result.hpp"
#include "common/config/options.hpp"
#include "exporter/config/cluster_config.hpp"

namespace faultline::exporter {

/// Puts what the connection URL of --url, COCKROACH_URL or --cockroach.sql says into `config`,
/// whose `sql` then has only addresses. Does nothing without a URL. Fails with `invalid`.
///
/// Where two settings contradict each other, a flag wins over a variable; otherwise the one that
/// names a single thing, as --cockroach.user, wins over the URL. A URL that loses to another
/// address is ignored as a whole, so that its password goes to no other host.
[[nodiscard]] Status apply_url(ClusterConfig& config, const config::Options& options);

}  // namespace faultline::exporter
