#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "chaosd/experiments/experiment.hpp"
#include "chaosd/store/durable_file.hpp"

namespace faultline::chaos {

/// Reads the body of POST /experiments, from a client or from the disk. Pure.
using ReadExperiment = std::function<Result<ExperimentSpec>(std::string_view body)>;

/// The experiments of a file in order of creation, and what was wrong with it.
struct ExperimentFile : FileDamage {
  std::vector<Experiment> experiments;
};

// experiments.jsonl has one line for each request, and one for each change of its state, with the
// current or last run. All pure.

[[nodiscard]] std::string line_of_order(const Experiment& experiment);
/// `run` may be null.
[[nodiscard]] std::string line_of_state(const Experiment& experiment, const ExperimentRun* run);
/// All lines of one experiment; none if its request cannot be read, as they are in `newer_lines`.
[[nodiscard]] std::string lines_of(const Experiment& experiment);
/// A line with a wrong checksum is skipped and counted; a last one that a crash cut short had no
/// effect yet. An experiment whose request `read` refuses is listed as aborted, with the reason;
/// one with a line of a newer version, or with an unknown state or kind, is not listed.
[[nodiscard]] ExperimentFile read_experiment_file(std::string_view text,
                                                  const ReadExperiment& read);

inline constexpr std::size_t kRunsKept = 20;  ///< Of each experiment.
/// Adds the run, or replaces it if it is the last one.
void keep_run(Experiment& experiment, ExperimentRun run);

}  // namespace faultline::chaos
