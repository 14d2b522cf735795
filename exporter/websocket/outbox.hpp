#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "exporter/websocket/frame.hpp"
#include "exporter/websocket/publication.hpp"
#include "exporter/websocket/ranges_news.hpp"
#include "exporter/websocket/ws_upgrade.hpp"

namespace faultline::stream {

/// What one client still has to be sent. Snapshots replace one another, as do ranges, because
/// only the newest is true; events never do, because each is news. So its size is
/// bounded by the events, and a client that lets those pile up is dropped.
/// No I/O here; one thread.
class Outbox {
 public:
  Outbox(Protocol protocol, std::size_t events_max)
      : protocol_(protocol), events_max_(events_max) {}

  /// The publication's events and snapshot, or what this client needs instead: a
  /// delta is of no use to somebody who was not sent the one before. False when the
  /// client cannot keep up and must go.
  [[nodiscard]] bool offer(const Publication& publication);
  /// The snapshot whole, whatever was sent before.
  void offer_whole(const Publication& publication);
  /// What has changed of the ranges, or all of them if an earlier change still waits.
  void offer_change(const RangesNews& ranges);
  /// All of them, whatever was sent before.
  void offer_whole(const RangesNews& ranges);
  /// Anything else. False as above.
  [[nodiscard]] bool offer_news(Frame frame);

  [[nodiscard]] bool empty() const { return items_.empty(); }
  /// Removes and returns the message that is to be sent next.
  [[nodiscard]] Frame take();

 private:
  enum class Kind : std::uint8_t { picture, ranges, news };
  struct Item {
    Frame frame;
    Kind kind = Kind::news;
  };
  [[nodiscard]] bool is_waiting(Kind kind) const;
  /// In place of what waits of that kind.
  void put(Kind kind, const Frame& frame);

  Protocol protocol_;
  std::size_t events_max_;
  std::int64_t seq_ = -1;  // Of the newest picture put in.
  std::vector<Item> items_;
};

}  // namespace faultline::stream
