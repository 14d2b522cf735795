#include "common/recording/summary.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "common/wire/frame_json.hpp"
#include "common/wire/json_write.hpp"
#include "common/wire/snapshot_diff.hpp"
#include "common/wire/snapshot_read.hpp"

namespace faultline::recording {

namespace {

using nlohmann::json;
using wire::key_of;

constexpr milliseconds kQuietEvery{4'500};
// The first can be one for every range. The others repeat the snapshots.
constexpr std::array kEventsLeftOut{EventKind::replica_change, EventKind::range_change,
                                    EventKind::verdict, EventKind::fault};
// Of the memory that is allowed, so that little goes when the oldest minute goes.
constexpr std::size_t kPartsOfMemory = 8;

template <auto... Members>
void copy_fields(const json& from, json& to) {
  for (const auto* key : {&key_of<Members>()...}) {
    if (const auto found = from.find(*key); found != from.end()) to[*key] = *found;
  }
}

template <auto... Members>
void forget_fields(json& part) {
  for (const auto* key : {&key_of<Members>()...}) {
    if (part.contains(*key)) part[*key] = nullptr;
  }
}

}  // namespace

// It is still a Snapshot of the schema. Times that change with every read are unknown in it.
Summary::Entry Summary::entry_of(const json& snapshot) {
  using All = ClusterSnapshot;
  json summary{{"v", 1},
               {key_of<&All::nodes>(), json::array()},
               {key_of<&All::sources>(), json::array()},
               {key_of<&All::targets>(), json::array()}};
  copy_fields<&All::boot, &All::seq, &All::at, &All::verdict, &All::faults, &All::clients_balanced,
              &All::traffic>(snapshot, summary);
  const auto typed = wire::read_snapshot(summary);  // The rest is only passed on.
  copy_fields<&All::cluster, &All::connectivity, &All::experiments, &All::ranges_total,
              &All::ranges_unavailable, &All::ranges_underreplicated, &All::ranges_without_lease,
              &All::table_checks, &All::judgement>(snapshot, summary);
  if (const auto checks = summary.find(key_of<&All::table_checks>());
      checks != summary.end() && checks->is_object()) {
    forget_fields<&TableChecks::checked_at>(*checks);
    (*checks)[key_of<&TableChecks::tables>()] = json::array();
  }

  const bool has_probe = typed.clients_balanced.valid;
  const auto& load_key = has_probe ? key_of<&All::clients_balanced>() : key_of<&All::traffic>();
  summary.erase(has_probe ? key_of<&All::traffic>() : key_of<&All::clients_balanced>());
  for (json& part : summary[key_of<&All::verdict>()]) forget_fields<&Opinion::read_at>(part);
  if (summary.contains(load_key)) {
    forget_fields<&ClientLoad::at, &ClientLoad::period, &ClientLoad::p50_ms>(summary[load_key]);
  }
  const ClientLoad& load = has_probe ? typed.clients_balanced : typed.traffic;
  const bool is_healthy =
      typed.verdict.state == VerdictState::available && load.errors.value_or(0) == 0 &&
      std::ranges::all_of(typed.faults, [](const auto& one) { return one.ended_at.has_value(); });
  return {std::move(summary), {{typed.boot, typed.seq}, typed.at}, load_key, is_healthy};
}

bool Summary::is_news(const json& delta, const Entry& next) const {
  const bool stays_healthy = written_->is_healthy && next.is_healthy;
  for (const auto& [key, change] : wire::changed_fields(delta).items()) {
    if (key == key_of<&ClusterSnapshot::seq>() || key == key_of<&ClusterSnapshot::at>()) continue;
    const bool is_figure = key == next.load_key ||
                           (key == key_of<&ClusterSnapshot::judgement>() && change.size() == 1 &&
                            change.contains(key_of<&Judgement::clients>()));
    if (!stays_healthy || !is_figure) return true;
  }
  return false;
}

void Summary::add(const json& snapshot) {
  Entry entry = entry_of(snapshot);
  const auto [head, at] = entry.stamp;
  const std::lock_guard lock(mutex_);
  // A delta cannot remove the figures that are no longer used.
  const bool begins = !written_ || written_->stamp.head.boot != head.boot ||
                      written_->load_key != entry.load_key || at < minutes_.back().last ||
                      at - minutes_.back().first >= std::chrono::minutes{1} ||
                      minutes_.back().lines.size() > bytes_max_ / kPartsOfMemory;
  std::string line;
  if (begins) {
    minutes_.push_back({at, at});
    line = wire::snapshot_frame(head, wire::dump(entry.document));
  } else {
    json delta = wire::diff_snapshots(written_->document, entry.document);
    const bool is_due = at - minutes_.back().last >= kQuietEvery;
    if (!is_due && !is_news(delta, entry)) return;
    line = wire::delta_frame(head, written_->stamp.head.seq, std::move(delta));
  }
  written_ = std::move(entry);
  minutes_.back().last = at;
  write(line);
}

void Summary::add_event(const json& event) {
  if (std::ranges::count(kEventsLeftOut, wire::read_event(event, {}).kind) > 0) return;
  const std::lock_guard lock(mutex_);
  if (written_) write(wire::recorded_event_frame(written_->stamp.head, event));
}

void Summary::write(const std::string& line) {
  minutes_.back().lines.append(line).push_back('\n');
  bytes_ += line.size() + 1;
  const WallTime oldest = minutes_.back().last - keep_for_;
  while (minutes_.size() > 1 && (bytes_ > bytes_max_ || minutes_.front().last < oldest)) {
    bytes_ -= minutes_.front().lines.size();
    minutes_.pop_front();
  }
}

void Summary::prepend(Summary&& older) {
  const std::scoped_lock lock(mutex_, older.mutex_);
  minutes_.insert(minutes_.begin(), std::make_move_iterator(older.minutes_.begin()),
                  std::make_move_iterator(older.minutes_.end()));
  bytes_ += older.bytes_;
}

std::string Summary::read(WallTime from, WallTime to) const {
  const std::lock_guard lock(mutex_);
  std::string lines;
  for (const auto& minute : minutes_) {
    if (minute.last >= from && minute.first <= to) lines += minute.lines;
  }
  return lines;
}

std::optional<WallTime> Summary::first() const {
  const std::lock_guard lock(mutex_);
  if (minutes_.empty()) return std::nullopt;
  return minutes_.front().first;
}

std::size_t Summary::bytes() const {
  const std::lock_guard lock(mutex_);
  return bytes_;
}

}  // namespace faultline::recording
