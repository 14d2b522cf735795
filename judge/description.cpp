#include "judge/description.hpp"

#include <set>

#include "common/cluster/locality.hpp"
#include "common/report/sentences.hpp"

namespace faultline::judge {

namespace {

/// Returns words such as " in 2 regions", if every node names its place and there are several.
std::string spread_words(const std::vector<NodeView>& nodes) {
  std::set<std::string> regions;
  std::set<std::string> zones;
  for (const auto& node : nodes) {
    if (node.liveness.state == Liveness::decommissioned) continue;
    regions.insert(region_of(node.locality));
    zones.insert(zone_of(node.locality));
  }
  const auto are_several = [](const auto& all) { return all.size() > 1 && !all.contains(""); };
  if (are_several(regions)) return " in " + std::to_string(regions.size()) + " regions";
  return are_several(zones) ? " in " + std::to_string(zones.size()) + " zones" : "";
}

std::string replication_sentence(const Contents& contents) {
  if (contents.tables == 0) return " It has no tables of yours yet.";
  if (!contents.replicas_min || !contents.replicas_max) return "";
  std::string subject = "Each table";
  if (contents.tables == 1) subject = "Its table";
  if (contents.tables > 1) {
    subject = (contents.databases > 1 ? "Each of their " : "Each of its ") +
              report::with_commas(*contents.tables) + " tables";
  }
  const bool vary = contents.replicas_min != contents.replicas_max;
  return " " + subject + " has " + (vary ? std::to_string(*contents.replicas_min) + " to " : "") +
         report::count(*contents.replicas_max, "replica", "replicas") + ".";
}

}  // namespace

std::string description_of(const ClusterSnapshot& snapshot) {
  const auto nodes = snapshot.cluster.nodes_expected;
  const auto& contents = snapshot.cluster.contents;
  std::string what = "this cluster";
  if (contents.databases == 1) what = "the database " + contents.database;
  if (contents.databases > 1) what = report::with_commas(*contents.databases) + " databases";
  return report::count(nodes, "node", "nodes") + spread_words(snapshot.nodes) +
         (nodes == 1 ? " runs " : " run ") + what + "." + replication_sentence(contents);
}

}  // namespace faultline::judge
