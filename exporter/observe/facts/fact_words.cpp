#include "common/base/duration_text.hpp"
#include "common/cluster/alerts.hpp"
#include "common/cluster/marks.hpp"
#include "common/cluster/problem_kinds.hpp"
#include "common/cluster/system_ranges.hpp"
#include "common/report/bounds.hpp"
#include "common/report/sentences.hpp"
#include "common/report/subjects.hpp"
#include "exporter/observe/facts/fact.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>

namespace faultline::observe {
// The short names stay in a namespace of their own.
namespace fact_words {
namespace {

using enum ReasonCode;
using enum YesNo;
using Fix = ProblemCode;
constexpr bool kLasts = true;

struct Row {
  std::string_view words;
  FactKind kind = {};
  std::string_view advice = {};  ///< When to ask again, or how to go on without it.
};

constexpr auto kRows = std::to_array<Row>({
#define FACT(code, ...) {__VA_ARGS__},
#include "exporter/observe/facts/facts.def"
#undef FACT
});

const Row& row_of(FactCode code) { return kRows.at(std::to_underlying(code)); }

/// Returns "bank and shop", or "a, b, c and 12 more". Only a database can lack its name.
std::string few_names(std::vector<std::string> names) {
  constexpr std::size_t kNamedMax = 10;
  std::ranges::replace(names, "", "tables of unknown name");
  return first_names(names, names.size() > kNamedMax ? 3 : kNamedMax);
}

std::string number_words(std::string_view form, std::int64_t number) {
  if (form.empty()) return report::with_commas(number);
  if (form == "none") return number == 0 ? "none" : report::with_commas(number);
  if (!form.starts_with(' ')) return one_or_many(form, number == 1);
  return report::with_commas(number) + " " + one_or_many(form.substr(1), number == 1) +
         (number == 1 || form.contains('|') ? "" : "s");
}

std::string value_of(std::string_view mark, const Fact& fact) {
  const auto list_of = [&](std::string (*say)(const Fact&)) {
    return listed({std::from_range, fact.parts | std::views::transform(say)});
  };
  if (mark == "nodes" && fact.nodes.size() > kNodesNamedMax)
    return counted(std::ssize(fact.nodes), "node");
  if (mark == "nodes" || mark == "all nodes") return node_names(fact.nodes);
  if (mark == "ids") {
    std::string ids;
    for (const auto id : fact.nodes) add_item(ids, " ", std::to_string(id.value));
    return ids;
  }
  if (mark == "names") return few_names(fact.names);
  if (mark == "tables") return report::table_words(fact.names, std::ssize(fact.names));
  if (mark.starts_with("quote"))
    return fact.quote.empty() ? "" : std::string{mark.substr(5)} + fact.quote;
  if (mark == "system") return including_system_ranges(fact.names);
  if (mark == "ranges would")  // The part says what they would do, and how many are sure to.
    return report::ranges_would({fact.parts[0].count, fact.count}, words_of(fact.parts[0]),
                                fact.total);
  if (mark == "time") return report::duration(*fact.time);
  if (mark == "age") return duration_text(*fact.time, DurationForm::age);
  if (mark == "clock") return duration_text(*fact.time, DurationForm::clock);
  if (mark == "seconds") return duration_text(*fact.time, DurationForm::seconds);
  if (mark == "advice") return list_of(advice_of);
  if (mark == "parts") return list_of(words_of);
  if (mark.starts_with("parts")) return words_of(fact.parts, mark.substr(5));
  if (const auto nth = parse_integer<std::size_t>(mark))
    return *nth <= fact.parts.size() ? words_of(fact.parts[*nth - 1]) : "";
  if (mark.starts_with("##")) return number_words(mark.substr(2), fact.total);
  if (mark.starts_with('#')) return number_words(mark.substr(1), fact.count);
  return one_or_many(mark, fact.nodes.size() + fact.names.size() == 1);
}

std::string filled(std::string_view words, const Fact& fact) {
  // A part may begin with a space, which joins it to the words before it.
  return (words.starts_with(' ') ? " " : "") +
         fill_marks(words, [&](std::string_view mark) { return value_of(mark, fact); });
}

}  // namespace
}  // namespace fact_words

const FactKind& kind_of(FactCode code) { return fact_words::row_of(code).kind; }

bool has_advice(const Fact& fact) {
  return !fact_words::row_of(fact.code).advice.empty() || !fact.steps.empty();
}

std::string words_of(const Fact& fact) {
  return fact_words::filled(
      fact.problem ? kind_of(*fact.problem).sentence : fact_words::row_of(fact.code).words, fact);
}

std::string words_of(const std::vector<Fact>& facts, std::string_view separator) {
  std::string text;
  for (const auto& fact : facts) add_words(text, separator, fact);
  return text;
}

std::string advice_of(const Fact& fact) {
  auto advice = fact_words::filled(fact_words::row_of(fact.code).advice, fact);
  for (const auto& step : fact.steps) add_words(advice, ". ", step);
  return advice;
}

void add_words(std::string& text, std::string_view separator, const Fact& fact) {
  if (const auto words = words_of(fact); !words.empty()) add_item(text, separator, words);
}

}  // namespace faultline::observe
