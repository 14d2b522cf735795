#include "common/wire/snapshot_read.hpp"

#include <chrono>
#include <type_traits>
#include <utility>

#include "common/cluster/fields.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::wire {

using nlohmann::json;

namespace {

template <class T>
void take_field(const json& object, const char* name, T& to);

// The overloads of take_rest read what FAULTLINE_FIELDS does not say.
template <class T>
void take_rest(const json& /*from*/, T& /*to*/) {}

void take_rest(const json& from, NodeView& node) {
  if (from.contains("serving")) return;
  const auto state = node.process.state;
  node.serving = state != ProcessState::unreachable && state != ProcessState::unresponsive &&
                 node.process.ready != false;
}

template <IsLink T>
void take_rest(const json& from, T& link) {
  std::vector<NodeId> nodes;
  take_field(from, "nodes", nodes);
  if (nodes.size() != 2) return;
  link.a = nodes.front();
  link.b = nodes.back();
}

template <class T>
requires IsSnapshotPart<T> || IsLink<T>
void take(const json& object, T& to) {
  each_field(to, [&]<class Field>(const std::string& name, Field& field, bool) {
    // Nothing needs the latencies of the probe's last round.
    if constexpr (!std::is_same_v<Field, std::optional<std::chrono::microseconds>>)
      take_field(object, name.c_str(), field);
  });
  take_rest(object, to);
}

template <class T>
void take_field(const json& object, const char* name, T& to) {
  const auto found = object.find(name);
  if (found == object.end() || found->is_null()) return;
  if constexpr (IsSnapshotPart<T>) {
    take(*found, to);
  } else if constexpr (std::is_same_v<T, std::optional<LedgerCounts>>) {
    if (is_true_at(*found, "on")) take(*found, to.emplace());
  } else if constexpr (requires { T::kFields; } || std::is_same_v<T, std::vector<TargetView>> ||
                       std::is_same_v<T, std::optional<Replacement>>) {
    to = read_leniently<T>(*found, Texts::verbatim);
  } else if constexpr (requires { to->emplace_back(); }) {
    take_field(object, name, to.emplace());
  } else if constexpr (requires { take(*found, to.emplace_back()); }) {
    if (!found->is_array()) return;
    for (const json& item : *found) take(item, to.emplace_back());
  } else if constexpr (requires {
                         T::value_type::kFields;
                         to.emplace_back();
                       }) {
    if (!found->is_array()) return;
    for (const json& item : *found) {
      if (auto one = read<typename T::value_type>(item)) to.push_back(std::move(one).value());
    }
  } else {
    ObjectReader reader{object, ""};
    auto value = reader.get<T>(name);
    if (!reader.error()) to = std::move(value);
  }
}

}  // namespace

ClusterSnapshot read_snapshot(const json& snapshot) {
  ClusterSnapshot typed;
  take(snapshot, typed);
  return typed;
}

}  // namespace faultline::wire
