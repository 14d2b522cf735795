#include "chaosd/kubernetes/chaos_objects.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "chaosd/runtime/fault_point.hpp"
#include "chaosd/runtime/ownership_marks.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/wire/json_read.hpp"

#include <poll.h>

namespace faultline::chaos::kubernetes {

namespace {

using nlohmann::json;
using wire::at;
using wire::list_at;
using wire::text_at;
using namespace std::chrono_literals;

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

/// Only the sender's traffic is shaped. Chaos Mesh calls the other side injected at once.
bool gets_no_rules(const json& object, const json& record) {
  const bool is_far_side = text_at(record, "selectorKey") == ".Target";
  return text_at(object, "spec/action") != "partition" &&
         text_at(object, "spec/direction") == (is_far_side ? "to" : "from");
}

/// Chaos Mesh keeps the kernel's answer in its daemon's log.
std::string explained_trouble(const std::string& message) {
  return message.substr(0, 300) +
         (message.contains("unable to set tcs")
              ? "; its machine may lack the kernel module sch_netem, sch_prio, sch_sfq or sch_tbf"
              : "");
}

void read_records(const json& object, ChaosObject& one) {
  for (const auto& record : list_at(object, "status/experiment/containerRecords")) {
    const std::string id = text_at(record, "id");
    const std::string phase = text_at(record, "phase");
    if (!phase.starts_with("Injected")) {
      one.missing.push_back(id);
    } else if (!gets_no_rules(object, record)) {
      one.in_effect = true;
    }
    const json& events = list_at(record, "events");
    if (events.empty() || text_at(events.back(), "type") != "Failed") continue;
    if (one.trouble.empty()) one.trouble = explained_trouble(text_at(events.back(), "message"));
    const auto names = split(id, '/');  // Of the namespace, the pod, and perhaps a container.
    if (phase == "Not Injected/Wait" && names.size() > 1) one.stuck_pods.emplace_back(names[1]);
  }
}

/// "podchaos/NAME", as kubectl takes it.
std::string kubectl_name(const ChaosObject& object) { return object.kind + "/" + object.name; }

/// Chaos Mesh has an annotation to force this, but does not read it while a record fails.
Error not_undone(const ApiServer& server, const ChaosObject& object, const Status& withdrawn) {
  return {ErrorCode::upstream,
          "Chaos Mesh has not reverted it yet" +
              (object.trouble.empty() ? "" : " (" + object.trouble + ")") +
              (withdrawn ? "" : ", and its rules stay (" + withdrawn.error().message + ")") +
              "; check its controller and its daemon. If the object stays, run `kubectl -n " +
              server.space() + " patch " + kubectl_name(object) +
              R"( --type=merge -p '{"metadata":{"finalizers":null}}'`)" +
              ", and then replace its pods, which may still have the fault"};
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
              ? "; its controller may be down, or not be allowed in this namespace"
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

/// Read for each fault: an object that names the UID of an earlier Role is deleted at once. The
/// reference does not block the Role's deletion, so a fault that hangs holds up no uninstall.
Result<json> references_to(ApiServer& server, const std::string& role, Deadline deadline) {
  if (role.empty()) return json::array();
  const std::string version = "rbac.authorization.k8s.io/v1";
  const auto body =
      server.get(server.in_space("apis/" + version, "roles/" + percent_encoded(role)), deadline);
  if (!body) return body.error();
  const auto found = wire::parse_json(*body);
  if (!found) return found.error();
  return json::array({{{"apiVersion", version},
                       {"kind", "Role"},
                       {"name", role},
                       {"uid", text_at(*found, "metadata/uid")}}});
}

Status create_object(ApiServer& server, const HoldOrder& order, std::size_t number,
                     const json& owners, Deadline deadline) {
  json object = json::parse(std::get<Manifests>(order.what).objects[number]);
  json& metadata = object["metadata"];
  // Chaos Mesh makes an annotation of it, which may not be long.
  metadata["name"] = order.fault.value + (number == 0 ? "" : "-" + std::to_string(number + 1));
  metadata["labels"] = {{kOwnerLabel, owner_of(server)}, {kFaultLabel, order.fault.value}};
  metadata["annotations"] = {{kTargetNote, order.target_id}};
  if (!owners.empty()) metadata["ownerReferences"] = owners;
  const std::string kind = lower(text_at(object, "kind"));
  const auto made =
      server.call("POST", server.in_space(kChaosMeshGroup, kind), deadline, object.dump());
  if (made || made.error().code == ErrorCode::conflict) return kDone;  // There already.
  return made.error();
}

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

/// Takes the rules of `object` back from the pods on which Chaos Mesh fails to apply them.
///
/// Chaos Mesh gathers the rules of all network or disk faults of a pod in one PodNetworkChaos or
/// PodIOChaos. It removes a fault's rules only after it has applied them, so rules that the machine
/// refuses stay for ever, and block every other fault of that kind on the pod. This makes the edit
/// that Chaos Mesh would make. Its daemon must still confirm the result before the finalizer goes.
/// Deleting the pod's object instead would leave the rules of other faults in the kernel.
///
/// `object` must already be deleted, or Chaos Mesh would call it injected. The call is idempotent.
Status withdraw_rules(ApiServer& server, const ChaosObject& object, Deadline deadline) {
  for (const auto& pod : object.stuck_pods) {
    const auto path =
        server.in_space(kChaosMeshGroup, "pod" + object.kind + "/" + percent_encoded(pod));
    auto done = withdraw_at(server, path, object, deadline);
    if (!done && done.error().code != ErrorCode::not_found) return done;
  }
  return kDone;
}

}  // namespace

Result<std::vector<ChaosObject>> read_chaos_objects(std::string_view body,
                                                    const std::string& path) {
  const auto document = wire::parse_json(body);
  if (!document) return document.error();
  if (!at(*document, "items").is_array()) {
    return Error{ErrorCode::malformed, "the API server's response is not a list of objects"};
  }
  std::vector<ChaosObject> all;
  for (const auto& item : list_at(*document, "items")) {
    ChaosObject one;
    one.kind = path.substr(path.rfind('/') + 1);
    one.name = text_at(item, "metadata/name");
    one.path = path + "/" + one.name;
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
  const auto resources = server.get(std::string{"/"} + kChaosMeshGroup, deadline);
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
    const std::string path = server_.in_space(kChaosMeshGroup, kind);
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

Result<HoldReport> ChaosObjects::hold(const HoldOrder& order, Deadline deadline) {
  if (auto valid = can_be_marked(order.fault); !valid) return valid.error();
  const auto owners = references_to(server_, owner_role_, deadline);
  if (!owners) {
    return Error{ErrorCode::unsupported,
                 "cannot read the Role in --kubernetes.owner-role: " + owners.error().message};
  }
  for (std::size_t i = 0; i < std::get<Manifests>(order.what).objects.size(); ++i) {
    if (auto made = create_object(server_, order, i, *owners, deadline); !made) {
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
  if (objects->empty())
    return Error{ErrorCode::not_found, "its objects in Chaos Mesh were removed"};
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
    // A fault that has rules is one object.
    const auto withdrawn = withdraw_rules(server_, objects->front(), deadline);
    if (std::chrono::steady_clock::now() >= patience) {
      return not_undone(server_, objects->front(), withdrawn);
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
