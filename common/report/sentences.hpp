#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/clock.hpp"
#include "common/cluster/fault.hpp"
#include "common/cluster/fault_kinds.hpp"
#include "common/report/report.hpp"

namespace faultline::report {

// What reports say, in the words of CockroachDB.

/// Returns `text` with a capital first letter, unless its first word is a name or an address.
[[nodiscard]] std::string capital(std::string text);
/// Shortens a name that the user has chosen to eight words.
[[nodiscard]] std::string first_words(const std::string& name);
/// "18,204".
[[nodiscard]] std::string with_commas(std::int64_t number);
/// "1 range", "4 ranges".
[[nodiscard]] std::string count(std::int64_t number, std::string_view one, std::string_view many);
/// "7 %", "<1 %".
[[nodiscard]] std::string percent(double share);
/// "0.4 s", "31 s", "2 min 5 s".
[[nodiscard]] std::string duration(milliseconds time);
/// "3.4", "220", "1,864".
[[nodiscard]] std::string short_number(double number);
/// "0.25", "3": with the digits that it has, up to six.
[[nodiscard]] std::string decimal(double number);
/// "3.4 ms", "220 ms".
[[nodiscard]] std::string latency(double ms);
/// "17 December 2026, 06:41:07 UTC".
[[nodiscard]] std::string date_and_time(WallTime at);
/// "06:41:07", in UTC.
[[nodiscard]] std::string time_of_day(WallTime at);
/// "2026-12-17T06:41:07Z".
[[nodiscard]] std::string iso_time(WallTime at);

/// "n2", or the target's name if its node is not known.
[[nodiscard]] std::string node_name(const FaultView& fault);
[[nodiscard]] std::string node_name(const Fault& fault);
/// "Kill n2", for a bar or a table.
[[nodiscard]] std::string label(const Fault& fault);
/// Returns "InstanceDown (critical)".
[[nodiscard]] std::string label(const AlertHistory& alert);
/// "kill of n2".
[[nodiscard]] std::string describe(const FaultView& fault);
/// Returns "hit 3 commits and 2 connections".
[[nodiscard]] std::string describe(const ClientHits& hits);

/// Statements, as the source counts them: "writes" of the probe.
[[nodiscard]] std::string_view statements(ClientSource source);

/// Says what is known of a time in which the exporter could not see whether there was quorum.
[[nodiscard]] std::string possible_outage_words(const DurationSpan& outage);

/// Why one of its faults says nothing about the cluster; empty if all had their effect.
[[nodiscard]] std::string doubt_in(const Report& report);

/// Returns "the test was disturbed: n1 was down", or an empty string.
[[nodiscard]] std::string disturbance_in(const Report& report);

/// Returns "n3 shut down after 20 s" if a node's process ended under a fault that does not stop it.
/// The story has a red line for each, which names the fault.
[[nodiscard]] std::string shutdowns_in(const Report& report);

/// Returns "the run was aborted: n1 is down", or "the run was stopped on request".
[[nodiscard]] std::string ending_words(const std::string& state, const std::string& reason);
/// Returns the run's `ending_words` if it ended before its last step; else empty. What would have
/// happened is unknown then.
[[nodiscard]] std::string cut_short(const Report& report);

}  // namespace faultline::report
