#include "chaosd/kubernetes/chaos_objects.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include <poll.h>

#include "chaosd/runtime/fault_point.hpp"
#include "chaosd/runtime/ownership_marks.hpp"
#include "common/base/percent_encode.hpp"
#include "common/base/text.hpp"
#include "common/wire/json_at.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos::kubernetes {

namespace {

using nlohmann::json;
using wire::at;
using wire::list_at;
using wire::text_at;
using namespace std::chrono_literals;

constexpr const char* kGroup = "apis/chaos-mesh.org/v1alpha1";
constexpr const char* kOwnerLabel = "io.faultline.owner";
constexpr const char* kFaultLabel = "io.faultline.fault";
constexpr const char* kTargetNote = "io.faultline.target-id";  // Has characters that labels cannot.
constexpr int kLookMs = 250;
constexpr auto kRemoveLimit = 5s;  // Others wait for this worker; it is tried again.

bool is_true(const json& object, const char* condition) {
  for (const auto& one : list_at(object, "status/conditions")) {
    if (text_at(one, "type") == condition) return text_at(one, "status") == "True";
  }
  return false;
}

/// A value of a label has no slash.
std::string owner_of(const ApiServer& server) {
  std::string owner = server.label();
  std::replace(owner.begin(), owner.end(), '/', '_');
  return owner;
}

void read_records(const json& object, ChaosObject& one) {
  for (const auto& record : list_at(object, "status/experiment/containerRecords")) {
    if (text_at(record, "phase").starts_with("Injected")) {
      one.in_effect = true;
    } else {
      one.missing.push_back(text_at(record, "id"));
    }
    const json& events = list_at(record, "events");
    if (one.trouble.empty() && !events.empty() && text_at(events.back(), "type") == "Failed") {
      one.trouble = text_at(events.back(), "message").substr(0, 300);
    }
  }
}

/// "podchaos/NAME", as kubectl takes it.
std::string kubectl_name(const ChaosObject& object) {
  return object.path.substr(object.path.rfind('/', object.path.rfind('/') - 1) + 1);
}

std::string why_not_injected(const ChaosObject& object) {
  constexpr std::size_t kNamedMost = 3;
  auto missing = object.missing;
  if (missing.size() > kNamedMost + 1) {
    missing[kNamedMost] = std::to_string(missing.size() - kNamedMost) + " more";
    missing.resize(kNamedMost + 1);
  }
  return "Chaos Mesh has not injected " + kubectl_name(object) +
         (missing.empty() ? "" : " into " + listed(missing)) +
         (object.trouble.empty()
              ? "; its controller may be away, or not be allowed in this namespace"
              : ": " + object.trouble);
}

HoldReport report_of(const std::vector<ChaosObject>& objects) {
  HoldReport report{static_cast<std::int64_t>(objects.size()), 1, true};
  const auto behind = std::ranges::find(objects, false, &ChaosObject::injected);
  if (behind == objects.end()) return report;
  report.met = 0;
  report.note = why_not_injected(*behind);
  report.partly = std::ranges::any_of(objects, &ChaosObject::in_effect);
  return report;
}

}  // namespace

Result<std::vector<ChaosObject>> read_chaos_objects(std::string_view body,
                                                    const std::string& path) {
  const auto document = wire::parse_json(body);
  if (!document) return document.error();
  if (!at(*document, "items").is_array()) {
    return Error{ErrorCode::malformed, "the API server's answer is not a list of objects"};
  }
  std::vector<ChaosObject> all;
  for (const auto& item : list_at(*document, "items")) {
    ChaosObject one;
    one.path = path + "/" + text_at(item, "metadata/name");
    one.hold = {{text_at(at(item, "metadata/labels"), kFaultLabel)},
                text_at(at(item, "metadata/annotations"), kTargetNote),
                HoldPlace::engine};
    one.injected = is_true(item, "AllInjected");
    one.in_effect = one.injected;
    read_records(item, one);
    all.push_back(std::move(one));
  }
  return all;
}

Result<std::vector<std::string>> ask_kinds(ApiServer& server, Deadline deadline) {
  std::vector<std::string> kinds;
  const auto groups = server.get("/apis", deadline);
  if (!groups) return groups.error();
  const auto document = wire::parse_json(*groups);
  if (!document) return document.error();
  std::string others;
  bool known = false;
  for (const auto& group : list_at(*document, "groups")) {
    if (text_at(group, "name") != "chaos-mesh.org") continue;
    for (const auto& version : list_at(group, "versions")) {
      known = known || text_at(version, "version") == "v1alpha1";
      others += " " + text_at(version, "version");
    }
  }
  if (!known && others.empty()) return kinds;
  if (!known) {
    return Error{ErrorCode::unsupported, "this Chaos Mesh has its objects in version" + others +
                                             ", which is not supported; install Chaos Mesh 2"};
  }
  const auto resources = server.get(std::string{"/"} + kGroup, deadline);
  if (!resources) return resources.error();
  const auto served = wire::parse_json(*resources);
  if (!served) return served.error();
  for (const char* kind : {"podchaos", "networkchaos", "iochaos", "stresschaos"}) {
    for (const auto& resource : list_at(*served, "resources")) {
      if (text_at(resource, "name") == kind) kinds.emplace_back(kind);
    }
  }
  return kinds;
}

Result<std::vector<ChaosObject>> ChaosObjects::find(const std::string& label, Deadline deadline) {
  const auto kinds = ask_kinds(server_, deadline);
  if (!kinds) return kinds.error();
  std::vector<ChaosObject> found;
  for (const auto& kind : *kinds) {
    const std::string path = server_.in_space(kGroup, kind);
    const auto pages = server_.list(path + "?labelSelector=" + percent_encoded(label), deadline);
    if (!pages) return pages.error();
    for (const auto& page : *pages) {
      const auto objects = read_chaos_objects(page, path);
      if (!objects) return objects.error();
      found.insert(found.end(), objects->begin(), objects->end());
    }
  }
  return found;
}

Result<std::vector<ChaosObject>> ChaosObjects::find(const FaultId& fault, Deadline deadline) {
  if (auto valid = can_be_marked(fault); !valid) return valid.error();
  return find(std::string{kFaultLabel} + "=" + fault.value, deadline);
}

Status ChaosObjects::create(const HoldOrder& order, std::size_t number, Deadline deadline) {
  json object = json::parse(std::get<Manifests>(order.what).objects[number]);
  json& metadata = object["metadata"];
  // Chaos Mesh makes an annotation of it, which may not be long.
  metadata["name"] = order.fault.value + (number == 0 ? "" : "-" + std::to_string(number + 1));
  metadata["labels"] = {{kOwnerLabel, owner_of(server_)}, {kFaultLabel, order.fault.value}};
  metadata["annotations"] = {{kTargetNote, order.target_id}};
  std::string kind = text_at(object, "kind");
  std::transform(kind.begin(), kind.end(), kind.begin(),
                 [](char c) { return static_cast<char>(c | 0x20); });
  const auto made = server_.call("POST", server_.in_space(kGroup, kind), deadline, object.dump());
  if (made || made.error().code == ErrorCode::conflict) return kDone;  // There already.
  return made.error();
}

Result<HoldReport> ChaosObjects::hold(const HoldOrder& order, Deadline deadline) {
  if (auto valid = can_be_marked(order.fault); !valid) return valid.error();
  for (std::size_t i = 0; i < std::get<Manifests>(order.what).objects.size(); ++i) {
    if (auto made = create(order, i, deadline); !made) {
      const ErrorCode code = made.error().code;
      const std::string& message = made.error().message;
      const bool is_refusal = code == ErrorCode::forbidden || code == ErrorCode::invalid;
      // Then nothing was created that would have to be removed.
      return is_refusal && i == 0 ? Error{ErrorCode::unsupported, message} : made.error();
    }
    fault_point("hold:created");
  }
  fault_point("hold:started");
  for (std::optional<HoldReport> last;;) {
    auto report = renew(order.fault, deadline);
    // The last look may run into the deadline, which says nothing against the one before.
    if (!report && last && std::chrono::steady_clock::now() >= deadline) return *last;
    if (report) last = *report;
    const auto again = std::chrono::steady_clock::now() + milliseconds{2 * kLookMs};
    if (!report || report->met > 0 || again >= deadline) return report;
    (void)::poll(nullptr, 0, kLookMs);
  }
}

Result<HoldReport> ChaosObjects::renew(const FaultId& fault, Deadline deadline) {
  const auto objects = find(fault, deadline);
  if (!objects) return objects.error();
  if (objects->empty()) return Error{ErrorCode::not_found, "its objects in Chaos Mesh are gone"};
  return report_of(*objects);
}

Status ChaosObjects::release(const Hold& hold, Deadline deadline) {
  const auto patience =
      std::min<Deadline>(deadline, std::chrono::steady_clock::now() + kRemoveLimit);
  for (bool asked = false;; asked = true) {
    const auto objects = find(hold.fault, deadline);
    if (!objects) {
      return Error{
          objects.error().code,
          objects.error().message + "; Chaos Mesh ends the fault by itself at its deadline"};
    }
    if (objects->empty()) return kDone;
    for (const auto& object : *objects) {
      if (asked) continue;
      const auto removed = server_.call("DELETE", object.path, deadline);
      if (!removed && removed.error().code != ErrorCode::not_found) return removed.error();
    }
    if (std::chrono::steady_clock::now() >= patience) {
      const std::string& trouble = objects->front().trouble;
      return Error{
          ErrorCode::upstream,
          "Chaos Mesh has not undone it yet" + (trouble.empty() ? "" : " (" + trouble + ")") +
              "; check its controller and its daemon. If " + kubectl_name(objects->front()) +
              " stays, annotate it with "
              "chaos-mesh.chaos-mesh.org/cleanFinalizer=forced, and then "
              "replace its pods, which still have the fault"};
    }
    (void)::poll(nullptr, 0, kLookMs);
  }
}

Result<std::vector<Hold>> ChaosObjects::all(Deadline deadline) {
  const auto objects = find(std::string{kOwnerLabel} + "=" + owner_of(server_), deadline);
  if (!objects) return objects.error();
  std::vector<Hold> holds;
  for (const auto& object : *objects) holds.push_back(object.hold);
  return holds;
}

}  // namespace faultline::chaos::kubernetes
