#include "cli/program/context.hpp"

#include <cstdio>
#include <cstdlib>
#include <format>
#include <utility>
#include <vector>

#include "cli/program/session.hpp"
#include "exporter/sources/process.hpp"

namespace faultline::cli {

namespace {

/// How long a connection that the command may not even need can delay it.
constexpr milliseconds kCompareMost{3'000};
constexpr milliseconds kGreetMost{500};

bool may_use_url(Needs needs) {
  return needs == Needs::exporter_or_url || needs == Needs::daemons_or_url;
}

std::string connection_text(const std::string& name, const DaemonAccess& daemon) {
  return std::format("{} at {} ({})", name, daemon.service.shown,
                     daemon.named_by.empty() ? "the default" : daemon.named_by);
}

/// Returns the running `up` or `demo` that has the daemons. That is none if one of them is named,
/// so that the two are not taken from different places.
Result<std::optional<launch::RunRecord>> default_run(const Settings& settings,
                                                     const ClusterFlags& flags, Needs needs) {
  if (settings.names_daemon()) return std::optional<launch::RunRecord>{};
  auto run = launch::meant_run(launch::announced_runs());
  const bool is_needed = needs != Needs::nothing && !(may_use_url(needs) && flags.names_cluster());
  return run || is_needed ? run : std::optional<launch::RunRecord>{};
}

}  // namespace

Context::Context(Daemons daemons, Result<SqlSettings> sql, const ClusterFlags& flags, Needs needs,
                 bool is_silent)
    : daemons_(std::move(daemons)),
      sql_(std::move(sql)),
      flags_(flags),
      needs_(needs),
      is_silent_(is_silent) {
  to_chaosd_.use_token(daemons_.chaosd.token);
  exporter_.connection().use_token_for_changes(daemons_.exporter.token);
}

Result<std::unique_ptr<Context>> Context::find(const Settings& settings, const ClusterFlags& flags,
                                               Needs needs) {
  const auto run = default_run(settings, flags, needs);
  if (!run) return run.error();
  auto daemons = find_daemons(settings, *run);
  if (!daemons) return daemons.error();
  // Nobody means the cluster of COCKROACH_URL with a command that can only go to the demo.
  const bool is_for_demo =
      *run && (*run)->command == "demo" && !may_use_url(needs) && !flags.names_cluster();
  // A variable names the cluster that is usually meant, and --target another one.
  auto sql = flags.read(!is_for_demo && needs != Needs::nothing && flags.target().empty());
  const bool needs_sql = flags.names_cluster() || needs == Needs::exporter_or_url ||
                         (may_use_url(needs) && daemons->exporter.named_by.empty());
  if (!sql && needs_sql) return sql.error();
  std::unique_ptr<Context> found{
      new Context(std::move(daemons).value(), std::move(sql), flags, needs, settings.wants_json())};
  if (flags.skips_exporter() && !found->reads_url())
    return Error{ErrorCode::invalid, "with --no-exporter, name the cluster with --url"};
  if (flags.skips_exporter() && !flags.target().empty())
    return Error{ErrorCode::invalid, "--target needs the exporter; leave out --no-exporter"};
  if (flags.has_catch_up_limit() && !found->reads_url()) return SourceChoice::limit_is_refused();
  if (needs == Needs::daemons || (needs == Needs::daemons_or_url && !found->reads_url())) {
    if (auto named = launch::use_names_of_running_faultline(); !named) return named.error();
  }
  if (auto checked = found->check(); !checked) return checked.error();
  return found;
}

bool Context::reads_url() const {
  if (!may_use_url(needs_) || !sql_ || !sql_->is_given) return false;
  // `doctor` examines an exporter that is named, unless the command line names the cluster too.
  return needs_ == Needs::exporter_or_url || daemons_.exporter.named_by.empty() ||
         flags_.names_cluster() || flags_.skips_exporter();
}

bool Context::has_exporter() const {
  if (needs_ == Needs::nothing || flags_.skips_exporter()) return false;
  return !daemons_.exporter.named_by.empty() || (needs_ != Needs::chaosd && !reads_url());
}

bool Context::has_chaosd() const {
  if (needs_ == Needs::nothing || flags_.skips_exporter() || !flags_.target().empty()) return false;
  return !daemons_.chaosd.named_by.empty() || needs_ == Needs::chaosd || needs_ == Needs::daemons ||
         (needs_ == Needs::daemons_or_url && !reads_url());
}

Status Context::check() {
  bool asks_exporter = has_exporter();
  bool asks_chaosd = has_chaosd();
  // One web UI has the daemons of one cluster, so either of them can speak for both.
  if (asks_exporter && asks_chaosd && exporter_.connection().url() == to_chaosd_.url())
    (needs_ == Needs::chaosd ? asks_exporter : asks_chaosd) = false;
  // A question reads the URL anyway, and SourceChoice then compares it with the exporter.
  const bool asks_sql =
      sql_ && !sql_->named_by.empty() && (needs_ != Needs::exporter_or_url || asks_chaosd);
  if (int{asks_exporter} + int{asks_chaosd} + int{asks_sql} < 2) return kDone;

  std::vector<ConnectionIdentity> seen;
  if (asks_exporter) {
    if (const auto state = exporter_.state(kCompareMost))
      seen.emplace_back(connection_text("the exporter", daemons_.exporter), identity_of(*state));
  }
  if (asks_chaosd && (asks_sql || !seen.empty())) {
    if (const auto targets = read_identity(chaosd_))
      seen.emplace_back(connection_text("chaosd", daemons_.chaosd), *targets);
  }
  if (asks_sql && !seen.empty()) {
    if (const auto nodes = read_identity(sql_->cluster, book_, kCompareMost))
      seen.emplace_back(sql_->named_by, *nodes);
  }
  for (auto one = seen.begin(); one != seen.end(); ++one) {
    for (auto other = std::next(one); other != seen.end(); ++other) {
      if (auto agreed = check_not_different(*one, *other); !agreed) return agreed;
    }
  }
  return kDone;
}

client::ExporterClient& Context::exporter() {
  FAULTLINE_ENSURE(has_exporter(), "a command gets only connections that were compared");
  return exporter_;
}

ClusterSource& Context::cluster() {
  FAULTLINE_ENSURE(has_exporter(), "a command gets only connections that were compared");
  return cluster_;
}

client::ChaosClient& Context::chaosd() {
  FAULTLINE_ENSURE(has_chaosd(), "a command gets only connections that were compared");
  return chaosd_;
}

std::unique_ptr<DirectSource> Context::direct_source(DirectSource::Patience patience,
                                                     DirectSource::Purpose purpose,
                                                     sources::Transport* transport) {
  auto cluster = sql_->cluster;
  cluster.chaosd_address.clear();
  cluster.prometheus.reset();
  cluster.collect_probe = false;  // It writes.
  // A command ends too soon to tell a silent table from a lease that moves.
  cluster.collect_tables = false;
  if (cluster.sql.size() > 1) {
    // There is little time to ask: the first address should not be one that hangs.
    cluster.sql = sources::answering_first(std::move(cluster.sql), book_,
                                           std::chrono::steady_clock::now() + kGreetMost);
  }
  return std::make_unique<DirectSource>(std::move(cluster), std::move(patience), purpose,
                                        transport);
}

int Context::ask(Asking asking, DirectSource::Enough enough,
                 const std::function<int(SourceChoice&)>& command) {
  const auto timeout = flags_.timeout();
  DirectSource::Patience patience{.longest = timeout.value_or(ClusterFlags::kUsualTimeout),
                                  .enough = std::move(enough),
                                  .awaits_many_ranges = !timeout,
                                  .awaits_due_evidence = !timeout && asking == Asking::once};
  if (asking == Asking::once && !is_silent_)
    patience.say = [](const std::string& line) { std::fputs((line + "\n").c_str(), stderr); };
  const auto direct =
      reads_url() ? direct_source(std::move(patience), DirectSource::Purpose::questions, nullptr)
                  : nullptr;
  SourceChoice sources{
      flags_.skips_exporter() ? nullptr : &cluster_,
      direct.get(),
      {.exporter = connection_text("the exporter", daemons_.exporter),
       .url = sql_->named_by.empty() ? "the default address" : sql_->named_by,
       .names_exporter = !daemons_.exporter.named_by.empty() || !flags_.target().empty(),
       .has_catch_up_limit = flags_.has_catch_up_limit()}};
  if (!direct) return command(sources);
  std::quick_exit(final_exit_code(command(sources)));
}

Result<std::unique_ptr<DirectSource>> Context::examined(sources::Transport* transport) {
  if (transport == nullptr && !reads_url()) return std::unique_ptr<DirectSource>{};
  if (!sql_) return sql_.error();
  if (!sql_->is_given) {
    return Error{ErrorCode::invalid,
                 "--capture reads the nodes themselves; name the cluster with --url"};
  }
  return direct_source({flags_.timeout().value_or(ClusterFlags::kUsualTimeout), is_read},
                       DirectSource::Purpose::examination, transport);
}

Result<workload::SqlAccess> Context::sql_access(const ClusterSnapshot& state) {
  if (!sql_) return sql_.error();
  const bool is_named = !sql_->named_by.empty();
  auto cluster = sql_->cluster;
  workload::SqlAccess access{.given = is_named ? cluster.sql : std::vector<std::string>{},
                             .login = cluster.login,
                             .settings = cluster.session_settings};
  if (!sql_->database.empty()) access.database = sql_->database;
  access.overrules_url =
      sql_->named_by != "COCKROACH_URL" && std::getenv("COCKROACH_URL") != nullptr;
  access.find_nodes(state);
  // Seen from this machine, the addresses that the nodes advertise may lead to another cluster.
  if (!is_named) cluster.sql = access.found;
  if (cluster.sql.empty()) return access;
  const auto nodes =
      read_identity(cluster, book_, is_named ? ClusterFlags::kUsualTimeout : kCompareMost);
  // Without a URL, the workload may have a login and addresses of its own.
  if (!nodes && !is_named) return access;
  if (!nodes) {
    return Error{ErrorCode::unavailable,
                 std::format("cannot tell whether {} names the exporter's cluster: {}",
                             sql_->named_by, nodes.error().message)};
  }
  const auto agreed =
      check_not_different({connection_text("the exporter", daemons_.exporter), identity_of(state)},
                          {is_named ? sql_->named_by : "this machine (without --url)", *nodes});
  return agreed ? Result{access} : agreed.error();
}

ConnectionIdentity Context::acted_on() {
  if (needs_ == Needs::chaosd) {
    const auto targets = read_identity(chaosd_);
    return {"chaosd at " + to_chaosd_.url(), targets ? *targets : ClusterIdentity{}};
  }
  const auto state = exporter_.state(kCompareMost);
  return {"the exporter at " + exporter_.connection().url(),
          state ? identity_of(*state) : ClusterIdentity{}};
}

}  // namespace faultline::cli
