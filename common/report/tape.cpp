#include "common/report/tape.hpp"

#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>

#include "common/wire/json_at.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::report {

using nlohmann::json;
using wire::text_at;

namespace {

/// Empty if it is missing or of another type.
template <class T>
std::optional<T> get(const json& object, const char* name) {
  wire::ObjectReader reader{object, ""};
  auto value = reader.get<std::optional<T>>(name);
  if (reader.error()) value.reset();
  return value;
}

bool is_not_live(const json& node) {
  const auto state = text_at(node, "liveness/state");
  return state == "suspect" || state == "draining" || state == "dead";
}

/// Older recordings only say whether the process answers and is ready.
bool is_serving(const json& node) {
  if (const auto serving = get<bool>(node, "serving")) return *serving;
  const json& process = wire::at(node, "process");
  const auto state = text_at(process, "state");
  return state != "unreachable" && state != "unresponsive" && get<bool>(process, "ready") != false;
}

std::optional<Writes> ledger_of(const json& ledger) {
  const auto acknowledged = get<std::int64_t>(ledger, "acknowledged");
  if (get<bool>(ledger, "on") != true || !acknowledged) return std::nullopt;
  return Writes{*acknowledged, get<std::int64_t>(ledger, "lost").value_or(0),
                get<std::int64_t>(ledger, "phantom").value_or(0),
                get<std::int64_t>(ledger, "ambiguous").value_or(0)};
}

Sample sample_of(const json& snapshot, WallTime at) {
  Sample sample;
  sample.at = at;
  sample.boot = text_at(snapshot, "boot");
  const auto verdict = text_at(snapshot, "verdict/state");
  sample.available = verdict == "available";
  sample.settling = verdict == "settling";
  const json& computed = wire::at(snapshot, "verdict/computed");
  sample.quorum_computed = get<bool>(computed, "valid") == true &&
                           get<std::int64_t>(computed, "ranges_unavailable") == 0;
  sample.ranges = get<std::int64_t>(snapshot, "ranges_total");
  sample.without_quorum = get<std::int64_t>(snapshot, "ranges_unavailable");
  sample.underreplicated = get<std::int64_t>(snapshot, "ranges_underreplicated");
  for (const json& node : wire::at(snapshot, "nodes")) sample.not_live += is_not_live(node) ? 1 : 0;
  sample.ledger = ledger_of(wire::at(snapshot, "ledger"));
  return sample;
}

std::optional<Load> load_of(const json& load) {
  const auto rate = get<double>(load, "rate");
  if (get<bool>(load, "valid") != true || !rate) return std::nullopt;
  return Load{*rate, get<double>(load, "errors").value_or(0), get<double>(load, "p99_ms")};
}

/// Clients do what they normally do.
bool is_calm(const json& snapshot) {
  const json& faults = wire::at(snapshot, "faults");
  return text_at(snapshot, "verdict/state") == "available" &&
         std::none_of(faults.begin(), faults.end(),
                      [](const json& fault) { return wire::at(fault, "ended_at_ms").is_null(); });
}

/// Adds the period that the snapshot's `name` is about, unless it is the last one still, or longer
/// than `longest`.
void add_load(std::vector<LoadRow>& rows, const json& snapshot, const char* name, WallTime seen,
              milliseconds longest) {
  const json& all = wire::at(snapshot, name);
  const auto total = load_of(all);
  const auto at = get<WallTime>(all, "at_ms");
  if (!total || !at || (!rows.empty() && rows.back().at >= *at)) return;
  constexpr milliseconds kSecond{1'000};
  const auto period = get<milliseconds>(all, "period_ms").value_or(kSecond);
  if (period > longest) return;
  LoadRow row{*at, seen, period, is_calm(snapshot), *total, {}};
  for (const json& node : wire::at(snapshot, "nodes")) {
    const auto load = load_of(wire::at(node, name));
    const auto id = get<NodeId>(node, "node_id");
    if (load && id) row.nodes.push_back({*id, is_serving(node), *load});
  }
  rows.push_back(std::move(row));
}

Event event_of(const json& event, WallTime seen) {
  return {get<WallTime>(event, "at_ms").value_or(seen), text_at(event, "kind"),
          get<NodeId>(event, "node_id"), text_at(event, "sentence"), text_at(event, "cause")};
}

/// Those that can be read.
template <class View>
std::vector<View> views_of(const json& list) {
  std::vector<View> views;
  for (const json& item : list) {
    if (auto view = wire::read<View>(item)) views.push_back(std::move(view).value());
  }
  return views;
}

template <class Row>
void keep_seen(std::vector<Row>& rows, WallTime from, WallTime to) {
  std::erase_if(rows, [&](const Row& row) { return row.seen_at <= from || row.seen_at > to; });
}

/// After an outage the nodes' gauges lag behind the descriptors, and the exporter settles. If they
/// come to agree, quorum was back all that time.
void confirm_quorum(std::vector<Sample>& samples) {
  bool confirmed = false;
  for (auto sample = samples.rbegin(); sample != samples.rend(); ++sample) {
    confirmed =
        sample->settling ? confirmed && sample->quorum_computed : sample->without_quorum == 0;
    if (!confirmed) continue;
    sample->settling = false;
    sample->without_quorum = 0;
  }
}

}  // namespace

Tape Tape::cut(WallTime from, WallTime to) const {
  Tape part = *this;
  const auto after = std::find_if(part.samples.begin(), part.samples.end(),
                                  [&](const Sample& sample) { return sample.at > from; });
  if (after != part.samples.begin()) part.samples.erase(part.samples.begin(), std::prev(after));
  std::erase_if(part.samples, [&](const Sample& sample) { return sample.at > to; });
  confirm_quorum(part.samples);
  keep_seen(part.probe, from, to);
  keep_seen(part.traffic, from, to);
  keep_seen(part.events, from, to);
  std::erase_if(part.damaged, [&](WallTime at) { return at <= from || at > to; });
  std::erase_if(part.clusters, [&](const auto& seen) { return seen.first > to; });
  return part;
}

void TapeReader::feed(std::string_view line) {
  const auto status = replay_.feed(line);
  const auto last = tape_.samples.empty() ? WallTime{} : tape_.samples.back().at;
  if (!status) {
    tape_.damaged.push_back(last);
  } else if (!replay_.event().is_null()) {
    tape_.events.push_back({last, event_of(replay_.event(), last)});
  } else if (replay_.has_new_snapshot()) {
    add_snapshot(replay_.snapshot());
  }
}

void TapeReader::add_snapshot(const json& snapshot) {
  const auto at = replay_.at();
  const auto seq = get<std::int64_t>(snapshot, "seq").value_or(0);
  if (!tape_.samples.empty()) {
    const Sample& last = tape_.samples.back();
    const bool same = seq == seq_ && text_at(snapshot, "boot") == last.boot;
    // A clock that was set back would make the lines cross each other.
    if (same || at < last.at) return;
  }
  seq_ = seq;
  tape_.samples.push_back(sample_of(snapshot, at));
  // The probe writes all the time. A long period of it means that the exporter itself stood still:
  // that says nothing about the cluster.
  constexpr milliseconds kProbeStoodStill{5'000};
  add_load(tape_.probe, snapshot, "clients", at, kProbeStoodStill);
  add_load(tape_.traffic, snapshot, "traffic", at, milliseconds::max());
  add_faults(at, snapshot);
  const json& cluster = wire::at(snapshot, "cluster");
  Cluster now{get<std::string>(cluster, "cluster_id"), get<std::string>(cluster, "version"),
              get<bool>(cluster, "simulated") == true,
              get<std::int64_t>(cluster, "nodes_expected").value_or(0)};
  if (tape_.clusters.empty() || tape_.clusters.back().second != now) {
    tape_.clusters.emplace_back(at, std::move(now));
  }
}

void TapeReader::add_faults(WallTime at, const json& snapshot) {
  const json& faults = wire::at(snapshot, "faults");
  const json& runs = wire::at(snapshot, "experiments");
  if (faults == faults_ && runs == runs_) return;
  faults_ = faults;
  runs_ = runs;
  log_.update(at, views_of<FaultView>(faults), views_of<ExperimentView>(runs));
}

}  // namespace faultline::report
