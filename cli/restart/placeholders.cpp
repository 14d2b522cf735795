#include "cli/restart/placeholders.hpp"

#include <algorithm>
#include <cctype>
#include <optional>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/identity.hpp"
#include "common/cluster/node_names.hpp"
#include "common/net/address_book.hpp"

namespace faultline::cli {

namespace {

bool is_alphanumeric_or(std::string_view text, std::string_view others) {
  return !text.empty() && std::ranges::all_of(text, [&](char one) {
    return std::isalnum(static_cast<unsigned char>(one)) != 0 ||
           others.find(one) != std::string_view::npos;
  });
}

/// Returns whether no shell, flag parser or path parser can misread `value`. Colons are for IPv6.
bool is_plain_value(std::string_view value) {
  return is_alphanumeric_or(value, "._-:") && !value.starts_with('-') && !value.starts_with('.');
}

/// Returns the placeholder's value: "" if the node has none, or nothing if the name is unknown.
std::optional<std::string> placeholder_value(std::string_view name, const NodeView& node) {
  constexpr std::string_view kLocality = "locality.";
  if (name == "id") return std::to_string(node.id.value);
  if (name == "host") return std::string{host_in(node.address)};
  if (name == "pod") return pod_name_of(node).pod;
  if (name == "namespace") return pod_name_of(node).space;
  if (!name.starts_with(kLocality)) return std::nullopt;
  const auto key = std::string{name.substr(kLocality.size())} + "=";
  for (const auto tier : split(node.locality, ',')) {
    if (trimmed(tier).starts_with(key)) return std::string{trimmed(tier).substr(key.size())};
  }
  return "";
}

Result<std::string> plain_value(const std::string& name, const NodeView& node) {
  const auto value = placeholder_value(name, node);
  if (!value) {
    return Error{ErrorCode::invalid,
                 "unknown placeholder {" + name +
                     "}; use {id}, {host}, {pod}, {namespace} or {locality.KEY}"};
  }
  if (is_plain_value(*value)) return *value;
  const auto whose = "{" + name + "} of " + node_name(node.id);
  return Error{ErrorCode::invalid,
               value->empty()
                   ? whose + " does not follow from its address \"" + node.address +
                         "\" or its locality \"" + node.locality + "\""
                   : whose + " is \"" + *value +
                         "\", which is not a plain name, so a remote shell could misread it"};
}

bool mentions(const std::vector<std::string>& pattern, std::string_view text) {
  return std::ranges::any_of(pattern, [&](const auto& word) { return word.contains(text); });
}

/// Returns a warning about nodes that share a host, or "" if the command is not about that host.
Result<std::string> check_shared_host(const std::vector<std::string>& pattern,
                                      const std::string& host, const std::vector<NodeView>& nodes,
                                      bool reboots) {
  std::vector<NodeId> ids(nodes.size());
  std::ranges::transform(nodes, ids.begin(), &NodeView::id);
  const auto share = node_names(ids) + " share the host " + host;
  // A command cannot be meant to reboot the machine on which the rolling restart itself runs.
  const bool is_remote = !net::Endpoint{host, "", ""}.is_loopback();
  if (reboots && is_remote) {
    return Error{ErrorCode::invalid,
                 share +
                     ", so a reboot would stop them together; reserve them "
                     "with `faultline can-i stop --reserve`, and reboot it yourself"};
  }
  const bool names_host = mentions(pattern, "{host}") || mentions(pattern, "{pod}");
  if (names_host && !commands_for(pattern, nodes)) {
    return Error{ErrorCode::invalid, share +
                                         " and would get the same command, which may stop them "
                                         "together; make it restart only the node {id}"};
  }
  if (!names_host && !is_remote && !reboots) return std::string{};
  return share + ", so the command must restart only its own node";
}

}  // namespace

Result<std::string> with_values(const std::string& word, const NodeView& node) {
  std::string text;
  for (std::size_t at = 0; at < word.size(); ++at) {
    const bool opens = word[at] == '{' && !text.ends_with('$') && !text.ends_with('{');
    const auto end = opens ? word.find('}', at) : std::string::npos;
    const auto name = end == std::string::npos ? "" : word.substr(at + 1, end - at - 1);
    if (!is_alphanumeric_or(name, "._-/") ||
        std::isalpha(static_cast<unsigned char>(name[0])) == 0) {
      text += word[at];
      continue;
    }
    const auto value = plain_value(name, node);
    if (!value) return value.error();
    text += *value;
    at = end;
  }
  return text;
}

Result<NodeCommands> commands_for(const std::vector<std::string>& pattern,
                                  const std::vector<NodeView>& nodes) {
  NodeCommands commands;
  std::map<std::vector<std::string>, NodeId> owners;
  for (const auto& node : nodes) {
    auto& command = commands[node.id];
    if (node.up != true && node.address.empty()) continue;
    for (const auto& word : pattern) {
      auto replaced = with_values(word, node);
      if (!replaced) return replaced.error();
      command.push_back(std::move(replaced).value());
    }
    if (const auto [first, is_new] = owners.try_emplace(command, node.id); !is_new) {
      return Error{ErrorCode::invalid, node_names({first->second, node.id}) +
                                           " would get the same command; add a placeholder that "
                                           "tells them apart, such as {id} or {locality.region}"};
    }
  }
  return commands;
}

Result<PlannedCommands> plan_commands(const std::vector<std::string>& pattern,
                                      const std::vector<NodeView>& members,
                                      const std::vector<NodeId>& chosen, bool reboots) {
  const auto is_chosen = [&](const NodeView& node) {
    return std::ranges::count(chosen, node.id) > 0;
  };
  std::vector<NodeView> nodes;
  std::map<std::string, std::vector<NodeView>> hosts;
  for (const auto& node : members) {
    if (is_chosen(node)) nodes.push_back(node);
    if (node.up != false && !node.address.empty())
      hosts[lower(host_in(node.address))].push_back(node);
  }
  auto commands = commands_for(pattern, nodes);
  if (!commands) return commands.error();
  PlannedCommands planned{std::move(commands).value(), {}};
  for (const auto& [host, there] : hosts) {
    if (there.size() == 1 || std::ranges::none_of(there, is_chosen)) continue;
    const auto warning = check_shared_host(pattern, host, there, reboots);
    if (!warning) return warning.error();
    if (!warning->empty()) planned.warnings.push_back(*warning);
  }
  return planned;
}

}  // namespace faultline::cli
