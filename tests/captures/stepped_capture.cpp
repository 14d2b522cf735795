// stepped-capture FILE SQL_ADDRESS: captures a cluster until stdin ends, and prints the conclusions
// of each round as a line of JSON.
//
// `faultline doctor` gives each source a thread, and what it concludes at some moment depends on
// which thread came first. Here the same sources read in turn, by a clock that stands still during
// a read. The capture then has all that the run depended on, however slow the machine is.

#include <fstream>
#include <iostream>
#include <span>
#include <string>

#include <nlohmann/json.hpp>

#include "cli/capture/capture.hpp"
#include "common/base/log.hpp"
#include "exporter/watched_cluster.hpp"

#include <poll.h>
#include <unistd.h>

namespace faultline::capture {

namespace {

/// Shows the real time of the last call of `catch_up`, in whole milliseconds since its start.
class HaltedClock final : public Clock {
 public:
  void catch_up() { passed_ = std::chrono::floor<milliseconds>(real_.steady() - start_); }
  [[nodiscard]] WallTime wall() const override { return started_at_ + passed_; }
  [[nodiscard]] SteadyTime steady() const override { return start_ + passed_; }

 private:
  const SystemClock real_{};
  const SteadyTime start_ = real_.steady();
  const WallTime started_at_ = real_.wall();
  milliseconds passed_{0};
};

bool has_stdin_ended_within(milliseconds time) {
  pollfd input{STDIN_FILENO, POLLIN, 0};
  return ::poll(&input, 1, static_cast<int>(time.count())) > 0;
}

std::string capture_in_turns(const std::string& sql_address) {
  HaltedClock clock;
  Capture capture{clock};
  net::AddressBook book;
  const exporter::CollectorConfig collect{.is_examination = true};
  exporter::ClusterConfig config;
  config.sql = {sql_address};
  exporter::WatchedCluster cluster{
      "", config, {.book = book, .clock = clock, .collect = collect, .transport = &capture}};
  const auto began = clock.steady();
  const auto look = [&] {
    cluster.step("");
    cluster.look();
  };
  capture.begin(config);
  look();
  do {
    for (const auto* source :
         {"process", "gossip", "witness", "metrics", "kv_status", "placement", "zones"}) {
      clock.catch_up();
      cluster.step(source);
    }
    look();
    capture.conclude(cluster);
    std::cout << conclusions(cluster, began).dump() << '\n' << std::flush;
  } while (!has_stdin_ended_within(milliseconds{1'000}));
  return capture.finish();
}

}  // namespace

}  // namespace faultline::capture

int main(int count, char** values) {
  const std::span arguments{values, static_cast<std::size_t>(count)};
  if (arguments.size() != 3) return 2;
  static_cast<void>(faultline::configure_logging({"error", "logfmt"}));
  std::ofstream{arguments[1], std::ios::binary}
      << faultline::capture::capture_in_turns(arguments[2]);
}
