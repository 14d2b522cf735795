#pragma once

#include <string>

#include "common/base/renewed.hpp"
#include "exporter/sql/login.hpp"

namespace faultline::metrics {

/// Returns the metrics about the certificates with which the exporter connects to a cluster, as
/// text. They follow the files, because the exporter can read nothing once one has expired.
[[nodiscard]] Renewed<std::string> watch_certificates(const sql::Login& login);

}  // namespace faultline::metrics
