#include "cli/commands/flags.hpp"

#include "cli/faults/node_ids.hpp"
#include "cli/view/words.hpp"
#include "common/config/options.hpp"

namespace faultline::cli {

void add_list(CLI::App& command, const std::string& flag, std::vector<std::string>& values,
              const std::string& type, const std::string& help) {
  // With CLI11's own delimiter, a list of only commas takes the next flag for its value.
  const auto take = [flag, &values](const std::vector<std::string>& lists) {
    for (const auto& list : lists) {
      const auto items = list.empty() ? std::vector{list} : split_commas(list);
      if (items.empty()) throw CLI::ValidationError(flag, "the list is given but empty");
      values.insert(values.end(), items.begin(), items.end());
    }
  };
  command.add_option_function<std::vector<std::string>>(flag, take, help)
      ->type_name(type)
      ->allow_extra_args(false);
}

CLI::Option* add_duration(CLI::App& command, const std::string& flag, milliseconds& value,
                          const std::string& help) {
  return command
      .add_option_function<std::string>(
          flag,
          [flag, &value](const std::string& text) {
            const auto duration = config::parse_duration(text);
            if (!duration) throw CLI::ValidationError(flag, duration.error().message);
            value = *duration;
          },
          help)
      ->type_name("DURATION");
}

void add_fault_flags(CLI::App& command, FaultWish& wish) {
  command.add_option("KIND", wish.kind, "What to do, such as kill, pause or net.latency")
      ->required();
  command
      .add_option("TARGET", wish.targets,
                  "Nodes by id (n3), container or pod (crdb-3), host, or host:port; for client.*, "
                  "all by default")
      ->delimiter(',');
  add_list(command, "--locality", wish.locality, "TIER",
           "Every target in this locality, such as zone=b");
  command.add_option("--role", wish.role, "The target with this role, such as most_leases")
      ->type_name("ROLE");
  command.add_option("--table", wish.table, "Table of --role leaseholder, as bank.public.accounts")
      ->type_name("TABLE");
  add_duration(command, "--for", wish.duration,
               "How long the fault lasts; chaosd reverts it even if this command is killed")
      ->required();
  command
      .add_option("--set", wish.parameters,
                  "A parameter of this kind of fault, as latency_ms=100 or peers=n1,n2")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
}

Result<PlannedFault> plan_fault(Session& session, const FaultWish& wish) {
  const auto capabilities = session.chaosd().capabilities();
  if (!capabilities) return capabilities.error();
  const auto targets = session.chaosd().targets();
  if (!targets) return targets.error();
  const auto& known = targets->targets;
  auto order = fault_order(wish, *capabilities, known);
  if (!order) return order.error();
  if (auto ids = await_node_ids(session, *order); !ids) return ids.error();
  auto plan = session.chaosd().plan(*order);
  for (std::size_t i = 0; !plan && i < wish.targets.size(); ++i) {
    const bool is_it = plan.error().field == "/faults/" + std::to_string(i) + "/target";
    if (is_it && plan.error().code == ErrorCode::not_found) {
      return unknown_target(wish.targets[i], known);
    }
  }
  if (!plan) return in_terms_of_flags(plan.error());
  return PlannedFault{std::move(order).value(), std::move(plan).value()};
}

}  // namespace faultline::cli
