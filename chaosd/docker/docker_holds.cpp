#include "chaosd/docker/docker_holds.hpp"

#include <algorithm>
#include <ctime>

#include "chaosd/docker/docker_json.hpp"
#include "chaosd/runtime/chaos_clock.hpp"
#include "chaosd/runtime/fault_point.hpp"
#include "chaosd/runtime/ownership_marks.hpp"
#include "common/wire/json_read.hpp"

#include <poll.h>

namespace faultline::chaos {

namespace {

using nlohmann::json;
using wire::text_at;

constexpr int kLookMs = 10;                   // Between two looks into a helper's log.
constexpr int kNameTakenMs = 100;             // Until a name is asked for again.
constexpr int kLooksUntilInspect = 20;        // A helper that ended says nothing more.
constexpr std::chrono::seconds kEndLimit{7};  // It ends at once, or cannot.
constexpr std::chrono::seconds kRemoveLimit{2};
constexpr int kLookTakesMostS = 30;

/// "Id" of a created container or process.
Result<std::string> created_id(const Result<net::HttpResponse>& answer) {
  if (auto created = expect(answer, {201}); !created) return created.error();
  const auto document = wire::parse_json(answer->body);
  const std::string id = document ? text_at(*document, "Id") : "";
  if (!container_id(id)) return unreadable("Id is missing");
  return id;
}

HoldPlace place_of(const std::string& label) {
  if (label == kDiskPlace) return HoldPlace::disk;
  return label == kLimitsPlace ? HoldPlace::limits : HoldPlace::network;
}

}  // namespace

Result<std::string> DockerHolds::name_of(const FaultId& fault) {
  if (const auto fits = can_be_marked(fault); !fits) return fits.error();
  return "faultline-nethold-" + fault.value;
}

std::map<std::string, std::string> DockerHolds::labels() const {
  return {{kRoleLabel, kHolderRole}, {kOwnerLabel, owner_}};
}

Result<DockerHolds::Holder> DockerHolds::inspect(const std::string& name, Deadline deadline) {
  const auto holder = engine_.get("/containers/" + name + "/json", deadline);
  if (!holder) return holder.error();
  const json& labels = wire::at(*holder, "Config/Labels");
  if (text_at(labels, kRoleLabel) != kHolderRole) {
    return Error{ErrorCode::conflict, "the container " + name + " is not ours"};
  }
  const std::string id = text_at(*holder, "Id");
  const std::string status = text_at(*holder, "State/Status");
  if (id.empty() || status.empty()) return unreadable("Id or State is missing");
  return Holder{id, text_at(*holder, "Path"),
                status == "running" || status == "restarting" || status == "paused",
                text_at(labels, kSavedLabel)};
}

Result<std::string> DockerHolds::create(const std::string& name, const HolderSpec& spec,
                                        Deadline deadline) {
  auto id = created_id(
      engine_.call("POST", "/containers/create?name=" + name, deadline, create_body(spec)));
  if (id || id.error().code != ErrorCode::not_found) return id;
  return Error{ErrorCode::unsupported,
               "the image " + spec.image +
                   " is not on this Engine; build it with `faultline helper-image`, or name "
                   "another with "
                   "--docker.helper-image"};
}

Status DockerHolds::start(const std::string& id, Deadline deadline) {
  return expect(engine_.call("POST", "/containers/" + id + "/start", deadline), {204, 304});
}

Status DockerHolds::remove(const std::string& id, Deadline deadline) {
  // 409: it is being removed already.
  return expect(engine_.call("DELETE", "/containers/" + id + "?force=1", deadline),
                {204, 404, 409});
}

Result<DockerHolds::Lines> DockerHolds::log(const std::string& id, Deadline deadline) {
  const auto page = engine_.page("/containers/" + id + "/logs?stdout=1&stderr=1&tail=20", deadline);
  if (!page) return page.error();
  return read_log(*page);
}

Result<DockerHolds::Lines> DockerHolds::await_log(const std::string& id, const IsLast& is_last,
                                                  Deadline deadline) {
  const auto is_late = [&] { return std::chrono::steady_clock::now() >= deadline; };
  for (int looks = 1;; ++looks) {
    auto lines = log(id, deadline);
    // After a first answer, an error past the deadline only means that the time ran out.
    if (!lines && (looks == 1 || !is_late())) return lines;
    if (lines && !lines->empty() && is_last(lines->back())) return lines;
    if (is_late()) {
      return Error{ErrorCode::timeout, "the helper did not respond before the deadline"};
    }
    if (looks % kLooksUntilInspect == 0) {
      const auto holder = inspect(id, deadline);
      if (!holder && !is_late()) return holder.error();
      if (holder && !holder->running) return Error{ErrorCode::not_found, "the helper was killed"};
    }
    (void)::poll(nullptr, 0, kLookMs);
  }
}

Result<HoldReport> DockerHolds::await_report(const std::string& id, std::int64_t after,
                                             Deadline deadline, const NetRules* rules) {
  const auto is_answer = [&](const std::string& line) {
    const auto held = read_held_line(line);
    if (!held) return true;
    const auto& laid = held->report.laid;
    return held->number > after && (rules == nullptr || (laid && same_rules(*laid, *rules)));
  };
  const auto lines = await_log(id, is_answer, deadline);
  if (!lines) return lines.error();
  const auto held = read_held_line(lines->back());
  if (!held) return held.error();
  return held->report;
}

Result<HoldReport> DockerHolds::hold(const HoldOrder& asked, Deadline deadline) {
  const auto name = name_of(asked.fault);
  if (!name) return name.error();
  const auto id_there = container_id(asked.target_id);
  if (!id_there) return id_there.error();
  HoldOrder order = asked;
  order.target_id = *id_there;
  auto id = create(*name, spec_for(order), deadline);
  if (!id && id.error().code == ErrorCode::conflict) {
    auto held = renew(order.fault, deadline);
    if (held || held.error().code != ErrorCode::not_found) return held;
    id = create_anew(*name, spec_for(order), deadline);  // The old one is about to be removed.
  }
  if (!id) return id.error();
  fault_point("hold:created");
  if (auto ready = start_standby(*name, order, deadline); !ready) return ready.error();
  if (auto started = start(*id, deadline); !started) return started.error();
  fault_point("hold:started");
  return await_report(*id, 0, deadline);
}

Status DockerHolds::start_standby(const std::string& holder_name, const HoldOrder& order,
                                  Deadline deadline) {
  const auto* const throttle = std::get_if<DiskThrottle>(&order.what);
  if (throttle == nullptr || throttle->shared_with == DiskUser::nobody) return kDone;
  const Lines command{"standby", "--deadline-ms=" + std::to_string(order.deadline.count()),
                      "--throttle=" + to_text(*throttle)};
  const HolderSpec spec{image_, command, labels(), "none", "DAC_OVERRIDE", {}, order.cgroup};
  const auto id = create_anew(holder_name + "-standby", spec, deadline);
  if (!id) return id.error();
  if (auto started = start(*id, deadline); !started) return started;
  const auto said = await_log(
      *id, [](const std::string& /*line*/) { return true; }, deadline);
  if (!said) return said.error();
  if (said->back() == "done") return kDone;
  return Error{ErrorCode::upstream, "the helper said: " + said->back().substr(0, 200)};
}

Result<HoldReport> DockerHolds::ask(const FaultId& fault, const NetRules* rules,
                                    const std::function<Status(const Holder&)>& act,
                                    Deadline deadline) {
  const auto name = name_of(fault);
  if (!name) return name.error();
  const auto holder = inspect(*name, deadline);
  if (!holder) return holder.error();
  if (!holder->running) return Error{ErrorCode::not_found, "the helper was killed"};
  const auto lines = log(holder->id, deadline);
  if (!lines) return lines.error();
  const auto last = lines->empty() ? HeldLine{} : read_held_line(lines->back());
  if (!last) return last.error();
  if (const auto asked = act(*holder); !asked) {
    const auto code = asked.error().code;
    if (code != ErrorCode::not_found && code != ErrorCode::conflict) return asked.error();
    return Error{ErrorCode::not_found, "the helper exited just now"};
  }
  return await_report(holder->id, last->number, deadline, rules);
}

Result<HoldReport> DockerHolds::renew(const FaultId& fault, Deadline deadline) {
  const auto signal = [&](const Holder& holder) {
    const std::string kill = "/containers/" + holder.id + "/kill?signal=SIGUSR1";
    return expect(engine_.call("POST", kill, deadline), {204});
  };
  return ask(fault, nullptr, signal, deadline);
}

Result<HoldReport> DockerHolds::replace(const HoldOrder& order, Deadline deadline) {
  const auto* const rules = std::get_if<NetRules>(&order.what);
  if (rules == nullptr) return Error{ErrorCode::unsupported, "only rules can be replaced"};
  const auto give = [&](const Holder& holder) {
    auto given =
        exec(holder.id, {holder.program, "replace", "--rules=" + to_word(*rules)}, deadline);
    if (given) fault_point("hold:replaced");
    return given;
  };
  return ask(order.fault, rules, give, deadline);
}

Status DockerHolds::exec(const std::string& id, const Lines& command, Deadline deadline) {
  const auto process =
      created_id(engine_.call("POST", "/containers/" + id + "/exec", deadline,
                              {{"Cmd", command}, {"AttachStdout", true}, {"AttachStderr", true}}));
  if (!process) return process.error();
  // Answers with the output of the process, when it has ended.
  const auto ran = engine_.call("POST", "/exec/" + *process + "/start", deadline,
                                {{"Detach", false}, {"Tty", false}});
  if (auto done = expect(ran, {200}); !done) return done;
  const auto said = read_log(ran->body);
  if (said.empty()) return kDone;
  return Error{ErrorCode::upstream, "the helper said: " + said.back().substr(0, 200)};
}

bool DockerHolds::end(const std::string& id, Deadline deadline) {
  const auto is_removed = [](const std::string& line) { return line.starts_with("removed "); };
  const auto said = log(id, deadline);
  if (said && !said->empty() && is_removed(said->back())) return true;
  const auto asked = engine_.call("POST", "/containers/" + id + "/kill?signal=SIGINT", deadline);
  return expect(asked, {204}) && await_log(id, is_removed, deadline);
}

Result<ClientHits> DockerHolds::hits(const Hold& hold, bool ends, Deadline deadline) {
  const auto name = name_of(hold.fault);
  const auto holder = name ? inspect(*name, deadline) : name.error();
  if (!holder) return holder.error();
  if (ends && !end(holder->id, deadline))
    return Error{ErrorCode::timeout, "the helper did not exit"};
  const auto said = log(holder->id, deadline);
  return said ? read_hits(said->empty() ? "" : said->back()) : said.error();
}

Status DockerHolds::release(const Hold& asked, Deadline deadline) {
  Hold hold = asked;
  hold.target_id = split_host(asked.target_id).first;
  const auto name = name_of(hold.fault);
  if (!name) return name.error();
  const auto holder = inspect(*name, deadline);
  if (!holder && holder.error().code != ErrorCode::not_found) return holder.error();
  const bool limits = hold.place == HoldPlace::limits;
  bool taken_away = false;
  if (holder) {
    // What stood there when that very helper was made.
    if (!holder->saved.empty()) hold.saved = holder->saved;
    const auto patience = std::min(deadline, std::chrono::steady_clock::now() + kEndLimit);
    taken_away = holder->running && end(holder->id, patience);
    // While a trial of its own is held back it cannot even be killed before the limits are lifted.
    if (!taken_away && limits) (void)clean_up(hold, deadline);
    if (auto removed = remove(holder->id, deadline); !removed) return removed;
  }
  // A file without a name is gone with the process that had it open.
  if (taken_away || hold.place == HoldPlace::disk) return kDone;
  return clean_up(hold, deadline);
}

Status DockerHolds::clean_up(const Hold& hold, Deadline deadline) {
  if (hold.place == HoldPlace::limits && hold.saved.empty()) return kDone;  // Nothing was set.
  const auto inspected = engine_.inspect(hold.target_id, deadline);
  if (!inspected) {
    return inspected.error().code == ErrorCode::not_found ? Status{kDone} : inspected.error();
  }
  const auto target = read_container(*inspected);
  if (!target) return target.error();
  if (target->state == ContainerState::unknown) {
    return Error{ErrorCode::upstream, "the state of " + target->name + " is not known"};
  }
  // A network namespace, or a cgroup, ends with the run, and all that was in it.
  if (!is_up(*target)) return kDone;
  const auto name = name_of(hold.fault);
  if (!name) return name.error();
  const auto spec = cleaner_for(hold, *inspected, deadline);
  if (!spec) return spec.error();
  const auto said = run(*name + "-clean", *spec, deadline);
  // Without the image no helper can have been started, unless image and helper were
  // removed by force together; and then the kernel has taken the table of a dead owner.
  // Limits of the dead stay.
  const bool nothing_left =
      hold.place == HoldPlace::network && !said && said.error().code == ErrorCode::unsupported;
  return said || nothing_left ? Status{kDone} : said.error();
}

Result<std::string> DockerHolds::create_anew(const std::string& name, const HolderSpec& spec,
                                             Deadline deadline) {
  std::optional<Error> conflict;
  while (true) {
    const auto removed = remove(name, deadline);
    auto id = removed ? create(name, spec, deadline) : Result<std::string>{removed.error()};
    // The Engine may still be making the one that an earlier run asked for, or still be
    // removing it: the name is taken, and yet there was nothing to remove.
    const bool taken = removed && !id && id.error().code == ErrorCode::conflict;
    // Not asked once more when there is no time left for an answer: the error would hide the
    // conflict.
    const auto again = std::chrono::steady_clock::now() + milliseconds{kNameTakenMs};
    if (!id && conflict && again >= deadline) return *conflict;
    if (!taken || again >= deadline) return id;
    conflict = id.error();
    (void)::poll(nullptr, 0, kNameTakenMs);
  }
}

Result<DockerHolds::Lines> DockerHolds::run(const std::string& name, const HolderSpec& spec,
                                            Deadline deadline) {
  const auto id = create_anew(name, spec, deadline);
  if (!id) return id.error();
  const auto started = start(*id, deadline);
  const auto is_done = [](const std::string& line) { return line == "done"; };
  auto lines = started ? await_log(*id, is_done, deadline) : Result<Lines>{started.error()};
  // Also when its answer took all of the time: nothing else would remove it.
  const auto patience = std::max(deadline, std::chrono::steady_clock::now() + kRemoveLimit);
  if (auto removed = remove(*id, patience); !removed && lines) return removed.error();
  if (!lines && lines.error().code == ErrorCode::not_found) {
    return Error{ErrorCode::upstream,
                 "the helper exited without a response; build its image again with `faultline "
                 "helper-image`"};
  }
  if (!lines) return lines;
  lines->pop_back();
  constexpr std::string_view kFailed = "failed ";
  if (lines->empty() || !lines->back().starts_with(kFailed)) return lines;
  return Error{ErrorCode::upstream,
               "the helper said: " + lines->back().substr(kFailed.size(), 200)};
}

Result<std::vector<Hold>> DockerHolds::all(Deadline deadline) {
  const auto filter = label_filter(
      {std::string{kRoleLabel} + "=" + kHolderRole, std::string{kOwnerLabel} + "=" + owner_});
  const auto helpers = engine_.list("/containers/json?all=1&filters=" + filter, deadline);
  if (!helpers) return helpers.error();
  std::vector<Hold> holds;
  for (const auto& helper : *helpers) {
    const json& labels = wire::at(helper, "Labels");
    const std::string fault = text_at(labels, kFaultLabel);
    const std::string target = text_at(labels, kTargetLabel);
    // A helper that only looks ends by itself, unless chaosd died before it could start it.
    const bool is_old = wire::number_at(helper, "Created") < std::time(nullptr) - kLookTakesMostS;
    if (fault.empty() && is_old && text_at(helper, "State") == "created") {
      (void)remove(text_at(helper, "Id"), deadline);
    }
    if (fault.empty() || target.empty()) continue;
    holds.push_back({{fault},
                     with_host(target, engine_.host()),
                     place_of(text_at(labels, kPlaceLabel)),
                     text_at(labels, kSavedLabel)});
  }
  return holds;
}

Result<MissingAbilities> DockerHolds::probe(Deadline deadline) {
  const auto said =
      run("faultline-nethold-probe-" + own_name_, {image_, {"probe"}, labels(), "none"}, deadline);
  if (!said) return said.error();
  return read_probe(*said);
}

// What DockerHolds looks up before a helper begins.

void DockerHolds::add_disk_users(const HoldOrder& order, Lines& arguments) const {
  if (const auto journal = device_of(state_folder_))
    arguments.push_back("--journal=" + *journal + "@" + this_boot_id());
  const auto* const fill = std::get_if<DiskFill>(&order.what);
  if (fill != nullptr && !fill->for_root) arguments.emplace_back("--for-root=no");
}

HolderSpec DockerHolds::spec_for(const HoldOrder& order) const {
  const auto command = [&](const char* mode, const std::string& what) {
    return Lines{mode, "--fault=" + order.fault.value,
                 "--deadline-ms=" + std::to_string(order.deadline.count()),
                 "--lease-ms=" + std::to_string(order.lease.count()), what};
  };
  HolderSpec spec{image_, {}, labels(), "container:" + order.target_id};
  spec.labels[kFaultLabel] = order.fault.value;
  spec.labels[kTargetLabel] = order.target_id;
  if (const auto* const rules = std::get_if<NetRules>(&order.what)) {
    spec.arguments = command("hold", "--rules=" + to_word(*rules));
    const bool drops = rules->effect == NetEffect::drop || rules->effect == NetEffect::loss;
    if (drops || hits_clients(rules->effect)) spec.capability += ",NET_RAW";
    spec.relays = rules->effect == NetEffect::relay || rules->effect == NetEffect::ambiguous;
    return spec;
  }
  const auto* const throttle = std::get_if<DiskThrottle>(&order.what);
  if (throttle != nullptr) {
    spec.arguments = command("throttle", "--throttle=" + to_text(*throttle));
    spec.labels[kSavedLabel] = to_text(*throttle);
  } else {
    const auto leave_mb = std::get<DiskFill>(order.what).leave_mb;
    spec.arguments = command("fill", "--leave-mb=" + std::to_string(leave_mb));
    add_disk_users(order, spec.arguments);
  }
  spec.labels[kPlaceLabel] = throttle != nullptr ? kLimitsPlace : kDiskPlace;
  spec.capability = "DAC_OVERRIDE";  // The store's folder may belong to another user.
  spec.network = "none";
  spec.volume = order.volume;
  spec.cgroup = order.cgroup;
  return spec;
}

Result<HolderSpec> DockerHolds::cleaner_for(const Hold& hold, const json& target,
                                            Deadline deadline) {
  HolderSpec spec{
      image_, {"clean", "--fault=" + hold.fault.value}, labels(), "container:" + hold.target_id};
  if (hold.place != HoldPlace::limits) return spec;
  const auto throttle = read_throttle(hold.saved);
  if (!throttle) return throttle.error();
  spec.arguments.push_back("--throttle=" + to_text(*throttle));
  const auto places =
      places_of(wire::number_at(target, "State/Pid").value_or(0), hold.target_id, deadline, false);
  if (!places) return places.error();
  return HolderSpec{image_, spec.arguments, labels(), "none", "", {}, places->front()};
}

Result<DockerHolds::Lines> DockerHolds::places_of(std::int64_t pid, const std::string& id,
                                                  Deadline deadline, bool with_stores) {
  if (auto seen = places_of_process(pid, id, with_stores)) return seen;
  HolderSpec spec{image_,
                  {"places", "--pid=" + std::to_string(pid), "--container=" + id},
                  labels(),
                  "none",
                  "SYS_PTRACE,DAC_OVERRIDE"};
  if (!with_stores) spec.arguments.emplace_back("--stores=no");
  spec.sees_processes = true;
  auto said = run("faultline-nethold-places-" + own_name_, spec, deadline);
  return said && said->empty() ? Error{ErrorCode::upstream, "the helper found no cgroup"} : said;
}

Status DockerHolds::check(const HoldOrder& order, Deadline deadline) {
  Lines command;
  if (const auto* const fill = std::get_if<DiskFill>(&order.what))
    command = {"room", "--leave-mb=" + std::to_string(fill->leave_mb)};
  const auto* const rules = std::get_if<NetRules>(&order.what);
  if (rules != nullptr && hits_clients(rules->effect))
    command = {"clients", "--rules=" + to_word(*rules)};
  if (command.empty()) return kDone;
  const auto found = look(order, std::move(command), deadline);
  return found ? Status{kDone} : found.error();
}

Result<DiskThrottle> DockerHolds::look_at_disk(const HoldOrder& order, Deadline deadline) {
  const auto found = look(order, {"look"}, deadline);
  return found ? read_throttle(*found) : found.error();
}

Result<std::string> DockerHolds::look(const HoldOrder& order, Lines command, Deadline deadline) {
  const auto network = std::holds_alternative<NetRules>(order.what)
                           ? "container:" + split_host(order.target_id).first
                           : "none";
  if (order.volume) add_disk_users(order, command);
  const HolderSpec spec{image_, std::move(command), labels(),     network,
                        "",     order.volume,       order.cgroup, true};
  const auto said = run("faultline-nethold-look-" + own_name_, spec, deadline);
  if (!said) return said.error();
  constexpr std::string_view kFound = "found ";
  constexpr std::string_view kCannot = "cannot ";
  const std::string last = said->empty() ? "" : said->back();
  if (last.starts_with(kFound)) return last.substr(kFound.size());
  if (last.starts_with(kCannot)) return Error{ErrorCode::unsupported, last.substr(kCannot.size())};
  return Error{ErrorCode::upstream, "the helper said: " + last.substr(0, 200)};
}

Result<std::vector<std::string>> DockerHolds::addresses(bool only_ours, Deadline deadline) {
  const auto filter = only_ours ? "?filters=" + label_filter({kRoleLabel}) : "";
  const auto containers = engine_.list("/containers/json" + filter, deadline);
  if (!containers) return containers.error();
  std::vector<std::string> all;
  for (const auto& container : *containers) {
    for (auto& address : in_networks(container, {"IPAddress", "GlobalIPv6Address"})) {
      all.push_back(std::move(address));
    }
  }
  return all;
}

}  // namespace faultline::chaos
