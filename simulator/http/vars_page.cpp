#include "simulator/http/vars_page.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cmath>
#include <map>
#include <random>
#include <string_view>

#include "common/base/simulated_metrics.hpp"

namespace faultline::sim::http {
namespace {

using cluster::MetricKind;
using cluster::MetricName;
using cluster::StoreNumber;

bool begins_with_any(std::string_view name, std::initializer_list<std::string_view> beginnings) {
  return std::any_of(beginnings.begin(), beginnings.end(),
                     [&](std::string_view each) { return name.starts_with(each); });
}

bool has_any_word(std::string_view name, std::initializer_list<std::string_view> words) {
  return std::any_of(words.begin(), words.end(),
                     [&](std::string_view each) { return name.find(each) != name.npos; });
}

/// Returns whether the simulator may have a value for the metric.
bool is_live_family(const MetricName& metric) {
  const std::string_view name = metric.name;
  if (metric.kind == MetricKind::histogram)
    return std::ranges::count(kSimulatedHistograms, name) > 0;
  return std::ranges::any_of(kSimulatedMetrics,
                             [&](auto start) { return name.starts_with(start); });
}

bool has_large_page(const cluster::Profile& profile) {
  return profile.since(cluster::Release::v25_4);
}

/// Formats a number as Go does: with the fewest digits, and an exponent from a million on.
std::string go_number(double value) {
  std::array<char, 64> text{};
  const bool is_plain = value == 0 || (std::abs(value) >= 1e-4 && std::abs(value) < 1e6);
  const auto format = is_plain ? std::chars_format::fixed : std::chars_format::scientific;
  return {text.data(), std::to_chars(text.data(), text.data() + text.size(), value, format).ptr};
}

struct BucketLimit {
  double value;
  std::string text;
};

/// Returns sixty bucket limits, each larger than the previous limit by the same factor.
std::vector<BucketLimit> bucket_limits(double first, double last) {
  constexpr int kLimits = 60;
  const double factor = std::pow(last / first, 1.0 / (kLimits - 1));
  std::vector<BucketLimit> limits;
  double limit = first;
  for (int i = 0; i < kLimits; ++i, limit *= factor) limits.push_back({limit, go_number(limit)});
  return limits;
}

const std::vector<BucketLimit>& limits_of(std::string_view name) {
  static const auto kStatements = bucket_limits(1e4, 1e10);
  static const auto kBatches = bucket_limits(5e8, 3e11);
  static const auto kBytes = bucket_limits(1e3, 64e6);
  if (has_any_word(name, {".max", "size", "bytes", "count"})) return kBytes;
  return begins_with_any(name, {"changefeed.", "jobs.", "logical_", "physical_"}) ? kBatches
                                                                                  : kStatements;
}

struct Family {
  MetricName metric;
  std::string name;
  std::string shown;   ///< The name as the page shows it, with underscores.
  std::string header;  ///< The HELP and TYPE lines.
};

/// Makes up a HELP text from the words of other metrics' names. At two thirds of a line, it is
/// about as long and as compressible as the first sentence of a real HELP.
std::string made_up_help(const std::vector<MetricName>& all, std::minstd_rand& random) {
  std::string help = "Made up:";
  while (help.size() < 40) help.append(" ").append(all[random() % all.size()].name);
  std::replace_if(
      help.begin(), help.end(), [](char letter) { return letter == '.' || letter == '_'; }, ' ');
  return help;
}

/// Returns the live or the fixed metric families, shuffled as on a real page.
std::vector<Family> families_of(const cluster::Profile& profile, bool live) {
  static const std::map<std::string, std::string> kHelps = {
#include "simulator/http/metric_help.inc"
  };
  static constexpr std::array kKinds = {"gauge", "counter", "histogram"};
  const auto& all = cluster::metric_names(profile);
  std::minstd_rand random;  // NOLINT(cert-msc32-c,cert-msc51-cpp): the same page in every run.
  std::vector<Family> families;
  for (const MetricName& metric : all) {
    if (is_live_family(metric) != live) continue;
    Family family{metric, metric.name, metric.name, {}};
    for (char& letter : family.shown) {
      if (std::isalnum(static_cast<unsigned char>(letter)) == 0) letter = '_';
    }
    if (const auto help = kHelps.find(family.shown); help != kHelps.end()) {
      family.header = "# HELP " + family.shown + " " + help->second + "\n";
    } else if (has_large_page(profile) && !live) {
      family.header = "# HELP " + family.shown + " " + made_up_help(all, random) + "\n";
    }
    family.header +=
        "# TYPE " + family.shown + " " + kKinds.at(static_cast<std::size_t>(metric.kind)) + "\n";
    families.push_back(std::move(family));
  }
  std::shuffle(families.begin(), families.end(), random);
  return families;
}

/// Writes the series of one node.
class VarsWriter {
 public:
  /// Pairs of a bucket's limit and the count below it.
  using Buckets = std::vector<std::pair<std::string, double>>;

  explicit VarsWriter(const VarsOwner& owner) : owner_(owner) {
    if (owner.profile->labels_node()) of_node_ = "node_id=\"" + std::to_string(owner.node) + "\"";
    if (!owner.tenant.empty()) of_node_ = joined(of_node_, "tenant=\"" + owner.tenant + "\"");
    whole_node_.emplace_back(0, of_node_);
    for (const StoreNumber store : owner.stores) {
      each_store_.emplace_back(store, joined("store=\"" + std::to_string(store) + "\"", of_node_));
    }
  }

  static std::string joined(const std::string& first, const std::string& second) {
    return first.empty() || second.empty() ? first + second : first + "," + second;
  }

  /// Writes the family's header. Returns the store (0: none) and the labels of each of its series.
  const std::vector<std::pair<StoreNumber, std::string>>& begin(const Family& family) {
    const bool is_system = owner_.tenant.empty() || owner_.tenant == "system";
    const auto& metric = family.metric;
    if (!is_system &&
        (metric.per_store || begins_with_any(metric.name, {"liveness.", "node-id", "rpc."}))) {
      return none_;
    }
    text += family.header;
    return metric.per_store ? each_store_ : whole_node_;
  }

  void sample(const std::string& name, const std::string& labels, double value) {
    text += name;
    if (!labels.empty()) text.append("{").append(labels).append("}");
    text.append(" ").append(value == 0 ? "0" : go_number(value)).append("\n");
  }

  void histogram(const std::string& name, const std::string& labels, const Buckets& buckets,
                 double count, double sum) {
    const std::string before = name + "_bucket{" + joined(labels, "le=\"");
    for (const auto& [limit, below] : buckets) {
      text.append(before).append(limit).append("\"} ").append(go_number(below)).append("\n");
    }
    text.append(before).append("+Inf\"} ").append(go_number(count)).append("\n");
    sample(name + "_sum", labels, sum);
    sample(name + "_count", labels, count);
  }

  std::string text;

 private:
  const VarsOwner& owner_;
  std::string of_node_;
  std::vector<std::pair<StoreNumber, std::string>> none_, whole_node_, each_store_;
};

/// Returns a random count of one to eight digits.
double made_up_count(std::minstd_rand& random) {
  return std::floor(std::pow(10.0, static_cast<double>(random() % 8000) / 1000));
}

/// Makes up a value. A quarter of the values on the recorded page are not 0. Metrics that an alert
/// may watch always stay 0.
double made_up_value(const MetricName& metric, std::minstd_rand& random) {
  if (random() % 3 != 0) return 0;
  if (metric.kind == MetricKind::gauge && !has_any_word(metric.name, {"bytes", "mem"})) return 0;
  return has_any_word(metric.name, {"err", "fail", "slow", "stall"}) ? 0 : made_up_count(random);
}

/// Writes a made-up histogram. Half are empty; the others have a bell curve over some 20 buckets.
void write_made_up_histogram(VarsWriter& writer, const Family& family, const std::string& labels,
                             std::minstd_rand& random) {
  const double peak = random() % 2 == 0 ? 0 : made_up_count(random) / 10;
  const auto middle = static_cast<double>(10 + random() % 25);
  VarsWriter::Buckets buckets;
  double count = 0;
  double sum = 0;
  for (const auto& limit : limits_of(family.name)) {
    const double away = (static_cast<double>(buckets.size()) - middle) / 4;
    const double here = std::floor(peak * std::exp(-away * away / 2));
    count += here;
    sum += here * std::floor(limit.value);
    buckets.emplace_back(limit.text, count);
  }
  writer.histogram(family.shown, labels, buckets, count, sum);
}

/// Returns the buckets to list: before v25.4 those that are not empty, and since then always sixty.
VarsWriter::Buckets buckets_of(const cluster::Histogram& histogram, const Family& family,
                               const cluster::Profile& profile) {
  VarsWriter::Buckets buckets;
  const auto& counted = histogram.buckets();
  double below = 0;
  if (!has_large_page(profile)) {
    for (const auto& [upper, count] : counted) {
      below += static_cast<double>(count);
      buckets.emplace_back(go_number(static_cast<double>(upper)), below);
    }
    return buckets;
  }
  auto next = counted.begin();
  for (const auto& limit : limits_of(family.name)) {
    for (; next != counted.end() && static_cast<double>(next->first) <= limit.value; ++next) {
      below += static_cast<double>(next->second);
    }
    buckets.emplace_back(limit.text, below);
  }
  return buckets;
}

/// Returns the extra labels of build.timestamp and node-id, the only metrics that have any.
std::string own_labels(const std::string& name, const VarsOwner& owner, const VarsValues& values) {
  if (name == "build.timestamp") {
    return "tag=\"" + owner.profile->tag_text() + "\",go_version=\"" + owner.profile->go_version +
           "\"";
  }
  if (name != "node-id") return {};
  return "advertise_addr=\"" + values.address + "\",http_addr=\"" + values.http_address +
         "\",sql_addr=\"" + values.sql_address + "\"";
}

}  // namespace

std::shared_ptr<const FixedText> fixed_families(const VarsOwner& owner) {
  const bool made_up = has_large_page(*owner.profile);
  std::minstd_rand random{static_cast<std::minstd_rand::result_type>(owner.node)};
  VarsWriter writer{owner};
  for (const Family& family : families_of(*owner.profile, false)) {
    for (const auto& [store, labels] : writer.begin(family)) {
      if (family.metric.kind != MetricKind::histogram) {
        writer.sample(family.shown, labels, made_up ? made_up_value(family.metric, random) : 0);
      } else if (made_up) {
        write_made_up_histogram(writer, family, labels, random);
      } else {
        writer.histogram(family.shown, labels, {}, 0, 0);
      }
    }
  }
  return std::make_shared<const FixedText>(fixed_text(std::move(writer.text)));
}

std::string live_families(const VarsOwner& owner, const VarsValues& values) {
  static const auto kByRelease = [] {
    std::vector<std::vector<Family>> all;
    for (const auto& profile : cluster::profiles()) all.push_back(families_of(profile, true));
    return all;
  }();
  VarsWriter writer{owner};
  for (const Family& family : kByRelease.at(static_cast<std::size_t>(owner.profile->release))) {
    for (const auto& [store, labels] : writer.begin(family)) {
      const double value = values.value(family.metric, store);
      if (family.metric.kind == MetricKind::histogram) {
        const auto* histogram = values.histogram ? values.histogram(family.name) : nullptr;
        if (histogram == nullptr) {
          writer.histogram(family.shown, labels, {}, value, 0);
        } else {
          writer.histogram(family.shown, labels, buckets_of(*histogram, family, *owner.profile),
                           value, histogram->sum());
        }
        continue;
      }
      writer.sample(family.shown,
                    VarsWriter::joined(own_labels(family.name, owner, values), labels), value);
      if (!values.children) continue;
      for (const cluster::ConnectionValue& each : values.children(family.name)) {
        writer.sample(family.shown,
                      labels + ",remote_node_id=\"" + std::to_string(each.remote) +
                          "\",remote_addr=\"" + each.remote_address + "\",class=\"" +
                          each.connection_class + "\"",
                      each.value);
      }
    }
  }
  return std::move(writer.text);
}

}  // namespace faultline::sim::http
