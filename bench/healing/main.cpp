// How good the healing forecast is: the exporter's own `assemble` watches simulated clusters that
// lose a node for good, in their own time. Prints one line of JSON.

#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "exporter/observe/assemble.hpp"
#include "tests/unit/exporter/good_reading.hpp"
#include "tests/unit/simulator/cluster/small_cluster.hpp"

using namespace faultline;
using sim::cluster::SmallCluster;
using std::chrono::seconds;

namespace {

constexpr int kNodes =
    7;  // The system's ranges have five replicas: there must be room for another.
constexpr int kVictim = 4;

WallTime wall(sim::cluster::Time time) { return from_ms(time / 1'000'000); }

/// The sources of an exporter that reads at its usual pace, of a cluster without sockets.
class Watch {
 public:
  explicit Watch(SmallCluster& cluster) : cluster_(cluster) {}

  const ClusterSnapshot& look() {
    const auto now = wall(cluster_.now());
    readings_.process = test::good(processes(), now);
    readings_.gossip = test::good(gossip(), now);
    if (now - placement_read_at_ >= seconds{10}) {
      readings_.placement = test::good(placement(), now);
      placement_read_at_ = now;
    }
    auto assembled = observe::assemble(readings_, memory_, {}, test::observed(now));
    memory_ = std::move(assembled.memory);
    memory_.previous = std::make_shared<const ClusterSnapshot>(std::move(assembled.snapshot));
    return *memory_.previous;
  }
  void lose() { is_lost_ = true; }

  /// Ranges with a replica on the lost node, as they are now.
  [[nodiscard]] std::int64_t missing() const {
    const auto all = descriptors();
    return std::count_if(all.begin(), all.end(),
                         [](const auto& each) { return each.second.store_on(kVictim) != 0; });
  }

 private:
  [[nodiscard]] bool is_up(std::int64_t node) const { return !is_lost_ || node != kVictim; }

  [[nodiscard]] std::map<std::int64_t, sim::cluster::Descriptor> descriptors() const {
    std::map<std::int64_t, sim::cluster::Descriptor> newest;
    for (int i = 1; i <= kNodes; ++i) {
      if (!is_up(i)) continue;
      for (const auto& [range, replica] : cluster_.node(i).replicas()) {
        auto& known = newest[range];
        if (replica->descriptor().generation >= known.generation) known = replica->descriptor();
      }
    }
    return newest;
  }

  [[nodiscard]] sources::ProcessPart processes() const {
    sources::ProcessPart part;
    for (int i = 1; i <= kNodes; ++i) {
      const auto state = is_up(i) ? ProcessState::reachable : ProcessState::unreachable;
      part.probes.push_back({"n" + std::to_string(i), {}, state, "", is_up(i)});
    }
    return part;
  }

  [[nodiscard]] sources::GossipView gossip() const {
    const auto& witness = cluster_.node(1);
    sources::GossipView view{"n1", NodeId{1}, "bench", "crdbsim", as_cluster(wall(cluster_.now())),
                             {}};
    for (const auto& [id, record] : witness.livenesses()) {
      sources::GossipRow row;
      row.id = NodeId{id};
      row.epoch = record.epoch;
      row.expires_at = as_cluster(wall(record.expiration));
      row.is_live = sim::cluster::shown_live(witness, id, cluster_.now());
      row.address = row.sql_address = "n" + std::to_string(id);
      view.rows.push_back(row);
    }
    return view;
  }

  [[nodiscard]] sources::PlacementPart placement() const {
    sql::Rows rows;
    sources::PlacementPart part;
    std::map<StoreId, NodeId> owners;
    for (const auto& [range, descriptor] : descriptors()) {
      std::string stores;
      for (std::size_t i = 0; i < descriptor.stores.size(); ++i) {
        stores += (i == 0 ? "" : ",") + std::to_string(descriptor.stores[i]);
        owners[StoreId{descriptor.stores[i]}] = NodeId{descriptor.replicas[i]};
      }
      rows.push_back({std::to_string(range), stores, descriptor.start_pretty, stores, "", ""});
    }
    part = sources::parse_placement(rows).value();
    part.stores = std::move(owners);
    part.time_until_store_dead = seconds{75};
    return part;
  }

  SmallCluster& cluster_;
  observe::Readings readings_;
  observe::Memory memory_;
  WallTime placement_read_at_;
  bool is_lost_ = false;
};

/// How far the forecast made 15 s after the loss was from the truth, in % of the time that it took
/// from then on. Empty: it did not heal, or there was no forecast.
std::optional<double> run(std::uint64_t seed) {
  SmallCluster cluster{kNodes, seed};
  cluster.write(1, sim::cluster::kSystemConfigRange, "setting/server.time_until_store_dead.seconds",
                "75");
  const std::map<std::size_t, int> whole{{3, 1}, {5, 43}};
  for (int second = 0; second < 600 && cluster.sizes() != whole; ++second) cluster.run(1);
  Watch watch{cluster};
  watch.look();
  cluster.kill(kVictim);
  watch.lose();
  std::optional<WallTime> made_at;
  std::optional<WallTime> done_at;
  for (int second = 0; second < 600 && watch.missing() > 0; ++second) {
    cluster.run(1);
    const auto& snapshot = watch.look();
    if (second != 15) continue;
    made_at = snapshot.at;
    done_at = snapshot.healing.done_at;
  }
  if (!done_at || watch.missing() > 0) return std::nullopt;
  const auto healed_at = wall(cluster.now());
  const auto wrong = std::abs(static_cast<double>((*done_at - healed_at).count()));
  return 100 * wrong / static_cast<double>((healed_at - *made_at).count());
}

double median(std::vector<double> values) {
  std::sort(values.begin(), values.end());
  return values.empty() ? -1 : values[values.size() / 2];
}

}  // namespace

int main(int argc, char** argv) {
  const int runs = argc > 1 ? std::atoi(argv[1]) : 20;
  std::vector<double> errors;
  for (int i = 1; i <= runs; ++i) {
    if (const auto error = run(static_cast<std::uint64_t>(i) * 100)) errors.push_back(*error);
  }
  std::printf(R"({"runs": %d, "forecasts": %zu, "median_error_percent": %.1f})"
              "\n",
              runs, errors.size(), median(errors));
  return 0;
}
