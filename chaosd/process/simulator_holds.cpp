#include "chaosd/process/simulator_holds.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <utility>
#include <variant>

#include <boost/asio/ip/tcp.hpp>
#include <nlohmann/json.hpp>

#include "chaosd/process/pidfd.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;

struct SimulatorAnswer {
  bool ok = false;
  std::string error;
  bool held = false;
  std::int64_t met = 0;
  std::vector<FaultId> faults;
  std::optional<ClientHits> hits;
  FAULTLINE_FIELDS(ok, error, held, met, faults, hits);
};

std::string control_address(const ProcessSpec& spec) {
  const auto found = std::ranges::find_if(
      spec.addresses, [](const auto& address) { return address.find(':') != std::string::npos; });
  return found == spec.addresses.end() ? "" : *found;
}

/// Sends one request to the node's control port; docs/reference/simulator.md has the protocol.
/// Fails with `not_found` if the node does not run or listen, and so holds no fault. Fails with
/// `conflict` if the node is paused; `for_later` still sends the request, to be read on resuming.
Result<SimulatorAnswer> ask_simulator(const ProcessSpec& spec, json request, Deadline deadline,
                                      bool for_later = false) {
  const auto process = Pidfd::of(spec);
  if (!process) return Error{ErrorCode::unavailable, spec.name + ": " + process.error().message};
  if (!*process) return Error{ErrorCode::not_found, spec.name + " is not running"};
  const bool paused = (*process)->stat().state == 'T';
  const Error is_paused{ErrorCode::conflict, spec.name + " is paused, so it cannot be asked"};
  if (paused && !for_later) return is_paused;
  request["pid"] = (*process)->pid();
  const std::string address = control_address(spec);
  const auto colon = address.rfind(':');
  boost::asio::ip::tcp::iostream node;
  node.expires_at(deadline);
  node.connect(address.substr(0, colon), address.substr(colon + 1));
  if (node.error() == boost::asio::error::connection_refused) {
    return Error{ErrorCode::not_found, spec.name + " does not listen at " + address};
  }
  node << "FLSIMC1\n" << wire::dump(request) << '\n' << std::flush;
  if (node && paused) return is_paused;
  std::string line;
  if (!std::getline(node, line)) {
    return Error{ErrorCode::unavailable,
                 spec.name + " does not respond at " + address + ": " + node.error().message()};
  }
  auto answer = wire::read_leniently<SimulatorAnswer>(json::parse(line, nullptr, false),
                                                      wire::Texts::verbatim);
  if (answer.ok) return answer;
  return Error{ErrorCode::unsupported, spec.name + " refuses to simulate it: " + answer.error};
}

HoldReport report_in(const SimulatorAnswer& answer) {
  return {.rules = answer.held ? 1 : 0,
          .met = answer.met,
          .owned = true,
          .note = "no message of the simulated node has matched it"};
}

Result<json> impairment_of(const HoldWhat& what) {
  if (const auto* rules = std::get_if<NetRules>(&what)) {
    if (hits_clients(rules->effect)) {
      return json{{"clients", to_string(rules->effect)},
                  {"every_s", rules->every_s},
                  {"percent", rules->percent},
                  {"as_error", rules->reply == LostReply::error}};
    }
    constexpr std::int64_t kAll = 100;
    return json{{"peers", rules->peers},
                {"in", rules->direction != NetDirection::out},
                {"out", rules->direction != NetDirection::in},
                {"loss_percent", rules->effect == NetEffect::drop ? kAll : rules->percent},
                {"delay_ms", rules->delay.count()},
                {"jitter_ms", rules->jitter.count()},
                {"rate_kbit", rules->rate_kbit}};
  }
  const auto* throttle = std::get_if<DiskThrottle>(&what);
  const IoLimits limits = throttle != nullptr ? throttle->ours : IoLimits{};
  if (limits[IoLimit::write_bytes] == 0 && limits[IoLimit::write_ops] == 0) {
    return Error{ErrorCode::unsupported,
                 "a simulated node only writes to its disk; give write_kb_s or iops"};
  }
  return json{{"disk_bytes_s", limits[IoLimit::write_bytes]},
              {"disk_syncs_s", limits[IoLimit::write_ops]}};
}

}  // namespace

bool is_simulator(const ProcessSpec& spec) {
  const auto verb = std::ranges::find(spec.argv, "start");
  if (verb == spec.argv.begin() || verb == spec.argv.end()) return false;
  const std::filesystem::path program{*(verb - 1)};
  std::error_code ignored;
  const auto linked = std::filesystem::canonical(spec.cwd / program, ignored);
  return (program.filename() == "crdbsim" || linked.filename() == "crdbsim") &&
         !control_address(spec).empty();
}

std::optional<std::int64_t> own_exit_code(const ProcessSpec& spec) {
  constexpr std::streamoff kTailBytes = 4096;
  const auto run = spec.last_run->get();
  std::ifstream log{spec.log_file, std::ios::ate};
  if (!run || !log) return std::nullopt;
  log.seekg(std::max<std::streamoff>(log.tellg() - kTailBytes, 0));
  const std::string words = "; process " + std::to_string(run->pid) + " exits with code ";
  const std::string tail{std::istreambuf_iterator<char>{log}, {}};
  const auto found = tail.rfind(words);
  if (found == std::string::npos) return std::nullopt;
  return std::strtoll(tail.c_str() + found + words.size(), nullptr, 10);
}

Result<const ProcessSpec*> SimulatorHolds::find(const std::string& target_id) const {
  const auto found = nodes_.find(target_id);
  if (found != nodes_.end()) return &found->second;
  return Error{ErrorCode::unsupported,
               needs_containers(target_id + " shares this machine's network and disk, and is not a "
                                            "simulated node (crdbsim start, with its address)")};
}

Status SimulatorHolds::check(const HoldOrder& order, Deadline /*deadline*/) {
  const auto node = find(order.target_id);
  const auto request = node ? impairment_of(order.what) : node.error();
  if (!request) return request.error();
  const bool is_secure = std::ranges::count((*node)->argv, "--insecure") == 0;
  if (is_secure && request->value("clients", "") == "ambiguous")
    return Error{ErrorCode::unsupported, kNeedsPlainText};
  return kDone;
}

Result<ClientHits> SimulatorHolds::hits(const Hold& hold, bool ends, Deadline deadline) {
  const auto node = find(hold.target_id);
  const json request{{"verb", ends ? "release" : "renew"}, {"fault", hold.fault.value}};
  const auto answer = node ? ask_simulator(**node, request, deadline) : node.error();
  if (answer && answer->hits) return *answer->hits;
  return answer ? Error{ErrorCode::not_found, "the node has no counts"} : answer.error();
}

Result<HoldReport> SimulatorHolds::hold(const HoldOrder& order, Deadline deadline) {
  const auto node = find(order.target_id);
  if (!node) return node.error();
  auto request = impairment_of(order.what);
  if (!request) return request.error();
  request->update({{"verb", "hold"},
                   {"fault", order.fault.value},
                   {"lasts_ms", order.deadline.count()},
                   {"lease_ms", order.lease.count()}});
  const auto answer = ask_simulator(**node, std::move(request).value(), deadline);
  if (!answer) return answer.error();
  return report_in(*answer);
}

Result<HoldReport> SimulatorHolds::renew(const FaultId& fault, Deadline deadline) {
  Error missing{ErrorCode::not_found, "no simulated node has it"};
  for (const auto& [id, spec] : nodes_) {
    const auto answer = ask_simulator(spec, {{"verb", "renew"}, {"fault", fault.value}}, deadline);
    if (answer && answer->held) return report_in(*answer);
    // A node may exit because of its fault just as it is asked, and that does not end the fault.
    if (answer || (answer.error().code == ErrorCode::not_found && !own_exit_code(spec))) continue;
    missing = {ErrorCode::unavailable, answer.error().message};
  }
  return missing;
}

Status SimulatorHolds::release(const Hold& hold, Deadline deadline) {
  const auto node = find(hold.target_id);
  if (!node)
    return Error{ErrorCode::unavailable,
                 hold.target_id + " is not a simulated node of the process file; add it again"};
  const auto answer =
      ask_simulator(**node, {{"verb", "release"}, {"fault", hold.fault.value}}, deadline, true);
  if (answer) return kDone;
  // Other errors count as success: a node that cannot simulate faults has none to release.
  if (answer.error().code == ErrorCode::unavailable) return answer.error();
  return kDone;
}

Result<std::vector<Hold>> SimulatorHolds::all(Deadline deadline) {
  std::vector<Hold> holds;
  for (const auto& [id, spec] : nodes_) {
    const auto answer = ask_simulator(spec, {{"verb", "holds"}}, deadline);
    if (!answer) continue;
    for (const FaultId& fault : answer->faults) holds.push_back({fault, id});
  }
  return holds;
}

Result<DiskThrottle> SimulatorHolds::look_at_disk(const HoldOrder& order, Deadline /*deadline*/) {
  const auto node = find(order.target_id);
  if (!node) return node.error();
  const ProcessSpec& spec = **node;
  const auto process = Pidfd::of(spec);
  if (!process) return process.error();
  if (!*process) return Error{ErrorCode::conflict, spec.name + " is not running"};
  std::error_code ignored;
  const auto errors = "/proc/" + std::to_string((*process)->pid()) + "/fd/2";
  if (!std::filesystem::equivalent(errors, spec.log_file, ignored)) {
    return Error{ErrorCode::conflict, spec.name + " does not write to " + spec.log_file +
                                          ", which would show that it exited and must be started "
                                          "again; correct log_file in the process file"};
  }
  return DiskThrottle{"0:0", {}, {}};
}

}  // namespace faultline::chaos
