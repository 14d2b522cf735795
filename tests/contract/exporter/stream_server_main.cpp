// The real stream server on a free port, fed with made-up snapshots: prints its
// port, publishes one snapshot per line of stdin, ends with it. For stream_check.py.

#include <cstdio>
#include <random>
#include <string>

#include "exporter/http/stream_server.hpp"
#include "tests/unit/exporter/http/fake_cluster.hpp"
#include "tests/unit/exporter/websocket/stream_samples.hpp"

int main() {
  using namespace faultline;
  stream::FakeCluster cluster;
  stream::StreamOptions options;
  options.listen_addresses = {"127.0.0.1:0"};
  options.server = "faultline-exporter 0.1.0";
  options.heartbeat = milliseconds{300};
  const auto server = stream::StreamServer::create(
      options, {cluster}, [](const stream::Collect&) { return std::string{"up 1\n"}; },
      make_logger("contract"));
  if (!server) return 1;
  std::printf("%d\n", (*server)->port());
  std::fflush(stdout);
  std::mt19937 random{1};
  ClusterSnapshot snapshot = stream::sample_snapshot(0, 5);
  while (std::getchar() == '\n') {
    snapshot = stream::changed(std::move(snapshot), random);
    cluster.board().publish(stream::share(snapshot), {stream::sample_event(snapshot.seq)});
  }
  return 0;
}
