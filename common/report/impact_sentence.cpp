#include "common/report/impact_sentence.hpp"

#include <format>

#include "common/base/result.hpp"
#include "common/base/text.hpp"
#include "common/cluster/system_ranges.hpp"
#include "common/report/bounds.hpp"
#include "common/report/sentences.hpp"

namespace faultline::report {

namespace {

std::string_view gerund_of(ImpactFault fault) {
  switch (fault) {
    case ImpactFault::kill: return "killing";
    case ImpactFault::stop: return "stopping";
    case ImpactFault::pause: return "pausing";
    case ImpactFault::partition: return "partitioning";
    case ImpactFault::isolate: return "isolating";
  }
  FAULTLINE_ENSURE(false, "the switch covers every fault");
}

}  // namespace

std::string impact_sentence(const Impact& impact, const std::set<NodeId>& up) {
  auto hit = impact.nodes;
  std::erase_if(hit, [&](NodeId id) { return !up.contains(id); });
  const auto act =
      std::format("{} {}{}", gerund_of(impact.fault), node_names(hit.empty() ? impact.nodes : hit),
                  impact.from.empty() ? "" : " from " + node_names(impact.from));
  if (!impact.quorum_lost) return "It is not known what " + act + " would do: " + impact.reason;
  const auto lost = quorum_loss_of(impact);
  auto text = lost.is_exact()
                  ? std::format("{} would leave {} without quorum", act,
                                lost.most == 0 ? "no range" : counted(lost.most, "range"))
                  : std::format("after {}, {}", act, ranges_would(lost, "lose quorum"));
  text += including_system_ranges(impact.system_ranges);
  const auto add = [&](std::optional<std::int64_t> number, const char* noun,
                       const std::string& rest) {
    if (number > 0) text += std::format("; {} {}", counted(*number, noun), rest);
  };
  const std::string would = impact.quorum_lost_min ? "may" : "would";
  add(impact.lease_lost, "lease", would + " be lost");
  add(impact.under_replicated, "range", would + " lose a replica");
  add(impact.quorum_lost_already, "range", "already without quorum");
  return impact.valid ? capital(text) : "Not certain (" + impact.reason + "): " + text;
}

}  // namespace faultline::report
