#include "judge/node_clients.hpp"

#include <chrono>

#include "judge/clients.hpp"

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

}  // namespace

std::optional<double> ClientsOfNodes::failed_share(NodeId node, const ClientLoad& load) {
  constexpr std::chrono::seconds kLately{4};
  if (!load.valid || !load.at) {
    recent_.erase(node);
    return std::nullopt;
  }
  auto& periods = recent_[node];
  // The same period is in several snapshots, and the clock may have been set back.
  std::erase_if(
      periods, [&](const Period& one) { return one.at >= load.at || one.at + kLately <= load.at; });
  periods.push_back({*load.at, load.rate.value_or(0), load.errors.value_or(0)});
  Period sum;
  for (const auto& period : periods) {
    sum.rate += period.rate;
    sum.errors += period.errors;
  }
  return sum.rate > 0 ? std::optional{round_to(sum.errors / sum.rate, 3)} : std::nullopt;
}

void ClientsOfNodes::judge(ClusterSnapshot& snapshot, const ClientRow& row) {
  const auto source = snapshot.judgement.clients.source;
  for (auto& node : snapshot.nodes) {
    const auto& load = source == ClientSource::cluster ? node.traffic : node.clients;
    const bool counted = source != ClientSource::probe || !is_avoided(node, snapshot.nodes);
    node.status.clients = clients_of_node(node, load.valid, {failed_share(node.id, load), counted});
    const auto now = row.nodes.find(node.id);
    const bool measured = now != row.nodes.end();
    node.status.clients_now =
        clients_of_node(node, measured, measured ? now->second : NodeShare{{}, counted});
  }
}

}  // namespace faultline::judge
