#include "cli/maintenance/stop_answer.hpp"

#include <format>

#include "cli/view/advice_text.hpp"
#include "cli/view/status_text.hpp"
#include "cli/view/words.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/wire/json_write.hpp"
#include "judge/advice/steps.hpp"

namespace faultline::cli {

namespace {

std::string reservation_lines(const Reservation& held, const Impact& impact) {
  constexpr milliseconds kDeadAfterByDefault = std::chrono::minutes{5};
  // An extended reservation has begun earlier.
  const auto left =
      std::chrono::round<std::chrono::seconds>(held.until - std::max(held.since, impact.at));
  // Only an exporter stays to see the restart.
  const bool is_watched = impact.origin && !impact.origin->exporter.empty();
  const auto* restarted = held.nodes.size() == 1 ? ", or it has" : ", or they have";
  auto text =
      std::format("Reserved {}, for {} or until you release it{}.\n", reservation_text(held),
                  duration_text(left),
                  is_watched ? std::format("{} drained, restarted and caught up", restarted) : "");
  const auto dead_after = impact.time_until_store_dead.value_or(kDeadAfterByDefault);
  if (held.until - held.since > dead_after && !impact.rebuild.empty())
    text += printable(impact.rebuild) + "\n";
  return text;
}

}  // namespace

CanIAnswer answer_of(const client::Received<Impact>& impact) {
  CanIAnswer answer;
  answer.answer = impact.answer;
  if (impact.answer == YesNo::no) {
    answer.loss_lines = lost_tables_line(impact);
    answer.range_lines = lost_range_lines(impact);
  }
  answer.reason = printable(impact.answer_sentence);
  answer.wait_for = printable(impact.wait_for);
  answer.note = printable(impact.note);
  answer.ranges_total = impact.ranges_total;
  answer.placement_age = impact.placement_age;
  answer.pending = impact.pending;
  answer.waiting_is_useless = impact.waiting_is_useless;
  answer.conditions = impact.conditions;
  answer.origin = impact.origin;
  answer.details["impact"] = impact.document;
  return answer;
}

CanIAnswer answer_of(const client::Received<Decommission>& decommission) {
  return {decommission, "", cannot_know_lines(decommission), decommission.document};
}

CanIAnswer answer_of(const client::Received<api::Reserved>& reserved) {
  auto answer = answer_of(client::Received<Impact>{reserved.impact, {}});
  answer.details = reserved.document;
  answer.reservation = reserved.reservation;
  if (reserved.reservation)
    answer.reservation_lines = reservation_lines(*reserved.reservation, reserved.impact);
  return answer;
}

CanIAnswer unknown_answer(const std::string& reason) {
  CanIAnswer answer;
  answer.reason = reason;
  return answer;
}

nlohmann::json answer_json(const CanIAnswer& answer) {
  auto document = answer.details;
  document.update({{"answer", kAdviceWords.of(answer.answer)},
                   {"reason", answer.reason},
                   {"wait_for", answer.wait_for},
                   {"note", answer.note}});
  if (answer.origin) document["origin"] = wire::to_json(*answer.origin);
  // They are passed on as they came, with any state that only a newer exporter knows.
  if (document.contains("impact") && document["impact"].contains("conditions"))
    document["conditions"] = document["impact"]["conditions"];
  return document;
}

std::string answer_text(const CanIAnswer& answer, Paint paint) {
  return answer_line(answer, paint) + answer.reservation_lines + answer.loss_lines +
         closing_lines(answer) + answer.limit_lines;
}

std::string explained_answer_text(const CanIAnswer& answer, Paint paint) {
  auto brief = answer;
  brief.loss_lines += answer.range_lines;
  for (const auto& one : answer.conditions) {
    if (one.state == YesNo::assumed) brief.note = without_part(brief.note, one.evidence);
  }
  return answer_text(brief, paint) + "\n" + conditions_text(answer, paint);
}

std::string why_nodes_are_unknown(const ClusterSnapshot& state) {
  for (const auto& source : state.sources) {
    if (source.name != "gossip") continue;
    if (source.read_at) return "";
    const auto& action = state.judgement.action;
    return "the nodes of the cluster are not known (" + source.error + ")" +
           (action && action->code == ActionCode::correct_setup
                ? ". " + judge::running_text(action->step)
                : "; `faultline doctor` says more");
  }
  return "";  // Switched off: the nodes are those that the exporter was given.
}

}  // namespace faultline::cli
