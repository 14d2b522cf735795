#include "simulator/tables/constraints.hpp"

#include "common/base/text.hpp"
#include "simulator/sql/failure.hpp"

namespace faultline::sim::tables {
namespace {

std::string with_sign(std::string_view term) {
  return (term.starts_with('-') ? "" : "+") + std::string(term);
}

sql::Failure malformed_constraints() {
  return sql::failure("22023",
                      "invalid constraints format: expected a list, as [+region=eu, -zone=a], or "
                      "a count for each, as {+region=eu: 2, +region=us: 1}");
}

/// Returns a term as a Zone stores it.
std::string read_term(std::string_view term) {
  if (term.size() < 2 || (term[0] != '+' && term[0] != '-')) throw malformed_constraints();
  return std::string(term.substr(term[0] == '+' ? 1 : 0));
}

}  // namespace

cluster::Zone parse_constraints(const std::string& text) {
  std::string bare = text;
  std::erase_if(bare, [](char one) { return std::string_view{" \t\n\"'"}.contains(one); });
  const bool is_map = bare.starts_with('{') && bare.ends_with('}');
  if (!is_map && !(bare.starts_with('[') && bare.ends_with(']'))) throw malformed_constraints();
  bare = bare.substr(1, bare.size() - 2);
  cluster::Zone zone;
  if (bare.empty()) return zone;
  std::string terms;  // Of a map's key, which ends at its count.
  for (const std::string_view part : split(bare, ',')) {
    const auto colon = part.find(':');
    if (!is_map && colon != std::string_view::npos) throw malformed_constraints();
    const std::string term = read_term(part.substr(0, colon));
    if (!is_map) {
      zone.constraints.push_back(term);
      continue;
    }
    add_item(terms, ",", term);
    if (colon == std::string_view::npos) continue;
    const auto count = parse_integer<std::int32_t>(part.substr(colon + 1)).value_or(0);
    if (count < 1) throw malformed_constraints();
    zone.shares[terms] = count;
    terms.clear();
  }
  if (!terms.empty()) throw malformed_constraints();
  return zone;
}

// YAML quotes a key that has a comma, and SQL then escapes those quotes.
std::string constraints_sql(const cluster::Zone& zone) {
  std::string items;
  for (const std::string& term : zone.constraints) add_item(items, ", ", with_sign(term));
  if (zone.shares.empty()) return "'[" + items + "]'";
  for (const auto& [terms, count] : zone.shares) {
    std::string key;
    for (const std::string_view term : split(terms, ',')) add_item(key, ",", with_sign(term));
    if (key.contains(",")) key.insert(0, "\\'").append("\\'");
    add_item(items, ", ", key + ": " + std::to_string(count));
  }
  return (items.contains("'") ? "e'{" : "'{") + items + "}'";
}

}  // namespace faultline::sim::tables
