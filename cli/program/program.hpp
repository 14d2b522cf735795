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
  /// an ExitCode.
  CLI::App& add(const std::string& name, const std::string& summary, Run run,
                CLI::App* parent = nullptr);
  /// The same for a command that needs no daemon, and works with wrong settings too.
  CLI::App& add_offline(const std::string& name, const std::string& summary,
                        std::function<int()> run);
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
  void print_completions(const std::vector<std::string>& words);
  int give_up(ExitCode code, const std::string& why) const;

  /// Returns how many arguments are left for CLI11.
  int take_rest(int argc, const char* const* argv) const;

  CLI::App app_;
  Settings settings_;
  Status settings_read_ = kDone;
  std::function<int()> chosen_;
  std::map<const CLI::App*, Failure> failures_;
  std::map<const CLI::App*, std::vector<std::string>*> rests_;
};

}  // namespace faultline::cli
