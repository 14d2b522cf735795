#include "simulator/http/pages.hpp"

#include <utility>

#include "simulator/cluster/report.hpp"

namespace faultline::sim::http {
namespace {

using cluster::MetricKind;
using cluster::Node;
using cluster::Phase;

Page health(const Node& node, bool ready) {
  if (!ready) return healthy();
  switch (node.phase()) {
    case Phase::uninitialised: return unavailable("node is waiting for cluster initialization");
    case Phase::starting: return unavailable("liveness record not found");
    case Phase::draining: return unavailable("node is shutting down");
    case Phase::serving: break;
  }
  const auto own = node.liveness(node.self());
  if (own && own->membership != "active") return unavailable("node is shutting down");
  return node.live_now() ? healthy() : unavailable("node is not healthy");
}

/// With virtual clusters the page is that of the default one, unless the query names the system's.
std::string tenant_of(const Node& node, std::string_view query) {
  std::string tenant = node.setting("server.controller.default_target_cluster", "system");
  if (tenant == "system") return {};
  return query.find("cluster=system") == std::string_view::npos ? tenant : "system";
}

VarsValues values_of(const Node& node) {
  return {node.config().address,
          node.config().http_address,
          node.config().sql_address,
          [&node](const cluster::MetricName& metric, cluster::StoreNumber store) {
            return metric.kind == MetricKind::histogram ? histogram_count(node, metric.name)
                                                        : metric_value(node, metric.name, store);
          },
          [&node](const std::string& name) { return histogram_of(node, name); },
          [&node](const std::string& name) { return connection_values(node, name); }};
}

}  // namespace

// Exactly as recorded, because monitoring tools match these texts.
Page unavailable(const std::string& message) {
  return {503, "application/json",
          "{\n  \"error\": \"" + message + "\",\n  \"code\": 14,\n  \"message\": \"" + message +
              "\",\n  \"details\": [\n  ]\n}"};
}

Page Pages::operator()(std::string_view target) {
  const auto question = target.find('?');
  const std::string_view path = target.substr(0, question);
  const std::string_view query =
      question == std::string_view::npos ? std::string_view() : target.substr(question + 1);
  VarsOwner owner;
  Page page = engine_.with([&](Node& node) -> Page {
    if (path == "/health" || path == "/_admin/v1/health") {
      const bool ready = query.find("ready=1") != std::string_view::npos ||
                         query.find("ready=true") != std::string_view::npos;
      return health(node, ready);
    }
    const bool running = node.phase() == Phase::serving || node.phase() == Phase::draining;
    if (path == "/_status/vars" && running) {
      owner = {&node.profile(), node.self(), node.store_ids(), tenant_of(node, query)};
      return {200, kVarsType, live_families(owner, values_of(node))};
    }
    return not_found();
  });
  if (owner.profile == nullptr) return page;
  auto& fixed = fixed_[owner];
  if (!fixed) fixed = fixed_families(owner);
  page.fixed = fixed;
  return page;
}

}  // namespace faultline::sim::http
