#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/cluster/impact.hpp"
#include "common/cluster/names.hpp"

namespace faultline {

/// Says how far a node's restart has come. `restarting` lasts from the start of the node's command
/// until the node is up with a newer start time.
FAULTLINE_ENUM(RestartStage, not_restarted, restarting, catching_up, restarted);

struct NodeRestart {
  NodeId node_id;
  RestartStage stage = RestartStage::not_restarted;
  std::optional<std::int64_t> batch = {};  ///< From 1; empty if this run has not run `command`.
  std::vector<std::string> command = {};   ///< Empty if the node is down and its address unknown.
  std::string version = {};
  std::optional<bool> up = {};
  std::optional<milliseconds> down = {};
  std::optional<milliseconds> catch_up = {};
  std::string output = {};    ///< The end of the command's output, unless the node has restarted.
  std::string evidence = {};  ///< Says in words what showed that the node has restarted.
  FAULTLINE_FIELDS(node_id, stage, batch, command, version, up, down, catch_up, output, evidence);
};

FAULTLINE_ENUM(RestartResult, done, planned, failed, cannot_tell, interrupted);

/// The summary that `faultline rolling-restart --output json` prints.
struct RestartSummary {
  RestartResult result = RestartResult::cannot_tell;
  std::string reason;
  std::string cluster = {};         ///< The cluster's state at the end, in words.
  std::string started_before = {};  ///< The value of --started-before that resumes this run.
  bool reserved = false;
  std::vector<NodeRestart> nodes = {};
  std::vector<std::string> reservations = {};  ///< Ids of the reservations that remain.
  AnswerOrigin origin = {};
  static constexpr int kVersion = 1;
  FAULTLINE_FIELDS(result, reason, cluster, started_before, reserved, nodes, reservations, origin);
};

}  // namespace faultline
