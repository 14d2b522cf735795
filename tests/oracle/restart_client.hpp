#pragma once

#include <functional>
#include <string>
#include <utility>

#include "cli/client/cluster_source.hpp"
#include "tests/oracle/dice.hpp"
#include "tests/oracle/findings.hpp"
#include "tests/oracle/stage.hpp"

namespace faultline::oracle {

/// Passes the command line's questions and reservations straight to the exporter, without HTTP.
class ExporterLine final : public cli::ClusterSource {
 public:
  /// `await_step` must return after the stage's next step. If `losses` is not null, it randomly
  /// drops requests and replies that change reservations.
  ExporterLine(Stage& stage, std::function<void()> await_step, Dice* losses, Findings& findings)
      : stage_(stage), await_step_(std::move(await_step)), losses_(losses), findings_(findings) {}

  Result<ClusterSnapshot> state() override {
    const auto latest = is_away() ? nullptr : stage_.exporter()->board().latest();
    if (!latest) return no_answer();
    return *latest;
  }
  Reply<Impact> ask(const api::ImpactRequest& request) override { return answer(request); }
  Reply<Decommission> ask(const api::DecommissionRequest& request) override {
    return answer(request);
  }
  Reply<RestartPlan> ask(const api::RestartPlanRequest& request) override {
    return answer(request);
  }
  Reply<Survival> ask(const api::SurvivalRequest& request) override { return answer(request); }
  void begin_question(milliseconds /*at_most*/) override {}

  Reply<api::Reserved> reserve(const api::ReserveRequest& request) override {
    auto reply = answer(request);
    if (reply && reply->reservation && is_lost("the reply with a reservation")) return no_answer();
    return reply;
  }
  Reply<api::ReservationList> reservations() override {
    if (is_away()) return no_answer();
    return client::Received<api::ReservationList>{{stage_.exporter()->reservations().list()}, {}};
  }
  Status renew(const api::ReserveRequest& request) override {
    if (is_away() || is_lost("a renewal")) return no_answer();
    const auto renewed = questions::renew(*stage_.exporter(), request);
    return renewed ? Status{kDone} : renewed.error();
  }
  Status release(const std::string& id) override {
    if (is_away() || is_lost("a release")) return no_answer();
    if (!stage_.exporter()->reservations().release(id)) return Error{ErrorCode::not_found, ""};
    return is_lost("the reply to a release") ? no_answer() : Status{kDone};
  }

 private:
  template <class Request>
  Reply<typename Request::Answer> answer(const Request& request) {
    // The readings of this step were made before the question.
    const auto asked = stage_.clock().steady() + stage_.world().history().step;
    if (is_away()) return no_answer();
    stage_.exporter()->read_again(asked);
    for (await_step_(); !is_away(); await_step_()) {
      const auto attempt = questions::ask(*stage_.exporter(), request, {asked, kAnswerWithin});
      if (!attempt) continue;
      if (!attempt->has_value()) return attempt->error();
      return client::Received<typename Request::Answer>{attempt->value(), {}};
    }
    return no_answer();
  }
  bool is_lost(const std::string& what) {
    if (losses_ == nullptr || !losses_->one_in(2)) return false;
    ++findings_.counts["lost: " + what];
    return true;
  }
  [[nodiscard]] bool is_away() const { return stage_.exporter() == nullptr; }
  static Error no_answer() { return {ErrorCode::unavailable, "the exporter does not respond"}; }

  Stage& stage_;
  std::function<void()> await_step_;
  Dice* losses_;
  Findings& findings_;
};

}  // namespace faultline::oracle
