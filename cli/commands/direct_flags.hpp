#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "cli/client/source_choice.hpp"
#include "cli/program/session.hpp"

namespace faultline::cli {

/// The exporter's --cockroach.* flags, with which a command reads the cluster without an exporter.
class DirectFlags {
 public:
  /// Says how a command asks. One that asks repeatedly has its own limit, and reports its progress.
  enum class Asking : std::uint8_t { once, repeatedly };

  /// This outlives the command.
  void add_to(CLI::App& command);
  /// The same and --no-exporter, for a command that calls `ask`.
  void add_sources_to(CLI::App& command);
  /// Only those that name the cluster and the login, under that heading.
  void add_cluster_to(CLI::App& command, const std::string& heading);
  /// Adds the exporter's --prometheus.* flags under that heading.
  void add_prometheus_to(CLI::App& command, const std::string& heading);
  /// As arguments for the exporter.
  [[nodiscard]] const std::vector<std::string>& given() const { return given_; }

  /// Returns null if no flag or variable names the cluster. For an examination, variables yield to
  /// --exporter, and COCKROACH_URL also to FAULTLINE_EXPORTER. Fails with `invalid`.
  [[nodiscard]] Result<std::unique_ptr<DirectSource>> source(
      const Session& session, DirectSource::Enough enough,
      DirectSource::Purpose purpose = DirectSource::Purpose::questions,
      sources::Transport* transport = nullptr, Asking asking = Asking::repeatedly) const;
  /// Runs `command` with that source and the exporter, and returns its exit code. With a source of
  /// its own it ends the program instead: reads of a node that hangs would take seconds to end.
  [[nodiscard]] int ask(Session& session, Asking asking, DirectSource::Enough enough,
                        const std::function<int(SourceChoice&)>& command) const;
  /// Returns the source that answers, for a command that needs no other.
  [[nodiscard]] Result<ClusterSource*> only_source(SourceChoice& sources) const;
  /// Runs a command that only shows what the exporter sees, unless a URL in the environment is seen
  /// to name another cluster. It may end the program, as `ask` does.
  [[nodiscard]] static int show(Session& session, const std::function<int()>& command);

 private:
  void add_flag_to(CLI::App& command, const std::string& heading,
                   const exporter::ClusterFlag& flag);
  [[nodiscard]] Result<milliseconds> timeout() const;

  std::vector<std::string> given_;  ///< As --cockroach.sql=n1:26257.
  std::optional<std::string> timeout_text_;
  bool skips_exporter_ = false;
};

}  // namespace faultline::cli
