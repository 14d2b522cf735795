#include "judge/headline/headline.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/links.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_names.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/problem_kinds.hpp"
#include "common/cluster/timings.hpp"
#include "common/report/sentences.hpp"
#include "judge/clients/clients.hpp"
#include "judge/headline/rebuild_headline.hpp"
#include "judge/nodes/maintenance.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

/// Holds the inputs of the headline rules.
struct Facts {
  const ClusterSnapshot& snapshot;
  const Sample& sample;
  const Headline& shown;
  const Reconnection& reconnection;
  ClientSource source = ClientSource::none;
  bool failing = false;
  std::vector<NodeId> nodes = {};  ///< The nodes that are gone or do not answer.
  std::string who = {};            ///< Words such as "n2 is down"; empty if no node is.
  bool leases_held = false;        ///< One of `nodes` may still hold its leases.

  [[nodiscard]] std::string verdict() const { return sentence(snapshot.verdict.sentence); }
};

using Code = HeadlineCode;
using Found = std::optional<Headline>;

/// Names the faults that have been open for at least `least`: "kill n2 and latency on n3".
std::string open_fault_words(const Facts& facts, milliseconds least) {
  FaultGroup open;
  for (const auto& fault : facts.snapshot.faults) {
    const auto age = std::chrono::abs(facts.snapshot.at - fault.created_at);
    if (is_open(fault.state) && age >= least) open.push_back(&fault);
  }
  std::vector<std::string> names;
  for (const auto& group : groups_of(open)) {
    names.push_back(line_of(group, LineCode::fault_began, {}, facts.snapshot.nodes).sentence);
    names.back().replace(0, 1, lower(names.back().substr(0, 1)));
    if (const auto delay = delay_of(group); !delay.empty()) names.back() += " (" + delay + ")";
  }
  return listed(names);
}

bool tables_are_known(const Facts& facts) {
  return facts.snapshot.judgement.tables_with_quorum != Availability::unknown;
}

/// Returns whether a node is missing of which `headline` did not know, while quorum is in doubt.
bool is_overtaken(const Headline& headline, const Facts& facts) {
  return !facts.sample.seems_to_have_quorum() && std::ranges::any_of(facts.nodes, [&](NodeId id) {
    return std::ranges::count(headline.nodes, id) == 0;
  });
}

/// Says whether tables are available, for use while no range is known to have lost quorum.
std::string availability_words(const Facts& facts) {
  if (tables_are_known(facts)) return "every table is available";
  return facts.snapshot.judgement.ranges_without_quorum ? "writes may wait" : "checking quorum";
}

Found no_node_answers(const Facts& facts) {
  if (facts.snapshot.verdict.state != VerdictState::unreachable) return std::nullopt;
  return Headline{Code::unreachable, Tone::hurt, false, "No node answers", facts.verdict(), {}};
}

/// Reports a loss of quorum in one sentence. The title counts the user's tables, and the list of
/// them is in the snapshot.
Found quorum_is_lost(const Facts& facts) {
  const auto& sample = facts.sample;
  if (sample.without_quorum.value_or(0) == 0) return std::nullopt;
  const auto& outage = sample.outage;
  const auto number = outage.tables_unavailable;
  const bool at_least = facts.snapshot.judgement.at_least;
  const std::string ranges = ranges_have(*sample.without_quorum, at_least) + " no quorum";
  const bool may_be_more = !outage.tables_total || (at_least && number < outage.tables_total);
  std::string title = capital(ranges);
  std::string text = facts.who;
  if (number > 0) {
    title = (may_be_more && number > 2 ? "At least " : "") + table_words(outage.tables, number) +
            (number == 1 ? " is" : " are") + " unavailable";
    add_item(text, ": ", ranges);
    if (!outage.tables_total && number <= 2) text += ", and other tables may share them";
  }
  // Once every table is unavailable, it no longer matters what else has stopped.
  if (!outage.system.empty() && (number == 0 || number != outage.tables_total))
    text += (number > 0     ? "; that also stops "
             : text.empty() ? "This stops "
                            : ", which stops ") +
            listed(outage.system);
  if (outage.tables_total && may_be_more) {
    if (number <= 2)
      add_item(text, "; ",
               number == 0 ? "your tables may be affected" : "other tables may be affected");
  } else if (number == 0 && outage.tables_total > 0) {
    add_item(text, "; ",
             outage.probe_table ? "Faultline's test table is affected, but none of your tables"
                                : "no range of your tables has lost quorum");
  }
  return Headline{Code::quorum_lost, Tone::hurt,     false,
                  std::move(title),  sentence(text), facts.nodes};
}

/// Reports tables that are measured to be unavailable, although no loss of quorum is counted.
Found tables_are_silent(const Facts& facts) {
  const auto& checks = facts.snapshot.table_checks;
  if (!checks || checks->tables_silent == 0) return std::nullopt;
  const auto& outage = facts.snapshot.outage;
  const auto number = outage.tables_unavailable;
  // After a loss of quorum, the outage goes on until the tables answer again.
  return Headline{
      facts.shown.code == Code::quorum_lost ? Code::quorum_lost : Code::quorum_suspected,
      Tone::hurt,
      false,
      table_words(outage.tables, number) + (number == 1 ? " is" : " are") + " unavailable",
      facts.verdict(),
      facts.nodes};
}

/// Applies when the nodes have said why they do not serve, and it is not a lack of quorum.
Found nodes_do_not_serve(const Facts& facts) {
  const auto& problems = facts.snapshot.problems;
  const bool is_outage = facts.snapshot.verdict.state == VerdictState::unavailable;
  if (!problems || problems->empty() || (facts.sample.without_quorum && !is_outage))
    return std::nullopt;
  for (const auto& one : *problems) {
    const auto& kind = kind_of(one.code);
    if (!kind.headline.empty() && (&one == &problems->front() || kind.is(ProblemKind::absence)))
      return Headline{Code::not_known,      Tone::hurt, true, std::string{kind.headline},
                      sentence(one.detail), one.nodes};
  }
  return std::nullopt;
}

Found quorum_is_suspected(const Facts& facts) {
  if (facts.sample.quorum != Quorum::suspected) return std::nullopt;
  const bool is_sure = facts.snapshot.verdict.cannot_serve;
  const auto* title =
      is_sure ? "Some ranges cannot serve requests" : "At least one range seems to have no quorum";
  return Headline{Code::quorum_suspected, Tone::hurt, !is_sure, title,
                  facts.verdict(),        facts.nodes};
}

Found reads_were_stale(const Facts& facts) {
  constexpr std::chrono::minutes kIsNews{15};
  const auto& ledger = facts.sample.ledger;
  if (!ledger || !ledger->stale_at || facts.snapshot.at - *ledger->stale_at > kIsNews) {
    return std::nullopt;
  }
  return Headline{
      Code::stale_reads,
      Tone::hurt,
      false,
      "Reads have returned stale data",
      "A test read missed a write that the database had acknowledged, and a later read found it. " +
          facts.verdict(),
      {}};
}

/// Applies when test writes fail only because of where Faultline's own tables are.
Found own_tables_are_lost(const Facts& facts) {
  if (!facts.sample.own_tables_lost || facts.sample.without_quorum != 0) return std::nullopt;
  std::string title = facts.who;
  add_item(title, "; ", "only Faultline's own tables have no quorum");
  return Headline{Code::node_down,
                  Tone::risk,
                  false,
                  capital(title),
                  "Every range of your tables has quorum. Do not stop another node.",
                  facts.nodes};
}

/// Applies from the loss of a node until clients are served again. Whether clients fail meanwhile
/// depends on the leases that the node held, so both cases have the same words.
Found leases_move(const Facts& facts) {
  const auto& checks = facts.snapshot.table_checks;
  const bool tables_pause = checks && checks->tables_paused > 0;
  const bool goes_on = facts.shown.code == Code::leases_moving &&
                       (facts.failing || tables_pause || !facts.sample.without_quorum);
  const bool is_new = facts.shown.code != Code::node_down || facts.shown.nodes != facts.nodes;
  if (facts.nodes.empty() || !(goes_on || (facts.leases_held && is_new))) return std::nullopt;
  const bool hurts = facts.failing || (goes_on && facts.shown.tone == Tone::hurt);
  return Headline{Code::leases_moving,
                  hurts ? Tone::hurt : Tone::risk,
                  true,
                  capital(facts.who) + ": clients may wait",
                  "A range that has lost its leaseholder waits until another node takes the lease.",
                  facts.nodes};
}

Found one_side_writes(const Facts& facts) {
  const auto& partition = facts.sample.partition;
  if (!partition || partition->sides.size() != 2 || !facts.sample.seems_to_have_quorum())
    return std::nullopt;
  const Side& larger = partition->sides.front();
  const Side& smaller = partition->sides.back();
  if (larger.state != SideState::serves || smaller.state != SideState::refuses) return std::nullopt;
  const auto cut_off = named_nodes(smaller.nodes, facts.snapshot.nodes).with("is", "are");
  return Headline{Code::clients_fail,
                  Tone::hurt,
                  false,
                  capital(cut_off) + " isolated: only " + larger.name + " can write",
                  partition->sentence,
                  facts.nodes};
}

Found nodes_reconnect(const Facts& facts) {
  if (facts.reconnection.awaited().empty()) return std::nullopt;
  const auto& nodes = facts.reconnection.nodes();
  const bool commits = facts.snapshot.judgement.tables_with_quorum == Availability::one_side;
  return Headline{
      facts.failing ? Code::clients_fail : Code::node_down,
      facts.failing ? Tone::hurt : Tone::risk,
      true,
      capital(named_nodes(nodes, facts.snapshot.nodes).with("is", "are")) + " reconnecting",
      std::string{"The partition has ended. "} +
          (commits ? "The majority side keeps serving. " : "") +
          "A node counts as isolated until it is seen to serve requests again.",
      nodes};
}

/// Applies when nodes are back, but the verdict still follows gauges that do not show that yet.
Found gauges_lag(const Facts& facts) {
  const auto& nodes = facts.reconnection.returned();
  const auto& judgement = facts.snapshot.judgement;
  const bool lags =
      !failing_links(facts.snapshot.connectivity).empty() || !facts.sample.without_quorum;
  if (nodes.empty() || !lags || !facts.nodes.empty() || judgement.ranges_without_quorum != 0 ||
      judgement.tables_with_quorum != Availability::available) {
    return std::nullopt;
  }
  const auto who = capital(named_nodes(nodes, facts.snapshot.nodes).with("is", "are"));
  return Headline{
      Code::replicas_missing,
      Tone::risk,
      true,
      who + " back; every table is available",
      "The nodes' metrics do not show that yet. Another node may not be safe to stop now.",
      nodes};
}

/// Applies when every range has a majority of live nodes, but not all of them acknowledge writes.
Found writes_stall(const Facts& facts) {
  const auto& verdict = facts.snapshot.verdict;
  const auto& stuck = verdict.stuck_nodes;
  if (stuck.empty() && verdict.ranges_may_stall.value_or(0) == 0) return std::nullopt;
  const auto what = stuck.empty()
                        ? "writes may stall"
                        : "writes are stuck on " + named_nodes(stuck, facts.snapshot.nodes).name;
  const bool all_up = facts.nodes.empty();
  const auto code = all_up ? Code::replicas_missing : Code::node_down;
  return Headline{facts.failing ? Code::clients_fail : code,
                  Tone::hurt,
                  false,
                  (all_up ? "Degraded: " : capital(facts.who) + "; ") + what,
                  facts.verdict(),
                  all_up ? stuck : facts.nodes};
}

Found clients_have_errors(const Facts& facts) {
  if (!facts.failing) return std::nullopt;
  // The faults of clients spare the probe.
  const bool may_be_fault =
      facts.source != ClientSource::probe ||
      !std::ranges::all_of(facts.snapshot.faults, spares_node, &FaultView::kind);
  const auto cause = facts.who.empty() && may_be_fault ? open_fault_words(facts, {}) : facts.who;
  const std::string some = facts.source == ClientSource::probe ? "Some " : "Many ";
  const std::string quorum = facts.snapshot.judgement.ranges_without_quorum
                                 ? "every range has quorum"
                                 : "quorum is not known now";
  return Headline{Code::clients_fail,
                  Tone::hurt,
                  false,
                  some + client_words(facts.source) + " failed just now",
                  sentence(cause.empty() ? quorum : cause + "; " + quorum),
                  facts.nodes};
}

/// Names the nodes that await their removal, except those that one of our faults keeps down.
std::string removal_sentence(const ClusterSnapshot& snapshot) {
  std::vector<NodeView> nodes;
  for (const auto& node : snapshot.nodes) {
    if (awaits_removal(node) && !node.status.ours) nodes.push_back(node);
  }
  return nodes.empty() ? "" : " " + why_no_members(nodes) + "; " + how_to_remove(nodes) + ".";
}

/// Returns whether nothing is wrong with any member, and no fault is open on one.
bool are_members_well(const Facts& facts) {
  const auto is_well = [](const NodeView& node) {
    const auto code = node.status.code;
    return !is_member(node) ||
           (!node.status.ours && (code == NodeCode::live || code == NodeCode::back));
  };
  return facts.sample.available && !facts.sample.catch_up.is_awaited() &&
         std::ranges::all_of(facts.snapshot.nodes, is_well);
}

/// Applies while nodes stay down, every table is available, and nothing else needs to be said. A
/// node stops being a member with its last replica, but it stays the story that we have watched.
Found replicas_are_rebuilt(const Facts& facts) {
  const auto& snapshot = facts.snapshot;
  const auto& rebuild = facts.sample.rebuild;
  const bool is_all = snapshot.judgement.tables_with_quorum == Availability::available &&
                      snapshot.cluster.missing_stores.empty() &&
                      snapshot.connectivity.sentence.empty();
  if (!facts.sample.without_quorum || !rebuild || !is_all) return std::nullopt;
  const bool is_over = facts.nodes.empty();
  if (is_over && (rebuild->rebuild.stage != RebuildStage::rebuilt || !are_members_well(facts)))
    return std::nullopt;
  auto headline = rebuild_headline(*rebuild, snapshot, facts.who);
  if (!headline) return std::nullopt;
  headline->nodes = is_over ? rebuild->rebuild.nodes : facts.nodes;
  if (is_over) headline->text += removal_sentence(snapshot);
  return headline;
}

Found node_is_down(const Facts& facts) {
  if (facts.nodes.empty() || !facts.sample.without_quorum) return std::nullopt;
  const bool one_side = facts.snapshot.judgement.tables_with_quorum == Availability::one_side;
  return Headline{Code::node_down,
                  Tone::risk,
                  false,
                  capital(facts.who) + "; " + availability_words(facts) +
                      (one_side ? " on the larger side" : ""),
                  facts.verdict(),
                  facts.nodes};
}

Found is_not_known(const Facts& facts) {
  const auto& verdict = facts.snapshot.verdict;
  if (facts.sample.without_quorum && verdict.state != VerdictState::unknown) return std::nullopt;
  const std::string doubt = verdict.state == VerdictState::settling  ? "Checking quorum"
                            : verdict.state == VerdictState::unknown ? "Not known yet"
                                                                     : "Quorum is not known";
  const auto title = facts.who.empty() ? doubt : capital(facts.who) + "; " + lower(doubt);
  // Keep the headline while the verdict settles: nothing shows that anything got better.
  const auto shown = facts.shown.code;
  if (verdict.state == VerdictState::settling && shown >= Code::node_down &&
      shown <= Code::leases_moving && !is_overtaken(facts.shown, facts)) {
    auto kept = facts.shown;
    // Its good news does not outlast the time in which the liveness range finds a new leaseholder.
    if (shown == Code::node_down &&
        facts.snapshot.at - verdict.since > timings::kLivenessLapseMax) {
      kept.title = title;
      kept.text = facts.verdict();
    }
    return kept;
  }
  std::string text = facts.verdict();
  for (const auto& source : facts.snapshot.sources) {
    // A source that was tried but never read may have a wrong password, for example.
    const bool never_read = source.name == "gossip" && source.took_ms && !source.read_at;
    if (never_read) text += " The cluster cannot be read: " + source.error + ".";
  }
  return Headline{
      Code::not_known, facts.nodes.empty() ? Tone::none : Tone::risk, true, title, std::move(text),
      facts.nodes};
}

Found nodes_catch_up(const Facts& facts) {
  const auto& catch_up = facts.sample.catch_up;
  const auto verdict = facts.snapshot.verdict.state;
  const bool is_judged = facts.sample.without_quorum || verdict == VerdictState::settling;
  if (!catch_up.is_awaited() || !facts.nodes.empty() || !is_judged ||
      verdict == VerdictState::unknown) {
    return std::nullopt;
  }
  const auto who =
      catch_up.nodes.empty()
          ? "Replicas are"
          : capital(named_nodes(catch_up.nodes, facts.snapshot.nodes).with("is", "are"));
  const bool is_behind = catch_up.state == CatchUpState::behind;
  const auto* what = catch_up.nodes.empty() ? " being checked; " : " back; ";
  if (is_behind) what = " catching up; ";
  return Headline{Code::replicas_missing,
                  Tone::risk,
                  !is_behind || !tables_are_known(facts),
                  who + what + availability_words(facts),
                  sentence(catch_up.sentence) + " Another node may not be safe to stop now.",
                  catch_up.nodes};
}

Found replicas_are_missing(const Facts& facts) {
  if (facts.sample.available) return std::nullopt;
  const auto& cuts = facts.snapshot.connectivity.sentence;
  std::string title = tables_are_known(facts) ? "Available, but degraded" : "Degraded";
  if (!cuts.empty()) title = capital(cuts);
  if (facts.sample.underreplicated > 0)
    title = "Some ranges are under-replicated; " + availability_words(facts);
  return Headline{Code::replicas_missing, Tone::risk, false, title, facts.verdict(), {}};
}

Found fault_is_open(const Facts& facts) {
  // Most faults show within a moment, and then have a headline of their own.
  const auto faults =
      open_fault_words(facts, tables_are_known(facts) ? kGoodNewsAfter : milliseconds{0});
  if (faults.empty()) return std::nullopt;
  return Headline{Code::fault_open,         Tone::did,
                  !tables_are_known(facts), capital(faults) + ": " + availability_words(facts),
                  facts.verdict(),          {}};
}

Found scenario_runs(const Facts& facts) {
  for (const auto& run : facts.snapshot.experiments) {
    if (run.ended_at || !run.started_at) continue;
    return Headline{
        Code::running,
        Tone::did,
        false,
        run.name + ", step " + std::to_string(run.step) + " of " + std::to_string(run.steps_total),
        facts.verdict(),
        {}};
  }
  return std::nullopt;
}

Found links_are_in_doubt(const Facts& facts) {
  if (!facts.snapshot.verdict.has_cuts) return std::nullopt;
  return Headline{Code::not_known, Tone::none, true, "Checking the connections between nodes",
                  facts.verdict(), {}};
}

/// Reports a draining or decommissioning node. It still votes, so the verdict counts on it.
Found node_is_leaving(const Facts& facts) {
  std::map<NodeId, NodeCode> leaving;
  std::vector<NodeId> ids;
  for (const auto& node : facts.snapshot.nodes) {
    const auto code = node.status.code;
    if (code != NodeCode::draining && code != NodeCode::leaving) continue;
    leaving[node.id] = code;
    ids.push_back(node.id);
  }
  if (leaving.empty()) return std::nullopt;
  return Headline{Code::node_leaving,
                  Tone::risk,
                  false,
                  capital(gone_words(leaving, facts.snapshot.nodes)) + "; every table is available",
                  "Another node may not be safe to stop now.",
                  ids};
}

/// Returns words such as " in 2 regions", if every node names its place and there are several.
std::string spread_words(const std::vector<NodeView>& nodes) {
  std::set<std::string> regions;
  std::set<std::string> zones;
  for (const auto& node : nodes) {
    if (!is_member(node)) continue;
    regions.insert(region_of(node.locality));
    zones.insert(zone_of(node.locality));
  }
  const auto are_several = [](const auto& all) { return all.size() > 1 && !all.contains(""); };
  if (are_several(regions)) return " in " + std::to_string(regions.size()) + " regions";
  return are_several(zones) ? " in " + std::to_string(zones.size()) + " zones" : "";
}

std::string replication_sentence(const Contents& contents) {
  if (contents.tables == 0) return " It has no tables of yours yet.";
  if (!contents.replicas_min || !contents.replicas_max) return "";
  std::string subject = "Each table";
  if (contents.tables == 1) subject = "Its table";
  if (contents.tables > 1) {
    subject = (contents.databases > 1 ? "Each of their " : "Each of its ") +
              report::with_commas(*contents.tables) + " tables";
  }
  const bool vary = contents.replicas_min != contents.replicas_max;
  return " " + subject + " has " + (vary ? std::to_string(*contents.replicas_min) + " to " : "") +
         report::count(*contents.replicas_max, "replica", "replicas") + ".";
}

/// Describes the cluster, and leaves out what is not known. For example: "5 nodes in 2 regions run
/// the database bank. Each of its 15 tables has 3 replicas." Pure.
std::string description_of(const ClusterSnapshot& snapshot) {
  const auto nodes = snapshot.cluster.nodes_expected;
  const auto& contents = snapshot.cluster.contents;
  std::string what = "this cluster";
  if (contents.databases == 1) what = "the database " + contents.database;
  if (contents.databases > 1) what = report::with_commas(*contents.databases) + " databases";
  return report::count(nodes, "node", "nodes") + spread_words(snapshot.nodes) +
         (nodes == 1 ? " runs " : " run ") + what + "." + replication_sentence(contents);
}

Headline all_is_well(const Facts& facts) {
  const auto& margin = facts.snapshot.verdict.can_lose_nodes;
  if (!margin) {
    return Headline{Code::not_known, Tone::none, true, "Available, as far as is known",
                    facts.verdict(), {}};
  }
  const std::string any = margin == 1 ? "one node" : report::with_commas(*margin) + " nodes";
  std::string text = description_of(facts.snapshot);
  // Without a remark, the verdict only repeats the title.
  if (facts.snapshot.verdict.sentence.contains(";")) text += " " + facts.verdict();
  text += removal_sentence(facts.snapshot);
  return Headline{
      Code::all_well,
      Tone::none,
      false,
      margin == 0 ? "All is well, but no node can fail" : "All is well: any " + any + " can fail",
      std::move(text),
      {}};
}

/// Explains nodes that the headline calls down while their own status says that they are starting.
std::string starting_sentence(const Facts& facts) {
  std::vector<NodeId> starting;
  for (const auto& node : facts.snapshot.nodes) {
    if (node.status.gone && node.status.code == NodeCode::starting) starting.push_back(node.id);
  }
  if (starting.empty()) return "";
  return " " + sentence(named_nodes(starting, facts.snapshot.nodes).with("is", "are") +
                        " starting, but not serving yet");
}

/// The first of these rules that applies gives the headline.
constexpr std::array kRules{
    no_node_answers,      quorum_is_lost,       tables_are_silent,   nodes_do_not_serve,
    quorum_is_suspected,  reads_were_stale,     own_tables_are_lost, one_side_writes,
    nodes_reconnect,      leases_move,          writes_stall,        clients_have_errors,
    replicas_are_rebuilt, node_is_down,         gauges_lag,          nodes_catch_up,
    is_not_known,         replicas_are_missing, fault_is_open,       scenario_runs,
    links_are_in_doubt,   node_is_leaving};

/// Returns whether a lost node's liveness record may still be valid. If that node was the witness,
/// the records are unknown until another gateway node has been read.
bool may_hold_leases(const NodeView& node, WallTime now) {
  if (node.status.code == NodeCode::starting) return false;
  return is_live(node) || (node.liveness.state == Liveness::unknown &&
                           node.process.since > now - timings::kRecordExpiredAfter);
}

/// Fills in `nodes`, `who` and `leases_held` from the snapshot.
void name_nodes(Facts& facts) {
  std::map<NodeId, NodeCode> missing;
  std::map<NodeId, NodeCode> suspect;
  for (const auto& node : facts.snapshot.nodes) {
    const auto& status = node.status;
    const bool silent = status.code == NodeCode::silent || status.code == NodeCode::cut_off;
    if (!is_member(node) || (!status.gone && !silent)) continue;
    (status.code == NodeCode::suspect ? suspect : missing)[node.id] = status.code;
    facts.leases_held |= may_hold_leases(node, facts.snapshot.at);
  }
  // Name suspect nodes only if none is missing: the loss of one node makes others suspect.
  if (missing.empty()) missing = suspect;
  for (const auto& one : missing) facts.nodes.push_back(one.first);
  facts.who = gone_words(missing, facts.snapshot.nodes);
}

/// Returns the headline for the worst thing that is true of one snapshot. Pure.
Headline headline_of(const Facts& facts) {
  for (const auto rule : kRules) {
    auto found = rule(facts);
    if (!found) continue;
    found->text += starting_sentence(facts);
    return *found;
  }
  return all_is_well(facts);
}

/// Rewords a held headline as past, because the figures shown beside it are those of `now`.
Headline as_held(Headline held, const Headline& now, const Facts& facts) {
  const auto& computed = facts.snapshot.verdict.computed;
  const bool has_quorum =
      facts.sample.without_quorum.value_or(computed.ranges_unavailable.value_or(1)) == 0;
  const bool still_down = held.code <= HeadlineCode::leases_moving && held.nodes == facts.nodes;
  if (held.code > now.code && held.code >= HeadlineCode::node_down && has_quorum && !still_down) {
    held.text =
        "That was a moment ago. The latest readings are better, and Faultline is checking that "
        "this lasts.";
    if (held.code == HeadlineCode::quorum_lost) held.title = "Quorum was lost";
    if (held.code == HeadlineCode::quorum_suspected) held.title = "Some ranges did not respond";
  }
  return held;
}

/// Gives `held` the one title of a recovery. Its text keeps what clients still suffer `now`.
Headline as_recovery(Headline held, const Headline& now, const std::vector<NodeId>& nodes,
                     const Facts& facts) {
  const auto& catch_up = facts.sample.catch_up;
  std::string state = availability_words(facts);
  if (facts.snapshot.judgement.tables_with_quorum == Availability::one_side) {
    state = "the majority side keeps serving";
  } else if (now.code == Code::leases_moving) {
    state = "clients may wait";
  } else if (now.tone == Tone::hurt) {
    state = now.title;
  }
  if (now.code >= Code::quorum_suspected) state = now.title;
  held.title = "Recovering";
  held.text = sentence(named_nodes(nodes, facts.snapshot.nodes).with("is", "are") + " rejoining") +
              " " + (state == now.title ? state + "." : sentence(state));
  if (catch_up.state == CatchUpState::behind) held.text += " " + sentence(catch_up.sentence);
  held.text += " Another node may not be safe to stop now.";
  if (held.tone != Tone::hurt) held.tone = Tone::risk;
  held.unsure = true;
  return held;
}

/// Returns whether a held headline is wrong by now: it has an old count of an ongoing outage, calls
/// tables available while that is unknown, or calls a node down that is back.
bool is_refuted(const Headline& held, const Facts& facts) {
  if (held.code == HeadlineCode::quorum_lost)
    return facts.sample.without_quorum > 0 || facts.snapshot.outage.tables_unavailable > 0;
  if (held.code == HeadlineCode::replicas_missing)
    return facts.snapshot.judgement.tables_with_quorum == Availability::unknown;
  if (held.code >= Code::node_down && held.code <= Code::clients_fail && is_overtaken(held, facts))
    return true;
  const auto is_back = [&](NodeId id) {
    return std::ranges::count(facts.sample.catch_up.nodes, id) > 0 &&
           std::ranges::binary_search(facts.sample.up, id);
  };
  return (held.code == HeadlineCode::node_down || held.code == HeadlineCode::leases_moving) &&
         std::ranges::any_of(held.nodes, is_back);
}

/// Warns of reserved nodes that are not safe to stop. The warning replaces a headline of good news.
Headline with_unsafe_reservations(Headline now, const ClusterSnapshot& snapshot) {
  std::set<NodeId> all;
  for (const auto& one : snapshot.reservations) {
    for (const auto id : unsafe_to_stop(one, snapshot)) all.insert(id);
  }
  if (all.empty()) return now;
  const std::vector<NodeId> nodes{all.begin(), all.end()};
  const auto warning = nodes_with_verb(nodes, "is", "are") + " reserved, but not safe to stop";
  if (now.code == Code::all_well)
    return {Code::node_leaving, Tone::risk, false, warning, "Every table is available.", nodes};
  add_item(now.text, " ", warning + ".");
  return now;
}

/// Adds the progress of each decommissioning. That of a node that is down is its re-replication.
Headline with_decommissioning(Headline now, const ClusterSnapshot& snapshot) {
  if (now.tone == Tone::hurt) return now;
  for (const auto& node : snapshot.nodes) {
    if (node.status.code != NodeCode::leaving || !node.ranges.has_value()) continue;
    add_item(now.text, " ",
             node_name(node.id) + " has " + report::count(*node.ranges, "replica", "replicas") +
                 " left to move.");
  }
  return now;
}

/// Puts lost writes first for good, as they never heal, and adds what is wrong `now` to the text.
Headline with_loss(Headline now, const Sample& sample) {
  const auto lost = sample.ledger ? sample.ledger->lost : 0;
  if (lost == 0) return now;
  std::string text =
      "The database acknowledged these test writes, but a later read did not find them.";
  if (now.code != HeadlineCode::all_well) text += " Now: " + now.title + ".";
  if (now.code == HeadlineCode::quorum_lost) text += " " + now.text;
  return {HeadlineCode::writes_lost,
          Tone::hurt,
          false,
          report::count(lost, "acknowledged write was", "acknowledged writes were") + " lost",
          std::move(text),
          std::move(now.nodes)};
}

}  // namespace

Headline Headlines::next(const ClusterSnapshot& snapshot, const Sample& sample,
                         const Reconnection& reconnection) {
  const auto source = snapshot.judgement.clients.source;
  const auto failed = snapshot.judgement.all_clients->failed_share;
  // Some statements of an application always fail.
  const double normal = source == ClientSource::probe ? 0 : 1 - kBackAt;
  Facts facts{snapshot, sample, shown_, reconnection, source, failed > normal};
  name_nodes(facts);
  const Headline found = headline_of(facts);

  // Catching up is measured, so this good news does not wait: the next restart may begin at once.
  const bool have_caught_up = std::exchange(awaits_nodes_, !sample.catch_up.nodes.empty()) &&
                              found.code < HeadlineCode::not_known;

  // A headline was true until the next one came. The `not_known` of start-up is not held.
  if (!recent_.empty()) recent_.back().until = sample.at;
  std::erase_if(recent_, [&](const Candidate& old) {
    // Once a partition has ended, `Reconnection` has newer evidence than its held headline.
    if (old.of_cut && !reconnection.nodes().empty()) return true;
    if (have_caught_up && old.headline.code == HeadlineCode::replicas_missing) return true;
    if (is_refuted(old.headline, facts)) return true;
    return !knows_ || old.until > sample.at || sample.at - old.until >= kGoodNewsAfter;
  });
  knows_ = knows_ || found.code != HeadlineCode::not_known;
  const auto weight = std::ssize(found.nodes);
  const bool is_cut = sample.partition || !reconnection.awaited().empty();
  recent_.push_back({found, weight, sample.at, is_cut && found.code <= HeadlineCode::clients_fail});
  shown_ = std::max_element(recent_.rbegin(), recent_.rend(), [](const auto& a, const auto& b) {
             return std::tie(a.headline.code, a.weight) < std::tie(b.headline.code, b.weight);
           })->headline;
  const auto rejoining = recovery_.next(snapshot, shown_, reconnection, sample.without_quorum > 0);
  const auto told = rejoining.empty() ? as_held(shown_, found, facts)
                                      : as_recovery(shown_, found, rejoining, facts);
  return with_loss(with_unsafe_reservations(with_decommissioning(told, snapshot), snapshot),
                   sample);
}

}  // namespace faultline::judge
