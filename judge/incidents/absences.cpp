#include "judge/incidents/absences.hpp"

#include <algorithm>
#include <ranges>

#include "judge/words.hpp"

namespace faultline::judge {

void Absences::add(const Sample& sample) {
  constexpr std::size_t kListedMax = 1'000;
  for (const auto& [id, index] : latest_) {
    // A node of which nothing is known has not returned.
    const bool is_back = !sample.gone.contains(id) && sample.responding.contains(id);
    if (is_back && !all_[index].to) all_[index].to = sample.at;
  }
  for (const auto& [id, code] : sample.gone) {
    const auto latest = latest_.find(id);
    auto* last = latest == latest_.end() ? nullptr : &all_[latest->second];
    const bool goes_on =
        last != nullptr &&
        (sample.at - last->to.value_or(sample.at) < kGoodNewsAfter || all_.size() >= kListedMax);
    if (goes_on) {
      last->to.reset();
      if (last->state == gone_word(NodeCode::suspect)) last->state = gone_word(code);
    } else {
      latest_[id] = all_.size();
      all_.push_back({id, gone_word(code), sample.at});
    }
  }
}

std::vector<report::Absence> Absences::of(const OtherCauses& causes) const {
  return all_ | std::views::filter([&](const auto& one) { return causes.includes(one.node_id); }) |
         std::ranges::to<std::vector>();
}

}  // namespace faultline::judge
