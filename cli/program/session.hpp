#pragma once

#include <optional>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "cli/program/context.hpp"
#include "cli/view/table.hpp"

namespace faultline::cli {

/// Exit codes. They are part of the contract with scripts; `faultline --help` lists them.
enum ExitCode : int {
  kOk = 0,
  kNo = 1,            ///< The answer is no, or something is wrong.
  kUsage = 2,         ///< Invalid input.
  kCouldNotRun = 3,   ///< A daemon is away, or refuses.
  kNotReverted = 4,   ///< A fault may still be in effect.
  kInterrupted = 130  ///< By Ctrl-C, as shells have it.
};

/// What a command works with: its cluster, and how to print.
class Session {
 public:
  /// `context` outlives this.
  Session(Context& context, bool wants_json);

  [[nodiscard]] Context& context() { return context_; }
  [[nodiscard]] ClusterSource& cluster() { return context_.cluster(); }
  [[nodiscard]] client::ExporterClient& exporter() { return context_.exporter(); }
  [[nodiscard]] client::ChaosClient& chaosd() { return context_.chaosd(); }
  [[nodiscard]] net::AddressBook& book() { return context_.book(); }
  [[nodiscard]] Paint paint() const { return paint_; }
  [[nodiscard]] bool wants_json() const { return wants_json_; }

  /// Says on which cluster the command acts: as a line, or as `cluster_id` in the JSON to come.
  void name_cluster(ClusterSource* source = nullptr);
  /// To stdout: the document with --output json, else the text.
  void print(const std::string& text, const nlohmann::json& document) const;
  /// Progress, to stdout; nothing with --output json.
  void say(const std::string& line) const;

 private:
  Context& context_;
  Paint paint_;
  bool wants_json_ = false;
  std::optional<std::string> cluster_id_;
};

/// kUsage for invalid input, else kCouldNotRun.
[[nodiscard]] ExitCode exit_code_of(const Error& error);
/// kOk for yes, kNo for no, else kCouldNotRun.
[[nodiscard]] ExitCode exit_code_of_answer(const Advice& advice);
/// What the program ends with: never kOk if its output could not be written.
[[nodiscard]] int final_exit_code(int code);
/// Writes the error to stderr and returns its exit code.
int fail(const Error& error);
int fail(ExitCode code, const std::string& sentence);

/// Prints `note_on_zones` to stderr, if there is such a note. Without a locality it asks nothing.
void note_several_zones(ClusterSource& cluster, const std::vector<std::string>& locality);

}  // namespace faultline::cli
