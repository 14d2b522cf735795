#include "judge/consistency.hpp"

#include <algorithm>
#include <cstdint>

#include "common/report/sentences.hpp"

namespace faultline::judge {

std::optional<StoryLine> Consistency::add(const Sample* before, const Sample& sample,
                                          WallTime started, bool in_window) {
  if (sample.at < started) return std::nullopt;
  if (in_window) add_partition(sample);
  if (before == nullptr || !sample.ledger || sample.at == started) return std::nullopt;
  const LedgerCounts base = counted_before(before, sample);
  const auto stale = std::max<std::int64_t>(0, sample.ledger->stale_reads - base.stale_reads);
  const bool is_first = reads_.stale == 0 && stale > 0;
  reads_.stale += stale;
  if (in_window && before->at >= started) {
    reads_.checked += std::max<std::int64_t>(0, sample.ledger->reads_checked - base.reads_checked);
  }
  reads_.checked = std::max(reads_.checked, reads_.stale);
  if (!is_first) return std::nullopt;
  return StoryLine{
      sample.at,  LineCode::stale_reads,
      Tone::hurt, report::count(stale, "read", "reads") + " of the probe returned old data",
      {},         {},
      stale};
}

void Consistency::add_partition(const Sample& sample) {
  constexpr std::size_t kPartitionsMax = 20;
  // A shorter partition is dropped, because the faults of one request take effect one at a time.
  constexpr milliseconds kInPassing{1'000};
  const auto& now = sample.partition;
  if (!partitions_.empty() && !partitions_.back().until) {
    Partition& last = partitions_.back();
    if (now && now->since == last.since) {
      last = *now;
      return;
    }
    last.until = sample.at;
    if (sample.at - last.since < kInPassing) partitions_.pop_back();
  }
  if (now && partitions_.size() < kPartitionsMax) partitions_.push_back(*now);
}

void Consistency::write_to(report::Report& report) const {
  if (reads_.checked > 0) report.reads = reads_;
  report.partitions = partitions_;
}

}  // namespace faultline::judge
