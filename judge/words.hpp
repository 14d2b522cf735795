#pragma once

#include <map>
#include <string>
#include <vector>

#include "judge/sample.hpp"

namespace faultline::judge {

// Words that headline, story and titles share. `all` are the nodes of the cluster.

/// With a capital letter, unless it begins with the name of a node.
[[nodiscard]] std::string capital(std::string text);
/// The same with a full stop.
[[nodiscard]] std::string sentence(std::string text);

/// Some nodes by name: "n2 and n3", or "region us" if they are all of it.
struct NamedNodes {
  std::string name;
  bool is_one = true;
  [[nodiscard]] std::string with(const char* one, const char* many) const {
    return name + " " + (is_one ? one : many);
  }
};
[[nodiscard]] NamedNodes named_nodes(const std::vector<NodeId>& nodes,
                                     const std::vector<NodeView>& all);

/// "n2 and n3 are down, n4 is paused".
[[nodiscard]] std::string gone_words(const std::map<NodeId, NodeCode>& gone,
                                     const std::vector<NodeView>& all);

/// "n2 and n3 were down and n4 was paused".
[[nodiscard]] std::string past_gone_words(const std::map<NodeId, NodeCode>& gone);

/// Faults that are ordered together begin, and end, within this time.
inline constexpr milliseconds kTogether{1'000};
/// Good news waits until it has held for so long.
inline constexpr milliseconds kGoodNewsAfter{3'000};

/// Faults of one kind, which begin or end together.
using FaultGroup = std::vector<const FaultView*>;
/// By the kind, and by the planned end.
[[nodiscard]] std::vector<FaultGroup> groups_of(const FaultGroup& faults);
/// "Kill n2 and n3" for `fault_began`, "n2 and n3 start again" for `fault_ended`.
[[nodiscard]] StoryLine line_of(const FaultGroup& group, LineCode code, WallTime at,
                                const std::vector<NodeView>& all);

/// "bank.accounts and bank.cards", "11 tables". Empty: none is named.
[[nodiscard]] std::string table_words(const std::vector<std::string>& tables, std::int64_t number);
/// "the probe's writes", or "statements".
[[nodiscard]] std::string client_words(ClientSource source);
/// "at least 3 ranges have", "1 range has".
[[nodiscard]] std::string ranges_have(const Sample& sample);
/// "The gate delays cockroachdb-1 (n2)".
[[nodiscard]] std::string delay_words(const DelayedStop& stop);

}  // namespace faultline::judge
