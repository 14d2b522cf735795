#include "cli/doctor/assumptions.hpp"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>
#include <utility>

#include <nlohmann/json.hpp>

#include "cli/view/words.hpp"
#include "common/base/printable.hpp"
#include "common/report/sentences.hpp"
#include "exporter/observe/evidence/range_service.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/nodes/liveness.hpp"
#include "exporter/observe/nodes/node_fields.hpp"
#include "exporter/observe/nodes/standing.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::cli {

namespace {

/// Holds what one test found: an Assumption without its name and claim.
struct Tested {
  YesNo outcome;
  std::string detail;
  bool may_change = false;
};

/// Tracks how a node's liveness record has changed while `doctor` watched.
struct Renewals {
  ClusterTime expires_at;
  milliseconds holds_most{0};  ///< The longest time that a record had left.
  std::optional<milliseconds> apart_least = {};
};

/// Holds everything that the server has answered.
struct Answers {
  DirectSource::Look now;
  std::map<NodeId, Renewals> renewals = {};
  std::map<NodeId, std::int64_t> placed_at_first = {};
  Result<sql::Rows> node_metrics = Error{};
  Result<sql::Rows> settings = Error{};
};

/// Returns how many replicas the descriptors place on each node.
std::map<NodeId, std::int64_t> placed_replicas(const observe::ImpactBasis& basis) {
  std::map<NodeId, std::int64_t> placed;
  if (basis.placement == nullptr) return placed;
  for (const auto& store : basis.placement->groups.stores()) {
    if (const auto node = observe::node_of(store.id, basis.stores))
      placed[*node] += store.voters + store.others;
  }
  return placed;
}

void note_changes(Answers& answers) {
  if (answers.placed_at_first.empty())
    answers.placed_at_first = placed_replicas(*answers.now.basis);
  const auto& readings = answers.now.readings;
  for (const auto* reading : {&readings.gossip, &readings.second_gossip}) {
    if (!*reading || !(*reading)->health.ok) continue;
    const auto& view = *(*reading)->part;
    // now() is the start of the statement, which may have read gossip only at its end.
    const auto read_by = view.database_now + observe::time_taken((*reading)->health);
    for (const auto& row : view.rows) {
      auto& seen = answers.renewals.try_emplace(row.id, Renewals{row.expires_at}).first->second;
      seen.holds_most = std::max(seen.holds_most, row.expires_at - read_by);
      if (row.expires_at <= seen.expires_at) continue;
      const auto apart = row.expires_at - std::exchange(seen.expires_at, row.expires_at);
      seen.apart_least = std::min(seen.apart_least.value_or(apart), apart);
    }
  }
}

/// An answer that we cannot use, or a table or column that is gone, shows that the server is not as
/// we assume. Other failures, such as a timeout or a missing grant, show nothing.
Tested after_failure(const Error& error) {
  const bool is_other = error.code == ErrorCode::upstream &&
                        (error.sqlstate.text().empty() || error.sqlstate.error_class() == "42");
  return {is_other ? YesNo::no : YesNo::cannot_tell, error.message};
}

Tested after_failure(const poll::ReadHealth& health) {
  return after_failure(Error{health.code, health.error, {}, health.sqlstate});
}

Tested test_key_coverage(const Answers& answers) {
  const auto& reading = answers.now.readings.placement;
  if (!reading || reading->reads == 0)
    return {YesNo::cannot_tell, "they were not read in time", true};
  const auto& health = reading->health;
  if (health.ok) return {YesNo::yes, counted(reading->part->groups.ranges(), "range")};
  return after_failure(health);
}

/// Allows some slack: a node counts its replicas every ten seconds, and drops lost replicas late.
bool differ(std::int64_t one, std::int64_t other) {
  return std::abs(one - other) > 2 + (std::max(one, other) / 20);
}

Tested test_range_counts(const Answers& answers) {
  const auto& [snapshot, basis, readings] = answers.now;
  if (const auto why = observe::doubt_of_all(*basis, snapshot->at))
    return {YesNo::cannot_tell, observe::words_of(*why)};
  auto placed = placed_replicas(*basis);
  const bool are_moving = std::ranges::any_of(placed, [&](const auto& each) {
    const auto first = answers.placed_at_first.find(each.first);
    return differ(first == answers.placed_at_first.end() ? 0 : first->second, each.second);
  });
  const auto mismatch = [&](const std::string& who, std::int64_t own, std::int64_t listed) {
    return Tested{are_moving ? YesNo::cannot_tell : YesNo::no,
                  who + " " + std::to_string(own) + ", and the descriptors " +
                      std::to_string(listed) + (are_moving ? ", while replicas are moving" : ""),
                  true};
  };
  std::int64_t replicas = 0;
  std::optional<std::int64_t> ranges = 0;  // Exactly one node counts each range in its metrics.
  for (const auto& node : snapshot->nodes) {
    if (!is_member(node)) continue;
    const auto& own = node.replication;
    ranges = ranges && own.valid && own.ranges_counted ? *ranges + *own.ranges_counted
                                                       : std::optional<std::int64_t>{};
    if (!observe::is_up(node)) continue;
    if (!node.ranges) return {YesNo::cannot_tell, node_name(node.id) + " has no count", true};
    if (differ(*node.ranges, placed[node.id]))
      return mismatch("of the replicas on " + node_name(node.id) + ", that node counts",
                      *node.ranges, placed[node.id]);
    replicas += *node.ranges;
  }
  if (const auto listed = basis->placement->groups.ranges(); ranges && differ(*ranges, listed))
    return mismatch("of the ranges, the nodes count", *ranges, listed);
  if (replicas == 0) return {YesNo::cannot_tell, "no node counts a replica", true};
  return {YesNo::yes, counted(replicas, "replica")};
}

/// Returns the metrics that `vars` lacks in words, such as "n2 has no raftlog.behind", or "".
std::string lacks(const std::string& who, const sources::NodeVars& vars, const std::string& tag) {
  const auto release = sql::parse_build_tag(tag);
  auto missing = sources::missing_gauges(vars, release);
  if (release >= sources::kCountsConnectionsSince &&
      !(vars.connections_good && vars.connections_bad))
    missing.emplace_back("rpc.connection.healthy or .unhealthy");
  return missing.empty() ? "" : who + " has no " + listed({missing.begin(), missing.end()});
}

Tested test_gauges_on_pages(const Answers& answers) {
  const auto& [snapshot, basis, readings] = answers.now;
  std::vector<NodeId> unread;
  for (const auto& node : snapshot->nodes) {
    if (!observe::may_be_up(node)) continue;
    const auto* page =
        observe::page_of(node.id, readings, readings.machine.to_observer(snapshot->at));
    if (page == nullptr || page->http.empty()) {
      unread.push_back(node.id);
    } else if (auto why = lacks(node_name(node.id), *page->vars, node.version); !why.empty()) {
      return {YesNo::no, std::move(why)};
    }
  }
  if (unread.empty() && std::ranges::any_of(snapshot->nodes, observe::may_be_up))
    return {YesNo::yes, ""};
  return {YesNo::cannot_tell,
          "no metrics were read" + (unread.empty() ? "" : " of " + node_names(unread)),
          basis->looks.pages_missing || basis->gauges.first_pages_due};
}

Tested test_gauges_in_sql(const Answers& answers) {
  const auto& [snapshot, basis, readings] = answers.now;
  const auto& rows = answers.node_metrics;
  if (!rows) return after_failure(rows.error());
  const auto own = sources::parse_node_metrics({}, *rows);
  if (!own) return {YesNo::no, own.error().message};
  // It is not known which node has answered, so only what the oldest release has is expected.
  const auto oldest = std::ranges::min(snapshot->nodes, {}, [](const NodeView& node) {
    return sql::parse_build_tag(node.version).value_or(sql::ServerVersion{INT32_MAX});
  });
  if (auto why = lacks("node_metrics", *own, oldest.version); !why.empty())
    return {YesNo::no, std::move(why)};
  const auto& status = readings.kv_status;
  if (!status->health.ok) return after_failure(status->health);
  for (const auto& one : status->part->nodes) {
    const auto* node = find_node(snapshot->nodes, one.node);
    const auto who = "the status of " + node_name(one.node);
    if (auto why = node != nullptr ? lacks(who, one.gauges, node->version) : ""; !why.empty())
      return {YesNo::no, std::move(why)};
  }
  if (!status->part->nodes.empty()) return {YesNo::yes, ""};
  return {YesNo::cannot_tell, "no node has written its status recently"};
}

/// Tests how long liveness records last. A record that lasts longer than assumed would seem newer
/// than a question. A record that is renewed less often delays or prevents a yes from `can-i`.
Tested test_liveness_pace(const Answers& answers) {
  constexpr milliseconds kHeartbeatTakes{1'000};
  std::optional<Tested> late;
  milliseconds apart_most{0};
  for (const auto& node : answers.now.basis->nodes) {
    const auto seen = answers.renewals.find(node.id);
    if (!node.is_member() || node.state == observe::NodeState::down ||
        seen == answers.renewals.end())
      continue;
    const auto& [expires_at, holds_most, apart_least] = seen->second;
    const auto name = node_name(node.id);
    const auto* view = find_node(answers.now.snapshot->nodes, node.id);
    const auto assumed = observe::record_holds(view != nullptr ? view->version : "");
    if (holds_most > assumed + timings::kClockOffsetMax) {
      return {YesNo::no, "a record of " + name + " is valid for " + report::duration(holds_most) +
                             ", and not for " + report::duration(assumed)};
    }
    if (apart_least && *apart_least <= (assumed / 2) + kHeartbeatTakes) {
      apart_most = std::max(apart_most, *apart_least);
    } else if (holds_most.count() > 0) {
      late = {YesNo::no,
              apart_least ? name + " renews its record every " + report::duration(*apart_least) +
                                ", and not every " + report::duration(assumed / 2)
                          : name + " has not renewed its record",
              true};
    }
  }
  if (late) return *late;
  if (apart_most.count() == 0) return {YesNo::cannot_tell, "no liveness record is valid"};
  return {YesNo::yes, "every " + report::duration(apart_most)};
}

Tested test_breakers(const Answers& answers) {
  const auto& [snapshot, basis, readings] = answers.now;
  std::vector<NodeId> tripped;
  std::vector<NodeId> unread;
  for (const auto& node : snapshot->nodes) {
    if (!is_member(node)) continue;
    if (!observe::is_up(node)) return {YesNo::cannot_tell, node_name(node.id) + " is not up"};
    const auto gauges =
        observe::gauges_of(node.id, readings, readings.machine.to_observer(snapshot->at));
    const auto count = gauges ? gauges->values->breakers_tripped : std::nullopt;
    if (count != 0) (count ? tripped : unread).push_back(node.id);
  }
  if (!tripped.empty())
    return {YesNo::no, nodes_with_verb(tripped, "counts", "count") + " a tripped breaker"};
  if (unread.empty()) return {YesNo::yes, ""};
  return {YesNo::cannot_tell, "that gauge was not read from " + node_names(unread)};
}

Tested test_leaders(const Answers& answers) {
  const auto& [snapshot, basis, readings] = answers.now;
  const auto count = observe::count_leaders(snapshot->nodes, snapshot->healing.catch_up.nodes,
                                            readings, readings.machine.to_observer(snapshot->at));
  if (!count) {
    return {YesNo::cannot_tell,
            "that needs leader leases, which came with v25.2, and the metrics of every node"};
  }
  const auto detail = counted(count->leaders, "leader") + " in " + counted(count->ranges, "range");
  return {count->lacks_leaders() ? YesNo::no : YesNo::yes, detail, count->lacks_leaders()};
}

Tested test_finalization_settings(const Answers& answers) {
  const auto& rows = answers.settings;
  if (!rows) return after_failure(rows.error());
  if (rows->empty())
    return {YesNo::cannot_tell,
            "the user sees none of them without " + std::string{sql::kSeesSettings.name}};
  const auto read = sources::parse_settings(rows).upgrade;
  const bool has_both = std::ranges::all_of(answers.now.snapshot->nodes, [](const NodeView& node) {
    return !observe::is_up(node) || sql::parse_build_tag(node.version) >= sql::ServerVersion{23, 2};
  });
  std::vector<std::string> missing;
  if (!read.active_version) missing.emplace_back("version");
  if (!read.preserve_downgrade_option) missing.emplace_back("cluster.preserve_downgrade_option");
  if (has_both && !read.auto_upgrade_enabled.has_value())
    missing.emplace_back("cluster.auto_upgrade.enabled");
  if (missing.empty()) return {YesNo::yes, ""};
  return {YesNo::no, "there is no " + listed(missing)};
}

/// Tests that each range is matched with the right configuration, by the nodes' own count of the
/// ranges that want more voters.
Tested test_zones(const Answers& answers) {
  const auto& [snapshot, basis, readings] = answers.now;
  const auto& reading = readings.zones;
  if (!reading || reading->reads == 0)
    return {YesNo::cannot_tell, "they were not read in time", true};
  if (!reading->health.ok) return after_failure(reading->health);
  if (const auto why = observe::doubt_of_all(*basis, snapshot->at))
    return {YesNo::cannot_tell, observe::words_of(*why)};
  if (snapshot->ranges_underreplicated != 0)
    return {YesNo::cannot_tell, "some ranges may be under-replicated"};
  std::int64_t hidden = 0;
  std::int64_t lacking = 0;
  const auto& groups = basis->placement->groups;
  observe::ReplicaPlaces{*basis}.visit(
      [](const auto& /*group*/) { return true; },
      [&](const observe::ZonedRanges& some, const observe::RangePlaces& range) {
        hidden += range.config->replicas == 0 ? some.ranges : 0;
        const bool lacks = std::ssize(groups[some.group].voters) < range.voters;
        lacking += lacks && some.zones.subzones.empty() ? some.ranges : 0;
      });
  // On a single node, replication may be switched off.
  if (lacking > 0 && basis->nodes.size() >= observe::kVotersLeast) {
    return {
        YesNo::no,
        "by them " + counted(lacking, "range") + " should have more voters, and no node says so",
        true};
  }
  return {YesNo::yes, hidden == 0 ? "" : "the user sees none for " + counted(hidden, "range")};
}

struct AssumptionTest {
  const char* name;
  const char* claim;
  Tested (*test)(const Answers&);
};

constexpr auto kAssumptionTests = std::to_array<AssumptionTest>({
    {"key_coverage", "the range descriptors cover all keys", test_key_coverage},
    {"range_counts", "the descriptors agree with the nodes' own counts", test_range_counts},
    {"gauges_on_pages", "each node serves every Raft metric over HTTP", test_gauges_on_pages},
    {"gauges_in_sql", "every Raft metric can be read over SQL", test_gauges_in_sql},
    {"liveness_pace", "every node renews its liveness record at the assumed pace",
     test_liveness_pace},
    {"breakers", "no replica's circuit breaker is tripped while the cluster is stable",
     test_breakers},
    {"raft_leaders", "every range has a Raft leader while the cluster is stable", test_leaders},
    {"zones", "the zone configurations can be read, and agree with the ranges", test_zones},
    {"finalization_settings", "the settings that finalize an upgrade can be read",
     test_finalization_settings},
});

/// Runs the code behind `can-i`. "Cannot tell" is a right answer in many states of a cluster.
Assumption test_question(ClusterSource& cluster, const ClusterSnapshot& state) {
  Assumption assumption{"question", "`can-i` gets an answer"};
  const auto node = std::ranges::find_if(state.nodes, observe::is_up);
  if (node == state.nodes.end()) {
    assumption.detail = "no node is known to be up";
    return assumption;
  }
  cluster.begin_question(std::chrono::seconds{8});
  const auto impact = cluster.ask(api::ImpactRequest{{node->id}, ImpactFault::stop});
  assumption.detail = impact ? impact->answer_sentence : impact.error().message;
  if (impact && impact->answer != YesNo::cannot_tell) assumption.outcome = YesNo::yes;
  return assumption;
}

constexpr const char* kNeedsUrl = "that needs --url";

std::string_view words_of(YesNo outcome) {
  if (outcome == YesNo::yes) return "passed";
  return outcome == YesNo::no ? "failed" : "cannot be tested here";
}

std::string sentence_of(const Assumption& one) {
  return printable(one.claim + (one.detail.empty() ? "" : ": " + one.detail));
}

}  // namespace

std::vector<Assumption> test_assumptions(ClusterSource& cluster, DirectSource* direct,
                                         const Result<ClusterSnapshot>& state,
                                         const Interrupt* interrupt) {
  constexpr std::chrono::seconds kWatchMost{25};  // Nodes count their replicas twice in this time.
  const auto deadline = std::chrono::steady_clock::now() + kWatchMost;
  std::vector<Assumption> all;
  all.reserve(kAssumptionTests.size() + 1);
  for (const auto& each : kAssumptionTests)
    all.push_back({each.name, each.claim, YesNo::cannot_tell,
                   direct == nullptr ? kNeedsUrl : "the cluster was not read"});
  if (direct == nullptr || !state || state->nodes.empty()) {
    all.push_back(test_question(cluster, state ? *state : ClusterSnapshot{}));
    return all;
  }
  Answers answers{direct->look()};
  note_changes(answers);
  answers.node_metrics = direct->query(sources::MetricsSource::kGaugesStatement);
  answers.settings = direct->query(sources::ClusterSettings::kStatement);
  auto question = test_question(cluster, *state);
  do {
    answers.now = direct->look();
    note_changes(answers);
    for (std::size_t i = 0; i < all.size(); ++i) {
      auto& one = all[i];
      auto found = kAssumptionTests.at(i).test(answers);
      one = {one.name, one.claim, found.outcome, std::move(found.detail), found.may_change};
    }
  } while (std::ranges::any_of(all, &Assumption::may_change) &&
           (interrupt == nullptr || !interrupt->seen()) && direct->keep_watching(deadline));
  all.push_back(std::move(question));
  return all;
}

std::vector<Check> check_assumptions(const std::vector<Assumption>& assumptions,
                                     const Result<ClusterSnapshot>& state) {
  const std::string send = "send us what `faultline doctor --capture FILE` saves";
  std::vector<Check> checks;
  std::set<std::string> newer;
  for (const auto& node : state ? state->nodes : std::vector<NodeView>{}) {
    if (sql::parse_build_tag(node.version) > sql::kNewestKnown) newer.insert(node.version);
  }
  if (!newer.empty()) {
    checks.push_back({Finding::warning,
                      "Faultline knows releases up to v" + std::to_string(sql::kNewestKnown.major) +
                          "." + std::to_string(sql::kNewestKnown.minor) +
                          ", and this cluster has the newer " +
                          listed({newer.begin(), newer.end()}),
                      send});
  }
  const auto broken = std::ranges::count(assumptions, YesNo::no, &Assumption::outcome);
  if (broken > 0) {
    checks.push_back({Finding::problem,
                      counted(broken, "assumption") + (broken == 1 ? " is" : " are") +
                          " false, so `can-i` may approve an unsafe stop, or never approve one",
                      "if the cluster is healthy, " + send});
  }
  return checks;
}

std::string assumptions_text(const std::vector<Assumption>& assumptions, Paint paint) {
  std::vector<std::vector<Cell>> rows{{{"RESULT"}, {"WHAT CAN-I ASSUMES"}}};
  for (const auto& one : assumptions) {
    if (one.detail == kNeedsUrl) continue;
    const auto other = one.outcome == YesNo::no ? Tone::bad : Tone::faint;
    rows.push_back(
        {{std::string{words_of(one.outcome)}, one.outcome == YesNo::yes ? Tone::good : other},
         {sentence_of(one)}});
  }
  const auto untested = std::ranges::count(assumptions, kNeedsUrl, &Assumption::detail);
  if (untested > 0) {
    rows.push_back({{"not tested", Tone::faint},
                    {counted(untested, "more assumption") + "; `doctor --url URL` tests them"}});
  }
  return table(rows, paint);
}

nlohmann::json assumptions_json(const std::vector<Assumption>& assumptions) {
  constexpr YesNoWords kResults{"cannot_be_tested", "does_not_hold", "holds"};
  auto list = nlohmann::json::array();
  for (const auto& one : assumptions) {
    list.push_back(
        {{"name", one.name}, {"result", kResults.of(one.outcome)}, {"sentence", sentence_of(one)}});
  }
  return list;
}

}  // namespace faultline::cli
