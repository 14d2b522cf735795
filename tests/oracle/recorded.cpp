#include "tests/oracle/recorded.hpp"

#include "common/wire/frame_json.hpp"
#include "common/wire/json_write.hpp"
#include "common/wire/snapshot_diff.hpp"
#include "judge/recorded.hpp"

namespace faultline::oracle {

std::string recording_of(std::span<const Published> published) {
  std::string lines;
  nlohmann::json held;
  const ClusterSnapshot* before = nullptr;
  for (const auto& each : published) {
    const auto& now = *each.snapshot;
    const wire::FrameHead head{now.boot, now.seq};
    if (before == nullptr || before->boot != now.boot) {
      held = wire::to_json(now);
      lines += wire::snapshot_frame(head, wire::dump(held));
    } else {
      lines += wire::delta_frame(head, before->seq, wire::update_snapshot(held, *before, now));
    }
    lines += '\n';
    for (const auto& event : each.events) lines += wire::event_frame(head, event) + '\n';
    before = &now;
  }
  return lines;
}

std::string difference(const report::Report& live, const std::string& recording) {
  const auto made = judge::make_report(recording, live.id);
  if (!made) return made.error().message;
  const auto said = wire::to_json(live);
  const auto recorded = wire::to_json(*made);
  std::string text;
  for (const auto& [name, value] : said.items()) {
    const auto other = recorded.contains(name) ? recorded.at(name) : nlohmann::json{};
    if (other == value) continue;
    text +=
        "\n    " + name + " live: " + wire::dump(value) + "\n    recorded: " + wire::dump(other);
  }
  return text.empty() && said != recorded ? "it has more fields" : text;
}

}  // namespace faultline::oracle
