#include "exporter/http/routes.hpp"

#include <algorithm>
#include <array>
#include <exception>

#include "common/api/codec.hpp"
#include "common/api/exporter.hpp"
#include "common/base/text.hpp"
#include "common/cluster/identity.hpp"
#include "common/net/address_book.hpp"
#include "common/net/allowed_host.hpp"
#include "common/report/tables.hpp"
#include "common/wire/json_write.hpp"
#include "exporter/http/question_pages.hpp"

namespace faultline::stream {

namespace {

/// Null: the path is of no such page.
ClusterPage cluster_page(std::string_view path) {
  if (path == kRangesPath) return ranges_page;
  if (path == AlertsView::kPath) return alerts_page;
  if (path == kTimelinePath) return timeline_page;
  return path == kNodesPath ? nodes_page : question_page(path);
}

constexpr const char* kText = "text/plain; charset=utf-8";
constexpr const char* kMetrics = "text/plain; version=0.0.4; charset=utf-8";
constexpr const char* kFrozen =
    "its data is old, because it has made no progress for more than 20 s; restart it";

bool is_at_or_below(std::string_view path, std::string_view top) {
  return path == top || (path.starts_with(top) && path[top.size()] == '/');
}

/// All but "/" and the metrics, whose path is an option.
bool is_page(std::string_view path) {
  constexpr std::array pages{
      kStreamPath,  kStatePath, kLeaseholdersPath,          kTargetsPath,           kProbePath,
      kHealthyPath, kReadyPath, api::ExporterAccess::kPath, api::GateStatus::kPath, kCounterPath};
  return Routes::is_history(path) || Routes::is_reservation(path) ||
         cluster_page(path) != nullptr ||
         std::find(pages.begin(), pages.end(), path) != pages.end();
}

/// Fails with the collectors that exist. They are unknown before the first snapshot.
Status check_collectors(const Collect& collect, Cluster& cluster) {
  const SnapshotPtr latest = cluster.board().latest();
  if (!latest) return kDone;
  std::string names;
  for (const auto& source : latest->sources) add_item(names, ", ", source.name);
  for (const auto& name : collect) {
    if (std::ranges::count(latest->sources, name, &SourceHealth::name) > 0) continue;
    return Error{ErrorCode::invalid,
                 "has \"" + name + "\", which is not an active collector; use " + names,
                 "collect[]"};
  }
  return kDone;
}

Reply use_methods(const std::string& first, const std::string& second = "") {
  const bool two = !second.empty();
  return problem(405, "method_not_allowed", "use " + first + (two ? " or " : "") + second,
                 {{"Allow", first + (two ? ", " : "") + second}});
}

/// Relative, so that it also works below a path of a proxy.
std::string link_to(std::string_view path, std::string_view what) {
  std::string item = "<li><a href=\".";
  item.append(path).append("\">").append(path).append("</a> ").append(what).append("</li>\n");
  return item;
}

/// The judge's headline, in HTML.
std::string verdict_paragraph(const observe::SnapshotBoard& board) {
  if (board.is_frozen()) return std::string{"<p>Not healthy: "} + kFrozen + ".</p>\n";
  const SnapshotPtr latest = board.latest();
  const Headline headline = latest ? latest->judgement.headline : Headline{};
  return "<p><strong>" + report::escape(headline.title) + "</strong><br>" +
         report::escape(headline.text) + "</p>\n";
}

std::string page_paragraph(const StreamOptions& options) {
  const auto& origins = options.allowed_origins;
  const std::string url =
      report::escape(options.page_url.empty() && !origins.empty() ? origins[0] : options.page_url);
  if (!url.empty()) return "<p>The web UI: <a href=\"" + url + "\">" + url + "</a></p>\n";
  return "<p>This is not Faultline's web UI. <code>faultline up --url postgresql://…</code> starts "
         "an exporter with one; <code>--web.page-url</code> links to one that runs.</p>\n";
}

}  // namespace

Routes::Routes(const StreamOptions& options, Clusters clusters, RenderMetrics render_metrics,
               Logger log, Reload reload, History history)
    : options_(options),
      clusters_(std::move(clusters)),
      render_metrics_(std::move(render_metrics)),
      log_(std::move(log)),
      reload_(std::move(reload)),
      history_(history) {
  for (const auto& address : options_.listen_addresses)
    hosts_.emplace_back(net::without_port(address));
  for (const auto& origin : options_.allowed_origins)
    hosts_.emplace_back(net::host_of_origin(origin));
}

bool Routes::is_host_allowed(std::string_view path, std::string_view host) const {
  if (listens_beyond_loopback_ && path != kStreamPath && !path.starts_with("/api/")) return true;
  // An attacker cannot rebind an IP address; programs that speak HTTP/1.0 may send no Host.
  const std::string name{host_in(host)};
  return host.empty() || net::is_numeric(name) || net::host_is_allowed(host, hosts_) ||
         net::host_is_allowed(host, options_.allowed_hosts);
}

Reply Routes::answer(const Request& request) {
  try {
    Reply reply = page(request);
    // A judged recording is compressed while it is made.
    if (reply.status == 200 && request.path != kJudgementPath)
      compress(reply, request.accept_encoding);
    return reply;
  } catch (const std::exception& error) {
    log_.error("route failed", {{"path", request.path}, {"error", error.what()}});
    return problem(500, "internal", "internal error, see the log");
  }
}

bool Routes::is_history(std::string_view path) {
  return path == kRecordingPath || path == kJudgementPath || is_at_or_below(path, kReportsPath);
}

bool Routes::is_reservation(std::string_view path) {
  return is_at_or_below(path, api::ReserveRequest::kPath);
}

bool Routes::can_change(std::string_view path) {
  return is_reservation(path) || is_report(path) || path == kCounterPath || path == kReloadPath;
}

bool Routes::is_report(std::string_view path) {
  return is_at_or_below(path, kReportsPath) && path.size() > kReportsPath.size() + 1;
}

Reply Routes::page(const Request& request) {
  const auto& path = request.path;
  if (path == kReloadPath) return reload(request.method);
  if (is_reservation(path)) return reservations(request);
  if (path == kCounterPath) return counter(request);
  if (path == kJudgementPath) {
    if (request.method != "POST") return use_methods("POST");
    return judgement_page(request.body, request.free_body, accepts_gzip(request.accept_encoding),
                          request.is_abandoned);
  }
  if (is_report(path) && request.method == "POST" && history_.reports != nullptr)
    return checks_page(*history_.reports, path, request.body);
  const bool exists = path == "/" || path == options_.telemetry_path || is_page(path);
  if (!exists) return problem(404, "not_found", "unknown route; / lists all routes");
  if (request.method != "GET" && request.method != "HEAD") return use_methods("GET", "HEAD");
  if (path == "/") return landing();
  if (path == kHealthyPath) return healthy();
  if (path == kReadyPath) return ready();
  if (path == api::ExporterAccess::kPath) {
    return json_page(
        api::encode(api::ExporterAccess{options_.tokens.has_value(), listens_beyond_loopback_}));
  }
  if (path == api::GateStatus::kPath) return json_page(api::encode(clusters_.gate()));
  if (path == kTargetsPath) return targets_page(*targets(), request.host, request.is_https);
  if (path == kStreamPath && !has_main()) {
    return problem(404, "not_found",
                   "there is no main cluster to stream; this requires "
                   "--cockroach.sql");
  }
  if (path == kStreamPath) {
    return problem(426, "upgrade_required", "this path serves a WebSocket",
                   {{"Upgrade", "websocket"}});
  }
  Query query{request.query};
  if (path == options_.telemetry_path) return metrics(query);
  if (path == kLeaseholdersPath) return leaseholders_page(clusters_, query);
  if (is_history(path)) return history(request, query);

  const auto subject = subject_of(path, query);
  if (!subject) return problem(subject.error());
  if (path == kStatePath) return state(*subject->cluster, request.if_none_match);
  if (path == kProbePath) {
    const auto collect = query.all("collect[]");
    const auto known = check_collectors(collect, *subject->cluster);
    if (!known) return problem(known.error());
    return {.content_type = kMetrics, .body = subject->cluster->render_metrics(collect)};
  }
  return cluster_page(path)({subject->cluster, subject->name, request.waiting}, query);
}

std::shared_ptr<const Targets> Routes::targets() const {
  return clusters_.targets ? clusters_.targets() : std::make_shared<const Targets>();
}

Result<Subject> Routes::subject_of(std::string_view path, Query& query) const {
  const auto name = query.one("target");
  if (query.error()) return *query.error();
  if (!name && has_main() && path != kProbePath) {
    return Subject{{std::shared_ptr<void>{}, &clusters_.main}};  // Not ours: it outlives us.
  }
  const auto all = targets();
  if (all->empty()) {
    return Error{ErrorCode::not_found, "there are no targets; add them to --targets.file"};
  }
  const auto found = all->find(name.value_or(""));
  if (found != all->end()) return Subject{found->second, *name};
  std::string names;
  for (const auto& [each, cluster] : *all) add_item(names, ", ", each);
  if (name && !name->empty()) {
    return Error{ErrorCode::not_found, "unknown target \"" + *name + "\"; use " + names};
  }
  return Error{ErrorCode::invalid,
               "is missing; say which, as " + std::string{path} + "?target=" + all->begin()->first +
                   "; there are " + names,
               "target"};
}

Reply Routes::metrics(Query& query) const {
  if (query.error()) return problem(*query.error());
  if (!query.all("target").empty()) {
    return problem(
        400, "invalid",
        "this route shows the main cluster only; use " + std::string{kProbePath} + " for a target");
  }
  const auto collect = query.all("collect[]");
  const auto known = check_collectors(collect, clusters_.main);
  if (!known) return problem(known.error());
  return {.content_type = kMetrics, .body = render_metrics_(collect)};
}

Reply Routes::state(Cluster& cluster, std::string_view if_none_match) {
  cluster.look();
  if (cluster.board().is_frozen()) return problem(503, "frozen", kFrozen);
  const SnapshotPtr latest = cluster.board().latest();
  if (!latest) return not_yet("nothing has been read from the cluster yet");
  // Weak: the same state, compressed or not.
  const std::string tag = "W/\"" + latest->boot + "-" + std::to_string(latest->seq) + "\"";
  Reply reply{.content_type = "application/json", .headers = {{"ETag", tag}}};
  if (if_none_match == tag) {
    reply.status = 304;
    return reply;
  }
  if (state_of_ != latest) {
    state_text_ = wire::dump(wire::to_json(*latest));
    state_of_ = latest;
  }
  reply.body = state_text_;
  return reply;
}

Reply Routes::history(const Request& request, Query& query) const {
  if (history_.recorder == nullptr || history_.reports == nullptr) {
    return problem(404, "not_found", "this exporter records nothing");
  }
  if (!query.all("target").empty()) {
    return problem(404, "not_found",
                   "recordings and reports exist only for the main cluster; give a cluster of "
                   "--targets.file an exporter of its own to get them");
  }
  return request.path == kRecordingPath
             ? recording_page(*history_.recorder, *history_.reports, query, request.is_abandoned)
             : reports_page(*history_.reports, request.path, query, request.is_abandoned);
}

Reply Routes::reservations(const Request& request) const {
  const auto below = request.path.substr(api::ReserveRequest::kPath.size());
  const bool reads = request.method == "GET" || request.method == "HEAD";
  if (below.empty() && !reads && request.method != "POST") return use_methods("GET", "POST");
  if (!below.empty() && request.method != "DELETE" && request.method != "POST")
    return use_methods("DELETE", "POST");
  Query query{request.query};
  auto subject = subject_of(request.path, query);
  if (!subject) return problem(subject.error());
  subject->waiting = request.waiting;
  if (below.empty()) return reads ? reservations_page(*subject) : reserve_page(*subject, query);
  const std::string id{below.substr(1)};
  return request.method == "POST" ? renew_page(*subject, id, query) : release_page(*subject, id);
}

Reply Routes::counter(const Request& request) const {
  const bool sends = request.method == "POST";
  if (!sends && request.method != "GET" && request.method != "HEAD")
    return use_methods("GET", "POST");
  Query query{request.query};
  return counter_page(clusters_.main, sends, query);
}

Reply Routes::reload(std::string_view method) const {
  if (method != "POST" && method != "PUT") return use_methods("POST", "PUT");
  if (!options_.enable_lifecycle || !reload_) {
    return problem(403, "forbidden",
                   "reloading over HTTP requires --web.enable-lifecycle; SIGHUP always works");
  }
  if (const auto status = reload_(); !status)
    return problem(500, to_string(status.error().code), status.error().message);
  return {.content_type = kText, .body = "Reloaded.\n"};
}

Reply Routes::healthy() const {
  const auto all = targets();
  const auto is_frozen = [](const auto& target) { return target.second->board().is_frozen(); };
  if ((has_main() && clusters_.main.board().is_frozen()) || std::ranges::any_of(*all, is_frozen))
    return {.status = 503,
            .content_type = kText,
            .body = std::string{"Not healthy: "} + kFrozen + ".\n"};
  return {.content_type = kText, .body = "Healthy.\n"};
}

Reply Routes::ready() const {
  const auto was_read = [](Cluster& cluster) {
    const SnapshotPtr latest = cluster.board().latest();
    return latest && !latest->nodes.empty();  // An answer of chaosd alone names no node.
  };
  const auto all = targets();
  // Without a main cluster one target is enough: another that does not answer must not hide it.
  const bool ready = has_main() ? was_read(clusters_.main)
                                : std::any_of(all->begin(), all->end(), [&](const auto& item) {
                                    return was_read(*item.second);
                                  });
  if (ready) return {.content_type = kText, .body = "Ready.\n"};
  const bool begins = has_main() && !clusters_.main.board().latest();
  return {.status = 503,
          .content_type = kText,
          .body = begins ? "No snapshot yet.\n"
                         : "No node is known yet: the cluster does not respond.\n"};
}

Reply Routes::landing() const {
  std::string body =
      "<!DOCTYPE html>\n<html lang=\"en\">\n<title>Faultline exporter</title>\n"
      "<h1>Faultline exporter</h1>\n<p>The state of a CockroachDB cluster, for "
      "Prometheus and for people.</p>\n";
  if (has_main()) {
    body += verdict_paragraph(clusters_.main.board()) + page_paragraph(options_);
  }
  body += "<ul>\n";
  body += link_to(options_.telemetry_path,
                  has_main() ? "the metrics" : "the metrics of the exporter itself");
  if (has_main()) {
    body += link_to(kStatePath, "the newest snapshot as JSON");
    body += link_to(kRangesPath, "where the ranges are");
    body += link_to(AlertsView::kPath, "the alerts of your Prometheus, with --prometheus.address");
    body += link_to("/api/v1/impact?nodes=1", "what the loss of node 1 would do to the ranges");
    body += link_to("/api/v1/decommission?nodes=1", "whether the others can take its replicas");
    body += link_to(api::RestartPlanRequest::kPath, "batches of nodes that can be down together");
    body += link_to(api::SurvivalRequest::kPath, "which losses each database survives");
    body += link_to(api::kOverviewPath, "which nodes could stop, based on current data");
    body += link_to(api::ReserveRequest::kPath, "who has reserved which nodes");
    body += link_to("/api/v1/leaseholders?table=system.public.users",
                    "which nodes hold the leases of a table");
    body +=
        link_to(kNodesPath, "the nodes' own metrics endpoints, for Prometheus' http_sd_configs");
    body += link_to(kTimelinePath, "what happened, as JSON: <code>?since=ID&amp;limit=N</code>");
    body += link_to(kReportsPath,
                    "a report for each incident: <code>/ID?format=json|md|junit|html</code>");
  }
  if (clusters_.main.counter() != nullptr)
    body += link_to(kCounterPath, "the counter for trying both sides of a partition");
  const auto all = targets();  // Held: a reload may put others in their place.
  for (const auto& [name, target] : *all) {
    // Names are of letters, digits, dots, dashes and underscores: nothing to escape.
    body += link_to(std::string{kProbePath} + "?target=" + name, "the metrics of " + name);
    body += link_to(std::string{kStatePath} + "?target=" + name, "its newest snapshot");
  }
  body += link_to(kTargetsPath, "the targets, for Prometheus' http_sd_configs");
  body += link_to(api::ExporterAccess::kPath, "whether reserving nodes needs a token");
  body += link_to(api::GateStatus::kPath, "whether the gate for Kubernetes protects the nodes");
  body += link_to(kHealthyPath, "whether the exporter is making progress");
  body += link_to(kReadyPath, "whether it has read anything");
  if (has_main()) {
    body +=
        "<li><code>/ws</code> the stream: a WebSocket, complete snapshots without subprotocol, "
        "deltas and events with <code>faultline.v1</code></li>\n";
  }
  return {.content_type = "text/html; charset=utf-8",
          .body = body + "</ul>\n",
          .headers = {{"Content-Security-Policy",
                       "default-src 'none'; base-uri 'none'; form-action 'none'; "
                       "frame-ancestors 'none'"},
                      {"Referrer-Policy", "no-referrer"}}};
}

Status check_telemetry_path(std::string_view path) {
  const auto plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view{"/-._~"}.find(c) != std::string_view::npos;
  };
  const bool usable = path.size() > 1 && path.front() == '/' &&
                      std::all_of(path.begin(), path.end(), plain) && path != kReloadPath &&
                      !is_page(path);
  if (usable) return kDone;
  return Error{ErrorCode::invalid,
               "--web.telemetry-path must be a path such as /metrics that no other route has, of "
               "letters, digits and -._~/ only",
               "--web.telemetry-path"};
}

}  // namespace faultline::stream
