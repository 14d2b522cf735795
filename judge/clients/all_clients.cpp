#include "judge/clients/all_clients.hpp"

#include <algorithm>
#include <functional>

#include "common/base/text.hpp"
#include "common/report/sentences.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

std::vector<ClientSide> client_sides(const Sides& sides, const ClusterSnapshot& snapshot) {
  std::vector<ClientSide> all;
  for (const auto& nodes : sides) {
    const auto subject = named_nodes(nodes, snapshot.nodes);
    const bool is_place = subject.is_one && nodes.size() > 1;
    const auto unnamed = is_majority(nodes, snapshot) ? "in the majority" : "on " + subject.name;
    all.push_back({nodes, is_place ? "in " + subject.name : unnamed});
  }
  return all;
}

void AllClientsMeter::add(const ClientRow& row) {
  for (const auto& side : row.sides) {
    // A side counts when it is seen twice: the faults of one request take effect one at a time.
    if (std::ranges::contains(sides_before_, side.nodes, &ClientSide::nodes)) add_side(side);
  }
  sides_before_ = row.sides;
  if (row.all_failed_share.value_or(0) <= 0) return;
  const milliseconds period = row.at - row.from;
  by_share_[*row.all_failed_share] += period;
  for (const auto& [id, node] : row.nodes) {
    if (row.fails_on({id})) by_node_[id] += period;
  }
  for (auto& side : sides_) {
    if (row.fails_on(side.nodes)) side.affected += period;
  }
}

/// Starts to track a side, and includes the time that its clients failed before it was known.
void AllClientsMeter::add_side(const ClientSide& side) {
  constexpr std::size_t kSidesMax = 20;
  const bool is_known = std::ranges::contains(sides_, side.nodes, &SideAffected::nodes);
  if (is_known || sides_.size() == kSidesMax) return;
  SideAffected added{side.nodes, side.where};
  for (const auto id : side.nodes) added.affected = std::max(added.affected, by_node_[id]);
  // Two partitions of one incident may have different majorities.
  if (std::ranges::contains(sides_, side.where, &SideAffected::where))
    added.where = "on " + node_names(side.nodes);
  sides_.push_back(added);
}

std::optional<AllClients> AllClientsMeter::result() const {
  if (sides_.empty()) return std::nullopt;
  AllClients all;
  for (const auto& [share, time] : by_share_) all.affected += time;
  milliseconds below{0};
  for (const auto& [share, time] : by_share_) {
    if (2 * below <= all.affected) all.failed_share = share;
    all.failed_share_max = share;
    below += time;
  }
  all.sides = sides_;
  std::ranges::stable_sort(all.sides, std::greater{}, &SideAffected::affected);
  for (const auto& side : all.sides) {
    add_item(all.sentence, ", ", report::duration(side.affected) + " " + side.where);
  }
  return all;
}

}  // namespace faultline::judge
