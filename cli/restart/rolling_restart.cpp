#include "cli/restart/rolling_restart.hpp"

#include <algorithm>
#include <functional>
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
/// No command starts on a yes that is older than this, as it otherwise would after Ctrl-Z.
constexpr milliseconds kYesServesFor{5'000};

/// Returns batches of `wanted`, largest first. Any part of a planned batch can be down together.
std::vector<std::vector<NodeId>> batches_among(const RestartPlan& plan,
                                               const std::vector<NodeId>& wanted,
                                               std::size_t most) {
  std::vector<std::vector<NodeId>> batches;
  for (const auto& batch : plan.batches) {
    const auto nodes = nodes_in_both(batch.nodes, wanted);
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      if (i % most == 0) batches.emplace_back();
      batches.back().push_back(nodes[i]);
    }
  }
  std::ranges::stable_sort(batches, std::greater{}, [](const auto& batch) { return batch.size(); });
  return batches;
}

RunReservations::Terms terms_of(const RestartOptions& options, WallTime started_before) {
  const auto& resumed = options.started_before;
  return {run_holder(options.user, started_before),
          std::clamp(options.command_timeout + options.rules.wait, kCommandActsWithin,
                     api::ReserveRequest::kDurationMax),
          resumed ? std::vector{*resumed, started_before} : std::vector<WallTime>{},
          {options.chosen, started_before,
           std::min(options.pause + options.stable, api::ReserveRequest::kDurationMax)}};
}

/// Returns whether the node still needs its command, and its restart could be verified.
bool can_restart(const TrackedNode& node) {
  const auto state = node.course.state;
  return node.is_chosen && node.history.started_at && !node.shown.command.empty() &&
         (node.is_drained() ? !node.has_served && !node.shown.batch
                            : state == RestartState::waiting && node.seen.is_serving);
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
                options_.version},
               seen_),
      reservations_(exporter, terms_of(options_, started_before_)),
      can_reserve_(exporter != nullptr) {}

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
  auto found = summary(obstacle.value_or(Obstacle{
      "nothing was restarted, and each batch will be planned again", RestartResult::planned}));
  for (auto& node : found.nodes) {
    const auto batch = std::ranges::find_if(
        planned_, [&](const auto& each) { return std::ranges::count(each, node.node_id) > 0; });
    if (batch != planned_.end()) {
      node.batch = batch - planned_.begin() + 1;
    } else if (!obstacle && !inherited().empty()) {
      found.reason =
          "nothing was restarted; the others are planned after " + node_names(inherited());
    } else if (!obstacle && node.stage == RestartStage::not_restarted) {
      found.result = RestartResult::failed;
      found.reason = "the nodes without a batch would be left out";
    }
  }
  return found;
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
  const auto listed = reservations_.refresh();
  cluster_.begin_question(milliseconds::max());
  auto state = cluster_.state();
  const auto unread = state ? why_nodes_are_unknown(*state) : state.error().message;
  seen_ = unread.empty() ? std::move(state).value() : ClusterSnapshot{};
  if (!unread.empty()) seen_.verdict.sentence = "not known, because " + unread;
  tracker_.see(seen_, reservations_.of_others(), host_.now());
  for (const auto& news : tracker_.take_news()) progress_.say(news);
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
  reservations_.release();  // No running command needs this reservation.
  if (auto obstacle = check_preconditions()) return obstacle;
  if (auto obstacle = wait_for_turn()) return obstacle;
  if (auto obstacle = see_batch_back(); obstacle && inherited().empty()) return obstacle;
  const auto away =
      tracker_.all_that([](const TrackedNode& node) { return !node.seen.is_serving; });
  if (inherited().empty() && nodes_in_both(reservations_.of_earlier_run(), away).empty())
    reservations_.release_earlier();
  const auto asked_about = planned_.empty() ? std::vector<NodeId>{} : planned_.front();
  if (auto obstacle = plan_batch(); obstacle || planned_.empty()) return obstacle;
  const auto& batch = planned_.front();
  if (batch != asked_about) steady_.reset();

  const auto before = tracker_.running();
  if (auto obstacle = get_yes()) return obstacle;
  const auto answered = host_.now();
  if (auto obstacle = look()) return obstacle;
  if (auto obstacle = check_preconditions()) return obstacle;
  if (tracker_.running() == before && !reservations_.is_lost() &&
      host_.now() - answered <= kYesServesFor)
    return std::nullopt;
  return Obstacle{"the cluster may have changed since the yes for " + node_names(batch)};
}

RollingRestart::Step RollingRestart::check_preconditions() {
  if (const auto ready = prepare(); !ready)
    return Obstacle{ready.error().message, RestartResult::failed, Lasts::for_good};
  const auto* other = reservations_.of_another_run(options_.chosen);
  if (other == nullptr) return std::nullopt;
  return Obstacle{nodes_with_verb(other->nodes, "is", "are") +
                      " reserved for another rolling restart, by " + other->holder,
                  RestartResult::failed, Lasts::for_good,
                  "Let it finish. If it has ended, go on with its --started-before, or run "
                  "`faultline release " +
                      other->id + "`"};
}

/// Waits for --pause, and for the resumed run's command: nothing shows whether that will still act.
RollingRestart::Step RollingRestart::wait_for_turn() const {
  const auto idle = host_.now() - idle_since_;
  const auto patience = std::max(kCommandActsWithin, options_.pause);
  const auto watch = [](std::string why) {
    return Obstacle{std::move(why), RestartResult::cannot_tell, Lasts::for_a_time};
  };
  if (options_.started_before && tracker_.batches() == 0 && idle < patience) {
    const auto why =
        "for " + duration_text(patience) + ", the earlier run's command may still stop ";
    if (const auto held = reservations_.of_earlier_run(); !held.empty()) {
      return watch(why + node_names(held) +
                   "; if you know that it will not, run `faultline release " +
                   reservations_.standing().back() + "`");
    }
    if (!can_reserve_ && (options_.rules.reboots || !inherited().empty()))
      return watch(why + "a node");
  }
  if (idle >= options_.pause || tracker_.in_state(RestartState::done).empty() ||
      tracker_.in_state(RestartState::waiting).empty())
    return std::nullopt;
  return watch("the nodes are watched for " + duration_text(options_.pause) + " (--pause)");
}

/// Returns the nodes that the resumed run left reserved or drained. They count as gone, so no plan
/// has them. A takeover ends the whole reservation, so it waits while one of its nodes is away.
std::vector<NodeId> RollingRestart::inherited() const {
  const auto held = reservations_.of_earlier_run();
  const auto of_others = reservations_.of_others();
  const auto away = tracker_.all_that(
      [](const TrackedNode& node) { return !node.seen.is_serving && !can_restart(node); });
  const bool may_take_over = nodes_in_both(held, away).empty();
  return tracker_.all_that([&](const TrackedNode& node) {
    const bool is_held = std::ranges::count(held, node.course.id) > 0;
    return options_.started_before && can_restart(node) &&
           std::ranges::count(of_others, node.course.id) == 0 &&
           (is_held ? may_take_over : node.is_drained());
  });
}

RollingRestart::Step RollingRestart::plan_batch() {
  planned_.clear();
  if (auto first = inherited(); !first.empty()) {
    first.resize(std::min(first.size(), options_.max_parallel));
    planned_ = {first};
    return std::nullopt;
  }
  const auto left = tracker_.in_state(RestartState::waiting);
  if (left.empty()) return std::nullopt;
  asked_.begin_question(milliseconds::max());
  // The plan only proposes a batch, so it need not wait for renewed liveness records. The yes does.
  const auto plan = asked_.ask(api::RestartPlanRequest{.renewed_within = timings::kRecordHoldsMax});
  if (!plan) return obstacle_from(plan.error());
  if (plan->answer != AdviceAnswer::unknown && nodes_in_both(plan->blocked, left).empty()) {
    planned_ = batches_among(*plan, tracker_.all_that(can_restart), options_.max_parallel);
    if (!planned_.empty()) return std::nullopt;
  }
  return obstacle_in_plan(*plan, tracker_, !reservations_.of_others().empty());
}

RollingRestart::Step RollingRestart::get_yes() {
  const auto asked = host_.now();
  if (!steady_) steady_.emplace(milliseconds::max(), options_.stable, asked);
  const auto answer = ask_about_batch(can_reserve_ && steady_->is_decisive(asked));
  if (!answer) return obstacle_from(answer.error());
  if (answer->answer != AdviceAnswer::yes) {
    return Obstacle{answer->reason, answer->answer == AdviceAnswer::no
                                        ? RestartResult::failed
                                        : RestartResult::cannot_tell};
  }
  steady_->hear(*answer, asked, host_.now());
  if (!steady_->is_over()) {
    return Obstacle{.reason = "the yes for " + node_names(planned_.front()) + " has not held for " +
                              duration_text(options_.stable) + " yet (--stable)",
                    .is_yes = true};
  }
  progress_.say("Yes: " + with_note(answer->reason, answer->note));
  return std::nullopt;
}

Result<CanIAnswer> RollingRestart::ask_about_batch(bool reserves) {
  asked_.begin_question(milliseconds::max());
  if (!reserves) {
    const auto impact = asked_.ask(api::ImpactRequest{planned_.front(), ImpactFault::stop});
    if (!impact) return impact.error();
    return answer_of(*impact);
  }
  const auto answer = reservations_.reserve(planned_.front());
  if (answer) {
    has_reserved_ = has_reserved_ || answer->reservation.has_value();
    progress_.warn(answer->note);
    return answer_of(client::Received<Impact>{answer->impact, {}});
  }
  if (answer.error().code != ErrorCode::forbidden || options_.must_reserve) return answer.error();
  progress_.warn("Nothing is reserved, so stop no other node meanwhile: " + answer.error().message);
  can_reserve_ = false;  // The exporter's answers still count the reservations of others.
  return ask_about_batch(false);
}

/// Runs the batch's commands. They go on if the run fails: ending one could leave its node down.
void RollingRestart::run_commands() {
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
    const bool is_late = host_.now() - began >= options_.command_timeout;
    std::erase_if(running, [&](const auto& each) {
      auto& process = *each.second;
      auto ended = process.ended();
      if (!ended && (is_late || host_.interrupts() > 1)) {
        process.terminate();
        ended = {CommandEnd::cut_short, is_late ? "did not end within " +
                                                      duration_text(options_.command_timeout) +
                                                      " (--command-timeout)"
                                                : "was cut short"};
      }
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
  if (at_risk.empty()) return;
  renewed_at_ = host_.now();
  milliseconds hold{0};
  for (const auto id : at_risk)
    hold = std::max(hold, hold_for(tracker_.node(id).course, options_.rules, renewed_at_));
  const auto renewed = reservations_.renew(hold);
  if (renewed) return;
  if (renewed.error().code == ErrorCode::conflict) {
    tracker_.fail(renewed.error().message);
  } else {
    progress_.warn("The reservation could not be renewed: " + renewed.error().message);
  }
}

RestartSummary RollingRestart::finish(Obstacle end) {
  if (may_still_stop().empty()) reservations_.release();
  keep_reservation();
  if (!reservations_.standing().empty()) (void)reservations_.refresh();
  end.reason = with_note(with_note(end.reason, end.advice),
                         what_is_left(tracker_, reservations_.standing()));
  return summary(end);
}

RestartSummary RollingRestart::summary(const Obstacle& end) const {
  const auto& behind = seen_.healing.catch_up.sentence;
  return {.result = end.result,
          .reason = end.reason,
          .cluster = seen_.verdict.sentence + (behind.empty() ? "" : "; " + behind),
          .started_before = report::iso_time(started_before_),
          .reserved = has_reserved_,
          .nodes = nodes(),
          .reservations = reservations_.standing()};
}

}  // namespace faultline::cli
