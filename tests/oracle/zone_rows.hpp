#pragma once

#include "exporter/sql/sql_session.hpp"
#include "tests/oracle/world.hpp"

namespace faultline::oracle {

/// Returns the rows of ZonesSource::kStatement, without those that `History::hides_zones` hides. A
/// range with another configuration than the first of its table counts as a partition.
[[nodiscard]] sql::Rows zone_rows(const model::Node& node, const World& world);

}  // namespace faultline::oracle
