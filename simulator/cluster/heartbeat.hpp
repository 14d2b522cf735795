#pragma once

#include <string>

#include "simulator/cluster/types.hpp"

namespace faultline::sim::cluster {

class Node;

/// Renews this node's liveness record: every 4.5 s it writes a new expiration, 9 s ahead, to the
/// liveness range. The write times out after 4.5 s. If the liveness range has no quorum, the record
/// expires and the node is not live.
class Heartbeat {
 public:
  explicit Heartbeat(Node& host) : host_(host) {}

  /// Starts from the record in the liveness range (empty: none).
  void start(const std::string& record_text);
  void drain();
  void step();

  [[nodiscard]] bool started() const { return started_; }
  [[nodiscard]] std::int64_t successes() const { return successes_; }
  [[nodiscard]] std::int64_t failures() const { return failures_; }
  [[nodiscard]] bool in_flight() const { return in_flight_; }

 private:
  void beat();
  void settled(const KvReply* reply, const Liveness& sent, const std::string& text);

  Node& host_;
  Liveness record_;
  std::string text_;  ///< The last known row. The next write fails if it has changed.
  bool begun_ = false, started_ = false, in_flight_ = false, draining_ = false;
  Time next_at_ = 0;
  std::int64_t successes_ = 0, failures_ = 0;
};

}  // namespace faultline::sim::cluster
