#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <numeric>
#include <random>
#include <utility>
#include <vector>

#include "common/base/clock.hpp"

namespace faultline::oracle {

/// Makes random choices that, unlike <random>'s distributions, are the same with every library.
class Dice {
 public:
  explicit Dice(std::uint64_t seed) : random_(seed) {}

  int between(int least, int most) {
    return least + static_cast<int>(random_() % static_cast<std::uint64_t>(most - least + 1));
  }
  bool one_in(int count) { return between(1, count) == 1; }
  /// Returns a duration between `least` and `most` seconds, in steps of half a second.
  milliseconds seconds(int least, int most) {
    return milliseconds{500} * between(2 * least, 2 * most);
  }
  template <class Value>
  Value one_of(std::initializer_list<Value> values) {
    return values.begin()[between(0, static_cast<int>(values.size()) - 1)];
  }
  /// Returns the numbers from 1 to `count` in random order.
  std::vector<int> order(int count) {
    std::vector<int> all(static_cast<std::size_t>(count));
    std::iota(all.begin(), all.end(), 1);
    for (std::size_t i = 1; i < all.size(); ++i) std::swap(all[i], all[random_() % (i + 1)]);
    return all;
  }

 private:
  std::mt19937_64 random_;
};

}  // namespace faultline::oracle
