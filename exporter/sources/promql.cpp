#include "exporter/sources/promql.hpp"

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/options.hpp"

namespace faultline::sources {

namespace {

Sight sight_of_either(Sight one, Sight other) {
  if (one.state > other.state) std::swap(one, other);
  if (one.state == Sight::State::needs_none) return other;
  if (other.state != Sight::State::mislabelled) return one;
  other.is_partial = other.is_partial || one.is_partial || !one.is_blind();
  return other;
}

/// Reads as much of PromQL's structure as says which selectors an expression needs.
class PromqlReader {
 public:
  using Look = std::function<Sight(const SeriesSelector&, bool is_needed)>;
  PromqlReader(std::string_view text, Look look) : rest_(text), look_(std::move(look)) {}

  /// Reads up to the parenthesis that closes the current one.
  Sight read(bool is_needed = true, int depth = 0) {
    constexpr int kDepthMax = 100;
    if (depth > kDepthMax) return {Sight::State::unknown};
    Sight earlier;  // Of the operands of `or` that are complete.
    Sight operand;
    bool is_excluded = false;
    const auto need = [&](Sight part) {
      if (part.state > operand.state) operand = std::move(part);
    };
    for (auto token = take(); !token.empty() && token != ")"; token = take()) {
      if (is_any(token, {"or", "and", "unless"})) {
        is_excluded = is_any(token, {"unless"});
        if (is_any(token, {"or"})) earlier = sight_of_either(earlier, std::exchange(operand, {}));
      } else if (is_any(token, {"by", "without", "on", "ignoring", "group_left", "group_right"})) {
        if (peek() == "(") (void)take_until(")");
      } else if (token == "[") {
        (void)take_until("]");
      } else if (token == "(" || (token.starts_with("absent") && take_if("("))) {
        need(read(is_needed && !is_excluded && token == "(", depth + 1));
      } else if (token == "{" || is_metric(token)) {
        need(look_(take_selector(token), is_needed && !is_excluded));
      }
    }
    return sight_of_either(earlier, operand);
  }

 private:
  static bool is_any(std::string_view token, std::initializer_list<std::string_view> words) {
    return std::ranges::count(words, lower(token)) > 0;
  }
  static bool is_of_word(char letter) {
    return std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '_' || letter == ':';
  }

  /// Takes a word, a text in quotes or one other character. It is empty at the end.
  std::string_view take() {
    const auto skip_to = [&](std::size_t at) { rest_.remove_prefix(std::min(at, rest_.size())); };
    for (skip_to(rest_.find_first_not_of(kBlanks)); rest_.starts_with('#');) {
      skip_to(rest_.find('\n'));
      skip_to(rest_.find_first_not_of(kBlanks));
    }
    if (rest_.empty()) return {};
    const char first = rest_.front();
    std::size_t size = 1;
    if (first == '"' || first == '\'' || first == '`') {
      while (size < rest_.size() && rest_[size] != first)
        size += rest_[size] == '\\' && first != '`' ? 2U : 1U;
      ++size;
    }
    while (is_of_word(first) && size < rest_.size() && is_of_word(rest_[size])) ++size;
    const auto token = rest_.substr(0, size);
    skip_to(size);
    return token;
  }
  std::string_view peek() {
    const auto before = rest_;
    const auto token = take();
    rest_ = before;
    return token;
  }
  bool take_if(std::string_view wanted) { return peek() == wanted && take() == wanted; }

  /// Takes all up to `end`, and returns the parts between its commas.
  std::vector<std::string> take_until(std::string_view end) {
    std::vector<std::string> parts(1);
    for (auto token = take(); !token.empty() && token != end; token = take()) {
      if (token == ",") {
        parts.emplace_back();
      } else {
        parts.back() += token;
      }
    }
    std::erase(parts, "");
    return parts;
  }

  bool is_metric(std::string_view token) {
    return is_of_word(token.front()) && std::isdigit(static_cast<unsigned char>(token[0])) == 0 &&
           !is_any(token, {"bool", "offset", "atan2", "inf", "nan"}) &&
           !is_any(peek(), {"(", "by", "without"});
  }

  SeriesSelector take_selector(std::string_view first) {
    SeriesSelector selector{first == "{" ? "" : std::string{first}};
    if (first == "{" || take_if("{")) selector.matchers = take_until("}");
    if (take_if("[")) {
      // A window that cannot be read is one of days or more.
      const auto window = config::parse_duration(split(peek(), ':').front());
      selector.window = window ? *window : std::chrono::hours{24};
      (void)take_until("]");
    }
    return selector;
  }

  static constexpr const char* kBlanks = " \t\r\n";
  std::string_view rest_;
  Look look_;
};

}  // namespace

std::string SeriesSelector::text() const {
  std::string all;
  for (const auto& matcher : matchers) all.append(all.empty() ? "{" : ",").append(matcher);
  return metric + (all.empty() ? "" : all + "}");
}

Sight sight_of(std::string_view expression,
               const std::function<Sight(const SeriesSelector&)>& look) {
  const auto look_if_needed = [&](const SeriesSelector& selector, bool is_needed) {
    return is_needed ? look(selector) : Sight{};
  };
  return PromqlReader{expression, look_if_needed}.read();
}

std::vector<SeriesSelector> selectors_in(std::string_view expression) {
  std::vector<SeriesSelector> all;
  const auto note = [&](const SeriesSelector& selector, bool /*is_needed*/) {
    all.push_back(selector);
    return Sight{};
  };
  (void)PromqlReader{expression, note}.read();
  return all;
}

}  // namespace faultline::sources
