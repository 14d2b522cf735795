#include "simulator/host/peer_net.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <utility>
#include <variant>

#include <boost/asio/connect.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/streambuf.hpp>
#include <boost/asio/write.hpp>

#include "simulator/host/fault_control.hpp"

#include <sys/socket.h>
#include <unistd.h>

namespace faultline::sim::host {
namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;
using cluster::LinkState;

namespace {

// Limits the memory for a peer that does not read.
constexpr std::size_t kQueueBytesMax = 32U << 20U;
constexpr int kFatalError = 7;
constexpr std::size_t kLateMax = 100'000;
constexpr std::size_t kInboundMax = 1000;
constexpr std::size_t kControlBytesMax = 64U << 10U;

std::string frame(const std::string& body) {
  const auto size = static_cast<std::uint32_t>(body.size());
  std::string out;
  for (const int shift : {24, 16, 8, 0}) out.push_back(static_cast<char>((size >> shift) & 0xffU));
  return out + body;
}

/// Returns whether a message waits for the disk. RPC heartbeats and gossip go on while it hangs.
bool needs_the_disk(const cluster::Message& message) {
  return !std::holds_alternative<cluster::Hello>(message) &&
         !std::holds_alternative<cluster::Ping>(message) &&
         !std::holds_alternative<cluster::GossipInfos>(message);
}

/// Exits as CockroachDB does after storage.max_sync_duration. chaosd reads the exit code from the
/// printed line, because it is not the parent of this process.
[[noreturn]] void end_for_stalled_disk() {
  std::fprintf(stderr,
               "disk stall detected: unable to sync the store; process %d exits with code %d\n",
               ::getpid(), kFatalError);
  std::quick_exit(kFatalError);
}

}  // namespace

struct PeerNet::Link {
  Link(asio::io_context& io, std::string name) : address(std::move(name)), socket(io), timer(io) {}
  std::string address;
  tcp::socket socket;
  asio::steady_timer timer;
  struct Frame {
    std::string bytes;
    Time due = 0;
    bool metered = false;  ///< `due` includes the time that its bytes take.
  };
  std::deque<Frame> queue;
  std::size_t queued = 0;
  bool up = false, writing = false;
  bool resting = false;  ///< Until the timer dials again.
  std::array<char, 16> unexpected{};
};

struct PeerNet::Inbound {
  explicit Inbound(asio::io_context& io) : socket(io) {}
  tcp::socket socket;
  std::string from;
  std::array<char, 8> magic{};
  std::array<char, 16U << 10U> chunk{};
  std::string unread;  ///< The beginning of a frame.
  std::string line;
  struct Late {
    cluster::Message message;
    Time due = 0;
  };
  std::deque<Late> late;
  bool established = false;  ///< No cut kept its handshake from getting through.
};

PeerNet::PeerNet(asio::io_context& io, cluster::Engine& engine, Control control, Written written,
                 Impairments faults, Logger log)
    : io_(io),
      engine_(engine),
      control_(std::move(control)),
      written_(std::move(written)),
      faults_(std::move(faults)),
      log_(std::move(log)),
      timer_(io),
      look_timer_(io),
      resolver_(io) {}

PeerNet::~PeerNet() { stop(); }

void PeerNet::start(double time_scale) {
  const auto scaled = [time_scale](double ms) {
    return std::chrono::milliseconds(std::max(5L, static_cast<long>(ms / time_scale)));
  };
  tick_ = scaled(50);
  redial_ = scaled(500);
  tick();
}

void PeerNet::stop() {
  stopped_ = true;
  timer_.cancel();
  look_timer_.cancel();
  error_code ignored;
  for (const auto& [address, link] : links_) {
    link->timer.cancel();
    link->socket.close(ignored);
  }
  for (const auto& [key, weak] : inbounds_) {
    if (const auto inbound = weak.lock()) inbound->socket.close(ignored);
  }
}

// A real node may take a pause for a stalled disk, and exit just after it has woken (#101648). Its
// log does not say with which code.
void PeerNet::end_after_long_pause() {
  const Time now = steady_now();
  const Time before = std::exchange(ticked_at_, now);
  if (before != 0 && now - before > cluster::Timing{}.max_sync_duration()) woke_at_ = now;
  if (woke_at_ == 0 || now - woke_at_ < cluster::kSecond / 2) return;
  std::fputs("disk stall detected: unable to sync the store\n", stderr);
  std::quick_exit(kFatalError);
}

void PeerNet::tick() {
  if (stopped_) return;
  if (cluster::poses_as_real()) end_after_long_pause();
  std::vector<std::string> wanted;
  std::vector<std::string> mute;
  engine_.with([&](cluster::Node& node) {
    node.step(cluster::wall_now());
    wanted = node.peer_addresses();
    mute = node.mute_links();
  });
  for (const std::string& address : mute) {
    const auto it = links_.find(address);
    if (it != links_.end() && it->second->up) lost(it->second, LinkState::connecting, true);
  }
  for (const std::string& address : wanted) {
    auto& link = links_[address];
    if (link == nullptr) {
      link = std::make_shared<Link>(io_, address);
      dial(link);
    }
  }
  faults_.expire(steady_now());
  if (disturb_) disturb_(faults_.client_fault());
  pass_waiting();
  timer_.expires_after(tick_);
  timer_.async_wait([this](const error_code& failed) {
    if (!failed) tick();
  });
}

void PeerNet::wake() {
  if (woken_.exchange(true)) return;
  asio::post(io_, [this] {
    woken_ = false;
    if (stopped_) return;
    engine_.with([](cluster::Node& node) { node.step(cluster::wall_now()); });
    pump();
  });
}

void PeerNet::pass_waiting() {
  for (const auto& [key, weak] : inbounds_) {
    if (const auto inbound = weak.lock()) deliver(*inbound);
  }
  pump();
  for (const auto& [address, link] : links_) write(link);
}

void PeerNet::pump() {
  for (const cluster::Outgoing& out : take_sendable()) {
    const auto it = links_.find(out.address);
    if (it == links_.end() || !it->second->up) continue;
    const auto& link = it->second;
    const Time previous = link->queue.empty() ? 0 : link->queue.back().due;
    link->queue.push_back({frame(cluster::encode(out.message)),
                           faults_.arrival(link->address, Way::out, previous, steady_now())});
    link->queued += link->queue.back().bytes.size();
    if (link->queued > kQueueBytesMax) {
      log_.warn("peer does not read, closing the connection", {{"peer", link->address}});
      lost(link, LinkState::connecting, false);
      continue;
    }
    write(link);
  }
}

void PeerNet::dial(const std::shared_ptr<Link>& link) {
  if (stopped_) return;
  link->resting = false;
  const auto colon = link->address.rfind(':');
  if (colon == std::string::npos) return lost(link, LinkState::refused, false);
  if (!faults_.lets_connect(link->address)) {
    faults_.refuse(link->address);
    return lost(link, LinkState::connecting, false);
  }
  // Not every system can reuse a socket that failed to connect.
  link->socket = tcp::socket(io_);
  resolver_.async_resolve(
      link->address.substr(0, colon), link->address.substr(colon + 1),
      [this, link](const error_code& failed, const tcp::resolver::results_type& found) {
        if (stopped_) return;
        if (failed) return lost(link, LinkState::refused, false);
        asio::async_connect(link->socket, found,
                            [this, link](const error_code& refused, const tcp::endpoint&) {
                              if (stopped_) return;
                              // The timer below expired: no answer.
                              const bool silent = refused == asio::error::operation_aborted;
                              if (silent) return lost(link, LinkState::connecting, false);
                              if (refused) return lost(link, LinkState::refused, false);
                              connected(link);
                            });
      });
  // Tries again at a fixed interval. The kernel would wait longer after each attempt.
  link->timer.expires_after(redial_ * 4);
  link->timer.async_wait([this, link](const error_code& cancelled) {
    if (cancelled || stopped_ || link->up) return;
    error_code ignored;
    link->socket.close(ignored);
  });
}

void PeerNet::connected(const std::shared_ptr<Link>& link) {
  error_code ignored;
  link->socket.set_option(tcp::no_delay(true), ignored);
  link->timer.cancel();
  link->up = true;
  link->queue.clear();
  link->queue.push_back({std::string{kPeerMagic}});
  link->queued = kPeerMagic.size();
  log_.info("peer connected", {{"peer", link->address}});
  engine_.with([&](cluster::Node& node) {
    node.link_changed(link->address, LinkState::up, cluster::wall_now());
    node.step(cluster::wall_now());
  });
  watch(link);
  write(link);
  pump();
}

// The peer never sends on this connection. The read ends when its process does.
void PeerNet::watch(const std::shared_ptr<Link>& link) {
  link->socket.async_read_some(
      asio::buffer(link->unexpected), [this, link](const error_code& failed, std::size_t) {
        if (failed == asio::error::operation_aborted || stopped_ || !link->up) return;
        if (failed) return lost(link, LinkState::connecting, true);
        watch(link);
      });
}

void PeerNet::lost(const std::shared_ptr<Link>& link, LinkState state, bool at_once) {
  if (link->up) log_.info("peer disconnected", {{"peer", link->address}});
  link->up = false;
  link->writing = false;
  link->queue.clear();
  link->queued = 0;
  error_code ignored;
  link->socket.close(ignored);
  engine_.with(
      [&](cluster::Node& node) { node.link_changed(link->address, state, cluster::wall_now()); });
  if (at_once) return dial(link);
  link->resting = true;
  link->timer.expires_after(redial_);
  link->timer.async_wait([this, link](const error_code& cancelled) {
    if (!cancelled && link->resting) dial(link);
  });
}

void PeerNet::write(const std::shared_ptr<Link>& link) {
  while (!link->writing && !link->queue.empty() && link->up) {
    Link::Frame& next = link->queue.front();
    if (!may_pass(link->address, Way::out, next.due)) return;
    if (!std::exchange(next.metered, true)) {
      next.due = faults_.transmit(link->address, next.bytes.size(), steady_now());
      if (!may_pass(link->address, Way::out, next.due)) return;
    }
    // The socket nearly always takes all of it, which spares a turn of the event loop.
    const auto sent = ::send(link->socket.native_handle(), next.bytes.data(), next.bytes.size(),
                             MSG_DONTWAIT | MSG_NOSIGNAL);
    const std::size_t taken = sent < 0 ? 0 : static_cast<std::size_t>(sent);
    if (taken < next.bytes.size()) return write_rest(link, taken);
    link->queued -= taken;
    link->queue.pop_front();
  }
}

void PeerNet::write_rest(const std::shared_ptr<Link>& link, std::size_t taken) {
  link->writing = true;
  asio::async_write(link->socket, asio::buffer(link->queue.front().bytes) + taken,
                    [this, link](const error_code& failed, std::size_t) {
                      if (failed == asio::error::operation_aborted || stopped_ || !link->up) return;
                      if (failed) return lost(link, LinkState::connecting, true);
                      link->writing = false;
                      link->queued -= link->queue.front().bytes.size();
                      link->queue.pop_front();
                      write(link);
                    });
}

void PeerNet::adopt(int descriptor) {
  asio::post(io_, [this, descriptor] {
    auto inbound = std::make_shared<Inbound>(io_);
    error_code failed;
    inbound->socket.assign(tcp::v4(), descriptor, failed);
    if (failed || stopped_) return;
    std::erase_if(inbounds_, [](const auto& entry) { return entry.second.expired(); });
    if (inbounds_.size() >= kInboundMax) return;
    inbounds_[inbound.get()] = inbound;
    read_magic(inbound);
  });
}

void PeerNet::read_magic(const std::shared_ptr<Inbound>& inbound) {
  asio::async_read(inbound->socket, asio::buffer(inbound->magic),
                   [this, inbound](const error_code& failed, std::size_t) {
                     if (failed) return;
                     const std::string_view magic(inbound->magic.data(), inbound->magic.size());
                     if (magic == kPeerMagic) read_frames(inbound);
                     if (magic == kControlMagic) read_control(inbound);
                   });
}

void PeerNet::read_frames(const std::shared_ptr<Inbound>& inbound) {
  inbound->socket.async_read_some(asio::buffer(inbound->chunk),
                                  [this, inbound](const error_code& failed, std::size_t size) {
                                    if (failed || stopped_) return;
                                    inbound->unread.append(inbound->chunk.data(), size);
                                    const bool goes_on = take_frames(inbound);
                                    deliver(*inbound);
                                    pump();
                                    if (goes_on) read_frames(inbound);
                                  });
}

bool PeerNet::take_frames(const std::shared_ptr<Inbound>& inbound) {
  constexpr std::size_t kHeaderBytes = 4;
  std::string_view rest = inbound->unread;
  while (rest.size() >= kHeaderBytes) {
    std::size_t size = 0;
    for (const char byte : rest.substr(0, kHeaderBytes))
      size = size << 8U | static_cast<unsigned char>(byte);
    if (size > cluster::kMessageBytesMax) {
      log_.warn("a peer sent an oversized frame", {{"bytes", size}});
      return false;
    }
    if (rest.size() < kHeaderBytes + size) break;
    auto message = cluster::decode(rest.substr(kHeaderBytes, size));
    rest.remove_prefix(kHeaderBytes + size);
    if (!message) {
      log_.warn("a peer sent a malformed message", {{"peer", inbound->from}});
      return false;
    }
    if (const auto* hello = std::get_if<cluster::Hello>(&*message)) greeted(inbound, *hello);
    auto& late = inbound->late;
    // The first message says who speaks.
    if (inbound->from.empty() || late.size() >= kLateMax) return false;
    const Time previous = late.empty() ? 0 : late.back().due;
    late.push_back(
        {std::move(*message), faults_.arrival(inbound->from, Way::in, previous, steady_now())});
  }
  inbound->unread.erase(0, inbound->unread.size() - rest.size());
  return true;
}

void PeerNet::deliver(Inbound& inbound) {
  if (inbound.late.empty()) return;
  inbound.established = inbound.established || faults_.lets_connect(inbound.from);
  while (inbound.established && !inbound.late.empty() &&
         may_pass(inbound.from, Way::in, inbound.late.front().due)) {
    engine_.with([&](cluster::Node& node) {
      node.receive(inbound.from, inbound.late.front().message, cluster::wall_now());
      // Joining takes a dozen messages: do not wait for a tick after each.
      if (!node.heartbeat().started()) node.step(cluster::wall_now());
    });
    inbound.late.pop_front();
  }
}

// A new node waits for our link to it, on which it is admitted.
void PeerNet::greeted(const std::shared_ptr<Inbound>& inbound, const cluster::Hello& hello) {
  inbound->from = hello.address;
  const auto it = links_.find(hello.address);
  if (hello.node == 0 && it != links_.end() && it->second->resting) dial(it->second);
}

void PeerNet::read_control(const std::shared_ptr<Inbound>& inbound) {
  asio::async_read_until(inbound->socket, asio::dynamic_buffer(inbound->line, kControlBytesMax),
                         '\n', [this, inbound](const error_code& failed, std::size_t size) {
                           if (failed || stopped_) return;
                           const std::string request = inbound->line.substr(0, size);
                           const auto answer =
                               cluster::poses_as_real()
                                   ? std::nullopt
                                   : answer_fault_control(faults_, request, steady_now());
                           inbound->line = (answer ? *answer : control_(request)) + "\n";
                           if (disturb_) disturb_(faults_.client_fault());
                           pass_waiting();
                           asio::async_write(inbound->socket, asio::buffer(inbound->line),
                                             [inbound](const error_code&, std::size_t) {});
                         });
}

Time PeerNet::steady_now() {
  return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
}

std::vector<cluster::Outgoing> PeerNet::take_sendable() {
  constexpr std::size_t kUnsyncedMax = 100'000;
  const Time now = steady_now();
  std::vector<cluster::Outgoing> sendable;
  engine_.with([&](cluster::Node& node) {
    const std::uint64_t written = written_();
    const std::uint64_t synced = faults_.sync(written, now);
    if (faults_.sync_age(now) >= node.timing().max_sync_duration()) end_for_stalled_disk();
    node.set_disk_stalled(faults_.sync_age(now) >= node.timing().slow_sync());
    for (; !unsynced_.empty() && unsynced_.front().first <= synced; unsynced_.pop_front()) {
      sendable.push_back(std::move(unsynced_.front().second));
    }
    for (cluster::Outgoing& out : node.take_outbox()) {
      if (written == synced || !needs_the_disk(out.message)) {
        sendable.push_back(std::move(out));
      } else if (unsynced_.size() < kUnsyncedMax) {
        unsynced_.emplace_back(written, std::move(out));
      }
    }
  });
  // Look again soon only while the sync is recent. A disk that hangs is checked at the next tick.
  if (!unsynced_.empty() && faults_.sync_age(now) < cluster::kSecond / 4) {
    look_again(now + cluster::kMillisecond);
  }
  return sendable;
}

bool PeerNet::may_pass(const std::string& peer, Way way, Time due) {
  if (!faults_.touches(peer, way)) return true;
  if (faults_.cuts(peer, way)) return false;
  if (due <= steady_now()) return true;
  look_again(due);
  return false;
}

void PeerNet::look_again(Time at) {
  if (look_at_ != 0 && look_at_ <= at) return;
  look_at_ = at;
  look_timer_.expires_after(std::chrono::nanoseconds(at - steady_now()));
  look_timer_.async_wait([this](const boost::system::error_code& cancelled) {
    if (cancelled || stopped_) return;
    look_at_ = 0;
    pass_waiting();
  });
}

}  // namespace faultline::sim::host
