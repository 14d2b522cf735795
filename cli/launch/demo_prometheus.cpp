#include "cli/launch/demo_prometheus.hpp"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <format>
#include <map>
#include <set>
#include <utility>

#include "cli/launch/folders.hpp"
#include "cli/launch/readiness.hpp"
#include "common/base/files.hpp"
#include "common/base/printable.hpp"
#include "common/base/simulated_metrics.hpp"
#include "common/base/text.hpp"
#include "common/config/options.hpp"
#include "common/input/text.hpp"
#include "common/wire/json_write.hpp"
#include "exporter/sources/promql.hpp"

namespace faultline::cli::launch {

namespace {

constexpr const char* kName = "prometheus";

std::string copy_name(std::size_t index) { return std::format("rules-{}.yml", index + 1); }

/// By default the jobs are named as in Cockroach Labs' configuration and in
/// prometheus/prometheus.yml.
std::string configuration_of(std::size_t files_count, const ScrapeNames& names,
                             const DemoCluster& cluster, const Wiring& wiring) {
  std::vector<std::string> files;
  while (files.size() < files_count) files.push_back(copy_name(files.size()));
  std::vector<std::string> nodes;
  while (std::ssize(nodes) < cluster.nodes_count)
    nodes.push_back(on_loopback(cluster.http_port + static_cast<int>(nodes.size())));
  std::map<std::string, std::string> labels{{"cluster", "demo"}, {"job", names.job}};
  for (const auto& label : names.labels)
    labels[label.substr(0, label.find('='))] = label.substr(label.find('=') + 1);
  const auto of_nodes = wire::dump(labels);
  labels.erase("job");
  return std::format(R"(global: {{scrape_interval: 5s, evaluation_interval: 2s}}
rule_files: {}
scrape_configs:
  - job_name: faultline
    scrape_interval: 2s
    static_configs: [{{targets: ["{}"], labels: {}}}]
  - job_name: cockroachdb
    metrics_path: /_status/vars
    static_configs: [{{targets: {}, labels: {}}}]
    metric_relabel_configs: [{{source_labels: [__name__], target_label: __name__, replacement: {}}}]
)",
                     wire::dump(files), on_loopback(wiring.exporter_port), wire::dump(labels),
                     wire::dump(nodes), of_nodes, wire::dump(names.metric_prefix + "$1"));
}

/// Returns the first error in Prometheus' log, or an empty string.
std::string first_error_in(std::string_view log) {
  constexpr std::string_view kKey = " err=\"";
  for (auto line : split(log, '\n')) {
    if (!lower(line).contains("level=error") || !line.contains(kKey)) continue;
    line.remove_prefix(line.find(kKey) + kKey.size());
    std::string error;
    for (std::size_t i = 0; i < line.size() && line[i] != '"'; ++i) {
      const bool is_escape = line[i] == '\\' && i + 1 < line.size();
      error += is_escape && line[++i] == 'n' ? ' ' : line[i];
    }
    return error;
  }
  return "";
}

bool is_of_name(char letter) {
  return std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '_' || letter == ':';
}

/// Returns the metrics of a PromQL expression, by the names that they have on a node.
std::set<std::string> names_in(const std::string& expression, const std::string& prefix) {
  std::set<std::string> names;
  for (const auto& selector : sources::selectors_in(expression)) {
    if (selector.metric.starts_with(prefix)) names.insert(selector.metric.substr(prefix.size()));
  }
  return names;
}

std::set<std::string> constant_metrics_on(std::string_view page) {
  std::set<std::string> names;
  for (const auto line : split(page, '\n')) {
    const std::string name{line.begin(), std::ranges::find_if_not(line, is_of_name)};
    const auto begins_it = [&](std::string_view start) {
      const auto is_same = [](char own, char shown) {
        return (is_of_name(own) ? own : '_') == shown;
      };
      return std::ranges::equal(start, name.substr(0, start.size()), is_same);
    };
    if (!name.empty() && std::ranges::none_of(kSimulatedMetrics, begins_it) &&
        std::ranges::none_of(kSimulatedHistograms, begins_it))
      names.insert(name);
  }
  return names;
}

}  // namespace

Result<DemoPrometheus> DemoPrometheus::create(const Installation& installation,
                                              const std::vector<std::string>& paths) {
  DemoPrometheus prometheus{installation.in_search_path(kName), {}};
  for (const auto& given : paths) {
    std::error_code ignored;
    const bool is_shipped = given == "demo" && !std::filesystem::is_regular_file(given, ignored);
    const auto path = is_shipped ? installation.shared("demo.rules.yml") : given;
    if (!path) return path.error();
    const auto text = input::read_text_file(*path);
    const auto found = text ? rules_in(*path, *text) : text.error();
    if (!found)
      return Error{ErrorCode::invalid, "--alert-rules " + *path + ": " + found.error().message};
    prometheus.files.insert(prometheus.files.end(), found->begin(), found->end());
  }
  if (!prometheus.program.empty()) return prometheus;
  return Error{ErrorCode::not_found,
               "--alert-rules needs Prometheus: install the package prometheus, or put the program "
               "from https://prometheus.io/download into a folder of PATH"};
}

Status DemoPrometheus::start(Supervisor& supervisor, const DemoCluster& cluster,
                             const Wiring& wiring) const {
  const std::string folder = wiring.folder + "/demo-prometheus";
  const std::string log_file = supervisor.folder().file(std::string{kName} + ".log");
  std::error_code ignored;
  std::filesystem::remove_all(folder, ignored);
  std::filesystem::remove(log_file, ignored);
  auto status = make_own_folder(folder);
  for (std::size_t i = 0; status && i < files.size(); ++i)
    status = write_private_file(folder + "/" + copy_name(i), files[i].text);
  const std::string configuration = folder + "/prometheus.yml";
  if (status)
    status =
        write_private_file(configuration, configuration_of(files.size(), names, cluster, wiring));
  if (!status) return status;
  status = supervisor.start(
      {kName,
       {program, "--config.file=" + configuration, "--storage.tsdb.path=" + folder + "/data",
        "--storage.tsdb.retention.time=6h", "--web.listen-address=" + on_loopback(port)}});
  LocalClient client;
  if (status) status = supervisor.await(kName, [&] { return client.answers(port, "/-/ready"); });
  const auto log = status ? Result<std::string>{""} : read_file(log_file);
  auto error = log ? first_error_in(*log) : "";
  if (error.empty()) return status;
  for (std::size_t i = 0; i < files.size(); ++i) {
    const auto copy = folder + "/" + copy_name(i);
    if (const auto at = error.rfind(copy); at != std::string::npos)
      error = files[i].path + error.substr(at + copy.size());
  }
  if (error.contains("field query_offset not found"))
    error += "; query_offset needs Prometheus 2.53 or later, so install that or remove the key";
  return Error{ErrorCode::invalid, "Prometheus cannot start: " + error};
}

milliseconds DemoPrometheus::query_offset() const {
  milliseconds longest{0};
  for (const auto& file : files) {
    for (const auto& group : file.groups.items()) {
      if (const auto offset = config::parse_duration(group["query_offset"].text()))
        longest = std::max(longest, *offset);
    }
  }
  return longest;
}

std::string DemoPrometheus::warnings(std::string_view node_page) const {
  constexpr std::size_t kLinesMax = 8;
  const auto constant = constant_metrics_on(node_page);
  std::vector<std::string> lines;
  for (const auto& file : files) {
    for (const auto& group : file.groups.items()) {
      for (const auto& rule : group["rules"].items()) {
        std::vector<std::string> used;
        std::ranges::set_intersection(names_in(rule["expr"].text(), names.metric_prefix), constant,
                                      std::back_inserter(used));
        const auto name = rule["alert"].text() + rule["record"].text();
        if (!used.empty()) lines.push_back("    " + printable(name) + ": " + listed(used) + "\n");
      }
    }
  }
  if (lines.empty()) return "";
  std::string text =
      "  Warning: the simulator keeps these metrics at 0 or at another constant, so a drill here\n"
      "  says nothing about the rules that use them:\n";
  for (std::size_t i = 0; i < std::min(lines.size(), kLinesMax); ++i) text += lines[i];
  if (lines.size() > kLinesMax)
    text += "    and " + counted(std::ssize(lines) - std::int64_t{kLinesMax}, "more rule") + "\n";
  return text;
}

}  // namespace faultline::cli::launch
