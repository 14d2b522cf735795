#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"
#include "common/cluster/states.hpp"

namespace faultline::wire {

// The frames of subprotocol faultline.v1, as text: schema/stream.schema.json.
// Pure; any thread.

/// What every frame says beside its own news: whose run, and the newest snapshot's number.
struct FrameHead {
  std::string boot;
  std::int64_t seq = 0;
  FAULTLINE_FIELDS(boot, seq);
  bool operator==(const FrameHead&) const = default;
};

FAULTLINE_ENUM(FrameType, hello, snapshot, delta, ranges, event, heartbeat);

[[nodiscard]] std::string hello_frame(const FrameHead& head, std::string_view server,
                                      milliseconds heartbeat);
/// `snapshot` is Snapshot JSON as text: it is long, and written once for all its uses.
[[nodiscard]] std::string snapshot_frame(const FrameHead& head, std::string_view snapshot);
/// `delta` as diff_snapshots makes it.
[[nodiscard]] std::string delta_frame(const FrameHead& head, std::int64_t base_seq,
                                      nlohmann::json delta);
[[nodiscard]] std::string event_frame(const FrameHead& head, const ClusterEvent& event);
/// `event` is the content of a frame that was read.
[[nodiscard]] std::string recorded_event_frame(const FrameHead& head, nlohmann::json event);
/// `ranges` as whole_ranges or diff_ranges makes it.
[[nodiscard]] std::string ranges_frame(const FrameHead& head, nlohmann::json ranges);
[[nodiscard]] std::string heartbeat_frame(const FrameHead& head, WallTime at);

/// A frame of this release or another, as it was read.
struct ParsedFrame {
  std::optional<FrameType> type;  ///< Empty: this release does not know it.
  FrameHead head;
  std::optional<std::int64_t> base_seq;  ///< Of a delta.
  /// When the snapshot was taken that it leads to. A delta within one millisecond does not say.
  std::optional<WallTime> at;
  /// The snapshot, the event, or what `apply_delta` and `apply_ranges` take. It stays JSON, so that
  /// fields which this release does not know are kept.
  nlohmann::json content;

  [[nodiscard]] bool continues(const FrameHead& before) const {
    return head.boot == before.boot && base_seq == before.seq;
  }
};

/// Only so much text is parsed or searched without a sign that it is ours. Parsing takes many times
/// the memory of the text.
inline constexpr std::size_t kForeignBytesMax = 1U << 20U;
/// Returns whether the line has the keys that every frame has. It does not parse the line.
[[nodiscard]] bool has_frame_keys(std::string_view line);
[[nodiscard]] inline bool is_worth_parsing(std::string_view line) {
  return line.size() <= kForeignBytesMax || has_frame_keys(line);
}

/// Fails with `malformed` for what is no JSON object, and with `invalid` for another version.
[[nodiscard]] Result<ParsedFrame> read_frame(std::string_view line);
/// An event of an unknown kind is read as a line of a node's log; one without a time gets `at`.
[[nodiscard]] ClusterEvent read_event(const nlohmann::json& event, WallTime at);

/// Which snapshot a document is.
struct SnapshotStamp {
  FrameHead head;
  WallTime at;
};
/// Empty if it lacks that, or the ids of its nodes, which deltas rely on.
[[nodiscard]] std::optional<SnapshotStamp> read_stamp(const nlohmann::json& snapshot);

/// What a client may say.
struct ClientRequest {
  enum class Kind : std::uint8_t { resync, ping, subscribe_ranges, unsubscribe_ranges };
  Kind kind = Kind::resync;
  std::optional<std::int64_t> follow = {};  ///< The range whose leaseholder a subscriber shows.
};

/// {"type":"resync"}, {"type":"ping"}, or {"type":"subscribe","ranges":true} (false ends it) with
/// an optional "follow"; other fields are ignored. Fails with `malformed` or `invalid` and the
/// field.
[[nodiscard]] Result<ClientRequest> read_client_request(std::string_view text);

}  // namespace faultline::wire
