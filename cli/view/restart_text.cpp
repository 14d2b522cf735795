#include "cli/view/restart_text.hpp"

#include <algorithm>
#include <iomanip>
#include <sstream>

#include "cli/view/advice_text.hpp"
#include "cli/view/words.hpp"

namespace faultline::cli {

namespace {

std::string command_text(const std::vector<std::string>& command) {
  std::ostringstream text;
  for (const auto& word : command) {
    if (&word != command.data()) text << ' ';
    if (word.empty() || word.contains(" "))
      text << std::quoted(word);
    else
      text << word;
  }
  return text.str();
}

Cell stage_cell(const NodeRestart& node) {
  if (node.up == false) return {"down", Tone::bad};
  if (node.stage == RestartStage::restarted)
    return {node.batch ? "restarted" : "restarted earlier", Tone::good};
  if (node.stage == RestartStage::catching_up) return {"back, not caught up", Tone::warning};
  return {node.batch ? "no restart seen" : "not restarted", Tone::warning};
}

Cell time_cell(std::optional<milliseconds> time) {
  return {time ? duration_text(std::chrono::ceil<std::chrono::seconds>(*time)) : "-"};
}

/// Returns the cluster's state without the findings that the reason for the stop has already.
std::string other_findings(const RestartSummary& summary) {
  auto text = summary.cluster;
  const auto findings = split(summary.cluster, ';');
  for (std::size_t i = 1; i < findings.size(); ++i) {
    const std::string finding{trimmed(findings[i])};
    if (summary.reason.contains(finding)) text = without_part(text, finding);
  }
  return text;
}

}  // namespace

std::string restart_commands_text(std::vector<NodeRestart> nodes, Paint paint) {
  std::erase_if(nodes, [](const auto& node) { return node.stage != RestartStage::not_restarted; });
  if (nodes.empty()) return "";
  std::ranges::stable_sort(nodes, {}, &NodeRestart::batch);
  std::vector<std::vector<Cell>> rows{{{"BATCH"}, {"NODE"}, {"COMMAND"}}};
  for (const auto& node : nodes) {
    rows.push_back({{node.batch ? std::to_string(*node.batch) : "-"},
                    {node_name(node.node_id)},
                    {command_text(node.command)}});
  }
  if (!nodes.back().batch) {
    for (auto& row : rows) row.erase(row.begin());
  }
  return table(rows, paint, LongRows::stay_whole);  // A command must be copied in one piece.
}

std::string restart_preview_text(const RestartSummary& summary, Paint paint) {
  const bool is_planned = summary.result == RestartResult::planned;
  return restart_commands_text(summary.nodes, paint) +
         paint(is_planned ? Tone::plain : Tone::bad,
               (is_planned ? "Dry run: " : "Not now: ") + summary.reason + ".") +
         "\n";
}

std::string restart_summary_text(const RestartSummary& summary, Paint paint) {
  std::vector<std::vector<Cell>> rows{
      {{"NODE"}, {"STATE"}, {"NOT SERVING"}, {"CATCHING UP"}, {"VERSION"}}};
  std::string outputs;
  for (const auto& node : summary.nodes) {
    rows.push_back({{node_name(node.node_id)},
                    stage_cell(node),
                    time_cell(node.down),
                    time_cell(node.catch_up),
                    {node.version}});
    if (node.output.empty()) continue;
    outputs += "The command for " + node_name(node.node_id) + " wrote:\n";
    for (const auto line : split(node.output, '\n'))
      outputs += "  " + paint(Tone::plain, line) + "\n";
  }
  const auto text = table(rows, paint) + outputs;
  if (summary.result == RestartResult::done)
    return text + paint(Tone::good, "Done: " + summary.reason + ".") + "\n";
  return text + paint(Tone::bad, "Stopped: " + summary.reason + ".") + "\n" +
         paint(Tone::plain, "The cluster now: " + other_findings(summary) + ".") +
         "\nTo resume, repeat the command with --started-before " + summary.started_before + "\n";
}

}  // namespace faultline::cli
