#include "tests/fuzz/targets.hpp"

#include <array>
#include <set>
#include <string>

#include <nlohmann/json.hpp>

#include "chaosd/docker/docker_json.hpp"
#include "chaosd/docker/docker_marks.hpp"
#include "chaosd/docker/holder_json.hpp"
#include "chaosd/docker/node_json.hpp"
#include "chaosd/experiments/experiment_lines.hpp"
#include "chaosd/http/request_bodies.hpp"
#include "chaosd/http/request_reader.hpp"
#include "chaosd/kubernetes/chaos_objects.hpp"
#include "chaosd/kubernetes/pod_json.hpp"
#include "chaosd/lifecycle/journal.hpp"
#include "chaosd/planning/exporter_client.hpp"
#include "common/base/printable.hpp"
#include "common/base/result.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/base/utf8.hpp"
#include "common/input/text.hpp"
#include "common/input/yaml.hpp"
#include "common/pgwire/interceptor.hpp"
#include "common/recording/line_reader.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::fuzz {

namespace {

/// What was read must be read again from what is written: a journal is rewritten at each start.
void run_journal(std::string_view input) {
  const auto contents = chaos::read_journal(input);
  for (const auto& record : contents.records) {
    const auto again = chaos::read_journal(chaos::journal_line(record));
    FAULTLINE_ENSURE(again.records.size() == 1 && again.corrupt_lines == 0,
                     "a record that was read can be written and read again");
    FAULTLINE_ENSURE(again.records[0].target_id == record.target_id, "and is the same one");
  }
  for (const auto& experiment :
       chaos::read_experiment_file(input, chaos::read_experiment).experiments) {
    if (experiment.spec.steps.empty()) continue;  // Of a newer version: its lines are kept.
    const auto again =
        chaos::read_experiment_file(chaos::lines_of(experiment), chaos::read_experiment);
    FAULTLINE_ENSURE(again.experiments.size() == 1 && again.corrupt_lines == 0,
                     "an experiment that was read can be written and read again");
    FAULTLINE_ENSURE(again.experiments[0].state == experiment.state, "and is the same one");
  }
}

/// A mark must be read back exactly as it was written, because it replaces a lost journal.
void run_mark(const nlohmann::json& volume) {
  const auto mark = chaos::read_mark_labels(chaos::labels_in(wire::at(volume, "Labels")));
  if (!mark) return;
  const auto again = chaos::read_mark_labels(chaos::mark_labels(*mark, "owner"));
  FAULTLINE_ENSURE(again && *again == *mark, "a mark that was read can be written and read again");
}

void run_docker(std::string_view input) {
  for (const auto& line : chaos::read_log(input)) (void)chaos::read_held_line(line);
  (void)chaos::read_held_line(std::string{input});
  (void)chaos::read_message(input);
  const auto document = wire::parse_json(input);
  if (!document) return;
  (void)chaos::usable_impact(client::read_impact(*document));
  (void)chaos::state_of(client::read_state(*document));
  (void)chaos::read_container(*document);
  (void)chaos::read_version(*document);
  chaos::TargetInfo target;
  const auto node = chaos::read_node(*document, *document);
  const auto command = node ? node->command : chaos::configured_command(*document);
  (void)command.ports();
  chaos::add_surroundings(target, *document, command,
                          std::vector<std::string>{"", wire::text_at(*document, "mount")},
                          {*document});
  (void)chaos::cgroup_folder(input, "c0ffee");
  (void)chaos::in_networks(*document, {"IPAddress"});
  for (const auto& volume : wire::list_at(*document, "Volumes")) run_mark(volume);
}

/// The lists and events of an API server.
void run_kubernetes(std::string_view input) {
  using namespace chaos::kubernetes;
  (void)read_pod(input);
  (void)read_pod_event(input);
  (void)read_memory_use(input);
  (void)read_chaos_objects(input, "/apis");
  const auto opted_in = read_opted_in(input, input, "io.faultline.target");
  const auto pods = read_pods(input);
  if (!pods) return;
  for (const auto& pod : pods->pods) {
    FAULTLINE_ENSURE(pod.target.pod && !pod.target.name.empty(), "a pod has a name and a place");
    if (!opted_in) continue;
    (void)is_target(pod, *opted_in);
    (void)comes_back(pod.target.name, *opted_in);
  }
}

void run_body(std::string_view input) {
  (void)parse_integer(input);
  (void)parse_query(input);
  (void)parse_http_url(input);
  if (const auto decoded = percent_decoded(input)) {
    FAULTLINE_ENSURE(decoded->size() <= input.size(), "decoding never makes longer");
  }
  const auto order = chaos::read_inject_order(input);
  FAULTLINE_ENSURE(!order || !order->faults.empty(), "an order that was read asks for something");
  if (!order) FAULTLINE_ENSURE(!order.error().message.empty(), "a refusal says why");
  const auto experiment = chaos::read_experiment(input);
  FAULTLINE_ENSURE(!experiment || !experiment->steps.empty(), "an experiment has a step");
  if (!experiment) FAULTLINE_ENSURE(!experiment.error().message.empty(), "a refusal says why");
}

void run_request(std::string_view input) {
  if (input.empty()) return;
  const auto whole = chaos::RequestReader{}.read(input);
  const auto* request = std::get_if<chaos::HttpRequestIn>(&whole);
  if (request == nullptr) return;
  FAULTLINE_ENSURE(input.ends_with("\r\n\r\n" + request->body) || input.ends_with("\r\n\r\n"),
                   "the body is what follows the headers");
  chaos::RequestReader in_parts;
  for (const char& byte : input.substr(0, input.size() - 1)) {
    FAULTLINE_ENSURE(std::holds_alternative<std::monostate>(in_parts.read({&byte, 1})),
                     "a request ends with its last byte");
  }
  FAULTLINE_ENSURE(
      std::holds_alternative<chaos::HttpRequestIn>(in_parts.read(input.substr(input.size() - 1))),
      "a request may come in parts");
}

std::vector<chaos::Candidate> candidates() {
  std::vector<chaos::Candidate> all;
  for (std::int64_t id = 1; id <= 5; ++id) {
    chaos::Candidate one;
    const std::string name = "n" + std::to_string(id);
    one.target.name = name;
    one.target.id = "id-" + name;
    one.target.state = id == 5 ? ContainerState::exited : ContainerState::running;
    one.target.labels = {{"tier", id % 2 == 0 ? "a" : "b"}};
    one.node_id = NodeId{id};
    one.locality = "region=eu,zone=" + std::to_string(id % 2);
    if (id != 3) one.leases = id * 10;
    one.is_gateway = id == 1;
    all.push_back(std::move(one));
  }
  return all;
}

void run_selector(std::string_view input) {
  const auto document = wire::parse_json(input);
  if (!document) return;
  const nlohmann::json body{{"kind", "kill"}, {"duration_s", 1}, {"select", *document}};
  const auto order = chaos::read_inject_order(body.dump());
  if (!order || !order->faults.front().select) return;
  const auto& selector = order->faults.front().select;
  const auto chosen = chaos::select_targets(*selector, candidates());
  if (!chosen) return;
  FAULTLINE_ENSURE(!chosen->empty() && chosen->size() <= 5, "a selection is never empty");
  const auto again = chaos::select_targets(*selector, candidates());
  FAULTLINE_ENSURE(
      again && again->size() == chosen->size() && again->front().name == chosen->front().name,
      "the same selector makes the same choice");
}

void check_yaml(const input::Yaml& value, int depth) {
  FAULTLINE_ENSURE(depth <= input::kYamlDepthMax, "no value is deeper than the limit");
  FAULTLINE_ENSURE(valid_utf8(value.text()) == value.text(), "a text is UTF-8");
  for (const auto& item : value.items()) check_yaml(item, depth + 1);
  std::set<std::string> keys;
  for (const auto& [key, item] : value.entries()) {
    FAULTLINE_ENSURE(key.is_text() && keys.insert(key.text()).second, "a key is there once");
    check_yaml(item, depth + 1);
  }
}

/// What users save: YAML, and the lines of a recording.
void run_input(std::string_view bytes) {
  const auto text = input::with_plain_lines(bytes);
  if (const auto yaml = input::parse_yaml(text)) {
    check_yaml(*yaml, 0);
  } else {
    const auto& sentence = yaml.error().message;
    FAULTLINE_ENSURE(sentence.starts_with("line ") && printable(sentence) == sentence,
                     "a refusal has its line, and is one line of text");
  }
  (void)recording::LineReader::of(bytes).each([](std::string_view line) {
    FAULTLINE_ENSURE(!line.empty() && line.find('\n') == line.npos, "a line is one line");
  });
}

/// What passes the relay. Each part between two bytes 0xff is a turn of the client or the server.
void run_relay(std::string_view bytes) {
  // The fault is armed for these turns.
  const auto play = [&](const ClientFault::Order& order, std::size_t piece, int from, int to) {
    ClientFault fault{order};
    auto watch = bytes.starts_with('\0') ? pg::Interceptor{} : pg::Interceptor{"fuzz"};
    std::array<std::string, 2> given;
    std::array<std::string, 2> passed;
    for (int number = 0; const auto turn : split(bytes, '\xff')) {
      ClientFault* const armed = number >= from && number < to ? &fault : nullptr;
      const bool is_client = number++ % 2 == 0;
      given.at(is_client ? 0 : 1) += turn;
      for (std::size_t at = 0; at < turn.size(); at += piece) {
        const auto part = turn.substr(at, piece);
        const bool is_passive = watch.is_passive(armed);
        const auto output =
            is_client ? watch.from_client(part, armed) : watch.from_server(part, armed);
        FAULTLINE_ENSURE(!is_passive || (output.to_server == (is_client ? part : "") &&
                                         output.to_client == (is_client ? "" : part)),
                         "the relay may forward the bytes of a passive session by itself");
        passed[0] += output.to_server;
        passed[1] += output.to_client;
      }
    }
    passed[1] += watch.server_closed(nullptr);
    FAULTLINE_ENSURE(from < to || passed == given, "only an armed fault changes a byte");
    FAULTLINE_ENSURE(fault.hits().commits <= order.count, "count is a limit");
    return std::pair{passed, fault.hits().commits};
  };
  constexpr int kAll = 1'000'000;
  play({.seed = 1}, 1, 0, 0);
  play({.effect = ClientFault::Effect::silence, .at_statement = true, .seed = 1}, 3, 0, 3);
  for (const bool committed : {false, true}) {
    ClientFault::Order order{.percent = 0, .committed = committed, .seed = 1};
    FAULTLINE_ENSURE(play(order, bytes.size(), 0, kAll).second == 0, "0 percent hits nothing");
    order.percent = 100;
    for (const bool as_error : {false, true}) {
      order.as_error = as_error;
      FAULTLINE_ENSURE(play(order, 1, 0, kAll) == play(order, bytes.size(), 0, kAll),
                       "a message may be split at any byte");
    }
    order.count = 1;
    order.match = "t";
    play(order, 7, 2, 5);
  }
  play({.effect = ClientFault::Effect::drain, .at_statement = true, .seed = 1}, 3, 0, 3);
  for (const bool at_statement : {false, true}) {
    const ClientFault::Order order{.effect = ClientFault::Effect::retry,
                                   .committed = false,
                                   .at_statement = at_statement,
                                   .seed = 1,
                                   .keeps_log = true};
    play(order, 1, 0, kAll);
    play(order, bytes.size(), 1, 6);
  }
}

constexpr std::array<Target, 8> kTargets{{{"relay", run_relay},
                                          {"journal", run_journal},
                                          {"docker", run_docker},
                                          {"kubernetes", run_kubernetes},
                                          {"body", run_body},
                                          {"request", run_request},
                                          {"input", run_input},
                                          {"selector", run_selector}}};

}  // namespace

std::span<const Target> targets() { return kTargets; }

}  // namespace faultline::fuzz
