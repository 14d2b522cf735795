#include "cli/client/with_judgement.hpp"

#include <nlohmann/json.hpp>

#include "common/wire/json_write.hpp"
#include "common/wire/snapshot_read.hpp"

namespace faultline::cli {

nlohmann::json with_judgement(nlohmann::json state, judge::Judge& judge) {
  if (state.contains("judgement")) return state;
  auto snapshot = wire::read_snapshot(state);
  judge.see(snapshot);
  state["judgement"] = wire::to_json(snapshot.judgement);
  for (std::size_t i = 0; i < snapshot.nodes.size(); ++i) {
    state["nodes"][i]["status"] = wire::to_json(snapshot.nodes[i].status);
  }
  return state;
}

}  // namespace faultline::cli
