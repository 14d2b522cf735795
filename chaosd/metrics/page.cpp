#include "chaosd/metrics/page.hpp"

#include <utility>
#include <vector>

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include "common/base/standard_output.hpp"

namespace faultline::chaos::metrics {

namespace {

using prometheus::ClientMetric;
using prometheus::MetricFamily;
using prometheus::MetricType;

std::string text_of(const std::string& text) { return text; }
std::string text_of(int number) { return std::to_string(number); }
template <class Enum>
std::string text_of(Enum value) {
  return std::string{to_string(value)};
}

class Page {
 public:
  /// One sample for each value of the label.
  template <class Key, class Value>
  void add(const std::string& name, const char* help, const char* label,
           const std::map<Key, Value>& values) {
    const bool counts = name.ends_with("_total");
    MetricFamily family{name, help, counts ? MetricType::Counter : MetricType::Gauge, {}};
    for (const auto& [key, value] : values) {
      ClientMetric& sample = family.metric.emplace_back();
      if (label != nullptr) sample.label = {{label, text_of(key)}};
      (counts ? sample.counter.value : sample.gauge.value) = static_cast<double>(value);
    }
    if (!values.empty()) families_.push_back(std::move(family));
  }
  void add(const std::string& name, const char* help, std::int64_t value) {
    add(name, help, nullptr, std::map<int, std::int64_t>{{0, value}});
  }
  [[nodiscard]] std::string text() const {
    return prometheus::TextSerializer{}.Serialize(families_);
  }

 private:
  std::vector<MetricFamily> families_;
};

void add_experiments(Page& page, const ExperimentStats& stats) {
  page.add("faultline_chaosd_experiments", "Experiments in memory, by state.", "state",
           stats.by_state);
  std::map<std::string, std::int64_t> runs{{"missed", stats.missed}};
  for (const auto& [state, count] : stats.runs) runs[text_of(state)] = count;
  page.add("faultline_chaosd_experiment_runs_total",
           "Runs of experiments by how they ended; missed: they did not begin in time.", "outcome",
           runs);
  page.add("faultline_chaosd_experiment_failures_total",
           "Failed writes to experiments.jsonl; no run begins while they fail.", stats.failures);
  if (!stats.next_run_at) return;
  page.add("faultline_chaosd_experiment_next_run_timestamp_seconds",
           "When the next scheduled run is due; absent if none is scheduled.",
           to_ms(*stats.next_run_at) / 1000);
}

}  // namespace

std::string render_page(const Sources& sources) {
  const auto capabilities = sources.service.capabilities();
  const LedgerStats ledger = sources.service.ledger_stats();
  Page page;
  page.add("faultline_chaosd_faults", "Faults in memory, by state.", "state", ledger.by_state);
  page.add("faultline_chaosd_faults_overdue", "Active faults past their deadline.", ledger.overdue);
  page.add("faultline_chaosd_targets_worked_on", "Targets that a worker is acting on now.",
           ledger.targets_worked_on);
  page.add("faultline_chaosd_journal_lines_total", "Lines written to the journal.",
           ledger.journal_lines);
  page.add("faultline_chaosd_journal_failures_total", "Failed writes to the journal.",
           ledger.journal_failures);
  page.add("faultline_chaosd_journal_corrupt_lines",
           "Unreadable lines in the journal when chaosd started.", sources.journal_corrupt_lines);
  add_experiments(page, sources.experiments.stats());
  page.add("faultline_chaosd_audit_seq", "Number of the newest entry of the audit log.",
           sources.audit.newest_seq());
  page.add("faultline_chaosd_audit_failures_total", "Failed writes to the audit log.",
           sources.audit.failures());
  page.add("faultline_chaosd_log_lines_dropped_total", "Log lines that could not be written.",
           dropped_log_lines());
  page.add("faultline_chaosd_http_requests_total", "HTTP responses by status code.", "code",
           sources.requests);
  page.add("faultline_chaosd_http_refused_connections_total",
           "Connections that were refused because there were too many.",
           sources.refused_connections);
  page.add("faultline_chaosd_guard_plans_to_accept_total",
           "Injections that were refused until their plan is accepted.",
           sources.guard.asked_to_accept());
  page.add("faultline_chaosd_lever_engaged",
           "1 while the emergency stop is engaged and no new fault is accepted.",
           sources.service.lever().engaged ? 1 : 0);
  page.add("faultline_chaosd_runtime_up",
           "1 while the targets can be listed, on at least one Docker host if there are several.",
           capabilities.runtime_ok ? 1 : 0);
  std::map<std::string, bool> hosts_ok;
  for (const auto& host : capabilities.hosts) hosts_ok[host.name] = host.ok;
  page.add("faultline_chaosd_docker_host_up",
           "1 while the containers of this Docker host can be listed.", "docker_host", hosts_ok);
  return page.text();
}

}  // namespace faultline::chaos::metrics
