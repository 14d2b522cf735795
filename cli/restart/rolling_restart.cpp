#include "cli/restart/rolling_restart.hpp"

#include <algorithm>
#include <format>
#include <functional>
#include <iterator>
#include <map>
#include <utility>

#include "cli/restart/obstacles.hpp"
#include "cli/view/words.hpp"
#include "common/cluster/timings.hpp"
#include "common/report/sentences.hpp"

namespace faultline::cli {

namespace {

using TrackedNode = RestartTracker::Node;
using Lasts = Obstacle::Lasts;

constexpr milliseconds kRestartLookEvery{500};
constexpr milliseconds kRenewEvery{3'000};
/// If a run dies while it watches a canary, that reservation may end after this time.
constexpr milliseconds kCanaryIsHeldFor = 5 * kRenewEvery;
/// No command starts on a yes that is older than this, as it otherwise would after Ctrl-Z.
constexpr milliseconds kYesServesFor{5'000};

RunReservations::Terms terms_of(const RestartOptions& options, WallTime started_before) {
  const auto& resumed = options.started_before;
  return {run_holder(options.user, started_before),
          std::clamp(options.command_timeout + options.rules.wait, kCommandActsWithin,
                     api::ReserveRequest::kDurationMax),
          resumed ? std::vector{*resumed, started_before} : std::vector<WallTime>{},
          {options.chosen, started_before,
           std::min(options.pause + options.stable, api::ReserveRequest::kDurationMax)}};
}

std::vector<NodeId> all_in(const std::vector<Batch>& batches) {
  std::vector<NodeId> nodes;
  for (const auto& batch : batches) nodes.insert(nodes.end(), batch.begin(), batch.end());
  return nodes;
}

/// Returns an obstacle that ends at a known time.
Obstacle watch(std::string why) {
  return {std::move(why), RestartResult::cannot_tell, Lasts::for_a_time};
}

bool serves_or_is_drained(const TrackedNode& node) {
  return node.seen.is_serving || (node.is_drained() && !node.has_served);
}

}  // namespace

RollingRestart::RollingRestart(ClusterSource& cluster, ClusterSource* exporter, RestartHost& host,
                               RestartOptions options, ClusterSnapshot first)
    : cluster_(cluster),
      asked_(exporter != nullptr ? *exporter : cluster),
      host_(host),
      options_(std::move(options)),
      seen_(std::move(first)),
      started_before_(std::chrono::ceil<std::chrono::seconds>(
          std::min(options_.started_before.value_or(WallTime::max()), after_last_start(seen_)))),
      tracker_({options_.chosen, options_.rules,
                options_.started_before ? std::optional{started_before_} : std::nullopt,
                options_.version, options_.named, options_.canary.count() > 0},
               seen_, host.now()),
      reservations_(asked_, terms_of(options_, started_before_)),
      has_exporter_(exporter != nullptr) {}

Status RollingRestart::prepare() {
  const auto made = plan_commands(options_.command, members_of(seen_),
                                  tracker_.all_that(std::mem_fn(&TrackedNode::is_chosen)),
                                  options_.rules.reboots);
  if (!made) return made.error();
  tracker_.use_commands(made->commands);
  for (const auto& warning : made->warnings) progress_.warn(warning);
  progress_.warn(finalization_warning(seen_, options_.version));
  return kDone;
}

RestartSummary RollingRestart::run() {
  for (;;) {
    idle_since_ = host_.now();
    steady_.reset();
    choice_ = BatchChoice{options_.max_parallel};
    if (auto obstacle = await(&RollingRestart::choose_batch)) return finish(*obstacle);
    if (planned_.empty()) break;
    run_commands();
    if (auto obstacle = await(&RollingRestart::see_batch_back)) return finish(*obstacle);
  }
  return finish({counted(std::ssize(nodes()), "node") +
                     (seen_.healing.catch_up.state == CatchUpState::caught_up
                          ? " restarted and caught up"
                          : " restarted, but the Raft metrics do not confirm that every replica "
                            "has caught up"),
                 RestartResult::done});
}

RestartSummary RollingRestart::dry_run() {
  auto obstacle = look();
  if (!obstacle) obstacle = check_preconditions();
  if (!obstacle) obstacle = plan_batch();
  auto end = obstacle ? *obstacle : preview_batches();
  end.reason = with_note(end.reason, end.advice);
  auto found = summary(end);
  for (auto& node : found.nodes) {
    const auto batch = std::ranges::find_if(
        planned_, [&](const auto& each) { return std::ranges::count(each, node.node_id) > 0; });
    if (batch != planned_.end()) node.batch = batch - planned_.begin() + 1;
  }
  return found;
}

/// Asks about each proposed batch that the plan does not vouch for, drops those that get no yes,
/// and returns the result of a dry run. What follows the restart of a node in doubt is left open.
Obstacle RollingRestart::preview_batches() {
  const auto left = tracker_.in_state(RestartState::waiting);
  const auto planned_after = [&](const Batch& first) {
    return Obstacle{
        "nothing was restarted" + (nodes_in_both(left, all_in(planned_)) == left
                                       ? ", and each batch will be planned again"
                                       : "; the others are planned after " + node_names(first)),
        RestartResult::planned};
  };
  if (const auto first = inherited(); !first.empty()) return planned_after(first);
  auto doubted = nodes_in_doubt(seen_);
  Batch mended;
  Step refusal;
  for (const auto& batch : std::exchange(planned_, {})) {
    if (is_in_plan(batch, plan_)) {
      planned_.push_back(batch);
      continue;
    }
    asked_.begin_question(milliseconds::max());
    const auto answer = asked_.ask(api::ImpactRequest{
        .nodes = batch, .fault = ImpactFault::stop, .renewed_within = timings::kRecordHoldsMax});
    if (!answer) return obstacle_from(answer.error());
    if (answer->answer == YesNo::yes) {
      planned_.push_back(batch);
    } else {
      if (!refusal) refusal = obstacle_from(*answer);
      // A reason that names no node holds for every batch.
      if (answer->reasons.empty() || answer->reasons.front().nodes.empty()) break;
      std::ranges::copy(nodes_blamed(*answer, batch), std::back_inserter(doubted));
    }
    if (plan_.batches.empty()) mended = nodes_in_both(all_in(planned_), doubted);
    if (!mended.empty()) break;
  }
  if (planned_.empty() && refusal) return *refusal;
  if (!mended.empty()) refusal.reset();
  if (!refusal && nodes_in_both(left, candidates()) != left) refusal = obstacle_to_candidates();
  if (!refusal) return planned_after(mended);
  return {"the nodes without a batch would be left out: " + refusal->reason, RestartResult::failed,
          Lasts::perhaps, refusal->advice};
}

RollingRestart::Step RollingRestart::await(Step (RollingRestart::*step)()) {
  const auto wait = options_.rules.wait;
  for (auto deadline = host_.now() + wait;; host_.pause(kRestartLookEvery)) {
    auto obstacle = look();
    if (!obstacle) obstacle = (this->*step)();
    if (!obstacle || obstacle->lasts == Lasts::for_good) return obstacle;
    if (!obstacle->is_yes) steady_.reset();
    if (obstacle->lasts == Lasts::for_a_time) deadline = host_.now() + wait;
    if (host_.now() >= deadline) {
      obstacle->reason = "after " + duration_text(wait) + " (--wait), " + obstacle->reason;
      return obstacle;
    }
    progress_.wait_for(obstacle->reason);
  }
}

RollingRestart::Step RollingRestart::look() {
  const bool was_safe = reservations_.why_unsafe().empty();
  const auto listed = reservations_.refresh();
  cluster_.begin_question(milliseconds::max());
  auto state = cluster_.state();
  const auto unread = state ? why_nodes_are_unknown(*state) : state.error().message;
  seen_ = unread.empty() ? std::move(state).value() : ClusterSnapshot{};
  if (!unread.empty()) seen_.verdict.sentence = "not known, because " + unread;
  tracker_.see(seen_, reservations_.of_others(), host_.now());
  for (const auto& news : tracker_.take_news()) progress_.say(news);
  if (const auto& why = reservations_.why_unsafe(); was_safe && !why.empty())
    progress_.say(approval_has_lapsed(why, tracker_));
  if (host_.now() - renewed_at_ >= kRenewEvery || reservations_.is_lost()) keep_reservation();

  if (!tracker_.failure().empty() && host_.interrupts() == 0)
    return Obstacle{tracker_.failure(), RestartResult::failed, Lasts::for_good};
  if (host_.interrupts() > 0) {
    return Obstacle{"it was interrupted", RestartResult::interrupted, Lasts::for_good,
                    tracker_.failure().empty() ? "" : "Besides, " + tracker_.failure()};
  }
  if (!listed) return obstacle_from(listed.error());
  return unread.empty() ? Step{} : Obstacle{unread};
}

/// Plans the next batch and gets a yes for it. Leaves `planned_` empty when all nodes are done.
RollingRestart::Step RollingRestart::choose_batch() {
  // No running command needs the reservation, but nobody should rely on a canary yet.
  auto watching = watch_canaries();
  if (!watching) reservations_.release();
  if (auto obstacle = check_preconditions()) return obstacle;
  if (watching) return watching;
  if (auto obstacle = wait_for_turn()) return obstacle;
  if (auto obstacle = see_batch_back(); obstacle && inherited().empty()) return obstacle;
  if (auto obstacle = check_health()) return obstacle;
  const auto away =
      tracker_.all_that([](const TrackedNode& node) { return !node.seen.is_serving; });
  if (inherited().empty() && nodes_in_both(reservations_.of_earlier_run(), away).empty())
    reservations_.release_earlier();
  const auto asked_about = planned_.empty() ? Batch{} : planned_.front();
  if (auto obstacle = plan_batch(); obstacle || planned_.empty()) return obstacle;
  const auto& batch = planned_.front();
  if (batch != asked_about) steady_.reset();

  const auto before = tracker_.running();
  if (auto obstacle = get_yes()) return obstacle;
  const auto answered = host_.now();
  if (auto obstacle = look()) return obstacle;
  if (auto obstacle = check_preconditions()) return obstacle;
  const bool can_restart =
      std::ranges::all_of(batch, [this](NodeId id) { return tracker_.node(id).can_restart(); });
  if (tracker_.running() == before && can_restart && !reservations_.is_lost() &&
      reservations_.why_unsafe().empty() && host_.now() - answered <= kYesServesFor)
    return std::nullopt;
  return Obstacle{"the cluster may have changed since the approval for " + node_names(batch)};
}

RollingRestart::Step RollingRestart::check_preconditions() {
  if (const auto ready = prepare(); !ready)
    return Obstacle{ready.error().message, RestartResult::failed, Lasts::for_good};
  const auto* other = reservations_.of_another_run(options_.chosen);
  if (other == nullptr) return std::nullopt;
  return Obstacle{nodes_with_verb(other->nodes, "is", "are") +
                      " reserved for another rolling restart, by " + other->holder,
                  RestartResult::failed, Lasts::for_good,
                  "Let it finish. If it has ended, resume it with its --started-before, or run "
                  "`faultline release " +
                      other->id + "`"};
}

/// Waits for --pause, and for the resumed run's command: nothing shows whether that will still act.
RollingRestart::Step RollingRestart::wait_for_turn() const {
  const auto idle = host_.now() - idle_since_;
  const auto patience = std::max(kCommandActsWithin, options_.pause);
  if (options_.started_before && tracker_.batches() == 0 && idle < patience) {
    const auto why =
        "for " + duration_text(patience) + ", the earlier run's command may still stop ";
    if (const auto held = reservations_.of_earlier_run(); !held.empty()) {
      return watch(why + node_names(held) +
                   "; if you know that it will not, run `faultline release " +
                   reservations_.standing().back() + "`");
    }
    if (!has_exporter_ && (options_.rules.reboots || !inherited().empty()))
      return watch(why + "a node");
  }
  if (idle >= options_.pause || tracker_.in_state(RestartState::done).empty() ||
      tracker_.in_state(RestartState::waiting).empty())
    return std::nullopt;
  return watch("the nodes are watched for " + duration_text(options_.pause) + " (--pause)");
}

/// Waits while the canaries are watched. The tracker notices their crash.
RollingRestart::Step RollingRestart::watch_canaries() {
  const auto canaries = nodes_in_both(tracker_.canaries(), tracker_.in_state(RestartState::done));
  if (canaries.empty()) return std::nullopt;
  canaries_since_ = canaries_since_.value_or(host_.now());
  if (host_.now() - *canaries_since_ < options_.canary) {
    return watch(
        std::format("{} watched for {}, in case a version or a setting is wrong (--canary)",
                    nodes_with_verb(canaries, "is", "are"), duration_text(options_.canary)));
  }
  canaries_since_.reset();
  tracker_.pass_canaries();
  return std::nullopt;
}

/// Runs the user's health check whenever more nodes are done, also those of the resumed run.
RollingRestart::Step RollingRestart::check_health() {
  const auto done = tracker_.in_state(RestartState::done).size();
  if (!health_check_) {
    if (options_.health_check.empty() || std::exchange(done_at_health_check_, done) == done)
      return std::nullopt;
    health_check_ = host_.start({"/bin/sh", "-c", options_.health_check});
    health_check_began_ = host_.now();
  }
  const auto ended = end_of(*health_check_, health_check_began_);
  if (!ended) return watch("the health check is running");
  const auto output = std::exchange(health_check_, nullptr)->output();
  if (ended->how == CommandEnd::succeeded) {
    progress_.say("The health check has passed");
    return std::nullopt;
  }
  for (const auto line : split(output, '\n')) {
    if (!line.empty()) host_.say("The health check wrote: " + std::string{line});
  }
  return Obstacle{"the health check " + ended->words, RestartResult::failed, Lasts::for_good};
}

/// Returns how the process has ended, or nothing while it runs. It ends one that takes too long.
std::optional<CommandEnded> RollingRestart::end_of(RestartProcess& process, SteadyTime began) {
  const bool is_late = host_.now() - began >= options_.command_timeout;
  if (auto ended = process.ended(); ended || (!is_late && host_.interrupts() <= 1)) return ended;
  process.terminate();
  return CommandEnded{CommandEnd::cut_short, is_late ? "did not end within " +
                                                           duration_text(options_.command_timeout) +
                                                           " (--command-timeout)"
                                                     : "was interrupted"};
}

/// Returns the nodes that the resumed run left reserved or drained. They count as gone, so no plan
/// has them. A takeover ends the whole reservation, so it waits while one of its nodes is away.
std::vector<NodeId> RollingRestart::inherited() const {
  const auto held = reservations_.of_earlier_run();
  const auto of_others = reservations_.of_others();
  const auto away = tracker_.all_that([](const TrackedNode& node) {
    return !node.seen.is_serving && !(node.can_restart() && serves_or_is_drained(node));
  });
  const bool may_take_over = nodes_in_both(held, away).empty();
  return tracker_.all_that([&](const TrackedNode& node) {
    const bool is_held = std::ranges::count(held, node.course.id) > 0;
    return options_.started_before && node.can_restart() && serves_or_is_drained(node) &&
           std::ranges::count(of_others, node.course.id) == 0 &&
           (is_held ? may_take_over : node.is_drained());
  });
}

/// Returns the nodes that get their command as soon as they have a yes. No two commands may be at
/// work on one node, so a node is none of them while somebody else may be restarting it.
std::vector<NodeId> RollingRestart::candidates() const {
  const auto held = reservations_.of_earlier_run();
  const auto of_others = reservations_.of_others();
  return tracker_.all_that([&](const TrackedNode& node) {
    const auto id = node.course.id;
    return node.can_restart() && (node.seen.is_serving || host_.now() >= node.left_alone_until) &&
           std::ranges::count(held, id) == 0 && std::ranges::count(of_others, id) == 0;
  });
}

Obstacle RollingRestart::obstacle_to_candidates() const {
  return obstacle_to_asking(tracker_, reservations_.others(), reservations_.of_earlier_run(),
                            host_.now());
}

RollingRestart::Step RollingRestart::plan_batch() {
  planned_.clear();
  if (auto first = inherited(); !first.empty()) {
    first.resize(std::min(first.size(), options_.max_parallel));
    planned_ = {first};
    return std::nullopt;
  }
  if (tracker_.in_state(RestartState::waiting).empty()) return std::nullopt;
  const auto nodes = candidates();
  if (nodes.empty()) return obstacle_to_candidates();
  plan_ = {};
  if (nodes.size() > 1) {
    asked_.begin_question(milliseconds::max());
    // The plan only proposes batches, so it need not wait for renewed liveness records.
    auto plan = asked_.ask(api::RestartPlanRequest{.renewed_within = timings::kRecordHoldsMax});
    if (!plan) return obstacle_from(plan.error());
    plan_ = std::move(plan).value();
  }
  planned_ = choice_.propose(plan_, nodes, nodes_in_doubt(seen_));
  return std::nullopt;
}

RollingRestart::Step RollingRestart::get_yes() {
  const auto asked = host_.now();
  if (!steady_) steady_.emplace(milliseconds::max(), options_.stable, asked);
  const auto impact = ask_about_batch(steady_->is_decisive(asked));
  if (!impact) return obstacle_from(impact.error());
  if (const auto& id = seen_.cluster.cluster_id;
      impact->origin && id && impact->origin->cluster_id.value_or(*id) != id) {
    return Obstacle{"the exporter now watches another cluster than " + *id, RestartResult::failed,
                    Lasts::for_good};
  }
  if (impact->answer != YesNo::yes) {
    choice_.note_refusal(planned_.front(), *impact);
    auto obstacle = obstacle_from(*impact);
    if (impact->waiting_is_useless)
      obstacle.reason = with_note(obstacle.reason, std::exchange(obstacle.advice, {}));
    if (host_.now() - idle_since_ >= kRefusalIsSureAfter &&
        choice_.are_refused_for_good(tracker_.in_state(RestartState::waiting)))
      obstacle.lasts = Lasts::for_good;
    return obstacle;
  }
  const auto answer = answer_of(client::Received<Impact>{*impact, {}});
  steady_->hear(answer, asked, host_.now());
  if (!steady_->is_over()) {
    return Obstacle{.reason = "stopping " + node_names(planned_.front()) +
                              " has not been safe for " + duration_text(options_.stable) +
                              " yet (--stable)",
                    .is_yes = true};
  }
  progress_.say("Yes: " + with_note(answer.reason, answer.note));
  return std::nullopt;
}

Result<Impact> RollingRestart::ask_about_batch(bool reserves) {
  asked_.begin_question(milliseconds::max());
  if (!reserves) {
    const auto impact =
        asked_.ask(api::ImpactRequest{.nodes = planned_.front(),
                                      .fault = ImpactFault::stop,
                                      .holder = reservations_.holder_of(planned_.front())});
    if (!impact) return impact.error();
    return Impact{*impact};
  }
  const auto answer = reservations_.reserve(planned_.front());
  if (!answer) return answer.error();
  has_reserved_ = has_reserved_ || answer->reservation.has_value();
  return answer->impact;
}

/// Runs the batch's commands. They go on if the run fails: ending one could leave its node down.
void RollingRestart::run_commands() {
  host_.name_holder(reservations_.holder());
  const auto& batch = planned_.front();
  const auto began = renewed_at_ = host_.now();
  progress_.begin_batch(std::ssize(planned_));
  tracker_.begin_batch(batch, began);
  std::map<NodeId, std::unique_ptr<RestartProcess>> running;
  for (const auto id : batch) running[id] = host_.start(tracker_.node(id).shown.command);
  progress_.say("Running the command for " + node_names(batch));
  while (!running.empty()) {
    if (const auto obstacle = look(); obstacle && obstacle->lasts == Lasts::for_good)
      progress_.say(while_commands_run(*obstacle, tracker_));
    host_.pause(kRestartLookEvery);
    std::erase_if(running, [&](const auto& each) {
      auto& process = *each.second;
      const auto ended = end_of(process, began);
      if (ended) tracker_.end_command(each.first, *ended, process.output(), host_.now());
      return ended.has_value();
    });
  }
}

RollingRestart::Step RollingRestart::see_batch_back() {
  return obstacle_to_return(tracker_, seen_.healing.catch_up, host_.now());
}

std::vector<NodeId> RollingRestart::may_still_stop() const {
  return tracker_.all_that(
      [](const TrackedNode& node) { return must_stay_reserved(node.course.state); });
}

void RollingRestart::keep_reservation() {
  const auto at_risk = may_still_stop();
  if (at_risk.empty() && !canaries_since_) return;
  renewed_at_ = host_.now();
  milliseconds hold = at_risk.empty() ? kCanaryIsHeldFor : milliseconds{0};
  for (const auto id : at_risk)
    hold = std::max(hold, hold_for(tracker_.node(id).course, options_.rules, renewed_at_));
  const auto renewed =
      reservations_.renew(hold, tracker_.canaries().empty() ? milliseconds{0} : options_.canary);
  if (renewed) return;
  if (renewed.error().code == ErrorCode::conflict) {
    tracker_.fail(renewed.error().message);
  } else {
    progress_.warn("The reservation could not be renewed: " + renewed.error().message);
  }
}

RestartSummary RollingRestart::finish(Obstacle end) {
  if (health_check_) health_check_->terminate();
  if (may_still_stop().empty()) reservations_.release();
  keep_reservation();
  if (!reservations_.standing().empty()) (void)reservations_.refresh();
  end.reason = with_note(with_note(end.reason, end.advice),
                         what_is_left(tracker_, reservations_.standing()));
  return summary(end);
}

RestartSummary RollingRestart::summary(const Obstacle& end) const {
  auto cluster = seen_.verdict.sentence;
  if (const auto& behind = seen_.healing.catch_up.sentence; !cluster.contains(behind))
    cluster += "; " + behind;
  return {.result = end.result,
          .reason = end.reason,
          .cluster = cluster,
          .started_before = report::iso_time(started_before_),
          .reserved = has_reserved_,
          .nodes = nodes(),
          .reservations = reservations_.standing()};
}

}  // namespace faultline::cli
