#include "cli/restart/rolling_restart.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "cli/view/words.hpp"
#include "common/api/reservations.hpp"

namespace faultline::cli {

namespace {

constexpr milliseconds kRestartLookEvery{500};
/// A command such as `reboot` returns before its node notices anything.
constexpr milliseconds kNodeReactsWithin{30'000};

std::vector<NodeId> nodes_in_both(std::vector<NodeId> some, const std::vector<NodeId>& others) {
  std::erase_if(some, [&](NodeId id) { return std::ranges::count(others, id) == 0; });
  return some;
}

/// Any part of a batch can be down together as well. The largest come first.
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

std::string with_note(const std::string& reason, const std::string& note) {
  return note.empty() ? reason : reason + ". " + note;
}

}  // namespace

RollingRestart::RollingRestart(ClusterSource& cluster, ClusterSource* exporter, RestartHost& host,
                               RestartTracker tracker, RestartOptions options)
    : cluster_(cluster),
      exporter_(exporter),
      host_(host),
      tracker_(std::move(tracker)),
      options_(std::move(options)) {}

RestartSummary RollingRestart::run() {
  for (;;) {
    auto obstacle = await(&RollingRestart::choose_batch);
    if (!obstacle && !batch_.empty()) {
      run_commands();
      obstacle = await(&RollingRestart::see_batch_back);
    }
    release();
    if (obstacle) return summary(*obstacle);
    if (batch_.empty()) return summary(all_done());
  }
}

RollingRestart::Obstacle RollingRestart::all_done() const {
  return {
      counted(std::ssize(tracker_.chosen()), "node") +
          (catch_up_.state == CatchUpState::caught_up ? " restarted and caught up"
                                                      : " restarted, but the Raft metrics do not "
                                                        "confirm that every replica has caught up"),
      RestartResult::done};
}

RestartSummary RollingRestart::dry_run() {
  auto obstacle = look();
  if (!obstacle) obstacle = plan_batch();
  auto found = summary(obstacle.value_or(Obstacle{
      "nothing was restarted, and each batch will be planned again", RestartResult::planned}));
  for (auto& node : found.nodes) {
    const auto batch = std::ranges::find_if(
        planned_, [&](const auto& each) { return std::ranges::count(each, node.node_id) > 0; });
    if (batch != planned_.end()) {
      node.batch = batch - planned_.begin() + 1;
    } else if (takes_over_) {
      found.reason =
          "nothing was restarted; the reserved nodes come first, and the others are planned after "
          "them";
    } else if (!obstacle && node.stage == RestartStage::not_restarted) {
      found.result = RestartResult::failed;
      found.reason = "the nodes without a batch would be left out";
    }
  }
  return found;
}

RollingRestart::Step RollingRestart::await(Step (RollingRestart::*step)()) {
  const auto deadline = host_.now() + options_.wait;
  for (;; host_.pause(kRestartLookEvery)) {
    auto obstacle = look();
    if (!obstacle) obstacle = (this->*step)();
    if (!obstacle || obstacle->is_final) return obstacle;
    if (host_.now() >= deadline) {
      obstacle->reason = "after " + duration_text(options_.wait) + " (--wait), " + obstacle->reason;
      return obstacle;
    }
    report("Waiting: " + obstacle->reason);
  }
}

RollingRestart::Step RollingRestart::look() {
  cluster_.begin_question(milliseconds::max());
  const auto state = cluster_.state();
  cluster_state_ = state ? state->verdict.sentence : "not known, because " + state.error().message;
  if (state) {
    tracker_.see(*state, host_.now());
    catch_up_ = state->healing.catch_up;
    if (!catch_up_.sentence.empty()) cluster_state_ += "; " + catch_up_.sentence;
  }
  if (host_.interrupts() > 0)
    return Obstacle{"it was interrupted", RestartResult::interrupted, true};
  if (!tracker_.failure().empty()) return Obstacle{tracker_.failure(), RestartResult::failed, true};
  return state ? Step{} : Obstacle{state.error().message};
}

/// Leaves the batch empty when all is done.
RollingRestart::Step RollingRestart::choose_batch() {
  release();
  if (auto obstacle = see_batch_back()) return obstacle;
  if (auto obstacle = plan_batch()) return obstacle;
  batch_ = planned_.empty() ? std::vector<NodeId>{} : planned_.front();
  if (auto obstacle = batch_.empty() ? Step{} : get_yes()) return obstacle;
  // The answers may have taken seconds.
  if (auto obstacle = look()) return obstacle;
  if (nodes_in_both(batch_, tracker_.candidates()) == batch_) return std::nullopt;
  return Obstacle{"the state of " + node_names(batch_) + " has changed"};
}

RollingRestart::Step RollingRestart::plan_batch() {
  planned_.clear();
  takes_over_ = false;
  auto candidates = tracker_.candidates();
  std::vector<Reservation> reservations;
  if (exporter_ != nullptr) {
    const auto list = exporter_->reservations();
    if (!list) return Obstacle{list.error().message};
    reservations = list->reservations;
  }
  for (const auto& held : reservations) {
    auto nodes = nodes_in_both(held.nodes, candidates);
    // A plan leaves out what the interrupted run has reserved.
    if (options_.resumes && held.holder == options_.holder && !nodes.empty()) {
      nodes.resize(std::min(nodes.size(), options_.max_parallel));
      planned_ = {nodes};
      takes_over_ = true;
      return std::nullopt;
    }
    for (const auto id : nodes) std::erase(candidates, id);
  }
  cluster_.begin_question(milliseconds::max());
  const auto plan = cluster_.ask(api::RestartPlanRequest{});
  if (!plan) return Obstacle{plan.error().message};
  const auto reason = with_note(plan->reason, plan->note);
  if (plan->answer == AdviceAnswer::unknown) return Obstacle{reason};
  const auto left = tracker_.in_stage(RestartStage::not_restarted);
  if (!nodes_in_both(plan->blocked, left).empty()) return Obstacle{reason, RestartResult::failed};
  planned_ = batches_among(*plan, candidates, options_.max_parallel);
  if (left.empty() || !planned_.empty()) return std::nullopt;
  if (plan->answer == AdviceAnswer::no && nodes_in_both(left, plan->left_out) != left)
    return Obstacle{reason, RestartResult::failed};
  // A node that has been away during a whole batch is not about to return.
  return Obstacle{with_note(node_names(left) + " cannot be restarted now", plan->note),
                  RestartResult::failed,
                  tracker_.batches() > 0 && tracker_.candidates().empty() && reservations.empty() &&
                      nodes_in_both(left, plan->left_out) == left};
}

RollingRestart::Step RollingRestart::get_yes() {
  const auto weigh = [this](const Impact& impact) -> Step {
    if (impact.answer != ImpactAnswer::yes) {
      return Obstacle{impact.answer_sentence, impact.answer == ImpactAnswer::no
                                                  ? RestartResult::failed
                                                  : RestartResult::cannot_tell};
    }
    report("Yes: " + with_note(impact.answer_sentence, impact.note));
    return std::nullopt;
  };
  if (exporter_ != nullptr) {
    using Request = api::ReserveRequest;
    const auto duration = std::clamp(options_.command_timeout + options_.wait,
                                     Request::kDurationMin, Request::kDurationMax);
    exporter_->begin_question(milliseconds::max());
    const auto answer = exporter_->reserve(Request{batch_, duration, options_.holder});
    if (answer && answer->reservation) {
      reservation_ = answer->reservation->id;
      if (!std::exchange(has_reserved_, true) && !answer->kept) report(answer->note);
    }
    if (answer) return weigh(answer->impact);
    const auto& error = answer.error();
    if (error.code != ErrorCode::forbidden) return Obstacle{error.message};
    report("Nothing is reserved, so stop no other node meanwhile: " + error.message);
    exporter_ = nullptr;
  }
  cluster_.begin_question(milliseconds::max());
  const auto impact = cluster_.ask(api::ImpactRequest{batch_, ImpactFault::stop});
  return impact ? weigh(*impact) : Obstacle{impact.error().message};
}

/// Whatever happens meanwhile, a command may finish: ending it could leave its node stopped.
void RollingRestart::run_commands() {
  const auto began = host_.now();
  if (first_batch_at_)
    expected_end_ =
        began + ((began - *first_batch_at_) / tracker_.batches() * std::ssize(planned_));
  first_batch_at_ = first_batch_at_.value_or(began);
  tracker_.begin_batch(batch_, began);
  std::map<NodeId, std::unique_ptr<RestartProcess>> running;
  for (const auto& node : tracker_.chosen()) {
    if (node.stage == RestartStage::restarting) running[node.node_id] = host_.start(node.command);
  }
  while (!running.empty()) {
    report(host_.interrupts() > 0
               ? "Stopping when the running commands have ended; Ctrl-C again ends them now"
               : "Running the command for " + node_names(batch_));
    host_.pause(kRestartLookEvery);
    look();
    const bool is_late = host_.now() - began >= options_.command_timeout;
    std::erase_if(running, [&](const auto& each) {
      auto& process = *each.second;
      auto failure = process.failure();
      if (!failure && (is_late || host_.interrupts() > 1)) {
        process.terminate();
        may_still_restart_ = true;
        failure = "did not end within " + duration_text(options_.command_timeout) +
                  " (--command-timeout)";
      }
      if (failure)
        tracker_.end_command(each.first, *failure, process.output(), host_.now(),
                             std::min(kNodeReactsWithin, options_.wait));
      return failure.has_value();
    });
  }
}

RollingRestart::Step RollingRestart::see_batch_back() {
  if (const auto away = tracker_.in_stage(RestartStage::restarting); !away.empty()) {
    return Obstacle{nodes_with_verb(away, "has", "have") + " not come back with a new start time",
                    RestartResult::failed};
  }
  const auto behind = tracker_.in_stage(RestartStage::catching_up);
  if (behind.empty()) return std::nullopt;
  return Obstacle{catch_up_.sentence.empty() ? nodes_with_verb(behind, "is", "are") + " not ready"
                                             : catch_up_.sentence};
}

void RollingRestart::release() {
  const bool is_unclear = (may_still_restart_ || host_.interrupts() > 0) &&
                          !tracker_.in_stage(RestartStage::restarting).empty();
  if (reservation_.empty() || is_unclear) return;
  (void)exporter_->release(std::exchange(reservation_, ""));  // It also ends by itself.
}

void RollingRestart::report(const std::string& news) {
  constexpr milliseconds kSayAgainAfter{30'000};
  const auto now = host_.now();
  if (std::exchange(said_, news) == news && now - said_at_ < kSayAgainAfter) return;
  said_at_ = now;
  const auto text = [](auto time) {
    return duration_text(std::chrono::round<std::chrono::seconds>(time));
  };
  host_.say("[" + text(now - began_) + ", " +
            std::to_string(tracker_.in_stage(RestartStage::restarted).size()) + " of " +
            std::to_string(tracker_.chosen().size()) + " done" +
            (expected_end_ > now + kRestartLookEvery
                 ? ", about " + text(*expected_end_ - now) + " left"
                 : "") +
            "] " + news + ".");
}

RestartSummary RollingRestart::summary(const Obstacle& end) const {
  return {.result = end.result,
          .reason = with_note(end.reason, reservation_.empty()
                                              ? ""
                                              : "The reservation " + reservation_ +
                                                    " stays, because the restart may still happen"),
          .cluster = cluster_state_,
          .reserved = has_reserved_,
          .nodes = tracker_.chosen()};
}

}  // namespace faultline::cli
