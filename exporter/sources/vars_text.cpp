#include "exporter/sources/vars_text.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <format>
#include <limits>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"

namespace faultline::sources {

namespace {

/// Of a line that we need. The others may have any length.
constexpr std::size_t kVarsLineMax = 64U << 10U;
/// Metrics times stores times virtual clusters; and peers.
constexpr std::size_t kVarsSeriesMax = 4096;

constexpr std::string_view kLatency = "sql_service_latency_bucket";

/// Has a bit for each name that is read: those of `kWantedGauges` in their order, and two more.
using NameBits = std::uint64_t;
static_assert(kWantedGauges.size() + 2 <= std::numeric_limits<NameBits>::digits);

constexpr std::size_t kLetters = 128;

/// Holds, for each place in a name and each letter, the names that have this letter there. A name
/// may be spelled as in SQL or as on the page, and ends with a space.
constexpr auto kNamesByLetter = [] {
  std::array<NameBits, 56 * kLetters> table{};  // A longer name does not compile.
  NameBits bit = 1;
  const auto add = [&](std::string_view name) {
    for (std::size_t i = 0; i <= name.size(); ++i) {
      const char letter = i < name.size() ? name[i] : ' ';
      table.at((i * kLetters) + static_cast<std::size_t>(letter)) |= bit;
      if (letter == '.' || letter == '-') table.at((i * kLetters) + '_') |= bit;
    }
    bit <<= 1U;
  };
  for (const auto& gauge : kWantedGauges) add(gauge.name);
  add(kLatency);
  add("node_id");
  return table;
}();

/// Returns the bit of the name with which a line begins, or 0. The first letters rule out nearly
/// all of a page's 15,000 lines. Plain pointers, because the demo runs this without optimisation.
NameBits name_in(const char* line, std::size_t size) {
  constexpr const NameBits* kTable = kNamesByLetter.data();
  NameBits names = ~NameBits{0};
  for (std::size_t i = 0; names != 0; ++i) {
    const auto letter = static_cast<unsigned char>(i == size || line[i] == '{' ? ' ' : line[i]);
    names &= letter < kLetters ? kTable[(i * kLetters) + letter] : 0;
    if (letter == ' ') break;
  }
  return names;
}

const WantedGauge* find_wanted(std::string_view name) {
  const auto at = static_cast<std::size_t>(std::countr_zero(name_in(name.data(), name.size())));
  return at < kWantedGauges.size() ? &kWantedGauges.at(at) : nullptr;
}

/// One line. Label values are as on the page, with their escapes.
struct Series {
  std::string_view value;
  std::string_view store;
  std::string_view tenant;
  std::string_view le;
  std::string_view remote_node_id;
  std::string_view advertise_addr;
  std::string_view sql_addr;
  /// It is a part of a total: of one application, database, peer or whatever else a release adds.
  bool is_child = false;
};

std::optional<Series> parse_series(std::string_view rest) {
  Series series;
  const auto value = read_series(rest, [&](std::string_view name, std::string_view text) {
    if (name == "store") series.store = text;
    if (name == "tenant") series.tenant = text;
    if (name == "le") series.le = text;
    if (name == "remote_node_id") series.remote_node_id = text;
    if (name == "advertise_addr") series.advertise_addr = text;
    if (name == "sql_addr") series.sql_addr = text;
    series.is_child |= name != "store" && name != "tenant" && name != "le" && name != "node_id";
  });
  series.value = value.value_or("");
  return value ? std::optional{series} : std::nullopt;
}

std::optional<std::int64_t> count_of(std::string_view text, const WantedGauge* wanted = nullptr) {
  const std::string owned{text};
  char* end = nullptr;
  double value = std::strtod(owned.c_str(), &end);
  if (end == owned.c_str() || *end != '\0' || !std::isfinite(value)) return std::nullopt;
  if (wanted != nullptr && wanted->field == &NodeVars::clock_offset_nanos) value = std::abs(value);
  if (value < 0 || value > 9e15) return std::nullopt;
  // A store's score is a fraction, and means overload from 1 on.
  if (wanted != nullptr && wanted->field == &NodeVars::stores_overloaded) return value >= 1 ? 1 : 0;
  return static_cast<std::int64_t>(std::llround(value));
}

/// No page of a node comes near the limit; sums over stores and tenants stay in range below it.
void add_count(std::optional<std::int64_t>& sum, std::int64_t count) {
  constexpr std::int64_t kSumMax = std::int64_t{1} << 60U;
  sum = std::min(sum.value_or(0) + count, kSumMax);
}

void add_wanted(NodeVars& vars, const WantedGauge& wanted, std::optional<StoreId> store,
                std::int64_t count) {
  add_count(vars.*wanted.field, count);
  // Which stores a node has decides about quorum, so only its counts of ranges are asked.
  if (!wanted.name.starts_with("ranges") && !wanted.name.starts_with("replicas")) return;
  if (store && !std::ranges::contains(vars.stores, *store)) vars.stores.push_back(*store);
}

bool is_system_tenant(std::string_view tenant) { return tenant.empty() || tenant == "system"; }

}  // namespace

std::vector<std::string_view> status_gauges(bool of_node) {
  std::vector<std::string_view> names;
  for (const auto& gauge : kWantedGauges) {
    if (gauge.status == (of_node ? InStatus::node : InStatus::store)) names.push_back(gauge.name);
  }
  return names;
}

bool is_read_from_page(std::string_view name) { return name_in(name.data(), name.size()) != 0; }

// Clients choose the name of their application: it may contain anything.
std::optional<std::string_view> read_series(std::string_view rest, const OnLabel& on_label) {
  if (rest.starts_with('{')) {
    rest.remove_prefix(1);
    while (!rest.starts_with('}')) {
      const auto equals = rest.find("=\"");
      if (equals == std::string_view::npos) return std::nullopt;
      auto end = equals + 2;
      while (end < rest.size() && rest[end] != '"') end += rest[end] == '\\' ? 2U : 1U;
      if (end >= rest.size()) return std::nullopt;
      on_label(rest.substr(0, equals), rest.substr(equals + 2, end - equals - 2));
      rest.remove_prefix(std::min(rest.find_first_not_of(", ", end + 1), rest.size()));
    }
    rest.remove_prefix(1);
  }
  rest.remove_prefix(std::min(rest.find_first_not_of(' '), rest.size()));
  return rest.substr(0, rest.find_first_of(" \r"));
}

/// A total stands beside its children, or is left out (server.child_metrics.include_aggregate).
/// Both are kept until the page ends: the total counts if there is one, else the sum.
struct VarsReader::Sums {
  template <class Value>
  struct Both {
    std::optional<Value> total;
    std::optional<Value> children;
    std::optional<Value>& of(const Series& series) { return series.is_child ? children : total; }
    [[nodiscard]] const Value& whole() const { return total ? *total : *children; }
  };
  /// The metric, the tenant, the store.
  using Key = std::tuple<const WantedGauge*, std::string, std::optional<std::int64_t>>;

  void take_count(const WantedGauge& wanted, const Series& series) {
    const auto count = count_of(series.value, &wanted);
    if (!count) return;
    const Key key{&wanted, series.tenant, parse_integer(series.store)};
    add_count(counts[key].of(series), *count);
    const auto peer = parse_integer(series.remote_node_id).value_or(0);
    if (peer >= 1 && wanted.field == &NodeVars::connections_bad && is_system_tenant(series.tenant))
      add_count(bad_by_peer[NodeId{peer}], *count);
  }

  /// A bucket counts what is below its limit; those of one series follow each other.
  void take_bucket(const Series& series) {
    double nanos = std::numeric_limits<double>::infinity();  // from_chars leaves it for "+Inf".
    std::from_chars(series.le.data(), series.le.data() + series.le.size(), nanos);
    if (std::isnan(nanos)) return;
    if (nanos <= last_limit) below = 0;
    last_limit = nanos;
    auto& to = latencies[std::string{series.tenant}].of(series);
    if (!to) to.emplace();
    const auto count = count_of(series.value).value_or(below);
    // A sum that would not fit is no node's.
    if (count <= below || count - below > std::numeric_limits<std::int64_t>::max() - timed) return;
    to->add(nanos / 1e6, count - below);
    timed += count - below;
    below = count;
  }

  [[nodiscard]] bool counts_for_node(const WantedGauge& wanted, const std::string& tenant) const {
    return wanted.of_all_tenants || is_system_tenant(tenant) ||
           std::ranges::none_of(counts, [&](const auto& item) {
             return std::get<0>(item.first) == &wanted && is_system_tenant(std::get<1>(item.first));
           });
  }

  std::map<Key, Both<std::int64_t>> counts;
  std::map<NodeId, std::optional<std::int64_t>> bad_by_peer;
  std::map<std::string, Both<Latencies>> latencies;  ///< By tenant.
  double last_limit = 0;
  std::int64_t below = 0;
  std::int64_t timed = 0;
};

VarsReader::VarsReader() : sums_(std::make_unique<Sums>()) {}

VarsReader::~VarsReader() = default;

void VarsReader::put(std::string_view text) {
  const char* at = text.data();
  const char* const end = at + text.size();
  bool continues = !begun_.empty();
  while (at != end) {
    const auto left = static_cast<std::size_t>(end - at);
    const auto* line_end = static_cast<const char*>(std::memchr(at, '\n', left));
    const auto size = line_end == nullptr ? left : static_cast<std::size_t>(line_end - at);
    if (continues || line_end == nullptr) {
      begun_.append(at, std::min(size, kVarsLineMax + 1 - begun_.size()));
      if (line_end == nullptr) return;
      take_line(std::exchange(begun_, {}));
      continues = false;
    } else if (name_in(at, size) != 0) {
      take_line({at, size});
    }
    at = line_end + 1;
  }
}

void VarsReader::take_line(std::string_view line) {
  const auto name = line.substr(0, line.find_first_of("{ "));
  if (!too_much_.empty() || !is_read_from_page(name)) return;
  const auto held = sums_->counts.size() + sums_->bad_by_peer.size() + sums_->latencies.size();
  if (line.size() > kVarsLineMax) {
    too_much_ = std::format("a line of {} over {} bytes", name, kVarsLineMax);
    return;
  }
  if (held > kVarsSeriesMax) {
    too_much_ = std::format("over {} series of stores, tenants and peers", kVarsSeriesMax);
    return;
  }
  const auto series = parse_series(line.substr(name.size()));
  if (!series) return;
  if (const auto* wanted = find_wanted(name)) return sums_->take_count(*wanted, *series);
  if (name == kLatency) return sums_->take_bucket(*series);
  const auto id = count_of(series->value).value_or(0);
  if (id < 1 || (vars_.node_id && !is_system_tenant(series->tenant))) return;
  vars_.node_id = NodeId{id};
  vars_.advertise_address = series->advertise_addr;
  vars_.sql_address = series->sql_addr;
}

Result<NodeVars> VarsReader::finish() {
  take_line(std::exchange(begun_, {}));
  if (!too_much_.empty()) return Error{ErrorCode::too_large, "the metrics have " + too_much_};
  if (!vars_.node_id) {
    const auto& counts = sums_->counts;
    const auto of_tenant = [](const auto& item) {
      return !is_system_tenant(std::get<1>(item.first));
    };
    const std::string why =
        !counts.empty() && std::ranges::all_of(counts, of_tenant)
            ? "they are of a virtual cluster, which does not show the node's stores"
            : "not a CockroachDB node, or one that has not joined its cluster yet";
    return Error{ErrorCode::upstream, "the metrics have no node_id gauge: " + why};
  }
  for (const auto& [key, both] : sums_->counts) {
    const auto& [wanted, tenant, store] = key;
    if (!sums_->counts_for_node(*wanted, tenant)) continue;
    add_wanted(vars_, *wanted, store ? std::optional{StoreId{*store}} : std::nullopt, both.whole());
  }
  for (const auto& [peer, count] : sums_->bad_by_peer) {
    if (peer != vars_.node_id) vars_.bad_by_peer[peer] = *count;
  }
  for (const auto& [tenant, both] : sums_->latencies) vars_.latencies += both.whole();
  return std::move(vars_);
}

void add_gauge(NodeVars& vars, std::string_view name, std::optional<StoreId> store,
               std::string_view value) {
  const auto* wanted = find_wanted(name);
  const auto count = count_of(value, wanted);
  if (wanted != nullptr && count) add_wanted(vars, *wanted, store, *count);
}

std::vector<std::string_view> missing_gauges(const NodeVars& vars,
                                             const std::optional<sql::ServerVersion>& release) {
  std::vector<std::string_view> missing;
  for (const auto& gauge : kWantedGauges) {
    if (gauge.needed_since && !(vars.*gauge.field) && (!release || release >= gauge.needed_since))
      missing.push_back(gauge.name);
  }
  return missing;
}

}  // namespace faultline::sources
