#include "tests/oracle/situation.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <span>
#include <utility>

#include <gtest/gtest.h>

#include "cli/doctor/checks.hpp"
#include "cli/maintenance/stop_answer.hpp"
#include "cli/view/advice_text.hpp"
#include "cli/view/status_text.hpp"
#include "common/base/text.hpp"
#include "common/config/options.hpp"
#include "common/wire/json_write.hpp"
#include "simulator/cluster/layout.hpp"
#include "simulator/cluster/zone.hpp"
#include "tests/oracle/truth.hpp"

namespace faultline::oracle {

namespace {

constexpr std::chrono::seconds kFirstReadsTake{30};
constexpr std::chrono::seconds kDrainTakes{5};
constexpr std::chrono::minutes kEmptyWithin{10};

int whole_number(std::string_view word) {
  const auto number = parse_integer<int>(word);
  EXPECT_TRUE(number.has_value()) << word << " is no number";
  return number.value_or(1);
}

milliseconds length_of(std::string_view word) {
  const auto time = config::parse_duration(word);
  EXPECT_TRUE(time.has_value()) << word << " is no duration";
  return time ? *time : milliseconds{0};
}

std::vector<NodeId> nodes_among(const Situation::Words& words) {
  std::vector<NodeId> nodes;
  for (const auto& word : words) {
    if (const auto id = parse_integer(word.substr(1)); id && word.starts_with('n'))
      nodes.push_back(NodeId{*id});
  }
  return nodes;
}

bool set_option(History& history, std::string_view name, std::string_view value) {
  if (name == "release") {
    const auto* profile = model::find_profile(value);
    if (profile != nullptr) history.release = profile->release;
    return profile != nullptr;
  }
  if (name == "former-node") {
    const auto node = parse_enum<FormerNode>(value);
    if (node) history.past = Past{*node, std::chrono::hours{48}};
    return node.has_value();
  }
  if (name == "localities") {
    for (const auto one : split(value, '/')) history.localities.emplace_back(one);
  } else if (name == "dead-after") {
    history.dead_after = std::chrono::floor<std::chrono::seconds>(length_of(value));
  } else if (name == "snapshots") {
    history.snapshot_takes = length_of(value);
  } else if (name == "stores") {
    history.stores = whole_number(value);
  } else if (name == "zones") {
    history.zones = whole_number(value);
  } else if (name == "five-replicas") {
    history.has_five_replicas = true;
  } else if (name == "hidden-zones") {
    history.hides_zones = true;
  } else if (name == "balancer") {
    history.one_address = true;
  } else if (name == "chaosd") {
    history.has_chaosd = true;
  } else {
    return false;
  }
  return true;
}

model::Zone zone_in(const Situation::Words& words) {
  model::Zone zone{whole_number(words[2])};
  for (const auto& word : std::span{words}.subspan(3)) {
    if (const auto parts = split(word, ':'); parts.size() == 2) {
      zone.shares[std::string{parts[0]}] = whole_number(parts[1]);
    } else {
      zone.constraints.push_back(word);
    }
  }
  return zone;
}

template <class Answer>
std::string can_i_text(const Result<Answer>& answer, bool explains) {
  if (!answer) return answer.error().message + "\n";
  const auto said = cli::answer_of(client::Received<Answer>{*answer, {}});
  return (explains ? cli::explained_answer_text : cli::answer_text)(said, {});
}

}  // namespace

Result<History> Situation::cluster_of(const Words& words) {
  if (words.size() < 2 || words[0] != "cluster")
    return Error{ErrorCode::invalid, "a situation begins with `cluster NODES`"};
  History history;
  history.hosts = whole_number(words[1]);
  history.forecasts_losses = true;
  for (const std::string_view word : std::span{words}.subspan(2)) {
    const auto name = word.substr(0, word.find('='));
    if (!set_option(history, name, word.substr(std::min(word.size(), name.size() + 1))))
      return Error{ErrorCode::invalid, "unknown option " + std::string{word}};
  }
  return history;
}

Situation::Situation(History history) : history_(std::move(history)) { wait(kFirstReadsTake); }

void Situation::wait(milliseconds time) {
  for (const auto end = now() + time; now() < end;) {
    stage_.advance();
    stage_.observe();
  }
}

Status Situation::act(const Words& words) {
  const auto acts_on = [&](const std::string& word) {
    if (const auto host = parse_integer<int>(word)) return act_on_host(words[0], *host);
    const auto node = nodes_among({word});
    return !node.empty() && act_on_node(words[0], node.front());
  };
  if (act_on_cluster(words) ||
      (words.size() > 1 && std::all_of(words.begin() + 1, words.end(), acts_on)))
    return kDone;
  return Error{ErrorCode::invalid, "this line is neither an action nor a question"};
}

bool Situation::act_on_host(const std::string& verb, int host) {
  if (verb == "start" || verb == "start-without-store") {
    world_.set_loading(host, false);
    world_.start(host, verb != "start");
  } else if (verb == "start-slowly") {
    world_.set_loading(host, true);
  } else if (verb == "kill" || verb == "wipe" || verb == "swap-disk") {
    world_.kill(host);
    if (verb == "wipe") world_.erase(host);
    if (verb == "swap-disk") world_.swap_disk(host);
  } else if (verb == "drain" || verb == "stop") {
    if (auto* node = world_.awake(host)) node->start_draining(world_.now());
    if (verb == "drain") return true;
    wait(kDrainTakes);
    world_.kill(host);
  } else if (verb == "pause" || verb == "resume") {
    world_.pause(host, verb == "pause");
  } else if (verb == "isolate" || verb == "reconnect") {
    world_.isolate(host, verb == "isolate");
  } else if (verb == "upgrade" || verb == "downgrade") {
    world_.set_upgraded(host, verb == "upgrade");
  } else {
    return false;
  }
  return true;
}

bool Situation::act_on_node(const std::string& verb, NodeId node) {
  if (verb == "decommission" || verb == "recommission") {
    world_.set_membership(node.value, verb == "decommission" ? "decommissioning" : "active");
    return true;
  }
  if (verb != "finish-decommission") return false;
  for (const auto end = now() + kEmptyWithin; has_voters(world_, node.value) && now() < end;)
    wait(history_.step);
  EXPECT_FALSE(has_voters(world_, node.value)) << node_name(node) << " keeps its replicas";
  world_.set_membership(node.value, "decommissioned");
  return true;
}

bool Situation::act_on_cluster(const Words& words) {
  const auto is = [&](const char* verb, std::size_t arguments) {
    return words[0] == verb && words.size() == arguments + 1;
  };
  const auto soon = now() + history_.step;
  if (is("wait", 1)) {
    wait(length_of(words[1]));
  } else if (is("move", 2)) {
    world_.move_stores(whole_number(words[1]), whole_number(words[2]));
  } else if (is("cut", 2)) {
    world_.cut(whole_number(words[1]), whole_number(words[2]), false);
  } else if (is("mend", 2)) {
    world_.mend(whole_number(words[1]), whole_number(words[2]));
  } else if (is("new-cluster", 0)) {
    world_.wipe();
  } else if (is("restart-exporter", 0)) {
    stage_.schedule({Mishap::exporter_killed, soon, history_.step});
    wait(2 * history_.step);
  } else if (is("fault", 3) && parse_enum<Mishap>(words[1])) {
    stage_.schedule(
        {*parse_enum<Mishap>(words[1]), soon, length_of(words[3]), whole_number(words[2]), true});
    wait(history_.step);
  } else if (is("set", 2)) {
    world_.settings[words[1]] = words[2];
    tell_nodes("setting/" + words[1], words[2]);
  } else if (words[0] == "zone" && words.size() > 2) {
    const auto range = words[1] == "default" ? model::kDefaultZone : whole_number(words[1]);
    tell_nodes(model::row_key("zone", range), model::encode_zone(zone_in(words)));
  } else {
    return false;
  }
  return true;
}

void Situation::tell_nodes(const std::string& key, const std::string& value) {
  for (const auto& [host, unused] : world_.hosts()) {
    if (auto* node = world_.awake(host)) node->hear(key, value);
  }
}

bool Situation::is_question(const Words& words) {
  const std::set<std::string> all{"status",   "headline",     "steps",  "state",     "can-i",
                                  "survival", "restart-plan", "doctor", "conditions"};
  return all.contains(words[0]);
}

std::string Situation::answer(const Words& words) {
  if (words[0] == "can-i") return can_i(words);
  if (words[0] == "conditions") {
    const auto impact = ask(api::ImpactRequest{nodes_among(words), ImpactFault::stop});
    auto text = can_i_text(impact, false);
    for (const auto& one : impact ? impact->conditions : std::vector<SafetyCondition>{})
      text += one.name + "=" + std::string{kConditionWords.of(one.state)} + "\n";
    return text;
  }
  if (words[0] == "restart-plan") {
    const auto plan = ask(api::RestartPlanRequest{});
    return plan ? cli::restart_plan_text(*plan, {}) : plan.error().message + "\n";
  }
  if (words[0] == "survival") {
    const auto found = ask(api::SurvivalRequest{parse_enum<SurvivalLevel>(words.back()), {}});
    return found ? cli::survival_text(*found, {}) : found.error().message + "\n";
  }
  const auto state = stage_.exporter()->board().latest();
  if (words[0] == "status") return cli::status_text(*state, {});
  if (words[0] == "doctor") return cli::checks_text(cli::check_exporter(*state), {});
  const auto& judgement = state->judgement;
  if (words[0] == "headline")
    return judgement.headline.title + "\n" + judgement.headline.text + "\n";
  std::string text;
  if (words[0] == "state") {
    const auto document = wire::to_json(*state);
    for (const auto& path : std::span{words}.subspan(1)) {
      const nlohmann::json::json_pointer field{path};
      add_item(text, " ", document.contains(field) ? document.at(field).dump() : "absent");
    }
  } else if (judgement.action) {
    for (const auto& one : judgement.action->steps.value()) add_item(text, " | ", one.step.title);
  }
  return text + "\n";
}

std::string Situation::can_i(const Words& words) {
  const auto has = [&](const char* word) { return std::ranges::count(words, word) > 0; };
  const auto nodes = nodes_among(words);
  const std::string holder = has("--colleague") ? "colleague" : "ops";
  if (has("decommission"))
    return can_i_text(ask(api::DecommissionRequest{nodes, holder}), has("--explain"));
  const auto text =
      has("--reserve")
          ? can_i_text(ask(api::ReserveRequest{nodes, std::chrono::hours{1}, holder}), false)
          : can_i_text(ask(api::ImpactRequest{
                           .nodes = nodes, .fault = ImpactFault::stop, .holder = holder}),
                       has("--explain"));
  std::set<model::NodeNumber> stopped;
  for (const auto node : nodes) stopped.insert(node.value);
  EXPECT_FALSE(text.starts_with("Yes") && stopping_loses_quorum(world_, stopped, kFirstReadsTake))
      << "this stop would cost a quorum: " << text;
  return text;
}

template <class Request>
Result<typename Request::Answer> Situation::ask(const Request& request) {
  const questions::AskOptions options{stage_.clock().steady(), kAnswerWithin};
  for (;; wait(history_.step)) {
    if (auto answer = questions::ask(*stage_.exporter(), request, options))
      return *std::move(answer);
  }
}

}  // namespace faultline::oracle
