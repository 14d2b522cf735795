#include "chaosd/systemd/unit.hpp"

#include <format>
#include <map>

#include "common/base/printable.hpp"
#include "common/cluster/identity.hpp"

namespace faultline::chaos::systemd {

Result<UnitState> Unit::run(std::vector<std::string> words, Deadline deadline) {
  words.insert(words.begin(), address.unit);
  auto reply = shell_->call(words, deadline);
  if (reply && (*reply)["run"].empty())
    reply = Error{ErrorCode::unavailable, "its systemd does not respond"};
  if (!reply) {
    return Error{reply.error().code,
                 std::format("cannot reach {}: {}", address.name, reply.error().message)};
  }
  const SystemClock clock;
  const std::lock_guard lock{mutex_};
  auto state = read_unit_state(address, std::move(reply).value(), state_, clock.wall());
  state.seen_at = clock.steady();
  const bool is_news = state_ && (state_->target.state != state.target.state ||
                                  state_->target.instance != state.target.instance);
  state_ = state;
  if (is_news) changed.ring();
  return state;
}

Result<UnitState> Unit::order(std::vector<std::string> words, Deadline deadline) {
  auto state = run(std::move(words), deadline);
  if (!state || state->reply["status"] == "0") return state;
  return Error{ErrorCode::upstream,
               std::format("{} says: {}", address.name, printable(state->reply["said"]))};
}

Result<Reply> Unit::describe(Deadline deadline) {
  const auto known = last_or_look(deadline);
  if (!known) return known.error();
  const auto& addresses = known->target.addresses;
  const std::string host{addresses.empty() ? "localhost" : host_in(addresses.front())};
  const auto state = order({"describe", host}, deadline);
  if (!state) return state.error();
  const std::lock_guard lock{mutex_};
  return machine_ = state->reply;
}

std::optional<UnitState> Unit::last_state() const {
  const std::lock_guard lock{mutex_};
  return state_;
}

Result<UnitState> Unit::last_or_look(Deadline deadline) {
  const auto known = last_state();
  return known ? Result{*known} : look(deadline);
}

Result<Reply> Unit::machine(Deadline deadline) {
  if (const std::lock_guard lock{mutex_}; !machine_.lines.empty()) return machine_;
  return describe(deadline);
}

std::vector<std::shared_ptr<Unit>> make_units(const std::vector<UnitAddress>& addresses) {
  std::map<std::string, std::shared_ptr<Shell>> shells;
  std::vector<std::shared_ptr<Unit>> units;
  for (const auto& address : addresses) {
    auto& shell = shells[address.destination];
    if (!shell) shell = std::make_shared<Shell>(address.destination);
    units.push_back(std::make_shared<Unit>(address, shell));
  }
  return units;
}

}  // namespace faultline::chaos::systemd
