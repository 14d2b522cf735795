#include "chaosd/faults/fault_params.hpp"

#include <algorithm>
#include "common/base/text.hpp"

namespace faultline::chaos {

std::string describe(const FaultParams& params, FaultKind kind) {
  const FaultRow& row = row_of(kind);
  std::string text;
  const auto add = [&](const std::string& part) { add_item(text, "; ", part); };
  if (params.path == NetPath::sql) {
    add("with its SQL clients");
  } else if (!params.peers.empty()) {
    std::string names;
    for (const auto& peer : params.peers) add_item(names, ", ", peer.name);
    add("with " + names);
  } else if (row.peers == PeerRule::optional) {
    add("with all hosts");
  }
  if (std::ranges::any_of(row.choices, [](const auto& one) {
        return one.name == "direction" && one.words.size() > 1;
      })) {
    switch (params.direction) {
      case NetDirection::both: add("both ways"); break;
      case NetDirection::in: add("what it receives"); break;
      case NetDirection::out: add("what it sends"); break;
    }
  }
  for (const auto& number : row.numbers) {
    const auto given = params.numbers.find(std::string{number.name});
    if (given != params.numbers.end()) {
      add(std::string{number.name} + " " + std::to_string(given->second));
    }
  }
  if (params.reply == LostReply::error) add("as error 40003");
  return text;
}

}  // namespace faultline::chaos
