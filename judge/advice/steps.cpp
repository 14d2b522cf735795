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

}  // namespace

std::string with_marks_filled(std::string_view words, const Problem& problem) {
  const auto& nodes = problem.nodes;
  Marks marks{{"detail", problem.detail},
              {"proviso", problem.proof ? problem.proof->proviso() : ""},
              {"nodes", nodes.empty() ? "the nodes" : named_nodes(nodes, {}).name},
              {"ids", ""},
              {"names", ""}};
  for (const auto id : nodes) {
    add_item(marks["ids"], " ", std::to_string(id.value));
    add_item(marks["names"], " ", node_name(id));
  }
  marks["ask"] = worded(kAskBeforeRemoval, nodes.size() == 1, marks);
  return worded(words, nodes.size() == 1, marks);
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
