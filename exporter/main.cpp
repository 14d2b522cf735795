#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>

#include <malloc.h>

#include "common/base/descriptor.hpp"
#include "common/base/printable.hpp"
#include "common/base/shutdown_limit.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/startup_pages.hpp"
#include "common/base/url_secrets.hpp"
#include "common/cluster/node_status.hpp"
#include "common/config/options.hpp"
#include "common/net/names_file.hpp"
#include "exporter/admission/gate_server.hpp"
#include "exporter/config/config.hpp"
#include "exporter/http/pages.hpp"
#include "exporter/http/stream_server.hpp"
#include "exporter/metrics/page.hpp"
#include "exporter/reservations/reservation_files.hpp"
#include "exporter/targets.hpp"

using namespace faultline;

namespace {

/// A short recording is read in this time, so that the first snapshots continue its incident.
constexpr std::chrono::milliseconds kShortPastTakes{300};

/// Blocked before any thread exists, so that all inherit it and main awaits them.
sigset_t block_termination_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGINT);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGHUP);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
  return signals;
}

/// The loader calls this before the libraries start, which takes long enough for a SIGHUP to
/// arrive.
[[gnu::used, gnu::section(".preinit_array")]] void (*const kBlockEarly)() = [] {
  block_termination_signals();
};

/// Adds to the flags what depends on the program and the machine.
stream::StreamOptions stream_options(stream::StreamOptions options) {
  options.server = "faultline-exporter " + std::string{config::program_version()};
  // Half of the open files are for connections to the nodes. Without a free one, nodes that answer
  // could not be asked. Some connections are left for Prometheus, however many pages are open.
  options.connections_max = std::min(options.connections_max, raise_open_files_max() / 2);
  options.clients_max = std::min(options.clients_max, options.connections_max * 20 / 21);
  return options;
}

/// Until a signal that ends the program; SIGHUP only reloads the web config and the targets file.
int await_end(const sigset_t& signals, stream::StreamServer& server) {
  while (true) {
    int signal = 0;
    sigwait(&signals, &signal);
    if (signal != SIGHUP) return signal;
    server.reload();
  }
}

/// Null: it is off.
Result<std::unique_ptr<exporter::GateServer>> open_gate(const exporter::Config& config,
                                                        exporter::WatchedCluster& cluster,
                                                        net::AddressBook& book) {
  if (!config.gate.is_on()) return {nullptr};
  return exporter::GateServer::create(
      config.gate, cluster, config.kubernetes, book,
      std::bind_front(&exporter::WatchedCluster::show_delayed_stops, &cluster));
}

metrics::SelfStats self_stats(const recorder::Recorder& recorder,
                              const exporter::GateServer* gate) {
  const auto recorded = recorder.stats();
  return {.version = std::string{config::program_version()},
          .compiler = "gcc " __VERSION__,
          .process = metrics::read_process_stats(),
          .recorder_memory_bytes = recorded.memory_bytes,
          .recorder_disk_bytes = recorded.disk_bytes,
          .gate = gate != nullptr ? std::optional{gate->stats()} : std::nullopt};
}

int complain(const Error& error) {
  std::fprintf(stderr, "faultline-exporter: %s\n", printable(error.message).c_str());
  return error.code == ErrorCode::invalid ? 2 : 1;
}

void set_up_process() {
  // The name of a stopped container is asked of a server that may take long to say no.
  ::setenv("RES_OPTIONS", "timeout:1 attempts:1", 0);
  // A dozen threads that rarely allocate need no heap each, and a node's metrics page of 300 KB
  // goes back to the system at once.
  ::mallopt(M_ARENA_MAX, 1);
  ::mallopt(M_MMAP_THRESHOLD, 64 << 10);
}

/// Returns what is done with each snapshot: finished reports are stored, and old files removed.
auto keep_history(reports::Reports& reports, recorder::Recorder& recorder) {
  return [&](const auto& snapshot, const auto&) {
    reports.collect();
    // A live node's record expires some seconds from now, by the cluster's clock.
    const auto live = std::ranges::find_if(snapshot->nodes, is_live);
    if (live != snapshot->nodes.end() && live->liveness.expires_at)
      recorder.expire_files(as_wall(*live->liveness.expires_at));
  };
}

}  // namespace

int main(int argc, char** argv) {
  set_up_process();
  stream::judge_upload_if_asked({argv, argv + argc});
  reserve_standard_streams();
  const auto signals = block_termination_signals();
  exporter::Config config;
  if (const auto code = exporter::parse_config(argc, argv, config)) return *code;
  hide_secrets_in_title(argc, argv);
  if (const auto status = configure_logging(config.log); !status) return complain(status.error());
  const auto log = make_logger("exporter");
  const SystemClock clock;
  ShutdownLimit shutdown_limit;

  // From the clusters to their boards.
  if (auto names = net::use_names_file(config.names_file); !names) return complain(names.error());
  net::AddressBook book;
  const exporter::Shared shared{book,
                                clock,
                                config.collect,
                                config.reservations_dir,
                                config.reservations_config_map,
                                config.kubernetes,
                                exporter::default_reservations_folder(),
                                config.recorder.dir};
  exporter::WatchedCluster main_cluster{"", config.main, shared};
  exporter::Targets targets{config.targets_file, shared, make_logger("exporter.targets")};
  targets.set(config.targets);  // Prometheus would drop them all if it were sent an empty list.

  // From the boards to people and Prometheus.
  const auto recorder =
      recorder::Recorder::create(config.recorder, make_logger("exporter.recorder"));
  if (!recorder) return complain(recorder.error());
  reports::Reports reports{**recorder, main_cluster.judge(), config.recorder.dir, clock.wall(),
                           make_logger("exporter.reports")};
  (void)reports.await_past(kShortPastTakes);
  main_cluster.board().subscribe(keep_history(reports, **recorder));
  const auto gate = open_gate(config, main_cluster, book);
  if (!gate) return complain(gate.error());
  const auto gate_stats = [&] { return *gate ? (*gate)->stats() : metrics::GateStats{}; };
  metrics::LastScrape last_scrape;
  const auto render = [&](const stream::Collect& collect) {
    const auto page = metrics::render_exporter(self_stats(**recorder, gate->get()), &last_scrape);
    return config.watch_main ? main_cluster.render_metrics(collect) + page : page;
  };
  const auto gate_status = [&] { return api::GateStatus{config.gate.mode, gate_stats().problems}; };
  const stream::Clusters clusters{.main = main_cluster,
                                  .has_main = config.watch_main,
                                  .targets = [&] { return targets.pages(); },
                                  .read_targets = [&] { return targets.read(); },
                                  .gate = gate_status};
  const auto server =
      stream::StreamServer::create(stream_options(config.web), clusters, render,
                                   make_logger("exporter.stream"), {recorder->get(), &reports});
  if (!server) return complain(server.error());
  for (std::size_t i = 0; i < config.web.listen_addresses.size(); ++i)
    log.info("listening", {{"address", config.web.listen_addresses[i]},
                           {"port", (*server)->port(i)},
                           {"boot", main_cluster.boot()},
                           {"targets", config.targets.size()}});

  if (config.watch_main) main_cluster.start();
  targets.start();
  release_startup_pages();
  const int signal = await_end(signals, **server);
  log.info("stopping", {{"signal", signal}});
  shutdown_limit.begin(log);
  targets.stop();
  main_cluster.stop();  // Before the server, which gets each publication.
  return 0;
}
