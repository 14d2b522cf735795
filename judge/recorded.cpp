#include "judge/recorded.hpp"

#include <utility>

#include "common/recording/recording.hpp"
#include "common/wire/json_write.hpp"
#include "common/wire/snapshot_diff.hpp"
#include "common/wire/snapshot_read.hpp"
#include "judge/incidents/window.hpp"
#include "judge/recorded_index.hpp"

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

/// Most recordings already have judgements. Searching the text for them saves parsing it.
bool lacks_judgement(const Lines& lines) {
  const std::string mark = wire::dump(wire::key_of<&ClusterSnapshot::judgement>());
  bool lacks = false;
  lines([&](std::string_view line) {
    lacks |= recording::may_have_snapshot(line) && recording::find_word(line, mark) == line.npos;
  });
  return lacks;
}

void add_judgement(const Lines& lines, const std::function<void(std::string_view)>& on_line) {
  const auto& judgement_key = wire::key_of<&ClusterSnapshot::judgement>();
  Judge judge;
  Reader reader{judge};
  json written;
  wire::FrameHead written_head;
  lines([&](std::string_view line) {
    const auto judged = reader.feed(line);
    (void)judge.take_closed();  // They would only take memory.
    const auto& replay = reader.replay();
    if (!replay.has_new_snapshot() || replay.snapshot().contains(judgement_key)) {
      on_line(line);
      if (replay.has_new_snapshot()) written = nullptr;
      return;
    }
    if (!judged) return;
    json snapshot = with_judgement_of(replay.snapshot(), *judged);
    const wire::FrameHead head{judged->boot, judged->seq};
    const bool continues =
        !written.is_null() && written_head.boot == head.boot && replay.was_delta();
    on_line(continues
                ? wire::delta_frame(head, written_head.seq, wire::diff_snapshots(written, snapshot))
                : wire::snapshot_frame(head, wire::dump(snapshot)));
    written = std::move(snapshot);
    written_head = head;
  });
}

/// Holds what a part of a recording gives.
struct Part {
  std::optional<report::Report> report;
  JudgedLines judged;
  bool has_snapshot = false;  ///< This and the next are about the whole recording.
  bool ends_damaged = false;
};

/// Judges from `start` until the report of `news` is final. The lines from the last mark on are
/// read in any case, to see whether the end is damaged.
Part judge_part(const Lines& lines, const RecordingIndex& index, const RecordingIndex::News* news,
                std::size_t start, std::string_view id) {
  Part part{{}, {start}};
  Judge judge;
  Reader reader{judge};
  Judge judge_of_end;
  Reader end{judge_of_end};
  bool is_final = news == nullptr && !index.may_miss(id);
  std::size_t count = 0;
  lines([&](std::string_view text) {
    const std::size_t line = count++;
    if (!is_final && news != nullptr && line > news->line && index.has_mark(line)) {
      const auto report = judge.report(news->id);
      is_final =
          report && report->closed_at &&
          (!is_unplanned(*report) || reader.replay().at() - *report->closed_at > kFlapsWithin);
    }
    if (line < (is_final ? index.last_mark() : start)) return;
    (is_final ? end : reader).feed(text);
    part.judged.count += 1;
  });
  const auto all = judge.entries();
  part.report = judge.report(id.empty() && !all.empty() ? all.back().id : id);
  part.has_snapshot = (is_final ? end : reader).has_snapshot();
  part.ends_damaged = (is_final ? end : reader).ends_damaged();
  return part;
}

}  // namespace

Lines lines_of(std::string_view recording, const recording::IsAbandoned& is_abandoned) {
  return [=](const auto& on_line) {
    recording::each_line(recording, [&](std::string_view line) {
      if (!is_abandoned()) on_line(line);
    });
  };
}

void read_into(Judge& judge, const Lines& lines) {
  Reader reader{judge};
  lines([&](std::string_view line) { reader.feed(line); });
}

Result<report::Report> make_report(const Lines& lines, std::string_view id, JudgedLines* judged) {
  const RecordingIndex index{lines};
  const auto* news = index.find(id);
  auto part = judge_part(lines, index, news, news ? index.start_for(*news) : 0, id);
  // The judge passes over some news, such as a fault in a damaged line.
  if (!part.report && part.judged.first > 0) part = judge_part(lines, index, news, 0, id);
  if (judged != nullptr) *judged = part.judged;
  if (!part.has_snapshot) {
    return Error{ErrorCode::malformed,
                 "this file is empty or is not a Faultline recording (each line of a recording is "
                 "a JSON object)"};
  }
  if (part.report) {
    if (part.ends_damaged) {
      part.report->notes.emplace_back("The end of the recording is damaged and was left out.");
    }
    return std::move(*part.report);
  }
  const std::string what = id.empty() ? "any incident" : "the incident " + std::string{id};
  return Error{ErrorCode::not_found,
               "the recording does not have " + what +
                   (part.ends_damaged ? "; its end is damaged, or not UTF-8" : ""),
               "id"};
}

Result<report::Report> make_report(std::string_view recording, std::string_view id) {
  return make_report(lines_of(recording), id);
}

std::string with_judgement(std::string recording, const recording::IsAbandoned& is_abandoned) {
  if (!lacks_judgement(lines_of(recording))) return recording;
  std::string out;
  add_judgement(lines_of(recording, is_abandoned),
                [&](std::string_view line) { out.append(line).push_back('\n'); });
  return out;
}

Lines with_judgement(Lines lines) {
  return [lines = std::move(lines)](const auto& on_line) {
    lacks_judgement(lines) ? add_judgement(lines, on_line) : lines(on_line);
  };
}

}  // namespace faultline::judge
