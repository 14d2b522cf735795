#include "exporter/sources/node_pages.hpp"

#include <algorithm>
#include <memory>
#include <ranges>
#include <tuple>
#include <utility>

namespace faultline::sources {

namespace {

/// Over TLS a page takes some eight round trips, and a busy node seconds to write. The 10 s are
/// Prometheus' default scrape timeout.
constexpr net::Pace kPagePace{16, milliseconds{500}, milliseconds{1700}, milliseconds{10'000}};
/// A page has 1.2 MB in v25.4, and grows with each store, virtual cluster and labelled application.
constexpr std::size_t kPageLimit = 64U << 20U;

/// A page that lacks a gauge of this release is filtered, whatever release the node runs.
constexpr sql::ServerVersion kOldestRelease{22, 1};

/// Returns whether a node reports a change that the pages of the other nodes may show too.
bool reports_change(const NodeMetrics& before, const NodeMetrics& now) {
  if (!before.vars || !now.vars) return before.vars.has_value() != now.vars.has_value();
  const auto health = [](const NodeVars& vars) {
    return std::tie(vars.node_id, vars.live_nodes, vars.connections_bad, vars.ranges_unavailable,
                    vars.ranges_underreplicated);
  };
  return health(*before.vars) != health(*now.vars);
}

}  // namespace

NodePages::NodePages(NodeHttp& nodes, const ObserverClock& clock)
    : nodes_(nodes), clock_(clock), client_(nodes.book()), calls_(client_, kPagePace) {}

void NodePages::ask(const std::map<std::string, PageOwner>& addresses, bool in_turns) {
  std::erase_if(pages_, [&](const auto& item) { return !addresses.contains(item.first); });
  left_out_.clear();
  std::vector<std::string> due;
  std::size_t place = ++turn_;
  for (const auto& [address, owner] : addresses) {
    auto& page = pages_[address];
    page.owner = owner;
    page.is_awaited = false;
    const bool has_turn = !in_turns || ++place % kTurns == 0;
    const auto closed = closed_.find(address);
    if (page.is_asked && owner.is_silent) {
      page.last = NodeMetrics{address, {}, address + " does not respond", clock_.now()};
    }
    if (page.is_asked || (closed != closed_.end() && clock_.steady() < closed->second.retry_at)) {
      continue;
    }
    const bool can_wait = page.last && page.last->vars && !owner.is_silent;
    (can_wait && !has_turn ? left_out_ : due).push_back(address);
  }
  std::stable_partition(due.begin(), due.end(), [&](const std::string& address) {
    return !addresses.at(address).is_silent;
  });
  for (const auto& address : due) request(address);
}

void NodePages::wait_for_asked(Deadline deadline) {
  calls_.run(deadline, [this] {
    return std::ranges::none_of(pages_ | std::views::values, &Page::is_awaited);
  });
}

std::vector<NodeMetrics> NodePages::latest() const {
  std::vector<NodeMetrics> found;
  for (const auto& [address, page] : pages_) {
    if (page.last) found.push_back(*page.last);
  }
  return found;
}

const std::string* NodePages::why_closed(const std::string& address) const {
  const auto found = closed_.find(address);
  return found == closed_.end() ? nullptr : &found->second.reason;
}

const std::string* NodePages::why_any_is_closed() const {
  return closed_.empty() ? nullptr : &closed_.begin()->second.reason;
}

void NodePages::request(const std::string& address) {
  struct Download {
    VarsReader reader;
    std::optional<ObserverTime> began_at;  ///< The gauges are older than the page's first byte.
  };
  const auto download = std::make_shared<Download>();
  const auto on_answer = [this, address, download](const Result<net::HttpResponse>& answer) {
    take({address, {}, {}, download->began_at.value_or(clock_.now())}, answer, download->reader);
  };
  const auto on_text = [this, download](std::string_view text) -> Status {
    if (!download->began_at) download->began_at = clock_.now();
    download->reader.put(text);
    return kDone;
  };
  auto& page = pages_.at(address);
  page.is_asked = true;
  page.is_awaited = !page.owner.is_silent;
  auto get = nodes_.request(
      address, page.is_filtered ? "/_status/vars?visibility=all" : "/_status/vars", kPageLimit);
  if (!get) return on_answer(get.error());
  nodes_.send("metrics", {std::move(*get), on_answer, on_text}, calls_);
}

void NodePages::take(NodeMetrics page, const Result<net::HttpResponse>& answer,
                     VarsReader& reader) {
  const auto found = pages_.find(page.http);
  if (found == pages_.end()) return;  // It was forgotten meanwhile.
  auto& known = found->second;
  known.is_asked = known.is_awaited = false;
  if (!answer) {
    page.error = answer.error().message;
  } else if (answer->status != 200) {
    page.error = "/_status/vars returned " + std::to_string(answer->status);
  } else if (auto vars = reader.finish()) {
    page.vars = std::move(vars).value();
    closed_.erase(page.http);
  } else {
    page.error = vars.error().message;
  }
  const bool lacks_gauges = !page.vars || !missing_gauges(*page.vars, kOldestRelease).empty();
  if (answer && answer->status == 200 && lacks_gauges) known.is_filtered = true;
  const bool changed = known.last && reports_change(*known.last, page);
  if (auto closed = closed_by(answer, page.http, known.owner.is_doubtful)) {
    closed_.insert_or_assign(page.http, std::move(*closed));
    known.last.reset();
  } else {
    known.last = std::move(page);
  }
  if (!changed) return;
  for (const auto& address : std::exchange(left_out_, {})) request(address);
}

std::optional<NodePages::Closed> NodePages::closed_by(const Result<net::HttpResponse>& answer,
                                                      const std::string& address,
                                                      bool is_doubtful) {
  if (answer && answer->status >= 300 && answer->status < 400) {
    const std::string reason = "it redirects to https";
    if (!nodes_.is_secure()) {
      return Closed{reason + ", which needs --cockroach.certs-dir", SteadyTime::max()};
    }
    nodes_.expect_clear(address, false);
    return Closed{reason, clock_.steady()};
  }
  if (answer) return std::nullopt;
  const auto& error = answer.error();
  // A missing CA or TLS, an untrusted certificate or an oversized page will not change soon. A node
  // that does not answer may be back in a moment, unless only this port is out of reach.
  const bool lasts = error.code == ErrorCode::upstream || error.code == ErrorCode::invalid ||
                     error.code == ErrorCode::too_large;
  if (!lasts && !is_doubtful) return std::nullopt;
  return Closed{error.message, clock_.steady() + kClosedFor};
}

}  // namespace faultline::sources
