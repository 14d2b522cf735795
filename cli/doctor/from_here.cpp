#include "cli/doctor/from_here.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "cli/view/words.hpp"
#include "common/cluster/membership.hpp"
#include "exporter/sources/node_http.hpp"
#include "exporter/sql/access.hpp"
#include "exporter/sql/dialect.hpp"

namespace faultline::cli {

namespace {

using namespace std::chrono_literals;
using sql::ServerVersion;

constexpr milliseconds kReachMost{1500};
constexpr milliseconds kPageMost{2000};
constexpr std::size_t kPageLimit = 16U << 20U;
constexpr std::int64_t kDay = 86'400;

/// The first patch of each release series that limits clusters without a licence.
constexpr std::array kLimited{ServerVersion{23, 1, 29}, ServerVersion{23, 2, 15},
                              ServerVersion{24, 1, 7}, ServerVersion{24, 2, 5}};

bool is_limited(const ServerVersion& version) {
  if (version >= ServerVersion{24, 3, 0}) return true;
  return std::any_of(kLimited.begin(), kLimited.end(), [&](const ServerVersion& first) {
    return version.major == first.major && version.minor == first.minor && version >= first;
  });
}

/// Who was last refused by a node that throttles; empty: nobody.
std::string throttled_in(const ClusterSnapshot& state) {
  for (const auto& source : state.sources) {
    if (sql::is_throttled(source.error)) return "the source " + source.name;
  }
  for (const auto& node : state.nodes) {
    if (sql::is_throttled(node.probe.reason)) return "the probe";
  }
  return {};
}

}  // namespace

std::optional<std::int64_t> licence_in(std::string_view page) {
  constexpr double kSecondsMax = 1e15;
  std::optional<std::int64_t> found;
  for (auto at = page.find(kLicenceGauge); at != std::string_view::npos;
       at = page.find(kLicenceGauge, at + 1)) {
    if (at > 0 && page[at - 1] != '\n') continue;
    auto rest = page.substr(at + kLicenceGauge.size());
    rest = rest.substr(0, rest.find('\n'));
    if (rest.starts_with('{')) rest.remove_prefix(rest.rfind('}') + 1);
    if (!rest.starts_with(' ')) continue;
    double seconds = 0;
    const auto parsed = std::from_chars(rest.data() + 1, rest.data() + rest.size(), seconds);
    if (parsed.ec != std::errc{} || !(std::abs(seconds) < kSecondsMax)) continue;
    // Each virtual cluster has a series; one that knows the licence is enough.
    if (found.value_or(0) == 0) found = static_cast<std::int64_t>(seconds);
  }
  return found;
}

FromHere look_from_here(const ClusterSnapshot& state, net::AddressBook& book,
                        const net::TlsFiles& tls) {
  FromHere seen;
  net::HttpClient client{book};
  std::vector<std::int64_t> ids;
  std::vector<net::HttpRequest> greetings;
  for (const auto& node : state.nodes) {
    const auto address = node.http_address.value_or("");
    if (address.empty() || !is_member(node)) continue;
    ids.push_back(node.id.value);
    // Any reaction will do, as it is not known whether the port wants TLS.
    greetings.push_back({.endpoint = address, .greeting = "GET /health HTTP/1.0\r\n\r\n"});
  }
  const auto answers = client.call_all(greetings, std::chrono::steady_clock::now() + kReachMost);
  const SystemClock clock;
  sources::NodeHttp nodes{book, tls, clock};
  const auto deadline = std::chrono::steady_clock::now() + kPageMost;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (!answers[i]) seen.unreachable[ids[i]] = answers[i].error().message;
    if (!answers[i] || seen.licence_seconds) continue;
    const auto request = nodes.request(greetings[i].endpoint, "/_status/vars", kPageLimit);
    if (!request) continue;
    const auto page = client.call(*request, deadline);
    if (!page) seen.page_error = page.error().message;
    if (page && page->status == 200) seen.licence_seconds = licence_in(page->body);
  }
  return seen;
}

std::vector<Check> check_reach(const ClusterSnapshot& state, const FromHere& seen) {
  std::vector<Check> checks;
  for (const auto& node : state.nodes) {
    const auto found = seen.unreachable.find(node.id.value);
    // A node that is down is reported as such.
    if (found == seen.unreachable.end() || node.process.state != ProcessState::reachable) continue;
    checks.push_back({Finding::warning,
                      node_name(NodeId{found->first}) + " cannot be reached from this machine (" +
                          found->second + ")",
                      "use an address that this machine can reach, if you need its console"});
  }
  // The nodes have their certificates from one source, so one line is enough.
  std::vector<std::string> errors{seen.page_error};
  for (const auto& node : state.nodes) {
    if (node.process.untrusted) errors.push_back(node.process.reason);
  }
  for (const auto& error : errors) {
    const auto at = error.find(kCertificateProblem);
    if (at == std::string::npos) continue;
    const auto advice = error.find("; ", at);
    checks.push_back(
        {Finding::warning,
         "an HTTP port is not trusted, so readiness is unknown: " + error.substr(at, advice - at),
         advice == std::string::npos ? "" : error.substr(advice + 2)});
    break;
  }
  return checks;
}

Check check_licence(const ClusterSnapshot& state, const std::optional<std::int64_t>& seconds) {
  constexpr const char* kInstall = "run SET CLUSTER SETTING enterprise.license = 'KEY'";
  if (const auto who = throttled_in(state); !who.empty()) {
    return {
        Finding::problem,
        "the cluster is throttled: a node has refused " + who +
            ", because it allows 5 open transactions only",
        std::string{kInstall} + "; a Free or Trial licence must also be able to send telemetry"};
  }
  if (state.cluster.simulated) {
    return {Finding::ok, "a simulated cluster needs no licence", ""};
  }
  const auto build = state.cluster.version.value_or("");
  auto version = sql::parse_server_version(build);
  if (!version) version = sql::parse_build_tag(build);
  const auto tag = version
                       ? "v" + std::to_string(version->major) + "." +
                             std::to_string(version->minor) + "." + std::to_string(version->patch)
                       : std::string{"CockroachDB"};
  if (version && !is_limited(*version)) return {Finding::ok, tag + " needs no licence", ""};
  if (!seconds) {
    return {Finding::warning, "the licence is unknown: no node's metrics can be read from here",
            "run SHOW CLUSTER SETTING enterprise.license"};
  }
  if (*seconds > 0) {
    const bool soon = *seconds < 30 * kDay;
    return {soon ? Finding::warning : Finding::ok,
            "the licence is valid for " + counted(*seconds / kDay, "day"),
            soon ? "renew it before it ends" : ""};
  }
  const auto sentence = *seconds == 0 ? "there is no licence: " + tag +
                                            " allows 5 open transactions only, from the 8th day on"
                                      : "the licence expired " + counted(-*seconds / kDay, "day") +
                                            " ago: unless it is a paid one, " + tag +
                                            " allows 5 open transactions only, after 7 or 30 days";
  return {Finding::warning, sentence + ", which looks like an outage", kInstall};
}

}  // namespace faultline::cli
