#include "judge/clients/clients.hpp"

#include <algorithm>
#include <utility>

#include "common/base/maps.hpp"

namespace faultline::judge {

namespace {

constexpr double kNoticeable = 0.005;  ///< Half a percent; less is rounding.
/// The nodes also count the exporter's own statements: up to this many a second while it polls
/// fast, and hardly any at rest. A rate or a difference of this size says nothing about clients.
constexpr double kOwnRate = 20;
constexpr milliseconds kBackFor{2'000};
// A single bad second is not blamed on a fault that began or ended longer ago than this.
constexpr milliseconds kAtOnce{5'000};
constexpr double kWorstLeftOut = 0.05;  ///< The latency during a fault omits this share of seconds.

/// Returns the value below which `share` of the values lie, or nothing if there are none.
std::optional<double> quantile(std::vector<double> values, double share) {
  if (values.empty()) return std::nullopt;
  std::ranges::sort(values);
  const auto last = static_cast<double>(values.size() - 1);
  return values[static_cast<std::size_t>(std::floor(share * last))];
}

std::optional<double> rounded(const std::optional<double>& value) {
  return value ? std::optional{round_to(*value, 1)} : std::nullopt;
}

/// Holds the load of clients behind a load balancer, and their expected rate without a fault.
struct Balanced {
  Load load;
  std::optional<double> expected;
  double ours = 0;  ///< This much of either rate may be the exporter's own statements.

  /// Returns whether statements hang. Those do not count as failed, but are missing from the rate.
  [[nodiscard]] bool some_wait() const { return expected > 0 && load.rate < kBackAt * *expected; }
};

Balanced balanced(const LoadRow& row, const Baseline& before) {
  // The nodes count what reaches them, and the clients of a lost node have already moved.
  if (row.source == ClientSource::cluster) return {row.total, before.total, kOwnRate};
  if (row.nodes.empty()) return {row.total, before.total};
  Balanced sum;
  for (const auto& node : row.nodes) {
    if (is_avoided(node, row.nodes)) continue;
    sum.load.rate += node.load.rate;
    sum.load.errors += node.load.errors;
    const auto known = before.nodes.find(node.node_id);
    if (known != before.nodes.end()) sum.expected = sum.expected.value_or(0) + known->second;
  }
  return sum;
}

/// Returns the failed share minus the share before the fault, or 1 if nothing succeeds.
double errors_beyond(const Load& load, double failed_before) {
  return load.errors >= load.rate ? 1 : (load.errors / load.rate) - failed_before;
}

std::optional<double> failed_share(const Balanced& now, double failed_before) {
  const auto& load = now.load;
  if (load.rate <= now.ours && !now.expected) return std::nullopt;
  const double errors = load.rate > 0 ? errors_beyond(load, failed_before) : 0;
  double failed = errors;
  if (now.some_wait()) {
    if (*now.expected - load.succeeded() <= now.ours) return std::nullopt;
    failed = std::max(errors, 1 - load.succeeded() / *now.expected);
  }
  return failed < kNoticeable ? 0 : round_to(std::min(failed, 1.0), 3);
}

/// Returns one node's failed share. A node has so few statements in a period that one may be
/// missing by chance, so they count as hanging only if the sum of all nodes shows that.
std::optional<double> share_of_node(const NodeLoad& node, const Baseline& before, bool some_wait) {
  const auto& load = node.load;
  std::optional<double> failed;
  if (load.rate > 0) failed = errors_beyond(load, before.failed);
  const double expected = value_at(before.nodes, node.node_id).value_or(0);
  if (some_wait && expected > 0 && load.rate < kBackAt * expected)
    failed = std::max(failed.value_or(0), 1 - load.succeeded() / expected);
  return failed ? std::optional{round_to(std::clamp(*failed, 0.0, 1.0), 3)} : std::nullopt;
}

/// Returns the share that failed behind one load balancer, and writes each node's part of it.
std::optional<double> share_out(const LoadRow& row, const Baseline& before,
                                std::map<NodeId, NodeShare>& nodes) {
  const auto sum = balanced(row, before);
  const auto share = failed_share(sum, before.failed);
  for (const auto& node : row.nodes) {
    const bool counted = row.source != ClientSource::probe || !is_avoided(node, row.nodes);
    auto own = share_of_node(node, before, share && sum.some_wait());
    if (own && counted && share == 0) own = 0;
    nodes[node.node_id] = {own, counted};
  }
  return share;
}

/// Returns the failed share over all sides. Each node weighs the same, however few writes it has.
std::optional<double> share_of_sides(const LoadRow& row, const Baseline& before,
                                     std::map<NodeId, NodeShare>& nodes) {
  for (auto& [id, node] : nodes) node.counted = false;
  double failed = 0;
  double counted = 0;
  bool is_known = true;
  for (const auto& side : row.sides) {
    LoadRow own{row.source, row.from, row.at, {}, {}};
    for (const auto& [id, serving, load] : row.nodes) {
      if (!std::ranges::contains(side.nodes, id)) continue;
      // Every node counts as serving, because even the majority loses liveness for some seconds.
      own.nodes.push_back({id, true, load});
    }
    const auto share = share_out(own, before, nodes);
    const auto weight = static_cast<double>(own.nodes.size());
    is_known = is_known && (share || own.nodes.empty());
    failed += weight * share.value_or(0);
    counted += weight;
  }
  return is_known && counted > 0 ? std::optional{round_to(failed / counted, 3)} : std::nullopt;
}

/// Caps the baseline at `due`, the probe's configured rate. A higher rate means that the probe
/// caught up on delayed writes, and later periods cannot be expected to match that.
void leave_out_bursts(Baseline& baseline, double due) {
  constexpr double kJitter = 1.1;
  for (auto& [id, rate] : baseline.nodes) {
    if (rate <= kJitter * due) continue;
    baseline.total = std::max(baseline.total.value_or(0) - (rate - due), due);
    rate = due;
  }
}

}  // namespace

Baseline baseline_of(const std::vector<const Sample*>& before) {
  auto samples = before;
  std::erase_if(samples, [](const Sample* sample) { return !sample->calm; });
  if (samples.empty()) samples = before;
  Baseline baseline;
  Load sum;
  std::vector<double> latencies;
  std::map<NodeId, std::pair<double, std::vector<double>>> nodes;  // Period count and p99s.
  for (const auto* sample : samples) {
    const auto& row = *sample->load;
    sum.rate += row.total.rate;
    sum.errors += row.total.errors;
    if (row.total.p99_ms) latencies.push_back(*row.total.p99_ms);
    for (const auto& [id, serving, load] : row.nodes) {
      baseline.nodes[id] += load.succeeded();
      ++nodes[id].first;
      if (load.p99_ms) nodes[id].second.push_back(*load.p99_ms);
    }
  }
  if (sum.succeeded() <= 0) return {};
  baseline.total = sum.succeeded() / static_cast<double>(samples.size());
  if (samples.back()->load->source == ClientSource::cluster && baseline.total <= kOwnRate)
    return {};
  baseline.failed = sum.errors / sum.rate;
  baseline.p99_ms = rounded(quantile(latencies, 0.5));
  for (const auto& [id, seen] : nodes) {
    baseline.nodes[id] /= seen.first;
    if (const auto median = quantile(seen.second, 0.5)) baseline.nodes_p99_ms[id] = *median;
  }
  const auto& ledger = samples.back()->ledger;
  if (ledger && ledger->rate > 0) leave_out_bursts(baseline, *ledger->rate);
  return baseline;
}

ClientRow compare(const LoadRow& row, const Baseline& baseline) {
  const auto now = balanced(row, baseline);
  const auto seconds = static_cast<double>((row.at - row.from).count()) / 1'000;
  ClientRow clients{.from = row.from, .at = row.at, .figures = {}, .sides = row.sides};
  clients.all_failed_share = share_out(row, baseline, clients.nodes);
  clients.figures = {row.source, clients.all_failed_share, round_to(now.load.succeeded(), 1),
                     rounded(row.total.p99_ms)};
  clients.tried = std::llround(now.load.rate * seconds);
  clients.failed = std::llround(now.load.errors * seconds);
  if (!row.sides.empty()) clients.all_failed_share = share_of_sides(row, baseline, clients.nodes);
  return clients;
}

bool ClientRow::fails_on(const std::vector<NodeId>& some) const {
  return std::ranges::any_of(some, [&](NodeId id) {
    const auto node = nodes.find(id);
    return node != nodes.end() && node->second.counted && node->second.failed > 0;
  });
}

void Dips::add(const ClientRow& row) {
  last_ = row.at;
  if (row.is_below()) {
    const bool is_new = dips_.empty() || row.from - dips_.back().to >= kBackFor;
    if (is_new) dips_.push_back({row.from, {}, failing_until_});
    dips_.back().to = row.at;
  }
  if (row.figures.failed_share > 0) failing_until_ = row.at;
}

std::optional<Dips::Longest> Dips::longest(WallTime started,
                                           const std::vector<WallTime>& changes) const {
  if (!last_) return std::nullopt;
  Longest found;
  for (const auto& dip : dips_) {
    WallTime change = started;
    for (const auto at : changes) {
      if (at < dip.to && at <= dip.from + kBackFor / 2) change = std::max(change, at);
    }
    const bool is_short = dip.to - dip.from < kBackFor;
    if (is_short && dip.from - std::max(change, dip.failing_until) > kAtOnce) continue;
    if (*last_ - dip.to < kBackFor) found.open_since = change;
    found.time = std::max(found.time, dip.to - change);
  }
  return found;
}

void NodeMeter::add(const LoadRow& row, bool during) {
  const auto seconds = static_cast<double>((row.at - row.from).count()) / 1'000;
  for (const auto& [id, serving, load] : row.nodes) {
    auto& sums = nodes_[id];
    if (load.p99_ms && during) sums.p99_ms.push_back(*load.p99_ms);
    sums.p99_worst_ms = std::max(sums.p99_worst_ms, load.p99_ms);
    sums.errors += load.errors * seconds;
    note_since(sums.silent_since, load.succeeded() <= 0, row.from);
    if (sums.silent_since) sums.gap = std::max(sums.gap, row.at - *sums.silent_since);
  }
}

std::vector<report::NodeClients> NodeMeter::nodes(const Baseline& baseline) const {
  std::vector<report::NodeClients> all;
  for (const auto& [id, sums] : nodes_) {
    const auto before = value_at(baseline.nodes_p99_ms, id);
    const auto during = quantile(sums.p99_ms, 1 - kWorstLeftOut);
    all.push_back({id, std::llround(sums.errors), sums.gap, rounded(before), rounded(during),
                   during && before > 0 ? rounded(*during / *before) : std::nullopt,
                   rounded(sums.p99_worst_ms)});
  }
  return all;
}

}  // namespace faultline::judge
