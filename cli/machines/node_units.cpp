#include "cli/machines/node_units.hpp"

#include <algorithm>
#include <format>
#include <thread>

#include "chaosd/systemd/unit.hpp"
#include "cli/restart/placeholders.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/cluster/membership.hpp"

namespace faultline::cli {

namespace {

namespace systemd = chaos::systemd;

constexpr std::chrono::seconds kLoginLimit{25};
/// An sshd, such as that of a jump host, refuses logins while ten others are unfinished.
constexpr std::size_t kLoginsAtOnce = 8;

Result<systemd::UnitAddress> address_of(const UnitChoice& choice, const NodeView& node) {
  const auto text =
      with_values(choice.ssh.empty() ? choice.unit : choice.ssh + ":" + choice.unit, node);
  return text ? systemd::UnitAddress::read(*text) : text.error();
}

std::string problem_of(systemd::Unit& unit, const NodeView& node) {
  const auto state = unit.look(std::chrono::steady_clock::now() + kLoginLimit);
  if (!state) return state.error().message;
  const auto& target = state->target;
  const auto on = "on " + target.name + ", ";
  if (!target.reason.empty()) return on + target.reason + "; correct --unit";
  if (target.addresses.empty() || target.addresses.front() != lower(node.address)) {
    return std::format("{}{} runs the node at {}, and not the one at {}; correct --ssh or --unit",
                       on, unit.address.unit,
                       target.addresses.empty() ? "no address" : target.addresses.front(),
                       node.address);
  }
  if (node.is_live == true && !chaos::is_up(target)) {
    return on + unit.address.unit +
           " is stopped, although the node is live; correct --unit, or try again if it has just "
           "stopped";
  }
  return "";
}

}  // namespace

void UnitChoice::add_to(CLI::App& command, const std::string& heading) {
  auto* const of_unit =
      command.add_option("--unit", unit, "The systemd service of each node, such as cockroach")
          ->type_name("NAME")
          ->group(heading);
  command
      .add_option("--ssh", ssh,
                  "The machine of each node, such as 'ops@{host}'; otherwise this machine")
      ->type_name("DESTINATION")
      ->needs(of_unit)
      ->group(heading);
}

Result<std::vector<NodeUnit>> find_units(const UnitChoice& choice, const ClusterSnapshot& state) {
  std::vector<NodeUnit> found;
  std::vector<const NodeView*> nodes;
  std::vector<systemd::UnitAddress> addresses;
  std::vector<NodeUnit> unknown;
  for (const auto& node : state.nodes) {
    if (!is_member(node)) continue;
    if (node.address.empty()) {
      unknown.push_back({.node = node.id, .problem = "its address is not known"});
      continue;
    }
    const auto address = address_of(choice, node);
    if (!address) return address.error();
    nodes.push_back(&node);
    addresses.push_back(*address);
  }
  for (const auto& named = std::vector{addresses}; auto& address : addresses) {
    const NodeView& node = *nodes.at(found.size());
    if (std::ranges::count(named, address.name, &systemd::UnitAddress::name) > 1)
      address.name += "-" + node_name(node.id);
    const auto machine = choice.ssh.empty() ? "this machine" : address.destination;
    found.push_back(
        {node.id, node.is_live == true, address.unit + " on " + machine, address.text()});
  }
  const auto units = systemd::make_units(addresses);
  {
    std::vector<std::jthread> threads;
    threads.reserve(kLoginsAtOnce);
    for (std::size_t first = 0; first < kLoginsAtOnce; ++first) {
      threads.emplace_back([&, first] {
        for (std::size_t i = first; i < units.size(); i += kLoginsAtOnce)
          found[i].problem = problem_of(*units[i], *nodes[i]);
      });
    }
  }
  found.append_range(unknown);
  return found;
}

Result<std::string> units_text(const std::vector<NodeUnit>& units) {
  std::string usable;
  std::string left_out;
  const bool has_any = std::ranges::contains(units, "", &NodeUnit::problem);
  for (const auto& one : units) {
    const auto name = node_name(one.node);
    if (one.problem.empty()) {
      usable += printable(std::format("  {}  {}", name, one.place)) + "\n";
    } else if (one.is_live || !has_any) {
      return Error{ErrorCode::unavailable, name + " cannot be attached: " + one.problem};
    } else {
      left_out +=
          printable(std::format("{} is down, and is left out: {}.", name, one.problem)) + "\n";
    }
  }
  if (!has_any) return Error{ErrorCode::unavailable, "the cluster lists no node"};
  return "Faultline may break these units, as root:\n" + usable + left_out;
}

}  // namespace faultline::cli
