// Builds the reading that the probe publishes once a second.
#include <algorithm>
#include <memory>
#include <utility>

#include "exporter/probe/probe.hpp"

namespace faultline::sources {

namespace {

/// Writes go to several ranges, so a node counts as failing only after this many fail in a row.
constexpr std::int64_t kWritesInARow = 8;

}  // namespace

void Probe::publish(SteadyTime now) {
  if (lanes_.empty()) return;
  bool changed = false;
  auto part = std::make_shared<ProbePart>();
  for (const auto& [id, lane] : lanes_) {
    changed = close_second(*lane, now) || changed;
    ledger_.count_reads(id, lane->probe);
    part->nodes.emplace(id, lane->probe);
    part->writes.emplace(id, lane->writes);
  }
  part->counted_at = wiring_.clock.wall();
  part->parts = parts_;
  part->ledger = ledger_.counts();
  part->ledger.rate = options_.rate;
  if (const auto before = latest().part;
      before && part->ledger.stale_reads > before->ledger.stale_reads) {
    log_->error("reads returned old data stale_reads={}", part->ledger.stale_reads);
  }
  part->lost_lately = lost_at_ && now - *lost_at_ < kLossIsNews;
  poll::Reading<ProbePart> reading{std::move(part), health(), ++seconds_};
  {
    const std::lock_guard lock(mutex_);
    reading_ = std::move(reading);
  }
  if (changed && wiring_.on_change) wiring_.on_change();
}

bool Probe::close_second(Lane& lane, SteadyTime now) {
  auto& probe = lane.probe;
  bool any = false;
  bool failing = false;
  for (std::size_t i = 0; i < kProbeOperations; ++i) {
    auto& ok = probe.operations.at(i).ok;
    const bool write = i == static_cast<std::size_t>(ProbeOperation::write);
    const bool worked = std::exchange(lane.worked.at(i), false) ||
                        (write && now - lane.write_worked_at < kWritesInARow * lane.write.every);
    const bool failed = std::exchange(lane.failed.at(i), false);
    any = any || worked || failed;
    if (worked || failed) ok = worked;
    if (i != static_cast<std::size_t>(ProbeOperation::select) && !table_.is_there()) ok.reset();
    failing = failing || ok == false;
  }
  if (!any && !probe.read_at) return false;
  const bool changed = !probe.read_at || failing != probe.failing_since.has_value();
  probe.read_at = wiring_.clock.wall();
  probe.valid = true;
  if (!failing) {
    probe.failing_since.reset();
    probe.reason = table_.error();
  } else if (!probe.failing_since) {
    probe.failing_since = probe.read_at;
  }
  return changed;
}

poll::ReadHealth Probe::health() const {
  poll::ReadHealth health;
  health.error.clear();
  for (const auto& [id, lane] : lanes_) {
    const auto& write = lane->probe.of(ProbeOperation::write);
    if (write.ok == true) health.ok = true;
    if (write.ok != true) health.error = lane->probe.reason;
    if (!write.took) continue;
    health.took_ms =
        std::max(health.took_ms.value_or(0), static_cast<double>(write.took->count()) / 1000.0);
  }
  if (health.ok) health.error.clear();
  if (!table_.error().empty()) health.error = table_.error();
  for (const auto& part : parts_) health.read_at = std::max(health.read_at, part.worked_at);
  return health;
}

poll::Reading<ProbePart> Probe::latest() const {
  const std::lock_guard lock(mutex_);
  return reading_;
}

}  // namespace faultline::sources
