#include "judge/incidents/absences.hpp"

#include <algorithm>

#include "judge/words.hpp"

namespace faultline::judge {

void follow_absences(std::vector<report::Absence>& all, std::map<NodeId, NodeCode>& codes,
                     const Sample& sample) {
  constexpr std::size_t kListedMax = 1'000;
  for (auto& [id, state, from, to] : all) {
    // A node of which nothing is known has not returned.
    if (!to && !sample.gone.contains(id) && sample.responding.contains(id)) to = sample.at;
  }
  for (const auto& [id, code] : sample.gone) {
    const auto last = std::ranges::find_last(all, id, &report::Absence::node_id).begin();
    const bool goes_on =
        last != all.end() &&
        (sample.at - last->to.value_or(sample.at) < kGoodNewsAfter || all.size() >= kListedMax);
    if (!goes_on || codes[id] == NodeCode::suspect) codes[id] = code;
    report::Absence& absence = goes_on ? *last : all.emplace_back();
    absence = {id, gone_word(codes[id]), goes_on ? absence.from : sample.at};
  }
}

}  // namespace faultline::judge
