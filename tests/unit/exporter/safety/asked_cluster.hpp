#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <vector>

#include "exporter/safety/impact.hpp"
#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::test {

using namespace std::chrono_literals;

/// Simulates a healthy cluster to ask questions about. Each reading has its steady start time.
struct AskedCluster {
  explicit AskedCluster(int nodes = 3, int voters = 3) : toy(nodes, 30, voters) {}

  void pass(milliseconds time) {
    toy.advance(time);
    steady += time;
  }
  /// Polls all sources, lets `bend` alter the readings, and assembles a snapshot.
  void read() {
    toy.poll();
    auto& all = toy.readings;
    for (auto* health : {&all.process->health, &all.gossip->health, &all.second_gossip->health,
                         &all.placement->health, &all.metrics->health}) {
      if (health->ok) health->began = steady;
    }
    if (bend) bend(all);
    toy.assemble();
  }
  /// Advances the time, and reads the cluster after each of the toy cluster's steps.
  void watch(milliseconds time) {
    toy.take_steps(time, [this](milliseconds step) {
      pass(step);
      read();
    });
  }
  /// Returns the impact of stopping `nodes`, using only what has been read so far.
  Impact at_once(const std::vector<NodeId>& nodes) {
    pass(100ms);
    question = {nodes, ImpactFault::stop, {}, steady, 0ms, question.ignores_chaosd};
    return impact(toy.basis, question, toy.now).value();
  }
  /// Returns the impact of stopping `nodes`. Like the HTTP route, it waits up to 8 s for evidence.
  Impact ask(const std::vector<NodeId>& nodes) {
    auto answer = at_once(nodes);
    while (answer.pending && question.waited < 8s) {
      watch(200ms);
      question.waited += 200ms;
      answer = impact(toy.basis, question, toy.now).value();
    }
    return answer;
  }
  /// Applies `change` to both gossip views in every later read.
  void bend_gossip(const std::function<void(sources::GossipView&)>& change) {
    bend = [change](observe::Readings& all) {
      for (auto* reading : {&*all.gossip, &*all.second_gossip}) {
        if (!reading->part) continue;
        auto view = *reading->part;
        change(view);
        reading->part = std::make_shared<const sources::GossipView>(view);
      }
    };
  }

  ToyCluster toy;
  SteadyTime steady{1h};
  questions::ImpactQuestion question;
  std::function<void(observe::Readings&)> bend;
};

}  // namespace faultline::test
