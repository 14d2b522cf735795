#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "exporter/admission/eviction_gate.hpp"
#include "tests/unit/common/base/silent_logger.hpp"
#include "tests/unit/exporter/reservations/shared_store.hpp"
#include "tests/unit/exporter/safety/asked_cluster.hpp"

namespace faultline::test {

/// Simulates three nodes in the pods db-1 to db-3 behind an eviction gate, in virtual time.
class GatedCluster : public testing::Test,
                     public Clock,
                     public questions::Cluster,
                     public exporter::KubernetesView {
 public:
  using Case = exporter::EvictionGate::Case;

  [[nodiscard]] WallTime wall() const override { return nodes.toy.now; }
  [[nodiscard]] SteadyTime steady() const override { return nodes.steady; }
  observe::SnapshotBoard& board() override { return board_; }
  questions::Reservations& reservations() override { return *reservations_; }
  [[nodiscard]] const Clock& clock() const override { return *this; }

  [[nodiscard]] poll::Reading<exporter::PodList> pods() const override { return listed_; }
  void read_pods_soon() override {}
  std::vector<exporter::ReplicaNote> exchange(const exporter::ReplicaNote& own) override {
    own_note = own;
    if (other_note) other_note->at = wall();
    return other_note ? std::vector{*other_note} : std::vector<exporter::ReplicaNote>{};
  }

 protected:
  GatedCluster() {
    options.mode = "enforce";
    options.space = "crdb";
    options.own_pod = "crdb/exporter";
    options.pod_names = {"db"};
    for (const auto* name : {"db-1", "db-2", "db-3"}) add_pod(name);
    add_pod("exporter").labels.clear();
  }
  void SetUp() override {
    restart_exporter();
    trust_pods();
  }

  exporter::Pod& add_pod(const std::string& name) {
    return running[name] = {.space = "crdb",
                            .name = name,
                            .uid = "uid-" + name,
                            .labels = {options.pod_labels.front()},
                            .is_running = true,
                            .is_ready = true};
  }
  void restart_exporter() {
    reservations_ = std::make_unique<questions::Reservations>(std::make_shared<SharedStore>(store),
                                                              *this, silent_);
    reservations_->synchronize();
    gate_ = std::make_unique<exporter::EvictionGate>(options, *this, *this, history);
  }
  /// Advances the time. Every 500 ms it reads the nodes and the pods, and updates the gate.
  void watch(milliseconds time) {
    for (; time > 0ms; time -= 500ms) {
      nodes.pass(500ms);
      nodes.read();
      auto snapshot = std::make_shared<ClusterSnapshot>(*nodes.toy.memory.previous);
      for (auto& node : snapshot->nodes) {
        const auto id = static_cast<int>(node.id.value);
        node.address = advertised.contains(id)
                           ? advertised.at(id)
                           : "db-" + std::to_string(id) + ".db.crdb.svc.cluster.local";
        node.address += ":26257";
      }
      board_.publish(snapshot, {});
      show(nodes.toy.basis);
    }
  }
  /// Lets the reservations and the gate see the nodes like this, and the pods as they are.
  void show(const observe::ImpactBasis& basis) {
    board_.set_basis(std::make_shared<const observe::ImpactBasis>(basis));
    reservations_->follow(basis);
    list_pods();
    gate_->tidy_up();
    reservations_->synchronize();
  }
  /// Skips the time for which the gate watches a pod before it relies on it.
  void trust_pods() {
    watch(1s);
    nodes.pass(exporter::PodWatch::kWatchesFor);
    watch(2s);
  }
  /// Sends the gate a review for each pod, at once and in this order, and returns the results.
  std::vector<exporter::GateResult> evict_all(const std::vector<std::string>& names) {
    nodes.pass(1ms);
    std::map<std::size_t, Case> open;
    for (const auto& name : names) {
      exporter::Review review{"u", operation, "crdb", name, user, is_dry_run};
      review.has_token = !without_token.contains(open.size());
      review.is_of_stopped_pod = operation == exporter::GateOperation::deletion &&
                                 running.contains(name) && !running[name].is_running;
      open.emplace(open.size(),
                   Case{review, steady(), steady() + exporter::EvictionGate::kAnswersWithin});
    }
    std::vector<exporter::GateResult> results(names.size());
    for (const auto due = steady() + 12s; steady() < due; watch(500ms)) {
      for (auto each = open.begin(); each != open.end();) {
        auto found = gate_->look(each->second);
        if (!found && !does_store_hang) found = gate_->ask(each->second);
        if (found) {
          const auto answer = gate_->conclude(each->second, *found);
          results[each->first] = answer.result;
          sentence = answer.sentence;
          retry_after = answer.retry_after;
        }
        each = found ? open.erase(each) : std::next(each);
      }
      if (meanwhile) meanwhile();
      if (open.empty()) break;
    }
    EXPECT_TRUE(open.empty());
    return results;
  }
  exporter::GateResult evict(const std::string& name) { return evict_all({name}).front(); }
  [[nodiscard]] bool is_ready() const { return gate_->is_ready(); }
  /// Returns the problems that the gate reports about itself, one on each line.
  [[nodiscard]] std::string problems() const {
    std::string all;
    for (const auto& one : history.stats().problems) all += one.kind + ": " + one.sentence + "\n";
    return all;
  }

  AskedCluster nodes;
  exporter::GateOptions options;
  std::map<std::string, exporter::Pod> running;
  bool are_pods_readable = true;
  Result<bool> is_namespace_overridden = false;
  bool does_store_hang = false;
  bool is_dry_run = false;
  std::string user = "ops";
  std::set<std::size_t> without_token;  ///< Positions in the argument of `evict_all`.
  std::optional<std::chrono::seconds> retry_after;
  exporter::GateOperation operation = exporter::GateOperation::eviction;
  std::function<void()> meanwhile;        ///< Runs twice a second while a review is open.
  std::map<int, std::string> advertised;  ///< The nodes' hosts, if they do not name their pods.
  exporter::ReplicaNote own_note;
  std::optional<exporter::ReplicaNote> other_note;
  SharedStore::Shared store;
  std::string sentence;
  std::vector<DelayedStop> shown;
  exporter::GateHistory history{*this, "crdb", [this](auto stops) { shown = std::move(stops); },
                                silent_logger()};

 private:
  void list_pods() {
    ++listed_.reads;
    listed_.health.ok = are_pods_readable;
    listed_.health.error = "no answer";
    if (!are_pods_readable) return;
    exporter::PodList list{{}, is_namespace_overridden};
    for (const auto& each : running) list.pods.push_back(each.second);
    listed_.part = std::make_shared<const exporter::PodList>(std::move(list));
    listed_.health.began = steady();
  }

  poll::Reading<exporter::PodList> listed_;
  Logger silent_ = silent_logger();
  observe::SnapshotBoard board_;
  std::unique_ptr<questions::Reservations> reservations_;
  std::unique_ptr<exporter::EvictionGate> gate_;
};

}  // namespace faultline::test
