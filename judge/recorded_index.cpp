#include "judge/recorded_index.hpp"

#include <algorithm>
#include <map>

#include "common/base/text.hpp"
#include "common/recording/recording.hpp"
#include "common/wire/json_write.hpp"
#include "common/wire/snapshot_diff.hpp"
#include "common/wire/snapshot_read.hpp"

namespace faultline::judge {

namespace {

using namespace std::chrono_literals;

/// The judge keeps a minute of samples for an incident that has not begun yet.
constexpr auto kLeadIn = 90s;
/// The judge takes a fault or a run as new again if it was not listed for this long.
constexpr auto kRemembered = 1h;
/// Some recordings have only whole snapshots.
constexpr std::size_t kLinesBetweenMarks = 30;

/// Returns whether a list of objects may follow `key` somewhere in the line.
bool may_list(std::string_view line, std::string_view key) {
  for (auto at = recording::find_word(line, key); at != line.npos;
       at = recording::find_word(line, key)) {
    line.remove_prefix(at + key.size());
    const auto first = line.find_first_not_of(":[ \t");
    if (first != line.npos && line[first] == '{') return true;
  }
  return false;
}

/// Returns the unplanned incident that the line names. Its id has the time at which it began.
std::optional<RecordingIndex::News> failure_in(std::string_view line) {
  static const auto kStart = '"' + std::string{kFailurePrefix};
  constexpr std::size_t kDigits = 13;  // A machine's name may begin in the same way.
  for (auto at = recording::find_word(line, kStart); at != line.npos;
       at = recording::find_word(line, kStart)) {
    line.remove_prefix(at + kStart.size());
    const auto digits = line.substr(0, line.find('"'));
    if (const auto ms = parse_integer(digits); ms && digits.size() == kDigits)
      return RecordingIndex::News{0, from_ms(*ms), Incident{.started_at = from_ms(*ms)}.id()};
  }
  return std::nullopt;
}

/// A snapshot is calm if the cluster has healed, its incident is over, and it lists no fault or run
/// any more, which is so a minute after their end.
bool is_calm(ClusterSnapshot snapshot) {
  const auto& incident = snapshot.judgement.incident;
  const auto has_begun = [](const ExperimentView& run) { return run.started_at.has_value(); };
  if ((incident && !incident->closed_at) || !snapshot.faults.empty() ||
      std::ranges::any_of(snapshot.experiments, has_begun))
    return false;
  Judge{}.see(snapshot);
  const auto is_back = [](const NodeView& node) { return node.status.code == NodeCode::back; };
  return snapshot.judgement.healed && !snapshot.judgement.rebuild &&
         std::ranges::none_of(snapshot.nodes, is_back);
}

}  // namespace

RecordingIndex::RecordingIndex(const Lines& lines) {
  std::map<std::string, WallTime> listed_at;
  std::size_t count = 0;
  WallTime at;
  lines([&](std::string_view text) {
    const std::size_t line = count++;
    const bool may_mark = (marks_.empty() || line >= last_mark() + kLinesBetweenMarks) &&
                          recording::may_have_snapshot(text);
    if (const auto failure = failure_in(text); failure && !listed_at.contains(failure->id)) {
      listed_at.emplace(failure->id, at);
      news_.push_back({line, failure->began, failure->id});
    }
    if (!may_mark && !may_list(text, R"("faults")") && !may_list(text, R"("experiments")")) return;
    const auto frame = wire::read_frame(text);
    if (!frame) return;
    const bool is_whole = frame->type == wire::FrameType::snapshot;
    auto snapshot =
        wire::read_snapshot(is_whole ? frame->content : wire::changed_fields(frame->content));
    at = frame->at.value_or(at);
    if (is_whole && !frame->content.contains(wire::key_of<&ClusterSnapshot::judgement>()))
      names_failures_ = false;
    const auto known = std::ssize(news_);
    const auto note = [&](const std::string& id, WallTime began) {
      const auto [last, is_first] = listed_at.try_emplace(id, at);
      if (at - std::exchange(last->second, at) > kRemembered || is_first)
        news_.push_back({line, std::min(began, at), id});
    };
    for (const auto& run : snapshot.experiments) {
      if (run.run != 0 && run.started_at) note(id_of(run), *run.started_at);
    }
    for (const auto& fault : snapshot.faults) note(fault.id.value, fault.created_at);
    std::ranges::stable_sort(news_.begin() + known, news_.end(), {}, &News::began);
    if (may_mark && is_whole && wire::read_stamp(frame->content))
      marks_.push_back({line, at, is_calm(std::move(snapshot))});
  });
}

const RecordingIndex::News* RecordingIndex::find(std::string_view id) const {
  if (id.empty()) return news_.empty() ? nullptr : &news_.back();
  const auto found = std::ranges::find(news_, id, &News::id);
  return found == news_.end() ? nullptr : &*found;
}

std::size_t RecordingIndex::start_for(const News& news) const {
  WallTime began = WallTime::max();  // Of all that is first listed after the mark.
  auto later = news_.rbegin();
  for (auto mark = marks_.rbegin(); mark != marks_.rend(); ++mark) {
    for (; later != news_.rend() && later->line > mark->line; ++later)
      began = std::min(began, later->began);
    if (mark->is_calm && mark->line < news.line && mark->at + kLeadIn <= began) return mark->line;
  }
  return 0;
}

bool RecordingIndex::has_mark(std::size_t line) const {
  return std::ranges::binary_search(marks_, line, {}, &Mark::line);
}

}  // namespace faultline::judge
