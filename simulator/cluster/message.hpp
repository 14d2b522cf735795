#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "simulator/cluster/types.hpp"

namespace faultline::sim::cluster {

// The messages between nodes. Each is one length-prefixed frame with its index in `Message` and its
// fields in order. They are never stored. Whoever changes them also changes kPeerMagic.

struct Prepare {
  RangeNumber range = 0;
  Ballot ballot;
  std::uint64_t against = 0;  ///< The sequence of the lease that it takes unasked; 0: none.
  std::uint64_t index = 0;    ///< The candidate's latest change.
};
struct Promise {
  RangeNumber range = 0;
  Ballot ballot;    ///< The requested one.
  Ballot promised;  ///< If higher than `ballot`, the request was refused.
  bool granted = false;
  Copy copy;
};
/// Either the whole copy, or one change to `index - 1`.
struct Accept {
  RangeNumber range = 0;
  Ballot ballot;
  std::uint64_t index = 0;
  bool whole = false;
  Change change;
  RangeState state;
  Time snapshot_takes = 0;  ///< See RangeLoad; 0: the range is small and idle.
};
struct Accepted {
  RangeNumber range = 0;
  Ballot ballot;
  Ballot promised;
  std::uint64_t index = 0;  ///< The follower's latest change.
  bool granted = false;     ///< False with promised == ballot: the follower needs the whole copy.
  bool awaits_snapshot = false;
};
/// Offers the lease, if it still has that sequence.
struct TakeLease {
  RangeNumber range = 0;
  std::uint64_t sequence = 0;
};
/// Removes the receiver's replica.
struct DropReplica {
  RangeNumber range = 0;
  std::int64_t generation = 0;
};

struct Info {
  std::string key, value;
  Time written_at = 0;
  Time ttl = 0;  ///< 0: does not expire.
};
struct GossipInfos {
  std::vector<Info> infos;
};
/// A leaseholder's promise that no change after `index` has a time up to `time`.
struct ClosedTime {
  RangeNumber range = 0;
  Ballot ballot;
  std::uint64_t index = 0;
  Time time = 0;
};
struct Ping {
  Time sent_at = 0;
  bool reply = false;
  std::vector<StoreNumber> stores;  ///< The sender's running stores.
  std::vector<ClosedTime> closed = {};
};
/// The first message on every connection. Node 0: not in a cluster yet.
struct Hello {
  NodeNumber node = 0;
  std::string cluster_id;
  std::string address;
};
struct JoinRequest {
  std::string address;
  std::string token;  ///< One per process, so that a repeated request gets the same id.
};
struct JoinReply {
  NodeNumber node = 0;
  StoreNumber store = 0;  ///< For its first store. The node gets ids for the others later.
  std::string cluster_id;
};
/// Drains the receiver.
struct DrainNode {
  NodeNumber node = 0;
};

using Message =
    std::variant<Hello, Ping, GossipInfos, Prepare, Promise, Accept, Accepted, TakeLease,
                 DropReplica, KvRequest, KvReply, JoinRequest, JoinReply, DrainNode>;

/// A larger frame closes the connection.
constexpr std::size_t kMessageBytesMax = 16U << 20U;

[[nodiscard]] std::string encode(const Message& message);
/// Nothing if the text is not a valid message.
[[nodiscard]] std::optional<Message> decode(std::string_view text);

[[nodiscard]] std::string encode_liveness(const Liveness& record);
[[nodiscard]] std::optional<Liveness> decode_liveness(const std::string& text);
[[nodiscard]] std::string encode_descriptor(const Descriptor& descriptor);
[[nodiscard]] std::optional<Descriptor> decode_descriptor(const std::string& text);
[[nodiscard]] std::string encode_store(const StoreDescriptor& store);
[[nodiscard]] std::optional<StoreDescriptor> decode_store(const std::string& text);
[[nodiscard]] std::string encode_node(const NodeDescriptor& node);
[[nodiscard]] std::optional<NodeDescriptor> decode_node(const std::string& text);

}  // namespace faultline::sim::cluster
