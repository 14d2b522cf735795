#include "exporter/observe/problems/addresses.hpp"

#include <algorithm>
#include <ranges>

#include "common/base/text.hpp"
#include "common/cluster/membership.hpp"

namespace faultline::observe {

std::optional<Problem> problem_of_addresses(const Directory& directory, const Seeds& seeds,
                                            const Nodes& nodes) {
  if (seeds.sql.empty()) return std::nullopt;
  const auto problem = [&](ProblemCode code) { return Problem{code, {}, listed(seeds.sql)}; };
  const auto is_shared = [&](const std::string& seed) { return directory.shared.contains(seed); };
  const auto is_retired = [&](const std::string& seed) {
    const auto is_there = [&](const NodeView& node) {
      return node.sql_address == seed ||
             (directory.sql_owner.contains(seed) && directory.sql_owner.at(seed).id == node.id);
    };
    auto there = nodes.views | std::views::filter(is_there);
    return !is_shared(seed) && !there.empty() && std::ranges::none_of(there, is_member);
  };
  if (std::ranges::all_of(seeds.sql, is_retired)) return problem(ProblemCode::addresses_retired);
  if (!nodes.counts.processes_known || nodes.counts.answering > 0) return std::nullopt;
  if (nodes.views.empty()) return problem(ProblemCode::addresses_wrong);
  // A node whose own address has answered would show more than the load balancer does.
  const bool has_no_other_way = std::ranges::none_of(nodes.views, [&](const NodeView& node) {
    const auto& contact = nodes.kept.contacts.at(node.id);
    return contact.is_proven_down ? is_member(node)
                                  : contact.answered && contact.dial == node.sql_address;
  });
  return has_no_other_way ? std::optional{problem(ProblemCode::balancer_silent)} : std::nullopt;
}

}  // namespace faultline::observe
