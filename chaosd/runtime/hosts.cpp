#include "chaosd/runtime/hosts.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos {

std::string with_host(const std::string& text, const std::string& host) {
  return host.empty() ? text : text + "@" + host;
}

std::pair<std::string, std::string> split_host(const std::string& text) {
  const auto at = text.find('@');
  if (at == std::string::npos) return {text, ""};
  return {text.substr(0, at), text.substr(at + 1)};
}

FaultSupport common_support(const std::map<std::string, FaultSupport>& by_host) {
  FaultSupport all = by_host.begin()->second;
  const auto is_alike = [&](const auto& one) { return one.second == all; };
  if (std::ranges::all_of(by_host, is_alike)) return all;
  all.support = Support::supported;
  all.reason.clear();
  bool possible = false;
  for (const auto& [host, here] : by_host) {
    const bool lacks = here.support == Support::unsupported;
    if (!lacks) {
      // A path that can be slowed down on one can be asked for; the others refuse it by target.
      if (!possible) all.without = here.without;
      const auto& without = here.without;
      std::erase_if(all.without, [&](const auto& one) { return !without.contains(one.first); });
      possible = true;
    }
    if (here.support == Support::supported) continue;
    all.support = Support::degraded;
    add_item(all.reason, "; ",
             std::string{lacks ? "not on host " : "on host "} + host + ": " + here.reason);
  }
  if (!possible) all.support = Support::unsupported;
  return all;
}

Result<Runtime*> Hosts::of(const std::string& id, Deadline deadline) const {
  const auto name = split_host(id).second;
  if (name.empty() && hosts_.size() == 1) return hosts_.front().runtime.get();
  if (!name.empty()) {
    for (const auto& host : hosts_) {
      if (host.name == name) return host.runtime.get();
    }
    return Error{ErrorCode::unavailable,
                 "its target is on host " + name +
                     ", which no --docker.host or --systemd.target names; add it again"};
  }
  std::optional<Error> error;
  for (const auto& [runtime, found] :
       ask_all(deadline, [&id](Runtime&one, Deadline until) { return one.inspect(id, until); })) {
    if (found) return runtime;
    if (!error || error->code == ErrorCode::not_found) error = found.error();
  }
  if (error->code == ErrorCode::not_found) return *error;
  return Error{ErrorCode::unavailable, "container " + id.substr(0, 12) +
                                           " is on none of the hosts that respond, but " +
                                           error->message};
}

Result<TargetInfo> Hosts::inspect(const std::string& id, Deadline deadline) const {
  const auto runtime = of(id, deadline);
  if (!runtime) return runtime.error();
  return (*runtime)->inspect(id, deadline);
}

Result<std::vector<TargetInfo>> Hosts::list(Deadline deadline) const {
  std::vector<TargetInfo> targets;
  std::optional<Error> error;
  bool any = false;
  for (const auto& [runtime, listed] :
       ask_all(deadline, [](Runtime&one, Deadline until) { return one.list(until); })) {
    any = any || listed;
    if (listed) {
      targets.insert(targets.end(), listed->begin(), listed->end());
    } else {
      error = listed.error();
    }
  }
  if (!any) return *error;
  return targets;
}

Result<std::vector<std::string>> Hosts::own_addresses(Deadline deadline) const {
  std::vector<std::string> addresses;
  for (const auto& [runtime, own] : ask_all(deadline, [](Runtime&one, Deadline until) {
         return one.holds()->addresses(true, until);
       })) {
    if (!own) return own.error();
    addresses.insert(addresses.end(), own->begin(), own->end());
  }
  return addresses;
}

}  // namespace faultline::chaos
