#include "cli/launch/demo_cluster.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <format>
#include <map>
#include <utility>

#include "cli/launch/folders.hpp"
#include "cli/launch/readiness.hpp"
#include "common/base/text.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli::launch {

namespace {

/// Small tables, each with a range of its own.
constexpr std::array kBankTables{"accounts", "transfers", "customers",       "branches",   "cards",
                                 "ledgers",  "loans",     "payments",        "statements", "audit",
                                 "rates",    "sessions",  "standing_orders", "currencies", "holds"};
constexpr const char* kProcessFile = "/processes.yaml";

std::string sql_address_of(const DemoCluster& cluster, int number) {
  return on_loopback(cluster.sql_port + number - 1);
}

std::string demo_node_name(int number) { return "crdb-" + std::to_string(number); }

std::string node_file(const DemoCluster& cluster, int number, const char* ending) {
  return cluster.folder + "/" + demo_node_name(number) + ending;
}

Child client_of(const DemoCluster& cluster, const std::string& verb) {
  return {"crdbsim-" + verb,
          {cluster.program, verb, "--insecure", "--host=" + sql_address_of(cluster, 1)}};
}

Child sql_client_of(const DemoCluster& cluster, const std::vector<std::string>& statements) {
  auto command = client_of(cluster, "sql");
  for (const auto& one : statements) command.argv.insert(command.argv.end(), {"-e", one});
  return command;
}

/// Returns the command that makes the cluster kinder than a real one, so that the demo is quick and
/// each table is seen to move by itself. docs/reference/simulator.md lists the differences.
Child kindness_of(const DemoCluster& cluster) {
  return sql_client_of(cluster, {"SET CLUSTER SETTING crdbsim.shared_ranges.enabled = false",
                                 "SET CLUSTER SETTING crdbsim.replica_scanner.enabled = false",
                                 "SET CLUSTER SETTING server.time_after_store_suspect = '10s'"});
}

Child bank_maker(const DemoCluster& cluster) {
  std::vector<std::string> statements{
      "CREATE DATABASE bank",
      "CREATE TABLE bank.accounts (id INT8 PRIMARY KEY, note STRING, balance INT8)",
      "INSERT INTO bank.accounts VALUES (1, 'first', 500000), (2, 'second', 300000), "
      "(3, 'third', 200000)"};
  for (const std::string table : kBankTables) {
    if (table == "accounts") continue;
    statements.push_back("CREATE TABLE bank." + table + " (id INT8 PRIMARY KEY, note STRING)");
    statements.push_back("INSERT INTO bank." + table +
                         " VALUES (1, 'first'), (2, 'second'), (3, 'third')");
  }
  return sql_client_of(cluster, statements);
}

/// Returns the command that lets every table survive without region "us", or any of three regions.
Child placer_of(const DemoCluster& cluster) {
  const std::string shares = cluster.nodes_count <= kTwoRegionsNodesMax
                                 ? "+region=eu: 2, +region=us: 1"
                                 : "+region=eu: 1, +region=us: 1, +region=ap: 1";
  return sql_client_of(
      cluster, {"ALTER RANGE default CONFIGURE ZONE USING num_replicas = 3, constraints = '{" +
                shares + "}'"});
}

/// Returns the command that speeds up the first replication, which would take about 15 s. The
/// setting expires by itself, so that faults heal at the real pace.
Child hurry_of(const DemoCluster& cluster) {
  constexpr std::int64_t kHurrySeconds = 10;
  const auto until = to_ms(SystemClock{}.wall()) / 1000 + kHurrySeconds;
  return sql_client_of(cluster,
                       {"SET CLUSTER SETTING crdbsim.hurry.until = " + std::to_string(until)});
}

/// Makes the cluster declare a node dead soon, so that a user sees its replicas being rebuilt.
/// Old releases of CockroachDB refuse the first time, and accept no less than the second.
Status shorten_time_until_dead(Supervisor& supervisor, DemoCluster& cluster) {
  Status status = kDone;
  for (const auto time : {std::chrono::seconds{45}, std::chrono::seconds{75}}) {
    cluster.dead_after = time;
    status = supervisor.run(sql_client_of(
        cluster,
        {std::format("SET CLUSTER SETTING server.time_until_store_dead = '{}s'", time.count())}));
    if (status) break;
  }
  return status;
}

/// Removes an earlier demo's files. It refuses if no demo made them, as they may be the user's.
Status forget_earlier_cluster(const DemoCluster& cluster) {
  std::vector<std::string> paths;
  for (const char* name :
       {"/chaosd", "/chaosd.log", "/exporter.log", "/caddy.log", "/reservations"}) {
    paths.push_back(cluster.folder + name);
  }
  for (int number = 1; number <= cluster.nodes_count; ++number) {
    paths.push_back(cluster.folder + "/store-" + std::to_string(number));
    paths.push_back(node_file(cluster, number, ".log"));
  }
  std::error_code ignored;
  const auto exists = [&](const std::string& path) {
    return std::filesystem::exists(path, ignored);
  };
  const bool is_ours =
      exists(cluster.folder + kProcessFile) && exists(node_file(cluster, 1, ".log"));
  if (const auto found = std::ranges::find_if(paths, exists); found != paths.end() && !is_ours) {
    return Error{ErrorCode::conflict, "the demo would replace " + *found +
                                          ", which no demo made; choose an empty --dir"};
  }
  for (int number = 1; number <= cluster.nodes_count; ++number) {
    paths.push_back(node_file(cluster, number, ".pid"));
  }
  for (const auto& path : paths) std::filesystem::remove_all(path, ignored);
  return kDone;
}

/// Returns whether the range has voters in both of two regions, or under half in each of three.
bool is_spread(const RangeView& range, int nodes_count) {
  std::map<std::string, std::size_t> regions;
  std::size_t most = 0;
  for (const NodeId voter : range.voters) {
    if (voter.value < 1 || voter.value > nodes_count) return false;
    const auto locality = demo_locality(static_cast<int>(voter.value), nodes_count);
    most = std::max(most, ++regions[locality.substr(0, locality.find(','))]);
  }
  if (range.voters.size() % 2 == 0) return false;
  return nodes_count <= kTwoRegionsNodesMax ? regions.size() > 1 : most * 2 < range.voters.size();
}

}  // namespace

Child DemoCluster::node(int number) const {
  std::string join;
  for (int other = 1; other <= nodes_count; ++other) {
    join += (other == 1 ? "" : ",") + sql_address_of(*this, other);
  }
  const auto address = sql_address_of(*this, number);
  Child child{demo_node_name(number),
              {program, "start", "--insecure",
               "--store=path=" + folder + "/store-" + std::to_string(number) + ",ballast-size=0",
               "--listen-addr=" + address, "--advertise-addr=" + address,
               "--http-addr=" + on_loopback(http_port + number - 1), "--join=" + join,
               "--locality=" + demo_locality(number, nodes_count),
               "--pid-file=" + node_file(*this, number, ".pid"), "--profile=" + release}};
  child.is_restarted = false;  // A node that a fault has killed must stay down.
  return child;
}

std::string DemoCluster::process_file() const {
  // Values are written as JSON, which is YAML too.
  std::string text = "# The processes that chaosd can break.\nprocesses:\n";
  for (int number = 1; number <= nodes_count; ++number) {
    text += "  - name: " + demo_node_name(number);
    text += "\n    argv: " + wire::dump(node(number).argv);
    text += "\n    pid_file: " + wire::dump(node_file(*this, number, ".pid"));
    text += "\n    log_file: " + wire::dump(node_file(*this, number, ".log"));
    text += "\n    addresses: [" + wire::dump(sql_address_of(*this, number)) + "]\n";
  }
  return text;
}

std::vector<std::string> DemoCluster::exporter_arguments() const {
  // The cluster's log is off by default, because of the privilege that it needs. root has it.
  std::vector<std::string> arguments{"--collector.cluster-log", "--collector.probe",
                                     "--web.enable-counter"};
  // Answering the probe is most of what the nodes do at rest.
  constexpr int kWritesPerSecond = 10;
  if (!own_variable("FAULTLINE_PROBE_RATE")) {
    arguments.push_back("--probe.rate=" +
                        std::to_string(std::max(1, kWritesPerSecond / nodes_count)));
  }
  for (int number = 1; number <= nodes_count; ++number) {
    arguments.push_back("--cockroach.sql=" + sql_address_of(*this, number));
    arguments.push_back("--cockroach.http=" + on_loopback(http_port + number - 1));
  }
  return arguments;
}

std::vector<std::string> DemoCluster::chaosd_arguments() const {
  return {"--runtime=process", "--process.file=" + folder + kProcessFile};
}

bool DemoCluster::is_shown_in(const ClusterSnapshot& state) const {
  // A node that has just joined is listed before its address is known.
  return nodes_count == std::ranges::count_if(state.nodes, [](const NodeView& one) {
           return one.is_live == true && !one.sql_address.empty() &&
                  one.process.state == ProcessState::reachable &&
                  one.container.state == ContainerState::running;
         });
}

Status DemoCluster::start(Supervisor& supervisor, const std::function<Status()>& beside) {
  if (auto empty = forget_earlier_cluster(*this); !empty) return empty;
  LocalClient client;
  const auto await = [&](int number, const char* path) {
    return supervisor.await(demo_node_name(number),
                            [&] { return client.answers(http_port + number - 1, path); });
  };
  auto status = write_private_file(folder + kProcessFile, process_file());
  if (status) status = supervisor.start(node(1));
  if (status) status = await(1, "/health");
  if (status) status = supervisor.run(client_of(*this, "init"));
  if (status) status = await(1, "/health?ready=1");
  if (status) status = supervisor.run(kindness_of(*this));
  if (status) status = supervisor.run(bank_maker(*this));
  if (status) status = supervisor.run(placer_of(*this));
  if (status && dead_after.count() == 0) status = shorten_time_until_dead(supervisor, *this);
  if (status) status = beside();
  // The nodes start one after another, because node ids are assigned in the order of joining.
  for (int number = 2; status && number <= nodes_count; ++number) {
    status = supervisor.start(node(number));
    if (status) status = await(number, "/health?ready=1");
  }
  // Speed up only after all nodes have joined, or the first three would get every replica.
  return status ? supervisor.run(hurry_of(*this)) : status;
}

std::string demo_locality(int number, int nodes_count) {
  constexpr std::array kRegions{"eu", "us", "ap"};
  const int majority = nodes_count / 2 + 1;
  const auto sizes =
      nodes_count <= kTwoRegionsNodesMax
          ? std::array{majority, nodes_count - majority, 0}
          : std::array{(nodes_count + 2) / 3, (nodes_count + 1) / 3, nodes_count / 3};
  std::size_t region = 0;
  int place = number - 1;
  while (place >= sizes.at(region)) place -= sizes.at(region++);
  const int size = sizes.at(region);
  const int zones = size % 2 == 0 ? 2 : std::min(size, 3);
  return std::string{"region="} + kRegions.at(region) +
         ",zone=" + static_cast<char>('a' + place * zones / size);
}

std::size_t bank_tables_count() { return kBankTables.size(); }

std::optional<std::string> demo_advice(const Ranges& ranges, int nodes_count,
                                       const std::string& command) {
  std::map<std::pair<NodeId, NodeId>, int> tables;
  for (const RangeView& range : ranges.ranges) {
    if (!is_spread(range, nodes_count)) return std::nullopt;
    if (!range.table.starts_with("bank.") || range.voters.size() != 3) continue;
    for (const NodeId first : range.voters) {
      for (const NodeId second : range.voters) {
        if (NodeId{1} < first && first < second) ++tables[{first, second}];
      }
    }
  }
  const auto most =
      std::ranges::max_element(tables, {}, [](const auto& one) { return one.second; });
  if (most == tables.end()) return std::nullopt;
  return std::format(
      "\n"
      "  The replicas are in place. In the web UI:\n"
      "    1. Kill {0}. A few seconds later the cluster notices. No range loses quorum.\n"
      "    2. Kill {1} before {0} is declared dead. Ranges with replicas on both lose quorum.\n"
      "    3. Start {0}. Quorum is back in seconds. Every fault also ends at its deadline.\n"
      "  Ask:      {2} can-i stop {0} {1}\n"
      "\n",
      node_name(most->first.first), node_name(most->first.second), command);
}

}  // namespace faultline::cli::launch
