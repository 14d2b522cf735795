#include "exporter/observe/problems/network.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "common/cluster/explanations.hpp"
#include "common/cluster/links.hpp"
#include "common/cluster/node_status.hpp"
#include "common/report/subjects.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

namespace {

/// Says how well the faults explain each link, and failed connections whose peer is not known.
class ExplainedLinks {
 public:
  explicit ExplainedLinks(const ClusterSnapshot& snapshot) {
    for (const auto& fault : snapshot.faults) {
      const auto fit = explains(fault, FaultRole::target, Symptom::cut, snapshot.at);
      for (const auto& pair : links_cut_by(fault, snapshot.nodes)) {
        for (auto* best : {&links_[pair], &ends_[pair.first], &ends_[pair.second]})
          *best = std::max(*best, fit);
      }
      if (!fault.node_id || cuts_connections(fault)) continue;
      for (auto* best : {&all_links_of_[*fault.node_id], &ends_[*fault.node_id]})
        *best = std::max(*best, fit);
      if (row_of(fault.kind).effect != NodeEffect::stops)
        any_end_ = std::max(any_end_, std::min(fit, Fit::maybe));
    }
  }

  Fit of_link(const Cut& cut) {
    return std::max({links_[{cut.a, cut.b}], all_links_of_[cut.a], all_links_of_[cut.b]});
  }
  Fit of_end(NodeId id) { return std::max(ends_[id], any_end_); }

 private:
  std::map<LinkPair, Fit> links_;
  std::map<NodeId, Fit> all_links_of_;
  std::map<NodeId, Fit> ends_;
  Fit any_end_ = Fit::no;
};

/// Returns a problem of these nodes, which is worded as a partition if they are one whole side.
Problem problem_of_cut_off(const std::vector<NodeId>& nodes, const ClusterSnapshot& snapshot) {
  const auto sides = sides_of(snapshot);
  if (std::ranges::count(sides, nodes) == 0 || !is_majority(sides.front(), snapshot))
    return {ProblemCode::cut_off, nodes};
  const auto side = report::named_nodes(nodes, snapshot.nodes);
  return {
      ProblemCode::partitioned, nodes,
      words_of({.code = side.is_one ? FactCode::quoted : FactCode::side_of, .quote = side.name})};
}

}  // namespace

std::vector<Problem> find_network_problems(std::vector<NodeRecord>& records,
                                           const ClusterSnapshot& snapshot) {
  ExplainedLinks explained{snapshot};
  auto cuts = real_cuts(snapshot);
  const bool knows_pairs = !cuts.empty();
  std::set<NodeId> all_ends;
  for (const auto& cut : cuts) all_ends.insert({cut.a, cut.b});
  std::erase_if(cuts, [&](const Cut& cut) { return explained.of_link(cut) > Fit::maybe; });
  std::map<NodeId, Fit> ends;
  for (const auto& cut : cuts) {
    const auto fit = explained.of_link(cut);
    for (const auto id : {cut.a, cut.b})
      ends[id] = std::min(ends.try_emplace(id, fit).first->second, fit);
  }
  std::set<NodeId> cut_off;
  std::vector<NodeId> recovering;
  for (auto& node : records) {
    node.has_cut = knows_pairs ? all_ends.contains(node.id) : node.links.has_failed_for(kHold);
    const bool is_cut_off = node.is_member() && node.symptom == Symptom::cut && node.away;
    if (!ends.contains(node.id) && (is_cut_off || (node.has_cut && !knows_pairs))) {
      const auto fit = explained.of_end(node.id);
      if (fit <= Fit::maybe) ends[node.id] = fit;
      if (fit == Fit::ended) recovering.push_back(node.id);
    }
    if (is_cut_off && ends.contains(node.id)) cut_off.insert(node.id);
  }
  std::vector<Problem> problems;
  if (!recovering.empty()) problems.push_back({ProblemCode::recovering, recovering});
  const auto add = [&](Problem problem) {
    if (problem.nodes.empty()) return;
    problem.may_be_fault =
        std::ranges::all_of(problem.nodes, [&](NodeId id) { return ends.at(id) == Fit::maybe; });
    problems.push_back(std::move(problem));
  };
  if (cuts.size() == 1 && ends.size() == 2) {
    add({ProblemCode::link_cut, {cuts.front().a, cuts.front().b}});
    return problems;
  }
  add(problem_of_cut_off({cut_off.begin(), cut_off.end()}, snapshot));
  // A node that is cut off explains the failed connections of all others, unless a pair is known.
  std::set<NodeId> others;
  for (const auto& cut : cuts) {
    if (!cut_off.contains(cut.a) && !cut_off.contains(cut.b)) others.insert({cut.a, cut.b});
  }
  if (cut_off.empty()) others.insert_range(ends | std::views::keys);
  add({ProblemCode::links_fail, {others.begin(), others.end()}});
  return problems;
}

}  // namespace faultline::observe
