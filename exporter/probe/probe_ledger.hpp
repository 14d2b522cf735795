#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline::sources {

/// The writes through one node to one part of the table.
struct ProbeRing {
  NodeId node;
  std::size_t part = 0;
  auto operator<=>(const ProbeRing&) const = default;
};

/// One write: into one of the ring's slots, with a number that no other has.
struct ProbeWrite {
  ProbeRing ring;
  std::int64_t slot = 0;
  std::int64_t seq = 0;
  bool operator==(const ProbeWrite&) const = default;
};

/// How a write ended for the one who sent it.
enum class WriteEnd : std::uint8_t { acknowledged, refused, ambiguous };

/// What an error says about a write that was sent. Refused only where the server surely
/// did nothing; 57014, 40003, 58C00, a broken connection, a deadline and whatever else is
/// unclear are ambiguous (recorded: five of five such writes landed 25 s later).
[[nodiscard]] WriteEnd judge_write(const Error& error);

/// Keeps account of every write, and of what reading back says about it. Pure state; the owner
/// guards it against other threads. It knows the writes of this run only, and `checked_from` says
/// so.
///
/// Each node has a ring of slots for each part of the table, each slot one row. No write hides what
/// became of another: a row is replaced only when it and `kRowsKept` newer ones were read back, and
/// never while an ambiguous write may still land in it. Until then every read must find it.
///
/// A read that misses an acknowledged write is either stale, or the write is lost. Later reads
/// decide: if one finds the write, the read was stale; if they still miss it after `kDoubtFor`, it
/// is lost.
class ProbeLedger {
 public:
  static constexpr std::size_t kParts = 16;
  static constexpr std::int64_t kRowsKept = 8;
  /// A ring grows to this size while it is not read back, and then takes no more writes.
  static constexpr std::size_t kSlotsMax = 256;
  /// Of one ring. Further ambiguous writes are neither counted nor looked for.
  static constexpr std::int64_t kUnresolvedMax = 32;
  /// An ambiguous write that is not there so long after it was sent is absent.
  static constexpr milliseconds kWatch{120'000};
  /// Longer than a follower read is behind, and enough to ask several nodes.
  static constexpr milliseconds kDoubtFor{5'000};
  /// Any exporter deletes rows of this age when it starts.
  static constexpr std::chrono::hours kRowAgeMax{24};

  explicit ProbeLedger(const Clock& clock);  ///< `clock` outlives this.

  /// Empty: the ring is full.
  [[nodiscard]] std::optional<ProbeWrite> begin_write(const ProbeRing& id);
  void end_write(const ProbeWrite& write, WriteEnd end);
  /// It was never sent: as if it had not begun.
  void cancel_write(const ProbeWrite& write);

  /// When a read of one part began.
  struct Read {
    std::size_t part = 0;
    std::int64_t change = 0;  ///< Slots that changed later are not judged by it.
    WallTime wall;
    SteadyTime steady;
    std::optional<NodeId> through = {};   ///< Empty: there is no table, so a miss is a loss.
    std::optional<ProbeWrite> only = {};  ///< It reads this row, and not the whole part.
  };
  using Rows = std::map<std::pair<NodeId, std::int64_t>, std::int64_t>;  ///< Node and slot to seq.
  [[nodiscard]] Read begin_read(std::size_t part) const;
  /// The last write that a node other than `reader` acknowledged; its own if the others have
  /// stopped.
  [[nodiscard]] std::optional<ProbeWrite> newest_write(NodeId reader) const;
  /// `found`: the rows of this run that it read. Returns how many writes it shows to be lost.
  std::int64_t end_read(const Read& read, const Rows& found);

  /// Whether a write in that part was missed, and it is open why; by a read through `node`.
  [[nodiscard]] bool is_in_doubt(std::size_t part) const;
  [[nodiscard]] bool has_missed(std::size_t part, NodeId node) const;

  [[nodiscard]] LedgerCounts counts();
  /// Sets the counts of the reads through that node.
  void count_reads(NodeId node, NodeProbe& probe) const;

 private:
  struct Slot {
    std::int64_t held = 0;  ///< What the row must be, unless it is `tried`; 0: anything.
    WallTime held_since;
    bool read_back = false;  ///< A read has found `held`.
    std::int64_t tried = 0;  ///< A later write that was not acknowledged; 0: none.
    bool in_flight = false;
    std::optional<SteadyTime> unresolved_since;  ///< `tried` is ambiguous.
    std::int64_t change = 0;
    std::optional<SteadyTime> missed_since = {};  ///< Reads miss `held`.
    std::vector<std::int64_t> missed_by = {};     ///< Those that had an older value, in `misses_`.
  };
  /// A read that may have been stale.
  struct Miss {
    std::size_t part = 0;
    NodeId through;
    SteadyTime answered_at;
  };
  struct ReadCounts {
    std::int64_t checked = 0;
    std::int64_t stale = 0;
  };
  struct Ring {
    std::map<std::int64_t, Slot> slots;
    std::int64_t next = 0;  ///< No write ever went into this slot.
    std::int64_t unresolved = 0;
  };

  Slot& end_flight(const ProbeWrite& write);
  void compare(Slot& slot, std::int64_t found, const Read& read);
  /// Whether it is too early to call the write lost.
  bool doubts(Slot& slot, std::int64_t found, const Read& read);
  void count_stale(const Slot& slot, const Read& read);
  void forget_misses(std::size_t part);

  const Clock& clock_;
  std::map<ProbeRing, Ring> rings_;
  std::array<std::optional<Read>, kParts> last_reads_;
  /// The last write that each node acknowledged, and when.
  std::map<NodeId, std::pair<ProbeWrite, SteadyTime>> newest_;
  std::map<std::int64_t, Miss> misses_;  ///< By the number of the read.
  std::array<bool, kParts> in_doubt_{};
  std::map<NodeId, ReadCounts> reads_;
  std::int64_t last_read_ = 0;
  std::int64_t last_seq_ = 0;
  std::int64_t last_change_ = 0;
  LedgerCounts counts_;
};

}  // namespace faultline::sources
