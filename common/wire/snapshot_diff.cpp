#include "common/wire/snapshot_diff.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "common/cluster/fields.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::wire {

using nlohmann::json;

namespace {

/// Only objects are looked into: an array is replaced whole. `without` is left out.
json merge_patch(const json& before, const json& after, std::string_view without = {}) {
  json patch = json::object();
  for (const auto& [name, value] : after.items()) {
    if (name == without) continue;
    const auto old = before.find(name);
    if (old == before.end()) {
      patch[name] = value;
    } else if (*old != value) {
      patch[name] = old->is_object() && value.is_object() ? merge_patch(*old, value) : value;
    }
  }
  // A delta cannot remove a field, and the client must not keep a value that is gone.
  for (auto old = before.begin(); old != before.end(); ++old) {
    if (after.contains(old.key())) continue;
    if (old->is_object()) patch[old.key()] = nullptr;
    if (old->is_string() || old->is_array()) patch[old.key()] = json(old->type());
  }
  return patch;
}

void merge(json& into, const json& patch) {
  for (const auto& [name, value] : patch.items()) {
    json& field = into[name];
    if (field.is_object() && value.is_object()) {
      merge(field, value);
    } else {
      field = value;
    }
  }
}

using NodesById = std::map<std::int64_t, const json*>;

NodesById nodes_of(const json& snapshot) {
  NodesById nodes;
  for (const json& node : snapshot.at("nodes")) nodes[node.at("node_id")] = &node;
  return nodes;
}

/// Makes `held` the JSON of `after`, but for the nodes, and returns the patch that does the same.
template <class T>
json update_fields(json& held, const T& before, const T& after) {
  if constexpr (IsSnapshotPart<T>) {
    json patch = json::object();
    std::string_view members = T::kFields;
    each_pair(before, after, [&]<class Field>(const Field& was, const Field& is) {
      const auto member = take_name(members);
      if constexpr (!std::is_same_v<Field, std::vector<NodeView>> &&
                    !std::is_same_v<Field, TheRestCanWait>) {
        if (was == is) return;
        const auto name = json_name<T, Field>(member);
        patch[name] = update_fields(held[name], was, is);
      }
    });
    return patch;
  } else {
    const json old = std::exchange(held, to_json(after));
    return old.is_object() && held.is_object() ? merge_patch(old, held) : held;
  }
}

}  // namespace

json diff_snapshots(const json& before, const json& after) {
  json nodes = json::object();
  json removed = json::array();
  const NodesById old_nodes = nodes_of(before);
  const NodesById new_nodes = nodes_of(after);
  for (const auto& [id, node] : new_nodes) {
    const auto old = old_nodes.find(id);
    if (old == old_nodes.end()) {
      nodes[std::to_string(id)] = *node;
    } else if (*old->second != *node) {
      nodes[std::to_string(id)] = merge_patch(*old->second, *node);
    }
  }
  for (const auto& [id, node] : old_nodes) {
    if (!new_nodes.contains(id)) removed.push_back(id);
  }
  return {{"set", merge_patch(before, after, "nodes")},
          {"nodes", std::move(nodes)},
          {"removed_nodes", removed}};
}

json update_snapshot(json& held, const ClusterSnapshot& before, const ClusterSnapshot& after) {
  if (!std::ranges::equal(before.nodes, after.nodes, {}, &NodeView::id, &NodeView::id)) {
    const json old = std::exchange(held, to_json(after));
    return diff_snapshots(old, held);
  }
  json delta{{"nodes", json::object()}, {"removed_nodes", json::array()}};
  delta["set"] = update_fields(held, before, after);
  for (std::size_t i = 0; i < after.nodes.size(); ++i) {
    json patch = update_fields(held["nodes"][i], before.nodes[i], after.nodes[i]);
    if (!patch.empty()) delta["nodes"][std::to_string(after.nodes[i].id.value)] = std::move(patch);
  }
  return delta;
}

json apply_delta(json before, const json& delta) {
  auto& nodes = before.at("nodes").get_ref<json::array_t&>();
  const auto place_of = [&nodes](std::int64_t id) {
    return std::find_if(nodes.begin(), nodes.end(), [id](const json& node) {
      return node.at("node_id").get<std::int64_t>() >= id;
    });
  };
  const auto is_there = [&nodes](auto place, std::int64_t id) {
    return place != nodes.end() && place->at("node_id") == id;
  };
  for (const json& removed : delta.at("removed_nodes")) {
    const auto id = removed.get<std::int64_t>();
    if (const auto place = place_of(id); is_there(place, id)) nodes.erase(place);
  }
  for (const auto& [name, patch] : delta.at("nodes").items()) {
    const std::int64_t id = std::stoll(name);
    auto place = place_of(id);
    if (!is_there(place, id)) place = nodes.insert(place, json::object());
    merge(*place, patch);
  }
  merge(before, delta.at("set"));
  return before;
}

const json& changed_fields(const json& delta) { return at(delta, "set"); }

void join_deltas(json& delta, const json& next) {
  json& nodes = delta.at("nodes");
  for (const json& removed : next.at("removed_nodes")) {
    nodes.erase(std::to_string(removed.get<std::int64_t>()));
    delta.at("removed_nodes").push_back(removed);
  }
  merge(nodes, next.at("nodes"));
  merge(delta.at("set"), next.at("set"));
}

json diff_ranges(const json& before, const json& after) {
  const auto whole = [&] {
    return json{{"whole", true}, {"removed", json::array()}, {"ranges", after}};
  };
  if (before.is_null()) return whole();
  std::map<std::int64_t, const json*> old;
  for (const json& range : before.at("ranges")) old.emplace(range.at("id"), &range);
  json changed = json::array();
  for (const json& range : after.at("ranges")) {
    const auto known = old.find(range.at("id"));
    if (known == old.end()) return whole();
    if (*known->second != range) changed.push_back(range);
    old.erase(known);
  }
  json frame = {{"whole", false}, {"removed", json::array()}, {"ranges", json::object()}};
  for (const auto& each : old) frame["removed"].push_back(each.first);
  for (const auto& [name, value] : after.items()) {
    frame["ranges"][name] = name == "ranges" ? std::move(changed) : value;
  }
  return frame;
}

bool same_but_times(const json& before, const json& after) {
  return before.is_object() &&
         std::all_of(after.items().begin(), after.items().end(), [&](const auto& item) {
           return item.key().ends_with("_at_ms") || before.at(item.key()) == item.value();
         });
}

json apply_ranges(json before, const json& frame) {
  json after = frame.at("ranges");
  json& news = after.at("ranges");
  if (frame.at("whole").get<bool>()) return after;
  std::set<std::int64_t> removed;
  for (const json& id : frame.at("removed")) removed.insert(id.get<std::int64_t>());
  std::map<std::int64_t, json> changed;
  for (json& range : news) {
    const auto id = range.at("id").get<std::int64_t>();
    changed[id] = std::move(range);
  }
  json list = json::array();
  for (json& range : before.at("ranges")) {
    const auto id = range.at("id").get<std::int64_t>();
    if (removed.contains(id)) continue;
    const auto change = changed.find(id);
    list.push_back(std::move(change == changed.end() ? range : change->second));
    if (change != changed.end()) changed.erase(change);
  }
  for (auto& each : changed) list.push_back(std::move(each.second));
  news = std::move(list);
  return after;
}

}  // namespace faultline::wire
