#include "chaosd/kubernetes/pod_rules.hpp"

#include <cstddef>
#include <string>
#include <vector>

#include "common/base/percent_encode.hpp"
#include "common/wire/json_at.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos::kubernetes {

namespace {

/// Erases the rules that come from the fault `source` from every list in the spec, and counts them.
std::size_t erase_rules_from(const std::string& source, nlohmann::json& rules) {
  std::size_t erased = 0;
  if (!wire::at(rules, "spec").is_object()) return erased;
  for (auto& list : rules["spec"]) {
    if (!list.is_array()) continue;
    erased += std::erase_if(list.get_ref<nlohmann::json::array_t&>(), [&](const auto& rule) {
      return wire::text_at(rule, "source") == source;
    });
  }
  return erased;
}

Status withdraw_at(ApiServer& server, const std::string& path, const ChaosObject& object,
                   Deadline deadline) {
  const auto body = server.get(path, deadline);
  if (!body) return body.error();
  auto rules = wire::parse_json(*body);
  if (!rules) return rules.error();
  if (erase_rules_from(server.space() + "/" + object.name, *rules) == 0) return kDone;
  // The body has the resourceVersion that was read, so nobody else's change is lost.
  const auto written = server.call("PUT", path, deadline, rules->dump());
  return written ? Status{kDone} : written.error();
}

}  // namespace

Status withdraw_rules(ApiServer& server, const ChaosObject& object, Deadline deadline) {
  for (const auto& pod : object.stuck_pods) {
    const auto path =
        server.in_space(kChaosMeshGroup, "pod" + object.kind + "/" + percent_encoded(pod));
    auto done = withdraw_at(server, path, object, deadline);
    if (!done && done.error().code != ErrorCode::not_found) return done;
  }
  return kDone;
}

}  // namespace faultline::chaos::kubernetes
