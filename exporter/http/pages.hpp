#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "common/net/server_request.hpp"
#include "exporter/http/query.hpp"
#include "exporter/questions/clusters.hpp"
#include "exporter/recorder/recorder.hpp"
#include "exporter/reports/reports.hpp"

namespace faultline::stream {

inline constexpr std::string_view kStreamPath = "/ws";
inline constexpr std::string_view kStatePath = "/api/v1/state";
inline constexpr std::string_view kRangesPath = "/api/v1/ranges";
inline constexpr std::string_view kLeaseholdersPath = "/api/v1/leaseholders";
inline constexpr std::string_view kTimelinePath = "/api/v1/timeline";
inline constexpr std::string_view kRecordingPath = "/api/v1/recording";
inline constexpr std::string_view kJudgementPath = "/api/v1/judgement";
inline constexpr std::string_view kReportsPath = "/api/v1/reports";
inline constexpr std::string_view kCounterPath = "/api/v1/counter";
inline constexpr std::string_view kHealthyPath = "/-/healthy";
inline constexpr std::string_view kReadyPath = "/-/ready";
inline constexpr std::string_view kReloadPath = "/-/reload";
inline constexpr std::string_view kNodesPath = "/sd";
inline constexpr std::string_view kTargetsPath = "/sd/targets";
inline constexpr std::string_view kProbePath = "/probe";

using ReplyHeaders = std::vector<std::pair<std::string, std::string>>;

struct Reply {
  int status = 200;
  std::string content_type = {};
  std::string body = {};
  ReplyHeaders headers = {};
  bool is_pending = false;      ///< This is no reply yet: ask again in a moment.
  SteadyTime waits_until = {};  ///< When a pending question stops waiting for evidence.
  /// If a pending request has had its effect, this is asked in its place.
  std::function<Reply()> resume = {};
};

[[nodiscard]] Reply json_page(const nlohmann::json& body);
/// RFC 9457. `detail` is a sentence that says what to do.
[[nodiscard]] Reply problem(int status, std::string_view code, std::string_view detail,
                            ReplyHeaders headers = {});
/// The same, with the members of `document` beside those of the problem.
[[nodiscard]] Reply problem_with(nlohmann::json document, int status, std::string_view code,
                                 std::string_view detail);
/// With the status that suits the error.
[[nodiscard]] Reply problem(const Error& error);
/// Adds the headers that every response of the exporter has.
[[nodiscard]] net::ServerReply to_server_reply(Reply reply);
/// While nothing is known that an answer could be made of.
[[nodiscard]] Reply not_yet(std::string_view what);
/// For a client that has left.
[[nodiscard]] Reply abandoned();

/// Whether an Accept-Encoding header takes gzip: named, or covered by "*", and not with q=0.
[[nodiscard]] bool accepts_gzip(std::string_view accept_encoding);
/// Compresses a long body for a client that accepts it.
void compress(Reply& reply, std::string_view accept_encoding);

/// A request whose answer may have to wait for readings.
struct Waiting {
  SteadyTime since = {};
  milliseconds most{0};  ///< Unless the request has wait_ms.

  /// Returns the pause before the next attempt, which grows with the wait.
  [[nodiscard]] SteadyTime::duration pause() const;
};

/// The cluster that a page is about.
struct Subject {
  std::shared_ptr<Cluster> cluster;
  std::string name = {};  ///< Of the target; empty for the main cluster.
  Waiting waiting = {};
};

/// A page about one cluster.
using ClusterPage = Reply (*)(const Subject& subject, Query& query);

/// Where all ranges are; of the main cluster with their leaseholders, which are then read.
[[nodiscard]] Reply ranges_page(const Subject& subject, Query& query);

/// ?label=NAME=VALUE, repeated: the alerts of Prometheus, with the selection of these labels.
[[nodiscard]] Reply alerts_page(const Subject& subject, Query& query);

/// ?since=&limit=: what happened, from the event `since` on.
[[nodiscard]] Reply timeline_page(const Subject& subject, Query& query);

/// The nodes' own metrics pages as targets for Prometheus' http_sd_configs. A node whose HTTP
/// address is unknown is left out, one that is decommissioned as well. Those of a target have its
/// name in the label `cluster`, by which the alerts tell clusters apart.
[[nodiscard]] Reply nodes_page(const Subject& subject, Query& query);

/// Returns the counter's state. With `sends`, ?node=&action= sends one of its statements instead.
[[nodiscard]] Reply counter_page(Cluster& cluster, bool sends, Query& query);

/// ?table=database.schema.table: which nodes have its leases.
[[nodiscard]] Reply leaseholders_page(const Clusters& clusters, Query& query);

/// /probe of this exporter for each target, at the address and with the scheme by which it was
/// asked, so that Prometheus needs no relabelling.
[[nodiscard]] Reply targets_page(const Targets& targets, std::string_view host, bool is_https);

/// ?from=&to=&step=, all in milliseconds: what the stream sent in that time, as NDJSON. Without
/// `from` the last 15 minutes until `to`, without `to` until now. Any thread.
[[nodiscard]] Reply recording_page(recorder::Recorder& recorder, reports::Reports& reports,
                                   Query& query, const recording::IsAbandoned& is_abandoned);

/// Of a recording that is sent to be judged, packed and unpacked: the most that the recorder
/// answers.
inline constexpr std::size_t kUploadMax = 64U << 20U;
[[nodiscard]] Reply upload_too_large();
/// The recording `body`, plain or gzip, with its judgement; as gzip if it `compresses`. It takes at
/// most 144 MiB besides the body, whose copy it has freed by `free_body`. Any thread; may take
/// seconds.
[[nodiscard]] Reply judgement_page(std::string_view body, const std::function<void()>& free_body,
                                   bool compresses, const recording::IsAbandoned& is_abandoned);
/// Judges an upload and exits, if `judgement_page` has started this program. Call it first in main.
void judge_upload_if_asked(std::span<char* const> arguments);

/// The list, or at /api/v1/reports/{id}?format= one as JSON, Markdown, JUnit XML or HTML. Any
/// thread; may take seconds.
[[nodiscard]] Reply reports_page(reports::Reports& reports, std::string_view path, Query& query,
                                 const recording::IsAbandoned& is_abandoned);
inline constexpr std::size_t kChecksMax = 64U << 10U;
[[nodiscard]] Reply checks_too_large();
/// Adds the checks in `body` to the report at `path`. Any thread.
[[nodiscard]] Reply checks_page(reports::Reports& reports, std::string_view path,
                                std::string_view body);

}  // namespace faultline::stream
