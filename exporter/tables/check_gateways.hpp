#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "exporter/sources/roster.hpp"
#include "exporter/sql/session_pool.hpp"

namespace faultline::sources {

/// Keeps the sessions of the table checks: one on each of up to three nodes of the majority, or two
/// through a load balancer if no node can be reached directly. One thread uses it.
class CheckGateways {
 public:
  static constexpr std::size_t kSessionsMax = 3;

  /// Holds one session.
  struct Gateway {
    std::int64_t serial = 0;
    sql::SessionPool session;
    bool is_balanced = false;    ///< A load balancer chooses its node.
    std::optional<NodeId> node;  ///< Behind a load balancer, the node that last named itself.
    SteadyTime usable_at;        ///< When its node was last among the best to ask.
    bool is_usable = true;
    // Its user sets the remaining members.
    bool is_broken = false;         ///< It is to be replaced.
    SteadyTime resting_until = {};  ///< It is not used until then, after refusing every check.
    /// The keys whose last check it has refused, and when each may be sent through it again.
    std::map<std::string, SteadyTime> refused = {};
    bool is_brief = false;  ///< Its statement timeout has been shortened.
  };

  /// `roster` and `clock` outlive this.
  CheckGateways(const Roster& roster, sql::AsyncFactory dial, const Clock& clock)
      : roster_(roster), dial_(std::move(dial)), clock_(clock) {}

  /// Replaces the idle sessions that are broken, or whose nodes should no longer be asked.
  void update();
  [[nodiscard]] std::list<Gateway>& all() { return gateways_; }

 private:
  void add(std::vector<Member> usable);

  const Roster& roster_;
  const sql::AsyncFactory dial_;
  const Clock& clock_;
  std::list<Gateway> gateways_;
  std::map<std::string, SteadyTime> broken_at_;  ///< By address.
  SteadyTime add_at_;                            ///< No session is added before this time.
  std::int64_t serials_ = 0;
};

}  // namespace faultline::sources
