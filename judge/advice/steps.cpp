#include "judge/advice/steps.hpp"

#include <string_view>

#include "common/base/text.hpp"
#include "common/cluster/marks.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

constexpr std::string_view kAskBeforeRemoval =
    "Decommissioning cannot be undone. If {it is|they are} gone for good, ask "
    "`faultline can-i decommission {names}`.";

std::string value_of_mark(std::string_view mark, const Problem& problem) {
  const auto& nodes = problem.nodes;
  if (mark == "detail") return problem.detail;
  if (mark == "proviso") return problem.proof->proviso();
  if (mark == "nodes") return nodes.empty() ? "the nodes" : named_nodes(nodes, {}).name;
  if (mark == "ask") return with_marks_filled(kAskBeforeRemoval, problem);
  if (mark == "ids" || mark == "names") {
    std::string ids;
    for (const auto id : nodes)
      add_item(ids, " ", mark == "ids" ? std::to_string(id.value) : node_name(id));
    return ids;
  }
  return one_or_many(mark, nodes.size() == 1);
}

}  // namespace

std::string with_marks_filled(std::string_view words, const Problem& problem) {
  return fill_marks(words, [&](std::string_view mark) { return value_of_mark(mark, problem); });
}

ActionStep step_for(const Problem& problem) {
  const auto& row = step_of(problem);
  ActionStep step{row.action,
                  {with_marks_filled(row.title, problem), with_marks_filled(row.text, problem)},
                  problem.proof ? problem.proof->nodes() : problem.nodes};
  if (problem.is_last_known)
    step.step.text =
        "This was seen before the node went down, so do this step first. " + step.step.text;
  if (problem.may_be_fault) step.step.text += " The injected fault may be the cause.";
  return step;
}

std::string step_text(const Problem& problem) { return running_text(step_for(problem).step); }

std::string running_text(const Remark& step) {
  auto text = step.title + ". " + step.text;
  return text.erase(text.find_last_not_of(". ") + 1);
}

}  // namespace faultline::judge
