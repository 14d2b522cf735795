// Which container of a pod is a node, and what is read of it.
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "chaosd/kubernetes/node_container.hpp"
#include "chaosd/kubernetes/pod_json.hpp"

namespace faultline::chaos::kubernetes {
namespace {

constexpr const char* kOfficialImage = "cockroachdb/cockroach:v25.4.11";

std::string shown(const ContainerSpec& spec) {
  return nlohmann::json{spec.image, spec.command, spec.args}.dump();
}

/// `containers` and `more_spec` are JSON.
SeenPod pod_with(const std::string& containers, const std::string& more_spec = "") {
  const auto pod = read_pod(
      R"({"metadata": {"name": "db-0", "namespace": "crdb",
          "ownerReferences": [{"kind": "StatefulSet", "name": "db"}]}, "spec": {"containers": [)" +
      containers + "]" + more_spec + "}}");
  EXPECT_TRUE(pod) << pod.error().message;
  return *pod;
}

TEST(NodeContainer, IsFoundThroughShellsWrappersAndRegistries) {
  const std::vector<ContainerSpec> nodes{
      {kOfficialImage, {}, {"shell", "-ecx", "exec /cockroach/cockroach start --join=a"}},
      {"mirror/db:1", {}, {"shell", "-ecx", "exec /cockroach/cockroach\nstart; cockroach start"}},
      {"mirror/db:1", {"/bin/bash", "-ecx", "exec /cockroach/cockroach.sh start --log=\"{a: b}\""}},
      {"mirror/db:1", {"/bin/bash", "-ecx"}, {"# it's a node\nexec \\\n  ./cockroach \\\n start"}},
      {"mirror/db:1", {"sh", "-c", "ulimit -n 9 && TZ=UTC \"/cockroach/cockroach\" start &\nwait"}},
      {"mirror/db:1", {"bash", "-o", "pipefail", "-c", "if true; then cockroach start; fi"}},
      {"mirror/db:1", {"/usr/bin/tini", "--", "sh", "-c", "exec cockroach start-single-node"}},
      {"mirror/db:1", {"bash", "/cockroach/cockroach.sh", "start"}},
      {"mirror/db:1", {"/cockroach/cockroach.sh", "shell", "-c", "cockroach start"}},
      {"mirror/db:1", {"/cockroach/cockroach"}, {"--logtostderr", "start"}},
      {"mirror/db:1", {}, {"start", "--insecure", "--join=a"}},
      {"registry:5000/mirror/cockroach@sha256:0a", {}, {"start"}},
      {"registry.connect.redhat.com/cockroachdb/cockroach:v25.4.11@sha256:0a"},
      {kOfficialImage, {"/scripts/run.sh"}, {}, true},
  };
  for (const auto& spec : nodes) EXPECT_NE(node_evidence(spec), NodeEvidence::none) << shown(spec);
}

TEST(NodeContainer, AMentionOfTheNameIsNoEvidence) {
  const std::vector<ContainerSpec> others{
      {"shop:1", {}, {"--db=postgresql://root@cockroachdb-public:26257/shop"}},
      {"shop:1", {"shop", "--database", "cockroach", "start"}},
      {"shop:1", {}, {"start", "--driver", "cockroach"}},
      {"shop:1",
       {"sh", "-c", "echo cockroach start; echo 'a; cockroach start' # ; cockroach start"}},
      {"shop:1", {"sh", "-c", "until cockroach sql -e 'select 1'; do sleep 1; done; shop start"}},
      {"cockroach.example.com/cockroach/shop:cockroach"},
      {"cockroachdb/cockroach-operator:v2.18.2"},
      {"cockroachdb/cockroach-self-signer-cert:1.10", {}, {"rotate"}},
      {"haproxy:3", {}, {"-f", "/etc/cockroach/haproxy.cfg"}, true},
      {kOfficialImage, {"sleep", "2147483648"}},
      {kOfficialImage, {}, {"workload", "run", "kv"}},
      {kOfficialImage, {"/cockroach/cockroach", "init", "--host=start"}},
      {"shop:1", {"sh", "-c"}},
      {"shop:1", {"sh", "-c", "'\\"}},
  };
  for (const auto& spec : others) EXPECT_EQ(node_evidence(spec), NodeEvidence::none) << shown(spec);
}

TEST(NodeContainer, ASidecarWithTheSameImageIsNotTheNode) {
  const auto pod = pod_with(R"({"name": "idle", "image": "cockroach"},
      {"name": "exporter", "image": "faultline-exporter:1"},
      {"name": "db", "image": "cockroach", "args": ["start"]})");
  EXPECT_EQ(pod.target.pod->container, "db");
  EXPECT_FALSE(pod.is_ours);
}

TEST(NodeContainer, AnInitContainerMakesNoNode) {
  const auto pod = pod_with(R"({"name": "shop", "image": "shop"})",
                            R"(, "initContainers": [{"name": "wait", "image": "cockroach"}])");
  EXPECT_FALSE(pod.runs_cockroach);
}

/// A pod that runs `script`, with claims at /logs and /data, and `source` at the default store.
TargetInfo node_with(const std::string& script,
                     const std::string& source = "persistentVolumeClaim") {
  return pod_with(R"({"name": "db", "image": "cockroach", "ports": [{"name": "grpc"}],
      "command": ["sh", "-c", )" +
                      nlohmann::json(script).dump() + R"(], "volumeMounts": [
      {"name": "datadir", "mountPath": "/logs"}, {"name": "big", "mountPath": "/data"},
      {"name": "usual", "mountPath": "/cockroach/cockroach-data/"}]})",
                  R"(, "volumes": [{"name": "datadir", "persistentVolumeClaim": {}},
      {"name": "big", "persistentVolumeClaim": {}}, {"name": "usual", ")" +
                      source + R"(": {}}])")
      .target;
}

TEST(NodeContainer, TheVolumeIsTheOneThatHoldsTheStore) {
  for (const auto& [flags, volume] : std::vector<std::pair<std::string, std::string>>{
           {"--advertise-host $(hostname -s)", "/cockroach/cockroach-data/"},
           {"--store=path=cockroach-data,size=100Gi", "/cockroach/cockroach-data/"},
           {"--cache $(expr $LIMIT / 4)MiB --store \"/data/n1\"", "/data"},
           {"-s /data --store=/logs", "/data"},
           {"& backup --store=/logs", "/cockroach/cockroach-data/"},
           {"--locality $(where --store=/logs) 2>&1 --store=/data", "/data"},
           {"--store=/database", ""}}) {
    EXPECT_EQ(node_with("exec cockroach start " + flags).pod->volume, volume) << flags;
  }
}

TEST(NodeContainer, AStoreThatTheSpecDoesNotShowIsNotGuessed) {
  for (const char* script :
       {"/scripts/run.sh", "cockroach start --store=$DATA", "cd /data; cockroach start --store=n1",
        "cd /tmp; cockroach start", "cockroach start --insecure $FLAGS",
        "cockroach start `cat /flags`",
        "if a; then cockroach start -s /data; else cockroach start -s /tmp; fi"}) {
    const auto node = node_with(script);
    EXPECT_FALSE(node.stores) << script;
    EXPECT_EQ(node.pod->volume, "") << script;
  }
}

TEST(NodeContainer, AStoreEndsWithItsContainerOrPodUnlessItsVolumeLasts) {
  EXPECT_FALSE(node_with("cockroach start --store=/tmp/n1").stores->at(0).survives_stop);
  EXPECT_FALSE(node_with("cockroach start --store=type=mem,size=1GiB").stores->at(0).survives_stop);
  EXPECT_FALSE(node_with("cockroach start").stores->at(0).ends_with_pod);
  const auto scratch = node_with("cockroach start", "emptyDir");
  EXPECT_TRUE(scratch.stores->at(0).survives_stop);
  EXPECT_TRUE(scratch.stores->at(0).ends_with_pod);
  EXPECT_EQ(scratch.pod->volume, "");
}

TEST(OptIn, TheLabelOfACrdbClusterCountsForItsStatefulSet) {
  auto all = read_opted_in("{}", R"({"items": [{"metadata": {"name": "db",
      "ownerReferences": [{"kind": "CrdbCluster", "name": "main"}]}}]})",
                           "a/b");
  ASSERT_TRUE(all);
  const auto pod = pod_with(R"({"name": "db", "image": "cockroach"})");
  EXPECT_FALSE(is_target(pod, *all));
  ASSERT_TRUE(
      read_owners(R"({"items": [{"metadata": {"name": "main", "labels": {"a/b": "true"}}}]})",
                  "a/b", all->crdb_clusters));
  EXPECT_TRUE(is_target(pod, *all));
  EXPECT_TRUE(comes_back("db-0", *all));
}

}  // namespace
}  // namespace faultline::chaos::kubernetes
