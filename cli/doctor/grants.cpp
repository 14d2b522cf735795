#include "cli/doctor/grants.hpp"

#include <algorithm>
#include <optional>
#include <set>

#include "exporter/sql/dialect.hpp"

namespace faultline::cli {

namespace {

constexpr std::string_view kRun = ": run GRANT ";
constexpr std::string_view kSystem = "SYSTEM ";
constexpr std::string_view kTo = " TO ";

/// "the user x may not read y: run GRANT …", taken apart.
struct Refusal {
  std::string deed;  ///< "the user x may not read y".
  std::string what;  ///< "SYSTEM VIEWCLUSTERMETADATA".
  std::string user;  ///< As SQL wants it.
  bool operator<(const Refusal& other) const { return what < other.what; }
};

std::optional<Refusal> taken_apart(const std::string& error) {
  const auto run = error.find(kRun);
  const auto to = error.rfind(kTo);
  if (run == std::string::npos || to == std::string::npos || to < run) return std::nullopt;
  const auto what = run + kRun.size();
  return Refusal{error.substr(0, run), error.substr(what, to - what),
                 error.substr(to + kTo.size())};
}

const sql::Privilege* privilege_of(const Refusal& refusal) {
  const auto found = std::find_if(
      sql::kPrivileges.begin(), sql::kPrivileges.end(),
      [&](const auto& each) { return refusal.what == std::string{kSystem}.append(each.name); });
  return found == sql::kPrivileges.end() ? nullptr : &*found;
}

}  // namespace

std::vector<Check> check_grants(const ClusterSnapshot& state,
                                const std::vector<std::string>& refusals) {
  std::set<Refusal> missing;  // One for each privilege.
  auto errors = refusals;
  for (const auto& source : state.sources) errors.push_back(source.error);
  for (const auto& error : errors) {
    if (auto refusal = taken_apart(error)) missing.insert(std::move(*refusal));
  }
  if (missing.empty()) return {};
  std::vector<Check> checks;
  std::string system;
  std::string others;
  const auto user = missing.begin()->user;
  for (const auto& each : missing) {
    const auto* privilege = privilege_of(each);
    const auto lost =
        privilege == nullptr ? "" : "; not known without it: " + std::string{privilege->needed_for};
    checks.push_back({Finding::problem, each.deed + lost, ""});
    if (each.what.starts_with(kSystem)) {
      system += (system.empty() ? "" : ", ") + each.what.substr(kSystem.size());
    } else {
      others += " GRANT " + each.what + std::string{kTo} + user + ";";
    }
  }
  if (!system.empty()) {
    others = " GRANT " + std::string{kSystem} + system + std::string{kTo} + user + ";" + others;
  }
  checks.push_back({Finding::problem, "privileges are missing", "as an admin, run" + others});
  return checks;
}

}  // namespace faultline::cli
