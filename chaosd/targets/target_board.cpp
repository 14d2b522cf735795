#include "chaosd/targets/target_board.hpp"

#include <algorithm>
#include <ranges>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/identity.hpp"

namespace faultline::chaos {

namespace {

AddressClaim claim_of_node(const NodeAddress& node) {
  return {node.id, node.address, node.started_at, node.decommissioned, node.sql_address};
}

std::vector<AddressClaim> claims_of_members(const std::vector<NodeAddress>& nodes) {
  std::vector<AddressClaim> claims;
  for (const auto& node : nodes) {
    if (!node.decommissioned) claims.push_back(claim_of_node(node));
  }
  return claims;
}

NamedNode named_target(const TargetInfo& target, std::optional<NodeId> id) {
  const auto started_at = as_cluster(target.state_since);
  return {id, target.name, target.id, target.addresses, false, is_up(target), started_at};
}

std::string sentence_of(const TargetView& target) {
  std::string text = target.name + " is " + std::string{to_string(target.state)};
  if (target.node_id) text += " (n" + std::to_string(target.node_id->value) + ")";
  if (!target.reason.empty()) text += ": " + target.reason;
  return text;
}

Error cannot_list(const std::string& why) {
  return {ErrorCode::unavailable, "the targets cannot be listed now: " + why};
}

FaultSupport of_kind(const std::vector<FaultSupport>& all, FaultKind kind) {
  for (const auto& one : all) {
    if (one.kind == kind) return one;
  }
  return {kind, Support::supported, ""};
}

std::string names_or_none(const std::vector<std::string>& names) {
  std::string text;
  for (const auto& name : names) add_item(text, ", ", name);
  return text.empty() ? "none" : text;
}

}  // namespace

TargetView TargetBoard::view_of(const TargetInfo& target) const {
  const auto known = node_ids_.find(target.id);
  const auto node = known == node_ids_.end() ? std::nullopt : std::optional{known->second};
  return {target.name,        target.id,        runtime_, target.state,
          target.state_since, target.addresses, node,     target.reason};
}

void TargetBoard::tell(const TargetView& target, const std::string& sentence, WallTime now) {
  feed_.publish({0, now, ChaosEvent::Kind::target_state, target.name, target.node_id, std::nullopt,
                 std::string{to_string(target.state)}, sentence});
}

/// Two names for one Engine would give each container two ids.
Status TargetBoard::check_host(const std::vector<TargetInfo>& listed,
                               const std::string& host) const {
  for (const auto& target : listed) {
    const std::string id = split_host(target.id).first;
    for (const auto& other : targets_) {
      if (other.host == host || split_host(other.id).first != id) continue;
      return Error{ErrorCode::conflict, "Docker host " + host + " has the same container " +
                                            id.substr(0, 12) + " as host " + other.host +
                                            ", so both are one Engine; give --docker.host only "
                                            "once for it"};
    }
  }
  return kDone;
}

std::vector<TargetInfo> TargetBoard::merged(const Result<std::vector<TargetInfo>>& listed,
                                            WallTime now, const std::string& host) {
  HostSight& sight = hosts_[host];
  std::vector<TargetInfo> targets = targets_;
  const Status valid = listed ? check_host(*listed, host) : listed.error();
  if (valid) {
    sight.listed_at = now;
    sight.list_error.clear();
    std::erase_if(targets, [&](const auto& target) { return target.host == host; });
    targets.insert(targets.end(), listed->begin(), listed->end());
    std::ranges::sort(targets, {}, &TargetInfo::name);
    return targets;
  }
  sight.list_error = valid.error().message;
  sight.health = {false, sight.list_error};
  if (sight.listed_at && now - *sight.listed_at < kBlindAfter) return targets;
  for (auto& target : targets) {
    if (target.host != host || target.state == ContainerState::unknown) continue;
    target.state = ContainerState::unknown;
    target.state_since = now;
    target.reason = sight.list_error;
  }
  return targets;
}

/// Takes a list that has no news, without work on the targets of other hosts, which may be many.
/// Returns false, and changes nothing, if it has news.
bool TargetBoard::refresh(const std::vector<TargetInfo>& listed, WallTime now,
                          const std::string& host) {
  const auto news = [](const TargetInfo& one) {
    return std::tie(one.id, one.name, one.state, one.state_since, one.instance, one.reason,
                    one.addresses);
  };
  HostSight& sight = hosts_[host];
  auto own = targets_ | std::views::filter([&](const auto& one) { return one.host == host; });
  if (!sight.list_error.empty() || !std::ranges::equal(own, listed, {}, news, news)) return false;
  std::ranges::copy(listed, own.begin());
  sight.listed_at = now;
  return true;
}

std::vector<std::string> TargetBoard::put_targets(const Result<std::vector<TargetInfo>>& listed,
                                                  WallTime now, const std::string& host) {
  const std::lock_guard lock(mutex_);
  if (listed && refresh(*listed, now, host)) return {};
  std::vector<TargetInfo> before = std::exchange(targets_, merged(listed, now, host));
  node_ids_ = ids_among(known_nodes_);
  std::vector<std::string> changed;
  for (const auto& target : targets_) {
    const auto old = std::ranges::find(before, target.id, &TargetInfo::id);
    if (old == before.end() || old->state != target.state || old->instance != target.instance ||
        old->reason != target.reason) {
      tell(view_of(target), sentence_of(view_of(target)), now);
      changed.push_back(target.id);
    } else if (is_up(target) && old->addresses != target.addresses) {
      // Attached to a network, or taken from one: what is down loses its addresses at another
      // moment than its state.
      tell(view_of(target), target.name + " has other addresses now", now);
      changed.push_back(target.id);
    }
    if (old != before.end()) before.erase(old);
  }
  for (auto& gone : before) {
    gone.state = ContainerState::removed;
    gone.reason.clear();
    tell(view_of(gone), sentence_of(view_of(gone)), now);
    changed.push_back(gone.id);
  }
  return changed;
}

void TargetBoard::put_runtime(const Result<std::string>& described, const std::string& host) {
  const std::lock_guard lock(mutex_);
  HostSight& sight = hosts_[host];
  if (!sight.list_error.empty()) return;  // That is worse.
  sight.health =
      described ? RuntimeHealth{true, *described} : RuntimeHealth{false, described.error().message};
}

void TargetBoard::put_support(std::vector<FaultSupport> support, const std::string& host) {
  const std::lock_guard lock(mutex_);
  hosts_[host].support = std::move(support);
}

FaultSupport TargetBoard::support_of(FaultKind kind) const {
  const std::lock_guard lock(mutex_);
  std::map<std::string, FaultSupport> said;
  for (const auto& [host, sight] : hosts_) {
    if (sight.support) said.emplace(host, of_kind(*sight.support, kind));
  }
  return said.empty() ? FaultSupport{kind, Support::supported, ""} : common_support(said);
}

FaultSupport TargetBoard::support_of(FaultKind kind, const std::string& host) const {
  const std::lock_guard lock(mutex_);
  const auto found = hosts_.find(host);
  if (found == hosts_.end() || !found->second.support) return {kind, Support::supported, ""};
  return of_kind(*found->second.support, kind);
}

void TargetBoard::put_nodes(const Result<std::vector<NodeAddress>>& nodes, WallTime now,
                            std::optional<std::string> cluster_id) {
  const std::lock_guard lock(mutex_);
  nodes_ = nodes;
  if (!nodes) return;  // A node keeps its id while the exporter is away.
  known_nodes_ = *nodes;
  cluster_id_ = std::move(cluster_id);
  const auto before = std::exchange(node_ids_, ids_among(known_nodes_));
  // Published, or clients that wait for events would learn it with the next event only.
  for (const auto& target : targets_) {
    const auto view = view_of(target);
    const auto known = before.find(target.id);
    if (!view.node_id || (known != before.end() && known->second == view.node_id)) continue;
    tell(view, target.name + " is node " + std::to_string(view.node_id->value), now);
  }
}

std::map<std::string, NodeId> TargetBoard::ids_among(const std::vector<NodeAddress>& nodes) const {
  std::vector<NamedNode> named;
  for (const auto& target : targets_) named.push_back(named_target(target, std::nullopt));
  const auto ids = match_targets(named, claims_of_members(nodes));
  std::map<std::string, NodeId> found;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (ids[i]) found[targets_[i].id] = *ids[i];
  }
  return found;
}

bool TargetBoard::has_any_of(const std::vector<NodeAddress>& nodes) const {
  const std::lock_guard lock(mutex_);
  return !ids_among(nodes).empty();
}

std::optional<std::string> TargetBoard::cluster_id() const {
  const std::lock_guard lock(mutex_);
  return node_ids_.empty() ? std::nullopt : cluster_id_;
}

std::vector<TargetView> TargetBoard::targets() const {
  const std::lock_guard lock(mutex_);
  std::vector<TargetView> views;
  views.reserve(targets_.size());
  for (const auto& target : targets_) views.push_back(view_of(target));
  return views;
}

std::vector<TargetInfo> TargetBoard::infos() const {
  const std::lock_guard lock(mutex_);
  return targets_;
}

Result<TargetInfo> TargetBoard::find(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  std::vector<NamedNode> named;
  for (const auto& target : targets_) {
    named.push_back(named_target(target, view_of(target).node_id));
  }
  const auto members = claims_of_members(known_nodes_);
  // Nodes that are no targets count too: a host that one of them shares names neither.
  for (const auto& node : known_nodes_) {
    auto its = std::ranges::find(named, std::optional{node.id}, &NamedNode::id);
    if (its == named.end()) {
      if (is_replaced(claim_of_node(node), members)) continue;
      its =
          named.insert(its, {.id = node.id, .decommissioned = node.decommissioned, .up = node.up});
    }
    its->addresses.push_back(node.address);
    its->addresses.insert(its->addresses.end(), node.others.begin(), node.others.end());
  }
  const auto found = find_named(named, name);
  if (found && *found < targets_.size()) return targets_[*found];
  if (found || found.error().code == ErrorCode::not_found) {
    return Error{ErrorCode::not_found, "no target is named \"" + name + "\""};
  }
  const bool lacks_host = std::ranges::any_of(
      targets_, [&](const auto& target) { return target.name == name + "@" + target.host; });
  return Error{lacks_host ? ErrorCode::conflict : ErrorCode::invalid, found.error().message,
               "/target"};
}

std::optional<NodeId> TargetBoard::node_of_target(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  for (const auto& target : targets_) {
    if (target.name == name) return view_of(target).node_id;
  }
  return std::nullopt;
}

std::set<NodeId> TargetBoard::nodes_of(const std::vector<Peer>& peers) const {
  std::set<NodeId> nodes;
  for (const auto& peer : peers) {
    const auto node = node_of_target(peer.name);
    if (!node) return {};
    nodes.insert(*node);
  }
  return nodes;
}

std::string TargetBoard::nodes_failure() const {
  const std::lock_guard lock(mutex_);
  return nodes_ && !*nodes_ ? nodes_->error().message : "";
}

Result<TargetInfo> TargetBoard::find_node(NodeId id) const {
  const std::lock_guard lock(mutex_);
  if (node_ids_.empty()) {
    std::string why = "no exporter watches the targets (--exporter.address)";
    if (nodes_) {
      why = *nodes_ ? "no target has an address that a node advertises"
                    : "the exporter does not report them: " + nodes_->error().message;
    }
    return Error{ErrorCode::conflict, "node ids are not known, " + why + "; name a target instead",
                 "/node_id"};
  }
  std::vector<std::string> known;
  for (const auto& target : targets_) {
    const auto node = view_of(target).node_id;
    if (node == id) return target;
    if (node) known.push_back(std::to_string(node->value));
  }
  return Error{
      ErrorCode::not_found,
      "no target is node " + std::to_string(id.value) + "; known nodes: " + names_or_none(known),
      "/node_id"};
}

std::vector<Candidate> TargetBoard::candidates() const {
  const std::lock_guard lock(mutex_);
  std::vector<Candidate> all;
  for (const auto& target : targets_) {
    Candidate one;
    one.target = target;
    one.node_id = view_of(target).node_id;
    for (const auto& node : known_nodes_) {
      if (node.id != one.node_id) continue;
      one.locality = node.locality;
      one.leases = node.leases;
      one.is_gateway = node.is_gateway;
    }
    all.push_back(std::move(one));
  }
  return all;
}

std::size_t TargetBoard::nodes_known() const {
  const std::lock_guard lock(mutex_);
  return static_cast<std::size_t>(std::ranges::count_if(known_nodes_, &NodeAddress::is_member));
}

std::set<NodeId> TargetBoard::non_members() const {
  const std::lock_guard lock(mutex_);
  std::set<NodeId> nodes;
  for (const auto& node : known_nodes_) {
    if (!node.is_member()) nodes.insert(node.id);
  }
  return nodes;
}

RuntimeHealth TargetBoard::runtime_health() const {
  const std::lock_guard lock(mutex_);
  if (hosts_.size() == 1) return hosts_.begin()->second.health;
  RuntimeHealth all{false, ""};
  for (const auto& [host, sight] : hosts_) {
    all.ok = all.ok || sight.health.ok;
    // A failure names its host itself.
    const bool names_it = sight.health.detail.find(host) != std::string::npos;
    add_item(all.detail, "; ", (names_it ? "" : host + ": ") + sight.health.detail);
  }
  return all;
}

std::vector<api::HostHealth> TargetBoard::hosts_health() const {
  const std::lock_guard lock(mutex_);
  std::vector<api::HostHealth> all;
  for (const auto& [host, sight] : hosts_) {
    if (!host.empty()) all.push_back({host, sight.health.ok, sight.health.detail});
  }
  return all;
}

Status TargetBoard::readable() const {
  const std::lock_guard lock(mutex_);
  for (const auto& [host, sight] : hosts_) {
    if (sight.list_error.empty()) return kDone;
  }
  return cannot_list(hosts_.begin()->second.list_error);
}

Status TargetBoard::complete() const {
  const std::lock_guard lock(mutex_);
  for (const auto& [host, sight] : hosts_) {
    if (!sight.list_error.empty()) return cannot_list(sight.list_error);
  }
  return kDone;
}

bool TargetBoard::has_unresolved() const {
  const std::lock_guard lock(mutex_);
  return node_ids_.size() < targets_.size();
}

}  // namespace faultline::chaos
