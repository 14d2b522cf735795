#pragma once

#include <string_view>

#include "common/api/exporter.hpp"
#include "exporter/http/pages.hpp"

namespace faultline::stream {

// The routes of common/api/exporter.hpp. All of them also take wait_ms= and chaosd=ignore.

/// Returns the handler of the question at `path`, or null if there is none.
[[nodiscard]] ClusterPage question_page(std::string_view path);

/// Serves POST ?nodes=1,2&duration_ms=[&holder=&id=&hold_ms=&replaces=]. This function and the next
/// two may wait for the disk.
[[nodiscard]] Reply reserve_page(const Subject& subject, Query& query);
[[nodiscard]] Reply renew_page(const Subject& subject, const std::string& id, Query& query);
[[nodiscard]] Reply release_page(const Subject& subject, const std::string& id);
[[nodiscard]] Reply reservations_page(const Subject& subject);

/// Parses ?nodes=1,2[&fault=stop][&from=3,4]. `from` without `fault` means a partition.
[[nodiscard]] Result<api::ImpactRequest> read_impact_question(
    Query& query, const ClusterSnapshot* snapshot = nullptr);

}  // namespace faultline::stream
