#include "cli/faults/fault_order.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "cli/client/node_choice.hpp"
#include "cli/doctor/checks.hpp"
#include "cli/faults/node_ids.hpp"
#include "cli/scenario/scenario_file.hpp"
#include "cli/view/words.hpp"
#include "common/api/codec.hpp"
#include "common/base/text.hpp"
#include "common/cluster/fault_kinds.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;

Error invalid(std::string message) { return {ErrorCode::invalid, std::move(message)}; }

Status check_kind(const std::string& kind, const api::Capabilities& capabilities) {
  std::vector<std::string> kinds;
  kinds.reserve(capabilities.faults.size());
  for (const auto& fault : capabilities.faults) kinds.push_back(fault.kind.spelling);
  if (std::find(kinds.begin(), kinds.end(), kind) != kinds.end()) return kDone;
  const auto close = suggestion(kind, kinds);
  return invalid("unknown kind of fault " + kind +
                 (close.empty() ? "; chaosd offers " + listed(kinds) : close));
}

/// The node id if the name is one; else the name itself, since chaosd knows more of the nodes'
/// addresses than its list of targets shows.
Result<json> target_named(const std::string& name, const std::vector<api::Target>& targets) {
  const auto named = named_targets(targets);
  const auto found = find_named(named, name);
  if (!found && found.error().code == ErrorCode::conflict) return invalid(found.error().message);
  const auto id = node_id_in(name);
  const bool is_id = found && id && named[*found].id == id && named[*found].container != name;
  return is_id ? json(id->value) : json(name);
}

/// Numbers and words as they are; what has commas is a list.
json parameter_value(const std::string& text) {
  if (const auto number = parse_integer(text)) return *number;
  if (text == "true" || text == "false") return text == "true";
  return text.contains(",") ? json(split_commas(text)) : json(text);
}

Result<json> targets_named(const std::vector<std::string>& names,
                           const std::vector<api::Target>& targets) {
  if (auto plain = check_no_urls(names); !plain) return plain.error();
  json list = json::array();
  for (const auto& name : names) {
    auto target = target_named(name, targets);
    if (!target) return target;
    list.push_back(std::move(target).value());
  }
  return list;
}

/// Of any kind of fault; chaosd says which of them belong to one.
std::vector<std::string> parameter_names() {
  const json schema = json::parse(scenario_schema());
  std::vector<std::string> names;
  for (const auto& [name, rule] : wire::at(schema, "$defs/FaultRequest/properties").items()) {
    const bool has_argument = name == "kind" || name == "target" || name == "node_id" ||
                              name == "select" || name == "duration_s";
    if (!has_argument) names.push_back(name);
  }
  return names;
}

Result<json> common_fields(const FaultWish& wish, const std::vector<api::Target>& targets) {
  const auto known = wish.parameters.empty() ? std::vector<std::string>{} : parameter_names();
  api::FaultRequest request;
  request.kind.spelling = wish.kind;
  request.duration = std::chrono::ceil<std::chrono::seconds>(wish.duration);
  json fault = api::encode(request);
  for (const auto& parameter : wish.parameters) {
    const auto equals = parameter.find('=');
    if (equals == 0 || equals == std::string::npos) {
      return invalid("--set " + parameter + ": use NAME=VALUE, such as latency_ms=100");
    }
    const auto name = parameter.substr(0, equals);
    if (fault.contains(name)) return invalid("--set " + name + ": there is an argument for it");
    if (std::ranges::count(kOnlyInProxy, name) > 0) return invalid(name + " " + kNeedsProxy);
    // chaosd ignores what it does not know.
    if (std::find(known.begin(), known.end(), name) == known.end()) {
      const auto close = suggestion(name, known);
      return invalid("--set " + name + ": unknown parameter" +
                     (close.empty() ? "; they are " + listed(known) : close));
    }
    const auto text = parameter.substr(equals + 1);
    auto value = name == "peers" ? targets_named(split_commas(text), targets)
                                 : Result<json>{parameter_value(lower(text))};
    if (!value) return value;
    fault[name] = std::move(value).value();
  }
  return fault;
}

}  // namespace

Result<json> fault_order(const FaultWish& wish, const api::Capabilities& capabilities,
                         const std::vector<api::Target>& targets) {
  if (auto known = check_kind(wish.kind, capabilities); !known) return known.error();
  const auto fields = common_fields(wish, targets);
  if (!fields) return fields.error();
  const auto kind = parse_enum<FaultKind>(wish.kind);
  const bool takes_all = kind && spares_node(*kind) && wish.targets.empty();
  const bool selects = takes_all || !wish.locality.empty() || !wish.role.empty();
  if (selects != wish.targets.empty()) {
    return invalid(selects ? "name targets, or choose them with --locality and --role; not both"
                           : "name a target, such as n3, or give --locality or --role");
  }
  const auto named = targets_named(wish.targets, targets);
  if (!named) return named.error();
  json faults = json::array();
  for (const json& target : *named) {
    json fault = *fields;
    fault[target.is_string() ? wire::key_of<&api::FaultRequest::target>()
                             : wire::key_of<&api::FaultRequest::node_id>()] = target;
    faults.push_back(std::move(fault));
  }
  if (selects) {
    TargetSelector select{wish.role.empty() ? "all" : "one", wish.role, wish.table};
    if (!wish.locality.empty()) select.locality = wire::RawJson{wire::dump(wish.locality)};
    json fault = *fields;
    fault[wire::key_of<&TargetChoice::select>()] = wire::to_json(select);
    faults.push_back(std::move(fault));
  }
  return json{{wire::key_of<&TargetChoices::faults>(), std::move(faults)}};
}

Error unknown_target(const std::string& name, const std::vector<api::Target>& targets) {
  std::vector<std::string> shown;
  std::vector<std::string> names;
  for (const auto& target : targets) {
    shown.push_back(target_name(target.node_id, target.name));
    names.push_back(target.name);
  }
  if (names.empty()) {
    return invalid(std::string{"chaosd has no targets; "} + kOnMachines.targets);
  }
  const auto close = suggestion(name, names);
  return invalid("unknown target " + name +
                 (close.empty() ? "; the targets are " + listed(shown) : close));
}

Error in_terms_of_flags(Error error) {
  const auto field = error.field.substr(error.field.rfind('/') + 1);
  if (error.field.empty() || field.empty()) return error;
  if (field == "duration_s") {
    error.message = "--for: " + error.message;
  } else if (error.field.find("/select") != std::string::npos) {
    error.message = "--locality, --role or --table: " + error.message;
  } else if (field == wire::key_of<&TargetChoices::faults>()) {
    error.message = "each target counts as one fault: " + error.message;
  } else if (std::ranges::count(parameter_names(), field) > 0) {
    error.message += "; set it with --set " + field + "=VALUE";
  }
  return error;
}

}  // namespace faultline::cli
