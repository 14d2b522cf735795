#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "cli/client/cluster_identity.hpp"
#include "cli/client/exporter_source.hpp"
#include "cli/client/source_choice.hpp"
#include "cli/program/cluster_flags.hpp"
#include "cli/program/daemons.hpp"
#include "cli/workload/sql_access.hpp"
#include "common/client/chaos_client.hpp"
#include "common/client/exporter_client.hpp"

namespace faultline::cli {

/// Says which connections a command needs. It gets no others.
enum class Needs : std::uint8_t {
  nothing,  ///< It only reads files.
  exporter,
  chaosd,
  daemons,          ///< Both, and SQL for a scenario's workload.
  exporter_or_url,  ///< It asks questions, which the cluster itself can answer too.
  daemons_or_url    ///< It examines either.
};

/// Says how a command asks. One that asks repeatedly has its own limit, and reports its progress.
enum class Asking : std::uint8_t { once, repeatedly };

/// Holds a command's connections to its one cluster: the exporter, chaosd and SQL. Commands have
/// no other way to get one.
///
/// Every connection that the command needs or the user has named is compared with the others. If
/// two are seen to be of different clusters, there is no context. One that does not respond is no
/// obstacle, because `status` and `heal` are needed most in an outage. Only answers and a
/// scenario's SQL need proof that a URL has the exporter's cluster. Use it from one thread.
class Context {
 public:
  /// Finds the cluster from the settings, `flags` and a running `up` or `demo`. Call it before any
  /// thread starts. Fails with `invalid`. `flags` outlives the context.
  [[nodiscard]] static Result<std::unique_ptr<Context>> find(const Settings& settings,
                                                             const ClusterFlags& flags,
                                                             Needs needs);
  /// Compares the connections, as `find` has. A daemon may have learnt its cluster only since.
  [[nodiscard]] Status check();

  /// Returns whether the command needs the exporter, or the user has named it.
  [[nodiscard]] bool has_exporter() const;
  [[nodiscard]] ClusterSource& cluster();
  [[nodiscard]] client::ExporterClient& exporter();
  [[nodiscard]] client::ChaosClient& chaosd();
  [[nodiscard]] net::AddressBook& book() { return book_; }

  /// Runs `command` with the exporter and the URL's source, and returns its exit code. With the
  /// latter it ends the program instead: reads of a node that hangs would take seconds to end.
  [[nodiscard]] int ask(Asking asking, DirectSource::Enough enough,
                        const std::function<int(SourceChoice&)>& command);
  /// Returns the source with which `doctor` examines the cluster itself, or null if it is to
  /// examine the daemons. A `transport` captures the reads, and so always needs that source.
  [[nodiscard]] Result<std::unique_ptr<DirectSource>> examined(sources::Transport* transport = {});
  /// Returns where a scenario's workload and checks connect to. `state` is the exporter's. Fails
  /// with `invalid` if that is another cluster, and otherwise if a URL's cluster cannot be read.
  [[nodiscard]] Result<workload::SqlAccess> sql_access(const ClusterSnapshot& state);

  /// Returns the cluster of the daemon through which the command acts, and that daemon.
  [[nodiscard]] ConnectionIdentity acted_on();

 private:
  Context(Daemons daemons, Result<SqlSettings> sql, const ClusterFlags& flags, Needs needs,
          bool is_silent);

  /// Returns whether the command needs chaosd, or the user has named it.
  [[nodiscard]] bool has_chaosd() const;
  /// Returns whether the cluster itself may take the place of the daemons that nobody has named.
  [[nodiscard]] bool reads_url() const;
  [[nodiscard]] std::unique_ptr<DirectSource> direct_source(DirectSource::Patience patience,
                                                            DirectSource::Purpose purpose,
                                                            sources::Transport* transport);

  const Daemons daemons_;
  const Result<SqlSettings> sql_;  ///< Wrong variables matter only to commands that use them.
  const ClusterFlags& flags_;
  const Needs needs_;
  const bool is_silent_;  ///< Progress is not printed.
  net::AddressBook book_;
  client::ExporterClient exporter_{daemons_.exporter.service, book_, flags_.target()};
  ExporterSource cluster_{exporter_};
  client::Connection to_chaosd_{"chaosd", "--chaosd", daemons_.chaosd.service, book_};
  client::ChaosClient chaosd_{to_chaosd_};
};

}  // namespace faultline::cli
