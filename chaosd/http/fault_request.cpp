#include "chaosd/http/fault_request.hpp"

#include <algorithm>
#include <utility>

#include "chaosd/http/body_reader.hpp"
#include "common/api/faults.hpp"
#include "common/base/number.hpp"
#include "common/base/text.hpp"
#include "common/input/text.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;

/// The member as a list; absent and null are an empty one, which a caller may not give: it would
/// leave out the criterion.
template <class T, class Fits>
std::vector<T> list_in(BodyReader& reader, const char* name, const Fits& fits, const char* noun) {
  constexpr std::size_t kListMax = 256;
  std::vector<T> entries;
  const json* const list = reader.member(name);
  if (list == nullptr) return entries;
  if (!list->is_array() || list->empty() || list->size() > kListMax) {
    reader.fail(name, "must be a list of 1 to " + std::to_string(kListMax) + " entries");
  } else if (!std::ranges::all_of(*list, fits)) {
    reader.fail(name, std::string{"has an entry that is not a "} + noun);
  } else {
    entries = list->get<std::vector<T>>();
  }
  return entries;
}

std::vector<std::string> texts_in(BodyReader& reader, const char* name) {
  const auto is_text = [](const json& item) { return item.is_string() && item != ""; };
  return list_in<std::string>(reader, name, is_text, "text");
}

std::vector<NodeId> nodes_in(BodyReader& reader) {
  const auto is_number = [](const json& item) {  // And of 64 bits.
    return item.is_number_integer() && parse_integer(item.dump());
  };
  std::vector<NodeId> nodes;
  for (const auto id : list_in<std::int64_t>(reader, "node_ids", is_number, "number")) {
    nodes.push_back(NodeId{id});
  }
  return nodes;
}

std::map<std::string, std::string> labels_in(BodyReader& reader) {
  const json* const labels = reader.member("labels");
  if (labels == nullptr) return {};
  if (!labels->is_object() || labels->empty()) {
    reader.fail("labels", "must be an object of names and texts");
  } else if (!std::ranges::all_of(*labels, [](const json& value) { return value.is_string(); })) {
    reader.fail("labels", "has a value that is not a text");
  } else {
    return labels->get<std::map<std::string, std::string>>();
  }
  return {};
}

/// "region=eu,zone=a", "region=eu, zone=a", or a list of such texts.
std::vector<std::string> tiers_in(BodyReader& reader) {
  const json* const locality = reader.member("locality");
  const bool is_text = locality != nullptr && locality->is_string();
  std::vector<std::string> tiers;
  for (const auto& text :
       is_text ? std::vector{locality->get<std::string>()} : texts_in(reader, "locality")) {
    for (const auto part : split(text, ',')) tiers.emplace_back(part);
  }
  for (auto& tier : tiers) {
    std::string tight;
    for (const auto part : split(tier, '=')) {
      tight.append(input::without_blanks_around(part)).push_back('=');
    }
    tight.pop_back();
    tier = std::move(tight);
  }
  return tiers;
}

/// How many: mode, count, percent, seed.
void read_amount(BodyReader& reader, Selector& selector) {
  selector.mode =
      reader.choice<SelectMode>("mode", select_mode_named, "one, all, random or percent");
  const auto count = reader.maybe_integer("count");
  const auto percent = reader.maybe_integer("percent");
  const auto seed = reader.maybe_integer("seed");
  if (count && selector.mode != SelectMode::random) {
    reader.fail("count", "is for mode random only");
  }
  if (percent && selector.mode != SelectMode::percent) {
    reader.fail("percent", "is for mode percent only");
  }
  if (seed && *seed < 0) reader.fail("seed", "is negative; use 0 or more");
  selector.count = count.value_or(0);
  selector.percent = percent.value_or(0);
  if (seed) selector.seed = static_cast<std::uint64_t>(*seed);
}

/// Names of targets and node ids, in one list.
void read_peers(BodyReader& reader, ParamRequest& params) {
  const json* const peers = reader.member("peers");
  if (peers == nullptr) return;
  for (const auto& peer : *peers) {
    if (peer.is_string()) params.peers.emplace_back(peer.get<std::string>());
    if (peer.is_number_integer()) params.peers.emplace_back(NodeId{peer.get<std::int64_t>()});
  }
  if (!peers->is_array() || params.peers.size() != peers->size()) {
    reader.fail("peers", "must be a list of names of targets, or of node ids");
  }
}

}  // namespace

Result<Selector> read_selector(const json& object, const std::string& path) {
  BodyReader reader{object,
                    path,
                    {"names", "node_ids", "labels", "locality", "role", "table", "mode", "count",
                     "percent", "seed"}};
  Selector selector;
  selector.names = texts_in(reader, "names");
  selector.node_ids = nodes_in(reader);
  selector.labels = labels_in(reader);
  selector.locality = tiers_in(reader);
  if (reader.member("role") != nullptr) {
    selector.role =
        reader.choice<NodeRole>("role", node_role_named, "most_leases, gateway or leaseholder");
  }
  selector.table = reader.text_or("table", "");
  read_amount(reader, selector);
  return reader.result(std::move(selector));
}

Result<FaultRequest> read_fault_request(const json& object, const std::string& path) {
  BodyReader reader{object, path};
  api::FaultRequest given;
  reader.read_fields(given);
  if (reader.error()) return *reader.error();
  FaultRequest request;
  request.kind = *given.kind.known();
  request.target = given.target;
  request.node_id = given.node_id;
  request.duration_s = given.duration.count();
  if (given.grace) request.grace_s = given.grace->count();
  request.params.direction = reader.maybe_text("direction");
  request.params.on_restart = reader.maybe_text("on_restart");
  request.params.path = reader.maybe_text("path");
  for (const auto& name : number_names()) {
    if (const auto number = reader.maybe_integer(name.c_str())) {
      request.params.numbers[name] = *number;
    }
  }
  read_peers(reader, request.params);
  request.select = reader.maybe("select", read_selector);
  return reader.result(std::move(request));
}

Result<InjectOrder> read_inject_order(std::string_view body) {
  if (body.empty()) {
    return Error{ErrorCode::malformed,
                 R"(the body is empty; send {"kind": …, "target": …, "duration_s": …})"};
  }
  const auto document = wire::parse_json(body);
  if (!document) return document.error();
  BodyReader reader{*document, ""};
  InjectOrder order;
  api::Acceptance acceptance;
  reader.read_fields(acceptance);
  order.accept_plan = acceptance.accept_plan;
  const json* const list = reader.member("faults");
  order.as_list = list != nullptr;
  if (list != nullptr && (!list->is_array() || list->empty() || list->size() > kFaultsMax)) {
    reader.fail("faults", "must be a list of 1 to " + std::to_string(kFaultsMax) + " faults");
  }
  if (reader.error()) return *reader.error();
  const auto add = [&](const json& object, const std::string& path) {
    auto fault = reader.taken(read_fault_request(object, path));
    if (fault) order.faults.push_back(std::move(*fault));
  };
  if (list == nullptr) add(*document, "");
  for (std::size_t i = 0; list != nullptr && i < list->size(); ++i) {
    add((*list)[i], "/faults/" + std::to_string(i));
  }
  return reader.result(std::move(order));
}

Result<std::string> read_original_name(const std::map<std::string, std::string>& query) {
  const auto name = query.find("name");
  if (name != query.end() && !name->second.empty()) return name->second;
  return Error{ErrorCode::invalid, "name is missing; give the name of one target", "/name"};
}

Result<FaultRequest> read_original_stop(const std::map<std::string, std::string>& query,
                                        std::chrono::seconds default_duration) {
  const auto name = read_original_name(query);
  if (!name) return name.error();
  FaultRequest request;
  request.target = *name;
  request.duration_s = default_duration.count();
  if (const auto given = query.find("duration_s"); given != query.end()) {
    const auto duration = parse_integer(given->second);
    if (!duration) {
      return Error{ErrorCode::invalid,
                   "duration_s is \"" + given->second + "\"; give a whole number of seconds",
                   "/duration_s"};
    }
    request.duration_s = *duration;
  }
  return request;
}

}  // namespace faultline::chaos
