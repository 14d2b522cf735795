#include "judge/recorded.hpp"

#include <utility>

#include "common/base/text.hpp"
#include "common/recording/recording.hpp"
#include "common/wire/json_write.hpp"
#include "common/wire/snapshot_diff.hpp"
#include "common/wire/snapshot_read.hpp"

namespace faultline::judge {

using nlohmann::json;

namespace {

/// Passes a recording to a judge, line by line.
class Reader {
 public:
  explicit Reader(Judge& judge) : judge_(judge) {}

  /// Reads one line. If it completes a new snapshot, returns that snapshot with its judgement.
  std::optional<ClusterSnapshot> feed(std::string_view line) {
    if (!replay_.feed(line)) {
      judge_.miss();
      ends_damaged_ = true;
    } else if (const json& event = replay_.event(); !event.is_null()) {
      judge_.hear(wire::read_event(event, replay_.at()));
    } else if (replay_.has_new_snapshot()) {
      ends_damaged_ = false;
      auto snapshot = wire::read_snapshot(replay_.snapshot());
      // A segment may begin with the snapshot that ended the one before.
      const std::pair id{snapshot.boot, snapshot.seq};
      if (std::exchange(last_, id) == id) return std::nullopt;
      judge_.see(snapshot);
      return snapshot;
    }
    return std::nullopt;
  }

  [[nodiscard]] const recording::Replay& replay() const { return replay_; }
  [[nodiscard]] bool has_snapshot() const { return last_.has_value(); }
  /// Returns whether a damaged line follows the last snapshot, so that the judge has not seen it.
  [[nodiscard]] bool ends_damaged() const { return ends_damaged_; }

 private:
  Judge& judge_;
  recording::Replay replay_;
  std::optional<std::pair<std::string, std::int64_t>> last_;
  bool ends_damaged_ = false;
};

/// Adds the judgement to the recorded JSON. Fields that this release does not know are kept.
json with_judgement_of(json recorded, const ClusterSnapshot& judged) {
  recorded[wire::key_of<&ClusterSnapshot::judgement>()] = wire::to_json(judged.judgement);
  json& nodes = recorded.at(wire::key_of<&ClusterSnapshot::nodes>());
  for (std::size_t i = 0; i < judged.nodes.size() && i < nodes.size(); ++i) {
    nodes[i][wire::key_of<&NodeView::status>()] = wire::to_json(judged.nodes[i].status);
  }
  return recorded;
}

}  // namespace

Lines lines_of(std::string_view recording) {
  return [recording](const auto& on_line) { recording::each_line(recording, on_line); };
}

void read_into(Judge& judge, const Lines& lines) {
  Reader reader{judge};
  lines([&](std::string_view line) { reader.feed(line); });
}

Result<report::Report> make_report(const Lines& lines, std::string_view id) {
  Judge judge;
  Reader reader{judge};
  lines([&](std::string_view line) { reader.feed(line); });
  if (!reader.has_snapshot()) {
    return Error{ErrorCode::malformed,
                 "this file is empty or is not a Faultline recording (each line of a recording is "
                 "a JSON object)"};
  }
  const auto all = judge.entries();
  if (auto found = judge.report(id.empty() && !all.empty() ? all.back().id : id)) {
    if (reader.ends_damaged()) {
      found->notes.emplace_back("The end of the recording is damaged and was left out.");
    }
    return std::move(*found);
  }
  const std::string what = id.empty() ? "any fault" : "the fault or run " + std::string{id};
  return Error{ErrorCode::not_found,
               "the recording does not have " + what +
                   (reader.ends_damaged() ? "; its end is damaged, or not UTF-8" : ""),
               "id"};
}

Result<report::Report> make_report(std::string_view recording, std::string_view id) {
  return make_report(lines_of(recording), id);
}

std::string with_judgement(std::string_view recording) {
  const auto& judgement_key = wire::key_of<&ClusterSnapshot::judgement>();
  // Most recordings already have judgements. Searching the text for them saves parsing it.
  const std::string judgement_mark = wire::dump(judgement_key);
  const std::string snapshot_mark = wire::dump(to_string(wire::FrameType::snapshot));
  bool any_without = false;
  recording::each_line(recording, [&](std::string_view line) {
    any_without = any_without || (!contains(line, judgement_mark) && contains(line, snapshot_mark));
  });
  if (!any_without) return std::string{recording};
  Judge judge;
  Reader reader{judge};
  std::string out;
  json written;
  wire::FrameHead written_head;
  recording::each_line(recording, [&](std::string_view line) {
    const auto judged = reader.feed(line);
    const auto& replay = reader.replay();
    if (!replay.has_new_snapshot() || replay.snapshot().contains(judgement_key)) {
      out.append(line).push_back('\n');
      if (replay.has_new_snapshot()) written = nullptr;
      return;
    }
    if (!judged) return;
    json snapshot = with_judgement_of(replay.snapshot(), *judged);
    const wire::FrameHead head{judged->boot, judged->seq};
    const bool continues =
        !written.is_null() && written_head.boot == head.boot && replay.was_delta();
    out += continues
               ? wire::delta_frame(head, written_head.seq, wire::diff_snapshots(written, snapshot))
               : wire::snapshot_frame(head, wire::dump(snapshot));
    out += '\n';
    written = std::move(snapshot);
    written_head = head;
  });
  return out;
}

}  // namespace faultline::judge
