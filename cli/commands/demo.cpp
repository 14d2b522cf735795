#include <algorithm>
#include <cctype>
#include <csignal>
#include <format>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands/commands.hpp"
#include "cli/commands/launch_flags.hpp"
#include "cli/launch/demo_cluster.hpp"
#include "cli/launch/demo_prometheus.hpp"
#include "cli/launch/folders.hpp"
#include "cli/launch/readiness.hpp"
#include "cli/program/program.hpp"
#include "common/base/log.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/text.hpp"
#include "exporter/reports/reports.hpp"

namespace faultline::cli {

namespace {

constexpr int kDemoNodesLeast = 3;
constexpr int kDemoNodesMost = 15;

struct DemoFlags {
  LaunchFlags shared;
  launch::PortRequest sql_port{26'257, "SQL of the nodes", ""};
  launch::PortRequest http_port{8081, "HTTP of the nodes", ""};
  launch::PortRequest prometheus_port{9090, "Prometheus", ""};
  std::vector<std::string> alert_rules;
  launch::ScrapeNames scrape_names;
  int nodes_count = 5;
  std::string action = "start";
  std::string enter_with;  ///< The command that runs others in the demo's container, if it has one.

  [[nodiscard]] launch::RunRecord run() const {
    const int port = shared.page_port.first;
    const auto temporary = launch::temporary_prefix(launch::own_variable) + std::to_string(port);
    return {"demo", port, shared.dir.empty() ? temporary : shared.dir};
  }
};

Status start_demo(launch::Supervisor& supervisor, launch::DemoCluster& cluster,
                  const launch::Wiring& wiring,
                  const std::optional<launch::DemoPrometheus>& prometheus) {
  auto chaosd = wiring.chaosd();
  for (auto& argument : cluster.chaosd_arguments()) chaosd.argv.push_back(std::move(argument));
  auto exporter = wiring.exporter();
  exporter.argv.push_back("--reservations.dir=" + wiring.folder + "/reservations");
  // Every demo has a new cluster, so only the reports of an earlier one are kept.
  const auto recording = wiring.folder + "/demo-recording";
  if (std::filesystem::exists(recording)) supervisor.tell("keeping the reports of the last demo");
  auto closed = reports::Reports::close_folder(recording, SystemClock{}.wall(), make_logger("demo"),
                                               [&] { return supervisor.interrupt().seen(); });
  if (!closed) return closed;
  exporter.argv.push_back("--recorder.dir=" + recording);
  if (!launch::own_variable("FAULTLINE_RECORDER_RETENTION_SIZE"))
    exporter.argv.emplace_back("--recorder.retention-size=64MiB");
  for (auto& argument : cluster.exporter_arguments()) exporter.argv.push_back(std::move(argument));
  // The demo must never read, or write to, the user's own cluster.
  exporter.not_inherited.insert(exporter.not_inherited.end(),
                                {"COCKROACH_", "FAULTLINE_COCKROACH_"});
  if (prometheus) {
    for (auto* daemon : {&chaosd, &exporter}) {
      daemon->argv.push_back("--prometheus.address=" + launch::on_loopback(prometheus->port));
      daemon->not_inherited.emplace_back("FAULTLINE_PROMETHEUS_");
    }
    exporter.argv.push_back(
        std::format("--prometheus.evaluation-delay={}ms", prometheus->query_offset().count()));
    if (auto started = prometheus->start(supervisor, cluster, wiring); !started) return started;
  }
  auto status = cluster.start(supervisor, [&] {
    auto started = supervisor.start(chaosd);
    if (started) started = supervisor.start(exporter);
    return started ? supervisor.start(wiring.caddy()) : started;
  });
  if (status) status = launch::await_daemons(supervisor, wiring);
  if (!status) return status;
  // Wait for the exporter, so that the web UI is complete when it is first opened.
  launch::LocalClient client;
  status = supervisor.await("exporter", [&] {
    const auto state = client.exporter(wiring.exporter_port).state();
    return state && cluster.is_shown_in(*state);
  });
  if (!status) return status;
  // Wait until chaosd knows the node ids, so that a fault can find its node by id.
  return supervisor.await("chaosd", [&] {
    const auto list = client.chaosd(wiring).targets();
    const auto has_id = [](const api::Target& one) { return one.node_id.has_value(); };
    return list && !list->targets.empty() && std::ranges::all_of(list->targets, has_id);
  });
}

std::string demo_tour(const launch::DemoCluster& cluster, const launch::Wiring& wiring,
                      const std::string& command, const std::string& enter) {
  constexpr int kNodesToRebuild = 6;  // The system ranges have five replicas.
  const char* const scenario =
      cluster.nodes_count >= kNodesToRebuild ? "lose-node-for-good" : "lose-one-node";
  const char* const too_few = cluster.nodes_count >= kNodesToRebuild
                                  ? ""
                                  : "  These are too few nodes to re-replicate all data of a dead "
                                    "node. To see that, start\n"
                                    "  the demo with --nodes 6.\n";
  return "  " + std::to_string(cluster.nodes_count) +
         " SIMULATED CockroachDB nodes; n1 is crdb-1, and so on. The database bank has " +
         std::to_string(launch::bank_tables_count()) +
         " tables\n"
         "  with three replicas each. A node that is down for " +
         std::to_string(cluster.dead_after.count()) +
         " s is declared dead here;\n"
         "  CockroachDB's default is 5 minutes (server.time_until_store_dead).\n" +
         too_few + "  Try:      " + command + " run " + scenario + " --report report.html" +
         "\n  psql:     " + enter + "psql postgresql://root@" +
         launch::on_loopback(cluster.sql_port) +
         "/bank\n  Metrics:  " + (enter.empty() ? "" : enter + "curl -s ") + "http://" +
         launch::on_loopback(wiring.exporter_port) + "/metrics\n  Logs:     " + wiring.folder +
         "/*.log\n";
}

std::string alerts_tour(const launch::DemoPrometheus& prometheus,
                        const launch::DemoCluster& cluster, const std::string& command) {
  return "  Alerts:   Prometheus evaluates the rules at http://" +
         launch::on_loopback(prometheus.port) + "\n            The nodes are its job " +
         prometheus.names.job +
         "; see --nodes, --job, --label and --metric-prefix.\n  Drill:    " + command +
         " run alert-drill --report report.html\n" +
         prometheus.warnings(launch::LocalClient{}.page(cluster.http_port, "/_status/vars"));
}

Status run_demo(DemoFlags& flags) {
  const auto began = std::chrono::steady_clock::now();
  const auto installation = Installation::of_this_program();
  const auto simulator = installation.program("crdbsim");
  if (!simulator) return simulator.error();
  const auto chaosd = installation.program("faultline-chaosd");
  if (!chaosd) return chaosd.error();
  const auto parts = launch::Parts::of(installation, flags.shared.page);
  if (!parts) return parts.error();
  std::optional<launch::DemoPrometheus> prometheus;
  if (!flags.alert_rules.empty()) {
    auto found = launch::DemoPrometheus::create(installation, flags.alert_rules);
    if (!found) return found.error();
    prometheus = std::move(found).value();
    prometheus->names = flags.scrape_names;
  }

  const auto opened = launch::Supervisor::open(flags.run(), flags.shared.dir.empty());
  if (!opened) return opened.error();
  auto& supervisor = **opened;
  const auto& run = supervisor.folder().run();
  flags.sql_port.count = flags.http_port.count = flags.nodes_count;
  launch::Ports ports;
  auto status = ports.take({&flags.shared.page_port, &flags.shared.exporter_port,
                            &flags.shared.chaosd_port, &flags.sql_port, &flags.http_port});
  if (status && prometheus) status = ports.take({&flags.prometheus_port});
  if (!status) return status;
  if (prometheus) prometheus->port = flags.prometheus_port.first;
  auto wiring = flags.shared.wiring(*parts, *chaosd, run.folder);
  if (!wiring) return wiring.error();
  wiring->is_open = true;  // The cluster is simulated, and ends with the demo.
  const auto release = launch::own_variable("CRDBSIM_PROFILE").value_or("25.4");
  launch::DemoCluster cluster{*simulator,        run.folder,           release,
                              flags.nodes_count, flags.sql_port.first, flags.http_port.first};
  // A drill keeps CockroachDB's default, or the rules would take a restart for a dead node.
  if (prometheus) cluster.dead_after = std::chrono::minutes{5};
  status = start_demo(supervisor, cluster, *wiring, prometheus);
  if (!status) return supervisor.interrupt().seen() ? kDone : status;

  supervisor.announce();
  const auto enter = flags.enter_with.empty() ? "" : flags.enter_with + " ";
  const auto command = enter + launch::command_for(run, installation);
  const char* const warning = wiring->page_host == launch::kLoopback
                                  ? ""
                                  : "The web UI has no login and listens on all addresses: whoever "
                                    "reaches its port can use it.\n";
  print_out(
      std::format("\nFaultline is up after {:.1f} s:   {}\n\n{}\n{}Ctrl-C stops everything.\n",
                  launch::seconds_since(began), run.page_url(),
                  demo_tour(cluster, *wiring, command, enter) +
                      (prometheus ? alerts_tour(*prometheus, cluster, command) : ""),
                  warning));
  launch::say_when_well(supervisor, wiring->exporter_port, began, [&](const Ranges& ranges) {
    return launch::demo_advice(ranges, cluster.nodes_count, command);
  });
  supervisor.supervise([] { return false; });
  // No fault needs to be reverted, because the demo's faults end with its nodes.
  supervisor.tell("cleaning up");
  return kDone;
}

Status stop_demo(const DemoFlags& flags) {
  auto wanted = flags.run();
  const bool is_temporary = flags.shared.dir.empty();
  auto run = launch::run_in(wanted.folder);
  if (!run && is_temporary) {
    auto runs = launch::announced_runs();
    std::erase_if(runs, [&](const auto& one) {
      const bool is_meant = one.port == wanted.port || wanted.port == launch::kDefaultPagePort;
      return one.command != "demo" || !is_meant;
    });
    const auto same_port = std::ranges::find(runs, wanted.port, &launch::RunRecord::port);
    if (same_port != runs.end()) runs = {*same_port};
    if (runs.size() > 1)
      return Error{ErrorCode::invalid, "several demos run; say which with --port"};
    if (!runs.empty()) run = runs.front();
  }
  if (!run || run->command != "demo") {
    print_out("demo: nothing is running\n");
    return kDone;
  }
  (void)run->supervisor.send(SIGTERM);
  if (!run->supervisor.ends_within(std::chrono::seconds{20})) run->supervisor.kill();
  if (!launch::run_in(wanted.folder)) return kDone;
  // Opening the folder ends the processes that remain from the demo.
  const auto folder = launch::Supervisor::open(wanted, is_temporary);
  return folder ? Status{kDone} : folder.error();
}

bool is_prometheus_name(const std::string& name) {
  const auto fits = [](unsigned char one) { return std::isalnum(one) != 0 || one == '_'; };
  return !name.empty() && name.front() > '9' && !name.starts_with("__") &&
         std::ranges::all_of(name, fits);
}

void add_drill_flags(CLI::App& command, DemoFlags& flags) {
  auto* rules =
      command
          .add_option(
              "--alert-rules", flags.alert_rules,
              "Start Prometheus with these rules, and compare their alerts with each outage; "
              "`demo` means Faultline's own rules. Can be repeated")
          ->type_name("FILE")
          ->allow_extra_args(false);
  auto& names = flags.scrape_names;
  command
      .add_option("--job", names.job, "The job of the nodes, as your rules select it (cockroachdb)")
      ->type_name("NAME")
      ->needs(rules);
  command
      .add_option("--label", names.labels,
                  "A label of all series, such as namespace=db. Can be repeated")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false)
      ->delimiter(',')
      ->needs(rules)
      ->check([](const std::string& label) -> std::string {
        const bool fits = label.contains("=") && !label.contains("\"") &&
                          is_prometheus_name(label.substr(0, label.find('=')));
        return fits ? "" : "use NAME=VALUE without quotes, such as namespace=db";
      });
  command
      .add_option("--metric-prefix", names.metric_prefix,
                  "What your Prometheus puts before the nodes' metrics, such as cockroachdb_")
      ->type_name("TEXT")
      ->needs(rules)
      ->check([](const std::string& prefix) -> std::string {
        return is_prometheus_name(prefix) ? "" : "use letters, digits and _, such as cockroachdb_";
      });
}

}  // namespace

void add_demo(Program& program) {
  const auto flags = std::make_shared<DemoFlags>();
  auto& command = program.add_offline(
      "demo", "Try Faultline on a simulated cluster, until Ctrl-C", [flags]() -> int {
        const auto status = flags->action == "stop" ? stop_demo(*flags) : run_demo(*flags);
        return status ? kOk : fail(kNo, status.error().message);
      });
  command
      .add_option("action", flags->action,
                  "stop: stop the running demo, or what remains of one that was killed")
      ->transform(CLI::IsMember({"start", "stop"}, CLI::ignore_case));
  add_number_flag(command, "nodes", "How many nodes to simulate", {kDemoNodesLeast, kDemoNodesMost},
                  [flags](int count) { flags->nodes_count = count; })
      .default_str(std::to_string(flags->nodes_count));
  flags->shared.add_to(command, "Keep reports and logs there, and not in a temporary folder");
  add_port_flag(command, "sql-port", flags->sql_port);
  add_port_flag(command, "http-port", flags->http_port);
  add_drill_flags(command, *flags);
  add_port_flag(command, "prometheus-port", flags->prometheus_port);
  command
      .add_option("--enter-with", flags->enter_with,
                  "In a container: a prefix for the commands that the demo suggests, such as "
                  "docker exec NAME")
      ->envname("FAULTLINE_DEMO_ENTER_WITH")
      ->type_name("COMMAND");
  command.footer(
      "This starts simulated CockroachDB nodes, the exporter, chaosd and the web UI on this\n"
      "machine, where other commands find them without flags. It needs neither root nor Docker.\n"
      "A daemon that dies is restarted, but a node is not. The cluster declares a node dead after\n"
      "45 s, or after 5 minutes with --alert-rules. With six nodes or more, all its data is\n"
      "then re-replicated to the others.\n"
      "It exits with 0 when you stop it, and with 1 if it could not start.");
}

}  // namespace faultline::cli
