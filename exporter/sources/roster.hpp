#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"

namespace faultline::sources {

/// How a node answers, best first: whom to ask.
enum class Answering : std::uint8_t { ready, answers, unknown, silent };

/// Whether an SQL address leads to the cluster that is watched.
enum class Belonging : std::uint8_t {
  ours,
  unchecked,  ///< It was silent, so another process may be there now.
  foreign,
};

/// A node, or an address that may turn out to be one.
struct Member {
  std::optional<NodeId> id;
  std::string sql;  ///< Where we dial it; empty when only its HTTP address is known.
  std::optional<std::string> http;
  Answering answering = Answering::unknown;
  /// One node advertises `sql`, but another has answered there. So it is asked again who it is.
  bool is_disputed = false;
  bool operator==(const Member&) const = default;
};

/// The reason why an address is not used.
[[nodiscard]] inline std::string another_cluster_at(const std::string& address) {
  return "another cluster answers at " + address;
}

/// Whom the sources can ask. The observer writes it from its latest picture, the
/// sources read it: what one source learnt helps the others. Any thread.
class Roster {
 public:
  /// The addresses from the configuration, until more is known.
  Roster(const std::vector<std::string>& sql, const std::vector<std::string>& http);

  /// True if addresses changed (not only how they answer).
  bool set(std::vector<Member> members);
  [[nodiscard]] std::vector<Member> members() const;
  [[nodiscard]] std::size_t size() const;

  /// The nodes that are gone, or cut off from the majority.
  void set_out_of_reach(std::set<NodeId> nodes);
  /// The other members; all of them if none of those can be asked.
  [[nodiscard]] std::vector<Member> majority() const;

  /// Notes when the nodes' status will have something that the observer waits for.
  void set_status_due(std::optional<ObserverTime> due) {
    status_due_ = due.value_or(ObserverTime{});
  }
  [[nodiscard]] ObserverTime status_due() const { return status_due_; }

  /// Members with an SQL address, those that answer best first. With an owner,
  /// without those that other owners hold, so that two witnesses are two nodes. An address of no
  /// node, as a load balancer has, is open to all, and two that share an address may stay until
  /// another answers. Only owners, which check it, get an address of another cluster.
  [[nodiscard]] std::vector<Member> gateways(const std::optional<std::string>& owner) const;
  /// `owner` has its session there now; empty releases.
  void hold(const std::string& owner, const std::string& address);

  /// Notes that a node of `cluster_id` has answered at `address`. False if that is not the watched
  /// cluster, which is the first that answers. Node ids repeat between clusters, so nothing that
  /// such a node says may be used.
  [[nodiscard]] bool admit(const std::string& address, const std::string& cluster_id);
  [[nodiscard]] std::string cluster_id() const;
  [[nodiscard]] Belonging belonging(const std::string& address) const;
  /// Nothing answers at `address`.
  void note_silence(const std::string& address);

 private:
  [[nodiscard]] bool has_taken_over(const std::string& address) const;  // With mutex_ held.

  const std::vector<std::string> given_;
  std::atomic<ObserverTime> status_due_;
  mutable std::mutex mutex_;  // Guards the rest.
  std::vector<Member> members_;
  std::set<NodeId> out_of_reach_;
  std::map<std::string, std::string> held_;  ///< Owner to address.
  std::string cluster_id_;
  std::set<std::string> unchecked_;
  std::map<std::string, std::string> foreign_;  ///< Address to the id of its cluster.
};

}  // namespace faultline::sources
