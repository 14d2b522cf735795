#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "common/base/log.hpp"
#include "simulator/cluster/engine.hpp"
#include "simulator/host/impairments.hpp"

namespace faultline::sim::host {

/// First bytes of a connection on the shared port; a PostgreSQL client's first is 0.
inline constexpr std::string_view kPeerMagic = "FLSIMP3\n";
inline constexpr std::string_view kControlMagic = "FLSIMC1\n";

/// The TCP connections of a node, and its clock. Each node connects to every other one and
/// sends only on its own connections. So a firewall rule for one direction or a SIGSTOP has the
/// same effect as on a real node. It also simulates such faults: see Impairments. Everything runs
/// on the io_context's one thread, except adopt() and wake().
class PeerNet {
 public:
  /// Answers one line of JSON with another: init, node status.
  using Control = std::function<std::string(const std::string& request)>;
  /// The bytes that the node has written to its stores. Called under the engine's lock.
  using Written = std::function<std::uint64_t()>;

  /// `io`, `engine` and `log` outlive this.
  PeerNet(boost::asio::io_context& io, cluster::Engine& engine, Control control, Written written,
          Impairments faults, Logger log);
  ~PeerNet();

  /// Gives `disturb` the fault of SQL clients, or null, at each tick and each control request.
  void tell_of_clients(std::function<void(const std::shared_ptr<ClientFault>&)> disturb) {
    disturb_ = std::move(disturb);
  }
  void start(double time_scale);
  void stop();
  /// Takes over an accepted socket that starts with one of the magics. Any thread.
  void adopt(int descriptor);
  /// Sends the node's messages. Any thread.
  void wake();

 private:
  struct Link;     ///< Opened by this node, which sends.
  struct Inbound;  ///< Opened by a peer; this node reads.

  void tick();
  void end_after_long_pause();
  void pump();
  void dial(const std::shared_ptr<Link>& link);
  void connected(const std::shared_ptr<Link>& link);
  void lost(const std::shared_ptr<Link>& link, cluster::LinkState state, bool at_once);
  void write(const std::shared_ptr<Link>& link);
  void write_rest(const std::shared_ptr<Link>& link, std::size_t taken);
  void watch(const std::shared_ptr<Link>& link);
  void read_magic(const std::shared_ptr<Inbound>& inbound);
  void read_frames(const std::shared_ptr<Inbound>& inbound);
  /// False: the connection must end.
  [[nodiscard]] bool take_frames(const std::shared_ptr<Inbound>& inbound);
  void greeted(const std::shared_ptr<Inbound>& inbound, const cluster::Hello& hello);
  void read_control(const std::shared_ptr<Inbound>& inbound);
  void deliver(Inbound& inbound);
  /// Sends and delivers what a fault has held back, as far as its time has come.
  void pass_waiting();

  // Where messages wait while the node has a fault of its network or disk.
  [[nodiscard]] static Time steady_now();
  /// The node's messages that no write before them keeps waiting.
  [[nodiscard]] std::vector<cluster::Outgoing> take_sendable();
  /// Whether a message that is due then may go on now. If not, it is looked at again.
  [[nodiscard]] bool may_pass(const std::string& peer, Way way, Time due);
  void look_again(Time at);

  boost::asio::io_context& io_;
  cluster::Engine& engine_;
  Control control_;
  Written written_;
  Impairments faults_;
  std::function<void(const std::shared_ptr<ClientFault>&)> disturb_;
  Logger log_;
  boost::asio::steady_timer timer_;
  boost::asio::steady_timer look_timer_;
  Time look_at_ = 0;  ///< 0: that timer is not set.
  Time ticked_at_ = 0, woke_at_ = 0;
  /// With the bytes that must be on the disk first.
  std::deque<std::pair<std::uint64_t, cluster::Outgoing>> unsynced_;
  boost::asio::ip::tcp::resolver resolver_;
  std::chrono::milliseconds tick_{50}, redial_{500};
  std::map<std::string, std::shared_ptr<Link>> links_;
  std::map<const Inbound*, std::weak_ptr<Inbound>> inbounds_;
  std::atomic<bool> woken_{false};
  bool stopped_ = false;
};

}  // namespace faultline::sim::host
