#include "exporter/targets.hpp"

#include <utility>

namespace faultline::exporter {

Targets::Targets(std::string file, Shared shared, Logger log)
    : file_(std::move(file)), shared_(std::move(shared)), log_(std::move(log)) {}

void Targets::set(const TargetConfigs& configs) {
  const std::lock_guard change(changing_);
  std::map<std::string, ClusterPtr> next;
  for (const auto& [name, config] : configs) {
    const auto old = clusters_.find(name);
    if (old != clusters_.end() && old->second->config() == config) {
      next.insert(*old);
      continue;
    }
    const auto* replaced = old == clusters_.end() ? nullptr : old->second.get();
    next.emplace(name, ClusterPtr{new WatchedCluster{name, config, shared_, replaced},
                                  std::bind_front(&Targets::close, this)});
    if (is_started_) next.at(name)->start();
    log_.info("target watched", {{"target", name}, {"boot", next.at(name)->boot()}});
  }
  for (const auto& [name, cluster] : std::exchange(clusters_, next)) {
    if (const auto kept = next.find(name); kept != next.end() && kept->second == cluster) continue;
    cluster->stop();
    log_.info("target no longer watched", {{"target", name}, {"boot", cluster->boot()}});
  }
  auto pages = std::make_shared<const stream::Targets>(clusters_.begin(), clusters_.end());
  const std::lock_guard lock(mutex_);
  pages_ = std::move(pages);
}

void Targets::close(WatchedCluster* cluster) {
  const std::lock_guard lock(closing_);
  unused_.emplace_back(cluster);
  if (!closer_.joinable()) closer_ = std::jthread{std::bind_front(&Targets::close_unused, this)};
  has_unused_.notify_one();
}

void Targets::close_unused(const std::stop_token& stop) {
  std::unique_lock lock(closing_);
  while (has_unused_.wait(lock, stop, [this] { return !unused_.empty(); })) {
    auto clusters = std::exchange(unused_, {});
    lock.unlock();
    clusters.clear();
    lock.lock();
  }
}

void Targets::start() {
  const std::lock_guard change(changing_);
  is_started_ = true;
  for (const auto& [name, cluster] : clusters_) cluster->start();
}

void Targets::stop() {
  const std::lock_guard change(changing_);
  for (const auto& [name, cluster] : clusters_) cluster->stop();
}

Result<std::function<void()>> Targets::read() {
  if (file_.empty()) return std::function<void()>{[] {}};
  auto configs = read_targets_file(file_);
  if (!configs) return configs.error();
  return std::function<void()>{[this, fresh = std::move(configs).value()] { set(fresh); }};
}

std::shared_ptr<const stream::Targets> Targets::pages() const {
  const std::lock_guard lock(mutex_);
  return pages_;
}

}  // namespace faultline::exporter
