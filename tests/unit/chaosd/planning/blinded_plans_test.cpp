// Knowing less never gives a better plan: each node here would lose its data, and parts of what
// Docker or Kubernetes says of it are taken away at random.

#include <random>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "chaosd/docker/docker_json.hpp"
#include "chaosd/docker/node_json.hpp"
#include "chaosd/kubernetes/pod_json.hpp"
#include "common/wire/json_read.hpp"
#include "tests/unit/chaosd/chaosd_under_test.hpp"

namespace faultline::chaos::blinded {
namespace {

using nlohmann::json;

/// Drops a field or an item, or cuts off the end of a list or of a command, somewhere in `value`.
void take_away(json& value, std::mt19937& dice) {
  if (value.is_string() && value.get<std::string>().contains(" ")) {
    const auto text = value.get<std::string>();
    value = text.substr(0, dice() % text.size());
  } else if (!value.is_structured() || value.empty()) {
    value = nullptr;
  } else if (const auto part = std::next(value.begin(), static_cast<int>(dice() % value.size()));
             dice() % 4 != 0) {
    take_away(*part, dice);
  } else {
    value.erase(part, value.is_array() && dice() % 2 == 0 ? value.end() : std::next(part));
  }
}

Result<TargetInfo> of_docker(const json& said) {
  const json& inspected = wire::at(said, "inspected");
  auto target = read_container(inspected);
  const auto node = read_node(wire::at(said, "top"), inspected);
  if (!target) return target;
  std::vector<std::string> places;
  for (const auto& line : wire::list_at(said, "places")) places.push_back(wire::text_at(line, ""));
  add_surroundings(*target, inspected, node ? node->command : NodeCommand{},
                   node ? Result{places} : node.error(), {});
  return target;
}

Result<TargetInfo> of_kubernetes(const json& said) {
  const auto pod = kubernetes::read_pod(said.dump());
  return pod ? Result{pod->target} : pod.error();
}

json docker_says(const std::string& flags, const json& places, bool is_removed = false) {
  auto said = json::parse(R"({"top": {"Titles": ["PID", "USER", "TIME", "COMMAND"]}, "inspected": {
      "Id": "c0ffee", "Name": "/db", "Mounts": [{"Type": "volume", "Destination": "/data"}],
      "State": {"Status": "running", "StartedAt": "2026-01-01T00:00:00Z", "Pid": 7}}})");
  said["top"]["Processes"].push_back(
      json::array({"7", "root", "0:01", "cockroach start " + flags}));
  said["inspected"]["HostConfig"]["AutoRemove"] = is_removed;
  said["places"] = places;
  return said;
}

json kubernetes_says(const std::string& script) {
  auto pod = json::parse(R"({"metadata": {"name": "db-0", "namespace": "db"}, "spec": {
      "containers": [{"name": "db", "image": "cockroach", "command": ["sh", "-c"], "volumeMounts": [
        {"name": "scratch", "mountPath": "/scratch"}, {"name": "logs", "mountPath": "/logs"}]}],
      "volumes": [{"name": "scratch", "emptyDir": {}}, {"name": "logs", "persistentVolumeClaim": {}}]}})");
  pod["spec"]["containers"][0]["args"].push_back(script);
  return pod;
}

class BlindedPlans : public ChaosdTest {
 protected:
  /// Returns whether a restart would be neither refused nor in need of consent for the stores.
  bool restarts_unasked(const Result<TargetInfo>& seen) {
    if (!seen) return false;
    // The fault itself refuses this, which tests/kubernetes/test_access.py shows.
    if (seen->stores && std::ranges::any_of(*seen->stores, &Store::ends_with_pod)) return false;
    world.at("n1").stores = seen->stores;
    world.at("n1").removed_when_down = seen->removed_when_down;
    life->watch.step();
    const auto plan =
        life->guard.plan_order({{request_for(FaultKind::restart, "n1")}}, Guard::Forecast::none);
    return plan && std::ranges::none_of(plan->risks, [](const PlannedRisk& risk) {
             return risk.needs_acceptance &&
                    risk.sentence.contains("whether the stores of n1 survive");
           });
  }

  void expect_never_unasked(Result<TargetInfo> (*read)(const json&), const json& whole) {
    for (unsigned seed = 0; seed < 400; ++seed) {
      std::mt19937 dice{seed};
      auto said = whole;
      for (auto left = seed % 4; left > 0; --left) take_away(said, dice);
      ASSERT_FALSE(restarts_unasked(read(said))) << "seed " << seed << ": " << said;
    }
  }
};

TEST_F(BlindedPlans, InDocker) {
  const auto on_disk = json::array({"/cgroup", "ext4 /v /data"});
  ASSERT_TRUE(restarts_unasked(of_docker(docker_says("-s /data", on_disk))));
  for (const auto& said :
       {docker_says("-s /data", on_disk, true),
        docker_says("-s /data", json::array({"/cgroup", "tmpfs / /data"})),
        docker_says("-s type=mem,size=1GiB", json::array({"/cgroup", "ramfs / -"})),
        docker_says("-s /tmp -s /data",
                    json::array({"/cgroup", "tmpfs / /tmp", "ext4 /v /data"}))}) {
    expect_never_unasked(of_docker, said);
  }
}

TEST_F(BlindedPlans, InKubernetes) {
  ASSERT_TRUE(restarts_unasked(of_kubernetes(kubernetes_says("cockroach start -s /logs"))));
  for (const char* script :
       {"cockroach start -s /scratch", "cockroach start -s /tmp -s /logs",
        "cockroach start --store=$DIR", "/start.sh", "cockroach start $MORE -s /logs",
        "backup --store=/logs; cockroach start"}) {
    expect_never_unasked(of_kubernetes, kubernetes_says(script));
  }
}

}  // namespace
}  // namespace faultline::chaos::blinded
