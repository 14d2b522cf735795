#pragma once

#include <mutex>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "common/client/chaos_client.hpp"
#include "common/poll/wakeup.hpp"
#include "common/report/report.hpp"

namespace faultline::cli {

/// Returns what chaosd may know of the checks. Everybody can read it, so it lacks their output and
/// their sentences, which quote that.
[[nodiscard]] api::Heartbeat heartbeat_of(const std::vector<report::Check>& checks);

/// Tells chaosd, on a thread of its own, that the command which started a run is still there.
class Heartbeats {
 public:
  Heartbeats(const client::Connection& to_chaosd, std::string experiment);
  /// Tries once more to deliver the results, if they have not arrived.
  ~Heartbeats();
  Heartbeats(const Heartbeats&) = delete;
  Heartbeats& operator=(const Heartbeats&) = delete;
  Heartbeats(Heartbeats&&) = delete;
  Heartbeats& operator=(Heartbeats&&) = delete;

  /// Sends the results of the checks until chaosd has them. Only the first call counts.
  void report(const std::vector<report::Check>& checks);

 private:
  void beat(int stop);

  client::Connection connection_;
  const std::string experiment_;
  std::mutex mutex_;  // Guards the next two.
  api::Heartbeat next_;
  bool has_reported_ = false;
  poll::Wakeup wakeup_;
  poll::Wakeup cancel_;
  std::jthread thread_;
};

}  // namespace faultline::cli
