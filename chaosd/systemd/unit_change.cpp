#include "chaosd/systemd/unit_change.hpp"

#include <algorithm>
#include <cstdlib>
#include <format>
#include <set>

#include "chaosd/runtime/engine_disk.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos::systemd {

namespace {

using Settings = Result<std::vector<std::string>>;

constexpr std::int64_t kKilobyte = 1024;
constexpr std::int64_t kMegabyte = 1024 * kKilobyte;

template <class... Values>
Error refusal(std::format_string<const Values&...> sentence, const Values&... values) {
  return {ErrorCode::conflict, std::format(sentence, values...)};
}

/// Refuses to stop a unit that would not come back, or would take others with it.
Settings stopping(const UnitFacts& facts) {
  const Reply& unit = facts.examined;
  if (unit["LoadState"] != "loaded")
    return refusal("{} is {}, so it could not be started again", facts.unit, unit["LoadState"]);
  if (const auto others = unit.all("dependent"); !others.empty())
    return refusal("systemd would stop {} with it, and not start that again", listed(others));
  if (unit["UnitFileState"] != "enabled" && unit["WantedBy"].empty()) {
    return refusal("it would stay down after a reboot during the fault; run `systemctl enable {}`",
                   facts.unit);
  }
  return std::vector<std::string>{};
}

Settings firewall(const FaultParams& params, const UnitFacts& facts) {
  if (params.direction != NetDirection::both)
    return Error{ErrorCode::unsupported, "systemd cuts both directions or none", "/direction"};
  if (!facts.examined["IPAddressAllow"].empty())
    return refusal("{} has IPAddressAllow=, which overrides what a fault denies", facts.unit);
  if (facts.far_sides.empty()) return refusal("chaosd knows no other node to cut it off from");
  // Machines may share an address, such as that of Docker's bridge.
  const auto own = facts.machine.all("address");
  std::vector<std::string> settings;
  for (const auto& [name, machine] : facts.far_sides) {
    std::set<std::string> addresses{std::from_range, machine.all("address")};
    std::erase_if(addresses, [&](const std::string& address) {
      return address.find_first_not_of("0123456789abcdef.:") != std::string::npos ||
             address.starts_with("127.") || address == "::1" || std::ranges::contains(own, address);
    });
    if (addresses.empty())
      return refusal("{} is on the same machine, and systemd filters only by address", name);
    for (const auto& address : addresses) settings.push_back("IPAddressDeny=" + address);
  }
  return settings;
}

/// Reads the CPU time per second as systemd prints it, such as "1.500000s" or "200ms".
std::int64_t percent_of_cpu(const std::string& quota) {
  if (quota == "infinity" || quota.contains("min")) return 0;
  const double number = std::strtod(quota.c_str(), nullptr);
  return static_cast<std::int64_t>(quota.ends_with("ms") ? number / 10 : number * 100);
}

Settings cpu_limit(const FaultParams& params, const UnitFacts& facts) {
  const auto percent = params.number("percent");
  const auto own = percent_of_cpu(facts.examined["CPUQuotaPerSecUSec"]);
  const auto most = own > 0 ? own : facts.machine.number("cpus") * 100;
  if (percent >= most)
    return refusal("it has only {} percent of a CPU anyway; use a lower percent", most);
  return std::vector{std::format("CPUQuota={}%", percent)};
}

Settings memory_limit(const FaultParams& params, const UnitFacts& facts) {
  const auto used = facts.examined.number("MemoryCurrent");
  if (used <= 0)
    return refusal("systemd does not count its memory; give {} MemoryAccounting=yes", facts.unit);
  const auto own = facts.examined.number("MemoryMax");
  const auto most = own > 0 ? own : facts.machine.number("memory");
  const auto limit = used + params.number("headroom_mb") * kMegabyte;
  if (limit >= most) {
    return refusal("it uses {} MB and can have only {} MB anyway; use a lower headroom_mb",
                   used / kMegabyte, most / kMegabyte);
  }
  // Without swap, or the pressure would be a slow disk.
  return std::vector{std::format("MemoryMax={}", limit), std::string{"MemorySwapMax=0"}};
}

Settings disk_limits(const FaultParams& params, const UnitFacts& facts) {
  const std::string store = facts.examined["store"];
  const std::string disk = facts.examined["disk"];
  if (!disk.starts_with("/dev/")) return refusal("its store is not on a disk");
  if (store.find_first_of("\"\\% ") != std::string::npos)
    return refusal("the path of its store has a space or a sign that systemd would replace");
  const auto iops = params.number("iops");
  if (iops > 0 && !std::ranges::contains(facts.machine.all("controller"), "io"))
    return Error{ErrorCode::unsupported, "systemd limits iops only with cgroups v2", "/iops"};
  const IoLimits limits{{params.number("read_kb_s") * kKilobyte,
                         params.number("write_kb_s") * kKilobyte, iops, iops}};
  if (disk == facts.examined["system_disk"]) {
    if (auto safe = check_shared_disk(limits, "the machine's system"); !safe) return safe.error();
  }
  constexpr std::array kNames{"IOReadBandwidthMax", "IOWriteBandwidthMax", "IOReadIOPSMax",
                              "IOWriteIOPSMax"};
  std::vector<std::string> settings;
  for (std::size_t i = 0; i < kNames.size(); ++i) {
    const auto limit = limits.per_second.at(i);
    if (limit == 0) continue;
    for (const auto& line : facts.examined.all(kNames.at(i))) {
      if (const auto has = parse_integer(split(line, ' ').back()); has && *has <= limit)
        return refusal("{} already has {}={}; use a lower value", facts.unit, kNames.at(i), line);
    }
    settings.push_back(std::format("{}={} {}", kNames.at(i), store, limit));
  }
  return settings;
}

}  // namespace

std::optional<std::string> effect_of(FaultKind kind) {
  switch (kind) {
    case FaultKind::stop:
    case FaultKind::restart: return "stop";
    case FaultKind::kill: return "kill";
    case FaultKind::pause: return "pause";
    case FaultKind::net_partition:
    case FaultKind::net_isolate: return "network";
    case FaultKind::cpu_throttle: return "cpu";
    case FaultKind::memory_pressure: return "memory";
    case FaultKind::disk_slow: return "disk";
    default: return std::nullopt;
  }
}

Result<std::vector<std::string>> settings_for(FaultKind kind, const FaultParams& params,
                                              const UnitFacts& facts) {
  const FaultRow& row = row_of(kind);
  if (row.share == Share::freeze) return std::vector<std::string>{};
  if (facts.examined["UnitFileState"] == "transient")
    return refusal(
        "{} is transient, so it would be gone once it stops, and has no values to return to; write "
        "a unit file",
        facts.unit);
  if (row.share == Share::run) return stopping(facts);
  // The drop-in of an open fault counts as a change too.
  if (facts.examined["NeedDaemonReload"] == "yes" && facts.examined["fault"].empty()) {
    return refusal(
        "the file of {} has changed, and the revert would load it; run `systemctl "
        "daemon-reload` first",
        facts.unit);
  }
  if (row.family == FaultFamily::network) return firewall(params, facts);
  if (row.share == Share::cpu) return cpu_limit(params, facts);
  // The node may exit.
  if (auto possible = stopping(facts); !possible) return possible;
  return row.share == Share::memory ? memory_limit(params, facts) : disk_limits(params, facts);
}

std::vector<Store> stores_of(const NodeCommand& command, const Reply& examined) {
  // systemd removes a unit's own folders in these when it stops.
  const auto is_removed = [&](const std::string& path) {
    const bool is_temporary = is_under(path, "/tmp") || is_under(path, "/var/tmp");
    return is_under(path, "/run") || (is_temporary && examined["PrivateTmp"] != "no");
  };
  std::vector<Store> stores;
  if (std::ranges::contains(command.stores(), "")) stores.push_back({});
  for (const auto& path : examined.all("store"))
    stores.push_back({.path = path, .survives_stop = !is_removed(path), .disk = StoreDisk::shared});
  return stores;
}

}  // namespace faultline::chaos::systemd
