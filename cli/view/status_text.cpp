#include "cli/view/status_text.hpp"

#include <algorithm>
#include <optional>
#include <set>

#include "cli/view/report_text.hpp"
#include "cli/view/words.hpp"
#include "common/base/printable.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_names.hpp"
#include "common/report/sentences.hpp"

namespace faultline::cli {

namespace {

template <class State>
std::string spelled(State state) {
  return std::string{to_string(state)};
}

std::string known(const std::optional<std::int64_t>& number, const char* otherwise = "unknown") {
  return number ? std::to_string(*number) : otherwise;
}

std::string paragraph(const std::string& text) {
  return wrapped(printable(text), 0, Tone::plain, {}) + "\n";
}

Tone tone_of(const Headline& headline) {
  if (headline.tone == faultline::Tone::hurt) return Tone::bad;
  return headline.tone == faultline::Tone::none && !headline.unsure ? Tone::good : Tone::warning;
}

/// What is lost or unavailable, a sentence each.
std::vector<std::string> harm_of(const ClusterSnapshot& state) {
  std::vector<std::string> all;
  if (state.ledger && state.ledger->lost > 0) all.push_back(lost_writes_text(state.ledger->lost));
  auto tables = state.outage.tables;
  const auto more = state.outage.tables_unavailable - std::ssize(tables);
  if (more > 0) tables.push_back(std::to_string(more) + " more");
  if (!tables.empty()) all.push_back("Unavailable tables: " + listed(tables));
  return all;
}

/// "40 % of the probe's writes fail, all in region us"; empty: none fails. `watch` prints every
/// change, so it leaves out the share.
std::string failing_text(const Judgement& judged, bool with_share) {
  const auto all = judged.all_clients.value_or(AllClientsNow{judged.clients.failed_share, ""});
  const auto share = judged.recent_clients ? judged.recent_clients->failed_share : all.failed_share;
  if (share.value_or(0) <= 0) return "";
  return (with_share ? report::percent(*share) : "some") + " of " +
         (judged.clients.source == ClientSource::probe ? "the test writes" : "the statements") +
         " fail" + (all.where.empty() ? "" : ", " + printable(all.where));
}

std::string summary(const ClusterSnapshot& state) {
  const Judgement& judged = state.judgement;
  const auto& cluster = state.cluster;
  const auto nodes = cluster.nodes_known ? std::to_string(cluster.nodes_up) + " of " +
                                               counted(cluster.nodes_expected, "node") + " up"
                                         : "the nodes are not known";
  return nodes + "; ranges: " + known(state.ranges_total) + " in all, " +
         (judged.at_least && judged.ranges_without_quorum ? "at least " : "") +
         known(judged.ranges_without_quorum) + " without quorum, " +
         known(state.ranges_underreplicated) + " under-replicated";
}

/// Says whether the unavailable tables are measured or computed, and names what is not measured.
std::string table_checks_text(const ClusterSnapshot& state, Paint paint) {
  const auto& checks = state.table_checks;
  const auto silent = checks ? checks->tables_silent : 0;
  std::string text;
  if (const auto all = state.outage.tables_unavailable; all > 0) {
    text = silent == 0     ? "That is computed from replica placement.\n"
           : silent >= all ? "That is measured: their checks get no response.\n"
                           : "Some did not respond to a check, and the others have no quorum.\n";
  }
  if (!checks) return text;
  if (checks->tables_measured != checks->tables_total || !checks->problem.empty()) {
    const auto problem = checks->problem.empty() ? "" : ": " + checks->problem;
    text += paragraph(checks->sentence + problem + ".");
  }
  if (!checks->disagreement.empty())
    text += paint(Tone::warning, printable(checks->disagreement) + ".") + "\n";
  return text;
}

/// Returns the lines on the rebuilding of replicas, or an empty string if no node stays down.
std::string rebuild_text(const ClusterSnapshot& state) {
  const auto& rebuild = state.judgement.rebuild;
  const auto& counts = state.healing.replacement;
  if (!rebuild || !counts || !rebuild->stays_down || rebuild->stage == RebuildStage::unknown)
    return "";
  std::string countdowns;
  for (const auto& line : state.judgement.next) {
    if (line.code != LineCode::copying) continue;
    countdowns += node_names(line.nodes) + ": re-replication starts in about " +
                  duration_text(line.at - state.at) + "\n";
  }
  const bool waits = rebuild->stage == RebuildStage::waiting;
  std::string text;
  if (!waits || counts->rebuilt > 0) {
    text = report::with_commas(counts->rebuilt) + " of " +
           report::count(counts->total, "replica", "replicas") + " re-replicated";
    if (counts->done_at > state.at)
      text += "; about " + duration_text(*counts->done_at - state.at) + " left";
    if (!waits && !rebuild->outlook.empty()) text += "; " + printable(rebuild->outlook);
  } else if (countdowns.empty()) {
    text = rebuild->dead_at ? "re-replication starts soon"
                            : "declared dead after 5 minutes by default";
  }
  return (text.empty() ? "" : node_names(rebuild->nodes) + ": " + text + "\n") + countdowns +
         (rebuild->advice.empty() ? "" : printable(rebuild->advice) + "\n");
}

/// Live is not caught up.
std::string status_word(const NodeView& node) {
  if (awaits_removal(node)) return spelled(node.membership);
  const auto& status = node.status;
  const bool serves = status.code == NodeCode::live || status.code == NodeCode::back;
  return serves && status.stage == NodeStage::catching_up ? spelled(status.stage)
                                                          : spelled(status.code);
}

bool versions_differ(const ClusterSnapshot& state) {
  std::set<std::string> versions;
  for (const auto& node : state.nodes) {
    if (!node.version.empty() && is_member(node)) versions.insert(node.version);
  }
  return versions.size() > 1;
}

/// Returns the node's zone, or what else its locality has, as `--locality` takes it.
std::string place_word(const NodeView& node) {
  const auto zone = zone_of(node.locality);
  return place_tier(zone.empty() ? node.locality : zone);
}

/// Lists the nodes, except those that have been decommissioned.
std::string nodes_text(const ClusterSnapshot& state, Paint paint) {
  const bool with_version = versions_differ(state);
  const bool with_name = !state.targets.empty();
  std::vector<std::vector<Cell>> rows{{{"NODE"}, {"STATUS"}, {"RANGES"}, {"LEASES"}, {"LOCALITY"}}};
  if (with_name) rows[0].insert(rows[0].begin() + 1, {"NAME"});
  if (with_version) rows[0].push_back({"VERSION"});
  rows[0].push_back({"ADDRESS"});
  for (const auto& node : state.nodes) {
    if (!is_member(node) && !awaits_removal(node)) continue;
    const bool is_well =
        node.status.code == NodeCode::live && node.status.stage != NodeStage::catching_up;
    Tone other = node.status.gone ? Tone::bad : Tone::warning;
    if (awaits_removal(node)) other = Tone::faint;
    auto& row =
        rows.emplace_back(std::vector<Cell>{{node_name(node.id), Tone::strong},
                                            {status_word(node), is_well ? Tone::good : other},
                                            {known(node.ranges, "?")},
                                            {known(node.leader_ranges, "?")},
                                            {place_word(node)}});
    if (with_name) row.insert(row.begin() + 1, {node.container.name.value_or("")});
    if (with_version) row.push_back({node.version});
    row.push_back({node.address});
  }
  return rows.size() > 1 ? "\n" + table(rows, paint) : "";
}

/// Returns the judge's next action, with the same parts as the web UI shows.
std::string action_text(const ClusterSnapshot& state, Paint paint) {
  const auto& action = state.judgement.action;
  if (!action) return "";
  const auto part = [&](const std::string& label, const Remark& said, const std::string& when,
                        Tone tone) {
    if (said.title.empty()) return std::string{};
    return paint(tone, label + ": " + printable(said.title) + when + ".") + "\n" +
           (said.text.empty() ? "" : "  " + printable(said.text) + "\n");
  };
  std::string text;
  std::set<NodeId> located;
  for (const auto& one :
       action->steps.value_or(std::vector{ActionStep{action->code, action->step, action->nodes}})) {
    text += text.empty() ? "\n" + part("Next action", one.step, "", Tone::strong)
                         : part("Also", one.step, "", Tone::strong);
    for (const auto& node : state.nodes) {
      if (std::ranges::count(one.nodes, node.id) == 0 || node.address.empty()) continue;
      if (!located.insert(node.id).second) continue;
      const auto& since = node.status.gone_since;
      text += "  " + node_name(node.id) + " is at " + printable(node.address) +
              (since ? ", and has been unavailable since " + clock_text(*since) : "") + ".\n";
    }
  }
  text += part("Meanwhile", action->leave_alone.value_or(Remark{}), "", Tone::strong);
  return text + part("At risk", action->risk, "", Tone::warning) +
         part("If you do nothing", action->outlook,
              action->outlook_at ? " (" + clock_text(*action->outlook_at) + ")" : "", Tone::plain);
}

std::string faults_text(const ClusterSnapshot& state, Paint paint) {
  std::vector<std::vector<Cell>> rows{{{"FAULT"}, {"TARGET"}, {"STATE"}, {"ENDS IN"}, {"ID"}}};
  for (const auto& fault : state.faults) {
    if (fault.ended_at) continue;
    rows.push_back({{spelled(fault.kind) + (fault.detail.empty() ? "" : " " + fault.detail)},
                    {target_name(fault.node_id, fault.target)},
                    {spelled(fault.state),
                     fault.state == FaultState::revert_failed ? Tone::bad : Tone::warning},
                    fault.overdue ? Cell{"overdue", Tone::bad}
                                  : Cell{duration_text(fault.expires_at - state.at)},
                    {fault.id.value, Tone::faint}});
  }
  return rows.size() > 1 ? "\n" + table(rows, paint) : "";
}

std::string reserved_nodes(const Reservation& reservation) {
  return reservation.nodes.empty() ? "unknown nodes" : node_names(reservation.nodes);
}

std::string reservations_text(const ClusterSnapshot& state, Paint paint) {
  std::vector<std::vector<Cell>> rows{{{"RESERVED"}, {"BY"}, {"ENDS IN"}, {"ID"}}};
  std::string warnings;
  for (const auto& one : state.reservations) {
    if (!one.unsafe.empty())
      warnings +=
          paint(Tone::bad, printable(one.id + " is not safe any more: " + one.unsafe + ".")) + "\n";
    rows.push_back({{reserved_nodes(one), Tone::warning},
                    {one.holder},
                    {duration_text(one.until - state.at)},
                    {one.id, Tone::faint}});
  }
  return rows.size() > 1 ? "\n" + table(rows, paint) + warnings : "";
}

std::string maintenance_line(const MaintenanceView& maintenance) {
  return maintenance.title + ". " + maintenance.text;
}

/// Only a reservation or a delayed pod shows that a maintenance goes on: its command may have
/// exited.
std::string maintenance_text(const ClusterSnapshot& state, Paint paint) {
  const auto& maintenance = state.judgement.maintenance;
  if (!maintenance || maintenance->ended_at ||
      (state.reservations.empty() && state.delayed_stops.empty()))
    return "";
  std::string text = "\n" + paint(Tone::strong, printable(maintenance_line(*maintenance))) + "\n";
  for (const auto& node : maintenance->nodes)
    text += "  " + node_name(node.node_id) + " " + printable(node.text) + "\n";
  return text;
}

std::string delayed_stops_text(const ClusterSnapshot& state, Paint paint) {
  std::vector<std::vector<Cell>> rows{{{"DELAYED"}, {"FOR"}, {"BECAUSE"}}};
  for (const auto& stop : state.delayed_stops) {
    rows.push_back({{stop.pod, Tone::warning},
                    {stop.enforced ? duration_text(state.at - stop.since) : "only warned"},
                    {stop.reason}});
  }
  return rows.size() > 1 ? "\n" + table(rows, paint) : "";
}

std::string old_sources(const ClusterSnapshot& state, Paint paint) {
  std::string text;
  for (const auto& source : state.sources) {
    if (!source.stale || !source.off.empty()) continue;
    const auto age =
        source.read_at ? duration_text(state.at - *source.read_at) + " old" : "missing";
    text += paint(Tone::warning, source.name + " data is " + age + ": " + source.error) + "\n";
  }
  return text.empty() ? "" : "\n" + text;
}

/// Names an incident whose details `faultline report` has, or the field `judgement.incident`.
std::string last_incident_text(const IncidentView& incident) {
  return paragraph("Last incident, at " + clock_text(incident.started_at) + ": " + incident.title) +
         (incident.has_report ? "Details: faultline report " + printable(incident.id) + "\n" : "");
}

}  // namespace

std::string status_text(const ClusterSnapshot& state, Paint paint, const std::string& origin) {
  const Headline& headline = state.judgement.headline;
  std::string text = paint(tone_of(headline), headline.title) + "\n";
  const bool is_healthy = headline.code == HeadlineCode::all_well;
  if (!headline.text.empty())
    text += is_healthy ? paragraph(headline.text) : printable(headline.text) + "\n";
  for (const auto& harm : harm_of(state)) text += paint(Tone::bad, harm) + "\n";
  text += table_checks_text(state, paint);
  if (const auto failing = failing_text(state.judgement, true); !failing.empty()) {
    text += paint(Tone::bad, failing) + "\n";
  }
  text += is_healthy ? paragraph(summary(state)) : summary(state) + "\n";
  if (!origin.empty()) text += paragraph(origin);
  if (state.cluster.simulated) text += "This is a simulated cluster.\n";
  text += rebuild_text(state) + action_text(state, paint) + nodes_text(state, paint) +
          faults_text(state, paint) + maintenance_text(state, paint) +
          delayed_stops_text(state, paint) + reservations_text(state, paint) +
          old_sources(state, paint);
  const auto& incident = state.judgement.incident;
  if (incident && incident->closed_at) return text + "\n" + last_incident_text(*incident);
  // An incident stays open for a while after all is well, in case the trouble returns.
  return incident && !is_healthy ? text + "\n" + incident_text(*incident, paint) : text;
}

std::vector<std::string> status_facts(const ClusterSnapshot& state) {
  auto facts = harm_of(state);
  facts.insert(facts.begin(), state.judgement.headline.title);
  const auto failing = failing_text(state.judgement, false);
  if (state.judgement.partition && !failing.empty()) facts.push_back(failing);
  for (const auto& node : state.nodes) {
    facts.push_back(node_name(node.id) + " is " + spelled(node.status.code) + "; liveness " +
                    spelled(node.liveness.state) + ", process " + spelled(node.process.state) +
                    ", container " + spelled(node.container.state));
  }
  for (const auto& fault : state.faults) {
    facts.push_back(spelled(fault.kind) + " of " + target_name(fault.node_id, fault.target) + " (" +
                    fault.id.value + ") is " + spelled(fault.state));
  }
  for (const auto& one : state.reservations)
    facts.push_back((one.unsafe.empty() ? "reserved: " : "reserved, but not safe to stop: ") +
                    reservation_text(one));
  if (const auto& maintenance = state.judgement.maintenance)
    facts.push_back(maintenance_line(*maintenance));
  if (const auto& incident = state.judgement.incident; incident && incident->closed_at) {
    facts.push_back("incident " + incident->id + " is over: " + incident->title);
  }
  for (auto& fact : facts) fact = printable(fact);
  return facts;
}

std::string reservation_text(const Reservation& reservation) {
  return printable(reserved_nodes(reservation) + " for " + reservation.holder + " (" +
                   reservation.id + ")");
}

std::string lost_writes_text(std::int64_t lost) {
  return report::count(lost, "acknowledged test write", "acknowledged test writes") +
         (lost == 1 ? " was lost" : " were lost");
}

}  // namespace faultline::cli
