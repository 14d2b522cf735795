#include "common/recording/recording.hpp"

#include <algorithm>
#include <cstring>
#include <exception>
#include <stdexcept>
#include <utility>

#include "common/wire/frame_json.hpp"
#include "common/wire/json_write.hpp"
#include "common/wire/snapshot_diff.hpp"

namespace faultline::recording {

using nlohmann::json;
using wire::FrameType;

namespace {

constexpr const char* kDamagedFrame = "a frame lacks a field, or has one of another type";
constexpr const char* kDoesNotContinue = "a delta does not continue the snapshot before it";

Error malformed(const std::string& message) { return Error{ErrorCode::malformed, message}; }

}  // namespace

std::size_t find_word(std::string_view text, std::string_view word) {
  if (text.empty()) return std::string_view::npos;
  const auto* found =
      static_cast<const char*>(::memmem(text.data(), text.size(), word.data(), word.size()));
  return found == nullptr ? std::string_view::npos : static_cast<std::size_t>(found - text.data());
}

bool may_have_event(std::string_view text) { return find_word(text, R"("event")") != text.npos; }
bool may_have_ranges(std::string_view text) { return find_word(text, R"("whole")") != text.npos; }
bool may_have_snapshot(std::string_view text) {
  return find_word(text, R"("snapshot")") != text.npos;
}

Status Replay::feed(std::string_view line) {
  event_ = nullptr;
  applied_.reset();
  auto frame = wire::read_frame(line);
  if (frame) return apply(std::move(frame).value());
  miss();
  return frame.error();
}

Status Replay::apply(wire::ParsedFrame frame) {
  event_ = nullptr;
  applied_.reset();
  // The library throws for a member that is missing or of another type: such a line is damaged.
  try {
    if (frame.type == FrameType::snapshot) {
      if (!hold(std::move(frame.content))) return malformed(kDamagedFrame);
    } else if (frame.type == FrameType::delta) {
      if (snapshot_.is_null() || !frame.continues(head())) return malformed(kDoesNotContinue);
      json before = std::exchange(snapshot_, nullptr);  // A damaged delta leaves nothing behind.
      stamp_ = {};
      if (!hold(wire::apply_delta(std::move(before), frame.content)))
        return malformed(kDamagedFrame);
    } else if (frame.type == FrameType::ranges) {
      ranges_ = wire::apply_ranges(std::exchange(ranges_, nullptr), frame.content);
    } else if (frame.type == FrameType::event) {
      if (frame.content.is_null()) return malformed(kDamagedFrame);
      event_ = std::move(frame.content);
    } else {
      return malformed("a line must be a frame of type snapshot, delta, ranges or event");
    }
  } catch (const std::exception&) {
    return malformed(kDamagedFrame);
  }
  applied_ = frame.type;
  return kDone;
}

bool Replay::hold(json snapshot) {
  auto stamp = wire::read_stamp(snapshot);
  if (!stamp) return false;
  if (!snapshot_.is_null() && stamp->head.boot != head().boot) ranges_ = nullptr;
  snapshot_ = std::move(snapshot);
  stamp_ = std::move(*stamp);
  return true;
}

void Cutter::feed(std::string_view line) {
  if (past_end_) return;
  auto frame = wire::read_frame(line);
  if (!frame) {
    ++unreadable_;
    replay_.miss();
    return;
  }
  // A delta within the same millisecond has no time: that did not change.
  const auto at = frame->at.value_or(at_);
  past_end_ = at > window_.to;
  if (past_end_) return;
  at_ = at;
  const bool inside = at > window_.from;
  if (inside && !written_) begin();
  if (written_ && window_.step == milliseconds{0}) {
    if (!follows(*frame)) ++unreadable_;
    return write_line(line);
  }
  if (written_ && frame->type == FrameType::event) return write_line(line);
  if (written_) return thin(std::move(frame).value());
  if (!replay_.apply(std::move(frame).value())) ++unreadable_;
  if (inside) begin();
}

std::optional<WallTime> Cutter::idle_until() const {
  if (!written_ || window_.step == milliseconds{0}) return std::nullopt;
  return std::min(window_.to, written_at_ + window_.step - milliseconds{1});
}

void Cutter::skim(std::string_view line) {
  if (!may_have_event(line) && (has_ranges() || !may_have_ranges(line))) return;
  const auto frame = wire::read_frame(line);
  if (!frame || frame->type == FrameType::event || frame->type == FrameType::ranges) feed(line);
}

std::string Cutter::finish() {
  if (!written_) begin();
  if (change_) write_change();
  return std::move(out_);
}

bool Cutter::follows(const wire::ParsedFrame& frame) {
  const bool is_delta = frame.type == FrameType::delta;
  if (!is_delta && frame.type != FrameType::snapshot) return true;
  const auto before = std::exchange(last_, frame.head);
  return !is_delta || (before && frame.continues(*before));
}

void Cutter::write_line(std::string_view line) { out_.append(line).push_back('\n'); }

void Cutter::begin() {
  const json& snapshot = replay_.snapshot();
  if (snapshot.is_null()) return;
  written_ = replay_.head();
  written_at_ = replay_.at();
  last_ = written_;
  write_line(wire::snapshot_frame(*written_, wire::dump(snapshot)));
  write_ranges();
}

void Cutter::thin(wire::ParsedFrame frame) {
  if (frame.type == FrameType::ranges) {
    if (!replay_.apply(std::move(frame))) ++unreadable_;
    if (written_ranges_.is_null()) write_ranges();  // They follow the first snapshot.
    return;
  }
  try {
    add_change(std::move(frame));
  } catch (const std::exception&) {  // It lacks a member, or one has another type.
    ++unreadable_;
    change_.reset();
    last_.reset();
  }
  if (change_ && at_ - written_at_ >= window_.step) write_change();
}

void Cutter::add_change(wire::ParsedFrame frame) {
  const wire::FrameHead head = frame.head;
  if (frame.type == FrameType::snapshot) {
    if (!wire::read_stamp(frame.content)) throw std::invalid_argument(kDamagedFrame);
    if (head.boot != written_->boot) replay_.miss();
    change_ = std::move(frame);
  } else if (!last_ || !frame.continues(*last_)) {
    throw std::invalid_argument(kDoesNotContinue);
  } else if (!change_) {
    change_ = std::move(frame);
  } else {
    if (change_->type == FrameType::snapshot) {
      change_->content = wire::apply_delta(std::move(change_->content), frame.content);
    } else {
      wire::join_deltas(change_->content, frame.content);
    }
    change_->head = head;
  }
  last_ = head;
}

void Cutter::write_change() {
  const bool restarted = change_->head.boot != written_->boot;
  written_ = change_->head;
  written_at_ = at_;
  write_line(change_->type == FrameType::snapshot
                 ? wire::snapshot_frame(*written_, wire::dump(change_->content))
                 : wire::delta_frame(*written_, *change_->base_seq, std::move(change_->content)));
  change_.reset();
  if (restarted) written_ranges_ = nullptr;
  write_ranges();
}

void Cutter::write_ranges() {
  const auto& now = replay_.ranges();
  if (now.is_null() || wire::same_but_times(written_ranges_, now)) return;
  write_line(wire::ranges_frame(*written_, wire::diff_ranges(written_ranges_, now)));
  written_ranges_ = now;
}

}  // namespace faultline::recording
