#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "cli/client/node_choice.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/flags.hpp"
#include "cli/program/program.hpp"
#include "cli/view/status_text.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"

namespace faultline::cli {

namespace {

struct ReleaseFlags {
  std::string name;  ///< The id of a reservation, or the name of a node.
  std::string holder;
};

/// A node's name selects only the holder's own reservations, because others may rely on theirs.
Result<std::vector<Reservation>> reservations_named(ClusterSource& cluster,
                                                    const ReleaseFlags& flags) {
  const auto list = cluster.reservations();
  if (!list) return list.error();
  const auto& open = list->reservations;
  if (const auto found = std::ranges::find(open, flags.name, &Reservation::id);
      found != open.end()) {
    return std::vector{*found};
  }
  const auto state = cluster.state();
  if (!state) return state.error();
  const auto node = choose_nodes(*state, {flags.name}, {});
  if (!node && !flags.name.starts_with("r-")) return node.error();
  if (!node) {
    return Error{ErrorCode::invalid,
                 "there is no reservation " + flags.name + "; it may have ended"};
  }
  const auto holder = printable(holder_or_default(flags.holder));
  auto own = open;
  std::erase_if(own, [&](const Reservation& one) {
    return one.holder != holder || std::ranges::count(one.nodes, node->front()) == 0;
  });
  if (!own.empty()) return own;
  return Error{ErrorCode::invalid,
               holder + " has no reservation of " + node_names(*node) +
                   "; to release another holder's, give its id from `faultline status`"};
}

int release_at(ClusterSource& cluster, Session& session, const ReleaseFlags& flags) {
  const auto chosen = reservations_named(cluster, flags);
  if (!chosen) return fail(chosen.error());
  session.name_cluster(&cluster);
  std::string text;
  for (const auto& one : *chosen) {
    const auto released = cluster.release(one.id);
    if (!released && released.error().code != ErrorCode::not_found) return fail(released.error());
    text += "Released " + reservation_text(one) + ".\n";
  }
  session.print(text, api::encode(api::ReservationList{*chosen}));
  return kOk;
}

int release_reservations(Session& session, const ReleaseFlags& flags) {
  const auto at_once = [](const auto&, const auto&) { return true; };
  return session.context().ask(Asking::once, at_once, [&](SourceChoice& sources) {
    const auto cluster = sources.only();
    return cluster ? release_at(**cluster, session, flags) : fail(cluster.error());
  });
}

}  // namespace

void add_release(Program& program) {
  const auto flags = std::make_shared<ReleaseFlags>();
  auto& command =
      program.add("release", "End a reservation of can-i --reserve or rolling-restart",
                  [flags](Session& session) { return release_reservations(session, *flags); });
  command
      .add_option("RESERVATION", flags->name,
                  "Its id, which `faultline status` shows, or a node that you have reserved")
      ->required();
  command
      .add_option("--holder", flags->holder,
                  "Whose reservation of the node to end; the default is as for can-i")
      ->type_name("NAME");
  program.add_source_flags(command);
  command.footer(
      "A reservation of several nodes ends for all of them.\n"
      "It exits with 2 if there is no such reservation, or if it has already ended.\n"
      "--output json: {reservations: [Reservation]} as in schema/reservations.schema.json.");
}

}  // namespace faultline::cli
