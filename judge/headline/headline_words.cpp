#include "judge/headline/headline_words.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <ranges>

#include "common/cluster/marks.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/problem_kinds.hpp"
#include "common/report/answer.hpp"
#include "judge/words.hpp"

namespace faultline::judge {
// The short names stay in a namespace of their own.
namespace headline_words {
namespace {

using enum SituationCode;
using Code = HeadlineCode;

struct Row {
  SituationCode situation;
  HeadlineCode code;
  Tone tone;
  bool unsure;
  std::string_view title;
  std::string_view text;
  std::optional<std::string_view> past_title = {};  ///< Only bad news has one, and is held.
};

/// `Words::value_of` has the marks. One that begins with a capital letter begins a sentence.
// clang-format off
constexpr auto kRows = std::to_array<Row>({
    {unreachable, Code::unreachable, Tone::hurt, false, "{unreachable}", "{Verdict}",
     "No node answered just now"},
    {quorum_lost, Code::quorum_lost, Tone::hurt, false, "{outage}", "{Outage}", "Quorum was lost"},
    {tables_silent, Code::quorum_suspected, Tone::hurt, false, "{outage}", "{Verdict}",
     "Some ranges did not respond"},
    {not_serving, Code::not_known, Tone::hurt, true, "{problem}", "{Detail}"},
    {cannot_serve, Code::quorum_suspected, Tone::hurt, false, "Some ranges cannot serve requests",
     "{Verdict}", "Some ranges did not respond"},
    {quorum_suspected, Code::quorum_suspected, Tone::hurt, true,
     "At least one range seems to have no quorum", "{Verdict}", "Some ranges did not respond"},
    {stale_reads, Code::stale_reads, Tone::hurt, false, "Reads have returned stale data",
     "A test read missed a write that the database had acknowledged, and a later read found it. "
     "{Verdict}"},
    {own_tables_lost, Code::node_down, Tone::risk, false,
     "{who;}only Faultline's own tables have no quorum",
     "Every range of your tables has quorum. Do not stop another node."},
    {one_side_writes, Code::clients_fail, Tone::hurt, false, "{one side}", "{sides}"},
    {leases_move, Code::leases_moving, Tone::risk, true, "{who}: clients may wait",
     "A range that has lost its leaseholder waits until another node takes the lease.",
     "{who}: clients may wait"},
    {writes_stall, Code::node_down, Tone::hurt, false, "{who;}{stall}", "{Verdict}"},
    {clients_fail, Code::clients_fail, Tone::hurt, false, "{clients} failed just now", "{Cause}",
     "{clients} failed just now"},
    {checking, Code::not_known, Tone::none, true, "{who;}{doubt}", "{Verdict}{unread}"},
    {awaits_death, Code::node_down, Tone::risk, false, "{who}; {tables}", "{Lacking}{Rebuild}"},
    {awaits_return, Code::node_down, Tone::risk, false, "{who}; {tables}",
     "Bring {lost} back.{Rebuild}"},
    {re_replicating, Code::node_down, Tone::risk, false,
     "The cluster is re-replicating the data of {begun}", "Every table is available.{Rebuild}"},
    {partly_rebuilt, Code::node_down, Tone::risk, false, "{done}; {rest} another node",
     "Every table is available.{Rebuild}"},
    {needs_node, Code::node_down, Tone::risk, false,
     "{who}, and re-replication needs another node", "Every table is available.{Rebuild}"},
    {rebuilt_without, Code::node_down, Tone::none, false, "Fully replicated again, without {lost}",
     "{Rebuild}{removal}"},
    {node_down, Code::node_down, Tone::risk, false, "{who}; {tables}", "{Verdict}"},
    {catching_up, Code::replicas_missing, Tone::risk, true, "{returned}; {tables}",
     "{Catch-up} Another node may not be safe to stop now."},
    {fault_open, Code::fault_open, Tone::did, false, "{faults}: {tables}", "{Verdict}"},
    {degraded, Code::replicas_missing, Tone::risk, false, "{degraded}", "{Verdict}"},
    {scenario_runs, Code::running, Tone::did, false, "{scenario}", "{Verdict}"},
    {node_leaving, Code::node_leaving, Tone::risk, false, "{leaving}; {tables}",
     "Another node may not be safe to stop now."},
    {margin_unknown, Code::not_known, Tone::none, true, "Available, as far as is known", "{Verdict}"},
    {all_well, Code::all_well, Tone::none, false, "All is well{margin}", "{cluster}{removal}"},
    {reserved_unsafe, Code::node_leaving, Tone::risk, false, "{unsafe}", "Every table is available."},
    {writes_lost, Code::writes_lost, Tone::hurt, false, "{writes} lost",
     "The database acknowledged these test writes, but a later read did not find them.{Now}"},
});
// clang-format on
static_assert(kRows.size() == kNames<SituationCode>.size() &&
                  std::ranges::is_sorted(kRows, std::ranges::less_equal{}, &Row::situation),
              "every SituationCode needs one row, in the order of the codes");

/// Names the nodes that await their removal, except those that one of our faults keeps down.
std::string removal_sentence(const ClusterSnapshot& snapshot) {
  std::vector<NodeView> nodes;
  for (const auto& node : snapshot.nodes) {
    if (awaits_removal(node) && !node.status.ours) nodes.push_back(node);
  }
  return nodes.empty() ? "" : " " + why_no_members(nodes) + "; " + how_to_remove(nodes) + ".";
}

/// Returns words such as " in 2 regions", if every node names its place and there are several.
std::string spread_words(const report::Layout& layout) {
  for (const auto level : {SurvivalLevel::region, SurvivalLevel::zone}) {
    if (const auto all = report::nodes_by_place(layout, level); all.size() > 1 && !all.contains(""))
      return " in " + counted(std::ssize(all), to_string(level));
  }
  return "";
}

std::string replication_sentence(const Contents& contents) {
  if (contents.tables == 0) return " It has no tables of yours yet.";
  if (!contents.replicas_min || !contents.replicas_max) return "";
  const std::string of = contents.databases > 1 ? "Each of their " : "Each of its ";
  const auto subject =
      contents.tables > 1 ? of + report::with_commas(*contents.tables) + " tables" : "Each table";
  const bool vary = contents.replicas_min != contents.replicas_max;
  return " " + subject + " has " + (vary ? std::to_string(*contents.replicas_min) + " to " : "") +
         report::count(*contents.replicas_max, "replica", "replicas") + ".";
}

/// Describes the cluster, and leaves out what is not known. For example: "5 nodes in 2 regions run
/// the database bank. Each of its 15 tables has 3 replicas." Pure.
std::string description_of(const ClusterSnapshot& snapshot, const report::Layout& layout) {
  const auto nodes = snapshot.cluster.nodes_expected;
  const auto& contents = snapshot.cluster.contents;
  std::string what = "this cluster";
  if (contents.databases == 1) what = "the database " + contents.database;
  if (contents.databases > 1) what = report::with_commas(*contents.databases) + " databases";
  return report::count(nodes, "node", "nodes") + spread_words(layout) +
         (nodes == 1 ? " runs " : " run ") + what + "." + replication_sentence(contents);
}

std::string unsafe_words(const std::vector<NodeId>& nodes) {
  return nodes_with_verb(nodes, "is", "are") + " reserved, but not safe to stop";
}

/// Gives the value of each mark for one snapshot.
struct Words {
  const Situation& situation;
  const ClusterSnapshot& snapshot;
  const Sample& sample;
  const std::string who = gone_words(situation.missing, snapshot.nodes);
  const std::string ranges_lost =
      no_quorum_words(sample.without_quorum.value_or(0), snapshot.judgement.at_least);

  /// Names the open faults: "kill n2 and latency on n3".
  [[nodiscard]] std::string faults() const {
    std::vector<std::string> names;
    for (const auto& group : groups_of(open_faults(snapshot, {}))) {
      names.push_back(line_of(group, LineCode::fault_began, {}, snapshot.nodes).sentence);
      names.back().replace(0, 1, lower(names.back().substr(0, 1)));
      if (const auto delay = delay_of(group); !delay.empty()) names.back() += " (" + delay + ")";
    }
    return listed(names);
  }

  [[nodiscard]] std::string tables() const {
    const auto tables = snapshot.judgement.tables_with_quorum;
    if (tables == Availability::unknown) return "writes may wait";
    return tables == Availability::one_side ? "every table is available on the larger side"
                                            : "every table is available";
  }

  /// Returns whether more tables than the named ones may be unavailable.
  [[nodiscard]] bool may_be_more() const {
    const auto& outage = sample.outage;
    return sample.without_quorum > 0 &&
           (!outage.tables_total ||
            (snapshot.judgement.at_least && outage.tables_unavailable < outage.tables_total));
  }

  /// The title counts the user's tables, and the list of them is in the snapshot.
  [[nodiscard]] std::string outage_title() const {
    const auto number = sample.outage.tables_unavailable;
    if (number == 0) return capital(ranges_lost);
    return std::format("{}{} {} unavailable", may_be_more() && number > 2 ? "At least " : "",
                       table_words(sample.outage.tables, number), number == 1 ? "is" : "are");
  }

  [[nodiscard]] std::string outage_text() const {
    const auto& outage = sample.outage;
    const auto number = outage.tables_unavailable;
    std::string text = who;
    if (number > 0) add_item(text, ": ", ranges_lost);
    if (number > 0 && number <= 2 && !outage.tables_total)
      text += ", and other tables may share them";
    // Once every table is unavailable, it no longer matters what else has stopped.
    if (!outage.system.empty() && (number == 0 || number != outage.tables_total))
      add_item(text, "; ",
               (number > 0 ? "that also stops " : "that stops ") + listed(outage.system));
    if (outage.tables_total && may_be_more() && number <= 2) {
      add_item(text, "; ",
               number == 0 ? "your tables may be affected" : "other tables may be affected");
    } else if (number == 0 && outage.tables_total > 0) {
      add_item(text, "; ",
               outage.probe_table ? "Faultline's test table is affected, but none of your tables"
                                  : "no range of your tables has lost quorum");
    }
    return sentence(text);
  }

  /// Names what may make clients fail. The faults of clients spare the probe.
  [[nodiscard]] std::string cause() const {
    const bool may_be_fault = snapshot.judgement.clients.source != ClientSource::probe ||
                              !std::ranges::all_of(snapshot.faults, spares_node, &FaultView::kind);
    auto text = who.empty() && may_be_fault ? faults() : who;
    add_item(text, "; ",
             sample.without_quorum ? "every range has quorum" : "quorum is not known now");
    return sentence(text);
  }

  [[nodiscard]] std::string nodes_are(const std::vector<NodeId>& nodes) const {
    return named_nodes(nodes, snapshot.nodes).with("is", "are");
  }

  [[nodiscard]] std::string degradation() const {
    if (sample.underreplicated > 0) return "some ranges are under-replicated; " + tables();
    if (sample.cuts) return *sample.cuts;
    if (snapshot.verdict.has_cuts) return "checking the connections between nodes";
    return "available, but degraded";
  }

  /// A source that was tried but never read may have a wrong address, for example.
  [[nodiscard]] std::string unread() const {
    const auto gossip = std::ranges::find(snapshot.sources, "gossip", &SourceHealth::name);
    if (gossip == snapshot.sources.end() || !gossip->took_ms || gossip->read_at) return "";
    return std::format(" The cluster cannot be read: {}.", gossip->error);
  }

  /// Says which replicas have no place, and whether another node may be lost. It may not while any
  /// node has yet to catch up.
  [[nodiscard]] std::string rebuild_text() const {
    const auto placeless = sample.rebuild->counts.without_free_node;
    const auto& margin = snapshot.verdict.can_lose_nodes;
    const auto* advice = margin == 0 ? "Do not stop another node."
                         : !margin || sample.catch_up.is_awaited()
                             ? "Another node may not be safe to stop yet."
                             : "The cluster can lose another node.";
    return joined(" ", {placeless > 0 ? no_free_node_words(placeless) + "." : "", advice,
                        sentence(sample.rebuild->rebuild.evidence)});
  }

  [[nodiscard]] std::string value_of(std::string_view mark) const {
    const auto& verdict = snapshot.verdict;
    const auto* problem = situation.problem;
    if (mark == "Verdict") return sentence(verdict.sentence);
    if (mark == "who") return who;
    if (mark == "who;") return who.empty() ? "" : who + "; ";
    if (mark == "tables") return tables();
    if (mark == "faults") return faults();
    if (mark == "outage") return outage_title();
    if (mark == "Outage") return outage_text();
    if (mark == "Cause") return cause();
    if (const auto& nodes = sample.catch_up.nodes; mark == "returned")
      return (nodes.empty() ? "replicas are" : nodes_are(nodes)) +
             (sample.catch_up.state == CatchUpState::behind ? " catching up" : " back");
    if (mark == "degraded") return degradation();
    const auto& rebuild = sample.rebuild;
    if (mark == "Rebuild") return " " + rebuild_text();
    if (mark == "lost") return named_nodes(rebuild->rebuild.nodes, snapshot.nodes).name;
    if (mark == "begun") return named_nodes(rebuild->begun(), snapshot.nodes).name;
    if (mark == "done") return are_rebuilt_words(rebuild->counts.rebuilt);
    if (mark == "rest")
      return report::count(rebuild->counts.total - rebuild->counts.rebuilt, "needs", "need");
    if (mark == "Lacking")
      return sample.underreplicated > 0 ? lacking_words(*sample.underreplicated) + "." : "";
    if (mark == "unread") return unread();
    if (mark == "removal") return removal_sentence(snapshot);
    if (mark == "Catch-up") return sentence(sample.catch_up.sentence);
    if (mark == "Detail") return sentence(problem->detail);
    if (mark == "sides") return sample.partition->sentence;
    if (mark == "leaving") return gone_words(leaving_nodes(snapshot), snapshot.nodes);
    if (mark == "problem" || mark == "unreachable")
      return problem == nullptr ? "No node answers" : std::string{kind_of(problem->code).headline};
    if (mark == "one side")
      return std::format("{} isolated: only {} can write",
                         nodes_are(sample.partition->sides.back().nodes),
                         sample.partition->sides.front().name);
    if (mark == "stall")
      return verdict.stuck_nodes.empty()
                 ? "writes may stall"
                 : "writes are stuck on " + named_nodes(verdict.stuck_nodes, snapshot.nodes).name;
    if (mark == "clients") {
      const auto source = snapshot.judgement.clients.source;
      return (source == ClientSource::probe ? "some " : "many ") + client_words(source);
    }
    if (mark == "doubt") {
      if (verdict.state == VerdictState::settling) return "checking quorum";
      return verdict.checking == Checking::members ? "not known yet" : "quorum is not known";
    }
    if (mark == "scenario") {
      const auto& run = *running_scenario(snapshot);
      return std::format("{}, step {} of {}", run.name, run.step, run.steps_total);
    }
    if (mark == "unsafe") return unsafe_words(situation.unsafe);
    if (mark == "writes")
      return report::count(sample.ledger->lost, "acknowledged write was",
                           "acknowledged writes were");
    if (const auto* now = situation.covered; mark == "Now") {
      if (now->code == Code::all_well) return "";
      return std::format(" Now: {}. {}", now->title,
                         now->code == Code::quorum_lost ? now->text : "");
    }
    if (mark == "cluster")
      return description_of(snapshot, sample.layout) +
             (verdict.has_remarks ? " " + value_of("Verdict") : "");
    const auto margin = *verdict.can_lose_nodes;
    if (margin == 0) return ", but no node can fail";
    return std::format(": any {} can fail", margin == 1 ? "one node" : counted(margin, "node"));
  }

  [[nodiscard]] std::string filled(std::string_view words) const {
    return fill_marks(words, [&](std::string_view mark) { return value_of(mark); });
  }

  /// The name of a table or a scenario keeps its case.
  [[nodiscard]] std::string title(std::string_view words) const {
    return words == "{outage}" || words == "{scenario}" ? filled(words) : capital(filled(words));
  }
};

/// Returns the nodes that the title names.
std::vector<NodeId> nodes_of(const Situation& situation, const ClusterSnapshot& snapshot) {
  if (situation.code == not_serving) return situation.problem->nodes;
  if (situation.code == writes_lost) return situation.covered->nodes;
  if (situation.code == reserved_unsafe) return situation.unsafe;
  if (situation.code == catching_up) return snapshot.healing.catch_up.nodes;
  if (situation.code == rebuilt_without) return snapshot.judgement.rebuild->nodes;
  if (situation.code == node_leaving)
    return {std::from_range, std::views::keys(leaving_nodes(snapshot))};
  if (situation.code == writes_stall && situation.missing.empty())
    return snapshot.verdict.stuck_nodes;
  if (situation.code == unreachable) return {};
  return {std::from_range, std::views::keys(situation.missing)};
}

std::string outlook_of(const RebuildSample& sample) {
  const Replacement& counts = sample.counts;
  const auto nodes = named_nodes(sample.rebuild.nodes, {});
  switch (sample.rebuild.stage) {
    case RebuildStage::unknown:
    case RebuildStage::waiting: return "";
    case RebuildStage::copying:
      return counts.to_come() == 0 ? "waiting for the range descriptors to confirm it" : "";
    case RebuildStage::rebuilt:
      return sample.took ? "done in " + report::duration(*sample.took) : "done";
    case RebuildStage::partly:
      return report::count(counts.total - counts.rebuilt, "has", "have") + " no node to move to";
    case RebuildStage::nowhere:
      return "waits until " + nodes.with("returns", "return") +
             (counts.nodes_needed > 1 ? " or nodes are added" : " or a node is added");
    case RebuildStage::no_quorum: return "waits until a node returns";
    case RebuildStage::returned: return nodes.with("is", "are") + " back";
  }
  return "";
}

}  // namespace
}  // namespace headline_words

Worded words_of(const Situation& situation, const ClusterSnapshot& snapshot, const Sample& sample) {
  using namespace headline_words;
  const Words words{situation, snapshot, sample};
  const auto& row = kRows.at(std::to_underlying(situation.code));
  Headline now{row.code,
               row.tone,
               row.unsure,
               words.title(row.title),
               words.filled(row.text),
               nodes_of(situation, snapshot)};
  if (situation.code == checking && !now.nodes.empty()) now.tone = Tone::risk;
  if (situation.code == leases_move && situation.clients_fail) now.tone = Tone::hurt;
  if (situation.code == writes_stall && situation.missing.empty())
    now.code = Code::replicas_missing;
  if (situation.code == writes_stall && situation.clients_fail) now.code = Code::clients_fail;
  // The title calls such nodes down, while their own status says that they are starting.
  const auto starting =
      ids_where(situation.missing, [](auto code) { return code == NodeCode::starting; });
  if (!starting.empty())
    add_item(now.text, " ", sentence(words.nodes_are(starting) + " starting, but not serving yet"));
  const auto past = row.past_title.transform([&](auto title) { return words.title(title); });
  return {now, past, "Now: " + sentence(now.title)};
}

void add_remarks(Headline& headline, const std::vector<NodeId>& unsafe,
                 const ClusterSnapshot& snapshot) {
  for (const auto& node : snapshot.nodes) {
    // The progress of a node that is down is its re-replication.
    if (headline.tone == Tone::hurt || node.status.code != NodeCode::leaving || !node.ranges)
      continue;
    add_item(headline.text, " ",
             std::format("{} has {} left to move.", node_name(node.id),
                         report::count(*node.ranges, "replica", "replicas")));
  }
  if (!unsafe.empty()) add_item(headline.text, " ", headline_words::unsafe_words(unsafe) + ".");
}

std::string expected_words(const StoryLine& line, const ClusterSnapshot& snapshot) {
  using enum LineCode;
  if (line.code == copying) return "Re-replication of " + node_names(line.nodes) + " expected";
  if (line.code == node_dead) return node_names(line.nodes) + " will be declared dead";
  if (line.code == replicas_back) return "All replicas expected";
  if (const auto& counts = snapshot.healing.replacement; line.code == rebuilt)
    return counts->rebuilt + counts->to_come() == counts->total ? "Full replication expected"
                                                                : "Re-replication will stall";
  const auto& last = *std::ranges::find(snapshot.faults, line.faults.back(), &FaultView::id);
  const bool stays_down = std::ranges::any_of(snapshot.nodes, [&](const NodeView& node) {
    return std::ranges::contains(line.nodes, node.id) && node.status.gone && !node.status.ours;
  });
  auto text = line.sentence;
  // "Is connected again" would read as if that had happened.
  if (cuts_connections(last) || stays_down)
    text = std::format("The {} ends", row_of(last.kind).words.noun);
  if (line.code == fault_overdue)
    text = "Cannot tell when the " + report::describe(last) +
           " ends: " + (last.reason.empty() ? "chaosd does not respond" : last.reason);
  if (line.count == 0) return text + ", quorum expected";
  return line.count
             ? text + ", " + report::count(*line.count, "range", "ranges") + " still without quorum"
             : text;
}

void write_words(RebuildSample& sample) {
  Rebuild& rebuild = sample.rebuild;
  rebuild.outlook = headline_words::outlook_of(sample);
  if (rebuild.stage != RebuildStage::returned && rebuild.stage != RebuildStage::unknown)
    rebuild.advice = advice_on_places(sample.counts);
  if (const auto& writes = sample.writes)
    rebuild.evidence =
        report::with_commas(writes->lost) + " of " +
        report::count(writes->acknowledged, "acknowledged write", "acknowledged writes") +
        (writes->lost == 1 ? " was lost" : " were lost");
}

std::string are_rebuilt_words(std::int64_t number) {
  return report::count(number, "replica is", "replicas are") + " re-replicated";
}

std::string no_free_node_words(std::int64_t number) {
  return report::count(number, "replica has", "replicas have") + " no node to move to";
}

std::string advice_on_places(const Replacement& counts) {
  const auto copies = [](std::int64_t all) { return report::count(all, "replica", "replicas"); };
  std::string text;
  if (counts.without_quorum > 0)
    return copies(counts.without_quorum) + " cannot be re-replicated without quorum.";
  if (counts.without_free_node > 0) {
    const bool is_one = counts.without_free_node == 1;
    text = copies(counts.without_free_node) +
           (counts.only_system_ranges ? " of system ranges" : "") + (is_one ? " has" : " have") +
           " no node to move to, because " +
           (counts.needed_in.empty()
                ? "the replicas of a range must be on different nodes. "
                : "the zone configuration needs a free node in " + counts.needed_in + ". ") +
           (is_one ? "To re-replicate it, add " : "To re-replicate them, add ") +
           report::nodes_in(counts.nodes_needed, counts.needed_in) + ".";
  }
  if (counts.in_doubt && counts.not_taken == 0) {
    text += " Whether other nodes may take " + copies(*counts.in_doubt) +
            " depends on zone configurations that Faultline cannot see.";
  }
  if (counts.not_taken > 0) {
    text += " The cluster is not re-replicating " + copies(counts.not_taken) +
            ", although other nodes have room. Check whether a zone configuration excludes these "
            "nodes.";
  }
  return std::string{trimmed(text)};
}

}  // namespace faultline::judge
