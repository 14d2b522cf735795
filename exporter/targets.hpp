#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "exporter/config/targets_file.hpp"
#include "exporter/questions/clusters.hpp"
#include "exporter/watched_cluster.hpp"

namespace faultline::exporter {

/// The clusters of the targets file, each watched on its own. Any thread.
class Targets {
 public:
  /// What `shared` refers to outlives this; an empty `file`: no targets, ever.
  Targets(std::string file, Shared shared, Logger log);

  /// Starts those that are new or that are described otherwise now, and ends those that are
  /// gone; the others keep their history. Does not wait.
  void set(const TargetConfigs& configs);
  /// Until this call, `set` only lists the targets, and nothing connects to them.
  void start();
  /// Ends all; the destructor waits.
  void stop();

  /// Reads the file; what it returns sets what was read.
  [[nodiscard]] Result<std::function<void()>> read();
  /// As the pages see them. The result must not outlive this.
  [[nodiscard]] std::shared_ptr<const stream::Targets> pages() const;

 private:
  using ClusterPtr = std::shared_ptr<WatchedCluster>;
  /// Takes a cluster that nobody uses any more, and has it destroyed on a thread of its own. That
  /// closes its connections, but waits for its current reads, which no reload or request should.
  void close(WatchedCluster* cluster);
  void close_unused(const std::stop_token& stop);

  const std::string file_;
  const Shared shared_;
  const Logger log_;
  std::mutex closing_;  // Guards unused_ and closer_.
  std::condition_variable_any has_unused_;
  std::vector<std::unique_ptr<WatchedCluster>> unused_;
  std::jthread closer_;
  std::mutex changing_;  // One change at a time: guards is_started_ and clusters_.
  bool is_started_ = false;
  std::map<std::string, ClusterPtr> clusters_;
  mutable std::mutex mutex_;  // Guards pages_, for those who must not wait for a change.
  std::shared_ptr<const stream::Targets> pages_ = std::make_shared<const stream::Targets>();
};

}  // namespace faultline::exporter
