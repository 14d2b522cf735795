#include "cli/proxy/summary.hpp"

#include <algorithm>
#include <span>

#include "common/base/text.hpp"

namespace faultline::cli::proxy {

namespace {

std::string last_lines_under(const std::string& title, const std::string& text, std::size_t most) {
  auto lines = split(text, '\n');
  std::erase(lines, "");
  std::string shown;
  for (const auto line : std::span{lines}.last(std::min(most, lines.size())))
    shown.append("      ").append(line).append("\n");
  return shown.empty() ? "" : "    " + title + " ends with:\n" + shown;
}

std::string verdict_of(std::string_view problem) {
  if (problem.empty()) return "passed";
  return problem == kFailed ? "FAILED" : "cannot tell";
}

/// Ranks a try. Damage that the command has not reported is the worst.
int gravity_of(const Tried& one) {
  if (one.result.problem == kFailed) return one.ended.command_code == 0 ? 3 : 2;
  return one.result.problem.empty() ? 0 : 1;
}

/// The tries of the transactions with one label.
struct TriedTransaction {
  const Tried* worst = nullptr;
  std::vector<std::string_view> problems = {};

  [[nodiscard]] std::string line() const {
    const auto problem = worst->result.problem;
    const auto verdict = ": " + verdict_of(problem) + (gravity_of(*worst) == 1 ? " in " : " ");
    return "  " + worst->label + verdict + std::to_string(std::ranges::count(problems, problem)) +
           " of " + std::to_string(problems.size()) + " test cases\n";
  }
};

}  // namespace

std::string output_of(const Attempt& ended, std::size_t lines_max) {
  return last_lines_under("The command's output", ended.command_output, lines_max) +
         last_lines_under("The output of " + ended.last, ended.output, lines_max);
}

std::string lines_of(const Tried& tried, std::size_t output_lines_max) {
  const auto& [name, problem, message, output] = tried.result;
  auto text = tried.title + ": " + verdict_of(problem) +
              (tried.remark.empty() ? "" : " (" + tried.remark + ")") + "\n";
  if (problem.empty()) return text;
  return text + "    " + message + "\n" + output_of(tried.ended, output_lines_max) + "    " +
         tried.repeat + "\n";
}

std::string summary_by_transaction(const std::vector<Tried>& all) {
  constexpr std::size_t kRowsMax = 6;
  constexpr std::size_t kOutputLinesMax = 3;
  std::vector<TriedTransaction> rows;
  for (const Tried& one : all) {
    auto row = std::ranges::find_if(
        rows, [&](const auto& known) { return known.worst->label == one.label; });
    if (row == rows.end()) row = rows.insert(row, TriedTransaction{&one});
    row->problems.push_back(one.result.problem);
    if (gravity_of(one) > gravity_of(*row->worst)) row->worst = &one;
  }
  const auto gravity = [](const TriedTransaction& row) { return gravity_of(*row.worst); };
  std::ranges::stable_sort(rows, std::greater{}, gravity);
  std::string text;
  for (const auto& row : std::span{rows}.first(std::min(rows.size(), kRowsMax))) text += row.line();
  if (rows.size() > kRowsMax) {
    const auto rest = std::span{rows}.subspan(kRowsMax);
    text += "  and " + std::to_string(rest.size()) + " more, of which " +
            std::to_string(std::ranges::count(rest, 0, gravity)) + " passed\n";
  }
  if (!rows.empty() && gravity(rows.front()) > 0)
    text += lines_of(*rows.front().worst, kOutputLinesMax);
  return text;
}

}  // namespace faultline::cli::proxy
