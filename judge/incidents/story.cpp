#include "judge/incidents/story.hpp"

#include <algorithm>
#include <cmath>

#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "common/cluster/node_status.hpp"
#include "common/report/sentences.hpp"
#include "common/report/tables.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

/// Returns `at`, or the return of quorum if that is later: no good news is dated within an outage.
WallTime not_before_quorum(WallTime at, const Effect& effect) {
  return effect.without_quorum_max > 0 ? std::max(at, effect.quorum_since.value_or(at)) : at;
}

}  // namespace

std::optional<WallTime> Story::Topic::has_mended(bool fine, WallTime now) {
  note_since(fine_since, fine && severity > 0, now);
  if (!fine_since || now - *fine_since < kGoodNewsAfter) return std::nullopt;
  severity = 0;
  return std::exchange(fine_since, std::nullopt);
}

void Story::append(StoryLine line) {
  constexpr std::size_t kLinesMax = 200;
  if (lines_.size() >= kLinesMax) return;
  const auto own_time = report::offset_text(line.at - started_);
  if (!lines_.empty()) line.at = std::max(line.at, lines_.back().at);
  // Good news is delayed, so it may follow later lines. Add its true time, which the phases show.
  const bool is_phase = line.code == LineCode::clients_back || line.code == LineCode::node_back;
  if (is_phase && own_time != report::offset_text(line.at - started_))
    line.sentence += " (since " + own_time + ")";
  lines_.push_back(std::move(line));
}

void Story::begin_after(const Sample& before) {
  for (const auto& gone : before.gone) nodes_[gone.first].severity = 1;
  cuts_.severity = before.cuts ? 1 : 0;
  quorum_.severity = before.without_quorum.value_or(0);
  replicas_.severity = before.underreplicated.value_or(0);
}

void Story::add_faults(const Incident& incident, WallTime now, const std::vector<NodeView>& nodes) {
  started_ = incident.started_at;
  FaultGroup begun;
  FaultGroup ending;
  for (const auto& fault : incident.faults) {
    if (fault.created_at > now) continue;
    begun.push_back(&fault);
    const bool told = told_.contains({fault.id.value, LineCode::fault_ended});
    if (!told && fault.state != FaultState::failed) ending.push_back(&fault);
  }
  for (const auto& group : groups_of(begun, &FaultView::created_at)) {
    if (!tells(*group.back(), LineCode::fault_began)) continue;
    auto line = line_of(group, LineCode::fault_began, group.front()->created_at, nodes);
    if (const auto delay = delay_of(group); !delay.empty()) {
      const auto& peers = group.front()->peers;
      line.sentence += ": " + delay + (peers ? " to " + listed(*peers) : "");
    } else if (group.size() == 1 && !group.front()->detail.empty()) {
      line.sentence += ": " + group.front()->detail;
    }
    if (incident.runs.size() == 1 && is_beside(*group.front(), incident.runs.front(), incident)) {
      line.sentence += " (not part of the run)";
    }
    // The faults of one request may arrive in two snapshots, but still share one line.
    const auto earlier = std::ranges::find_if(lines_, [&](const StoryLine& one) {
      return one.code == line.code && one.faults.front() == line.faults.front();
    });
    if (earlier == lines_.end()) {
      append(std::move(line));
    } else {
      line.at = earlier->at;
      *earlier = std::move(line);
    }
  }
  for (auto group : groups_of(ending)) {
    const auto waiting = std::erase_if(group, [&](const FaultView* fault) {
      return fault->state != FaultState::reverted || fault->ended_at > now;
    });
    if (group.empty()) continue;
    // Faults that end together share one line.
    const WallTime at = group.front()->ended_at.value_or(now);
    if (waiting > 0 && now - at < 2 * kTogether) continue;
    for (const auto* fault : group) tells(*fault, LineCode::fault_ended);
    append(line_of(group, LineCode::fault_ended, at, nodes));
  }
  for (const auto& fault : incident.faults) {
    const bool failed = fault.state == FaultState::failed;
    const bool late = fault.overdue || fault.state == FaultState::revert_failed;
    const auto code = failed ? LineCode::fault_failed : LineCode::fault_overdue;
    if (fault.created_at > now || !(failed || late) || !tells(fault, code)) continue;
    auto line = line_of({&fault}, code, now, nodes);
    line.tone = Tone::risk;
    line.sentence += failed ? " failed" : " has not been reverted";
    if (!fault.reason.empty()) line.sentence += ": " + fault.reason;
    append(std::move(line));
  }
}

void Story::add_shutdowns(const Incident& incident, WallTime now,
                          const std::vector<NodeView>& nodes) {
  for (const auto& node : nodes) {
    const auto state = node.container.state;
    if (node.up == true || (state != ContainerState::exited && state != ContainerState::restarting))
      continue;
    const FaultView* cause = nullptr;
    bool was_stopped = false;
    for (const auto& fault : incident.faults) {
      if (!is_on(fault, node) || fault.created_at > now || fault.ended_at.value_or(now) < now)
        continue;
      was_stopped = was_stopped || row_of(fault.kind).share == Share::run;
      if (cause == nullptr && fault.active_at) cause = &fault;
    }
    if (cause == nullptr || was_stopped || !tells(*cause, LineCode::node_gone)) continue;
    append({now,
            LineCode::node_gone,
            Tone::hurt,
            node_name(node.id) + " shut down after " + report::duration(now - cause->created_at),
            {node.id},
            {cause->id}});
  }
}

void Story::add(const Sample& sample, const Effect& effect, const ClientRow* clients,
                const std::vector<NodeView>& nodes) {
  add_nodes(sample, nodes);
  if (sample.cuts && std::exchange(cuts_.severity, 1) == 0) {
    news_.push_back({sample.at, LineCode::cut, Tone::risk, capital(*sample.cuts)});
  }
  if (const auto at = cuts_.has_mended(sample.links_whole, sample.at)) {
    news_.push_back(
        {*at, LineCode::cut_mended, Tone::none, "All nodes can connect to each other again"});
  }
  add_ranges(sample, effect);
  add_tables(sample);
  add_clients(sample, effect, clients);
  std::ranges::stable_sort(news_, {}, &StoryLine::at);
  for (auto& line : std::exchange(news_, {})) append(std::move(line));
}

void Story::add_nodes(const Sample& sample, const std::vector<NodeView>& nodes) {
  std::map<NodeId, NodeCode> gone;
  StoryLine line{sample.at, LineCode::node_gone, Tone::risk, ""};
  for (const auto& [id, code] : sample.gone) {
    if (std::exchange(nodes_[id].severity, 1) > 0) continue;
    gone[id] = code;
    line.nodes.push_back(id);
  }
  line.sentence = capital(gone_words(gone, nodes));
  if (!gone.empty()) news_.push_back(std::move(line));
  StoryLine back{{}, LineCode::node_back, Tone::none, ""};
  for (auto& [id, topic] : nodes_) {
    const bool is_up = std::binary_search(sample.up.begin(), sample.up.end(), id) &&
                       !sample.out_of_service.contains(id);
    const auto at = topic.has_mended(is_up, sample.at);
    if (!at) continue;
    back.at = *at;
    back.nodes.push_back(id);
  }
  if (back.nodes.empty()) return;
  back.sentence = capital(named_nodes(back.nodes, nodes).with("is", "are")) + " back";
  news_.push_back(std::move(back));
}

void Story::add_ranges(const Sample& sample, const Effect& effect) {
  const auto missing = sample.underreplicated.value_or(0);
  if (missing > 0 && std::exchange(replicas_.severity, 1) == 0) {
    news_.push_back(line_with_count(sample.at, LineCode::replicas_missing, Tone::risk, missing,
                                    lacking_words(missing)));
  }
  if (sample.without_quorum > quorum_.severity) {
    quorum_.severity = *sample.without_quorum;
    const auto number = sample.outage.tables_unavailable;
    const std::string tables = number == 0 ? ""
                                           : ": " + table_words(sample.outage.tables, number) +
                                                 (number == 1 ? " is" : " are") + " unavailable";
    news_.push_back(
        line_with_count(sample.at, LineCode::quorum_lost, Tone::hurt, quorum_.severity,
                        capital(no_quorum_words(quorum_.severity, sample.at_least)) + tables));
  }
  const bool has_quorum = sample.without_quorum == 0;
  if (const auto at = quorum_.has_mended(has_quorum, sample.at)) {
    news_.push_back({effect.quorum_since.value_or(*at), LineCode::quorum_back, Tone::none,
                     "Every range has quorum again"});
  }
  if (const auto at = replicas_.has_mended(has_quorum && sample.underreplicated == 0, sample.at)) {
    const auto since = not_before_quorum(effect.replicated_since.value_or(*at), effect);
    news_.push_back(
        {since, LineCode::replicas_back, Tone::none, "All ranges are fully replicated again"});
  }
}

/// Tells of a silence at once, and of a pause only when it is over, because it may become a
/// silence.
void Story::add_tables(const Sample& sample) {
  constexpr auto kSilent = static_cast<std::int64_t>(TableState::silent);
  if (!sample.checks) return;
  const bool was_silent = tables_.severity == kSilent;
  bool all_answer = sample.checks->tables_measured > 0;
  for (const auto& table : sample.checks->tables) {
    if (table.state >= TableState::paused) {
      tables_.severity = std::max(tables_.severity, static_cast<std::int64_t>(table.state));
      waiting_.insert(table.name);
    }
    all_answer &= table.state == TableState::answers || !waiting_.contains(table.name);
  }
  if (const auto silent = sample.tables_silent(); silent > 0 && !was_silent) {
    news_.push_back(line_with_count(sample.at, LineCode::tables_silent, Tone::hurt, silent,
                                    "Tables do not respond to their checks"));
  }
  const auto at = tables_.has_mended(all_answer, sample.at);
  if (!at) return;
  const auto waited = std::ssize(std::exchange(waiting_, {}));
  news_.push_back(was_silent ? StoryLine{*at, LineCode::tables_back, Tone::none,
                                         "Every checked table responds again"}
                             : line_with_count(*at, LineCode::tables_paused, Tone::none, waited,
                                               "Tables respond again after a pause"));
}

void Story::add_clients(const Sample& sample, const Effect& effect, const ClientRow* clients) {
  const ClientRow row = clients != nullptr ? *clients : ClientRow{};
  const auto& failed = row.all_failed_share;
  const std::string who = client_words(row.figures.source);
  // A line never changes, so it leaves the share to the title, which has that of the worst second.
  if (failed > 0 && std::exchange(clients_.severity, 1) == 0) {
    news_.push_back(line_with_count(news_.empty() ? row.from : sample.at, LineCode::clients_fail,
                                    Tone::hurt, std::llround(*failed * 100),
                                    capital(who) + " begin to fail"));
  }
  if (failed > 0) clients_failed_at_ = row.at;
  // The probe sees only its own ranges, so clients are back only when every range has quorum.
  if (clients_.has_mended(failed == 0 && sample.without_quorum == 0, sample.at)) {
    news_.push_back({not_before_quorum(clients_failed_at_, effect), LineCode::clients_back,
                     Tone::none, capital(who) + " succeed again"});
  }
}

void Story::add_slowness(const ClientRow& clients, const Baseline& before,
                         const Incident& incident) {
  constexpr double kSlower = 3;
  const auto& p99 = clients.figures.p99_ms;
  const bool is_delayed = std::ranges::any_of(incident.faults, [&](const FaultView& fault) {
    return fault.delay && is_open(fault.state) && fault.created_at < clients.at;
  });
  if (!is_delayed || !p99 || !before.p99_ms) return;
  if (*p99 < kSlower * std::max(*before.p99_ms, slowest_ms_)) return;
  slowest_ms_ = *p99;
  append(line_with_count(clients.at, LineCode::clients_slow, Tone::risk, std::llround(*p99),
                         "The p99 latency of " + client_words(clients.figures.source) +
                             " rises from " + report::latency(*before.p99_ms) + " to " +
                             report::latency(*p99)));
}

void Story::add_findings(WallTime at, std::int64_t lost, std::int64_t stale) {
  if (std::exchange(stale_, stale) == 0 && stale > 0) {
    append(line_with_count(at, LineCode::stale_reads, Tone::hurt, stale,
                           counted(stale, "read") + " by the probe returned stale data"));
  }
  if (lost <= lost_) return;
  const std::string in_all = std::exchange(lost_, lost) > 0 ? " in all" : "";
  const auto writes =
      report::count(lost, "acknowledged test write is", "acknowledged test writes are");
  append(line_with_count(at, LineCode::writes_lost, Tone::hurt, lost, writes + " lost" + in_all));
}

void Story::add_unseen(const std::vector<UnseenPeriod>& unseen) {
  for (; unseen_ < unseen.size(); ++unseen_) {
    const auto& one = unseen[unseen_];
    append({one.to, LineCode::unseen, Tone::risk, capital(one.sentence)});
  }
}

}  // namespace faultline::judge
