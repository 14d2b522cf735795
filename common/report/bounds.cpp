#include "common/report/bounds.hpp"

#include <format>

#include "common/base/text.hpp"

namespace faultline::report {

Bounds quorum_loss_of(const Impact& impact) {
  const auto most = impact.quorum_lost.value_or(0);
  return {.least = impact.quorum_lost_min.value_or(most), .most = most};
}

std::string ranges_would(Bounds ranges, std::string_view predicate,
                         std::optional<std::int64_t> total) {
  const auto so_many = [&](std::int64_t number) {
    if (total) return std::format("{} of {}", number, counted(*total, "range"));
    return number == 0 ? std::string{"no range"} : counted(number, "range");
  };
  if (ranges.is_exact()) return std::format("{} would {}", so_many(ranges.most), predicate);
  if (ranges.least == 0) return std::format("up to {} may {}", so_many(ranges.most), predicate);
  return std::format("{} would {}, and up to {} may", so_many(ranges.least), predicate,
                     ranges.most);
}

}  // namespace faultline::report
