#include "exporter/http/pages.hpp"

#include <algorithm>

#include <sys/mman.h>
#include <nlohmann/json.hpp>

#include "common/base/files.hpp"
#include "common/base/gzip.hpp"
#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "common/recording/line_reader.hpp"
#include "common/recording/recording.hpp"
#include "common/report/formats.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"
#include "exporter/http/confined.hpp"
#include "judge/recorded.hpp"

namespace faultline::stream {

using nlohmann::json;

namespace {

constexpr std::size_t kPieceBytes = 16U << 10U;
constexpr std::string_view kJudgeArgument = "--judge-upload-on-stdin";
// With a body of 64 MiB and the exporter itself, these are below the 256 MiB of the Helm chart.
constexpr std::size_t kJudgeMemoryMax = 64U << 20U;
constexpr std::size_t kJudgedMax = 80U << 20U;

int status_of(ErrorCode code) {
  switch (code) {
    case ErrorCode::forbidden: return 403;
    case ErrorCode::not_found: return 404;
    case ErrorCode::conflict: return 409;
    case ErrorCode::unsupported: return 426;  // Of an upgrade.
    case ErrorCode::unavailable: return 503;
    default: return 400;
  }
}

/// Writes an uploaded recording with its judgement, or fails before it has written anything.
Status write_judged(bool compresses, const std::function<void(std::string_view)>& write) {
  const auto opened = recording::LineReader::open("/proc/self/fd/0");
  if (!opened) return Error{ErrorCode::unavailable, "the evaluation cannot read the upload"};
  const auto& reader = *opened;
  bool has_snapshot = false;
  const auto ending = reader.each([&](std::string_view line) {
    if (has_snapshot || !recording::may_have_snapshot(line)) return;
    recording::Replay replay;
    has_snapshot = replay.feed(line) && replay.has_new_snapshot();
  });
  if (!ending) return ending.error();
  if (!has_snapshot)
    return Error{ErrorCode::malformed, "this is not a Faultline recording: it has no snapshot"};
  GzipWriter gzip{1};
  std::string lines;
  const auto flush = [&] {
    write(compresses ? gzip.add(std::exchange(lines, {})) : std::exchange(lines, {}));
  };
  judge::with_judgement([&](const auto& on_line) { (void)reader.each(on_line); })(
      [&](std::string_view line) {
        lines.append(line).push_back('\n');
        if (lines.size() >= kPieceBytes) flush();
      });
  flush();
  if (compresses) write(gzip.finish());
  return kDone;
}

}  // namespace

Reply json_page(const json& body) {
  return {.content_type = "application/json", .body = wire::dump(body)};
}

Reply problem_with(json document, int status, std::string_view code, std::string_view detail) {
  document.update({{"type", "about:blank"},
                   {"title", net::reason_phrase(status)},
                   {"status", status},
                   {"code", code},
                   {"detail", detail}});
  return {status, "application/problem+json", wire::dump(document)};
}

Reply problem(int status, std::string_view code, std::string_view detail, ReplyHeaders headers) {
  auto reply = problem_with(json::object(), status, code, detail);
  reply.headers = std::move(headers);
  return reply;
}

Reply problem(const Error& error) {
  const auto detail = error.field.empty() ? error.message : error.field + " " + error.message;
  Reply reply = problem(status_of(error.code), to_string(error.code), detail);
  if (reply.status == 503) reply.headers.emplace_back("Retry-After", "1");
  return reply;
}

net::ServerReply to_server_reply(Reply reply) {
  ReplyHeaders headers{{"Server", "faultline-exporter"},
                       {"X-Content-Type-Options", "nosniff"},
                       {"Cache-Control", "no-store"}};
  if (!reply.content_type.empty()) headers.emplace_back("Content-Type", reply.content_type);
  headers.insert(headers.end(), reply.headers.begin(), reply.headers.end());
  return {reply.status, std::move(headers), std::move(reply.body)};
}

Reply not_yet(std::string_view what) {
  return problem(503, "no_snapshot_yet", what, {{"Retry-After", "1"}});
}

Reply abandoned() {
  return problem(400, "malformed", "the client closed the connection before the answer was ready");
}

SteadyTime::duration Waiting::pause() const {
  return std::clamp<SteadyTime::duration>((std::chrono::steady_clock::now() - since) / 8,
                                          milliseconds{5}, milliseconds{150});
}

bool accepts_gzip(std::string_view accept_encoding) {
  std::string header = lower(accept_encoding);
  std::erase(header, ' ');
  bool any = false;
  for (const auto one : split(header, ',')) {
    const auto coding = one.substr(0, one.find(';'));
    const auto q = one.find(";q=");
    // "q=0", "q=0.0" and so on.
    const bool taken =
        q == std::string_view::npos || one.find_first_of("123456789", q) != std::string_view::npos;
    if (coding == "gzip") return taken;
    if (coding == "*") any = taken;
  }
  return any;
}

void compress(Reply& reply, std::string_view accept_encoding) {
  constexpr std::size_t kGzipMin = 1024;  // Less fits one packet anyway.
  reply.headers.emplace_back("Vary", "Accept-Encoding");
  if (reply.body.size() < kGzipMin || !accepts_gzip(accept_encoding)) return;
  GzipWriter writer{1};  // The fastest level: every scrape is compressed.
  auto small = writer.add(reply.body);
  reply.body = std::move(small) + writer.finish();
  reply.headers.emplace_back("Content-Encoding", "gzip");
}

Reply ranges_page(const Subject& subject, Query& query) {
  const bool wants_leases = query.number("leases", 1, 0, 1) == 1;
  if (query.error()) return problem(*query.error());
  const auto basis = subject.cluster->board().basis();
  // They are only read while someone asks: the next answer has them.
  const bool read = wants_leases && basis && basis->placement &&
                    basis->placement->groups.ranges() <= sources::LeaseholdersPart::kRangesMax;
  const auto leases = subject.name.empty() ? subject.cluster->range_leases(read) : nullptr;
  return json_page(
      wire::to_json(observe::list_ranges(basis.get(), leases.get(), SystemClock{}.wall())));
}

Reply alerts_page(const Subject& subject, Query& query) {
  AlertLabels match;
  for (const auto& label : query.all("label")) {
    const auto equals = label.find('=');
    if (equals == std::string::npos) query.fail("label", "has no value; use label=NAME=VALUE");
    match[label.substr(0, equals)] = label.substr(equals + 1);
  }
  if (query.error()) return problem(*query.error());
  const auto view = subject.cluster->alerts(match);
  if (view) return json_page(wire::to_json(*view));
  return problem(404, "not_found", "this exporter reads no alerts; give it --prometheus.address");
}

Reply timeline_page(const Subject& subject, Query& query) {
  const auto since = query.number("since", 0, 0, INT64_MAX);
  const auto limit = query.number("limit", 100, 1, 1'000);
  if (query.error()) return problem(*query.error());
  auto page = subject.cluster->board().timeline(since, static_cast<std::size_t>(limit));
  page.boot = subject.cluster->boot();
  return json_page(wire::to_json(page));
}

/// Lists every node, or fails: Prometheus drops the targets that a list lacks, and keeps them after
/// a failure. Only a node itself can name its HTTP address. One that has been down since we started
/// is listed at the address that it advertised, so that Prometheus sees a target that is down. One
/// that runs is waited for, and then listed without a target, so that it cannot hide the others.
Reply nodes_page(const Subject& subject, Query& /*query*/) {
  constexpr std::chrono::seconds kAddressAwaitedFor{30};
  const SnapshotPtr latest = subject.cluster->board().latest();
  if (!latest || latest->nodes.empty() || !latest->cluster.nodes_known)
    return not_yet("the cluster has not listed its nodes yet");
  json groups = json::array();
  for (const auto& node : latest->nodes) {
    if (node.liveness.state == Liveness::decommissioned) continue;
    const bool is_down = node.up == false;
    if (!node.http_address && !is_down && node.process.since > latest->at - kAddressAwaitedFor)
      return not_yet("the HTTP address of " + node_name(node.id) + " is not known yet");
    const auto target = node.http_address.value_or(is_down ? node.address : "");
    json labels{{"__metrics_path__", "/_status/vars"},
                {"__scheme__", subject.cluster->over_tls(target) ? "https" : "http"},
                {"__meta_faultline_node_id", std::to_string(node.id.value)},
                {"__meta_faultline_address", node.address},
                {"__meta_faultline_locality", node.locality},
                {"__meta_faultline_locality_region", place_name(region_of(node.locality))},
                {"__meta_faultline_locality_zone", place_name(zone_of(node.locality))},
                {"__meta_faultline_version", node.version},
                {"__meta_faultline_cluster_id", latest->cluster.cluster_id.value_or("")}};
    if (!subject.name.empty()) labels["cluster"] = subject.name;
    groups.push_back(
        {{"targets", target.empty() ? json::array() : json::array({target})}, {"labels", labels}});
  }
  return json_page(groups);
}

Reply leaseholders_page(const Clusters& clusters, Query& query) {
  const auto table = query.one("table");
  if (!table || table->empty()) {
    query.fail("table", "is missing; say which, as table=database.schema.table");
  }
  if (query.error()) return problem(*query.error());
  if (!clusters.has_main || !query.all("target").empty()) {
    return problem(404, "not_found",
                   "leaseholders are available for the main cluster only, and over SQL "
                   "(--cockroach.sql)");
  }
  const auto answer = clusters.main.leaseholders(*table);
  if (!answer) return problem(answer.error());
  Reply reply = json_page(wire::to_json(*answer));
  if (answer->state == TableLeases::State::reading) reply.headers.emplace_back("Retry-After", "1");
  return reply;
}

Reply counter_page(Cluster& cluster, bool sends, Query& query) {
  auto* counter = cluster.counter();
  if (counter == nullptr || !query.all("target").empty()) {
    return problem(404, "not_found",
                   "there is no counter; --web.enable-counter enables it for the main cluster");
  }
  const SnapshotPtr latest = cluster.board().latest();
  if (!latest) return not_yet("nothing has been read from the cluster yet");
  const auto& cut = latest->judgement.partition;
  if (!sends) return json_page(wire::to_json(counter->state(cut)));
  const NodeId node{query.number("node", 0, 1, INT32_MAX)};
  const auto action = query.choice<sources::CounterAction>("action");
  if (node.value == 0) query.fail("node", "is missing; say which, as node=1");
  if (!action) query.fail("action", "is missing; use " + names_in_words<sources::CounterAction>());
  if (query.error()) return problem(*query.error());
  const auto sent = counter->send(node, *action, cut);
  if (!sent && sent.error().code == ErrorCode::conflict)
    return problem(429, "too_many_requests", sent.error().message, {{"Retry-After", "1"}});
  if (!sent) return problem(sent.error());
  return {.is_pending = true, .resume = [result = *sent] {
            const bool has_ended = result.wait_for(milliseconds{0}) == std::future_status::ready;
            return has_ended ? json_page(wire::to_json(result.get())) : Reply{.is_pending = true};
          }};
}

Reply targets_page(const Targets& targets, std::string_view host, bool is_https) {
  if (host.empty()) {
    return problem(400, "invalid",
                   "the Host header is missing: the list contains it as an address");
  }
  json groups = json::array();
  for (const auto& [name, cluster] : targets) {
    groups.push_back({{"targets", json::array({host})},
                      {"labels",
                       {{"__metrics_path__", kProbePath},
                        {"__scheme__", is_https ? "https" : "http"},
                        {"__param_target", name},
                        {"instance", name},
                        {"cluster", name},
                        {"__meta_faultline_target", name}}}});
  }
  return json_page(groups);
}

Reply recording_page(recorder::Recorder& recorder, reports::Reports& reports, Query& query,
                     const recording::IsAbandoned& is_abandoned) {
  constexpr std::int64_t kYearMs = 366LL * 24 * 3'600 * 1'000;
  constexpr std::int64_t kLatest = 200 * kYearMs;
  constexpr std::int64_t kSpanMs = 15LL * 60 * 1'000;
  const auto to = query.number("to", to_ms(SystemClock{}.wall()), 0, kLatest);
  const auto from = query.number("from", to - kSpanMs, 0, kLatest);
  const auto step = query.number("step", 0, 0, kYearMs);
  if (from > to) query.fail("from", "is after to; give the earlier time first");
  const auto detail = query.one("detail").value_or("full");
  const bool is_summary = detail == "summary";
  if (!is_summary && detail != "full") {
    query.fail("detail", "is \"" + detail + "\"; use full or summary");
  }
  if (is_summary && step > 0)
    query.fail("step", "cannot be used with detail=summary; leave it out");
  if (query.error()) return problem(*query.error());
  auto lines = is_summary ? Result<std::string>{recorder.read_summary(from_ms(from), from_ms(to))}
                          : reports.read_recording({from_ms(from), from_ms(to), milliseconds{step}},
                                                   is_abandoned);
  if (!lines) return problem(lines.error());
  return {.content_type = "application/x-ndjson",
          .body = is_summary ? std::move(lines).value()
                             : judge::with_judgement(std::move(*lines), is_abandoned)};
}

Reply upload_too_large() {
  return problem(413, "too_large",
                 "the recording is over 64 MiB; use `faultline report FILE --format html`");
}

void judge_upload_if_asked(std::span<char* const> arguments) {
  if (arguments.size() != 3 || arguments[1] != kJudgeArgument) return;
  const bool compresses = std::string_view{arguments[2]} == "gzip";
  work_confined(kJudgeMemoryMax, std::bind_front(write_judged, compresses));
}

Reply judgement_page(std::string_view body, const std::function<void()>& free_body, bool compresses,
                     const recording::IsAbandoned& is_abandoned) {
  constexpr std::string_view kGzip = "\x1f\x8b";
  if (body.starts_with(kGzip)) {  // The reader has no limit for the whole.
    if (gunzip(body.substr(0, kPieceBytes), kGzip.size()).text == kGzip)
      return problem(400, "malformed", "this file is compressed twice");
    std::size_t size = 0;
    GzipReader reader;
    const auto count = [&](std::string_view text) { return (size += text.size()) <= kUploadMax; };
    for (std::size_t at = 0; at < body.size(); at += kPieceBytes) {
      if (!reader.add(body.substr(at, kPieceBytes), count)) return upload_too_large();
    }
  }
  const Descriptor input{::memfd_create("upload", MFD_CLOEXEC)};
  if (!write_all(input, body)) return problem({ErrorCode::unavailable, "cannot keep the upload"});
  free_body();
  auto judged = run_confined(
      {"faultline-exporter", std::string{kJudgeArgument}, compresses ? "gzip" : "plain"}, input,
      kJudgedMax, is_abandoned);
  if (!judged && judged.error().message.empty()) {
    return problem(400, "too_large",
                   "this is not a Faultline recording, or needs more memory than the exporter has "
                   "for one; use `faultline report FILE --format html`");
  }
  if (!judged) return problem({judged.error().code, judged.error().message});
  Reply reply{.content_type = "application/x-ndjson", .body = std::move(judged).value()};
  if (compresses) reply.headers.emplace_back("Content-Encoding", "gzip");
  return reply;
}

Reply checks_too_large() { return problem(413, "too_large", "the checks are over 64 KiB"); }

Reply checks_page(reports::Reports& reports, std::string_view path, std::string_view body) {
  const auto document = wire::parse_json(body);
  const auto list = document ? wire::read<report::CheckList>(*document) : document.error();
  if (!list) return problem(list.error());
  const auto entry = reports.add_checks(path.substr(kReportsPath.size() + 1), list->checks);
  return entry ? json_page(wire::to_json(*entry)) : problem(entry.error());
}

Reply reports_page(reports::Reports& reports, std::string_view path, Query& query,
                   const recording::IsAbandoned& is_abandoned) {
  const auto id = path.substr(std::min(path.size(), kReportsPath.size() + 1));
  if (id.empty()) {
    return {.content_type = "application/json", .body = report::to_json_text(reports.entries())};
  }
  const auto name = query.one("format").value_or("json");
  const auto format = parse_enum<report::Format>(name);
  if (!format) {
    query.fail("format", "is \"" + name + "\"; use " + names_in_words<report::Format>());
  }
  if (query.error()) return problem(*query.error());
  const auto report = reports.find(id);
  if (!report) {
    const int status = report.error().code == ErrorCode::not_found ? 404 : 503;
    return problem(status, to_string(report.error().code), report.error().message);
  }
  Reply reply{.content_type = std::string{report::content_type(*format)}};
  if (*format != report::Format::html) {
    reply.body = report::write(*report, *format);
    return reply;
  }
  const auto replay = report::replay_with(
      report::page_folder(),
      judge::with_judgement(reports.recording_of(*report, is_abandoned), is_abandoned));
  const auto* carried = replay ? &*replay : nullptr;
  reply.body = report::to_html(*report, carried);
  reply.headers.emplace_back("Content-Security-Policy",
                             report::html_policy(carried) + "; frame-ancestors 'none'");
  return reply;
}

}  // namespace faultline::stream
