#include "simulator/host/fault_control.hpp"

#include <algorithm>
#include <vector>

#include <nlohmann/json.hpp>

#include <unistd.h>

namespace faultline::sim::host {
namespace {

using nlohmann::json;

json refusal(const std::string& why) { return {{"ok", false}, {"error", why}}; }

json report_of(Impairments& faults, const std::string& id) {
  const auto met = faults.renew(id);
  json report{{"ok", true}, {"held", met.has_value()}, {"met", met.value_or(0)}};
  if (ClientFault* const counts = faults.counts_of(id)) {
    if (!met) counts->disarm();  // The counts of a fault that has ended are final.
    const auto hits = counts->hits();
    report["hits"] = {{"connections", hits.connections},
                      {"commits", hits.commits},
                      {"applications", hits.applications}};
    if (hits.idle) report["hits"]["idle"] = *hits.idle;
  }
  return report;
}

json hold_fault(Impairments& faults, const json& asked, Time now) {
  const auto number = [&](const char* name) {
    constexpr std::int64_t kMost = 1'000'000'000;
    return std::clamp<std::int64_t>(asked.value(name, std::int64_t{0}), 0, kMost);
  };
  const auto time = [&](const char* name) { return number(name) * cluster::kMillisecond; };
  // Another node or a proxy may have taken this port since chaosd looked up the process id.
  if (number("pid") != ::getpid()) return refusal("another process answers at that address");
  const auto id = asked.at("fault").get<std::string>();
  Impairment what{asked.value("peers", std::vector<std::string>{}),
                  asked.value("in", false),
                  asked.value("out", false),
                  number("loss_percent"),
                  time("delay_ms"),
                  time("jitter_ms"),
                  number("rate_kbit"),
                  number("disk_bytes_s"),
                  number("disk_syncs_s")};
  if (const auto effect = asked.value("clients", ""); !effect.empty()) {
    using Effect = ClientFault::Effect;
    what.clients = std::make_shared<ClientFault>(
        ClientFault::Order{effect == "reset"     ? Effect::reset
                           : effect == "silence" ? Effect::silence
                                                 : Effect::ambiguous,
                           std::chrono::seconds{number("every_s")}, number("percent"),
                           asked.value("as_error", false)});
  }
  if (!faults.hold(id, std::move(what), time("lasts_ms"), time("lease_ms"), now)) {
    return refusal("it has too many faults");
  }
  return report_of(faults, id);
}

}  // namespace

std::optional<std::string> answer_fault_control(Impairments& faults, const std::string& request,
                                                Time now) {
  const json asked = json::parse(request, nullptr, false);
  if (!asked.is_object()) return std::nullopt;
  try {
    const auto verb = asked.value("verb", "");
    if (verb == "hold") return hold_fault(faults, asked, now).dump();
    if (verb == "renew") return report_of(faults, asked.at("fault").get<std::string>()).dump();
    if (verb != "release" && verb != "holds") return std::nullopt;
    const auto released = verb == "release" ? asked.at("fault").get<std::string>() : "";
    faults.release(released);
    auto answer =
        faults.counts_of(released) != nullptr ? report_of(faults, released) : json{{"ok", true}};
    answer["faults"] = faults.ids();
    return answer.dump();
  } catch (const json::exception&) {
    return refusal("a field of the request is missing or has the wrong type").dump();
  }
}

}  // namespace faultline::sim::host
