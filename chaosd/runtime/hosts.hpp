#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "chaosd/runtime/runtime.hpp"

namespace faultline::chaos {

/// "0a1b…@eu" and "crdb-1@eu": an id or a name with its host. Neither contains an @ itself.
[[nodiscard]] std::string with_host(const std::string& text, const std::string& host);
/// Without its host; the second is empty if there is none.
[[nodiscard]] std::pair<std::string, std::string> split_host(const std::string& text);

/// The support of several hosts together, by their names: a kind is supported when all support it,
/// unsupported when none does, else degraded; the reason names the hosts that differ. Pure.
[[nodiscard]] FaultSupport common_support(const std::map<std::string, FaultSupport>& by_host);

/// One runtime for each Docker host or systemd unit, or a single one without a name. Each target is
/// acted on by the runtime of its own host. One caller at a time: each worker has its own Hosts.
class Hosts {
 public:
  struct Host {
    std::string name;
    std::unique_ptr<Runtime> runtime;
  };
  /// At least one.
  explicit Hosts(std::vector<Host> hosts) : hosts_(std::move(hosts)) {}

  [[nodiscard]] const std::vector<Host>& all() const { return hosts_; }
  /// All are of one kind.
  [[nodiscard]] const Fault& fault(FaultKind kind) const {
    return hosts_.front().runtime->fault(kind);
  }
  /// The runtime of a target's host. `unavailable` if no flag names that host. An id without a
  /// host, from a journal that was written before the hosts had names, is looked up on all of them:
  /// `not_found` only if every host answers that it does not have it.
  [[nodiscard]] Result<Runtime*> of(const std::string& id, Deadline deadline) const;
  [[nodiscard]] Result<TargetInfo> inspect(const std::string& id, Deadline deadline) const;
  /// The targets of all hosts that answer; an error if none does.
  [[nodiscard]] Result<std::vector<TargetInfo>> list(Deadline deadline) const;
  /// The addresses of Faultline's own containers; an error if one host does not answer.
  [[nodiscard]] Result<std::vector<std::string>> own_addresses(Deadline deadline) const;

  /// Calls `call(runtime, deadline)` for every host at the same time. The answers are in the order
  /// of the hosts. Of several hosts each has `kAllLimit` at most, so that one that does not answer
  /// cannot delay the others.
  template <class Call>
  auto ask_all(Deadline deadline, Call call) const {
    using Answer = decltype(call(*hosts_.front().runtime, deadline));
    if (hosts_.size() > 1) {
      deadline = std::min<Deadline>(deadline, std::chrono::steady_clock::now() + kAllLimit);
    }
    std::vector<std::optional<Answer>> answers(hosts_.size());
    {
      std::vector<std::jthread> threads;
      for (std::size_t i = 1; i < hosts_.size(); ++i) {
        threads.emplace_back([&, i] { answers[i].emplace(call(*hosts_[i].runtime, deadline)); });
      }
      answers.front().emplace(call(*hosts_.front().runtime, deadline));
    }
    std::vector<std::pair<Runtime*, Answer>> all;
    for (std::size_t i = 0; i < hosts_.size(); ++i) {
      all.emplace_back(hosts_[i].runtime.get(), std::move(*answers[i]));
    }
    return all;
  }

  static constexpr milliseconds kAllLimit{2000};

 private:
  std::vector<Host> hosts_;
};

}  // namespace faultline::chaos
