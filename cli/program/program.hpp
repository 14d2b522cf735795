#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <nlohmann/json_fwd.hpp>

#include "cli/program/session.hpp"
#include "cli/program/settings.hpp"

namespace faultline::cli {

/// The command line: settings that every command takes, and the commands themselves.
class Program {
 public:
  using Run = std::function<int(Session&)>;
  /// Returns what --output json prints.
  using Failure = std::function<nlohmann::json(ExitCode, const std::string& why)>;

  Program();

  /// A command that has commands of its own.
  CLI::App& add_group(const std::string& name, const std::string& summary);
  /// A command below `parent`, or of the program itself. The caller adds its flags. `run` returns
  /// an ExitCode. It gets both daemons, unless `set_needs` says otherwise.
  CLI::App& add(const std::string& name, const std::string& summary, Run run,
                CLI::App* parent = nullptr);
  /// The same for a command that needs no daemon, and works with wrong settings too.
  CLI::App& add_offline(const std::string& name, const std::string& summary,
                        std::function<int()> run);
  /// Says which connections the command needs.
  void set_needs(const CLI::App& command, Needs needs) {
    set_needs(command, [needs] { return needs; });
  }
  /// The same, where that depends on its arguments.
  void set_needs(const CLI::App& command, std::function<Needs()> needs) {
    needs_[&command] = std::move(needs);
  }
  /// Lets the command read the cluster at --url in place of an exporter, and adds the flags for it.
  void add_source_flags(CLI::App& command, Needs needs = Needs::exporter_or_url) {
    // chaosd has only one cluster, so a command that needs it cannot choose another.
    if (needs == Needs::exporter_or_url) cluster_flags_.add_target_to(command);
    cluster_flags_.add_sources_to(command);
    set_needs(command, needs);
  }
  [[nodiscard]] ClusterFlags& cluster_flags() { return cluster_flags_; }
  /// For when the command is named and cannot do its work: wrong flags or settings, an exception.
  void on_failure(const CLI::App& command, Failure failure) {
    failures_[&command] = std::move(failure);
  }
  /// The words after `--` go to `rest` as they are, which CLI11 would split at commas and brackets.
  void pass_rest_to(const CLI::App& command, std::vector<std::string>& rest) {
    rests_[&command] = &rest;
  }
  [[nodiscard]] const CLI::App& definitions() const { return app_; }

  /// Parses, runs the command, and returns the exit code.
  [[nodiscard]] int run(int argc, const char* const* argv);

 private:
  /// Adds `help` and `version`.
  void add_own_commands();
  /// Fills `settings_` from the flags that were parsed, the variables and the file.
  [[nodiscard]] Status read_all_settings();
  /// Finds the command's cluster, and runs the command on it.
  int run_on_cluster(const CLI::App& command, const Run& run);
  void print_completions(const std::vector<std::string>& words);
  int give_up(ExitCode code, const std::string& why) const;

  /// Returns how many arguments are left for CLI11.
  int take_rest(int argc, const char* const* argv) const;

  CLI::App app_;
  Settings settings_;
  Status settings_read_ = kDone;
  ClusterFlags cluster_flags_;
  std::map<const CLI::App*, std::function<Needs()>> needs_;
  std::function<int()> chosen_;
  std::map<const CLI::App*, Failure> failures_;
  std::map<const CLI::App*, std::vector<std::string>*> rests_;
};

}  // namespace faultline::cli
