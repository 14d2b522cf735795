#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <string>
#include <thread>
#include <vector>

#include "bench/stream/shared.hpp"
#include "common/base/result.hpp"
#include "exporter/http/stream_server.hpp"
#include "exporter/websocket/publication.hpp"
#include "tests/unit/exporter/http/fake_cluster.hpp"
#include "tests/unit/exporter/websocket/stream_samples.hpp"

namespace faultline::bench {

namespace {

constexpr int kNodes = 4;  // A snapshot of 4 KB.

double cpu_now() {
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  return seconds(usage.ru_utime) + seconds(usage.ru_stime);
}

void pause_until(SteadyTime time) { std::this_thread::sleep_until(time); }

/// Waits for all readers, calls `send` with each seq in its turn, measures.
template <class Send>
double paced(const Load& load, Shared& shared, Send send) {
  while (shared.greeted < load.clients) {
    pause_until(std::chrono::steady_clock::now() + milliseconds{10});
  }
  const double begin = cpu_now();
  auto next = std::chrono::steady_clock::now();
  for (int seq = 1; seq <= load.messages; ++seq) {
    next += milliseconds{load.period_ms};
    pause_until(next);
    send(seq);
  }
  pause_until(next + milliseconds{500});  // The last one is on its way.
  const double used = cpu_now() - begin;
  shared.over = true;
  return used;
}

ClusterSnapshot snapshot_of(int seq) { return stream::sample_snapshot(seq, kNodes); }

double send_in_a_loop(const Load& load, Shared& shared) {
  const int listener = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t length = sizeof address;
  auto* generic = reinterpret_cast<sockaddr*>(&address);
  FAULTLINE_ENSURE(::bind(listener, generic, length) == 0 && ::listen(listener, 4096) == 0 &&
                       ::getsockname(listener, generic, &length) == 0,
                   "loopback has a free port");
  shared.port = ntohs(address.sin_port);
  std::vector<int> sockets;
  for (int i = 0; i < load.clients; ++i) {
    sockets.push_back(::accept(listener, nullptr, nullptr));
    const int on = 1;
    ::setsockopt(sockets.back(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  }
  const auto used = paced(load, shared, [&](int seq) {
    const stream::Publication publication{stream::share(snapshot_of(seq)), {}, nullptr};
    const std::string& text = *publication.bare();
    // The header of a WebSocket frame with 126 to 65,535 bytes of text.
    const std::string frame = std::string{"\x81\x7e"} + static_cast<char>(text.size() >> 8U) +
                              static_cast<char>(text.size() & 0xFFU) + text;
    for (const int socket : sockets) {
      const auto sent = ::send(socket, frame.data(), frame.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
      FAULTLINE_ENSURE(sent == static_cast<ssize_t>(frame.size()), "the readers keep up");
    }
  });
  for (const int socket : sockets) ::close(socket);
  ::close(listener);
  return used;
}

double send_by_the_stream(const Load& load, Shared& shared) {
  stream::FakeCluster cluster;
  auto& board = cluster.board();
  stream::StreamOptions options;
  options.listen_addresses = {"127.0.0.1:0"};
  const auto server = stream::StreamServer::create(
      options, {cluster}, [](const stream::Collect&) { return std::string{}; },
      make_logger("bench"));
  FAULTLINE_ENSURE(server, "loopback has a free port");
  board.publish(stream::share(snapshot_of(0)), {});
  shared.port = (*server)->port();
  return paced(load, shared, [&](int seq) { board.publish(stream::share(snapshot_of(seq)), {}); });
}

}  // namespace

double send_all(Kind kind, const Load& load, Shared& shared) {
  return kind == Kind::loop ? send_in_a_loop(load, shared) : send_by_the_stream(load, shared);
}

}  // namespace faultline::bench
