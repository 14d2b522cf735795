#include "judge/incidents/window.hpp"

#include <algorithm>

#include "common/base/text.hpp"
#include "common/cluster/membership.hpp"
#include "common/report/sentences.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

using report::count;

namespace {

/// Names the first fault that has not ended by `at`, or returns an empty string.
std::string still_open(const std::vector<FaultView>& faults, WallTime at) {
  const auto open = std::ranges::find_if(
      faults, [&](const FaultView& one) { return !one.ended_at || one.ended_at > at; });
  if (open == faults.end()) return "";
  return report::describe(*open) + " is " + std::string{to_string(open->state)};
}

}  // namespace

std::string trouble_of(const Sample& sample, bool clients_below, bool is_planned) {
  if (sample.without_quorum > 0)
    return ranges_have(*sample.without_quorum, sample.at_least) + " no quorum";
  if (sample.tables_silent() > 0)
    return count(sample.tables_silent(), "table does", "tables do") + " not respond";
  if (sample.quorum == Quorum::suspected) return "at least one range seems to have no quorum";
  if (clients_below) return "clients are below 80 % of their earlier rate";
  if (sample.awaiting_replicas() > 0) {
    return count(*sample.underreplicated, "range is", "ranges are") + " under-replicated";
  }
  if (sample.catch_up.state == CatchUpState::behind) return sample.catch_up.sentence;
  const auto not_live = sample.not_live - (is_planned ? 0 : std::ssize(sample.replaced));
  if (not_live > 0) return count(not_live, "node is", "nodes are") + " suspect, draining or dead";
  return sample.none_responds && !is_planned ? "no node responds" : "";
}

std::string why_not_healed(const Sample& sample, const ClusterSnapshot& snapshot) {
  if (auto fault = still_open(snapshot.faults, WallTime::max()); !fault.empty()) return fault;
  if (auto trouble = trouble_of(sample, false); !trouble.empty()) return trouble;
  for (const auto& node : snapshot.nodes) {
    if (is_member(node) && (node.status.gone || node.status.unsure))
      return node_name(node.id) + " is not known to be up";
  }
  if (sample.cuts && !sample.cuts->empty()) return *sample.cuts;
  if (sample.catch_up.is_awaited()) return sample.catch_up.sentence;
  if (!sample.is_at_its_best()) {
    return "the exporter does not report the cluster as available (" + snapshot.verdict.sentence +
           ")";
  }
  if (sample.without_quorum == 0 && sample.awaiting_replicas() == 0) return "";
  return "it is not known whether every range is fully replicated";
}

void Window::check_end(const Sample& sample, const Incident& incident) {
  const auto ended = incident.ended_at();
  if (!ended) return;
  const bool stays_well = well_since && !sample.set_back && sample.at - to < kWellFor / 2 &&
                          sample.is_at_its_best() && !sample.catch_up.is_awaited() &&
                          trouble_of(sample, false, incident.is_planned()).empty();
  if (stays_well && awaited.empty() && !stays_open && sample.at > *well_since + kWellFor) {
    end(std::max(to, *well_since + kWellFor), "");
  } else if (incident.lacks_faults() && sample.at > std::max(*ended, from) + kHeardLate) {
    end(to, "the run has ended without a fault");  // What is still wrong gets its own report.
  } else if (!incident.faults.empty() && sample.at > *ended + kLimit) {
    end(*ended + kLimit, "not healed 10 minutes after the last fault ended");
  } else if (!incident.is_planned() && sample.at > *ended + kUnplannedLimit) {
    end(to, "not healed after a day");
  }
}

void Window::add(const Sample& sample, const Incident& incident, bool clients_below,
                 bool after_gap) {
  to = sample.at;
  const auto ended = incident.ended_at();
  const bool is_over = ended && sample.at >= *ended;
  reason = trouble_of(sample, clients_below, incident.is_planned());
  if (!reason.empty() && is_over) wrong_at = sample.at;
  if (reason.empty()) reason = sample.catch_up.sentence;
  if (reason.empty() && !sample.is_at_its_best() &&
      (incident.is_planned() || !sample.without_quorum)) {
    reason = "the exporter does not report the cluster as available";
  }
  if (after_gap) fine_since.reset();
  note_since(fine_since, reason.empty(), sample.at);
  well_since = is_over && fine_since ? std::max(fine_since, ended) : std::nullopt;
  if (!is_over)
    reason = first_of({still_open(incident.faults, sample.at), "the scenario is running"});
  if (!reason.empty()) return;
  reason = awaited.empty() ? "healed just now; waiting 10 s to be sure"
                           : "healed; waiting for " + awaited;
  if (awaited.empty() && !stays_open && sample.at - *well_since >= kWellFor) end(sample.at, "");
}

void Window::end(WallTime at, const std::string& why) {
  to = at;
  state = well_since ? report::State::complete : report::State::incomplete;
  reason = well_since ? "" : why + ": " + reason;
}

}  // namespace faultline::judge
