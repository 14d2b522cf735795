#include "judge/judge.hpp"

#include <algorithm>
#include <deque>
#include <map>
#include <ranges>
#include <utility>

#include "common/cluster/node_history.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/timings.hpp"
#include "judge/advice/next_action.hpp"
#include "judge/clients/all_clients.hpp"
#include "judge/clients/node_clients.hpp"
#include "judge/headline/expected_next.hpp"
#include "judge/headline/headline.hpp"
#include "judge/headline/rebuild.hpp"
#include "judge/incidents/coverage.hpp"
#include "judge/incidents/incidents.hpp"
#include "judge/incidents/reason_words.hpp"
#include "judge/nodes/maintenance.hpp"
#include "judge/nodes/partition.hpp"
#include "judge/nodes/routine.hpp"
#include "judge/upgrade.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

/// Trouble becomes an incident only after this long: a fault's effect may show before the fault.
constexpr milliseconds kTroubleFor{3'000};

}  // namespace

class Judge::State {
 public:
  void see(ClusterSnapshot& snapshot);
  void hear(const ClusterEvent& event);

  /// Returns the state with which another cluster begins. Only faults and runs go on, because their
  /// reports must say that the cluster was lost.
  [[nodiscard]] std::unique_ptr<State> for_new_cluster() &&;

  std::optional<std::string> cluster_id;
  bool damaged = false;
  Incidents incidents;
  std::vector<report::Report> closed;

 private:
  void follow_nodes(ClusterSnapshot& snapshot);
  Sample take_sample(const ClusterSnapshot& snapshot, const Sides& sides);
  JudgeTime time_of(const Sample& sample, const ClusterSnapshot& snapshot);
  /// Returns each newly listed fault and run as an incident of its own, sorted by start time.
  std::vector<Incident> news_of(const ClusterSnapshot& snapshot, JudgeTime now);
  void follow_trouble(const Sample& sample, const ClusterSnapshot& snapshot);
  void put_away();

  milliseconds shift_{0};  ///< How far the clock was set back while there were trackers.
  std::optional<WallTime> began_;
  std::deque<Sample> recent_;
  std::optional<ClientRow> clients_;
  std::map<std::string, WallTime> known_;  ///< When each fault and run was last listed.
  std::optional<WallTime> unheard_since_;  ///< See `JudgeTime`.
  WallTime gap_ended_at_;
  std::optional<WallTime> trouble_since_;
  std::optional<IncidentView> incident_;
  Headlines headlines_;
  PartitionMeter partitions_;
  Sides last_sides_;  ///< Those of the last partition, until its clients can have reconnected.
  WallTime sides_until_;
  Rebuilds rebuilds_;
  NodeHistories histories_;
  ClientsOfNodes node_clients_;
  MaintenanceStory maintenance_;
  RoutineWork routine_;
  NextActions actions_;
};

std::unique_ptr<Judge::State> Judge::State::for_new_cluster() && {
  auto next = std::make_unique<State>();
  next->damaged = damaged;
  incidents.leave_cluster();
  put_away();
  next->closed = std::move(closed);
  next->known_ = std::move(known_);
  next->incidents = std::move(incidents);
  if (next->incidents.trackers.empty()) return next;
  next->shift_ = shift_;
  next->began_ = began_;
  next->recent_ = std::move(recent_);
  next->unheard_since_ = unheard_since_;
  next->gap_ended_at_ = gap_ended_at_;
  return next;
}

/// Updates the nodes' histories, and calls a node `back` only if it was away. While the liveness
/// range has no leaseholder or quorum, all records expire, and all nodes are then suspect.
void Judge::State::follow_nodes(ClusterSnapshot& snapshot) {
  for (auto& node : snapshot.nodes) {
    auto& history = histories_[node.id];
    history = follow_node(history, node);
    if (history.is_untouched && node.status.code == NodeCode::back)
      node.status.code = NodeCode::live;
  }
}

Sample Judge::State::take_sample(const ClusterSnapshot& snapshot, const Sides& sides) {
  const bool set_back = !recent_.empty() && snapshot.at + shift_ < recent_.back().at;
  const bool busy = !incidents.trackers.empty();
  if (set_back && busy) {
    shift_ = recent_.back().at + std::chrono::seconds{1} - snapshot.at;
  } else if (!busy && (set_back || shift_.count() > 0)) {
    shift_ = {};
    recent_.clear();
    clients_.reset();
    trouble_since_.reset();
    began_.reset();
  }
  Sample sample = sample_of(snapshot, shift_);
  if (!began_) began_ = sample.at;
  sample.set_back = set_back && busy;
  sample.damaged = std::exchange(damaged, false);
  if (sample.load && sample.load->at > sample.at + kTogether) sample.load.reset();
  if (!sample.load) clients_.reset();
  // Each period counts once.
  if (clients_ && sample.load->at <= clients_->at) sample.load.reset();
  if (!sides.empty()) sides_until_ = sample.at + timings::kLivenessLapseMax;
  if (!sides.empty() || sample.at > sides_until_) last_sides_ = sides;
  if (sample.load && sample.load->source == ClientSource::probe)
    sample.load->sides = client_sides(last_sides_, snapshot);
  return sample;
}

/// Returns the judge's time at a sample. A gap, or the time before the first sample, is remembered
/// until chaosd has been read after its end, because only then is it known what began meanwhile.
JudgeTime Judge::State::time_of(const Sample& sample, const ClusterSnapshot& snapshot) {
  if (recent_.empty()) {
    unheard_since_ = sample.at - milliseconds{1};
    gap_ended_at_ = sample.at;
  } else if (is_gap(recent_.back(), sample)) {
    if (!unheard_since_) unheard_since_ = recent_.back().at;
    gap_ended_at_ = sample.at;
  }
  const JudgeTime now{sample.at, shift_, unheard_since_};
  const auto chaosd = std::ranges::find(snapshot.sources, "containers", &SourceHealth::name);
  if (chaosd == snapshot.sources.end() ||
      (chaosd->read_at && *chaosd->read_at + shift_ >= gap_ended_at_)) {
    unheard_since_.reset();
  }
  return now;
}

std::vector<Incident> Judge::State::news_of(const ClusterSnapshot& snapshot, JudgeTime now) {
  constexpr std::chrono::hours kRemember{1};
  std::erase_if(known_, [&](const auto& known) { return now.at - known.second > kRemember; });
  const auto is_new = [&](const std::string& id) {
    return known_.insert_or_assign(id, now.at).second;
  };
  const auto* healing = incidents.open();
  const bool heals =
      healing != nullptr && healing->incident().is_planned() && healing->incident().ended_at();
  std::vector<Incident> news;
  for (const auto& listed : snapshot.experiments) {
    const bool has_fault = std::ranges::any_of(
        snapshot.faults, [&](const FaultView& fault) { return belongs_to(fault, listed); });
    // A run is not news yet while it waits for its start time, or for the cluster to heal.
    const bool waits = !listed.started_at || (heals && !has_fault && !listed.ended_at);
    if (listed.run == 0 || waits || !is_new(id_of(listed))) continue;
    auto run = as_of(listed, now);
    // The previous incident covers the part of the run's wait that is older than `recent_`.
    const auto oldest = run.started_at >= began_ ? recent_.front().at : WallTime{};
    news.push_back({{}, {run}, std::max(*run.started_at, oldest)});
  }
  for (const auto& listed : snapshot.faults) {
    if (!is_new(listed.id.value)) continue;
    auto fault = as_of(listed, now);
    // Skip faults that ended before the first snapshot, unless a run needs them for its report.
    if (fault.ended_at && fault.ended_at < began_ && !fault.experiment) continue;
    news.push_back({{fault}, {}, fault.created_at});
  }
  std::ranges::stable_sort(news, {}, &Incident::started_at);
  return news;
}

/// Opens an incident for trouble that began with a failure, and has lasted.
void Judge::State::follow_trouble(const Sample& sample, const ClusterSnapshot& snapshot) {
  routine_.follow(snapshot);
  const bool clients_fail = clients_ && clients_->is_below();
  // An application's statements also fail for reasons of its own.
  const bool probe_fails = clients_fail && clients_->figures.source == ClientSource::probe;
  const bool wrong = trouble_of(sample, clients_fail, false) &&
                     (trouble_since_ || routine_.sees_failure(sample, snapshot, probe_fails));
  note_since(trouble_since_, wrong && incidents.open() == nullptr, sample.at);
  if (!trouble_since_ || sample.at - *trouble_since_ < kTroubleFor) return;
  incidents.take_failure(*trouble_since_, recent_, snapshot.nodes);
  // An incident that has recurred is open again.
  const auto id = incidents.trackers.back().incident().id();
  std::erase_if(closed, [&](const report::Report& one) { return one.id == id; });
}

void Judge::State::put_away() {
  constexpr std::size_t kClosedMax = 1'000;
  if (incidents.trackers.empty()) return;
  incident_ = incidents.trackers.back().view();
  closed.append_range(incidents.take_closed() | std::views::as_rvalue);
  while (closed.size() > kClosedMax) closed.erase(closed.begin());
}

void Judge::State::see(ClusterSnapshot& snapshot) {
  if (!snapshot.problems)
    upgrade(snapshot);  // It comes from a recording, and not from the observer.
  const Sides sides = sides_of(snapshot);
  follow_nodes(snapshot);
  Sample sample = take_sample(snapshot, sides);
  sample.partition = partitions_.next(snapshot, sample, sides);
  sample.rebuild = rebuilds_.next(snapshot, !sides.empty());
  const JudgeTime now = time_of(sample, snapshot);
  if (auto* current = incidents.open()) current->incident().update(snapshot, now);
  for (auto& tracker : incidents.trackers) {
    if (!tracker.is_closed()) tracker.incident().update_checks(snapshot);
  }
  // A new tracker replays `recent_`. This order makes each tracker see this sample only once.
  const bool is_first = recent_.empty();
  if (is_first) recent_.push_back(sample);
  for (auto& news : news_of(snapshot, now))
    incidents.take(std::move(news), recent_, snapshot.nodes);
  if (!is_first) {
    incidents.add(recent_.back(), sample, snapshot.nodes);
    recent_.push_back(sample);
  }
  while (recent_.size() > 1 && recent_[1].at <= sample.at - kBefore - kHeardLate) {
    recent_.pop_front();
  }
  if (sample.load) {
    const auto* current = incidents.open();
    clients_ = compare(*sample.load, current != nullptr ? current->baseline() : Baseline{});
  }
  follow_trouble(sample, snapshot);
  put_away();

  Judgement& judgement = snapshot.judgement;
  node_clients_.judge(snapshot, sample, clients_.value_or(ClientRow{}));
  const bool suspected = sample.quorum == Quorum::suspected;
  judgement.ranges_without_quorum = suspected ? 1 : sample.without_quorum;
  judgement.at_least = suspected || sample.at_least || snapshot.verdict.at_least;
  const auto cut_off = std::ranges::count(std::views::values(sample.gone), NodeCode::cut_off);
  judgement.partitioned = cut_off > 0 && cut_off == std::ssize(sample.gone);
  judgement.partition = sample.partition;
  judgement.rebuild = sample.rebuild ? std::optional{sample.rebuild->rebuild} : std::nullopt;
  judgement.writes = write_outcomes(snapshot);
  judgement.tables_with_quorum = availability_by(*judgement.writes);
  mark_dead_nodes(snapshot, sample.rebuild);
  judgement.headline = headlines_.next(snapshot, sample);
  // The sample leaves out Faultline's own tables. The figure that is shown counts every range.
  if (sample.own_tables_lost) judgement.ranges_without_quorum = snapshot.ranges_unavailable;
  judgement.recent_clients = node_clients_.recent(snapshot);
  const auto obstacle = why_not_healed(sample, snapshot);
  judgement.not_healed = obstacle ? obstacle_words(*obstacle, sample) : "";
  judgement.healed = !obstacle;
  judgement.next = expected_next(snapshot);
  judgement.incident = incident_;
  maintenance_.follow(snapshot);
  judgement.action = actions_.next(snapshot, routine_.nodes());
}

void Judge::State::hear(const ClusterEvent& event) {
  if (recent_.empty()) return;
  const report::Event heard{event.at + shift_, std::string{to_string(event.kind)}, event.node_id,
                            event.sentence, event.cause};
  recent_.back().events.push_back(heard);
  incidents.add(heard);
}

Judge::Judge() : state_(std::make_unique<State>()) {}
Judge::~Judge() = default;

void Judge::see(ClusterSnapshot& snapshot) {
  const std::lock_guard lock(mutex_);
  if (since_start_) since_start_->emplace_back(snapshot);
  if (const auto& id = snapshot.cluster.cluster_id) {
    if (state_->cluster_id.value_or(*id) != id) state_ = std::move(*state_).for_new_cluster();
    state_->cluster_id = id;
  }
  state_->see(snapshot);
}

void Judge::hear(const ClusterEvent& event) {
  const std::lock_guard lock(mutex_);
  if (since_start_) since_start_->emplace_back(event);
  state_->hear(event);
}

void Judge::miss() {
  const std::lock_guard lock(mutex_);
  state_->damaged = true;
}

void Judge::expect_past() {
  const std::lock_guard lock(mutex_);
  since_start_.emplace();
}

void Judge::continue_from(Judge& past) {
  const std::lock_guard lock(mutex_);
  for (auto& news : std::exchange(since_start_, std::nullopt).value_or(std::vector<News>{})) {
    if (auto* snapshot = std::get_if<ClusterSnapshot>(&news)) past.see(*snapshot);
    if (const auto* event = std::get_if<ClusterEvent>(&news)) past.hear(*event);
  }
  std::swap(state_, past.state_);
}

std::vector<report::Entry> Judge::entries() const {
  const std::lock_guard lock(mutex_);
  std::vector all{std::from_range, state_->closed | std::views::transform(report::entry_of)};
  for (const auto& tracker : state_->incidents.trackers)
    all.append_range(tracker.reports() | std::views::transform(report::entry_of));
  return all;
}

std::optional<report::Report> Judge::report(std::string_view id) const {
  const std::lock_guard lock(mutex_);
  for (const auto& closed : state_->closed) {
    if (report::is_about(closed, id)) return closed;
  }
  for (const auto& tracker : state_->incidents.trackers) {
    for (auto& open : tracker.reports()) {
      if (report::is_about(open, id)) return std::move(open);
    }
  }
  return std::nullopt;
}

std::optional<WallTime> Judge::oldest_start() const {
  const std::lock_guard lock(mutex_);
  if (!state_->closed.empty()) return state_->closed.front().started_at;
  return state_->incidents.oldest_start();
}

std::vector<report::Report> Judge::take_closed() {
  const std::lock_guard lock(mutex_);
  return since_start_ ? std::vector<report::Report>{} : std::exchange(state_->closed, {});
}

}  // namespace faultline::judge
