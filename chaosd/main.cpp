#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <deque>
#include <format>
#include <functional>
#include <random>
#include <thread>

#include "chaosd/config.hpp"
#include "chaosd/experiments/experiment_runner.hpp"
#include "chaosd/experiments/experiment_service.hpp"
#include "chaosd/http/request_bodies.hpp"
#include "chaosd/http/server.hpp"
#include "chaosd/lifecycle/fault_worker.hpp"
#include "chaosd/lifecycle/guard.hpp"
#include "chaosd/lifecycle/old_state.hpp"
#include "chaosd/lifecycle/vigil.hpp"
#include "chaosd/planning/plan_desk.hpp"
#include "chaosd/runtimes.hpp"
#include "chaosd/watchdog.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/files.hpp"
#include "common/base/printable.hpp"
#include "common/base/shutdown_limit.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/url_secrets.hpp"
#include "common/metrics/registry.hpp"

namespace {

using namespace faultline;
using namespace faultline::chaos;
using namespace std::chrono_literals;

constexpr auto kHealOnExit = 20s;
// One heals only, so that long drains in the others cannot make a deadline pass.
constexpr std::array kLanes{Lane::undo_only, Lane::any, Lane::any, Lane::any};

/// SIGINT, SIGTERM and SIGHUP, blocked before the first thread so that all inherit it.
class Signals {
 public:
  Signals() {
    std::signal(SIGPIPE, SIG_IGN);
    sigemptyset(&set_);
    sigaddset(&set_, SIGINT);
    sigaddset(&set_, SIGTERM);
    if (!is_signal_ignored(SIGHUP)) sigaddset(&set_, SIGHUP);
    pthread_sigmask(SIG_BLOCK, &set_, nullptr);
  }
  [[nodiscard]] bool came_within(milliseconds patience) const {
    const timespec time{patience.count() / 1000, patience.count() % 1000 * 1'000'000};
    return sigtimedwait(&set_, nullptr, &time) > 0;
  }

 private:
  sigset_t set_{};
};

/// Unlike that of any other run: it is in every fault's id and marks the feed's epoch.
std::string name_of_this_run(const Now& now) {
  return std::format("{:08x}{:04x}", to_ms(now.wall) / 1000, std::random_device{}() & 0xFFFFU);
}

/// Connections take a quarter of the open files at most, two each: to revert a fault files must be
/// opened, however many clients there are.
std::size_t connections_max() {
  return std::clamp<std::size_t>(raise_open_files_max() / 8, 1, 1'000);
}

/// Undoes every fault before chaosd ends. After a second signal it ends at once, and the watchdog
/// undoes what is open in the journal.
void heal_before_exit(ChaosService& service, const WatchdogLink& watchdog, const Signals& signals,
                      const Logger& log) {
  log.info("shutting down, all faults are reverted first");
  service.close();
  service.heal("chaosd is shutting down");
  const auto until = std::chrono::steady_clock::now() + kHealOnExit;
  while (!service.faults(true).empty() && std::chrono::steady_clock::now() < until) {
    watchdog.show_life();
    if (signals.came_within(50ms)) break;
  }
  const auto left = service.faults(true).size();
  if (left > 0)
    log.error("exiting with active faults, the watchdog reverts them", {{"count", left}});
}

/// Prints the error with the name of its flag.
int complain(const Error& error, std::string flag = {}) {
  if (error.field.starts_with("--")) flag = error.field;
  const bool named = flag.empty() || error.message.find(flag) != std::string::npos;
  const std::string sentence = named ? error.message : flag + ": " + error.message;
  std::fprintf(stderr, "faultline-chaosd: %s\n", printable(without_secrets(sentence)).c_str());
  return 2;
}

void log_listening(const ChaosdConfig& config, std::uint16_t port, const std::string& run,
                   const Logger& log) {
  log.info("listening", {{"address", config.listen_address},
                         {"port", port},
                         {"runtime", to_string(config.runtime)},
                         {"run", run}});
}

/// The lever was engaged in an earlier run, which may not have undone everything.
void heal_if_engaged(const Lever& lever, ChaosService& service, const Logger& log) {
  const LeverState state = lever.state();
  if (!state.engaged) return;
  log.warn("the emergency stop is engaged, no new faults are accepted", {{"reason", state.reason}});
  service.heal("the emergency stop is engaged");
}

std::deque<ContainerWatch> make_watches(const Runtimes& made, TargetBoard& board, Ledger& ledger,
                                        const ChaosClock& clock) {
  std::deque<ContainerWatch> watches;
  const auto hosts = made.hosts();
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    watches.emplace_back(made.make_watched(i), board, ledger, clock, make_logger("chaosd.watch"),
                         hosts[i]);
  }
  return watches;
}

int watch(const ChaosdConfig& config, const Signals& signals) {
  net::AddressBook book;
  auto made = Runtimes::create(config, book);
  if (!made) return complain(made.error());
  run_watchdog(config, *made, [&] { return signals.came_within(0ms); });
  return 0;
}

int serve(const ChaosdConfig& config, const std::vector<std::string>& arguments,
          const Signals& signals, ShutdownLimit& shutdown_limit) {
  const SystemChaosClock clock;
  const Logger log = make_logger("chaosd");
  net::AddressBook book;
  auto made = Runtimes::create(config, book);
  if (!made) return complain(made.error());
  if (config.is_state_dir_default) {
    const auto moved = take_over_state(kOldStateFolder, config.state_dir, log);
    if (!moved) return complain(moved.error(), "--state-dir");
  }
  WatchdogLink watchdog{config.state_dir, arguments, log};
  auto opened = Journal::open(config.state_dir, Ledger::kEndedKept);
  if (!opened) return complain(opened.error(), "--state-dir");
  log_damage(opened->contents, "journal.jsonl", log);
  std::optional<Audit> audit;
  auto kept = ExperimentBook::open(config.state_dir, read_experiment, clock.now().wall);
  if (!kept) return complain(kept.error(), "--state-dir");
  const std::string run = name_of_this_run(clock.now());
  EventFeed feed{run};
  Ledger ledger{std::move(opened->journal), clock, feed, make_logger("chaosd.ledger")};
  ledger.adopt(made->recover(std::move(opened->contents.records), clock.now()));
  TargetBoard board{config.runtime, feed, made->hosts()};
  auto watches = make_watches(*made, board, ledger, clock);
  net::HttpClient client{book};
  HttpExporter exporter_client{config.exporter.value_or(net::HttpService{}), book, clock,
                               config.is_exporter_guessed ? &board : nullptr};
  Exporter* const exporter = config.exporter ? &exporter_client : nullptr;
  PrometheusQueries prometheus{config.prometheus.value_or(net::HttpService{}), client, clock};
  Lever lever{config.state_dir, clock};
  ChaosService service{run, config.limits, ledger, board, clock, lever};
  heal_if_engaged(lever, service, log);
  Guard guard{config.guard, service, board, ledger, made->make(), exporter, clock};
  PlanDesk desk{clock, make_logger("chaosd.plan")};
  Vigil vigil{
      config.guard, ledger, board, exporter_client, feed, clock, make_logger("chaosd.vigil")};
  const Logger runs_log = make_logger("chaosd.experiments");
  ExperimentBook experiments{std::move(kept).value(), clock, feed, runs_log};
  const ConditionSources sources{exporter, config.prometheus ? &prometheus : nullptr};
  ExperimentService experiment_service{experiments, service, guard, ledger, sources};
  ExperimentRunner runner{experiments, service, guard, ledger, sources, clock, runs_log};
  std::deque<FaultWorker> workers;
  // Threads from here on; joined bottom up, before the objects that they use are destroyed.
  std::vector<std::jthread> threads;
  const auto run_beside = [&threads](auto& part) {
    threads.emplace_back([&part](const std::stop_token& stop) { part.run(stop); });
  };
  for (const Lane lane : kLanes) {
    run_beside(workers.emplace_back(lane, made->make(), ledger, feed, clock,
                                    make_logger("chaosd.worker"), &guard, &board));
  }
  run_beside(feed);
  for (auto& watch : watches) run_beside(watch);
  run_beside(desk);
  run_beside(runner);
  if (exporter != nullptr) {
    threads.emplace_back(keep_nodes_known, std::ref(exporter_client), std::ref(board),
                         std::ref(clock));
    run_beside(vigil);
  }
  // The workers already run, so overdue faults do not wait for this file.
  audit.emplace(config.state_dir, make_logger("chaosd.audit"));
  IoQueue disk;  // Even a look at a disk can hang.
  const auto check_disk = [&] {
    return disk.run([&config] { return check_room(config.state_dir); }, kIoWaitOfAnswer);
  };
  metrics::gauge("faultline_chaosd_journal_corrupt_lines")
      .Set(static_cast<double>(opened->contents.corrupt_lines +
                               (opened->contents.unreadable ? 1 : 0)));
  const Api api{{service, feed, *audit, clock, make_logger("chaosd.http"), guard, desk,
                 experiment_service, check_disk},
                config.access};
  const auto server = HttpServer::start({config.listen_address, 2, connections_max()}, api,
                                        make_logger("chaosd.http"));
  if (!server) return complain(server.error());
  log_listening(config, (*server)->port(), run, log);

  while (!signals.came_within(1s)) watchdog.keep_running();
  heal_before_exit(service, watchdog, signals, log);
  shutdown_limit.begin(log);
  feed.close();
  (*server)->stop(2s);
  for (auto& thread : threads) thread.request_stop();
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  reserve_standard_streams();
  const Signals signals;
  const auto config = read_config(argc, argv);
  const std::vector<std::string> arguments{argv, argv + argc};
  hide_secrets_in_title(argc, argv);
  if (const int* code = std::get_if<int>(&config)) return *code;
  const auto& chosen = std::get<ChaosdConfig>(config);
  if (const auto logging = configure_logging(chosen.log); !logging)
    return complain(logging.error());
  ShutdownLimit limit;
  return chosen.is_watchdog ? watch(chosen, signals) : serve(chosen, arguments, signals, limit);
}
