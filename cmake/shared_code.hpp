// What several libraries would each parse, instantiate and compile. The presets demo, asan and tsan
// do that once (cmake/compile_time.cmake). The list changes only how long a build takes.
#pragma once

#include <algorithm>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "common/base/log.hpp"
#include "common/base/text.hpp"
#include "common/cluster/advice.hpp"
#include "common/cluster/snapshot.hpp"
#include "common/cluster/states.hpp"
#include "common/config/options.hpp"
#include "common/net/address_book.hpp"
#include "common/net/http_call.hpp"
#include "common/net/http_service.hpp"
#include "common/poll/poller.hpp"
#include "common/report/report.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

// Nothing calls these functions. They use templates so that the compiler instantiates them here.
namespace faultline::shared_code {

template <class T>
void use_value(T& value) {
  T copy{std::as_const(value)};
  T moved{std::move(copy)};
  value = std::as_const(moved);
  value = std::move(moved);
}

template <class T>
void use_list() {
  std::vector<T> list;
  list.reserve(1);
  list.push_back(T{});
  list.push_back(list.front());
  use_value(list);
}

template <class Key>
void use_key() {
  std::set<Key> set{Key{}};
  std::vector<Key> list{Key{}};
  use_list<Key>();
  list.insert(list.end(), list.begin(), list.end());
  std::sort(list.begin(), list.end());
  if (!set.contains(list.front())) set.insert(list.front());
  set.insert(Key{});
  set.erase(Key{});
  use_value(set);
}

template <class T>
void use_optional() {
  std::optional<T> maybe = T{};
  T value = maybe.value_or(T{});
  maybe = value;
  maybe = std::as_const(value);
  maybe = T{};
  use_value(maybe);
}

/// A literal of each length is a type of its own.
template <std::size_t... kLength>
void use_json_literals(std::index_sequence<kLength...> /*lengths*/) {
  const auto use = []<std::size_t kSize>() {
    const char text[kSize] = {};
    return nlohmann::json{{text, 1}};
  };
  (use.template operator()<kLength + 1>(), ...);
}

inline void use_json(nlohmann::json& json, std::string& text) {
  use_json_literals(std::make_index_sequence<20>{});
  json = nlohmann::json::parse(std::as_const(text));
  json.push_back({text, std::as_const(text), json.dump(), std::string_view{}, true, 1.0, 1L, 1UL});
  for (const auto& item : std::as_const(json).items()) text = item.value().get<std::string>();
  if (json.contains("a") && json["a"] == json.at(text)) json.update(json[text]);
}

inline void use_containers(std::map<std::string, std::string>& map, const std::string& text) {
  use_key<std::string>();
  use_key<std::int64_t>();
  use_key<NodeId>();
  use_list<std::string_view>();
  use_list<double>();
  use_list<ClusterEvent>();
  use_list<FaultView>();
  use_optional<std::string>();
  use_optional<std::int64_t>();
  use_optional<double>();
  use_optional<WallTime>();
  use_optional<ObserverTime>();
  use_optional<Error>();
  map[text] = map[text + text];
  use_value(map);
}

inline nlohmann::json use_documents(ClusterSnapshot& snapshot, report::Report& report) {
  use_value(snapshot);
  use_value(report);
  return {wire::to_json(snapshot), wire::to_json(report), wire::to_json(ClusterEvent{})};
}

}  // namespace faultline::shared_code
