#include "judge/clients/node_clients.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <string>
#include <utility>

#include "common/base/maps.hpp"
#include "common/base/text.hpp"
#include "judge/clients/clients.hpp"

namespace faultline::judge {

namespace {

ClientsCode code_of_clients(const NodeView& node, bool measured, std::optional<double> failed) {
  const auto code = node.status.code;
  if (code == NodeCode::paused || code == NodeCode::silent) return ClientsCode::wait;
  if (code == NodeCode::down || node.process.state == ProcessState::unreachable) {
    return ClientsCode::not_connected;
  }
  if (!failed) return measured ? ClientsCode::idle : ClientsCode::unknown;
  if (*failed >= 1) return ClientsCode::all_fail;
  return *failed > 0 ? ClientsCode::some_fail : ClientsCode::succeed;
}

ClientsOfNode clients_of_node(const NodeView& node, bool measured, const NodeShare& share) {
  const auto code = code_of_clients(node, measured, share.failed);
  const bool suffer =
      code == ClientsCode::wait || code == ClientsCode::some_fail || code == ClientsCode::all_fail;
  return {code, share.failed, suffer && !share.counted};
}

/// Returns the mean of the shares that `share_in` knows for the rows.
std::optional<double> mean_share(const std::vector<ClientRow>& rows, const auto& share_in) {
  double sum = 0;
  double known = 0;
  for (const std::optional<double> share : rows | std::views::transform(share_in)) {
    sum += share.value_or(0);
    known += share ? 1 : 0;
  }
  return known > 0 ? std::optional{round_to(sum / known, 3)} : std::nullopt;
}

}  // namespace

/// Adds the last period. Writes that succeeded before a partition, or before the probe's table lost
/// quorum, say nothing about the time since, so "none failed" then turns into "not known".
void ClientsOfNodes::remember(ClientRow row, const Sample& sample) {
  constexpr std::chrono::seconds kLately{4};
  if (trouble_since_ > sample.at) trouble_since_.reset();  // The clock was set back.
  note_since(trouble_since_, sample.partition || sample.outage.probe_table, sample.at);
  if (row.from < trouble_since_ && row.all_failed_share == 0) {
    row.all_failed_share.reset();
    row.nodes.clear();
  }
  // If nothing is known of the last period, the earlier ones are out of date too.
  if (!row.all_failed_share && row.nodes.empty()) recent_.clear();
  // The same period is in several snapshots, and the clock may have been set back.
  std::erase_if(recent_, [&](const ClientRow& one) {
    return one.at >= row.at || one.at + kLately <= row.at;
  });
  recent_.push_back(std::move(row));
}

void ClientsOfNodes::judge(ClusterSnapshot& snapshot, const Sample& sample, ClientRow last) {
  snapshot.judgement.clients = last.figures;
  remember(std::move(last), sample);
  const ClientRow& row = recent_.back();
  const auto source = row.figures.source;
  for (auto& node : snapshot.nodes) {
    const bool counted = source != ClientSource::probe || !is_avoided(node, snapshot.nodes);
    const bool measured = row.nodes.contains(node.id);
    const auto now = value_at(row.nodes, node.id).value_or(NodeShare{{}, counted});
    // A node that is counted omits the periods in which it was not, as the figure of all does.
    const auto lately = mean_share(recent_, [&](const ClientRow& period) {
      const auto own = value_at(period.nodes, node.id).value_or(NodeShare{});
      return measured && (own.counted || !now.counted) ? own.failed : std::nullopt;
    });
    node.status.clients_now = clients_of_node(node, measured, now);
    node.status.clients = clients_of_node(node, measured, {lately, now.counted});
    if (node.status.clients->code != ClientsCode::not_connected) continue;
    // A node that is down has no clients, so these failures must not show after its return.
    for (auto& period : recent_) period.nodes.erase(node.id);
  }
  snapshot.judgement.all_clients = all_now(sample.seems_to_have_quorum());
}

AllClientsNow ClientsOfNodes::all_now(bool has_quorum) const {
  const ClientRow& last = recent_.back();
  std::vector<std::string> failing;
  for (const auto& side : last.sides) {
    if (std::ranges::any_of(recent_, [&](const auto& row) { return row.fails_on(side.nodes); }))
      failing.push_back(side.where);
  }
  AllClientsNow now{last.all_failed_share, ""};
  if (now.failed_share <= 0 || failing.empty()) return now;
  if (has_quorum) now.where = "all " + listed(failing);
  if (failing.size() == last.sides.size()) now.where = "on every side";
  return now;
}

RecentClients ClientsOfNodes::recent(const ClusterSnapshot& snapshot) const {
  const bool is_known = !recent_.empty() && recent_.back().all_failed_share;
  const auto& judgement = snapshot.judgement;
  const bool in_outage = snapshot.outage.tables_unavailable > 0 ||
                         judgement.ranges_without_quorum > 0 ||
                         judgement.headline.code == HeadlineCode::quorum_lost;
  return {is_known ? mean_share(recent_, &ClientRow::all_failed_share) : std::nullopt, in_outage};
}

}  // namespace faultline::judge
