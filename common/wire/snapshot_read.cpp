#include "common/wire/snapshot_read.hpp"

#include <type_traits>
#include <utility>

#include "common/cluster/fields.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::wire {

using nlohmann::json;

namespace {

template <class T>
void take_field(const json& object, const char* name, T& to);

// The overloads of take_rest read the fields that fields.hpp does not map directly to a member.
template <class T>
void take_rest(const json& /*from*/, T& /*to*/) {}

void take_rest(const json& from, NodeView& node) {
  take_field(from, "container_id", node.container.id);
  if (from.contains("serving")) return;
  const auto state = node.process.state;
  node.serving = state != ProcessState::unreachable && state != ProcessState::unresponsive &&
                 node.process.ready != false;
}

void take_rest(const json& from, NodeProbe& probe) {
  for (std::size_t i = 0; i < kProbeOperations; ++i) {
    const auto name = std::string{kNames<ProbeOperation>.at(i)} + "_ok";
    take_field(from, name.c_str(), probe.operations.at(i).ok);
  }
}

template <class T>
void take_ends(const json& from, T& link) {
  std::vector<NodeId> nodes;
  take_field(from, "nodes", nodes);
  if (nodes.size() != 2) return;
  link.a = nodes.front();
  link.b = nodes.back();
}
void take_rest(const json& from, Cut& cut) { take_ends(from, cut); }
void take_rest(const json& from, LinkRecord& link) { take_ends(from, link); }

void take_rest(const json& from, std::optional<LedgerCounts>& ledger) {
  bool is_on = false;
  take_field(from, "on", is_on);
  if (!is_on) return;
  auto& counts = ledger.emplace();
  visit_ledger(
      [&](const char* name, auto member, Change) { take_field(from, name, counts.*member); });
}

template <HasFields T>
void take(const json& object, T& to) {
  visit_fields(to, [&](const char* name, auto member, Change = Change::sent_at_once) {
    if constexpr (std::is_member_object_pointer_v<decltype(member)>) {
      take_field(object, name, to.*member);
    }
  });
  take_rest(object, to);
}

template <class T>
void take_field(const json& object, const char* name, T& to) {
  const auto found = object.find(name);
  if (found == object.end() || found->is_null()) return;
  if constexpr (HasFields<T>) {
    take(*found, to);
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
