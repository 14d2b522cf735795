#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <vector>

#include "exporter/safety/impact.hpp"
#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::test {

using namespace std::chrono_literals;

/// A calm cluster whose readings have the steady time at which they began.
struct AskedCluster {
  explicit AskedCluster(int nodes = 3, int voters = 3) : toy(nodes, 30, voters) {}

  void pass(milliseconds time) {
    toy.advance(time);
    steady += time;
  }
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
  void watch(milliseconds time) {
    for (; time > 0ms; time -= 200ms) {
      pass(200ms);
      read();
    }
  }
  /// From what has been read until now.
  Impact at_once(const std::vector<NodeId>& nodes) {
    pass(100ms);
    question = {nodes, ImpactFault::stop, {}, steady, 0ms, question.ignores_chaosd};
    return impact(toy.basis, question, toy.now).value();
  }
  /// As the route does.
  Impact ask(const std::vector<NodeId>& nodes) {
    auto answer = at_once(nodes);
    while (answer.pending && question.waited < 8s) {
      watch(200ms);
      question.waited += 200ms;
      answer = impact(toy.basis, question, toy.now).value();
    }
    return answer;
  }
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
