#pragma once

#include <cstdint>
#include <string>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"
#include "tests/oracle/blinding.hpp"
#include "tests/oracle/world.hpp"

namespace faultline::oracle {

/// Simulates the wall clock and the steady clock of the machine that runs the exporter and chaosd.
class MachineClock final : public Clock {
 public:
  /// `world` must outlive this object.
  explicit MachineClock(const World& world) : world_(&world) {}

  [[nodiscard]] WallTime wall() const override { return from_ms(ms()) + jumped + waited; }
  /// Returns a time decades ahead, as some sources compare their deadlines with the real clock.
  [[nodiscard]] SteadyTime steady() const override {
    return SteadyTime{milliseconds{ms()} + waited};
  }

  milliseconds jumped{0};
  milliseconds waited{0};  ///< In a source's own copy, how long its current read has taken.

 private:
  [[nodiscard]] std::int64_t ms() const { return world_->now() / model::kMillisecond; }
  const World* world_;
};

/// Simulates the network between the exporter and the nodes.
class Way {
 public:
  static constexpr auto kBalancer = "balancer:26257";

  struct Connection {
    std::string address;
    int host = 0;  ///< 0 while not connected.
    std::int64_t starts = 0;
    std::int64_t generation = 0;
  };

  /// `world` must outlive this object.
  Way(World& world, bool one_address) : world_(world), one_address_(one_address) {}

  /// Returns the node that answers on the connection, and connects first if necessary. Fails with
  /// `unavailable` if the connection is refused or was closed, and with `timeout` on silence.
  [[nodiscard]] Result<model::Node*> reach(Connection& connection);
  /// Works like `reach`, but for SQL: a node accepts connections from its start until it drains.
  [[nodiscard]] Result<model::Node*> reach_sql(Connection& connection);
  /// Returns whether packets to the address are dropped.
  [[nodiscard]] bool drops(const std::string& address) const;

  [[nodiscard]] World& world() const { return world_; }

  Blinding blinding;
  bool cut_off = false;
  bool lacks_password = false;
  bool is_reset = false;  ///< A firewall on our side answers every packet with a TCP reset.
  int gossip_host = 0;    ///< The host that the exporter last read gossip from.

 private:
  [[nodiscard]] int next_behind_balancer();

  World& world_;
  const bool one_address_;
  int turn_ = 0;
};

/// Returns whether the node would answer /health?ready=1 with 200.
[[nodiscard]] bool is_ready(const model::Node& node);

}  // namespace faultline::oracle
