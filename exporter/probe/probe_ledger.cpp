#include "exporter/probe/probe_ledger.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <utility>

#include "common/base/result.hpp"

namespace faultline::sources {

WriteEnd judge_write(const Error& error) {
  // An SQLSTATE is the server's own no; everything else is silence.
  // A privilege is looked for before anything is done. What is called unauthorized may have
  // been a session that broke under the statement.
  if (error.code == ErrorCode::forbidden) return WriteEnd::refused;
  if (error.code != ErrorCode::upstream) return WriteEnd::ambiguous;
  const auto state = error.sqlstate.text();
  // Classes in which nothing was done: wrong statement, data, rights, names, state of the
  // session; and a transaction that must be tried again because it was rolled back, or that was
  // one too many for the licence or for server.max_open_transactions_per_gateway.
  constexpr std::array<std::string_view, 8> kNothingDone{"22", "23", "25", "26",
                                                         "28", "34", "3D", "42"};
  const bool refused = state == "40001" || state == "XXC02" || state == "53400" ||
                       std::any_of(kNothingDone.begin(), kNothingDone.end(),
                                   [&](std::string_view kind) { return state.starts_with(kind); });
  return refused ? WriteEnd::refused : WriteEnd::ambiguous;
}

ProbeLedger::ProbeLedger(const Clock& clock) : clock_(clock) {
  counts_.checked_from = clock.wall();
}

std::optional<ProbeWrite> ProbeLedger::begin_write(const ProbeRing& id) {
  auto& ring = rings_[id];
  auto chosen = ring.slots.end();  // An empty one, or else the oldest that was read back.
  const auto rank = [](const Slot& slot) { return std::pair{slot.held != 0, slot.change}; };
  // A refused write waits for a read too, but never so that the ring fills up.
  const auto& read = last_reads_.at(id.part);
  auto looked_at = read ? read->change : 0;
  if (ring.slots.size() >= kSlotsMax / 2) looked_at = last_change_;
  std::int64_t free = 0;
  for (auto at = ring.slots.begin(); at != ring.slots.end(); ++at) {
    const auto& slot = at->second;
    if (slot.in_flight || slot.unresolved_since || (slot.held != 0 && !slot.read_back)) continue;
    if (slot.missed_since || (slot.tried != 0 && slot.change > looked_at)) continue;
    if (free++ == 0 || rank(slot) < rank(chosen->second)) chosen = at;
  }
  if (free == 0 || (chosen->second.held != 0 && free <= kRowsKept)) {
    if (ring.slots.size() >= kSlotsMax) return std::nullopt;
    chosen = ring.slots.emplace(ring.next++, Slot{}).first;
  }
  chosen->second.tried = ++last_seq_;
  chosen->second.in_flight = true;
  return ProbeWrite{id, chosen->first, last_seq_};
}

ProbeLedger::Slot& ProbeLedger::end_flight(const ProbeWrite& write) {
  auto& slot = rings_[write.ring].slots[write.slot];
  FAULTLINE_ENSURE(slot.in_flight && slot.tried == write.seq, "a write ends once");
  slot.in_flight = false;
  slot.change = ++last_change_;
  return slot;
}

void ProbeLedger::cancel_write(const ProbeWrite& write) { end_flight(write).tried = 0; }

void ProbeLedger::end_write(const ProbeWrite& write, WriteEnd end) {
  auto& ring = rings_[write.ring];
  auto& slot = end_flight(write);
  if (end == WriteEnd::acknowledged) {
    ++counts_.acknowledged;
    slot.held = std::exchange(slot.tried, 0);
    slot.held_since = clock_.wall();
    slot.read_back = false;
    newest_.insert_or_assign(write.ring.node, std::pair{write, clock_.steady()});
  } else if (end == WriteEnd::refused) {
    ++counts_.refused;
  } else if (ring.unresolved < kUnresolvedMax) {
    ++counts_.ambiguous;
    ++ring.unresolved;
    slot.unresolved_since = clock_.steady();
  } else {
    ring.slots.erase(write.slot);  // For good: the write may still land there.
  }
}

ProbeLedger::Read ProbeLedger::begin_read(std::size_t part) const {
  return {part, last_change_, clock_.wall(), clock_.steady()};
}

std::optional<ProbeWrite> ProbeLedger::newest_write(NodeId reader) const {
  const auto newest = std::ranges::max_element(newest_, {}, [&](const auto& one) {
    constexpr milliseconds kHeadStart{2'500};
    return one.second.second + (one.first != reader ? kHeadStart : milliseconds{0});
  });
  return newest == newest_.end() ? std::nullopt : std::optional{newest->second.first};
}

std::int64_t ProbeLedger::end_read(const Read& read, const Rows& found) {
  const auto lost_before = counts_.lost;
  ++last_read_;
  bool is_check = false;
  for (auto& [id, ring] : rings_) {
    if (id.part != read.part || (read.only && read.only->ring != id)) continue;
    for (auto at = ring.slots.begin(); at != ring.slots.end();) {
      const auto current = at++;
      auto& slot = current->second;
      if (read.only && read.only->slot != current->first) continue;
      if (slot.in_flight || slot.change > read.change) continue;
      const auto row = found.find({id.node, current->first});
      const auto since = slot.unresolved_since;
      is_check = is_check || (slot.held != 0 && id.node != read.through);
      compare(slot, row == found.end() ? 0 : row->second, read);
      if (!since || slot.missed_since) continue;
      if (slot.unresolved_since && read.steady - *since < kWatch) continue;
      --ring.unresolved;
      if (!slot.unresolved_since) continue;
      ++counts_.absent;
      ring.slots.erase(current);  // For good, as above.
    }
  }
  // A node that misses its own write is no better.
  if (read.through && (is_check || misses_.contains(last_read_))) {
    ++counts_.reads_checked;
    ++reads_[*read.through].checked;
  }
  forget_misses(read.part);
  auto& last = last_reads_.at(read.part);
  const bool is_proof = !read.only && !is_in_doubt(read.part);
  if (is_proof && (!last || last->steady < read.steady)) last = read;
  return counts_.lost - lost_before;
}

void ProbeLedger::compare(Slot& slot, std::int64_t found, const Read& read) {
  const bool is_tried = slot.tried != 0 && found == slot.tried;
  if (is_tried || (slot.held != 0 && found == slot.held)) {
    // A read that began before the miss shows nothing: the row may have gone between the two.
    if (slot.missed_since && read.steady < *slot.missed_since) return;
    if (is_tried) {
      // It hides whether a row that was missed was there.
      if (slot.missed_since) ++counts_.lost;
      ++(slot.unresolved_since ? counts_.landed : counts_.phantom);
      slot = {found, clock_.wall(), true, 0, false, {}, ++last_change_};
      return;
    }
    count_stale(slot, read);
    if (!std::exchange(slot.read_back, true)) ++counts_.read_back;
  } else if (slot.held == 0 || doubts(slot, found, read)) {
    return;
  } else if (clock_.wall() - slot.held_since < kRowAgeMax - std::chrono::hours{1}) {
    slot.held = 0;
    ++counts_.lost;
  } else {
    slot.held = 0;
    // Another exporter may have deleted it, by a clock that is a little ahead.
    counts_.checked_from = std::max(*counts_.checked_from, slot.held_since + milliseconds{1});
  }
  slot.missed_since.reset();
  slot.missed_by.clear();
}

bool ProbeLedger::doubts(Slot& slot, std::int64_t found, const Read& read) {
  if (!read.through) return false;
  if (slot.missed_since && read.steady - *slot.missed_since >= kDoubtFor) return false;
  if (!slot.missed_since) slot.missed_since = clock_.steady();
  in_doubt_.at(read.part) = true;
  if (found > slot.held) return true;  // No write of ours: somebody has changed the row.
  misses_.try_emplace(last_read_, Miss{read.part, *read.through, clock_.steady()});
  slot.missed_by.push_back(last_read_);
  return true;
}

/// Each read counts once, however many rows it missed.
void ProbeLedger::count_stale(const Slot& slot, const Read& read) {
  for (const auto number : slot.missed_by) {
    const auto miss = misses_.find(number);
    if (miss == misses_.end() || read.steady < miss->second.answered_at) continue;
    ++counts_.stale_reads;
    ++reads_[miss->second.through].stale;
    counts_.stale_at = clock_.wall();
    misses_.erase(miss);
  }
}

/// Those that no row waits for any more.
void ProbeLedger::forget_misses(std::size_t part) {
  if (!std::exchange(in_doubt_.at(part), false)) return;
  std::set<std::int64_t> open;
  for (const auto& [id, ring] : rings_) {
    if (id.part != part) continue;
    for (const auto& [index, slot] : ring.slots) {
      if (slot.missed_since) in_doubt_.at(part) = true;
      open.insert(slot.missed_by.begin(), slot.missed_by.end());
    }
  }
  std::erase_if(misses_, [&](const auto& miss) {
    return miss.second.part == part && !open.contains(miss.first);
  });
}

bool ProbeLedger::is_in_doubt(std::size_t part) const { return in_doubt_.at(part); }

bool ProbeLedger::has_missed(std::size_t part, NodeId node) const {
  return std::ranges::any_of(misses_, [&](const auto& miss) {
    return miss.second.part == part && miss.second.through == node;
  });
}

void ProbeLedger::count_reads(NodeId node, NodeProbe& probe) const {
  const auto found = reads_.find(node);
  if (found == reads_.end()) return;
  probe.reads_checked = found->second.checked;
  probe.stale_reads = found->second.stale;
}

LedgerCounts ProbeLedger::counts() {
  // After the clock was set back, neither time may lie in what is the future now.
  const auto now = begin_read(0);
  counts_.checked_from = std::min(*counts_.checked_from, now.wall);
  auto counts = counts_;
  for (const auto& [id, ring] : rings_) counts.unresolved += ring.unresolved;
  auto until = now.wall;
  for (const auto& read : last_reads_) {
    if (!read) return counts;
    const auto age = std::chrono::ceil<milliseconds>(now.steady - read->steady);
    until = std::min({until, read->wall, now.wall - age});
  }
  counts.checked_until = until;
  return counts;
}

}  // namespace faultline::sources
