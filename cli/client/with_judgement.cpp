#include "cli/client/with_judgement.hpp"

#include <nlohmann/json.hpp>

#include "common/wire/json_write.hpp"
#include "common/wire/member_json.hpp"

namespace faultline::cli {

client::Received<ClusterSnapshot> with_judgement(client::Received<ClusterSnapshot> state,
                                                 judge::Judge& judge) {
  if (state.document.contains(wire::key_of<&ClusterSnapshot::judgement>())) return state;
  judge.see(state);
  state.document[wire::key_of<&ClusterSnapshot::judgement>()] = wire::to_json(state.judgement);
  for (std::size_t i = 0; i < state.nodes.size(); ++i) {
    auto& node = state.document[wire::key_of<&ClusterSnapshot::nodes>()][i];
    if (node.is_object())
      node[wire::key_of<&NodeView::status>()] = wire::to_json(state.nodes[i].status);
  }
  return state;
}

}  // namespace faultline::cli
