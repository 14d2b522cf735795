#include "chaosd/planning/fault_check.hpp"

#include <algorithm>
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

/// For delay and jitter together, with path sql: the proof waits for an answer that is so late.
constexpr std::int64_t kMostBySqlMs = 5000;

Error refused(const std::string& name, const std::string& what) {
  return {ErrorCode::invalid, name + " " + what, "/" + name};
}

Error not_taken(const std::string& name, FaultKind kind) {
  return refused(name, "is not a parameter of " + std::string{to_string(kind)} + "; leave it out");
}

Status check_numbers(const ParamRequest& request, FaultKind kind) {
  const auto& taken = row_of(kind).numbers;
  const auto range = [](const NumberParameter& one) {
    return std::to_string(one.least) + " to " + std::to_string(one.most);
  };
  for (const auto& [name, value] : request.numbers) {
    const auto known = std::ranges::find(taken, name, &NumberParameter::name);
    if (known == taken.end()) return not_taken(name, kind);
    if (value < known->least || value > known->most) {
      return refused(name, "is " + std::to_string(value) + "; use " + range(*known));
    }
  }
  const std::string missing = "is missing; " + std::string{to_string(kind)} + " needs ";
  std::string names;
  for (const auto& number : taken) {
    const std::string name{number.name};
    if (number.required && !request.numbers.contains(name))
      return refused(name, missing + range(number));
    add_item(names, " or ", name);
  }
  if (taken.size() < 2 || !request.numbers.empty()) return kDone;
  return refused(std::string{taken.front().name}, missing + names);
}

/// Sets `value` to the word that was asked for, or to the default of the kind.
template <class Enum>
Status choose(const std::string& name, const std::optional<std::string>& asked, FaultKind kind,
              Enum& value) {
  const auto& choices = row_of(kind).choices;
  const auto taken = std::ranges::find(choices, name, &WordParameter::name);
  if (taken == choices.end()) return asked ? not_taken(name, kind) : Status{kDone};
  const std::string word = asked.value_or(std::string{taken->words.front()});
  value = parse_enum<Enum>(word).value_or(value);
  if (std::ranges::count(taken->words, word) > 0) return kDone;
  std::string words;
  for (const auto one : taken->words) add_item(words, " or ", one);
  return refused(name, "is \"" + word + "\"; " + std::string{to_string(kind)} + " takes " + words);
}

Status check_peers(const ParamRequest& request, FaultKind kind, const TargetInfo& target,
                   const FindPeer& find, FaultParams& params) {
  const PeerRule taken = row_of(kind).peers;
  if (taken == PeerRule::none && !request.peers.empty()) return not_taken("peers", kind);
  if (taken == PeerRule::required && request.peers.empty()) {
    return refused("peers", "is missing; name the targets, or their node ids, on the other side");
  }
  for (const auto& asked : request.peers) {
    const auto peer = find(asked);
    if (!peer) return Error{peer.error().code, "peers: " + peer.error().message, "/peers"};
    if (peer->id == target.id) {
      return refused("peers", "has " + target.name + ", which is the target itself");
    }
    const Peer one{peer->name, peer->id};
    if (std::ranges::find(params.peers, one) != params.peers.end()) {
      return refused("peers", "has " + peer->name + " twice");
    }
    params.peers.push_back(one);
  }
  return kDone;
}

}  // namespace

Result<FaultParams> check_params(const ParamRequest& request, FaultKind kind,
                                 const TargetInfo& target, const FindPeer& find) {
  FaultParams params;
  params.numbers = request.numbers;
  for (const auto& valid : {check_numbers(request, kind),
                            choose("direction", request.direction, kind, params.direction),
                            choose("on_restart", request.on_restart, kind, params.on_restart),
                            choose("path", request.path, kind, params.path),
                            choose("reply", request.reply, kind, params.reply),
                            check_peers(request, kind, target, find, params)}) {
    if (!valid) return valid.error();
  }
  if (params.path != NetPath::sql) return params;
  if (!params.peers.empty()) {
    return refused("peers",
                   "cannot be combined with path sql, which delays clients only; leave one out");
  }
  const auto most = params.number("latency_ms") + params.number("jitter_ms");
  if (most <= kMostBySqlMs) return params;
  return refused("latency_ms", "and jitter_ms are " + std::to_string(most) +
                                   " together; with path sql use up to " +
                                   std::to_string(kMostBySqlMs));
}

}  // namespace faultline::chaos
