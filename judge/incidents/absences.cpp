#include "judge/incidents/absences.hpp"

#include <algorithm>

#include "judge/words.hpp"

namespace faultline::judge {

void follow_absences(std::vector<report::Absence>& all, const Sample& sample) {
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
    if (goes_on) {
      last->to.reset();
      if (last->state == gone_word(NodeCode::suspect)) last->state = gone_word(code);
    } else {
      all.push_back({id, gone_word(code), sample.at});
    }
  }
}

}  // namespace faultline::judge
