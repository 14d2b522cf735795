#include "common/judge/titles.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "common/base/text.hpp"
#include "common/judge/coverage.hpp"
#include "common/judge/node_status.hpp"
#include "common/judge/words.hpp"
#include "common/report/sentences.hpp"

namespace faultline::judge {

using report::count;
using report::duration;
using report::Report;
using report::with_commas;

namespace {

std::string number_word(std::size_t number) {
  constexpr std::array<std::string_view, 10> kWords{"no",   "one", "two",   "three", "four",
                                                    "five", "six", "seven", "eight", "nine"};
  return number < kWords.size() ? std::string{kWords.at(number)} : std::to_string(number);
}

/// Whether there was a moment at which all of them were in effect.
bool all_at_once(const std::vector<FaultView>& faults) {
  const WallTime last_start = faults.back().created_at;
  return std::all_of(faults.begin(), faults.end(), [&](const FaultView& fault) {
    return !fault.ended_at || *fault.ended_at > last_start;
  });
}

/// "Killing n2", "Losing two nodes": how a title begins.
std::string cause_of(const Incident& incident) {
  const auto& faults = incident.faults;
  if (!incident.has_report()) return "Trouble without a fault";
  if (faults.empty()) return "Experiment " + incident.runs.front().name;
  std::set<std::string> nodes;
  for (const auto& fault : faults) nodes.insert(report::node_name(fault));
  const auto first = faults.front().kind;
  const bool same = std::all_of(faults.begin(), faults.end(),
                                [&](const FaultView& fault) { return fault.kind == first; });
  const std::string verb{report::words_of(first).subject};
  if (same && nodes.size() == 1) return verb + " " + *nodes.begin();
  const std::string many = number_word(nodes.size()) + " nodes";
  const bool down = std::all_of(faults.begin(), faults.end(),
                                [](const FaultView& fault) { return stops_node(fault.kind); });
  if (down && nodes.size() > 1 && all_at_once(faults)) return "Losing " + many;
  return same ? verb + " " + many : capital(number_word(faults.size())) + " faults";
}

std::string lasted(milliseconds time, bool partly) {
  return (partly ? " for at least " : " for ") + duration(time);
}

/// "50 % of the probe's writes", which is the mean while some failed.
std::string share_words(const Effect& effect, ClientSource source) {
  const auto mean = report::percent(effect.failed_share().value_or(0));
  const bool even = mean == report::percent(effect.failed_share_max.value_or(0));
  return (even ? "" : "on average ") + mean + " of " + client_words(source);
}

std::string quorum_words(const Effect& effect, bool partly) {
  const auto most = effect.without_quorum_max.value_or(0);
  const std::string least = effect.at_least ? "at least " : "";
  const auto time = lasted(effect.without_quorum(), partly);
  if (!effect.count_varied) {
    return least + count(most, "range", "ranges") + " without quorum" + time;
  }
  return "some ranges without quorum" + time + " (" + least + with_commas(most) + " at the worst)";
}

/// What the faults did, as a sentence without its subject. The user's tables come first.
std::string did(const Report& report, const Effect& effect, bool partly) {
  const auto& clients = report.clients;
  if (const auto& tables = report.ranges.tables; !tables.empty()) {
    const bool may_be_more = tables.size() == Effect::kTablesMax && effect.count_varied;
    const auto number = std::max(effect.tables_max, std::ssize(tables));
    return (may_be_more ? "made at least " : "made ") + table_words(tables, number) +
           " unavailable, with " + quorum_words(effect, partly);
  }
  if (effect.without_quorum_max > 0) return "left " + quorum_words(effect, partly);
  if (effect.affected.count() > 0) {
    return "stopped " + share_words(effect, clients.source) + lasted(effect.affected, partly);
  }
  if (partly) return "was not seen in full";
  constexpr double kSlower = 2;
  constexpr double kLeastMs = 10;  // Below that a ratio is noise.
  if (clients.p99_before_ms &&
      clients.p99_max_ms >= std::max(kLeastMs, kSlower * *clients.p99_before_ms)) {
    return "raised the p99 latency of " + client_words(clients.source) + " from " +
           report::latency(*clients.p99_before_ms) + " to " + report::latency(*clients.p99_max_ms);
  }
  if (clients.failed_share && effect.without_quorum_max) return "did not affect clients";
  if (effect.without_quorum_max) return "cost no range its quorum";
  return "was recorded, but its effect is unknown";
}

std::string now_sentence(const Report& report) {
  if (report.state == report::State::running) return "In progress: " + report.reason + ".";
  if (report.state == report::State::incomplete) return "Incomplete: " + report.reason + ".";
  const auto& system = report.ranges.system;
  return (system.empty() ? "" : "It stopped " + listed(system) + ". ") +
         "Every range has quorum and all its replicas again.";
}

/// The other figures leave out a node that is not ready, as a load balancer would.
std::string cut_off_sentence(const Report& report) {
  if (report.partitions.empty() || report.state == report::State::running) return "";
  const Side& side = report.partitions.front().sides.back();
  const auto failed = side.writes_failed.value_or(0);
  if (side.majority || failed == 0) return "";
  return " During the cut, " + with_commas(failed) + " of " +
         count(failed + side.writes_succeeded.value_or(0), "write", "writes") +
         " of the probe through " + side.name + " failed.";
}

std::string loss_sentence(const Report& report) {
  const auto& writes = report.writes;
  if (!writes) return " Whether writes were lost is unknown: the probe was off.";
  if (writes->lost > 0) {
    return " " +
           count(writes->lost, "acknowledged write of the probe was",
                 "acknowledged writes of the probe were") +
           " lost.";
  }
  if (report.state == report::State::running) return "";
  if (writes->acknowledged == 0) return " No write was acknowledged.";
  if (writes->read_back != true) return " Cannot tell whether writes were lost.";
  return " None of " + with_commas(writes->acknowledged) +
         " acknowledged writes of the probe was lost.";
}

}  // namespace

std::string effect_text(const Effect& effect, ClientSource source, bool partly) {
  std::string text;
  if (effect.affected.count() > 0) {
    text = share_words(effect, source) + " failed" + lasted(effect.affected, partly);
  } else if (effect.failed_share()) {
    // Clients avoid a node that is down, so writes through it do not count.
    text = source == ClientSource::probe ? "none of the probe's writes through other nodes failed"
                                         : "no statements failed";
  }
  if (effect.without_quorum_max) {
    text += text.empty() ? "" : "; ";
    text += effect.without_quorum_max > 0 ? quorum_words(effect, partly) : "every range had quorum";
  }
  if (text.empty()) return "unknown";
  return partly ? "as far as seen, " + text : text;
}

void write_title(Report& report, const Incident& incident, const Effect& effect) {
  report.summary = now_sentence(report) + cut_off_sentence(report) + loss_sentence(report);
  if (report.state == report::State::running) {
    report.title = cause_of(incident) + ": in progress";
  } else if (incident.faults.empty() && incident.has_report()) {
    const auto& run = incident.runs.front();
    report.title = cause_of(incident) + " injected no fault";
    report.summary = run.reason.empty() ? "Its state is " + run.state + "." : run.reason + ".";
  } else {
    report.title = cause_of(incident) + " " + did(report, effect, is_partly_seen(report.unseen));
  }
}

}  // namespace faultline::judge
