#include "exporter/sources/promql.hpp"

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/options.hpp"

namespace faultline::sources {

namespace {

constexpr int kDepthMax = 100;

Sight sight_of_either(Sight one, Sight other) {
  if (one.state > other.state) std::swap(one, other);
  if (one.state == Sight::State::needs_none) return other;
  if (other.state != Sight::State::mislabelled) return one;
  other.is_partial = other.is_partial || one.is_partial || !one.is_blind();
  return other;
}

/// Takes the words and the selectors of a PromQL expression, from left to right.
struct PromqlTokens {
  static bool is_any(std::string_view token, std::initializer_list<std::string_view> words) {
    return std::ranges::contains(words, lower(token));
  }
  static bool has_label_list(std::string_view token) {
    return is_any(token, {"by", "without", "on", "ignoring", "group_left", "group_right"});
  }
  static bool is_of_word(char letter) {
    return std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '_' || letter == ':';
  }

  /// Takes a word, a text in quotes or one other character. It is empty at the end.
  std::string_view take() {
    const auto skip_to = [&](std::size_t at) { rest.remove_prefix(std::min(at, rest.size())); };
    for (skip_to(rest.find_first_not_of(kBlanks)); rest.starts_with('#');) {
      skip_to(rest.find('\n'));
      skip_to(rest.find_first_not_of(kBlanks));
    }
    if (rest.empty()) return {};
    const char first = rest.front();
    std::size_t size = 1;
    if (first == '"' || first == '\'' || first == '`') {
      while (size < rest.size() && rest[size] != first)
        size += rest[size] == '\\' && first != '`' ? 2U : 1U;
      ++size;
    }
    while (is_of_word(first) && size < rest.size() && is_of_word(rest[size])) ++size;
    const auto token = rest.substr(0, size);
    skip_to(size);
    return token;
  }
  std::string_view peek() {
    const auto before = rest;
    const auto token = take();
    rest = before;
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
           !is_any(token, {"bool", "offset", "atan2", "inf", "nan"}) && !has_label_list(token) &&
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
  std::string_view rest;
};

/// Reads as much of PromQL's structure as says which selectors an expression needs.
struct PromqlReader : PromqlTokens {
  LookAtSelector look;

  /// Reads up to the parenthesis that closes the current one.
  Sight read(bool is_needed = true, int depth = 0) {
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
      } else if (has_label_list(token)) {
        if (peek() == "(") (void)take_until(")");
      } else if (token == "[") {
        (void)take_until("]");
      } else if (token == "(" || (token.starts_with("absent") && take_if("("))) {
        need(read(is_needed && !is_excluded && token == "(", depth + 1));
      } else if (token == "{" || is_metric(token)) {
        need(look(take_selector(token), is_needed && !is_excluded));
      }
    }
    return sight_of_either(earlier, operand);
  }
};

/// Looks for a comparison that consists of one count of nodes and of numbers.
struct NodeCountReader : PromqlTokens {
  const DefinitionOf& definition;
  bool& is_found;

  /// Says what an operand of `or`, `and` or `unless` consists of.
  struct Terms {
    int counts = 0;           ///< Counts of nodes. The difference of two is one.
    int flags = 0;            ///< Series that are 1 or 0 for each node, as `up` is.
    int others = 0;           ///< Any other values.
    bool has_number = false;  ///< It has a number that says more than "any" or "none".
    bool is_merged = false;   ///< Its series no longer stand for one node each.
  };

  /// Reads up to the parenthesis that closes the current one, and returns the first operand.
  Terms read(int depth = 0) {
    Terms all;
    std::string operation;  // Such as "<=", if that precedes the token.
    bool compares = false;
    auto token = depth > kDepthMax ? "" : take();
    for (; !is_any(token, {"", ")", "or", "and", "unless"}); token = take()) {
      if (is_any(token, {"<", ">", "=", "!", "-"})) {
        compares |= token != "-";
        operation += token;
        continue;
      }
      const auto one = read_term(token, operation, depth);
      all = {all.counts + (operation == "-" && all.counts > 0 ? 0 : one.counts),
             all.flags + one.flags, all.others + one.others, all.has_number || one.has_number,
             all.is_merged || one.is_merged};
      operation.clear();
    }
    is_found |= compares && all.has_number && all.counts == 1 && all.flags + all.others == 0;
    if (!is_any(token, {"", ")"})) (void)read(depth + 1);
    return all;
  }

  Terms read_term(std::string_view token, const std::string& operation, int depth) {
    if (token == "(") return read(depth + 1);
    if (token == "[") (void)take_until("]");
    if (token == "offset") (void)take();
    if (has_label_list(token) && peek() == "(") (void)take_until(")");
    if (token == "{" || is_metric(token)) return of_metric(take_selector(token), depth);
    if (std::isdigit(static_cast<unsigned char>(token.front())) != 0)
      return {.has_number = token != "0" && !(token == "1" && is_any(operation, {"<", ">="}))};
    if (!is_of_word(token.front()) || has_label_list(token) || is_any(token, {"bool", "offset"}))
      return {};
    bool is_by_node = take_if("without");
    if (is_by_node || take_if("by"))
      is_by_node ^= std::ranges::any_of(take_until(")"), names_a_node);
    return take_if("(") ? of_call(token, read(depth + 1), is_by_node) : Terms{};
  }

  static bool names_a_node(const std::string& label) {
    return label.contains("instance") || label.contains("node") || label.contains("pod");
  }

  static Terms of_call(std::string_view name, Terms inner, bool is_by_node) {
    const bool sums_nodes = name == "sum" && inner.flags > 0 && inner.others == 0;
    if (!is_by_node && !inner.is_merged && (name == "count" || sums_nodes))
      return {.counts = 1, .is_merged = true};
    if (!is_by_node && is_any(name, {"sum", "count", "min", "max", "avg", "group", "count_values"}))
      inner.is_merged = true;
    const bool keeps_value =
        is_any(name, {"sum", "min", "max", "avg", "scalar", "vector", "min_over_time",
                      "max_over_time", "avg_over_time", "last_over_time", "abs", "floor", "ceil",
                      "round", "label_replace"});
    return keeps_value ? inner : Terms{.others = 1, .is_merged = inner.is_merged};
  }

  Terms of_metric(const SeriesSelector& selector, int depth) {
    const auto name = "_" + selector.metric;
    if (const auto query = definition(selector.metric); !query.empty())
      return NodeCountReader{{query}, definition, is_found}.read(depth + 1);
    if ((name.contains("nodes") && !name.contains("can_lose")) ||
        name.contains("set_status_replicas"))
      return {.counts = 1};
    const bool is_flag = name.ends_with("_up") || name.ends_with("_ready") ||
                         name.contains("node_live") || name == "_probe_success";
    return is_flag ? Terms{.flags = 1} : Terms{.others = 1};
  }
};

}  // namespace

std::string SeriesSelector::text() const {
  std::string all;
  for (const auto& matcher : matchers) all.append(all.empty() ? "{" : ",").append(matcher);
  return metric + (all.empty() ? "" : all + "}");
}

Sight sight_of(std::string_view expression, const LookAtSelector& look) {
  return PromqlReader{{expression}, look}.read();
}

bool compares_node_count(std::string_view expression, const DefinitionOf& definition) {
  bool is_found = false;
  (void)NodeCountReader{{expression}, definition, is_found}.read();
  return is_found;
}

std::vector<SeriesSelector> selectors_in(std::string_view expression) {
  std::vector<SeriesSelector> all;
  const auto note = [&](const SeriesSelector& selector, bool /*is_needed*/) {
    all.push_back(selector);
    return Sight{};
  };
  (void)PromqlReader{{expression}, note}.read();
  return all;
}

}  // namespace faultline::sources
