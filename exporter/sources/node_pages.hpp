#pragma once

#include <atomic>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/net/calls.hpp"
#include "exporter/sources/node_http.hpp"
#include "exporter/sources/vars_text.hpp"

namespace faultline::sources {

/// Holds the metrics page of one address, or the reason why there is none.
struct NodeMetrics {
  std::string http;  ///< The HTTP address that was asked; empty if the metrics came over SQL.
  std::optional<NodeVars> vars;
  std::string error;
  ObserverTime read_at;
};

/// Holds what is known about the node behind an HTTP address.
struct PageOwner {
  bool is_silent = false;
  /// The node answers, but has not said that it is ready, so this port may be out of reach.
  bool is_doubtful = false;
};

/// Fetches /_status/vars of many nodes, a few at a time, and keeps what each said last. Every page
/// has its own time limit, so a slow one costs the others nothing. One thread.
class NodePages {
 public:
  static constexpr std::size_t kTurns = 3;
  /// The pause before a closed page is tried again, because each try of HTTPS costs a handshake.
  static constexpr milliseconds kClosedFor{60'000};

  /// Both outlive this.
  NodePages(NodeHttp& nodes, const ObserverClock& clock);

  /// Requests the pages of these addresses, except pages that are closed or still loading, and
  /// forgets all other addresses. With `in_turns`, only one in `kTurns` of the nodes that gave a
  /// page is asked, in rotation. If such a node reports a change, the rest are asked at once.
  void ask(const std::map<std::string, PageOwner>& addresses, bool in_turns);
  /// Waits until the nodes that were just asked have answered, except nodes known to be silent.
  void wait_for_asked(Deadline deadline);
  void wait_for_all(Deadline deadline) { calls_.run(deadline); }
  [[nodiscard]] bool is_waiting() const { return !calls_.empty(); }

  /// Returns the latest pages, sorted by address. Closed pages are left out.
  [[nodiscard]] std::vector<NodeMetrics> latest() const;
  /// Returns whether some nodes were not asked because it was not their turn.
  [[nodiscard]] bool left_some_out() const { return !left_out_.empty(); }

  /// Returns why the page is closed (no CA, an untrusted certificate, an unreachable port, a
  /// damaged answer), or null if it is open or untried. A closed page is retried every minute.
  [[nodiscard]] const std::string* why_closed(const std::string& address) const;
  /// Returns why some page is closed, or null if none is.
  [[nodiscard]] const std::string* why_any_is_closed() const;

 private:
  struct Page {
    PageOwner owner;
    std::optional<NodeMetrics> last;
    bool is_asked = false;
    bool is_awaited = false;
    bool is_filtered = false;  ///< From v26.3 on, a setting may hide gauges that are not asked for.
  };
  struct Closed {
    std::string reason;
    SteadyTime retry_at;
  };

  void request(const std::string& address);
  void take(NodeMetrics page, const Result<net::HttpResponse>& answer, VarsReader& reader);
  [[nodiscard]] std::optional<Closed> closed_by(const Result<net::HttpResponse>& answer,
                                                const std::string& address, bool is_doubtful);

  NodeHttp& nodes_;
  const ObserverClock& clock_;
  net::HttpClient client_;
  net::Calls calls_;
  std::map<std::string, Page> pages_;     ///< By address.
  std::map<std::string, Closed> closed_;  ///< By address.
  std::vector<std::string> left_out_;
  std::size_t turn_ = 0;
};

/// Tracks whether somebody watches a cluster. A client of the stream does, and so does a client
/// that polls the state. chaosd, which asks every 10 s for the node ids, does not. Any thread.
class Audience {
 public:
  static constexpr milliseconds kAgainWithin{6'000};
  static constexpr milliseconds kStaysFor{30'000};

  /// Whoever started the exporter watches at first.
  explicit Audience(SteadyTime start) : until_(start + kStaysFor) {}

  /// Records a request for the state. A second request within `kAgainWithin` counts as watching.
  void look(SteadyTime now) {
    if (now <= again_until_.exchange(now + kAgainWithin)) watch(now);
  }
  /// Counts the cluster as watched at once, because somebody is about to act on the answer.
  void watch(SteadyTime now) { until_ = now + kStaysFor; }
  [[nodiscard]] bool is_there(SteadyTime now) const { return now < until_.load(); }

 private:
  std::atomic<SteadyTime> until_;
  std::atomic<SteadyTime> again_until_ = SteadyTime::min();
};

}  // namespace faultline::sources
