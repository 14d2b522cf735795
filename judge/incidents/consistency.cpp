#include "judge/incidents/consistency.hpp"

#include <algorithm>
#include <cstdint>

namespace faultline::judge {

void WriteCheck::add(const Sample* before, const Sample& sample, WallTime started, bool in_window) {
  const bool restarted = before != nullptr && before->boot != sample.boot;
  const bool begun = sample.at > started;
  if (restarted) ledger_.reset();
  if (restarted && !begun) writes_.reset();
  restarted_ |= restarted && begun;
  if (const auto& id = sample.cluster.cluster_id) {
    const bool is_other = begun && cluster_id_ && cluster_id_ != id;
    if (is_other && writes_) left_behind_ = writes_->acknowledged;
    cluster_id_ = id;
  }
  // Only a restarted probe needs this. Otherwise the probe itself counts the writes that it misses.
  if (restarted_ && writes_) writes_->lost = std::max(writes_->lost, left_behind_);
  if (!sample.ledger) return;
  const LedgerCounts now = *sample.ledger;
  // The counts begin at 0 with each start of the exporter.
  LedgerCounts base = before == nullptr ? now : before->ledger.value_or(LedgerCounts{});
  if (restarted) base = {};
  const auto added = [&](auto count) {
    return std::max<std::int64_t>(0, now.*count - base.*count);
  };
  ledger_ = now;
  const bool is_first = !writes_;
  if (is_first) writes_.emplace().read_back = false;
  if (begun) writes_->lost += added(&LedgerCounts::lost);
  if (begun) reads_.stale += added(&LedgerCounts::stale_reads);
  if (begun && in_window && before != nullptr && before->at >= started)
    reads_.checked += added(&LedgerCounts::reads_checked);
  reads_.checked = std::max(reads_.checked, reads_.stale);
  if (!in_window) return;
  if (!sample.calm) acknowledged_while_wrong_ = now.acknowledged;
  if (is_first) return;  // The counts since the previous sample are older than the report.
  writes_->acknowledged += now.acknowledged - base.acknowledged;
  // An earlier loss is not this incident's, but the writes until then cannot be called safe.
  if (!begun && now.lost > base.lost) writes_->acknowledged = 0;
  writes_->phantom += now.phantom - base.phantom;
  writes_->ambiguous += now.ambiguous - base.ambiguous;
}

bool WriteCheck::is_done(WallTime to, WallTime now) const {
  constexpr std::chrono::seconds kWaitMax{30};
  if (!ledger_ || !ledger_->checked_from || now - to >= kWaitMax) return true;
  return ledger_->checked_until >= to && ledger_->checked_until <= now;
}

void WriteCheck::finish(WallTime started, WallTime to, Coverage& coverage) {
  if (!writes_) return;
  const auto ledger = ledger_.value_or(LedgerCounts{});
  const auto missing = [&](WallTime from, WallTime until, UnseenCause why) {
    coverage.add(std::clamp(from, started, to), std::clamp(until, started, to), UnseenPart::writes,
                 why);
  };
  if (!ledger.checked_from) {
    writes_->read_back =
        !restarted_ && ledger.read_back + ledger.lost >= acknowledged_while_wrong_ && ledger_;
    if (writes_->read_back == false) missing(started, to, UnseenCause::not_in_recording);
  } else if (restarted_ || *ledger.checked_from > started) {
    // After a restart the probe's times prove nothing: the clock may have been set back meanwhile.
    missing(started, *ledger.checked_from > started ? *ledger.checked_from : to,
            UnseenCause::writes_unknown);
  } else if (ledger.checked_until < to) {
    missing(ledger.checked_until.value_or(started), to, UnseenCause::table_unread);
  } else {
    writes_->read_back = true;
  }
}

void follow_partitions(std::vector<Partition>& partitions, const Sample& sample) {
  constexpr std::size_t kPartitionsMax = 20;
  // A shorter partition is dropped, because the faults of one request take effect one at a time.
  constexpr milliseconds kInPassing{1'000};
  const auto& now = sample.partition;
  if (!partitions.empty() && !partitions.back().until) {
    Partition& last = partitions.back();
    if (now && now->since == last.since) {
      last = *now;
      return;
    }
    last.until = sample.at;
    if (sample.at - last.since < kInPassing) partitions.pop_back();
  }
  if (now && partitions.size() < kPartitionsMax) partitions.push_back(*now);
}

}  // namespace faultline::judge
