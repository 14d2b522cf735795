#include "exporter/safety/rebuild_forecast.hpp"

#include <string>

#include "common/base/text.hpp"
#include "common/report/sentences.hpp"
#include "exporter/observe/healing/healing.hpp"
#include "exporter/observe/healing/places.hpp"
#include "judge/headline/rebuild.hpp"

namespace faultline::questions {

namespace {

std::string rebuild_sentences(const Impact& impact, const Replacement& places) {
  const bool is_one = impact.nodes.size() == 1;
  const auto names = node_names(impact.nodes);
  if (places.total == 0)
    return names + (is_one ? " holds" : " hold") + " no replicas to re-replicate.";
  const auto& dead_after = impact.time_until_store_dead;
  const auto its_copies = (is_one ? "its " : "their ") + judge::copies(places.total);
  std::string text = "If " + names + (is_one ? " stays" : " stay") + " down";
  if (places.to_come() == 0) {
    text += ", the cluster cannot re-replicate " + its_copies + ".";
  } else {
    text +=
        " for " + (dead_after ? report::duration(*dead_after) : "5 minutes by default") +
        ", the cluster declares " + (is_one ? "it" : "them") + " dead and " +
        judge::re_replicates(places) +
        (places.to_come() < places.total ? report::with_commas(places.to_come()) + " of " : "") +
        its_copies + " to other nodes.";
  }
  const auto advice = judge::advice_on_places(places);
  return advice.empty() ? text : text + " " + advice;
}

}  // namespace

Impact with_rebuild_forecast(Impact impact, const observe::ImpactBasis& basis) {
  impact.time_until_store_dead = basis.time_until_store_dead;
  if (impact.fault == ImpactFault::partition) return impact;
  if (!impact.valid) {
    impact.rebuild =
        "It is not known whether re-replication would be possible: " + impact.reason + ".";
    return impact;
  }
  const auto places = observe::find_places(basis, {impact.nodes.begin(), impact.nodes.end()});
  impact.without_free_node = places.total - places.to_come();
  impact.scanner_pass = observe::scanner_pass(basis);
  impact.rebuild = rebuild_sentences(impact, places);
  return impact;
}

}  // namespace faultline::questions
