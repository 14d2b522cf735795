#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "exporter/safety/evidence.hpp"
#include "exporter/safety/survival.hpp"

namespace faultline::questions {

namespace {

/// Returns names such as "bank and shop", or only their number if there are many.
std::string database_words(std::vector<std::string> names) {
  constexpr std::size_t kNamedMax = 10;
  std::ranges::replace(names, std::string{}, std::string{"tables of unknown name"});
  return names.size() > kNamedMax ? counted(std::ssize(names), "database") : listed(names);
}

/// Leaves only the databases that are asked for.
Status choose_databases(Survival& found, const std::vector<std::string>& wanted) {
  std::vector<std::string> known;
  known.reserve(found.databases.size());
  for (const auto& database : found.databases) known.push_back(database.name);
  for (const auto& name : wanted) {
    if (!name.empty() && std::ranges::count(known, name) > 0) continue;
    return Error{
        ErrorCode::invalid,
        "is \"" + name + "\", of which no table is known; the cluster has " + database_words(known),
        "database"};
  }
  std::erase_if(found.databases, [&](const DatabaseSurvival& database) {
    return !wanted.empty() && std::ranges::count(wanted, database.name) == 0;
  });
  return kDone;
}

/// Returns whether a requested database may be one whose name is unknown, and if so says why.
bool explain_missing_names(Survival& found, const sources::PlacementPart& placement,
                           const std::vector<std::string>& wanted) {
  const auto is_found = [&](const std::string& name) {
    return std::ranges::count(found.databases, name, &DatabaseSurvival::name) > 0;
  };
  const auto& tables = placement.groups.tables();
  const bool has_tenants = tables.lower_bound(sources::kIdsPerTenant) != tables.end();
  if (std::ranges::all_of(wanted, is_found)) {
    if (has_tenants && !wanted.empty()) {
      found.note += std::string{found.note.empty() ? "" : "; "} +
                    "a database of the same name in a virtual cluster is not meant";
    }
    return false;
  }
  if (has_tenants) {
    found.reason = "the names of the databases in virtual clusters are not known";
    found.wait_for = "Ask without --database, which lists each virtual cluster as a whole";
    return true;
  }
  if (placement.names_known != sources::NamesKnown::some && !is_found("")) return false;
  found.reason = "the names of some databases or tables could not be read";
  found.wait_for = "Check the name, and grant the user CONNECT on the database, or VIEWSYSTEMTABLE";
  return true;
}

void weigh_goal(Survival& found, SurvivalLevel level) {
  const std::string place{to_string(level)};
  found.answer = all_survive(found.databases, level);
  if (found.answer == AdviceAnswer::unknown) {
    found.reason = "the locality of some nodes names no " + place;
    found.wait_for = "Start each node with --locality=region=NAME,zone=NAME";
    return;
  }
  std::vector<std::string> names;
  for (const auto& database : found.databases) {
    if (database.at(level).survives == found.answer) names.push_back(database.name);
  }
  found.reason = database_words(std::move(names)) +
                 (found.answer == AdviceAnswer::yes ? " would survive the loss of any one "
                                                    : " would not survive the loss of some ") +
                 place;
}

}  // namespace

AdviceAnswer all_survive(const std::vector<DatabaseSurvival>& databases, SurvivalLevel level) {
  const auto any = [&](AdviceAnswer answer) {
    return std::ranges::any_of(databases,
                               [&](const auto& one) { return one.at(level).survives == answer; });
  };
  if (any(AdviceAnswer::no)) return AdviceAnswer::no;
  return databases.empty() || any(AdviceAnswer::unknown) ? AdviceAnswer::unknown
                                                         : AdviceAnswer::yes;
}

Result<Survival> survival(const ImpactBasis& basis, const ImpactQuestion& question,
                          const api::SurvivalRequest& goal, WallTime now) {
  Survival found;
  found.require = goal.require;
  const auto nodes = begin_advice(found, basis, question, now);
  if (!nodes) return found;
  found.databases = survival_of(basis, nodes->proven);
  if (explain_missing_names(found, *basis.placement, goal.databases)) {
    found.databases.clear();
    return found;
  }
  if (auto chosen = choose_databases(found, goal.databases); !chosen) return chosen.error();
  if (goal.require) {
    weigh_goal(found, *goal.require);
    doubt_yes_in_outage(found, basis, question);
  } else {
    found.answer = AdviceAnswer::yes;
    found.reason = "it is known where all " + counted(found.ranges_total.value_or(0), "range") +
                   " have their replicas";
  }
  return found;
}

std::vector<DatabaseSurvival> SurvivalGauges::now(const ImpactBasis* basis, WallTime now) {
  if (basis == nullptr || !doubt_of_all(*basis, now).empty()) return {};
  // A scrape does not wait for signs of life: what has been seen until now is all there is.
  ImpactQuestion question;
  question.asked = SteadyTime::min();
  const auto nodes = witness_nodes(*basis, question);
  if (!nodes.unheard.empty() || basis->verdict.state == VerdictState::settling) return {};
  std::map<NodeId, std::string> localities;
  for (const auto& node : basis->nodes) {
    if (nodes.proven.contains(node.id)) localities[node.id] = node.locality;
  }
  const std::scoped_lock lock{mutex_};
  if (placement_.lock() != basis->placement || stores_ != basis->stores ||
      localities_ != localities) {
    placement_ = basis->placement;
    stores_ = basis->stores;
    localities_ = std::move(localities);
    databases_ = survival_of(*basis, nodes.proven);
  }
  return databases_;
}

}  // namespace faultline::questions
