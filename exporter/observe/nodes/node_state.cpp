#include "exporter/observe/nodes/node_state.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "common/cluster/timings.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {
namespace {

constexpr std::chrono::minutes kDisturbanceCountsFor{15};

/// Opens, extends or closes the last disturbance. A start belongs to the absence before it, even if
/// gossip reports it only after the node is back.
void follow_disturbances(NodeProof& proof, const NodeSigns& signs, ObserverTime now) {
  auto& all = proof.disturbances;
  const auto begin = [&](ObserverTime at) {
    all.push_back({.from = at,
                   .until = at,
                   .is_planned = std::exchange(proof.is_announced, false),
                   .is_on_new_version = signs.is_new_version});
  };
  const bool is_disturbed = signs.is_disturbed || (proof.is_disturbed && !is_live(signs.shown));
  // At rest, a record is read only some seconds after it has expired. Disturbances never overlap.
  const bool began_unseen = is_live(proof.state) && signs.not_live_since > proof.changed_at();
  if (is_disturbed && !proof.is_disturbed) begin(began_unseen ? *signs.not_live_since : now);
  if (const auto at = signs.restarted_at) {
    if (all.empty() || all.back().has_start || *at > all.back().until + timings::kRecordHolds)
      begin(*at);
    all.back().has_start = all.back().was_down = true;
  }
  if (is_disturbed || proof.is_disturbed || signs.restarted_at) {
    auto& last = all.back();
    last.until =
        is_disturbed || proof.is_disturbed ? now : std::max(last.until, *signs.restarted_at);
    last.is_planned = last.is_planned || signs.is_explained;
    const bool is_late = now - proof.denied_since.value_or(now) > timings::kRenewalEveryMax;
    if (is_down(signs.shown) || proof.state == NodeState::lost || is_late) last.was_down = true;
  }
  if (is_disturbed) proof.record = signs.record;
  if (is_disturbed && signs.shown != NodeState::not_live) all.back().has_responded = false;
  if (is_live(signs.shown)) proof.is_announced = signs.is_announced;
  proof.is_disturbed = is_disturbed;
  std::erase_if(all, [&](const Disturbance& one) {
    return now - one.until > kDisturbanceCountsFor || (!is_disturbed && one.is_blip());
  });
}

/// Returns whether a node that may still run is proven to take no part. A live node must call it
/// not live. That alone may pass, so it must have lasted, or agree with other evidence.
bool is_proven_lost(const NodeProof& proof, const NodeSigns& signs, ObserverTime now) {
  if (proof.state == NodeState::lost) return true;
  if (!proof.denied_since || !signs.not_live_since) return false;
  const bool outlasts_a_lapse =
      now - *proof.denied_since >= timings::kLivenessLapseMax || proof.state == NodeState::unseen;
  return is_down(proof.state) || signs.is_cut_off ||
         (outlasts_a_lapse && now - *signs.not_live_since >= kHold);
}

/// Returns whether the replicas of a node that has gone down may be elsewhere. They are if it was
/// decommissioned, and may be if that was under way.
bool may_have_emptied(const NodeProof& proof, const NodeSigns& signs, ObserverTime now) {
  if (!signs.named_at || is_down(proof.state) || proof.state == NodeState::unseen) return false;
  if (proof.state != NodeState::leaving) return true;
  return *signs.named_at <= proof.since && (signs.has_left || now - proof.since < kHold);
}

NodeState next_state(const NodeProof& proof, const NodeSigns& signs, ObserverTime now) {
  using enum NodeState;
  if (signs.shown == up) {
    if (signs.record && signs.record <= proof.record) return returning;
    const auto returned_at = proof.returned_at();
    return returned_at && now - *returned_at < proof.proof_takes() ? unstable : up;
  }
  if (is_live(signs.shown)) return signs.shown;
  if (!is_down(signs.shown) && !is_proven_lost(proof, signs, now)) return signs.shown;
  if (may_have_emptied(proof, signs, now)) return leaving;
  return is_down(signs.shown) ? signs.shown : lost;
}

}  // namespace

Checking checking_for(NodeState state) {
  using enum NodeState;
  if (state == unstable) return Checking::stability;
  if (state == returning || state == not_live) return Checking::liveness;
  if (state == leaving) return Checking::placement;
  if (state == hindered) return Checking::faults;
  if (state == cut) return Checking::links;
  return state == unseen || state == missing ? Checking::nodes : Checking::nothing;
}

bool Disturbance::is_failure() const {
  return !is_planned && (was_down || until - from > timings::kLivenessLapseMax);
}

milliseconds NodeProof::proof_takes() const {
  using std::chrono::minutes;
  constexpr std::array kByFailures{minutes{0}, minutes{0}, minutes{0}, minutes{2},
                                   minutes{4}, minutes{8}, minutes{10}};
  std::size_t failures = 0;
  for (const auto& one : disturbances | std::views::filter(&Disturbance::is_failure))
    failures += one.is_on_new_version ? kByFailures.size() : 1;
  return kByFailures.at(std::min(failures, kByFailures.size() - 1));
}

ObserverTime NodeProof::changed_at() const {
  if (disturbances.empty()) return {};
  return is_disturbed ? disturbances.back().from : disturbances.back().until;
}

std::optional<ObserverTime> NodeProof::returned_at() const {
  const auto last = std::ranges::find_last_if_not(disturbances, &Disturbance::is_blip);
  return last.empty() ? std::nullopt : std::optional{last.front().until};
}

std::set<NodeId> disturbed_after(const std::map<NodeId, NodeProof>& proofs, ObserverTime time) {
  return ids_where<std::set>(proofs, [&](const NodeProof& proof) {
    return !proof.disturbances.empty() && proof.disturbances.back().until > time;
  });
}

NodeProof next_proof(NodeProof proof, const NodeSigns& signs, ObserverTime now) {
  follow_disturbances(proof, signs, now);
  // A rollback ends the trial of the new version.
  if (!signs.is_new_version)
    for (auto& one : proof.disturbances) one.is_planned = one.is_planned || one.is_on_new_version;
  proof.denied_since =
      signs.not_live_since ? std::optional{proof.denied_since.value_or(now)} : std::nullopt;
  const auto before = std::exchange(proof.state, next_state(proof, signs, now));
  const bool begins_to_leave = proof.state == NodeState::leaving && before != proof.state;
  if (is_live(before) != is_live(proof.state) || is_down(before) != is_down(proof.state) ||
      begins_to_leave)
    proof.since = now;
  return proof;
}

}  // namespace faultline::observe
