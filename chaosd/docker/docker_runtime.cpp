#include "chaosd/docker/docker_runtime.hpp"

#include <algorithm>
#include <utility>

#include "chaosd/docker/docker_host.hpp"
#include "chaosd/docker/docker_limits.hpp"
#include "chaosd/docker/docker_marks.hpp"
#include "chaosd/faults/fault.hpp"
#include "common/poll/wakeup.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos {

namespace {

constexpr auto kOpenLimit = std::chrono::seconds{5};
constexpr std::size_t kNodesKept = 2000;             // Most are then of removed containers.
constexpr auto kTopTakes = std::chrono::seconds{1};  // At most, on a busy machine.
constexpr auto kAbilitiesKept = std::chrono::minutes{10};
// Between attempts to open the event feed of an Engine that is away.
constexpr milliseconds kRetryFirst{250};
constexpr milliseconds kRetryMost{4000};

bool is_running(ContainerState state) { return state == ContainerState::running; }
bool is_paused(ContainerState state) { return state == ContainerState::paused; }
bool is_not_paused(ContainerState state) { return state != ContainerState::paused; }

Error not_listed(const TargetInfo& container) {
  return {ErrorCode::forbidden, "container " + container.name + " is not in --docker.containers"};
}

/// Checks right before each act whether the container has opted in.
class DockerRuntime final : public Runtime {
 public:
  DockerRuntime(const std::string& endpoint, const DockerOptions& options, net::AddressBook& book)
      : nodes_(options.nodes),
        abilities_(options.abilities),
        label_(options.label),
        only_(options.only),
        book_(book),
        engine_(endpoint, book, options.tls, options.access),
        holds_(engine_, options.helper_image, options.label, options.state_folder),
        limits_(engine_),
        marks_(engine_, options.label) {}

  [[nodiscard]] const Fault& fault(FaultKind kind) const override {
    return made_once<container_fault>(kind);
  }
  [[nodiscard]] Result<std::string> describe(Deadline deadline) override;
  [[nodiscard]] Result<std::vector<TargetInfo>> list(Deadline deadline) override;
  [[nodiscard]] Result<TargetInfo> inspect(const std::string& id, Deadline deadline) override;
  [[nodiscard]] Result<TargetInfo> examine(const std::string& id, Deadline deadline) override;
  Status stop(const std::string& id, std::chrono::seconds grace, Deadline deadline) override {
    return act(id, "stop?t=" + std::to_string(grace.count()), is_down, deadline);
  }
  Status kill(const std::string& id, Deadline deadline) override {
    return act(id, "kill?signal=SIGKILL", is_down, deadline);
  }
  Status pause(const std::string& id, Deadline deadline) override {
    return act(id, "pause", is_paused, deadline);
  }
  Status unpause(const std::string& id, Deadline deadline) override {
    return act(id, "unpause", is_not_paused, deadline);
  }
  [[nodiscard]] bool may_exit_on_waking() const override { return true; }
  Status start(const std::string& id, Deadline deadline) override {
    return act(id, "start", is_running, deadline);
  }
  [[nodiscard]] Holds* holds() override { return &holds_; }
  [[nodiscard]] LimitsControl* limits() override { return &limits_; }
  [[nodiscard]] OwnershipMarks* marks() override { return &marks_; }
  [[nodiscard]] MissingAbilities probe(Deadline deadline) override;
  void forget_abilities() override {
    const std::lock_guard lock(abilities_->mutex);
    abilities_->valid_until = {};
  }
  /// Also returns when the event feed was opened: the list that follows has what happened before,
  /// so no event is missed and none is replayed.
  Status wait_for_change(Deadline deadline, const std::stop_token& stop) override;

 private:
  /// Returns what a helper has found out, which is kept for a while, as it takes a container.
  [[nodiscard]] MissingAbilities probe_by_helper(Deadline deadline);
  /// Checks the version of the Engine.
  [[nodiscard]] Status meet(Deadline deadline);
  [[nodiscard]] Result<std::vector<TargetInfo>> list_all(Deadline deadline);
  /// Inspects the containers of `ids`, or else those of the list at `path` but `except`.
  [[nodiscard]] Result<std::vector<nlohmann::json>> inspect_all(std::set<std::string> ids,
                                                                const std::string& path,
                                                                Deadline deadline,
                                                                const std::string& except = {});
  /// Describes the container that the Engine has returned for `id`, if chaosd may act on it.
  [[nodiscard]] Result<TargetInfo> as_target(const std::string& id, const nlohmann::json& inspected,
                                             Deadline deadline);
  [[nodiscard]] bool may_break(const TargetInfo& container) const;
  /// Succeeds for a container outside the closed list on which a fault of an earlier run is open.
  [[nodiscard]] Status check_left_over(const TargetInfo& container, Deadline deadline);
  /// As it is known outside: with its host, and with what the process of its node shows.
  [[nodiscard]] TargetInfo described(const nlohmann::json& inspected, Deadline deadline);
  [[nodiscard]] KnownNodes::Entry known_node(const std::string& id) const {
    const std::lock_guard lock(nodes_->mutex);
    return nodes_->entries[id];
  }
  void keep_node(const std::string& id, const KnownNodes::Entry& entry) {
    const std::lock_guard lock(nodes_->mutex);
    if (nodes_->entries.size() > kNodesKept) nodes_->entries.clear();
    nodes_->entries[id] = entry;
  }
  /// Posts `verb` to a container. If the Engine refuses, the state decides whether that is an
  /// error: the codes differ between versions.
  Status act(const std::string& id, const std::string& verb, bool (*is_wanted)(ContainerState),
             Deadline deadline);

  std::shared_ptr<KnownNodes> nodes_;
  std::shared_ptr<KnownAbilities> abilities_;
  std::string label_;
  ClosedList only_;
  net::AddressBook& book_;
  DockerEngine engine_;
  DockerHolds holds_;
  DockerLimits limits_;
  DockerMarks marks_;
  bool met_ = false;
  std::unique_ptr<net::HttpLineStream> events_;  // Open from one wait to the next.
  milliseconds retry_pause_ = kRetryFirst;
  poll::Wakeup pause_;  // Never rung. Kept, as there may be no free descriptor later.
};

Status DockerRuntime::meet(Deadline deadline) {
  const auto pinged = engine_.ping(deadline);
  if (auto ok = expect(pinged, {200}); !ok) return ok;
  const auto header = [&](const char* name) {
    const auto found = pinged->headers.find(name);
    return found == pinged->headers.end() ? std::string{} : found->second;
  };
  if (!header("api-version").empty()) return check_engine(header("api-version"), header("ostype"));
  const auto described = describe(deadline);  // An old Engine has no such header.
  return described ? Status{kDone} : described.error();
}

Result<std::string> DockerRuntime::describe(Deadline deadline) {
  const auto version = engine_.get("/version", deadline);
  return version ? read_version(*version) : version.error();
}

Result<std::vector<TargetInfo>> DockerRuntime::list(Deadline deadline) {
  if (!met_) {
    if (auto met = meet(deadline); !met) return met.error();
    met_ = true;
  }
  auto targets = list_all(deadline);
  if (!targets) {
    met_ = false;     // It may be another one when it is back,
    events_.reset();  // and its feed may have ended without a word.
  }
  return targets;
}

bool DockerRuntime::may_break(const TargetInfo& container) const {
  if (!only_.is_used()) return is_target(container, label_);
  return only_.ids.contains(split_host(container.id).first) &&
         !container.labels.contains(kRoleLabel);
}

Result<std::vector<nlohmann::json>> DockerRuntime::inspect_all(std::set<std::string> ids,
                                                               const std::string& path,
                                                               Deadline deadline,
                                                               const std::string& except) {
  const auto listed = ids.empty() ? engine_.list(path, deadline) : nlohmann::json::array();
  if (!listed) return listed.error();
  for (const auto& item : *listed) {
    const auto id = container_id(wire::text_at(item, "Id"));
    if (!id) return unreadable("a listed container has no Id");
    if (*id != except) ids.insert(*id);
  }
  std::vector<net::HttpRequest> requests;
  for (const auto& id : ids)
    requests.push_back(engine_.request("GET", "/containers/" + id + "/json"));
  std::vector<nlohmann::json> all;
  for (const auto& inspected : engine_.call_all(requests, deadline)) {
    if (inspected && inspected->status == 404) continue;  // Removed since it was listed.
    if (auto ok = expect(inspected, {200}); !ok) return ok.error();
    auto document = wire::parse_json(inspected->body);
    if (!document) return unreadable(document.error().message);
    all.push_back(std::move(document).value());
  }
  return all;
}

Result<std::vector<TargetInfo>> DockerRuntime::list_all(Deadline deadline) {
  const auto all = inspect_all(
      only_.ids, "/containers/json?all=1&filters=" + label_filter({label_ + "=true"}), deadline);
  if (!all) return all.error();
  std::vector<TargetInfo> targets;
  for (const auto& inspected : *all) {
    const auto container = read_container(inspected);
    if (!container) return container.error();
    if (may_break(*container)) targets.push_back(described(inspected, deadline));
  }
  std::sort(targets.begin(), targets.end(),
            [](const TargetInfo& a, const TargetInfo& b) { return a.name < b.name; });
  return targets;
}

Result<TargetInfo> DockerRuntime::inspect(const std::string& id, Deadline deadline) {
  const auto inspected = engine_.inspect(id, deadline);
  return inspected ? as_target(id, *inspected, deadline) : inspected.error();
}

Result<TargetInfo> DockerRuntime::as_target(const std::string& id, const nlohmann::json& inspected,
                                            Deadline deadline) {
  auto container = read_container(inspected);
  if (!container) return container;
  // When a container is gone, the Engine answers with one that has its id as a name.
  if (only_.is_used() && container->id != split_host(id).first) {
    return Error{ErrorCode::not_found, "container " + id.substr(0, 12) + " no longer exists"};
  }
  if (may_break(*container)) return described(inspected, deadline);
  if (only_.is_used()) {
    if (auto ours = check_left_over(*container, deadline); !ours) return ours.error();
    return described(inspected, deadline);
  }
  // Not `not_found`: if chaosd had another --docker.label before, it may still be broken by us.
  return Error{ErrorCode::forbidden,
               "container " + container->name + " does not have the label " + label_ + "=true"};
}

Status DockerRuntime::check_left_over(const TargetInfo& container, Deadline deadline) {
  if (only_.left_over.contains(container.id)) return kDone;
  const auto found = marks_.find_marks(deadline);
  if (!found) return found.error();
  for (const auto& mark : found->marks) {
    if (split_host(mark.target_id).first == container.id) return kDone;
  }
  return not_listed(container);
}

Result<TargetInfo> DockerRuntime::examine(const std::string& id, Deadline deadline) {
  const std::string plain = split_host(id).first;
  auto known = known_node(plain);
  // A script may have started another node. /proc tells that far sooner than the Engine's ps.
  if (!is_only_node(known.node.pid, known.node.command, plain))
    keep_node(plain, {"", known.node, known.places, known.places_of_run});
  const auto inspected = engine_.inspect(id, deadline);
  auto target = inspected ? as_target(id, *inspected, deadline) : inspected.error();
  const auto running =
      target ? inspect_all({}, "/containers/json", deadline, plain) : target.error();
  if (!running) return running.error();
  known = target->undescribed.empty() ? known_node(plain) : KnownNodes::Entry{};
  Result<std::vector<std::string>> places = known.places;
  if (!target->undescribed.empty()) {
    places = Error{ErrorCode::unavailable, target->undescribed};
  } else if (known.places.empty()) {
    places =
        holds_.places_of(wire::number_at(*inspected, "State/Pid").value_or(0), plain, deadline);
    if (places) keep_node(plain, {known.instance, known.node, *places, known.instance});
  }
  add_surroundings(*target, *inspected, known.node.command, places, *running);
  if (target->published == Publishing::from_outside) {
    const auto kind = engine_.kind(deadline);
    if (!kind) return kind.error();
    if (*kind == EngineKind::rootless_podman) target->published = Publishing::from_inside;
  }
  return target;
}

TargetInfo DockerRuntime::described(const nlohmann::json& inspected, Deadline deadline) {
  const TargetInfo plain = read_container(inspected).value();
  auto known = known_node(plain.id);
  std::string why = is_up(plain) ? "" : "it does not run";
  // The Engine runs ps for this, so it is asked only until it has shown the node of this run.
  if (why.empty() && known.instance != plain.instance) {
    const auto top = deadline - std::chrono::steady_clock::now() < kTopTakes
                         ? Error{ErrorCode::timeout, "there was no time to list its processes"}
                         : engine_.get("/containers/" + plain.id + "/top", deadline);
    const auto node = top ? read_node(*top, inspected) : top.error();
    if (!node) why = node.error().message;
    if (node && (known.node.pid != node->pid || known.places_of_run != plain.instance))
      known.places.clear();
    if (node)
      keep_node(plain.id, known = {plain.instance, *node, known.places, known.places_of_run});
  }
  // A node that is down, or not started yet, is still found by what it last advertised.
  TargetInfo target =
      known.node.pid == 0 ? plain : read_container(inspected, &known.node.command).value();
  target.undescribed = why;
  target.script = known.node.script;
  target.requires_tls = known.node.command.requires_tls();
  target.runs_as_root = known.node.runs_as_root;
  if (why.empty()) target.ports = known.node.command.ports();
  target.host = engine_.host();
  target.id = with_host(target.id, target.host);
  target.name = with_host(target.name, target.host);
  return target;
}

Status DockerRuntime::act(const std::string& id, const std::string& verb,
                          bool (*is_wanted)(ContainerState), Deadline deadline) {
  const auto target = inspect(id, deadline);
  if (!target) return target.error();
  const bool undoes = is_wanted == is_running || is_wanted == is_not_paused;
  if (!undoes && !may_break(*target)) return not_listed(*target);
  if (is_wanted(target->state)) return kDone;
  if (is_wanted == is_running && is_paused(target->state)) {
    return Error{ErrorCode::conflict, target->name + " is paused; unpause it instead"};
  }
  const auto answer =
      engine_.call("POST", "/containers/" + split_host(id).first + "/" + verb, deadline);
  const auto done = expect(answer, {204, 304});
  if (done || !answer) return done;
  if (answer->status == 404) return done;
  const auto now = inspect(id, deadline);
  return now && is_wanted(now->state) ? Status{kDone} : done;
}

MissingAbilities DockerRuntime::probe_by_helper(Deadline deadline) {
  const auto now = std::chrono::steady_clock::now();
  if (const std::lock_guard lock(abilities_->mutex); now < abilities_->valid_until)
    return abilities_->missing;
  const auto found = holds_.probe(deadline);
  if (!found) {
    auto all = read_probe({});
    for (auto& [ability, reason] : all) reason = found.error().message;
    return all;
  }
  const std::lock_guard lock(abilities_->mutex);
  abilities_->valid_until = now + kAbilitiesKept;
  return abilities_->missing = *found;
}

/// A limit is possible if the helper's cgroup has it. Only otherwise does the Engine's word count,
/// because Podman denies limits that it can set.
MissingAbilities DockerRuntime::probe(Deadline deadline) {
  const auto denied = limits_.probe(deadline);
  auto missing = probe_by_helper(deadline);
  for (const auto limit : {Ability::cpu_quota, Ability::memory_limit, Ability::swap_limit}) {
    if (missing.erase(limit) > 0 && denied.contains(limit)) missing[limit] = denied.at(limit);
  }
  return missing;
}

Status DockerRuntime::wait_for_change(Deadline deadline, const std::stop_token& stop) {
  const auto now = std::chrono::steady_clock::now();
  if (!events_) {
    const auto filter = event_filter(label_, only_.ids);
    auto opened =
        net::HttpLineStream::open(book_, engine_.request("GET", "/events?filters=" + filter),
                                  std::min<Deadline>(deadline, now + kOpenLimit), stop);
    if (stop.stop_requested()) return kDone;
    if (!opened) {
      const auto until = std::chrono::steady_clock::now() + retry_pause_;
      (void)pause_.wait(stop, std::min<SteadyTime>(deadline, until));
      retry_pause_ = std::min(2 * retry_pause_, kRetryMost);
      return engine_.named(opened.error());
    }
    events_ = std::move(*opened);
    retry_pause_ = kRetryFirst;
    return kDone;
  }
  auto line = events_->next(deadline, stop);
  // One act is several events: those that have already arrived are one change.
  while (line && line->has_value()) line = events_->next(now, stop);
  if (line) return kDone;
  events_.reset();
  met_ = false;
  forget_abilities();  // The Engine may come back with other settings.
  return engine_.named(line.error());
}

}  // namespace

Result<std::unique_ptr<Runtime>> make_docker_runtime(const DockerOptions& options,
                                                     net::AddressBook& book) {
  std::string endpoint = options.host;
  if (endpoint.starts_with(kTcp)) endpoint.erase(0, kTcp.size());
  if (!net::parse_endpoint(endpoint)) {
    return Error{ErrorCode::invalid,
                 "\"" + options.host +
                     "\" is not the address of a Docker Engine; use unix:///var/run/docker.sock or "
                     "tcp://host:port",
                 "--docker.host"};
  }
  if (options.label.empty() || options.label.find_first_of("=\", ") != std::string::npos) {
    return Error{ErrorCode::invalid,
                 "\"" + options.label + "\" is not the name of a label; use io.faultline.target",
                 "--docker.label"};
  }
  return std::unique_ptr<Runtime>{std::make_unique<DockerRuntime>(endpoint, options, book)};
}

}  // namespace faultline::chaos
