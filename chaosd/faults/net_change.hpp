#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "chaosd/runtime/runtime.hpp"

namespace faultline::chaos {

// How the rules of a network fault follow the addresses of other containers. Pure.

/// Adds the items of `more` that `list` does not have yet.
template <class Item>
void add(std::vector<Item>& list, const std::vector<Item>& more) {
  for (const auto& item : more) {
    if (std::find(list.begin(), list.end(), item) == list.end()) list.push_back(item);
  }
}

/// A peer that is not running.
struct AwayPeer {
  std::string reason;                  ///< "n3 has no IP address now (it is exited)".
  std::vector<std::string> addresses;  ///< Fixed ones, which it keeps.
};

/// The present rules of a fault.
struct NetPicture {
  NetRules rules;  ///< With the peers that are running, if the fault has peers.
  std::vector<AwayPeer> away = {};
  std::map<std::string, std::string> names = {};  ///< Of peers, by address.
};

struct NetChange {
  NetRules rules;        ///< To hold from now on.
  bool shows = true;     ///< Somebody is running whose packets must match them.
  std::string sentence;  ///< What has changed; empty: nothing that concerns people.
};

/// Addresses in the rules before that may be unused now; whether they stay in the rules depends on
/// whether another container has taken them.
[[nodiscard]] std::vector<std::string> doubtful(const NetRules& before, const NetPicture& now);

/// What to hold instead of `before`. `in_use`: the addresses of all containers. An unused address
/// stays in the rules, so that they match at once if the container returns with it.
[[nodiscard]] NetChange change_of(const NetRules& before, const NetPicture& now,
                                  const std::vector<std::string>& in_use);

/// The IP addresses of a target.
[[nodiscard]] std::vector<std::string> ip_addresses(const TargetInfo& target);

}  // namespace faultline::chaos
