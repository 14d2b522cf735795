#include "tests/oracle/way.hpp"

namespace faultline::oracle {

Result<model::Node*> Way::reach(Connection& connection) {
  const Error silence{ErrorCode::timeout, "no response from " + connection.address};
  if (drops(connection.address)) return silence;
  if (is_reset) {
    connection.host = 0;
    return Error{ErrorCode::unavailable, "connection refused"};
  }
  if (connection.host == 0) {
    const int host = one_address_ ? next_behind_balancer() : World::host_at(connection.address);
    if (!world_.hosts().contains(host) || !world_.hosts().at(host).node) {
      return Error{ErrorCode::unavailable, "connection refused"};
    }
    connection.host = host;
    connection.starts = world_.hosts().at(host).starts;
    ++connection.generation;
  }
  const auto& host = world_.hosts().at(connection.host);
  if (!host.node || host.starts != connection.starts) {
    connection.host = 0;
    return Error{ErrorCode::unavailable, "the connection was closed"};
  }
  if (host.paused) return silence;
  return host.node.get();
}

Result<model::Node*> Way::reach_sql(Connection& connection) {
  const bool was_open = connection.host != 0;
  auto node = reach(connection);
  if (node && lacks_password) {
    connection.host = 0;
    return Error{.code = ErrorCode::unauthorized,
                 .message = "login refused: password authentication failed",
                 .cause = ErrorCause::login_refused};
  }
  if (!node || (*node)->phase() == model::Phase::serving) return node;
  const bool drains = (*node)->phase() == model::Phase::draining;
  if (drains && was_open) return node;
  connection.host = 0;
  if (drains) return Error{ErrorCode::unavailable, "server is not accepting clients"};
  return Error{ErrorCode::timeout, "no response from " + connection.address};
}

bool Way::drops(const std::string& address) const {
  return cut_off || (one_address_ && address != kBalancer);
}

int Way::next_behind_balancer() {
  const auto hosts = static_cast<int>(world_.hosts().size());
  for (int tried = 0; tried < hosts; ++tried) {
    turn_ = turn_ % hosts + 1;
    const auto* node = world_.awake(turn_);
    if (node != nullptr && is_ready(*node)) return turn_;
  }
  return 0;
}

bool is_ready(const model::Node& node) {
  const auto record = node.liveness(node.self());
  return node.phase() == model::Phase::serving && record && record->membership == "active" &&
         node.live_now();
}

}  // namespace faultline::oracle
