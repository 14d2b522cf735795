#pragma once

#include <string>
#include <vector>

#include <nlohmann/json.hpp>

namespace faultline::report {

/// Writes a recording by hand: three nodes, one snapshot a second, 59 ranges, ten writes per second
/// through each node. A test changes the members and calls `run`: what changes after run(4) is in
/// the snapshot of second 5. Times are seconds after `kStart`.
class Story {
 public:
  using json = nlohmann::json;
  static constexpr std::int64_t kStart = 1'797'489'667'000;  ///< 17 December 2026, 06:41:07 UTC.

  struct Node {
    bool live = true;
    double errors = 0;  ///< Per second, of `rate`.
    double rate = 10;
    double p99_ms = 3;
    json more = json::object();  ///< Merged into the node.
  };

  std::string boot = "b1";
  std::string verdict = "available";
  std::int64_t without_quorum = 0;
  json computed = nullptr;  ///< The verdict's opinion from the descriptors.
  std::int64_t underreplicated = 0;
  std::vector<Node> nodes = std::vector<Node>(3);
  json faults = json::array();
  json experiments = json::array();
  bool probe = true;
  bool traffic = false;
  std::int64_t lost = 0;
  double knows_writes_from = -40;  ///< By the probe's ledger.
  bool reads_back = true;          ///< The writes until the second before.
  std::int64_t clock_ms = 0;       ///< By so much the exporter's clock is off.
  json more = json::object();      ///< Merged into the snapshot.

  static std::int64_t at(double seconds) {
    return kStart + static_cast<std::int64_t>(seconds * 1'000);
  }

  /// One snapshot for each second up to `seconds`, the last one recorded included.
  Story& run(std::int64_t seconds) {
    for (; second_ <= seconds; ++second_) write();
    return *this;
  }
  /// Nothing is recorded until then.
  Story& skip(std::int64_t seconds) {
    second_ = seconds;
    return *this;
  }
  Story& event(const std::string& sentence) {
    json event{{"id", ++events_},      {"at_ms", at(static_cast<double>(second_ - 1))},
               {"kind", "node_log"},   {"severity", "info"},
               {"node_id", 2},         {"fault_id", nullptr},
               {"sentence", sentence}, {"cause", ""},
               {"cause_id", nullptr}};
    add({{"type", "event"}, {"event", event}});
    return *this;
  }
  Story& damaged_line() {
    text += "{\"v\":1,\"type\":\"sna\n";
    return *this;
  }

  json& fault(const std::string& id, const std::string& kind, int node, double from, double to) {
    faults.push_back({{"id", id},
                      {"kind", kind},
                      {"state", "active"},
                      {"target", "crdb-" + std::to_string(node)},
                      {"node_id", node},
                      {"reason", ""},
                      {"created_at_ms", at(from)},
                      {"active_at_ms", at(from)},
                      {"expires_at_ms", at(to)},
                      {"ended_at_ms", nullptr},
                      {"overdue", false}});
    return faults.back();
  }
  void end_fault(std::size_t index, double seconds) {
    faults[index]["state"] = "reverted";
    faults[index]["ended_at_ms"] = at(seconds);
  }
  json& experiment(json expect) {
    experiments.push_back({{"id", "e-3"},
                           {"name", "lose one node"},
                           {"state", "running"},
                           {"reason", ""},
                           {"run", 1},
                           {"step", 1},
                           {"steps_total", 1},
                           {"started_at_ms", at(0)},
                           {"ended_at_ms", nullptr},
                           {"expect", std::move(expect)}});
    return experiments.back();
  }

  std::string text;

 private:
  static json load(double rate, double errors, double p99_ms, std::int64_t at_ms) {
    return {{"valid", true}, {"reason", ""},     {"at_ms", at_ms},   {"period_ms", 1'000},
            {"rate", rate},  {"errors", errors}, {"p50_ms", p99_ms}, {"p99_ms", p99_ms}};
  }

  void add(json frame) {
    frame["v"] = 1;
    frame["boot"] = boot;
    frame["seq"] = seq_;
    text += frame.dump() + "\n";
  }

  void write() {
    const auto now = at(static_cast<double>(second_)) + clock_ms;
    if (reads_back) checked_until_ = now - 1'000;
    ++seq_;
    Node sum{true, 0, 0, 0};
    json all = json::array();
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      const Node& node = nodes[i];
      sum.rate += node.rate;
      sum.errors += node.errors;
      sum.p99_ms = std::max(sum.p99_ms, node.p99_ms);
      acknowledged_ += static_cast<std::int64_t>(node.rate - node.errors);
      all.push_back({{"node_id", i + 1},
                     {"up", node.live},
                     {"liveness", {{"state", node.live ? "live" : "suspect"}}},
                     {"process",
                      {{"state", node.live ? "reachable" : "unreachable"}, {"ready", node.live}}}});
      for (const char* name : {probe ? "clients" : "", traffic ? "traffic" : ""}) {
        if (*name != '\0') all.back()[name] = load(node.rate, node.errors, node.p99_ms, now);
      }
      all.back().merge_patch(node.more);
    }
    json snapshot{{"v", 1},
                  {"boot", boot},
                  {"seq", seq_},
                  {"timestamp", now},
                  {"cluster",
                   {{"cluster_id", "0a1a69d2"},
                    {"version", "CockroachDB CCL v25.2.1 (linux amd64)"},
                    {"simulated", true},
                    {"nodes_expected", nodes.size()}}},
                  {"verdict", {{"state", verdict}, {"computed", computed}, {"can_lose_nodes", 1}}},
                  {"ranges_total", 59},
                  {"ranges_unavailable", without_quorum},
                  {"ranges_underreplicated", underreplicated},
                  {"nodes", all},
                  {"faults", faults},
                  {"experiments", experiments}};
    if (verdict != last_verdict_) verdict_since_ = now;
    last_verdict_ = verdict;
    snapshot["verdict"]["since_ms"] = verdict_since_;
    if (probe) {
      snapshot["clients"] = load(sum.rate, sum.errors, sum.p99_ms, now);
      snapshot["ledger"] = {{"on", true},
                            {"acknowledged", acknowledged_},
                            {"ambiguous", 0},
                            {"lost", lost},
                            {"phantom", 0},
                            {"checked_from_ms", at(knows_writes_from)},
                            {"checked_until_ms", checked_until_}};
    }
    if (traffic) snapshot["traffic"] = load(sum.rate, sum.errors, sum.p99_ms, now);
    snapshot.merge_patch(more);
    add({{"type", "snapshot"}, {"snapshot", snapshot}});
  }

  std::int64_t second_ = -31;
  std::int64_t seq_ = 0;
  std::int64_t events_ = 0;
  std::int64_t acknowledged_ = 0;
  std::int64_t checked_until_ = 0;
  std::string last_verdict_;
  std::int64_t verdict_since_ = 0;
};

}  // namespace faultline::report
