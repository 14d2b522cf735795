#include "cli/restart/run_reservations.hpp"

#include <algorithm>
#include <utility>

#include "cli/restart/obstacles.hpp"
#include "common/base/text.hpp"
#include "common/report/sentences.hpp"

namespace faultline::cli {

std::string run_holder(const std::string& user, WallTime started_before) {
  const auto mark = std::string{RestartRun::kHolderMark} + report::iso_time(started_before) + ")";
  return user.substr(0, api::ReserveRequest::kHolderBytesMax - mark.size()) + mark;
}

RunReservations::RunReservations(ClusterSource& keeper, Terms terms)
    : keeper_(keeper), terms_(std::move(terms)) {}

Status RunReservations::refresh() {
  const auto list = keeper_.reservations();
  if (!list) return list.error();
  const auto earlier = std::exchange(earlier_, std::nullopt);
  standing_.clear();
  others_.clear();
  unsafe_.clear();
  for (auto one : list->reservations) {
    // A change of this text is no renewal.
    if (auto unsafe = std::exchange(one.unsafe, {}); own_ && own_->id == one.id)
      unsafe_ = std::move(unsafe);
    if (ids_.contains(one.id)) {
      standing_.insert(one.id);
      if (!own_ || own_->id != one.id) give_back(one.id);
    } else if (was_read_ ? one == earlier : !earlier_ && is_of_resumed_run(one)) {
      earlier_ = one;
    } else {
      others_.push_back(one);
    }
  }
  was_read_ = true;
  return kDone;
}

bool RunReservations::is_of_resumed_run(const Reservation& one) const {
  return !nodes_in_both(one.nodes, terms_.run.nodes).empty() &&
         std::ranges::any_of(terms_.resumes, [&](WallTime before) {
           return one.holder.ends_with(run_holder("", before));
         });
}

ClusterSource::Reply<api::Reserved> RunReservations::reserve(const std::vector<NodeId>& nodes) {
  api::ReserveRequest request{nodes, terms_.duration, terms_.holder, api::new_reservation_id(),
                              terms_.duration};
  request.run = terms_.run;
  if (!nodes_in_both(nodes, of_earlier_run()).empty()) request.replaces = earlier_->id;
  auto answer = keeper_.reserve(request);
  const bool is_refused = answer ? !answer->reservation
                                 : obstacle_from(answer.error()).lasts == Obstacle::Lasts::for_good;
  if (is_refused) return answer;
  if (answer) {
    if (!std::exchange(request.replaces, "").empty()) release_earlier();
    own_ = request;
  }
  ids_.insert(request.id);
  standing_.insert(request.id);
  return answer;
}

Status RunReservations::renew(milliseconds hold, milliseconds pause) {
  if (!own_) return kDone;
  own_->run->pause = std::clamp(pause, terms_.run.pause, api::ReserveRequest::kDurationMax);
  own_->hold = std::min(hold, terms_.duration);
  auto renewed = keeper_.renew(*own_);
  if (renewed) standing_.insert(own_->id);
  return renewed;
}

void RunReservations::release() {
  unsafe_.clear();
  if (own_) give_back(std::exchange(own_, std::nullopt)->id);
}

void RunReservations::release_earlier() {
  if (!earlier_) return;
  const auto id = std::exchange(earlier_, std::nullopt)->id;
  ids_.insert(id);
  standing_.insert(id);
  give_back(id);
}

/// Releases a reservation. If that fails, `refresh` tries again.
void RunReservations::give_back(const std::string& id) {
  const auto released = keeper_.release(id);
  if (released || released.error().code == ErrorCode::not_found) standing_.erase(id);
}

const std::string& RunReservations::holder_of(const std::vector<NodeId>& nodes) const {
  return nodes_in_both(nodes, of_earlier_run()).empty() ? terms_.holder : earlier_->holder;
}

std::vector<NodeId> RunReservations::of_earlier_run() const {
  return earlier_ ? earlier_->nodes : std::vector<NodeId>{};
}

std::vector<NodeId> RunReservations::of_others() const {
  std::vector<NodeId> nodes;
  for (const auto& one : others_) nodes.insert(nodes.end(), one.nodes.begin(), one.nodes.end());
  return nodes;
}

const Reservation* RunReservations::of_another_run(const std::vector<NodeId>& nodes) const {
  const auto found = std::ranges::find_if(others_, [&](const Reservation& one) {
    return one.holder.contains(RestartRun::kHolderMark) && !nodes_in_both(one.nodes, nodes).empty();
  });
  return found == others_.end() ? nullptr : &*found;
}

std::vector<std::string> RunReservations::standing() const {
  std::vector<std::string> ids{standing_.begin(), standing_.end()};
  if (earlier_) ids.push_back(earlier_->id);
  return ids;
}

}  // namespace faultline::cli
