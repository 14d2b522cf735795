#pragma once

#include <cstdint>
#include <string>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"
#include "tests/oracle/world.hpp"

namespace faultline::oracle {

/// The clocks of the machine on which the exporter and chaosd run.
class MachineClock final : public Clock {
 public:
  /// `world` outlives this.
  explicit MachineClock(const World& world) : world_(&world) {}

  [[nodiscard]] WallTime wall() const override { return from_ms(ms()) + jumped + waited; }
  /// Decades ahead of the real one, which some sources compare with their deadlines.
  [[nodiscard]] SteadyTime steady() const override {
    return SteadyTime{milliseconds{ms()} + waited};
  }

  milliseconds jumped{0};
  milliseconds waited{0};  ///< In a reader's copy: how long the current read has taken.

 private:
  [[nodiscard]] std::int64_t ms() const { return world_->now() / model::kMillisecond; }
  const World* world_;
};

/// The network between the exporter and the nodes.
class Way {
 public:
  static constexpr auto kBalancer = "balancer:26257";

  struct Connection {
    std::string address;
    int host = 0;  ///< 0: not connected.
    std::int64_t starts = 0;
    std::int64_t generation = 0;
  };

  /// `world` outlives this.
  Way(World& world, bool one_address) : world_(world), one_address_(one_address) {}

  /// The node that answers on the connection, which is opened if it has to be. `unavailable`: it is
  /// refused or was closed. `timeout`: nothing comes back.
  [[nodiscard]] Result<model::Node*> reach(Connection& connection);
  /// The same for SQL, for which a node takes connections from its start until it drains.
  [[nodiscard]] Result<model::Node*> reach_sql(Connection& connection);
  /// Whether packets to the address are dropped.
  [[nodiscard]] bool drops(const std::string& address) const;

  [[nodiscard]] World& world() const { return world_; }

  bool cut_off = false;
  bool is_reset = false;  ///< A firewall on our side answers every packet with a TCP reset.
  int gossip_host = 0;    ///< The last one that the exporter read gossip from.

 private:
  [[nodiscard]] int next_behind_balancer();

  World& world_;
  const bool one_address_;
  int turn_ = 0;
};

/// What /health?ready=1 says.
[[nodiscard]] bool is_ready(const model::Node& node);

}  // namespace faultline::oracle
