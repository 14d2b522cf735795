#include "tests/oracle/on_call.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/text.hpp"
#include "exporter/safety/decommission.hpp"
#include "tests/oracle/answers_agree.hpp"
#include "tests/oracle/blame_check.hpp"
#include "tests/oracle/past.hpp"
#include "tests/oracle/truth.hpp"

namespace faultline::oracle {

namespace {

/// A person reads a step for this long before carrying it out, and again before repeating it.
constexpr std::chrono::seconds kStepIsReadFor{3};
/// A new node takes a while to show, so nobody adds the next one sooner.
constexpr std::chrono::seconds kNewNodeShowsIn{40};
/// After a refusal, the other steps get this long.
constexpr std::chrono::seconds kAsksAgainAfter{20};
/// No wait may take longer than this, beyond the time until a store counts as dead.
constexpr std::chrono::minutes kWaitEndsWithin{4};

/// Returns a line for each range without a leaseholder, with each replica's election round and
/// lease. A range that has quorum and waiting requests points to a bug in the simulator.
std::string ranges_without_leaseholder(const World& world) {
  std::string text;
  for (const auto& [id, range] : world.ranges()) {
    std::string replicas;
    bool is_served = false;
    for (const auto& [number, host] : world.hosts()) {
      const auto* replica = host.node ? host.node->replica(id) : nullptr;
      if (replica == nullptr) continue;
      is_served = is_served || replica->serves();
      add_item(replicas, "; ",
               node_name(NodeId{host.node->self()}) + (replica->waiting() ? " waits" : "") +
                   " in round " + std::to_string(replica->copy().promised.round) + " with lease " +
                   std::to_string(replica->lease().sequence) + " of " +
                   node_name(NodeId{replica->lease().holder}));
    }
    if (!is_served) text += "\n  r" + std::to_string(id) + " has no leaseholder: " + replicas;
  }
  return text;
}

/// Returns whether this is a fault of chaosd whose end nobody would wait for.
bool lasts_long(const Happening& happening) {
  return happening.by_chaosd && happening.lasts > kWaitEndsWithin;
}

class OnCall {
 public:
  OnCall(Stage& stage, Findings& findings)
      : stage_(stage), world_(stage.world()), history_(world_.history()), findings_(findings) {}

  void work() {
    stage_.stop_mending();
    wait_for_the_page();
    const auto deletes_data = [](const Happening& each) {
      return each.what >= Mishap::wipe && each.what <= Mishap::drop_table;
    };
    const bool has_its_disks = has(Mishap::unmounted_disk);
    if ((is_beyond_repair(world_) && !has_its_disks) ||
        std::ranges::any_of(history_.happenings, deletes_data)) {
      ++findings_.counts["beyond repair"];
      return;
    }
    ++findings_.counts["advice followed"];
    if (has(Mishap::crash) && !distrusts_the_upgrade()) return;
    std::vector<NodeId> leaving;
    leaving.reserve(history_.leaving_hosts.size());
    for (const int host : history_.leaving_hosts) leaving.push_back(NodeId{host});
    if (!leaving.empty() && !try_to_decommission(leaving)) return;
    for (const auto end = deadline(); stage_.now() < end; pass_time()) {
      const auto step = first_possible_step();
      if (!step && needs_nobody(world_)) return;
      if (step && has_read(*step) && !carry_out(*step)) return;
    }
    if (has_only_uncounted_cuts()) {
      ++findings_.counts["known limit: a cut on v23.1 gets no step"];
      return;
    }
    std::string steps;
    if (const auto& action = state().judgement.action) {
      for (const auto& step : action->steps.value()) add_item(steps, "; ", step.step.title);
    }
    fail(kNeverWhole, "the next steps are: " + (steps.empty() ? "none" : steps) + doubts());
  }

 private:
  /// Lists the sources that fail, and what the exporter holds against each node.
  [[nodiscard]] std::string doubts() const {
    std::string text;
    for (const auto& source : state().sources) {
      if (!source.ok) text += "\n  source " + source.name + ": " + source.error;
    }
    const auto basis = stage_.exporter()->board().basis();
    for (const auto& node : basis->nodes) {
      text += "\n  " + node_name(node.id) + " " + std::string{to_string(node.membership)};
      for (const auto* seen : {&node.stores, &node.caught_up, &node.writes, &node.links}) {
        if (!seen->allows_yes() && !seen->facts.empty()) text += "; " + words_of(seen->facts, "; ");
      }
    }
    return text + ranges_without_leaseholder(world_);
  }

  [[nodiscard]] const ClusterSnapshot& state() const { return *stage_.published().back().snapshot; }
  [[nodiscard]] milliseconds deadline() const {
    return stage_.now() + history_.dead_after + kWaitEndsWithin;
  }
  [[nodiscard]] bool has(Mishap what) const {
    return std::ranges::count(history_.happenings, what, &Happening::what) > 0;
  }
  /// Returns the host on which the first disk of one of the history's nodes is not mounted, or 0.
  [[nodiscard]] int host_without_disk() const {
    for (int host = 1; host <= history_.hosts; ++host) {
      if (world_.unmounted_node(host) == host) return host;
    }
    return 0;
  }
  [[nodiscard]] bool is_lost(int host) const {
    return std::ranges::count(history_.lost_hosts, host) > 0;
  }
  /// Returns the hosts of those of the nodes on which somebody can still do something.
  [[nodiscard]] std::vector<int> hosts_of(const std::vector<NodeId>& nodes) const {
    std::vector<int> hosts;
    for (const auto& [host, unused] : world_.hosts()) {
      if (!is_lost(host) && std::ranges::count(nodes, NodeId{world_.node_on(host)}) > 0)
        hosts.push_back(host);
    }
    return hosts;
  }

  bool fail(const char* kind, const std::string& detail) {
    ++findings_.counts[kind];
    findings_.broken.push_back(kind + (" at " + time_text(stage_.now())) + ": " + detail + done_);
    return false;
  }

  /// Also goes on with each `cockroach node decommission`, which ends when its node is empty.
  void pass_time() {
    stage_.advance();
    stage_.observe();
    blame_.look(stage_, findings_);
    check_answers_agree(stage_, findings_);
    for (const auto node : removals_)
      world_.set_membership(node, has_voters(world_, node) ? "decommissioning" : "decommissioned");
  }

  /// Waits until the exporter runs, and until the manual's window for the last mishap has passed.
  void wait_for_the_page() {
    const std::chrono::seconds window{history_.one_address ? 37 : 14};
    milliseconds last{0};
    for (const auto& each : history_.happenings) {
      if (each.at <= stage_.now()) last = std::max(last, each.at);
    }
    while (stage_.now() < last + window || stage_.moments().back().blind) pass_time();
  }

  /// Returns false if a yes relies on the node that has crashed on its new version.
  bool distrusts_the_upgrade() {
    const int crashing = history_.happenings.front().host;
    for (int host = 1; host <= history_.hosts; ++host) {
      const auto answer = stage_.exporter()->answer({{NodeId{host}}, ImpactFault::stop, {}});
      if (host != crashing && answer->answer == YesNo::yes &&
          stopping_loses_quorum(world_, {host, crashing}))
        return fail(kWrongYeses, "it relies on a node that has crashed after its upgrade");
    }
    return true;
  }

  /// Asks a question until its answer is final, or the time for that is over.
  template <class Ask>
  auto answer_to(std::vector<NodeId> nodes, const Ask& ask) {
    std::ranges::sort(nodes);
    questions::ImpactQuestion question{std::move(nodes), ImpactFault::stop, {}};
    question.asked = stage_.clock().steady() + history_.step;
    question.needs_zones = true;
    for (;;) {
      stage_.exporter()->read_again(question);
      pass_time();
      question.waited = std::chrono::floor<milliseconds>(stage_.clock().steady() - question.asked);
      auto answer = ask(*stage_.exporter()->board().basis(), question, stage_.clock().wall());
      if ((answer && !answer->pending) || question.waited >= kAnswerWithin) return answer;
    }
  }

  /// Asks `can-i decommission`, and after a yes does it and nothing else. Returns false if the yes
  /// was wrong.
  bool try_to_decommission(const std::vector<NodeId>& nodes) {
    const auto answer = answer_to(nodes, questions::decommission);
    const auto word = answer ? answer->answer : YesNo::cannot_tell;
    ++findings_.counts["can-i decommission " + std::string{kAdviceWords.of(word)}];
    if (word != YesNo::yes) return true;
    if (!answer->reason.starts_with("decommissioning cannot be undone"))
      return fail(kHarmfulSteps, "the yes does not begin with what cannot be undone");
    if (!decommission(nodes))
      return fail(kWrongYeses, "a range shrinks without a voter to spare; " + answer->reason);
    const auto is_left = [&](NodeId id) { return has_voters(world_, id.value); };
    for (const auto end = deadline(); std::ranges::any_of(nodes, is_left); pass_time()) {
      if (stage_.now() > end)
        return fail(kWrongYeses, "the decommissioning does not finish; " + answer->reason);
    }
    return true;
  }

  /// Returns whether the step leads to `can-i decommission`, and its nodes are gone for good.
  /// Whoever is on call can see what became of a disk.
  [[nodiscard]] bool raises_the_question(const ActionStep& step) const {
    return step.step.text.contains("ask `faultline can-i decommission n") &&
           step.code != ActionCode::add_node && stage_.now() >= may_ask_at_ &&
           step.nodes != std::vector{NodeId{host_without_disk()}};
  }

  /// Goes on with the upgrade only if the new version works, and after the yes of `can-i stop`.
  bool decide_on_upgrade(const ActionStep& step) {
    if (has(Mishap::crash)) return change_release(history_.happenings.front().host, false);
    if (!step.step.text.contains("no way back"))
      return fail(kHarmfulSteps, "the step does not say that the upgrade finalizes itself");
    const auto answer = answer_to({step.nodes.front()}, questions::impact);
    if (!answer || answer->answer != YesNo::yes) return true;
    findings_.counts["asked before an upgrade"] = 1;
    return change_release(hosts_of(step.nodes).at(0), true);
  }

  /// Begins to decommission the nodes, unless that may cost a quorum.
  bool decommission(const std::vector<NodeId>& nodes) {
    std::set<model::NodeNumber> leaving;
    for (const auto id : nodes) leaving.insert(id.value);
    if (shrinks_without_spare(world_, leaving)) return false;
    removals_.merge(leaving);
    return true;
  }

  /// Skips steps on machines that are lost, and on the former node, which exists only in answers.
  [[nodiscard]] std::optional<ActionStep> first_possible_step() const {
    const auto& action = state().judgement.action;
    if (!action) return std::nullopt;
    for (const auto& step : action->steps.value()) {
      if (raises_the_question(step) && step.nodes != std::vector{NodeId{kFormerNode}}) return step;
      const bool is_on_machine =
          step.code == ActionCode::start_node || step.code == ActionCode::check_node;
      if (is_on_machine && !step.nodes.empty() && hosts_of(step.nodes).empty()) continue;
      if (step.step.title.contains("old store") || step.step.title.contains("for good")) continue;
      const bool needs_disk =
          step.step.title.starts_with("If that store exists") || step.step.title.contains("--join");
      if (needs_disk && host_without_disk() == 0) continue;
      if (step.nodes != std::vector{NodeId{kFormerNode}}) return step;
    }
    return std::nullopt;
  }

  /// Returns the node that may restart if nobody stops the drained ones. Nobody else is at work.
  [[nodiscard]] std::vector<NodeId> behind_drains() const {
    for (const auto& step : state().judgement.action->steps.value()) {
      for (const auto id : step.nodes) {
        if (step.step.text.contains("nobody will, restart " + node_name(id) + ".")) return {id};
      }
    }
    return {};
  }

  bool has_read(const ActionStep& step) {
    const bool is_same = step.code == shown_.code && step.nodes == shown_.nodes &&
                         stage_.now() == shown_at_ + history_.step;
    shown_ = step;
    shown_at_ = stage_.now();
    if (is_same && stage_.now() < read_at_) return false;
    read_at_ = stage_.now() + kStepIsReadFor;
    return is_same;
  }

  /// Returns false if the step does harm.
  bool carry_out(const ActionStep& step) {
    const std::string code{to_string(step.code)};
    findings_.counts["step " + code] = 1;
    if (!done_.ends_with(step.step.title))
      done_ += "\n  " + time_text(stage_.now()) + " " + code + ": " + step.step.title;
    const auto hosts = hosts_of(step.nodes);
    if (raises_the_question(step)) {
      findings_.counts["asked before a decommissioning"] = 1;
      const bool is_harmless = try_to_decommission(step.nodes);
      may_ask_at_ = stage_.now() + kAsksAgainAfter;
      return is_harmless;
    }
    if (step.step.title.starts_with("Decide on the upgrade")) return decide_on_upgrade(step);
    switch (step.code) {
      case ActionCode::wait:
        if (const auto nodes = behind_drains(); !nodes.empty()) return restart(hosts_of(nodes));
        finish_maintenance(hosts);
        if (std::ranges::any_of(history_.happenings, lasts_long) &&
            step.step.title.contains("fault"))
          stage_.heal();
        break;
      case ActionCode::start_node:
        if (step.nodes.empty()) look_at_all_machines();
        for (const int host : hosts) history_.one_address ? repair(host) : world_.start(host);
        break;
      case ActionCode::check_node:
        if (has(Mishap::crash) && step.step.title.contains("crash"))
          return change_release(hosts.at(0), false);
        return check(hosts, step.step.text.contains("--store"));
      case ActionCode::mend_network:
        if (history_.zones == 3 && step.step.title.contains("the link"))
          return fail(kHarmfulSteps, "a whole zone is cut off, and not one link");
        for (const int host : hosts) mend_network(host);
        break;
      case ActionCode::restart_node: return restart(hosts, step.step.title.starts_with("If that"));
      case ActionCode::recommission_node:
        for (const auto id : step.nodes) world_.set_membership(id.value, "active");
        break;
      case ActionCode::add_node: add_node(); break;
      case ActionCode::heal_fault: stage_.heal(); break;
      case ActionCode::check_zones:
        world_.drop_constraints();
        if (step.step.title.contains("because there")) add_node();
        break;
      case ActionCode::look_closer: look_at_all_machines(); break;
      case ActionCode::remove_node:
      case ActionCode::finish_upgrade: return fail(kHarmfulSteps, "this step cannot be undone");
      case ActionCode::correct_setup:
        if (step.step.title.contains("--join")) return restart({host_without_disk()}, true);
        // A load balancer takes no connection while no node is ready.
        if (history_.one_address && step.step.title.contains("whether the nodes are running")) {
          look_at_all_machines();
          break;
        }
        [[fallthrough]];
      case ActionCode::free_space: return fail(kNeverWhole, "no history needs this step");
    }
    return true;
  }

  /// Drains the host's node, and starts it on the new or the old release.
  bool change_release(int host, bool is_upgrade) {
    if (world_.hosts().at(host).is_upgraded == is_upgrade) return true;
    world_.awake(host)->start_draining(world_.now());
    for (const auto end = stage_.now() + std::chrono::seconds{4}; stage_.now() < end;) pass_time();
    world_.set_upgraded(host, is_upgrade);
    return restart({host});
  }

  /// Whoever has reserved a node starts it again, but does not know of an outage and takes too
  /// long.
  void finish_maintenance(const std::vector<int>& hosts) {
    for (const int host : hosts) {
      const bool is_reserved = std::ranges::count(history_.restarts, host, &Restart::host) > 0;
      if (is_reserved && stage_.moments().back().without_quorum == 0) world_.start(host);
    }
  }

  /// Mends what a look at the machine shows. Behind one address, no step can say what that is.
  void repair(int host) {
    world_.start(host);
    world_.pause(host, false);
    mend_network(host);
  }

  void mend_network(int host) {
    const auto& here = world_.hosts().at(host);
    if (here.isolated) world_.isolate(host, false);
    for (const auto& [peer, there] : world_.hosts()) {
      if (here.cut_from.contains(peer) || there.cut_from.contains(host)) world_.mend(host, peer);
    }
  }

  /// An action may name no node only while no node that is live answers the exporter.
  void look_at_all_machines() {
    if (stage_.exporter()->board().basis()->liveness_known) return;
    for (const auto& [host, unused] : world_.hosts()) {
      if (!is_lost(host)) repair(host);
    }
  }

  /// A node gets a missing store back only by a restart, so in an outage there may be no other way.
  bool restart(const std::vector<int>& hosts, bool mounts_disk = false) {
    const auto before = truly_without_quorum(world_);
    const bool is_only_way = !before.empty() && is_beyond_repair(world_, false);
    for (const int host : hosts) world_.kill(host);
    const bool costs_quorum = !std::ranges::includes(before, truly_without_quorum(world_));
    pass_time();
    if (mounts_disk) world_.swap_disk(hosts.at(0));
    if (mounts_disk) findings_.counts["a disk has returned"] = 1;
    for (const int host : hosts) world_.start(host);
    if (costs_quorum && is_only_way) ++findings_.counts["a restart is the only way out"];
    return !costs_quorum || is_only_way || fail(kHarmfulSteps, "the restart costs a quorum");
  }

  /// Mends the machines. Only if their network works, it restarts one that lacks a store.
  bool check(const std::vector<int>& hosts, bool compares_stores) {
    const bool was_cut = std::ranges::any_of(hosts, [&](int one) {
      return world_.hosts().at(one).isolated || !world_.hosts().at(one).cut_from.empty();
    });
    for (const int host : hosts) repair(host);
    if (was_cut || !compares_stores) return true;
    const auto host = std::ranges::find_if(hosts, [&](int one) {
      return std::ssize(world_.hosts().at(one).node->store_ids()) < history_.stores;
    });
    return host == hosts.end() || restart({*host});
  }

  /// Returns whether nothing is left but cuts, in a release that counts no failed connections.
  bool has_only_uncounted_cuts() {
    // Such a cut shows only as a node that lags, or as requests that wait for a lease. So the next
    // step may be to wait, or to find the ranges that cannot serve.
    const auto step = first_possible_step();
    const bool acts =
        step && step->code != ActionCode::wait && step->code != ActionCode::look_closer;
    if (history_.release != model::Release::v23_1 || acts || !is_truly_whole(world_)) return false;
    for (const auto& [host, unused] : world_.hosts()) mend_network(host);
    return needs_nobody(world_);
  }

  void add_node() {
    const auto host = static_cast<int>(world_.hosts().size()) + 1;
    if (stage_.now() < may_add_at_ || host == kFormerNode) return;
    may_add_at_ = stage_.now() + kNewNodeShowsIn;
    world_.start(host);
  }

  Stage& stage_;
  World& world_;
  const History& history_;
  Findings& findings_;
  std::set<model::NodeNumber> removals_;
  BlameCheck blame_;
  ActionStep shown_;
  milliseconds shown_at_{0};
  milliseconds read_at_{0};
  milliseconds may_add_at_{0};
  milliseconds may_ask_at_{0};
  std::string done_;  ///< The steps so far, one on each line.
};

}  // namespace

void follow_advice(Stage& stage, Findings& findings) { OnCall{stage, findings}.work(); }

}  // namespace faultline::oracle
