#include "chaosd/docker/docker_limits.hpp"

#include <algorithm>

#include "chaosd/docker/docker_json.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;

/// As much as the kernel's counter holds, in whole pages: what an unlimited cgroup shows.
constexpr std::int64_t kNoMemoryLimit = 9'223'372'036'854'771'712;
constexpr std::int64_t kNoSwapLimit = -1;
/// The kernel's own word for "no quota"; 0 would change nothing.
constexpr std::int64_t kNoQuota = -1;
/// Podman stores -1, but leaves the kernel's quota or sets it to 1 %. This is 1,000 CPUs or more.
constexpr std::int64_t kBoundlessQuota = 1'000'000'000;

std::int64_t number_at(const json& object, std::string_view path) {
  return wire::number_at(object, path).value_or(0);
}

}  // namespace

Result<Limits> DockerLimits::read(const std::string& id, Deadline deadline) {
  const auto inspected = engine_.inspect(id, deadline);
  if (!inspected) return inspected.error();
  const json& host = wire::at(*inspected, "HostConfig");
  if (!host.is_object()) return unreadable("HostConfig is missing");
  // Podman computes NanoCpus from the quota, and ignores it in an update.
  const auto quota = number_at(host, "CpuQuota");
  const auto nano_cpus = quota > 0 ? 0 : std::max<std::int64_t>(number_at(host, "NanoCpus"), 0);
  return Limits{number_at(host, "CpuPeriod"), quota == kBoundlessQuota ? kNoQuota : quota,
                nano_cpus, number_at(host, "Memory"), number_at(host, "MemorySwap")};
}

Result<std::int64_t> DockerLimits::memory_used(const std::string& id, Deadline deadline) {
  const auto plain = container_id(id);
  if (!plain) return plain.error();
  const auto stats =
      engine_.get("/containers/" + *plain + "/stats?stream=false&one-shot=true", deadline);
  if (!stats) return stats.error();
  const auto used = number_at(*stats, "memory_stats/usage");
  if (used > 0) return used;
  return Error{ErrorCode::conflict, "the Engine does not report how much memory the target uses"};
}

Result<Machine> DockerLimits::machine_of(const std::string& /*id*/, Deadline deadline) {
  const auto info = engine_.get("/info", deadline);
  if (!info) return info.error();
  return Machine{number_at(*info, "NCPU"), number_at(*info, "MemTotal")};
}

Status DockerLimits::update(const std::string& id, const json& limits, Deadline deadline) {
  const auto plain = container_id(id);
  if (!plain) return plain.error();
  return expect(engine_.call("POST", "/containers/" + *plain + "/update", deadline, limits), {200});
}

Status DockerLimits::set_cpu(const std::string& id, const Limits& limits, Deadline deadline) {
  if (limits.nano_cpus > 0) return update(id, {{"NanoCpus", limits.nano_cpus}}, deadline);
  json changed{{"CpuQuota", limits.cpu_quota_us}};
  if (limits.cpu_quota_us <= 0) {
    const auto kind = engine_.kind(deadline);
    if (!kind) return kind.error();
    changed["CpuQuota"] = *kind == EngineKind::docker ? kNoQuota : kBoundlessQuota;
  }
  if (limits.cpu_period_us > 0) changed["CpuPeriod"] = limits.cpu_period_us;
  return update(id, changed, deadline);
}

Status DockerLimits::set_memory(const std::string& id, const Limits& limits, Deadline deadline) {
  const bool lifts = limits.memory <= 0;
  const std::int64_t memory = lifts ? kNoMemoryLimit : limits.memory;
  if (!lifts && limits.memory_swap > 0) {
    return update(id, {{"Memory", memory}, {"MemorySwap", limits.memory_swap}}, deadline);
  }
  // The Engine stores -1, but passes only a positive limit of swap on to the kernel. So swap is
  // lifted with the largest number, of which cgroups v2 subtract the limit of memory.
  auto lifted =
      update(id, {{"Memory", std::min(memory, kBoundlessMemory)}, {"MemorySwap", kNoMemoryLimit}},
             deadline);
  // The same limits, written as they were.
  return lifted ? update(id, {{"Memory", memory}, {"MemorySwap", kNoSwapLimit}}, deadline) : lifted;
}

MissingAbilities DockerLimits::probe(Deadline deadline) {
  const auto info = engine_.get("/info", deadline);
  if (!info) {
    return {{Ability::cpu_quota, info.error().message},
            {Ability::memory_limit, info.error().message}};
  }
  MissingAbilities missing;
  for (const auto& [ability, field, reason] :
       {std::tuple{Ability::cpu_quota, "CpuCfsQuota",
                   "the machine has no CPU quota for containers"},
        std::tuple{Ability::memory_limit, "MemoryLimit",
                   "the machine has no memory controller for containers"},
        std::tuple{Ability::swap_limit, "SwapLimit",
                   "swap is not limited here: the node may swap instead"}}) {
    if (!wire::is_true_at(*info, field)) missing[ability] = reason;
  }
  return missing;
}

}  // namespace faultline::chaos
