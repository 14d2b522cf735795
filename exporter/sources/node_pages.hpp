#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/net/calls.hpp"
#include "exporter/sources/node_http.hpp"
#include "exporter/sources/vars_text.hpp"

namespace faultline::sources {

/// The page of one address, or why there is none.
struct NodeMetrics {
  std::string http;  ///< Where we asked; empty: over SQL.
  std::optional<NodeVars> vars;
  std::string error;
  WallTime read_at;
};

/// What is known of the node behind an HTTP address.
struct PageOwner {
  bool is_silent = false;
  /// It answers, but not that it is ready: this port may be out of reach.
  bool is_doubtful = false;
};

/// Fetches /_status/vars of many nodes, a few at a time, and keeps what each said last. Every page
/// has its own time limit, so a slow one costs the others nothing. One thread.
class NodePages {
 public:
  static constexpr std::size_t kTurns = 3;

  /// Both outlive this.
  NodePages(NodeHttp& nodes, const Clock& clock);

  /// Asks these addresses, except those that are closed or still answering, and forgets all others.
  /// `in_turns`: of those that gave a page, only one in `kTurns`, others each time. If that one
  /// reports a change, the rest is asked at once.
  void ask(const std::map<std::string, PageOwner>& addresses, bool in_turns);
  /// Until those that were just asked have answered, except nodes that are known to be silent.
  void wait_for_asked(Deadline deadline);
  void wait_for_all(Deadline deadline) { calls_.run(deadline); }
  [[nodiscard]] bool is_waiting() const { return !calls_.empty(); }

  /// By address. Closed pages are left out.
  [[nodiscard]] std::vector<NodeMetrics> latest() const;
  /// Whether some were not asked because it was not their turn.
  [[nodiscard]] bool left_some_out() const { return !left_out_.empty(); }

  /// Why the page cannot be opened (no CA, an untrusted certificate, a port that is out of reach, a
  /// damaged answer); null: it can, or has not been tried. It is tried again every minute.
  [[nodiscard]] const std::string* why_closed(const std::string& address) const;
  /// The same of any page.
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
  const Clock& clock_;
  net::HttpClient client_;
  net::Calls calls_;
  std::map<std::string, Page> pages_;     ///< By address.
  std::map<std::string, Closed> closed_;  ///< By address.
  std::vector<std::string> left_out_;
  std::size_t turn_ = 0;
};

}  // namespace faultline::sources
