// How a worker handles ownership marks: see Fault::needs_mark.
//
// The journal is written before a fault begins. Its mark is written when the effect is proven,
// before the fault becomes active: earlier it would delay the fault. So a fault cannot be healed
// without its journal if chaosd died between the effect and the mark. A drain is marked before it
// begins, and again when it is proven.
#include <algorithm>

#include "chaosd/lifecycle/fault_worker.hpp"
#include "chaosd/lifecycle/reconcile.hpp"
#include "chaosd/runtime/fault_point.hpp"

namespace faultline::chaos {

namespace {

constexpr milliseconds kMarkLimit{5000};

}  // namespace

Status FaultWorker::put_mark(Job& job) {
  if (marks() == nullptr || !fault_of(job.record.view.kind).needs_mark()) {
    job.progress.marked = true;  // It needs none.
    return kDone;
  }
  fault_point("before:mark");
  auto put = marks()->put_mark(mark_of(job.record), clock_.now().steady + kMarkLimit);
  fault_point("after:mark");
  if (put) {
    job.progress.marked = true;
  } else {
    log_->error("cannot write ownership mark fault={} target={} error={}", job.record.view.id.value,
                job.record.view.target, put.error().message);
  }
  return put;
}

void FaultWorker::take_mark(const FaultId& fault, const std::string& target_id,
                            OwnershipMarks& marks) {
  fault_point("before:unmark");
  const auto taken = marks.take_mark(fault, target_id, clock_.now().steady + kMarkLimit);
  fault_point("after:unmark");
  if (taken) return;
  log_->warn("cannot remove ownership mark yet, will retry fault={} error={}", fault.value,
             taken.error().message);
}

/// A limit that another fault of ours has set must not be saved as the one before. If the journal
/// was lost, only its mark shows that.
Result<bool> FaultWorker::is_already_limited_by_us(const Job& job) {
  const FaultView& view = job.record.view;
  const std::string& target_id = job.record.target_id;
  const Fault& fault = fault_of(view.kind);
  if (marks() == nullptr || !fault.needs_mark() || !fault.leaves_marks()) return false;
  const auto found = marks()->find_marks(clock_.now().steady + kMarkLimit);
  if (!found) return found.error();
  return std::ranges::any_of(found->marks, [&](const Mark& mark) {
    return mark.fault != view.id && mark.kind == view.kind && mark.target_id == target_id &&
           !mark.saved.empty();
  });
}

std::vector<std::string> FaultWorker::sweep_marks(OwnershipMarks* marks, Deadline until) {
  if (marks == nullptr) return {};
  auto found = marks->find_marks(until);
  if (!found) return {};  // Reported by the watch, and asked again in the next sweep.
  for (const auto& mark : found->marks) {
    const auto fault = ledger_.record_of(mark.fault);
    if (fault && is_open(fault->view.state)) continue;
    if (ledger_.adopt_found(reconcile(mark, clock_.now()))) continue;
    take_mark(mark.fault, mark.target_id, *marks);  // The fault was undone, and the mark stayed.
  }
  return std::move(found->unreadable);
}

}  // namespace faultline::chaos
