#pragma once

#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/view/table.hpp"
#include "common/api/chaos_status.hpp"
#include "common/base/result.hpp"
#include "common/cluster/names.hpp"
#include "common/cluster/ranges.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline::cli {

/// Holds the advice on how to set up each part of Faultline, which depends on where the nodes run.
struct SetupAdvice {
  const char* chaosd;
  const char* targets;
  const char* probe;
  const char* reports;
  const char* way_to_nodes;
};

inline constexpr SetupAdvice kOnMachines{
    .chaosd = "`faultline up` starts one with --containers, or with --ssh and --unit",
    .targets =
        "restart `faultline up` with --containers or --unit, or give each node's container the "
        "label "
        "io.faultline.target=true (chaosd's --docker.label; for processes --process.file, for "
        "units --systemd.target, for pods "
        "--kubernetes.label)",
    .probe = "add --probe to `faultline up`, or --collector.probe to the exporter",
    .reports = "start the exporter with --chaosd.address, or both with `faultline up --containers`",
    .way_to_nodes = "for containers use `faultline up --containers`"};

inline constexpr SetupAdvice kInKubernetes{
    .chaosd = "the Helm chart installs it with chaosd.enabled=true",
    .targets =
        "give the nodes' StatefulSet, CrdbCluster or namespace the label io.faultline.target=true, "
        "and check the Helm chart's chaosd.label and cockroachdb.namespace",
    .probe = "add --collector.probe to the exporter (exporter.args in the Helm chart)",
    .reports = "start the exporter with --chaosd.address, as the Helm chart does",
    .way_to_nodes = "run the exporter inside Kubernetes, and check the network policies"};

/// Returns the advice for Kubernetes if chaosd breaks pods or, without chaosd, if a node has a
/// namespace. Otherwise returns the advice for machines. The function is pure.
[[nodiscard]] SetupAdvice setup_advice_for(const Result<ClusterSnapshot>& state,
                                           const Result<api::Capabilities>& capabilities);

FAULTLINE_ENUM(Finding, ok, warning, problem);

/// One line of `faultline doctor`.
struct Check {
  Finding finding = Finding::ok;
  std::string sentence;
  std::string advice;  ///< What to do; empty when all is well.
};

/// What a Snapshot (schema/stream.schema.json) with its judgement says, or why there is none. Pure.
[[nodiscard]] std::vector<Check> check_exporter(const Result<ClusterSnapshot>& state,
                                                const SetupAdvice& advice = kOnMachines);
/// What the Capabilities (schema/chaos-api.yaml) say, or why there are none. Pure.
[[nodiscard]] std::vector<Check> check_chaosd(const Result<api::Capabilities>& capabilities,
                                              const SetupAdvice& advice = kOnMachines);
/// What chaosd may break; nothing when it does not answer.
[[nodiscard]] std::vector<Check> check_targets(const Result<api::TargetList>& targets,
                                               const SetupAdvice& advice = kOnMachines);
/// One line for each open fault that should have ended. Pure.
[[nodiscard]] std::vector<Check> check_faults(const std::vector<api::Fault>& faults);

/// What the user may not do, out of the errors of the sources of a Snapshot and `refusals`: one
/// line for each missing privilege, with what does not work, and one with the statement to paste.
/// Pure.
[[nodiscard]] std::vector<Check> check_grants(const ClusterSnapshot& state,
                                              const std::vector<std::string>& refusals);

/// Checks that the exporter and chaosd know of each other, that every node has a target, and that
/// the probe is on. `targets` is chaosd's list, or the error from asking. The function is pure.
[[nodiscard]] std::vector<Check> check_wiring(const ClusterSnapshot& state,
                                              const Result<api::TargetList>& targets,
                                              const SetupAdvice& advice = kOnMachines);

/// Reports the missing stores. Without the range descriptors, it warns if a store seems missing.
[[nodiscard]] std::vector<Check> check_stores(const ClusterSnapshot& state);

/// Reports what a scan of the range descriptors costs a node, as a warning if there are many.
[[nodiscard]] std::vector<Check> check_scan_cost(const ClusterSnapshot& state);

/// Returns whether the name of every table in /api/v1/ranges is known.
[[nodiscard]] bool are_tables_named(const Ranges& ranges);
/// Returns the warning that some table names cannot be read.
[[nodiscard]] Check missing_table_names();

[[nodiscard]] std::string checks_text(const std::vector<Check>& checks, Paint paint);
/// {"checks": [{"result": "ok"|"warning"|"problem", "sentence", "advice"}]}
[[nodiscard]] nlohmann::json checks_json(const std::vector<Check>& checks);

}  // namespace faultline::cli
