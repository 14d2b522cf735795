#include "chaosd/experiments/experiment_lines.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "chaosd/store/durable_file.hpp"
#include "chaosd/store/saved_lines.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;

/// Up to 0.8.0, a request could have an empty list of peers. That meant the same as no list.
std::string without_empty_peers(const std::string& body) {
  auto order = wire::parse_json(body);
  if (!order || !wire::at(*order, "steps").is_array()) return body;
  bool had_one = false;
  for (auto& step : (*order)["steps"]) {
    if (!wire::at(step, "faults").is_array()) continue;
    for (auto& fault : step["faults"]) {
      if (wire::at(fault, "peers") != json::array()) continue;
      fault.erase("peers");
      had_one = true;
    }
  }
  return had_one ? wire::dump(*order) : body;
}

Result<Experiment> order_of(const json& object, const ReadExperiment& read) {
  wire::ObjectReader reader{object, "/asked"};
  Experiment experiment;
  experiment.id = reader.text("id");
  experiment.body = without_empty_peers(reader.text("body"));
  experiment.accepted = reader.texts_or_empty("accepted");
  experiment.created_at = reader.time("created_at_ms");
  experiment.spec.name = reader.text("name");
  const auto once = reader.maybe_text("once");  // An earlier version of chaosd did not write it.
  const auto once_digest = reader.maybe_text("once_digest");
  if (reader.error()) return *reader.error();
  if (once && once_digest) experiment.once = OnceKey{*once, *once_digest};
  auto spec = read(experiment.body);
  if (spec) {
    experiment.spec = std::move(spec).value();
    experiment.steps = expand(experiment.spec.steps, {});
    experiment.accepted.resize(experiment.steps.size());
  } else {
    experiment.state = ExperimentState::aborted;
    experiment.reason = "this version of chaosd cannot read the request: " + spec.error().message;
  }
  return experiment;
}

/// An experiment whose request cannot be read stays aborted.
Status apply_state(const json& object, Experiment& experiment) {
  wire::ObjectReader reader{object, "/now"};
  Experiment next = experiment;
  reader.read_fields(next);
  if (auto turns = reader.get<std::optional<ForEachTargets>>("turns")) {
    if (*turns != next.turns) set_turns(next, std::move(*turns));
    next.accepted = reader.texts_or_empty("accepted");
    next.accepted.resize(next.steps.size());
  }
  auto run = reader.get<std::optional<ExperimentRun>>("run");
  const auto step = wire::number_at(object, "run/step");
  if (run && !step) reader.fail("run", "has no step");
  if (reader.error()) return *reader.error();
  if (run) {
    run->step = static_cast<std::size_t>(std::max<std::int64_t>(0, *step));
    keep_run(next, std::move(*run));
  }
  if (experiment.spec.steps.empty()) {
    next.state = experiment.state;
    next.reason = experiment.reason;
  }
  experiment = std::move(next);
  return kDone;
}

/// A line has one of the two.
struct ExperimentLineHead {
  std::optional<StoredId> asked;
  StoredId now;
  FAULTLINE_FIELDS(asked, now);
};

enum class LineKind : std::uint8_t { known, corrupt, newer };

/// A line of an experiment that has a right checksum and cannot be read is of a newer version.
LineKind read_entry(const json& document, const std::string& id, const ReadExperiment& read,
                    std::vector<Experiment>& experiments) {
  if (!has_known_version(document)) return LineKind::newer;
  if (id.empty()) return LineKind::corrupt;
  const auto known = std::ranges::find(experiments, id, &Experiment::id);
  if (const auto asked = document.find("asked"); asked != document.end()) {
    if (known != experiments.end()) return LineKind::corrupt;
    auto experiment = order_of(*asked, read);
    if (!experiment) return LineKind::newer;
    experiments.push_back(std::move(experiment).value());
    return LineKind::known;
  }
  if (known == experiments.end()) return LineKind::corrupt;
  return apply_state(document.at("now"), *known) ? LineKind::known : LineKind::newer;
}

}  // namespace

std::string line_of_order(const Experiment& experiment) {
  json asked = {{"id", experiment.id},
                {"name", experiment.spec.name},
                {"body", experiment.body},
                {"accepted", experiment.accepted},
                {"created_at_ms", to_ms(experiment.created_at)}};
  if (experiment.once) {
    asked["once"] = experiment.once->name;
    asked["once_digest"] = experiment.once->digest;
  }
  return checked_line(wire::dump({{"v", kLineVersion}, {"asked", asked}}));
}

std::string line_of_state(const Experiment& experiment, const ExperimentRun* run) {
  json now = wire::to_json(experiment);
  now["run"] = run == nullptr ? json{} : wire::to_json(*run);
  if (run != nullptr) now["run"]["step"] = run->step;
  if (experiment.turns != ForEachTargets{}) {  // They, and so the steps, may differ in each run.
    now["turns"] = wire::to_json(experiment.turns);
    now["accepted"] = experiment.accepted;
  }
  return checked_line(wire::dump({{"v", kLineVersion}, {"now", now}}));
}

std::string lines_of(const Experiment& experiment) {
  if (experiment.spec.steps.empty()) return "";
  std::string text = line_of_order(experiment);
  if (experiment.runs.empty()) return text + line_of_state(experiment, nullptr);
  for (const auto& run : experiment.runs) text += line_of_state(experiment, &run);
  return text;
}

ExperimentFile read_experiment_file(std::string_view text, const ReadExperiment& read) {
  ExperimentFile file;
  std::vector<std::pair<std::string, std::string_view>> lines;  // With the id of the experiment.
  std::set<std::string> newer;
  for (auto end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    const auto line = text.substr(0, end + 1);
    text.remove_prefix(end + 1);
    const auto document = wire::parse_json(body_of_line(line.substr(0, end)).value_or(""));
    if (!document) {
      file.corrupt_lines += 1;
      continue;
    }
    const auto head = wire::read_leniently<ExperimentLineHead>(*document, wire::Texts::verbatim);
    auto id = head.asked.value_or(head.now).id;
    const auto kind = !id.empty() && newer.contains(id)
                          ? LineKind::newer
                          : read_entry(*document, id, read, file.experiments);
    if (kind == LineKind::newer) newer.insert(id);
    if (kind == LineKind::corrupt) file.corrupt_lines += 1;
    if (kind != LineKind::corrupt) lines.emplace_back(std::move(id), line);
  }
  std::erase_if(file.experiments, [&](const Experiment& one) { return newer.contains(one.id); });
  for (const auto& experiment : file.experiments) {
    if (experiment.spec.steps.empty()) newer.insert(experiment.id);
  }
  for (const auto& [id, line] : lines) {
    if (newer.contains(id)) file.newer_lines += line;
  }
  return file;
}

void keep_run(Experiment& experiment, ExperimentRun run) {
  auto& runs = experiment.runs;
  if (!runs.empty() && runs.back().number == run.number) {
    runs.back() = std::move(run);
    return;
  }
  runs.push_back(std::move(run));
  if (runs.size() > kRunsKept) runs.pop_front();
}

}  // namespace faultline::chaos
