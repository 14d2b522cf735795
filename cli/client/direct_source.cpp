#include "cli/client/direct_source.hpp"

#include <algorithm>
#include <utility>

#include "common/wire/json_write.hpp"
#include "exporter/observe/node_fields.hpp"
#include "exporter/sources/dialect.hpp"
#include "exporter/sources/gateway_session.hpp"

namespace faultline::cli {

DirectSource::DirectSource(exporter::ClusterConfig cluster, Patience patience)
    : patience_(std::move(patience)), cluster_("", std::move(cluster), {book_, clock_, collect_}) {
  cluster_.board().subscribe([this](const auto&, const auto&) { published_.ring(); });
}

Result<nlohmann::json> DirectSource::state() {
  if (!std::exchange(started_, true)) cluster_.start();
  const SteadyTime deadline = clock_.steady() + patience_.longest;
  auto snapshot = cluster_.board().latest();
  while ((!snapshot || !patience_.enough(*snapshot)) && clock_.steady() < deadline) {
    published_.wait({}, deadline);
    snapshot = cluster_.board().latest();
  }
  if (snapshot && !snapshot->nodes.empty()) return wire::to_json(*snapshot);
  std::string why;
  if (snapshot) {
    for (const auto& source : snapshot->sources) {
      // Why SQL fails says more than what is missing because of that.
      const bool better = why.empty() || source.name == "gossip";
      if (better && !source.error.empty()) why = " (" + source.error + ")";
    }
  }
  const bool says_what_to_do =
      why.find("--cockroach.") != std::string::npos || why.find(": run ") != std::string::npos;
  return Error{ErrorCode::unavailable,
               "the cluster cannot be read at " + cluster_.config().sql.front() + why +
                   (says_what_to_do ? "" : "; check the --cockroach flags")};
}

Result<std::vector<std::string>> DirectSource::refusals() {
  constexpr milliseconds kMost{3000};
  const auto& config = cluster_.config();
  const poll::Wakeup never;
  Result<std::vector<std::string>> found = Error{};
  for (const auto& address : config.sql) {
    sql::PqxxSession session{
        address, {.login = config.login, .settings = config.session_settings}, book_, never};
    found = sql::refusals(session, std::chrono::steady_clock::now() + kMost);
    if (found) break;
  }
  return found;
}

Result<nlohmann::json> DirectSource::impact_of_stop(const std::vector<std::int64_t>& nodes) {
  observe::ImpactQuestion question{{}, ImpactFault::stop, {}};
  for (const auto id : nodes) question.nodes.push_back(NodeId{id});
  std::sort(question.nodes.begin(), question.nodes.end());
  const auto basis = cluster_.board().basis();
  if (!basis) return Error{ErrorCode::unavailable, "nothing was read from the cluster"};
  const auto impact = observe::impact(*basis, question, clock_.wall());
  if (!impact) return impact.error();
  return wire::to_json(*impact);
}

bool is_judged(const ClusterSnapshot& snapshot) {
  const auto verdict = snapshot.verdict.state;
  const bool is_certain = verdict == VerdictState::available || verdict == VerdictState::degraded ||
                          verdict == VerdictState::unavailable;
  return is_certain && snapshot.verdict.computed.valid;
}

bool is_read(const ClusterSnapshot& snapshot) {
  const auto not_yet = [&](const std::string& error) {
    // Two sessions want the same node: the second one's turn comes if the first is refused.
    const bool waits = snapshot.nodes.empty() && error == sources::kNoOtherNode;
    return waits || error == poll::ReadHealth{}.error;
  };
  const bool all_asked = std::none_of(snapshot.nodes.begin(), snapshot.nodes.end(), [](auto& node) {
    return node.process.reason == observe::kNotProbed;
  });
  // The first read includes the login, and may miss its deadline where the second does not.
  const bool gossip_fails = std::any_of(snapshot.sources.begin(), snapshot.sources.end(),
                                        [](auto& one) { return one.name == "gossip" && !one.ok; });
  if (gossip_fails && !snapshot.nodes.empty()) return false;
  return all_asked &&
         std::all_of(snapshot.sources.begin(), snapshot.sources.end(), [&](const auto& source) {
           return source.ok || !source.off.empty() || !not_yet(source.error);
         });
}

}  // namespace faultline::cli
