#include "cli/containers/attached.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "cli/commands/consent.hpp"
#include "cli/commands/flags.hpp"
#include "cli/containers/helper_image.hpp"
#include "cli/containers/wiring.hpp"
#include "cli/launch/cluster_access.hpp"
#include "cli/view/words.hpp"
#include "common/base/printable.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/text.hpp"

namespace faultline::cli {

namespace {

bool has_argument(const AttachContext& context, std::string_view flag) {
  return std::ranges::any_of(context.cluster_arguments,
                             [&](const std::string& one) { return one.starts_with(flag); });
}

Status agree_to_list(const Interrupt& interrupt) {
  if (!can_ask()) {
    return Error{
        ErrorCode::invalid,
        "there is no terminal to ask on; add --yes to let Faultline break these containers"};
  }
  if (is_agreed("Go on?", interrupt)) return kDone;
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
  print_out("Building the image " + name + " for network and disk faults.\n");
  if (auto built = image->build(engine, name); !built) return built.error();
  return name;
}

}  // namespace

void ContainerFlags::add_to(CLI::App& command) {
  const std::string heading = "To break the cluster's containers as well";
  const auto not_empty = [](const std::string& text) {
    return std::string{split_commas(text).empty() ? "it is empty" : ""};
  };
  command
      .add_option_function<std::vector<std::string>>(
          "--containers",
          [this](const std::vector<std::string>& values) {
            for (const auto& value : values) {
              for (auto& one : split_commas(value)) choice.patterns.push_back(std::move(one));
            }
          },
          "Names of the nodes' containers, or patterns such as 'roach*'")
      ->type_name("PATTERN")
      ->check(not_empty)
      ->group(heading);
  command.add_option("--compose-project", choice.compose_project, "The nodes of a Compose project")
      ->type_name("NAME")
      ->check(not_empty)
      ->group(heading);
  command.add_flag("--yes", yes, "Do not ask whether these containers may be broken")
      ->group(heading);
  add_duration(command, "--wait", wait, "How long to wait for nodes that start late (60s)")
      ->group(heading);
}

Result<Attachment> attach_containers(const ContainerFlags& flags, const AttachContext& context,
                                     const Installation& installation, const Interrupt& interrupt) {
  net::AddressBook book;
  const auto address = find_engine(book);
  if (!address) return address.error();
  auto engine = address->client(book);
  ContainerChoice choice = flags.choice;
  choice.has_url = has_argument(context, "--url=") || has_argument(context, "--cockroach.sql=");
  choice.has_certificates = has_argument(context, "--cockroach.certs-dir=");
  const auto found = await_nodes(engine, choice, ThisMachine::look(address->machine(), book),
                                 flags.wait, interrupt);
  if (!found) return found.error();
  auto arguments = choice.has_url ? std::vector<std::string>{} : seed_arguments(*found);
  arguments.insert(arguments.end(), context.cluster_arguments.begin(),
                   context.cluster_arguments.end());
  if (auto usable = launch::check_cluster(arguments, launch::own_variable); !usable) {
    return usable.error();
  }
  print_out(discovery_text(*found));
  if (context.probe) {
    print_out("The probe will write to a database of its own; --no-probe turns it off.\n");
  }
  if (auto agreed = flags.yes ? Status{kDone} : agree_to_list(interrupt); !agreed) {
    return agreed.error();
  }

  const std::string names_file = context.folder + "/container-names";
  Attachment attached{std::move(arguments), address->chaosd_arguments(),
                      std::make_unique<NameKeeper>(*address, *found, names_file)};
  attached.exporter_arguments.push_back("--names.file=" + names_file);
  attached.chaosd_arguments.push_back(closed_list_argument(*found));
  if (const auto image = provide_helper_image(installation, engine)) {
    attached.chaosd_arguments.push_back("--docker.helper-image=" + *image);
    attached.has_helper = true;
  } else {
    print_out(printable("There is no image for network and disk faults: " + image.error().message) +
              ".\nThe other faults work.\n");
  }
  if (auto written = attached.names->step(); !written) return written.error();
  attached.names->follow();
  return attached;
}

}  // namespace faultline::cli
