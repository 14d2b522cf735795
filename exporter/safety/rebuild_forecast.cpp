#include "exporter/safety/rebuild_forecast.hpp"

#include "exporter/observe/healing/healing.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/safety/impact.hpp"
#include "judge/headline/rebuild.hpp"

namespace faultline::questions {

namespace {

using enum FactCode;

Fact rebuild_of(const Impact& impact, const Replacement& places) {
  if (places.total == 0) return {nothing_to_rebuild, impact.nodes};
  const auto& time = impact.time_until_store_dead;
  const auto count = places.to_come();
  return {.code = count == 0 ? cannot_rebuild : would_rebuild,
          .nodes = impact.nodes,
          .total = places.total,
          .parts = {{.code = time ? dead_after : dead_by_default, .time = time},
                    {places.in_doubt ? tries_to_re_replicate : re_replicates},
                    {.code = count < places.total ? so_many_of : no_part, .count = count}},
          .quote = judge::advice_on_places(places)};
}

}  // namespace

Impact with_rebuild_forecast(Impact impact, const observe::ImpactBasis& basis) {
  impact.time_until_store_dead = basis.time_until_store_dead;
  if (impact.fault == ImpactFault::partition) return impact;
  if (!impact.valid) {
    impact.rebuild = words_of({.code = rebuild_unknown, .quote = impact.reason});
    return impact;
  }
  const auto places = observe::find_places(basis, {impact.nodes.begin(), impact.nodes.end()});
  impact.without_free_node = places.total - places.to_come();
  impact.scanner_pass = observe::scanner_pass(basis);
  impact.rebuild = words_of(rebuild_of(impact, places));
  return impact;
}

}  // namespace faultline::questions
