#include <csignal>
#include <cstdio>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "chaosd/nethold/holder.hpp"
#include "chaosd/nethold/io_cgroup.hpp"
#include "chaosd/nethold/nft_table.hpp"
#include "chaosd/nethold/shaper.hpp"
#include "chaosd/nethold/standby.hpp"
#include "chaosd/runtime/chaos_clock.hpp"
#include "chaosd/runtime/node_command.hpp"
#include "chaosd/runtime/text.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/files.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/text.hpp"

namespace {

using namespace faultline;
using namespace faultline::nethold;
using namespace std::chrono_literals;
using std::chrono::milliseconds;
using Options = std::map<std::string, std::string>;

constexpr const char* kUsage =
    "faultline-nethold holds one fault of faultline-chaosd in its network namespace or on its\n"
    "volume. It removes the fault at its deadline, when chaosd does not renew its lease, or on\n"
    "SIGTERM.\n"
    "  hold --fault=ID --deadline-ms=N --lease-ms=N --rules=effect=drop,port=N,...\n"
    "  replace --rules=…   replaces the rules of the helper in this container\n"
    "  fill --fault=ID --deadline-ms=N --lease-ms=N --leave-mb=N\n"
    "  look                prints the disk of the store, and the container's limits there\n"
    "  room --leave-mb=N   prints whether fill would be possible\n"
    "  clients --rules=…   prints whether that fault of SQL clients would be possible\n"
    "  places --pid=N --container=ID    prints the cgroup of a node, and its stores' mounts\n"
    "  throttle --fault=ID --deadline-ms=N --lease-ms=N --throttle=DEVICE,BEFORE,OURS\n"
    "  standby --deadline-ms=N --throttle=…    lifts those limits if their helper is killed\n"
    "  clean --fault=ID [--throttle=…]    removes what a killed helper left\n"
    "  probe               prints what this kernel supports\n";

int complain(const Error& error) {
  say("failed " + error.message);
  return 2;
}

/// Reads --journal=DEVICE@BOOT_ID. A device's number means nothing on another machine.
Places places_in(Options& options) {
  const auto journal = split(options["journal"], '@');
  return {.journal = std::string{journal.back() == chaos::this_boot_id() ? journal.front() : ""}};
}

Result<chaos::DiskFill> fill_in(Options& options) {
  const auto leave_mb = chaos::whole_number(options["leave-mb"]);
  if (leave_mb) return chaos::DiskFill{*leave_mb, options["for-root"] != "no"};
  return Error{ErrorCode::invalid, "--leave-mb must be a whole number"};
}

Result<std::unique_ptr<Held>> read_held(const std::string& mode, Options& options) {
  if (mode == "fill") {
    const auto fill = fill_in(options);
    if (!fill) return fill.error();
    return hold_disk(*fill, places_in(options));
  }
  if (mode == "throttle") {
    const auto throttle = chaos::read_throttle(options["throttle"]);
    if (!throttle) return throttle.error();
    return hold_limits(*throttle);
  }
  const auto rules = chaos::read_word(options["rules"]);
  if (!rules) return rules.error();
  if (chaos::hits_clients(rules->effect)) return hold_clients(options["fault"], *rules);
  const bool relays = rules->effect == chaos::NetEffect::relay;
  return (relays ? hold_relay : hold_packets)(options["fault"], *rules);
}

int hold(const std::string& mode, Options& options) {
  const auto deadline = chaos::whole_number(options["deadline-ms"]).value_or(0);
  const auto lease = chaos::whole_number(options["lease-ms"]).value_or(0);
  if (deadline == 0 || lease == 0) {
    return complain(
        {ErrorCode::invalid, "--deadline-ms and --lease-ms must be whole milliseconds"});
  }
  (void)raise_open_files_max();  // A relayed connection takes two.
  Holder holder{milliseconds{deadline}, milliseconds{lease}};
  auto held = read_held(mode, options);
  return held ? holder.run(std::move(held).value()) : complain(held.error());
}

/// Says "done" as soon as it is ready, because chaosd starts the holder only then.
int stand_by(Options& options) {
  const auto throttle = chaos::read_throttle(options["throttle"]);
  auto standby = throttle ? Standby::create(*throttle, Places{}.cgroup) : throttle.error();
  if (!standby) {
    const int code = complain(standby.error());
    stay_readable();
    return code;
  }
  say("done");
  const milliseconds deadline{chaos::whole_number(options["deadline-ms"]).value_or(0)};
  const auto lifted = standby.value().run(deadline);
  return lifted ? 0 : complain(lifted.error());
}

/// Beside the holder, which is process 1 of this container.
int replace(Options& options) {
  const auto rules = chaos::read_word(options["rules"]);
  if (!rules) return complain(rules.error());
  if (const auto written = write_rules(*rules); !written) return complain(written.error());
  if (::kill(1, SIGUSR2) == 0) return 0;
  return complain({ErrorCode::upstream, "there is no helper with rules in this container"});
}

/// That it cannot be throttled is also an answer.
void look(Options& options) {
  const auto found = look_at_disk(places_in(options));
  say(found ? "found " + chaos::to_text(*found) : "cannot " + found.error().message);
}

Status clean_any(Options& options) {
  if (!options.contains("throttle")) return clean(options["fault"]);
  const auto throttle = chaos::read_throttle(options["throttle"]);
  return throttle ? put_back(*throttle) : throttle.error();
}

void answer(const std::string& what, const Status& tried) {
  say("probe " + what + (tried ? " yes" : " no " + tried.error().message));
}

/// Looks at the cgroup of this very container, which has the controllers that targets have as well.
/// Version 1 has a folder for each controller.
void probe_cgroup() {
  const std::string root = "/sys/fs/cgroup";
  const bool is_v1 = std::filesystem::exists(root + "/blkio/cgroup.procs");
  std::string own = root;
  if (const auto line = read_file("/proc/self/cgroup"); line && line->starts_with("0::"))
    own += split(*line, '\n').front().substr(3);
  for (const char* const limit : {"cpu.max", "memory.max", "memory.swap.max"}) {
    if (std::filesystem::exists(own + "/" + limit)) answer(limit, kDone);
  }
  const auto cgroup = IoCgroup::open(is_v1 ? root + "/blkio" : own);
  answer("throttle", cgroup ? Status{kDone} : cgroup.error());
  answer("writeback", is_v1 ? Error{ErrorCode::unsupported,
                                    "with cgroups v1 the limits do not apply to what the kernel "
                                    "writes later in the background; they do apply to reads and "
                                    "to writes that the node waits for (fsync, O_DIRECT)"}
                            : Status{kDone});
}

/// Tries what this kernel supports, in a network namespace of its own, and reports it: `probe rate
/// yes`, `probe delay no <why>`.
void probe() {
  const auto marks = marks_of("probe");
  chaos::NetRules rules;
  rules.effect = chaos::NetEffect::loss;
  rules.percent = 1;
  rules.ports = {26257};
  auto table = NftTable::create("probe");
  Status tried = table ? table->install(packet_chains(*marks, rules)) : Status{table.error()};
  answer("nft", tried);
  if (tried) {
    answer("owner", table->owned()
                        ? Status{kDone}
                        : Error{ErrorCode::unsupported,
                                "this kernel does not remove a table when its owner ends"});
  }
  if (table) {
    answer("relay", table->install(relay_chains(rules, 1, true)));
    answer("clients", table->install(client_chains(chaos::NetEffect::reset, {{{"::1", 1}, {1}}})));
    (void)table->remove();
  }
  auto shaper = Shaper::create(*marks, Shaper::Devices::loopback);
  for (const auto effect : {chaos::NetEffect::rate, chaos::NetEffect::delay}) {
    rules.effect = effect;
    rules.rate_kbit = 1000;
    rules.delay = 1ms;
    answer(std::string{chaos::to_string(effect)},
           shaper ? shaper->install(rules) : Status{shaper.error()});
    if (shaper) (void)shaper->remove();
  }
  answer("fill", kDone);  // Whether a volume can be filled depends on the volume.
  probe_cgroup();
}

}  // namespace

int main(int argc, char** argv) {
  reserve_standard_streams();
  std::signal(SIGPIPE, SIG_IGN);
  sigset_t awaited;
  sigemptyset(&awaited);
  for (const int signal : {SIGTERM, SIGINT, SIGUSR1, SIGUSR2}) sigaddset(&awaited, signal);
  sigprocmask(SIG_BLOCK, &awaited, nullptr);

  const std::string mode = argc > 1 ? argv[1] : "";
  Options options;
  for (const std::string_view argument : std::vector<std::string_view>(argv + 1, argv + argc)) {
    const auto equals = argument.find('=');
    if (!argument.starts_with("--") || equals == std::string_view::npos) continue;
    options.emplace(argument.substr(2, equals - 2), argument.substr(equals + 1));
  }
  if (mode == "hold" || mode == "fill" || mode == "throttle") return hold(mode, options);
  if (mode == "standby") return stand_by(options);
  if (mode == "replace") return replace(options);
  if (mode == "look") {
    look(options);
  } else if (mode == "room") {
    const auto fill = fill_in(options);
    const auto room = fill ? check_room(*fill, places_in(options)) : fill.error();
    say(room ? "found room" : "cannot " + room.error().message);
  } else if (mode == "clients") {
    const auto rules = chaos::read_word(options["rules"]);
    const auto possible = rules ? check_clients(*rules) : rules.error();
    say(possible ? "found a SQL port" : "cannot " + possible.error().message);
  } else if (mode == "places") {
    const auto mounts = chaos::places_of_process(chaos::whole_number(options["pid"]).value_or(0),
                                                 options["container"], options["stores"] != "no");
    for (const auto& line : mounts ? *mounts : std::vector{"failed " + mounts.error().message})
      say(line);
  } else if (mode == "clean") {
    const auto cleaned = clean_any(options);
    say(cleaned ? "removed by cleaning" : "failed " + cleaned.error().message);
  } else if (mode == "probe") {
    probe();
  } else {
    std::fputs(kUsage, stderr);
    return 2;
  }
  // After the answer to a question of chaosd.
  say("done");
  stay_readable();
  return 0;
}
