#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "exporter/observe/evidence/raft_backlog.hpp"

namespace faultline::observe {

/// Holds one sample of the Raft backlog, summed over all leaders.
struct BacklogCount {
  ObserverTime at;
  std::size_t leaders = 0;
  std::int64_t entries = 0;
  std::int64_t probed = 0;
};

/// Learns how many entries the followers of a cluster usually lack, and how many are probed.
///
/// It learns while no node is doubted. More entries also become usual if they stay level, because
/// the followers then keep pace. A backlog that has come with a node's return takes longest.
///
/// It is a plain value, which the observer keeps between its runs.
class UsualBacklog {
 public:
  struct Context {
    bool is_usable = false;       ///< All nodes are there, and have counted since the last return.
    bool is_doubted = false;      ///< Some node may lack writes.
    bool follows_return = false;  ///< That doubt, or else the present, is soon after a return.
    bool only_lags = false;       ///< Entries are the only sign of a backlog.
    bool is_young = false;        ///< The first pages may still be on their way.
    std::optional<std::int64_t> underreplicated = {};
  };

  /// Takes the latest gauges. If only the entries keep a doubt alive, returns for how long they
  /// must stay level to become usual.
  std::optional<milliseconds> learn(const RaftBacklog& backlog, const Context& context,
                                    ObserverTime now);
  /// Forgets the samples, but not what was learnt from them.
  void interrupt() { counts_.clear(); }
  /// Returns the usual backlog, which is empty until one was learnt.
  [[nodiscard]] BacklogCount value() const { return usual_.value_or(BacklogCount{}); }

 private:
  /// Returns false if the stores have not updated their gauges since the last sample.
  bool add(const BacklogCount& count, milliseconds period);
  [[nodiscard]] BacklogCount median() const;
  [[nodiscard]] bool is_level_for(milliseconds period) const;

  std::optional<BacklogCount> usual_;
  std::vector<BacklogCount> counts_;
  bool counts_in_doubt_ = false;
  bool counts_by_status_ = false;
  std::int64_t underreplicated_at_first_ = 0;  ///< Such ranges, when `usual_` was first learnt.
  ObserverTime replicas_came_at_;              ///< When most of those had got their replicas.
};

}  // namespace faultline::observe
