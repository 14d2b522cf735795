#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/poll/poller.hpp"
#include "exporter/config/config.hpp"
#include "exporter/sources/transport.hpp"

namespace faultline::exporter {

/// What the collectors of one cluster share.
struct CollectorLinks {
  const CollectorConfig& config;
  const Clock& clock;
  poll::Wakeup& news;                    ///< Rung after each read.
  std::string logs;                      ///< Begins the names of the loggers.
  std::function<bool()> is_unwatched;    ///< Nothing happens, and nobody watches.
  std::vector<class AnyCollector*> all;  ///< Each adds itself.
  sources::Transport* transport = nullptr;
};

class AnyCollector {
 public:
  virtual ~AnyCollector() = default;
  virtual void start() = 0;  ///< Does nothing when it is switched off.
  virtual void request_stop() = 0;
  /// Reads once on the caller's thread, if its own thread would have this name.
  virtual void step_if_named(std::string_view name) = 0;
  virtual poll::Pace& pace() = 0;
};

/// A source with its switch and the poller that reads it.
template <class Part>
class Collector final : public AnyCollector {
 public:
  /// `name` is that of the source; its flag has dashes instead of underscores. `is_possible`:
  /// whether the cluster's configuration allows it. `thread` tells two pollers of one collector
  /// apart.
  Collector(CollectorLinks& links, const std::string& name, poll::Source<Part>& source,
            poll::Cadence cadence, bool is_possible = true, const std::string& thread = {})
      : is_on_(is_possible && links.config.is_on(name)),
        name_(thread.empty() ? name : thread),
        poller_(
            name_, source, links.clock, cadence, [&news = links.news] { news.ring(); },
            make_logger(links.logs + "." + name), links.is_unwatched) {
    links.all.push_back(this);
    if (auto* transport = links.transport)
      poller_.report_steps([=, this](SteadyTime began) { transport->read_ended(name_, began); });
  }

  void start() override {
    if (is_on_) poller_.start();
  }
  void request_stop() override { poller_.request_stop(); }
  void step_if_named(std::string_view name) override {
    if (name == name_) poller_.step();
  }
  poll::Pace& pace() override { return poller_; }
  [[nodiscard]] std::optional<poll::Reading<Part>> reading() const {
    return is_on_ ? std::optional{poller_.latest()} : std::nullopt;
  }

 private:
  const bool is_on_;
  const std::string name_;
  poll::Poller<Part> poller_;
};

}  // namespace faultline::exporter
