#pragma once

#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>

#include "chaosd/lifecycle/ledger.hpp"
#include "chaosd/runtime/runtime.hpp"
#include "chaosd/targets/target_board.hpp"
#include "common/base/log.hpp"

namespace faultline::chaos {

/// Keeps the TargetBoard up to date: lists the targets of one host when the runtime reports a
/// change, and every `kListEvery` in case a report was lost. One thread for each host, so that a
/// silent host delays no other.
class ContainerWatch {
 public:
  /// The references outlive this.
  ContainerWatch(std::unique_ptr<Runtime> runtime, TargetBoard& board, Ledger& ledger,
                 const ChaosClock& clock, Logger log, std::string host = {})
      : runtime_(std::move(runtime)),
        board_(board),
        ledger_(ledger),
        clock_(clock),
        log_(std::move(log)),
        host_(std::move(host)) {}

  void step();
  void run(const std::stop_token& stop);

  static constexpr milliseconds kListEvery{2000};

 private:
  void warn_of_unknown(const std::vector<TargetInfo>& targets);

  const std::unique_ptr<Runtime> runtime_;
  TargetBoard& board_;
  Ledger& ledger_;
  const ChaosClock& clock_;
  const Logger log_;
  const std::string host_;                      ///< Empty if there is only one.
  std::map<std::string, std::string> reasons_;  ///< Last logged, by target id.
  std::optional<SteadyTime> described_at_;
};

}  // namespace faultline::chaos
