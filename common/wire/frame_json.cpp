#include "common/wire/frame_json.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>
#include <utility>

#include <nlohmann/json.hpp>

#include "common/wire/json_lenient.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"
#include "common/wire/snapshot_diff.hpp"

namespace faultline::wire {

using nlohmann::json;

namespace {

constexpr std::int64_t kFrameVersion = 1;

/// The fields of a frame around its content. A snapshot or an event is under the name of its type.
struct FrameEnvelope : FrameHead {
  using Extends = FrameHead;
  std::optional<FrameType> type;
  std::optional<std::int64_t> base_seq;
  std::int64_t v = kFrameVersion;
  FAULTLINE_FIELDS(type, v, kOnlyIfSet, base_seq);
};

json frame(const FrameHead& head, FrameType type, std::optional<std::int64_t> base_seq = {}) {
  return to_json(FrameEnvelope{head, type, base_seq});
}

std::string content_key(FrameType type) { return std::string{to_string(type)}; }

Status check_frame_version(const json& document) {
  const json& version = part_of<&FrameEnvelope::v>(document);
  if (version.is_null() || version == kFrameVersion) return kDone;
  const auto name = version.is_number() ? "version " + version.dump() : "an unknown version";
  return Error{
      ErrorCode::invalid,
      "this recording has " + name + ", and this program reads version 1; update faultline", "/v"};
}

std::optional<WallTime> time_of_snapshot(const json& fields) {
  const json& time = part_of<&ClusterSnapshot::at>(fields);
  if (!time.is_number()) return std::nullopt;
  return from_ms(time.get<std::int64_t>());
}

std::optional<ClientRequest::Kind> parse_request(std::string_view spelled) {
  if (spelled == "resync") return ClientRequest::Kind::resync;
  if (spelled == "ping") return ClientRequest::Kind::ping;
  if (spelled == "subscribe") return ClientRequest::Kind::subscribe_ranges;
  return std::nullopt;
}

}  // namespace

std::string hello_frame(const FrameHead& head, std::string_view server, milliseconds heartbeat) {
  json hello = frame(head, FrameType::hello);
  hello["server"] = server;
  hello["heartbeat_ms"] = heartbeat.count();
  return dump(hello);
}

std::string snapshot_frame(const FrameHead& head, std::string_view snapshot) {
  std::string text = dump(frame(head, FrameType::snapshot));
  text.back() = ',';
  text.append("\"" + content_key(FrameType::snapshot) + "\":").append(snapshot).push_back('}');
  return text;
}

std::string delta_frame(const FrameHead& head, std::int64_t base_seq, json delta) {
  delta.update(frame(head, FrameType::delta, base_seq));
  return dump(delta);
}

std::string event_frame(const FrameHead& head, const ClusterEvent& event) {
  return recorded_event_frame(head, to_json(event));
}

std::string recorded_event_frame(const FrameHead& head, json event) {
  json news = frame(head, FrameType::event);
  news[content_key(FrameType::event)] = std::move(event);
  return dump(news);
}

std::string ranges_frame(const FrameHead& head, json ranges) {
  ranges.update(frame(head, FrameType::ranges));
  return dump(ranges);
}

std::string heartbeat_frame(const FrameHead& head, WallTime at) {
  json heartbeat = frame(head, FrameType::heartbeat);
  heartbeat["at_ms"] = to_ms(at);
  return dump(heartbeat);
}

bool has_frame_keys(std::string_view line) {
  // memmem is several times as fast as `contains` in a text that is full of quotes.
  const auto has = [&](std::string_view key) {
    return ::memmem(line.data(), line.size(), key.data(), key.size()) != nullptr;
  };
  static const std::array kKeys{dump(key_of<&FrameHead::boot>()), dump(key_of<&FrameHead::seq>())};
  return line.starts_with('{') && std::ranges::all_of(kKeys, has);
}

Result<ParsedFrame> read_frame(std::string_view line) {
  if (!is_worth_parsing(line)) return Error{ErrorCode::malformed, "the line is not a frame"};
  auto document = parse_json(line);
  if (!document) return document.error();
  if (!document->is_object()) return Error{ErrorCode::malformed, "a line must be an object"};
  if (auto known = check_frame_version(*document); !known) return known.error();
  const auto envelope = read_leniently<FrameEnvelope>(*document, Texts::verbatim);
  const auto type = envelope.type;
  const bool is_nested = type == FrameType::snapshot || type == FrameType::event;
  json& content = is_nested ? (*document)[content_key(*type)] : *document;
  const auto time =
      time_of_snapshot(type == FrameType::snapshot ? content : changed_fields(content));
  return ParsedFrame{
      type, {envelope.boot, envelope.seq}, envelope.base_seq, time, std::move(content)};
}

ClusterEvent read_event(const json& event, WallTime at) {
  ClusterEvent typed;
  typed.at = at;
  typed.kind = EventKind::node_log;
  LenientReader{Texts::verbatim}.take(event, typed);
  return typed;
}

std::optional<SnapshotStamp> read_stamp(const json& snapshot) {
  const json& boot = part_of<&ClusterSnapshot::boot>(snapshot);
  const json& seq = part_of<&ClusterSnapshot::seq>(snapshot);
  const json& nodes = part_of<&ClusterSnapshot::nodes>(snapshot);
  const auto time = time_of_snapshot(snapshot);
  const auto has_id = [](const json& node) { return part_of<&NodeView::id>(node).is_number(); };
  const bool has_ids = nodes.is_array() && std::all_of(nodes.begin(), nodes.end(), has_id);
  if (!boot.is_string() || !seq.is_number() || !time || !has_ids) return std::nullopt;
  return SnapshotStamp{{boot.get<std::string>(), seq.get<std::int64_t>()}, *time};
}

Result<ClientRequest> read_client_request(std::string_view text) {
  const auto document = parse_json(text);
  if (!document) return document.error();
  if (!document->is_object()) return Error{ErrorCode::invalid, "a message must be an object"};
  ObjectReader reader{*document, ""};
  using Kind = ClientRequest::Kind;
  ClientRequest request{reader.choice<Kind>("type", parse_request, "resync, ping or subscribe")};
  if (request.kind == Kind::subscribe_ranges) {
    if (!reader.boolean("ranges")) request.kind = Kind::unsubscribe_ranges;
    request.follow = reader.maybe_integer("follow");
  }
  if (reader.error()) return *reader.error();
  return request;
}

}  // namespace faultline::wire
