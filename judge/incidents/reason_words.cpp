#include "judge/incidents/reason_words.hpp"

#include <array>
#include <format>
#include <utility>

#include "common/base/text.hpp"
#include "common/report/sentences.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

const char* cause_words(UnseenCause why) {
  using enum UnseenCause;
  switch (why) {
    case restarted: return "the exporter was restarted";
    case other_cluster: return "a cluster with another id responded";
    case clock_set_back: return "the clock was set back";
    case damaged: return "the recording is damaged";
    case nothing_recorded: return "the exporter recorded nothing";
    case run_began_earlier: return "the recording begins after the start of the run";
    case fault_began_earlier: return "the recording begins after the first fault";
    case stray_node: return "a node without a fault may have been isolated";
    case outage_suspected: return "there may have been an outage in that time";
    case nodes_unknown: return "it was not known which nodes were up, or where the replicas were";
    case not_measured: return "there were no measurements";
    case not_in_recording: return "the recording does not show it";
    case writes_unknown: return "the probe does not know what was written then";
    case table_unread: return "the probe could not read its table";
  }
  return "";
}

}  // namespace

std::string obstacle_words(const Obstacle& obstacle, const Sample& sample) {
  using enum ObstacleCode;
  using report::count;
  const auto& [code, number, node, fault, verdict] = obstacle;
  switch (code) {
    case no_quorum: return no_quorum_words(number, sample.at_least);
    case tables_silent: return count(number, "table does", "tables do") + " not respond";
    case quorum_suspected: return "at least one range seems to have no quorum";
    case clients_below: return "clients are below 80 % of their earlier rate";
    case underreplicated: return count(number, "range is", "ranges are") + " under-replicated";
    case catching_up: return sample.catch_up.sentence;
    case not_live: return count(number, "node is", "nodes are") + " suspect, draining or dead";
    case none_responds: return "no node responds";
    case fault_open:
      return report::describe(*fault) + " is " + std::string{to_string(fault->state)};
    case node_unsure: return node_name(node) + " is not known to be up";
    case cut: return sample.cuts.value_or("");
    case not_available:
      return "the exporter does not report the cluster as available" +
             (verdict != nullptr ? " (" + verdict->sentence + ")" : "");
    case replication_unknown: return "it is not known whether every range is fully replicated";
    case scenario_runs: return "the scenario is running";
    case awaits_clients: return "healed; waiting for clients";
    case awaits_alerts: return "healed; waiting for Prometheus alerts";
    case just_healed: return "healed just now; waiting 10 s to be sure";
  }
  return "";
}

std::string ending_words(Ending why) {
  switch (why) {
    case Ending::healed: break;
    case Ending::no_fault: return "the run has ended without a fault";
    case Ending::limit_reached: return "not healed 10 minutes after the last fault ended";
    case Ending::day_over: return "not healed after a day";
    case Ending::failure_went_on: return "an unplanned failure went on";
    case Ending::next_fault: return "another fault began before everything had healed";
    case Ending::other_cluster: return cause_words(UnseenCause::other_cluster);
  }
  return "";
}

std::string unseen_words(UnseenPart what, UnseenCause why, milliseconds from, milliseconds to) {
  constexpr std::array kSubjects{"nothing was observed", "there was no data on quorum",
                                 "clients were not measured", "writes were not verified"};
  const auto first = report::duration(from);
  const auto last = report::duration(to);
  const auto when = first == last ? "at +" + last : std::format("from +{} to +{}", first, last);
  return std::format("{} {}: {}", kSubjects.at(std::to_underlying(what)), when, cause_words(why));
}

}  // namespace faultline::judge
