// crdbsim: a simulated CockroachDB node, one process each.
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <format>
#include <fstream>
#include <random>
#include <string>
#include <thread>

#include <boost/asio/io_context.hpp>
#include <boost/asio/local/datagram_protocol.hpp>
#include <boost/asio/signal_set.hpp>

#include <sys/socket.h>
#include <unistd.h>

#include "common/base/log.hpp"
#include "common/base/standard_output.hpp"
#include "simulator/client/cert.hpp"
#include "simulator/client/sql_shell.hpp"
#include "simulator/cluster/report.hpp"
#include "simulator/fleet/fleet.hpp"
#include "simulator/host/control.hpp"
#include "simulator/host/disks.hpp"
#include "simulator/host/node_commands.hpp"
#include "simulator/host/options.hpp"
#include "simulator/host/peer_net.hpp"
#include "simulator/host/shutdown.hpp"
#include "simulator/http/server.hpp"
#include "simulator/pgwire/connection.hpp"
#include "simulator/pgwire/server.hpp"
#include "simulator/pgwire/tls.hpp"
#include "simulator/tables/catalog.hpp"
#include "simulator/tables/settings.hpp"

namespace {

using namespace faultline;
using namespace faultline::sim;
namespace asio = boost::asio;

int fail(const Error& error, int code) {
  std::fprintf(stderr, "ERROR: %s%s%s\n", error.field.c_str(), error.field.empty() ? "" : ": ",
               error.message.c_str());
  return code;
}

cluster::NodeConfig config_of(const host::StartOptions& options) {
  cluster::NodeConfig config;
  config.address = options.advertise_address;
  config.sql_address = options.advertise_sql_address;
  config.http_address = options.advertise_http_address;
  config.locality = options.locality;
  config.join = options.join;
  config.time_scale = options.time_scale;
  config.profile = cluster::find_profile(options.profile);
  config.is_single_node = options.is_single_node;
  config.secure = !options.certs_dir.empty();
  config.seed = std::random_device{}();
  return config;
}

/// Null unless the server's own variable shortens the grace period: a demo never needs a licence.
Result<std::shared_ptr<pgwire::Throttle>> throttle_of(const host::StartOptions& options) {
  constexpr const char* kVariable = "COCKROACH_LICENSE_GRACE_PERIOD_DURATION";
  const char* const text = std::getenv(kVariable);
  if (text == nullptr || !cluster::find_profile(options.profile)->since(cluster::Release::v24_3)) {
    return std::shared_ptr<pgwire::Throttle>{};
  }
  const auto seconds = tables::duration_seconds(text);
  if (!seconds) return Error{ErrorCode::invalid, "must be a duration, such as 0s", kVariable};
  const std::chrono::duration<double> grace{std::min(*seconds, 7 * 86'400.0)};
  return std::make_shared<pgwire::Throttle>(std::chrono::steady_clock::now() +
                                            std::chrono::round<std::chrono::nanoseconds>(grace));
}

pgwire::ServerHooks hooks_of(cluster::Engine& engine, host::PeerNet& peers,
                             const std::shared_ptr<const pgwire::TlsContext>& tls,
                             const std::shared_ptr<pgwire::Throttle>& throttle) {
  pgwire::ServerHooks hooks;
  hooks.throttle = throttle;
  hooks.tls = tls;
  hooks.login_timeout = std::chrono::nanoseconds(
      engine.with([](cluster::Node& node) { return node.timing().of(10); }));
  hooks.accepts_logins = [&engine] {
    return engine.with([](cluster::Node& node) {
      return node.phase() == cluster::Phase::serving || node.phase() == cluster::Phase::draining;
    });
  };
  hooks.draining = [&engine] {
    return engine.with(
        [](cluster::Node& node) { return node.phase() == cluster::Phase::draining; });
  };
  hooks.executed = [&engine](bool succeeded, std::chrono::nanoseconds took) {
    engine.with([&](cluster::Node& node) { node.count_statement(succeeded, took.count()); });
  };
  hooks.other_protocol = [&peers](int descriptor) {
    char first = 0;
    if (::recv(descriptor, &first, 1, MSG_PEEK) != 1 || first != host::kPeerMagic.front()) {
      return false;
    }
    peers.adopt(descriptor);
    return true;
  };
  return hooks;
}

/// Tells systemd that the node is ready, as CockroachDB does for a unit with Type=notify.
void notify_systemd() {
  const char* const path = std::getenv("NOTIFY_SOCKET");
  if (path == nullptr) return;
  asio::io_context io;
  asio::local::datagram_protocol::socket socket{io, asio::local::datagram_protocol{}};
  boost::system::error_code ignored;
  socket.send_to(asio::buffer(std::string_view{"READY=1"}), {path}, 0, ignored);
}

void announce(const host::StartOptions& options) {
  const std::string url =
      "postgresql://root@" + options.advertise_sql_address +
      "/defaultdb?sslmode=" + (options.certs_dir.empty() ? "disable" : "verify-full");
  print_out(std::format(
      "CockroachDB node starting (simulated by Faultline's crdbsim; do not store real data)\n"
      "build:               {}\nsql:                 {}\nwebui:               {}://{}\n",
      cluster::find_profile(options.profile)->version_text(), url,
      options.certs_dir.empty() ? "http" : "https", options.advertise_http_address));
  for (std::size_t at = 0; at < options.stores.size(); ++at) {
    const std::string& path = options.stores[at].path;
    print_out(
        std::format("store[{}]:            {}{}\n", at, path.empty() ? "type=mem" : "path=", path));
  }
  if (options.wal_failover) {
    print_out(
        "--wal-failover:      not simulated: a disk that stalls stops this node like any other\n");
  }
  if (!options.url_file.empty()) std::ofstream(options.url_file) << url << '\n';
  if (!options.pid_file.empty()) std::ofstream(options.pid_file) << ::getpid() << '\n';
  notify_systemd();
}

int start(const host::StartOptions& options) {
  std::shared_ptr<const pgwire::TlsContext> tls;
  if (!options.certs_dir.empty()) {
    auto made = pgwire::TlsContext::create(options.certs_dir);
    if (!made) return fail(made.error(), 1);
    tls = std::move(*made);
  }
  const auto throttle = throttle_of(options);
  if (!throttle) return fail(throttle.error(), 2);
  auto stores = host::open_disks(options.stores);
  if (!stores) return fail(stores.error(), 1);
  cluster::Node node(config_of(options), std::move(stores->disks), cluster::wall_now());
  asio::io_context io(1);
  host::PeerNet* wakes = nullptr;  // Set below, before any thread starts.
  cluster::Engine engine(node, [&wakes] { wakes->wake(); });
  host::PeerNet peers(
      io, engine,
      [&engine](const std::string& request) { return host::answer_control(engine, request); },
      [&stores] {
        if (cluster::poses_as_real()) stores->sync_if_due();
        return stores->written();
      },
      {options.time_scale, std::random_device{}()}, make_logger("crdbsim.peers"));
  wakes = &peers;
  // A store that has a cluster already refuses this.
  if (options.is_single_node) (void)host::answer_control(engine, R"({"verb": "init"})");
  tables::ClusterCatalog catalog(engine);

  auto http = http::open_port(io, options.http.host, options.http.port, http::Pages{engine},
                              options.certs_dir);
  if (!http) return fail(http.error(), 1);
  auto listener = pgwire::Server::create({options.listen.host, options.listen.port}, catalog,
                                         hooks_of(engine, peers, tls, *throttle));
  if (!listener) return fail(listener.error(), 1);
  std::unique_ptr<pgwire::Server> sql_only;
  if (options.sql_separate) {
    auto server = pgwire::Server::create({options.sql.host, options.sql.port}, catalog,
                                         hooks_of(engine, peers, tls, *throttle));
    if (!server) return fail(server.error(), 1);
    sql_only = std::move(*server);
  }
  peers.tell_of_clients([&](const std::shared_ptr<ClientFault>& fault) {
    (*listener)->disturb(fault);
    if (sql_only) sql_only->disturb(fault);
  });
  host::Shutdown shutdown(io, engine, [&](bool busy_too) {
    const bool any_stays = (*listener)->end_sessions(busy_too);
    return (sql_only && sql_only->end_sessions(busy_too)) || any_stays;
  });
  announce(options);
  peers.start(options.time_scale);
  io.run();
  if (sql_only) sql_only->stop();
  (*listener)->stop();
  (*http)->close();
  peers.stop();
  return 0;
}

/// The ports of one node of a fleet.
struct FleetNode {
  std::unique_ptr<fleet::FleetCatalog> catalog;
  std::unique_ptr<pgwire::Server> sql;
  std::unique_ptr<net::HttpServer> http;
};

Result<FleetNode> start_fleet_node(asio::io_context& io, const fleet::FleetPlan& plan,
                                   std::int64_t node, cluster::Time started) {
  const fleet::FleetOptions& options = plan.options();
  const auto port = [node](std::uint16_t first) {
    return static_cast<std::uint16_t>(first + node - 1);
  };
  FleetNode made;
  made.catalog = std::make_unique<fleet::FleetCatalog>(plan, node, started);
  auto sql = pgwire::Server::create({options.host, port(options.sql_port)}, *made.catalog, {});
  if (!sql) return sql.error();
  auto http = http::open_port(
      io, options.host, port(options.http_port),
      [&plan, node](std::string_view target) { return fleet::page(plan, node, target); });
  if (!http) return http.error();
  made.sql = std::move(*sql);
  made.http = std::move(*http);
  return made;
}

int run_fleet(const std::vector<std::string>& arguments) {
  const auto options = fleet::parse_fleet(arguments);
  if (!options) return fail(options.error(), 2);
  const fleet::FleetPlan plan(*options);
  const cluster::Time started = cluster::wall_now();
  asio::io_context io(1);
  asio::signal_set signals(io, SIGINT, SIGTERM);
  signals.async_wait([&io](const boost::system::error_code&, int) { io.stop(); });
  std::vector<FleetNode> nodes;
  for (std::int64_t node = 1; node <= options->nodes; ++node) {
    if (plan.dead(node)) continue;  // Its ports stay closed.
    auto made = start_fleet_node(io, plan, node, started);
    if (!made) return fail(made.error(), 1);
    nodes.push_back(std::move(*made));
  }
  print_out(std::format(
      "simulated fleet: {} of {} nodes alive, {} ranges, SQL from {}:{}, HTTP from {}:{}, {}\n",
      nodes.size(), options->nodes, options->ranges, options->host, options->sql_port,
      options->host, options->http_port, options->profile->version_text()));
  io.run();
  for (FleetNode& node : nodes) {
    node.sql->stop();
    node.http->close();
  }
  return 0;
}

int ended(const Status& done) { return done ? 0 : fail(done.error(), 1); }

int init(const std::string& host) {
  const Status done = host::ask_init(host);
  if (!done) return fail(done.error(), 1);
  print_out("Cluster successfully initialized\n");
  return 0;
}

int node_status(const std::string& host) {
  const auto rows = host::ask_status(host);
  if (!rows) return fail(rows.error(), 1);
  print_out(
      "id\taddress\tsql_address\tbuild\tstarted_at\tupdated_at\tlocality\tis_available\tis_live\n");
  for (const host::StatusRow& row : *rows) {
    print_out(std::format("{}\t{}\t{}\t{}\t{}\t{}\t{}\t{}\t{}\n", row.id, row.address,
                          row.sql_address, row.build, row.started_at, row.updated_at, row.locality,
                          row.is_available, row.is_live));
  }
  return 0;
}

int run_sql(const std::vector<std::string>& arguments) {
  const auto options = client::parse_sql(arguments);
  if (!options) return fail(options.error(), 2);
  const client::SqlOutcome outcome = client::run_sql(*options);
  print_out(outcome.out);
  if (outcome.error.empty()) return 0;
  std::fprintf(stderr, "%s\n", outcome.error.c_str());
  return 1;
}

int run_command(int argc, char** argv) {
  if (argc > 1 && std::string(argv[1]) == "sql") return run_sql({argv + 2, argv + argc});
  if (argc > 1 && std::string(argv[1]) == "cert") {
    return ended(client::run_cert({argv + 2, argv + argc}));
  }
  if (argc > 1 && std::string(argv[1]) == "fleet" && !cluster::poses_as_real()) {
    return run_fleet({argv + 2, argv + argc});
  }
  const auto options = host::parse({argv + 1, argv + argc});
  if (!options) return fail(options.error(), 2);
  if (const Status done = configure_logging({options->start.log_level, "logfmt"}); !done) {
    return fail(done.error(), 2);
  }
  switch (options->verb) {
    case host::Verb::help:
      print_out(host::usage() + fleet::fleet_usage());
      print_out(
          "\n  crdbsim sql {--insecure|--certs-dir=DIR} --host=HOST:PORT [--database=] -e "
          "STATEMENT "
          "[-e ...]\n"
          "  crdbsim cert create-ca|create-node HOST...|create-client USER --certs-dir=DIR "
          "--ca-key=FILE\n");
      return 0;
    case host::Verb::version:
      print_out(std::format("Build Tag:        {}\nBuild:            {}\nDistribution:     CCL\n",
                            cluster::find_profile(options->start.profile)->tag_text(),
                            cluster::find_profile(options->start.profile)->version_text()));
      return 0;
    case host::Verb::init: return init(options->host);
    case host::Verb::node_status: return node_status(options->host);
    case host::Verb::start: return start(options->start);
    case host::Verb::decommission:
      return ended(host::decommission(options->host, options->nodes, options->wait));
    case host::Verb::recommission: return ended(host::recommission(options->host, options->nodes));
    case host::Verb::drain: return ended(host::drain(options->host, options->nodes.front()));
  }
  return 2;
}

}  // namespace

int main(int argc, char** argv) {
  reserve_standard_streams();
  std::signal(SIGPIPE, SIG_IGN);
  return finish_output(run_command(argc, argv));
}
