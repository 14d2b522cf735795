#include "cli/capture/redactor.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <initializer_list>

#include "cli/doctor/from_here.hpp"
#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "common/net/address_book.hpp"
#include "common/wire/activity_json.hpp"
#include "exporter/sources/gossip.hpp"
#include "exporter/sources/node_metrics.hpp"
#include "exporter/sources/placement.hpp"
#include "exporter/sources/zones.hpp"
#include "exporter/sql/keys.hpp"

namespace faultline::capture {

namespace {

using sources::TableNameReader;

/// The phrases that the server, libpq and Faultline use when something fails.
constexpr std::array kPhrases{"cannot look up",
                              "cannot connect",
                              "refused",
                              "closed the connection",
                              "the connection broke",
                              "no response",
                              "No route to host",
                              "unreachable",
                              "TLS",
                              "certificate",
                              "secure mode",
                              "password",
                              "connection pooler",
                              "not accepting clients",
                              "too many clients",
                              "shutting down",
                              "not healthy",
                              "waiting for cluster initialization",
                              "virtual cluster",
                              "GRANT",
                              "allow_unsafe_internals",
                              "statement_timeout",
                              "maximum number of concurrently open transactions",
                              "replica unavailable",
                              "lost quorum",
                              "result is ambiguous",
                              "memory budget exceeded",
                              "over the limit",
                              "damaged gzip",
                              "syntax error",
                              "unknown function",
                              "column",
                              "relation",
                              "does not exist"};

bool is_among(std::string_view text, std::initializer_list<std::string_view> words) {
  return std::ranges::count(words, text) > 0;
}

/// Returns the text if it has only digits, punctuation and the words that figures use, and
/// otherwise kLeftOut. A text with three dots is left out too, because it could be an IP address.
std::string figure(std::string_view text) {
  constexpr std::string_view kNoLetter = "0123456789+-.,: ";
  for (auto at = text.find_first_not_of(kNoLetter); at < text.size();) {
    const auto end = std::min(text.find_first_of(kNoLetter, at), text.size());
    if (!is_among(text.substr(at, end - at),
                  {"t", "f", "true", "false", "e", "E", "NaN", "Inf", "Z", "h", "m", "s", "ms",
                   "upgrading", "to", "step", "active", "decommissioning", "decommissioned"})) {
      return kLeftOut;
    }
    at = text.find_first_not_of(kNoLetter, end);
  }
  return std::ranges::count(text, '.') < 3 ? std::string{text} : kLeftOut;
}

/// Reduces a node's activity to the round-trip times to its peers.
std::string round_trips(std::string_view activity) {
  const auto latencies = wire::read_peer_latencies(activity);
  if (!latencies) return kLeftOut;
  std::string peers;
  for (const auto& [peer, ms] : *latencies) {
    peers += (peers.empty() ? "\"" : ",\"") + std::to_string(peer.value) + R"(":{"latency":)" +
             std::to_string(std::llround(ms * 1e6)) + "}";
  }
  return "{" + peers + "}";
}

/// Adds a rule for each gauge that the statement selects after its other columns.
KnownStatement with_gauges(KnownStatement statement) {
  constexpr std::string_view kGauge = "metrics->>";
  const auto& text = statement.text;
  for (auto at = text.find(kGauge); at != std::string::npos; at = text.find(kGauge, at + 1))
    statement.columns.push_back(Column::figure);
  return statement;
}

}  // namespace

const std::vector<KnownStatement>& known_statements() {
  using enum Column;
  using sources::GossipSource, sources::MetricsSource, sources::PlacementSource,
      sources::StatusTables, sources::ZonesSource;
  const auto figures = [](std::size_t count) { return std::vector<Column>(count, figure); };
  static const std::vector<Column> kOfRanges{figure, figure, key, figure, figure, key};
  static const std::vector<Column> kOfStores{figure, figure, figure, figure,
                                             figure, figure, figure, attributes};
  static const std::vector<KnownStatement> kKnown{
      {"gossip",
       GossipSource::kStatement,
       {figure, figure, figure, figure, figure, figure, figure, address, address, locality,
        build_tag, figure, figure, figure}},
      {"identity", GossipSource::kIdentityStatement, {figure, field, field_value}},
      {"http_address", MetricsSource::kRuntimeStatement, {figure, quoted, field, field_value}},
      {"node_gauges", MetricsSource::kGaugesStatement, {figure, quoted, figure}},
      with_gauges(
          {"node_status", StatusTables::kNodesStatement, {figure, figure, activity, figure}}),
      {"store_status", StatusTables::kStoresStatement, kOfStores},
      with_gauges({"store_status", StatusTables::kGaugesStatement, kOfStores}),
      {"settings", sources::ClusterSettings::kStatement, {quoted, figure}},
      {"replica_counts", PlacementSource::kReplicasStatement, figures(1)},
      {"node_starts", PlacementSource::kStartsStatement, figures(2)},
      {"ranges", PlacementSource::kStatement, kOfRanges},
      {"shown_ranges", sql::placement_without_internals({{23, 1, 0}}).value_or(""), kOfRanges},
      {"namespace",
       TableNameReader::kNamespaceStatement,
       {figure, figure, figure, descriptor_name}},
      {"databases", TableNameReader::kDatabasesStatement, {database, figure}},
      {"tables", TableNameReader::relations_statement(""), {figure, schema, table, quoted}},
      {"zones", ZonesSource::kStatement, {figure, figure, database, table, zone_config}},
      {"roles", ZonesSource::kRolesStatement, {quoted}},
      {"node_attributes", ZonesSource::kAttributesStatement, {figure, attributes}},
      {"ping", "SELECT 1", figures(1)}};
  return kKnown;
}

KnownStatement recognise(const std::string& statement) {
  // Only the statement about tables names a database. It is the first name in double quotes.
  std::string database;
  for (auto at = statement.find('"') + 1; at < statement.size(); ++at) {
    if (statement[at] == '"') {
      if (statement[at + 1] != '"') break;
      ++at;
    }
    database += statement[at];
  }
  const auto of_tables = TableNameReader::relations_statement(database);
  for (const auto& known : known_statements()) {
    if (known.name == "tables" && statement == of_tables)
      return {known.name, statement, known.columns, database};
    if (known.text == statement) return known;
  }
  return {};
}

std::string known_wording(std::string_view text) {
  std::map<std::size_t, std::string_view> found;
  for (const std::string_view phrase : kPhrases) {
    if (const auto at = text.find(phrase); at != std::string_view::npos) found[at] = phrase;
  }
  std::string wording;
  for (const auto& [at, phrase] : found) wording.append(wording.empty() ? "" : " ... ") += phrase;
  return wording;
}

std::string Redactor::address(std::string_view text) {
  const auto endpoint = net::parse_endpoint(text);
  if (!endpoint || endpoint->is_unix()) return alias("address", text);
  return host(endpoint->host == "::" ? "[::]" : endpoint->host) + ":" + endpoint->port;
}

std::string Redactor::text_of(const KnownStatement& statement) {
  if (statement.database.empty()) return statement.text;
  return TableNameReader::relations_statement(database(statement.database));
}

std::string Redactor::database(std::string_view name) {
  const bool is_standard =
      is_among(name, {sources::kSystemDatabase, "defaultdb", "postgres", sql::kProbeDatabase});
  return is_standard ? std::string{name} : alias("database", name);
}

sql::Row Redactor::row(const KnownStatement& statement, const sql::Row& cells) {
  sql::Row kept(std::min(cells.size(), statement.columns.size()));
  for (std::size_t at = 0; at < kept.size(); ++at) {
    if (const auto& text = cells[at]) kept[at] = cell(statement, cells, at, *text);
  }
  return kept;
}

std::string Redactor::build(std::string_view text) {
  const auto words = split(text, ' ');
  if (words.size() < 3 || words[0] != "CockroachDB") return alias("build", text);
  return "CockroachDB " +
         (is_among(words[1], {"CCL", "OSS"}) ? std::string{words[1]} : alias("build", words[1])) +
         " " + build_tag(words[2]);
}

std::string Redactor::metric(std::string_view line) {
  const auto name = line.substr(0, line.find_first_of("{ "));
  if (!sources::is_read_from_page(name) && name != cli::kLicenceGauge) return "";
  std::string labels;
  const auto value = sources::read_series(line.substr(name.size()), [&](auto key, auto text) {
    labels += (labels.empty() ? "{" : ",") + label(key, text);
  });
  return value ? std::string{name} + labels + (labels.empty() ? " " : "} ") + figure(*value) : "";
}

std::string Redactor::alias(const std::string& kind, std::string_view name) {
  if (name.empty()) return "";
  const std::lock_guard lock(mutex_);
  auto& numbers = numbers_[kind];
  return kind + "-" + std::to_string(numbers.emplace(name, numbers.size() + 1).first->second);
}

std::string Redactor::cell(const KnownStatement& statement, const sql::Row& cells, std::size_t at,
                           const std::string& text) {
  switch (statement.columns[at]) {
    case Column::figure: return figure(text);
    case Column::quoted: return statement.text.contains("'" + text + "'") ? text : kLeftOut;
    case Column::address: return address(text);
    case Column::locality: return locality(text);
    case Column::build_tag: return build_tag(text);
    case Column::key: return key(text);
    case Column::database: return database(text);
    case Column::schema: return schema(text);
    case Column::table: return table(text);
    case Column::descriptor_name:
      // The columns before it are the ids of its database and of its schema.
      if (cells[at - 2] == "0") return database(text);
      return cells[at - 1] == "0" ? schema(text) : table(text);
    case Column::field: return field_value(text, "") == kLeftOut ? kLeftOut : text;
    case Column::field_value: return field_value(cells[at - 1].value_or(""), text);
    case Column::activity: return round_trips(text);
    case Column::attributes: return attributes(text);
    case Column::zone_config: return zone_config(text);
  }
  return kLeftOut;
}

std::string Redactor::host(std::string_view name) {
  if (is_among(name, {"0.0.0.0", "::", "[::]"})) return std::string{name};
  if (name.starts_with('[') && name.ends_with(']')) name = name.substr(1, name.size() - 2);
  return alias("host", name);
}

std::string Redactor::schema(std::string_view name) {
  return name == "public" ? "public" : alias("schema", name);
}

// Leading underscores are kept. A type "t" has an array type "_t", and only that pair shows that
// "t" is not a table.
std::string Redactor::table(std::string_view name) {
  const auto underscores = std::min(name.find_first_not_of('_'), name.size());
  return std::string(underscores, '_') + alias("table", name.substr(underscores));
}

std::string Redactor::locality(std::string_view text) {
  std::string tiers;
  for (const auto tier : split(text, ',')) {
    const auto equals = std::min(tier.find('='), tier.size());
    const auto name = trimmed(tier.substr(0, equals));
    const std::string last{name.substr(name.rfind('/') + 1)};
    const bool is_standard = !zone_of(last).empty() || !region_of(last).empty();
    if (!tiers.empty()) tiers += ',';
    if (!is_standard || last != name) tiers += alias("tier", name) + (is_standard ? "/" : "");
    if (is_standard) tiers += last;
    if (equals < tier.size()) tiers += "=" + alias("place", trimmed(tier.substr(equals + 1)));
  }
  return tiers;
}

std::string Redactor::attributes(std::string_view json) {
  std::string items;
  for (const auto& name : sources::parse_attributes(json))
    add_item(items, ", ", '"' + alias("attribute", name) + '"');
  return "[" + items + "]";
}

// A term gets the alias of the tier or attribute that it names, so the same stores still match it.
std::string Redactor::zone_config(std::string_view statement) {
  auto config = sources::parse_zone_config(statement);
  if (!config) return kLeftOut;
  for (auto& constraint : config->constraints) {
    for (auto& term : constraint.terms) {
      const auto name = term.substr(1);
      term = term.front() + (name.contains("=") ? locality(name) : alias("attribute", name));
    }
  }
  return sources::zone_config_text(*config);
}

std::string Redactor::build_tag(std::string_view tag) {
  constexpr std::string_view kSimulated = "-crdbsim";
  const std::string end{tag.ends_with(kSimulated) ? kSimulated : ""};
  tag.remove_suffix(end.size());
  const auto version = sql::parse_build_tag(tag);
  if (!version) return alias("build", tag);
  auto kept = "v" + std::to_string(version->major) + "." + std::to_string(version->minor) + "." +
              std::to_string(version->patch);
  if (!tag.starts_with(kept)) return kept + "-" + alias("build", tag);
  const auto suffix = tag.substr(kept.size());
  const bool is_standard = is_among(suffix.substr(0, suffix.find_last_not_of("0123456789") + 1),
                                    {"", "-alpha.", "-beta.", "-rc."});
  return kept + (is_standard ? std::string{suffix} : "-" + alias("build", suffix)) + end;
}

// Equal keys stay equal, so that each range still ends where the next begins.
std::string Redactor::key(std::string_view text) {
  const std::string prefix{sources::key_prefix(text).name};
  return prefix == text ? prefix : prefix + "/" + alias("key", text);
}

std::string Redactor::field_value(std::string_view field, std::string_view text) {
  if (field == "ClusterID") return alias("cluster", text);
  if (field == "Build") return build(text);
  if (field == "Host") return host(text);
  if (field == "Port") return figure(text);
  if (field == "Scheme") return is_among(text, {"", "http", "https"}) ? std::string{text} : "other";
  return kLeftOut;
}

// An unknown label gets an alias. Without the label, its series would look like a total.
std::string Redactor::label(std::string_view name, std::string_view value) {
  const auto with = [](std::string_view shown, const std::string& text) {
    return std::string{shown} + "=\"" + text + "\"";
  };
  if (is_among(name, {"node_id", "remote_node_id", "store", "le"}))
    return with(name, figure(value));
  if (is_among(name, {"advertise_addr", "sql_addr", "http_addr", "remote_addr"}))
    return with(name, address(value));
  if (name == "tenant") return with(name, value == "system" ? "system" : alias("tenant", value));
  if (name == "database") return with(name, database(value));
  if (name == "application_name") return with(name, alias("application", value));
  return with(alias("label", name), alias("value", value));
}

}  // namespace faultline::capture
