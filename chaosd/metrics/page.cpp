#include "chaosd/metrics/page.hpp"

#include "common/base/standard_output.hpp"
#include "common/metrics/families.hpp"

namespace faultline::chaos {

std::string render_metrics(const ChaosService& service, const ExperimentService& experiments,
                           const Audit& audit) {
  metrics::Families page;
  page.add_registry();
  page.add("faultline_chaosd_audit_seq", {}, audit.newest_seq());
  page.add("faultline_chaosd_log_lines_dropped_total", {}, dropped_log_lines());
  page.add("faultline_chaosd_lever_engaged", {}, service.lever().engaged);

  const LedgerStats faults = service.ledger_stats();
  page.add_by_state("faultline_chaosd_faults", faults.by_state);
  page.add("faultline_chaosd_faults_overdue", {}, faults.overdue);
  page.add("faultline_chaosd_targets_worked_on", {}, faults.targets_worked_on);

  const ExperimentStats stats = experiments.stats();
  page.add_by_state("faultline_chaosd_experiments", stats.by_state);
  if (stats.next_run_at) {
    page.add("faultline_chaosd_experiment_next_run_timestamp_seconds", {},
             to_ms(*stats.next_run_at) / 1000);
  }

  const auto capabilities = service.capabilities();
  page.add("faultline_chaosd_runtime_up", {}, capabilities.runtime_ok);
  for (const auto& host : capabilities.hosts)
    page.add("faultline_chaosd_docker_host_up", {{"docker_host", host.name}}, host.ok);
  return page.text();
}

}  // namespace faultline::chaos
