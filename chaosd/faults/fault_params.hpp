#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "chaosd/runtime/net_rules.hpp"
#include "common/cluster/fault_kinds.hpp"

namespace faultline::chaos {

/// Another target that a fault is about: the far side of a partition.
struct Peer {
  std::string name;
  std::string id;  ///< Its addresses are asked for when the fault is laid down.
  FAULTLINE_FIELDS(name, id);
  bool operator==(const Peer&) const = default;
};

/// What becomes of a fault whose target is another run now. `end`: it is over.
/// `reapply`: it is laid upon the new run. `ignore`: nothing; its time just passes.
FAULTLINE_ENUM(OnRestart, end, reapply, ignore);

/// The parameters of one fault, as checked against the row of its kind.
struct FaultParams {
  std::vector<Peer> peers;
  NetDirection direction = NetDirection::both;
  OnRestart on_restart = OnRestart::end;
  NetPath path = NetPath::all;
  LostReply reply = LostReply::close;
  std::map<std::string, std::int64_t> numbers;  ///< By name, as in the request: "percent".
  // Earlier versions lack the last three.
  FAULTLINE_FIELDS(direction, on_restart, kOnlyIfSet, peers, path, reply);

  [[nodiscard]] std::int64_t number(const std::string& name) const {
    const auto found = numbers.find(name);
    return found == numbers.end() ? 0 : found->second;
  }
};

/// "with n2, n3; what it receives; 30 % of packets", for people; empty when there is nothing to
/// say.
[[nodiscard]] std::string describe(const FaultParams& params, FaultKind kind);
/// The same with numbers as "percent 30", for the hash of a plan. Schedules store the hashes that
/// were accepted, so this text must stay the same between releases.
[[nodiscard]] std::string text_to_hash(const FaultParams& params, FaultKind kind);

}  // namespace faultline::chaos
