#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cli/client/direct_source.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/consent.hpp"
#include "cli/commands/flags.hpp"
#include "cli/commands/launch_flags.hpp"
#include "cli/containers/engine.hpp"
#include "cli/containers/helper_image.hpp"
#include "cli/containers/name_keeper.hpp"
#include "cli/containers/wiring.hpp"
#include "cli/launch/cluster_access.hpp"
#include "cli/launch/folders.hpp"
#include "cli/launch/left_faults.hpp"
#include "cli/launch/readiness.hpp"
#include "cli/machines/node_units.hpp"
#include "cli/program/program.hpp"
#include "cli/view/words.hpp"
#include "common/base/printable.hpp"
#include "common/base/standard_output.hpp"

namespace faultline::cli {

namespace {

// chaosd takes up to 20 s to revert its faults; the exporter writes the end of its recording.
constexpr std::chrono::seconds kChaosdGrace{25};
constexpr std::chrono::seconds kExporterGrace{10};

struct UpFlags {
  LaunchFlags shared;
  std::vector<std::string> cluster;  ///< The exporter's flags for the cluster.
  ContainerChoice containers;
  UnitChoice units;
  bool yes = false;
  milliseconds wait{60'000};  ///< How long to wait for containers that start late.
  bool probe = false;
  bool no_probe = false;

  [[nodiscard]] bool has_containers() const {
    return !containers.patterns.empty() || !containers.compose_project.empty();
  }
  [[nodiscard]] bool has_targets() const { return has_containers() || !units.unit.empty(); }
};

/// Holds the flags and names that the daemons need to reach the user's cluster.
struct Attachment {
  std::vector<std::string> exporter_arguments;
  std::vector<std::string> chaosd_arguments;  ///< Empty if the run only watches.
  std::unique_ptr<NameKeeper> names;          ///< Null without containers.
  bool can_isolate = false;
};

Status agree_to_list(const UpFlags& flags, const Interrupt& interrupt) {
  if (flags.probe) {
    print_out("Test writes will go to a separate database; --no-probe turns them off.\n");
  }
  if (flags.yes) return kDone;
  if (!can_ask()) {
    return Error{
        ErrorCode::invalid,
        std::string{"there is no terminal to ask on; add --yes to let Faultline break these "} +
            (flags.has_containers() ? "containers" : "units")};
  }
  if (is_agreed("Continue?", interrupt)) return kDone;
  return Error{ErrorCode::conflict, "nothing was started"};
}

/// Looks until no node is awaited any more. After `patience` it takes the nodes that there are.
Result<Discovery> await_nodes(chaos::DockerEngine& engine, ContainerChoice choice,
                              const ThisMachine& machine, milliseconds patience,
                              const Interrupt& interrupt) {
  const auto deadline = std::chrono::steady_clock::now() + patience;
  for (bool is_said = false; !interrupt.seen(); interrupt.wait(std::chrono::seconds{1})) {
    choice.waits = std::chrono::steady_clock::now() < deadline;
    auto found = discover(engine, choice, machine);
    if (!found || found->awaited.empty()) return found;
    if (std::exchange(is_said, true)) continue;
    print_out("Waiting up to " + duration_text(patience) + " (--wait) for `cockroach start` in " +
              printable(listed(found->awaited)) + ".\n");
  }
  return Error{ErrorCode::conflict, "interrupted"};
}

/// Builds the helper image if it is missing, and returns its name.
Result<std::string> provide_helper_image(const Installation& installation,
                                         chaos::DockerEngine& engine) {
  const auto image = HelperImage::create(installation);
  if (!image) return image.error();
  const std::string name = image->own_name();
  if (image->is_on(engine, name)) return name;
  print_out("Building the image " + name + " for network, disk and client faults.\n");
  if (auto built = image->build(engine, name); !built) return built.error();
  return name;
}

/// Finds the nodes, lists them on stdout, asks for consent unless --yes is given, and builds the
/// helper image if it is missing. If the build fails, it says which faults are lost and continues.
Result<Attachment> attach_containers(const UpFlags& flags, const std::string& folder,
                                     const Installation& installation, const Interrupt& interrupt) {
  net::AddressBook book;
  const auto address = find_engine(book);
  if (!address) return address.error();
  auto engine = address->client(book);
  const auto& given = flags.cluster;
  const auto has_argument = [&](std::string_view flag) {
    return std::ranges::any_of(given, [&](const auto& one) { return one.starts_with(flag); });
  };
  ContainerChoice choice = flags.containers;
  choice.has_url = has_argument("--url=") || has_argument("--cockroach.sql=");
  choice.has_certificates = has_argument("--cockroach.certs-dir=");
  const auto found = await_nodes(engine, choice, ThisMachine::look(address->machine(), book),
                                 flags.wait, interrupt);
  if (!found) return found.error();
  auto arguments = choice.has_url ? std::vector<std::string>{} : seed_arguments(*found);
  for (const auto& one : given) arguments.push_back(without_published_ports(one, *found));
  if (auto usable = launch::check_cluster(arguments); !usable) {
    return usable.error();
  }
  print_out(discovery_text(*found));
  if (auto agreed = agree_to_list(flags, interrupt); !agreed) return agreed.error();

  const std::string names_file = folder + "/container-names";
  Attachment attached{std::move(arguments), address->chaosd_arguments(),
                      std::make_unique<NameKeeper>(*address, *found, names_file)};
  attached.exporter_arguments.push_back("--names.file=" + names_file);
  attached.chaosd_arguments.push_back(closed_list_argument(*found));
  if (const auto image = provide_helper_image(installation, engine)) {
    attached.chaosd_arguments.push_back("--docker.helper-image=" + *image);
    attached.can_isolate = true;
  } else {
    print_out(printable("There is no image for network, disk and client faults: " +
                        image.error().message) +
              ".\nThe other faults work.\n");
  }
  if (auto written = attached.names->step(); !written) return written.error();
  attached.names->follow();
  return attached;
}

/// Reads the nodes from the cluster, finds their units, lists them on stdout, and asks for consent.
Result<Attachment> attach_units(const UpFlags& flags, const Interrupt& interrupt) {
  auto cluster = launch::check_cluster(flags.cluster);
  if (!cluster) return cluster.error();
  const auto state =
      DirectSource{std::move(cluster).value(), {ClusterFlags::kUsualTimeout, is_read}}.state();
  const auto units = state ? find_units(flags.units, *state) : state.error();
  const auto text = units ? units_text(*units) : units.error();
  if (!text) return text.error();
  print_out(*text);
  if (auto agreed = agree_to_list(flags, interrupt); !agreed) return agreed.error();
  Attachment attached{flags.cluster, {"--runtime=systemd"}, {}, true};
  for (const auto& one : *units) {
    if (one.problem.empty()) attached.chaosd_arguments.push_back("--systemd.target=" + one.target);
  }
  return attached;
}

Status start_daemons(launch::Supervisor& supervisor, const launch::Wiring& wiring,
                     const Attachment& attachment) {
  if (!attachment.chaosd_arguments.empty()) {
    auto chaosd = wiring.chaosd();
    for (const auto& argument : attachment.chaosd_arguments) chaosd.argv.push_back(argument);
    launch::give_prometheus(chaosd, attachment.exporter_arguments);
    chaosd.grace = kChaosdGrace;
    auto status = launch::note_faults_may_be_left(supervisor.folder(), attachment.chaosd_arguments);
    if (status) status = supervisor.start(chaosd);
    if (!status) return status;
  }
  auto exporter = wiring.exporter();
  exporter.argv.push_back("--recorder.dir=" + wiring.folder + "/recording");
  launch::give_cluster(exporter, attachment.exporter_arguments);
  exporter.grace = kExporterGrace;
  auto status = supervisor.start(exporter);
  if (status) status = supervisor.start(wiring.caddy());
  return status ? launch::await_daemons(supervisor, wiring) : status;
}

void print_addresses(const launch::RunRecord& run, const launch::Wiring& wiring,
                     const UpFlags& flags, const std::string& command, bool can_isolate) {
  // A browser sends a fragment to no server. Under "localhost", another user could listen on ::1.
  std::string text = "\nFaultline is up:   " + run.url() + "/#token=" + wiring.tokens.of_operator +
                     "\n\n  Keep this link to yourself. Others can watch at " + run.page_url() +
                     "\n";
  if (wiring.chaosd_program.empty()) {
    text +=
        "  It only watches. To inject faults, start it with --containers, or with --ssh and "
        "--unit.\n";
  }
  if (!flags.probe) {
    text += "  --probe would measure what clients see; it writes to a separate database.\n";
  }
  text += "  Ask:      " + command + " status\n";
  if (!wiring.chaosd_program.empty()) {
    text += "  Break:    " + command + " run " + (can_isolate ? "isolate" : "lose") +
            "-one-node --report report.html\n";
    text += "  More:     " + command + " scenarios\n";
  }
  text += "  Metrics:  http://" + launch::on_loopback(wiring.exporter_port) + "/metrics\n";
  text += "  State:    " + run.folder + " (reports and logs)\n\n";
  text +=
      wiring.chaosd_program.empty() ? "Ctrl-C stops it." : "Ctrl-C reverts every fault and stops.";
  print_out(text + "\n");
}

/// Prints what the exporter first sees, so that a wrong address or password shows in the terminal.
void say_what_is_seen(launch::Supervisor& supervisor, int exporter_port) {
  launch::LocalClient client;
  std::string line;
  const auto is_read = [&] {
    const auto state = client.exporter(exporter_port).state();
    if (state) line = launch::first_sight(*state);
    return !line.empty();
  };
  if (!supervisor.supervise(is_read, std::chrono::steady_clock::now() + std::chrono::minutes{1})) {
    return;
  }
  print_out(line + "\n");
}

/// Stops the web UI first, so that no new fault comes, and the exporter last, to record the end.
int shut_down(launch::Supervisor& supervisor, const Installation& installation,
              const launch::Wiring& wiring) {
  supervisor.interrupt().reset();
  const bool may_have_faults = !wiring.chaosd_program.empty();
  supervisor.tell(may_have_faults
                      ? "reverting every fault; Ctrl-C again leaves that to the watchdog"
                      : "stopping");
  supervisor.stop("caddy");
  supervisor.stop("chaosd");
  const auto reverted = launch::revert_left_faults(supervisor, installation, wiring.chaosd_port);
  supervisor.stop("exporter");
  if (reverted) return kOk;
  return fail(kNotReverted, "a fault may still be in effect (" + reverted.error().message +
                                "); the next `faultline up` reverts it");
}

int run_up(UpFlags& flags, const ClusterFlags& given) {
  flags.cluster = given.given();
  if (auto kept = launch::keep_secret_files(flags.cluster); !kept) return fail(kept.error());
  if (flags.has_targets()) flags.probe = !flags.no_probe;  // Scenarios count lost writes.
  if (!flags.has_containers()) {
    if (auto named = launch::check_cluster(flags.cluster); !named) return fail(named.error());
  }
  const auto cannot = [](const Error& error) { return fail(kCouldNotRun, error.message); };
  const auto installation = Installation::of_this_program();
  const auto parts = launch::Parts::of(installation, flags.shared.page);
  if (!parts) return cannot(parts.error());

  auto& shared = flags.shared;
  const auto folder =
      shared.dir.empty() ? launch::lasting_folder(launch::own_variable) : shared.dir;
  const auto opened = launch::Supervisor::open({"up", shared.page_port.first, folder}, false);
  if (!opened) return cannot(opened.error());
  auto& supervisor = **opened;
  const auto& run = supervisor.folder().run();
  launch::Ports ports;
  auto status = ports.take({&shared.page_port, &shared.exporter_port, &shared.chaosd_port});
  if (!status) return cannot(status.error());
  // Revert old faults before reading the cluster, or a node that a fault stopped would be missing.
  status = launch::revert_left_faults(supervisor, installation, shared.chaosd_port.first);
  if (!status) {
    return fail(kNotReverted, "a fault of the last run may still be in effect (" +
                                  status.error().message + "); see " +
                                  supervisor.folder().file("chaosd.log") +
                                  " and start again, or start fresh with another --dir");
  }

  const auto chaosd =
      !flags.has_targets() ? Result<std::string>{""} : installation.program("faultline-chaosd");
  if (!chaosd) return cannot(chaosd.error());
  Result<Attachment> attachment = Attachment{flags.cluster, {}, {}};
  if (flags.has_containers()) {
    attachment = attach_containers(flags, run.folder, installation, supervisor.interrupt());
  } else if (flags.has_targets()) {
    attachment = attach_units(flags, supervisor.interrupt());
  }
  if (supervisor.interrupt().seen()) return fail(kInterrupted, "interrupted; nothing was started");
  if (!attachment) return fail(attachment.error());
  if (flags.probe) attachment->exporter_arguments.emplace_back("--collector.probe");
  const auto wiring = shared.wiring(*parts, *chaosd, run.folder);
  if (!wiring) return cannot(wiring.error());
  const auto began = std::chrono::steady_clock::now();
  status = start_daemons(supervisor, *wiring, *attachment);
  if (!status && !supervisor.interrupt().seen()) return cannot(status.error());
  if (status) {
    supervisor.announce();
    print_addresses(run, *wiring, flags, launch::command_for(run, installation),
                    attachment->can_isolate);
    say_what_is_seen(supervisor, wiring->exporter_port);
    launch::say_when_well(supervisor, wiring->exporter_port, began);
    supervisor.supervise([] { return false; });
  }
  return shut_down(supervisor, installation, *wiring);
}

int build_helper_image() {
  const auto image = HelperImage::create(Installation::of_this_program());
  if (!image) return fail(kCouldNotRun, image.error().message);
  net::AddressBook book;
  const auto address = find_engine(book);
  if (!address) return fail(address.error());
  auto engine = address->client(book);
  const std::string name = HelperImage::usual_name();
  if (const auto built = image->build(engine, name); !built) {
    return fail(kCouldNotRun, "cannot build " + name + ": " + built.error().message);
  }
  print_out(name + "\n");
  return kOk;
}

void add_target_flags(CLI::App& command, UpFlags& flags) {
  const std::string heading = "To break the cluster's containers or systemd units as well";
  command
      .add_option_function<std::vector<std::string>>(
          "--containers",
          [&flags](const std::vector<std::string>& values) {
            for (const auto& value : values) {
              for (auto& one : split_commas(value))
                flags.containers.patterns.push_back(std::move(one));
            }
          },
          "Names of the nodes' containers, or patterns such as 'roach*'")
      ->type_name("PATTERN")
      ->group(heading);
  command
      .add_option("--compose-project", flags.containers.compose_project,
                  "The nodes of a Compose project")
      ->type_name("NAME")
      ->group(heading);
  flags.units.add_to(command, heading);
  command.get_option("--unit")->excludes("--containers", "--compose-project");
  command.add_flag("--yes", flags.yes, "Do not ask whether they may be broken")->group(heading);
  add_duration(command, "--wait", flags.wait, "How long to wait for nodes that start late (60s)")
      ->group(heading);
}

}  // namespace

void add_up(Program& program) {
  const auto flags = std::make_shared<UpFlags>();
  auto& cluster = program.cluster_flags();
  auto& command = program.add_offline("up", "Run Faultline for your own cluster, until Ctrl-C",
                                      [flags, &cluster] { return run_up(*flags, cluster); });
  cluster.add_cluster_to(command, "The cluster");
  // The second name is the exporter's, which reports and the web UI advise.
  command.add_flag(
      "--probe,--collector.probe", flags->probe,
      "Measure what clients see: write and read through every node, in a separate database");
  command
      .add_flag("--no-probe", flags->no_probe,
                "Turn off the test writes, which are on by default with containers or units")
      ->excludes("--probe");
  cluster.add_prometheus_to(command, "To compare your alerts with each outage");
  add_target_flags(command, *flags);
  flags->shared.add_to(
      command, "Keep reports, logs and active faults there; default ~/.local/state/faultline/up");
  command.footer(
      "This starts the exporter and the web UI on this machine, where other commands find them\n"
      "without flags. With --containers, --compose-project or --unit it also starts chaosd,\n"
      "for those nodes only. A daemon that dies is restarted, and reports are kept for the next\n"
      "start.\n"
      "It exits with 0 when you stop it, with 3 if it could not start, and with 4 if a fault\n"
      "may still be active.");
}

void add_helper_image(Program& program) {
  program
      .add_offline("helper-image",
                   "Build the image that chaosd needs for network, disk and client faults",
                   build_helper_image)
      .footer(
          "It is made of the installed faultline-nethold, on the Engine that `docker` uses; "
          "nothing\n"
          "is downloaded. `faultline up --containers` does this by itself.");
}

}  // namespace faultline::cli
