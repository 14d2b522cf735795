#include "exporter/observe/contents.hpp"

#include <algorithm>
#include <set>
#include <string>

namespace faultline::observe {

CountedContents count_contents(const CountedContents& before,
                               const std::shared_ptr<const sources::PlacementPart>& placement) {
  if (!placement) return {};
  if (before.placement.lock() == placement) return before;
  Contents contents;
  const auto add_replicas = [&](std::size_t index) {
    const auto group = placement->groups[index];
    // A range that is moving has an extra replica for a moment.
    if (group.moving) return;
    const std::int64_t replicas = std::ssize(group.voters) + std::ssize(group.others);
    contents.replicas_min = std::min(contents.replicas_min.value_or(replicas), replicas);
    contents.replicas_max = std::max(contents.replicas_max.value_or(replicas), replicas);
  };
  const auto tables = placement->users_tables();
  std::set<std::string> databases;
  bool all_named = placement->names_known >= sources::NamesKnown::of_users;
  for (const auto& [id, own, shared] : tables) {
    all_named = all_named && placement->names->contains(id);
    databases.insert(placement->database_of(id));
    if (shared != nullptr) add_replicas(shared->group);
    if (own == nullptr) continue;
    for (const auto& share : own->shares) add_replicas(share.group);
  }
  if (all_named) {
    contents.tables = std::ssize(tables);
    contents.databases = std::ssize(databases);
    if (databases.size() == 1) contents.database = *databases.begin();
  }
  return {placement, contents};
}

}  // namespace faultline::observe
