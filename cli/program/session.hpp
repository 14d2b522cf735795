#pragma once

#include <memory>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "cli/client/exporter_source.hpp"
#include "cli/program/settings.hpp"
#include "cli/view/table.hpp"
#include "common/client/chaos_client.hpp"
#include "common/client/exporter_client.hpp"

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

/// What a command works with: the daemons, and how to print.
class Session {
 public:
  /// Fails with `invalid` for settings that cannot be used. Their files are read here.
  [[nodiscard]] static Result<std::unique_ptr<Session>> create(const Settings& settings);

  [[nodiscard]] ClusterSource& cluster() { return cluster_; }
  [[nodiscard]] client::ExporterClient& exporter() { return exporter_; }
  [[nodiscard]] client::ChaosClient& chaosd() { return chaosd_; }
  [[nodiscard]] net::AddressBook& book() { return book_; }
  [[nodiscard]] Paint paint() const { return paint_; }
  [[nodiscard]] bool wants_json() const { return wants_json_; }
  /// Whether --exporter stands on the command line, and not only in a variable or the settings.
  [[nodiscard]] bool exporter_is_flag() const { return exporter_is_flag_; }
  /// Whether the user has named an exporter in any of these ways.
  [[nodiscard]] bool exporter_is_named() const { return exporter_is_named_; }

  /// To stdout: the document with --output json, else the text.
  void print(const std::string& text, const nlohmann::json& document) const;
  /// Progress, to stdout; nothing with --output json.
  void say(const std::string& line) const;

 private:
  Session(const Settings& settings, net::HttpService exporter, net::HttpService chaosd);

  net::AddressBook book_;
  client::ExporterClient exporter_;
  client::Connection to_chaosd_;
  client::ChaosClient chaosd_{to_chaosd_};
  ExporterSource cluster_;
  Paint paint_;
  bool wants_json_ = false;
  bool exporter_is_flag_ = false;
  bool exporter_is_named_ = false;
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
