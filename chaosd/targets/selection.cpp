#include "chaosd/targets/selection.hpp"

#include <algorithm>
#include <random>
#include <set>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"

namespace faultline::chaos {

namespace {

Error invalid(std::string sentence, std::string field) {
  return {ErrorCode::invalid, std::move(sentence), std::move(field)};
}

/// What is wrong with the selector itself.
Status check(const Selector& selector) {
  if (selector.names.empty() && selector.node_ids.empty() && selector.labels.empty() &&
      selector.locality.empty() && !selector.role && selector.mode != SelectMode::random) {
    return invalid(
        "select has no criterion; give names, node_ids, labels, locality or role, or use mode "
        "random",
        "/select");
  }
  const bool by_table = selector.role == NodeRole::leaseholder;
  if (by_table && selector.table.empty()) {
    return invalid("table is missing; role leaseholder needs it as database.schema.table",
                   "/select/table");
  }
  if (!by_table && !selector.table.empty()) {
    return invalid("table is for role leaseholder only; leave it out", "/select/table");
  }
  if (selector.mode == SelectMode::random && selector.count < 1) {
    return invalid("count is " + std::to_string(selector.count) + "; mode random needs 1 or more",
                   "/select/count");
  }
  if (selector.mode == SelectMode::percent && (selector.percent < 1 || selector.percent > 100)) {
    return invalid(
        "percent is " + std::to_string(selector.percent) + "; mode percent needs 1 to 100",
        "/select/percent");
  }
  return kDone;
}

bool has_labels(const TargetInfo& target, const std::map<std::string, std::string>& labels) {
  return std::ranges::all_of(labels, [&](const auto& wanted) {
    const auto found = target.labels.find(wanted.first);
    return found != target.labels.end() && found->second == wanted.second;
  });
}

/// A tier that no target has.
Status check_tier(const std::string& tier, const std::vector<Candidate>& candidates) {
  std::set<std::string> places;
  for (const auto& one : candidates) {
    if (has_tiers(one.locality, {tier})) return kDone;
    const auto zone = zone_of(one.locality);
    places.insert({region_of(one.locality), place_tier(zone.empty() ? one.locality : zone)});
  }
  places.erase("");
  std::string all;
  for (const auto& one : places) all.append(all.empty() ? "; use one of " : ", ").append(one);
  if (places.empty()) all = "; none is known to have one: start the nodes with --locality";
  return invalid("no target has the locality " + tier + all, "/select/locality");
}

/// An unknown name, node id or tier is a mistake, not an empty selection.
Status check_known(const Selector& selector, const std::vector<Candidate>& candidates) {
  for (const auto& name : selector.names) {
    if (std::ranges::none_of(candidates,
                             [&](const auto& one) { return one.target.name == name; })) {
      return Error{ErrorCode::not_found, "no target is named \"" + name + "\"", "/select/names"};
    }
  }
  for (const NodeId id : selector.node_ids) {
    if (std::ranges::none_of(candidates, [&](const auto& one) { return one.node_id == id; })) {
      return Error{ErrorCode::not_found, "no target is node " + std::to_string(id.value),
                   "/select/node_ids"};
    }
  }
  for (const auto& tier : selector.locality) {
    if (auto known = check_tier(tier, candidates); !known) return known;
  }
  return kDone;
}

template <class Range, class Value>
bool empty_or_has(const Range& range, const Value& value) {
  return range.empty() || std::ranges::find(range, value) != range.end();
}

bool matches(const Selector& selector, const Candidate& one) {
  if (!empty_or_has(selector.names, one.target.name)) return false;
  if (!selector.node_ids.empty() &&
      (!one.node_id || !empty_or_has(selector.node_ids, *one.node_id))) {
    return false;
  }
  return has_labels(one.target, selector.labels) && has_tiers(one.locality, selector.locality);
}

/// Keeps the leaseholders of the table; for mode `one` the node with most of its leases.
Status keep_leaseholders(const Selector& selector, std::vector<Candidate>& matching) {
  std::vector<Candidate> kept;
  for (const auto& holder : selector.holders) {
    for (auto& one : matching) {
      if (one.node_id == holder.node_id) kept.push_back(std::move(one));
    }
  }
  matching = std::move(kept);
  if (matching.empty()) {
    return Error{ErrorCode::conflict,
                 selector.holders.empty()
                     ? "the leaseholders of " + selector.table + " are not known"
                     : "none of the matching targets has a lease of " + selector.table,
                 "/select/table"};
  }
  if (selector.mode == SelectMode::one) matching.resize(1);
  return kDone;
}

/// Keeps nodes whose loss costs a quorum, and none that is not needed for that. It adds nodes until
/// they are enough, and then tries without each. It begins with the last name, because clients and
/// join lists tend to use the first.
Status keep_quorum(const Selector& selector, std::vector<Candidate>& matching) {
  const auto refusal = [](ErrorCode code, const std::string& why) {
    return Error{code, "cannot choose nodes whose loss would break quorum: " + why, "/select/role"};
  };
  if (!selector.costs_quorum)
    return refusal(ErrorCode::unsupported, "start chaosd with --exporter.address");
  std::set<NodeId> nodes;
  Result<bool> costs = false;
  for (auto one = matching.rbegin(); one != matching.rend() && costs && !*costs; ++one) {
    if (!one->node_id || one->target.state != ContainerState::running) continue;
    nodes.insert(*one->node_id);
    costs = selector.costs_quorum(nodes);
  }
  if (costs && !*costs)
    return refusal(ErrorCode::conflict, "every range survives the loss of all matching targets");
  for (const NodeId node : std::set{nodes}) {
    if (!costs || nodes.size() == 1) break;
    nodes.erase(node);
    costs = selector.costs_quorum(nodes);
    if (costs && !*costs) nodes.insert(node);
  }
  if (!costs) return refusal(ErrorCode::conflict, costs.error().message);
  std::erase_if(matching, [&](auto& one) { return !one.node_id || !nodes.contains(*one.node_id); });
  return kDone;
}

/// Keeps the targets with the role.
Status keep_role(const Selector& selector, std::vector<Candidate>& matching) {
  if (selector.role == NodeRole::quorum) return keep_quorum(selector, matching);
  if (selector.role == NodeRole::leaseholder) return keep_leaseholders(selector, matching);
  if (selector.role == NodeRole::gateway) {
    std::erase_if(matching, [](const auto& one) { return !one.is_gateway; });
    if (!matching.empty()) return kDone;
    return Error{ErrorCode::conflict,
                 "none of the matching targets is the exporter's gateway now; name a target",
                 "/select/role"};
  }
  std::optional<std::int64_t> most;
  for (const auto& one : matching) {
    if (one.leases && one.leases > most) most = one.leases;
  }
  if (!most) {
    return Error{ErrorCode::conflict,
                 "the exporter does not report the leases of the matching targets; name a target",
                 "/select/role"};
  }
  std::erase_if(matching, [&](const auto& one) { return one.leases != most; });
  matching.resize(1);  // The first by name, so that the choice is repeatable.
  return kDone;
}

std::size_t how_many(const Selector& selector, std::size_t running) {
  switch (selector.mode) {
    case SelectMode::one: return 1;
    case SelectMode::all: return running;
    case SelectMode::random: return static_cast<std::size_t>(selector.count);
    case SelectMode::percent:
      return (running * static_cast<std::size_t>(selector.percent) + 99) / 100;
  }
  FAULTLINE_ENSURE(false, "every mode has a count");
}

/// Fisher-Yates: std::shuffle may differ from one standard library to the next.
void shuffle(std::vector<Candidate>& candidates, std::uint64_t seed) {
  std::mt19937_64 random{seed};
  for (std::size_t left = candidates.size(); left > 1; --left) {
    std::swap(candidates[left - 1], candidates[random() % left]);
  }
}

Result<std::vector<TargetInfo>> choose(const Selector& selector, std::vector<Candidate> matching) {
  if (selector.mode != SelectMode::all && selector.role != NodeRole::quorum) {
    std::erase_if(matching,
                  [](const auto& one) { return one.target.state != ContainerState::running; });
    if (matching.empty()) {
      return Error{ErrorCode::conflict, "none of the matching targets is running", "/select"};
    }
    const std::size_t wanted = how_many(selector, matching.size());
    if (wanted > matching.size()) {
      return invalid("count is " + std::to_string(selector.count) + ", but only " +
                         std::to_string(matching.size()) + " matching targets are running",
                     "/select/count");
    }
    shuffle(matching, selector.seed.value_or(0));
    matching.resize(wanted);
  }
  std::vector<TargetInfo> chosen;
  for (auto& one : matching) chosen.push_back(std::move(one.target));
  std::ranges::sort(chosen, [](const auto& a, const auto& b) { return a.name < b.name; });
  return chosen;
}

}  // namespace

Result<std::vector<TargetInfo>> select_targets(const Selector& selector,
                                               const std::vector<Candidate>& candidates) {
  if (auto valid = check(selector); !valid) return valid.error();
  if (candidates.empty()) {
    return invalid(
        "chaosd has no targets; use `faultline up --containers`, or see its --docker.label, "
        "--process.file or --kubernetes.label",
        "/select");
  }
  if (auto known = check_known(selector, candidates); !known) return known.error();
  std::vector<Candidate> matching;
  for (const auto& one : candidates) {
    if (matches(selector, one)) matching.push_back(one);
  }
  if (matching.empty()) {
    return invalid("no target matches all criteria of select; leave one out", "/select");
  }
  std::ranges::sort(matching,
                    [](const auto& a, const auto& b) { return a.target.name < b.target.name; });
  if (selector.role) {
    if (auto kept = keep_role(selector, matching); !kept) return kept.error();
  }
  return choose(selector, std::move(matching));
}

}  // namespace faultline::chaos
