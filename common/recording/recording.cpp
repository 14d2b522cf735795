#include "common/recording/recording.hpp"

#include <exception>
#include <stdexcept>
#include <utility>

#include "common/recording/line_reader.hpp"
#include "common/wire/frame_json.hpp"
#include "common/wire/json_at.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"
#include "common/wire/snapshot_diff.hpp"

namespace faultline::recording {

using nlohmann::json;

namespace {

bool has_type(const json& frame, const char* type) {
  const auto found = frame.find("type");
  return found != frame.end() && *found == type;
}

/// When the snapshot was taken that a frame leads to; empty for ranges and events.
std::optional<WallTime> time_of(const json& frame) {
  const char* part = has_type(frame, "snapshot") ? "snapshot" : "set";
  const auto found = frame.find(part);
  if (found == frame.end() || !found->is_object()) return std::nullopt;
  const auto at = found->find("timestamp");
  if (at == found->end() || !at->is_number_integer()) return std::nullopt;
  return from_ms(at->get<std::int64_t>());
}

/// Throws for a snapshot that lacks what readers rely on.
void check_snapshot(const json& snapshot) {
  static_cast<void>(snapshot.at("boot").get_ref<const std::string&>());
  static_cast<void>(snapshot.at("seq").get<std::int64_t>());
  static_cast<void>(snapshot.at("timestamp").get<std::int64_t>());
  for (const json& node : snapshot.at("nodes")) {
    static_cast<void>(node.at("node_id").get<std::int64_t>());
  }
}

/// Of a frame or a snapshot.
wire::FrameHead head_in(const json& one) {
  return {wire::text_at(one, "boot"), wire::number_at(one, "seq").value_or(0)};
}

constexpr const char* kDoesNotContinue = "a delta does not continue the snapshot before it";

bool continues(const json& delta, const std::optional<wire::FrameHead>& before) {
  return before && before->boot == wire::text_at(delta, "boot") &&
         before->seq == wire::number_at(delta, "base_seq");
}

Error malformed(const std::string& message) { return Error{ErrorCode::malformed, message}; }

}  // namespace

Status Replay::feed(std::string_view line) {
  event_ = nullptr;
  is_new_ = false;
  auto frame = wire::parse_json(line);
  if (frame) return apply(std::move(frame).value());
  miss();
  return frame.error();
}

Status Replay::apply(json frame) {
  event_ = nullptr;
  is_new_ = false;
  if (!frame.is_object()) return malformed("a line must be an object");
  if (auto known = check_version(frame); !known) return known;
  // The library throws for a member that is missing or of another type: such a line is damaged.
  try {
    if (has_type(frame, "snapshot")) {
      check_snapshot(frame.at("snapshot"));
      if (!snapshot_.is_null() && snapshot_.at("boot") != frame.at("boot")) ranges_ = nullptr;
      snapshot_ = std::move(frame.at("snapshot"));
      is_new_ = true;
    } else if (has_type(frame, "delta")) {
      if (snapshot_.is_null() || !continues(frame, head_in(snapshot_)))
        return malformed(kDoesNotContinue);
      json before = std::exchange(snapshot_, nullptr);  // A damaged delta leaves nothing behind.
      json after = wire::apply_delta(std::move(before), frame);
      check_snapshot(after);
      snapshot_ = std::move(after);
      is_new_ = true;
    } else if (has_type(frame, "ranges")) {
      ranges_ = wire::apply_ranges(std::exchange(ranges_, nullptr), frame);
    } else if (has_type(frame, "event")) {
      event_ = std::move(frame.at("event"));
    } else {
      return malformed("a line must be a frame of type snapshot, delta, ranges or event");
    }
  } catch (const std::exception&) {
    return malformed("a frame lacks a field, or has one of another type");
  }
  return kDone;
}

WallTime Replay::at() const {
  return snapshot_.is_null() ? WallTime{} : from_ms(snapshot_.value("timestamp", std::int64_t{0}));
}

void Cutter::feed(std::string_view line) {
  if (past_end_) return;
  auto frame = wire::parse_json(line);
  if (!frame || !frame->is_object()) {
    ++unreadable_;
    replay_.miss();
    return;
  }
  // A delta within the same millisecond has no time: that did not change.
  const auto at = time_of(*frame).value_or(at_);
  past_end_ = at > window_.to;
  if (past_end_) return;
  at_ = at;
  const bool inside = at > window_.from;
  if (inside && !written_) begin();
  if (written_ && window_.step == milliseconds{0}) {
    if (!follows(*frame)) ++unreadable_;
    return write_line(line);
  }
  if (written_ && has_type(*frame, "event")) return write_line(line);
  if (written_) return thin(std::move(frame).value());
  if (!replay_.apply(std::move(frame).value())) ++unreadable_;
  if (inside) begin();
}

std::string Cutter::finish() {
  if (!written_) begin();
  if (!change_.is_null()) write_change();
  return std::move(out_);
}

bool Cutter::follows(const json& frame) {
  if (!check_version(frame)) return false;
  const bool is_delta = has_type(frame, "delta");
  if (!is_delta && !has_type(frame, "snapshot")) return true;
  const auto before = std::exchange(last_, head_in(frame));
  return !is_delta || continues(frame, before);
}

void Cutter::write_line(std::string_view line) { out_.append(line).push_back('\n'); }

void Cutter::begin() {
  const json& snapshot = replay_.snapshot();
  if (snapshot.is_null()) return;
  written_ = wire::FrameHead{snapshot.at("boot"), snapshot.at("seq")};
  written_at_ = replay_.at();
  last_ = written_;
  write_line(wire::snapshot_frame(*written_, wire::dump(snapshot)));
  write_ranges();
}

void Cutter::thin(json frame) {
  if (has_type(frame, "ranges")) {
    if (!replay_.apply(std::move(frame))) ++unreadable_;
    if (written_ranges_.is_null()) write_ranges();  // They follow the first snapshot.
    return;
  }
  try {
    add_change(std::move(frame));
  } catch (const std::exception&) {  // It lacks a member, or one has another type.
    ++unreadable_;
    change_ = nullptr;
    last_.reset();
  }
  if (!change_.is_null() && at_ - written_at_ >= window_.step) write_change();
}

void Cutter::add_change(json frame) {
  const wire::FrameHead head{frame.at("boot"), frame.at("seq")};
  if (has_type(frame, "snapshot")) {
    check_snapshot(frame.at("snapshot"));
    if (head.boot != written_->boot) replay_.miss();
    change_ = std::move(frame);
  } else if (!continues(frame, last_)) {
    throw std::invalid_argument(kDoesNotContinue);
  } else if (change_.is_null()) {
    change_ = std::move(frame);
  } else {
    if (has_type(change_, "snapshot")) {
      json& snapshot = change_.at("snapshot");
      snapshot = wire::apply_delta(std::move(snapshot), frame);
    } else {
      wire::join_deltas(change_, frame);
    }
    change_["seq"] = head.seq;
  }
  last_ = head;
}

void Cutter::write_change() {
  const bool restarted = change_.at("boot") != written_->boot;
  written_ = wire::FrameHead{change_.at("boot"), change_.at("seq")};
  written_at_ = at_;
  write_line(wire::dump(std::exchange(change_, nullptr)));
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
