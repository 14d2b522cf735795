#include "exporter/sources/zone_config.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"

namespace faultline::sources {

namespace {

constexpr std::string_view kBeforeZoneFields = " CONFIGURE ZONE USING\n";

std::string_view without_edges(std::string_view text, std::string_view edges) {
  text.remove_prefix(std::min(text.find_first_not_of(edges), text.size()));
  return text.substr(0, text.find_last_not_of(edges) + 1);
}

/// Returns the YAML in the SQL string '...' or e'...', in one line. Releases differ in where they
/// break long lines. A character beyond ASCII is escaped by its code point.
std::optional<std::string> yaml_in(std::string_view literal) {
  const bool has_escapes = literal.starts_with('e');
  literal.remove_prefix(has_escapes ? 1 : 0);
  if (literal.size() < 2 || !literal.starts_with('\'') || !literal.ends_with('\'')) return {};
  literal = literal.substr(1, literal.size() - 2);
  std::string yaml;
  for (std::size_t at = 0; at < literal.size(); ++at) {
    if (!has_escapes || literal[at] != '\\') {
      yaml += literal[at] == '\n' ? ' ' : literal[at];
      continue;
    }
    const auto escape = literal.substr(++at, 1);
    if (escape == "'" || escape == "n") {
      yaml += escape == "n" ? ' ' : '\'';
      continue;
    }
    const auto point =
        parse_integer<std::uint16_t>(literal.substr(at).substr(escape.size(), 4), 16);
    if (escape != "u" || !point || *point < 0x80) return {};
    if (*point >= 0x800) yaml += static_cast<char>(0xE0U | (*point >> 12U));
    yaml += static_cast<char>((*point >= 0x800 ? 0x80U : 0xC0U) | ((*point >> 6U) & 0x3FU));
    yaml += static_cast<char>(0x80U | (*point & 0x3FU));
    at += 4;
  }
  return yaml;
}

/// Adds the constraints of a list, [+region=eu, -ssd], or of a map, {'+region=eu,+zone=a': 1}. No
/// term has a comma, so the quotes around a key mean nothing more. YAML puts "? " before a long
/// one.
bool add_constraints(ZoneConfig& config, std::string_view literal, bool of_voters) {
  const auto yaml = yaml_in(literal).value_or("");
  const bool is_map = yaml.starts_with('{') && yaml.ends_with('}');
  if (!is_map && !(yaml.starts_with('[') && yaml.ends_with(']'))) return false;
  const auto inner = trimmed(std::string_view{yaml}.substr(1, yaml.size() - 2));
  if (inner.empty()) return true;
  Constraint next{{}, 0, of_voters};
  for (auto term : split(inner, ',')) {
    const auto colon = is_map ? term.rfind(": ") : std::string_view::npos;
    if (colon != std::string_view::npos) {
      next.replicas = parse_integer<std::int32_t>(trimmed(term.substr(colon + 1))).value_or(0);
      if (next.replicas <= 0) return false;
    }
    term = without_edges(term.substr(0, colon), " '\"?");
    if (term.size() < 2 || (term.front() != '+' && term.front() != '-')) return false;
    next.terms.emplace_back(term);
    if (next.replicas > 0) config.constraints.push_back(std::exchange(next, {{}, 0, of_voters}));
  }
  if (is_map) return next.terms.empty();
  config.constraints.push_back(std::move(next));
  return true;
}

}  // namespace

std::optional<ZoneConfig> parse_zone_config(std::string_view statement) {
  // The names before these words may contain anything, also the words themselves.
  const auto at = statement.rfind(kBeforeZoneFields);
  if (at == std::string_view::npos) return std::nullopt;
  ZoneConfig config;
  for (auto field : split(statement.substr(at + kBeforeZoneFields.size()), '\t')) {
    field = without_edges(field, ",\n");
    const auto name = field.substr(0, field.find(" = "));
    const auto value = field.substr(std::min(name.size() + 3, field.size()));
    if (name == "num_replicas" || name == "num_voters") {
      (name == "num_voters" ? config.voters : config.replicas) =
          parse_integer<std::int32_t>(value).value_or(-1);
    } else if (name == "constraints" || name == "voter_constraints") {
      if (!add_constraints(config, value, name != "constraints")) return std::nullopt;
    }
  }
  if (config.voters == 0) config.voters = config.replicas;
  if (std::min(config.voters, config.replicas) <= 0) return std::nullopt;
  if (config.constraints.size() > ZoneConfig::kConstraintsMax) return std::nullopt;
  config.replicas = std::max(config.replicas, config.voters);  // Each is inherited by itself.
  return config;
}

std::string zone_config_text(const ZoneConfig& config) {
  auto text = "ALTER" + std::string{kBeforeZoneFields} +
              "\tnum_replicas = " + std::to_string(config.replicas) +
              ",\n\tnum_voters = " + std::to_string(config.voters);
  for (const bool of_voters : {false, true}) {
    std::string items;
    bool is_map = false;
    for (const auto& one : config.constraints) {
      if (one.of_voters != of_voters) continue;
      for (const auto& term : one.terms) add_item(items, ",", term);
      is_map = one.replicas > 0;
      if (is_map) items += ": " + std::to_string(one.replicas);
    }
    text += of_voters ? ",\n\tvoter_constraints = " : ",\n\tconstraints = ";
    text += is_map ? "'{" + items + "}'" : "'[" + items + "]'";
  }
  return text;
}

std::vector<std::string> parse_attributes(std::string_view json) {
  std::vector<std::string> attributes;
  for (const auto item : split(json, ',')) {
    if (const auto name = without_edges(item, "[] \""); !name.empty())
      attributes.emplace_back(name);
  }
  return attributes;
}

}  // namespace faultline::sources
