#include "cli/client/with_judgement.hpp"

#include <nlohmann/json.hpp>

#include "common/wire/json_write.hpp"

namespace faultline::cli {

client::Received<ClusterSnapshot> with_judgement(client::Received<ClusterSnapshot> state,
                                                 judge::Judge& judge) {
  if (state.document.contains("judgement")) return state;
  judge.see(state);
  state.document["judgement"] = wire::to_json(state.judgement);
  for (std::size_t i = 0; i < state.nodes.size(); ++i) {
    auto& node = state.document["nodes"][i];
    if (node.is_object()) node["status"] = wire::to_json(state.nodes[i].status);
  }
  return state;
}

}  // namespace faultline::cli
