#include "cli/commands/direct_flags.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <utility>

#include "common/base/log.hpp"
#include "common/base/url_secrets.hpp"
#include "exporter/sources/process.hpp"

namespace faultline::cli {

namespace {

constexpr milliseconds kGreetMost{500};
constexpr auto kUsualTimeout = "10s";
constexpr auto kDirectHeading = "To ask the cluster itself, without an exporter";

bool is_about_login(const exporter::ClusterFlag& flag) {
  return flag.name.starts_with("cockroach.") || flag.name == "url";
}

bool is_catch_up_limit(const std::string& flag) { return flag.starts_with("--catch-up."); }

Error limit_is_the_exporters() {
  return {ErrorCode::invalid,
          "the exporter decides when a node has caught up; give --catch-up.limit and "
          "--catch-up.backlog to faultline-exporter, or ask the cluster itself with --url and "
          "--no-exporter"};
}

std::optional<std::string> variable_named(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>{value};
}

}  // namespace

void DirectFlags::add_flag_to(CLI::App& command, const std::string& heading,
                              const exporter::ClusterFlag& flag) {
  exporter::ClusterConfig cluster;
  config::Options options{"faultline", ""};
  exporter::add_cluster_flags(options, cluster);
  const std::string name = "--" + std::string{flag.name};
  command
      .add_option_function<std::vector<std::string>>(
          name,
          [this, name](const std::vector<std::string>& values) {
            for (const auto& value : values) given_.push_back(name + "=" + value);
          },
          options.help_of(flag.name))
      ->group(heading)
      ->type_name(flag.is_path ? "PATH" : "VALUE")
      ->allow_extra_args(false);
}

void DirectFlags::add_cluster_to(CLI::App& command, const std::string& heading) {
  for (const auto& flag : exporter::cluster_flags()) {
    if (is_about_login(flag)) add_flag_to(command, heading, flag);
  }
}

void DirectFlags::add_prometheus_to(CLI::App& command, const std::string& heading) {
  for (const auto& flag : exporter::cluster_flags()) {
    if (flag.name.starts_with("prometheus.")) add_flag_to(command, heading, flag);
  }
}

void DirectFlags::add_to(CLI::App& command) {
  const std::string heading = kDirectHeading;
  add_cluster_to(command, heading);
  add_flag_to(command, heading, {"catch-up.limit"});
  add_flag_to(command, heading, {"catch-up.backlog"});
  command
      .add_option_function<std::string>(
          "--timeout", [this](const std::string& text) { timeout_text_ = text; },
          "How long to wait for data from the cluster; without this flag, an answer waits longer "
          "for evidence that is on its way")
      ->group(heading)
      ->type_name("DURATION")
      ->default_str(kUsualTimeout);
}

void DirectFlags::add_sources_to(CLI::App& command) {
  add_to(command);
  command
      .add_flag("--no-exporter", skips_exporter_,
                "Do not use any exporter, and so ignore others' reservations and earlier crashes")
      ->group(kDirectHeading);
}

Result<milliseconds> DirectFlags::timeout() const {
  const auto text = timeout_text_.value_or(kUsualTimeout);
  const auto read = config::parse_duration(text);
  if (read && read->count() > 0) return read;
  return Error{ErrorCode::invalid, "--timeout is \"" + without_secrets(text) + "\"; " +
                                       (read ? "use more than 0s" : read.error().message)};
}

Result<std::unique_ptr<DirectSource>> DirectFlags::source(const Session& session,
                                                          DirectSource::Enough enough,
                                                          DirectSource::Purpose purpose,
                                                          sources::Transport* transport,
                                                          Asking asking) const {
  const auto longest = timeout();
  if (!longest) return longest.error();
  const bool may_yield = purpose == DirectSource::Purpose::examination &&
                         std::ranges::all_of(given_, is_catch_up_limit);
  const auto ask_exporter = [&]() -> Result<std::unique_ptr<DirectSource>> {
    if (skips_exporter_)
      return Error{ErrorCode::invalid, "with --no-exporter, name the cluster with --url"};
    if (!given_.empty()) return limit_is_the_exporters();
    return std::unique_ptr<DirectSource>{};
  };
  if (may_yield && session.exporter_is_flag()) return ask_exporter();
  exporter::ClusterConfig cluster;
  config::Options options{"faultline", ""};
  exporter::add_cluster_flags(options, cluster);
  const auto read = options.read(given_, variable_named);
  if (read.exit_code) return Error{ErrorCode::invalid, read.error};
  const auto& flags = exporter::cluster_flags();
  const bool any = std::any_of(flags.begin(), flags.end(), [&](const auto& flag) {
    const bool yields = may_yield && flag.name == "url" && variable_named("FAULTLINE_EXPORTER");
    return is_about_login(flag) && options.given(flag.name) && !yields;
  });
  if (!any) return ask_exporter();
  if (auto complete = exporter::complete(cluster, options); !complete) return complete.error();
  cluster.chaosd_address.clear();
  cluster.prometheus.reset();
  cluster.collect_probe = false;  // It writes.
  // A command ends too soon to tell a silent table from a lease that moves.
  cluster.collect_tables = false;
  if (cluster.sql.size() > 1) {
    // There is little time to ask: the first address should not be one that hangs.
    net::AddressBook book;
    cluster.sql = sources::answering_first(std::move(cluster.sql), book,
                                           std::chrono::steady_clock::now() + kGreetMost);
  }
  // What a source cannot read is in the answer.
  if (auto quiet = configure_logging({"error", "logfmt"}); !quiet) return quiet.error();
  DirectSource::Patience patience{*longest, std::move(enough),
                                  !timeout_text_ && purpose == DirectSource::Purpose::questions,
                                  !timeout_text_ && asking == Asking::once};
  if (asking == Asking::once && !session.wants_json())
    patience.say = [](const std::string& line) { std::fputs((line + "\n").c_str(), stderr); };
  return std::make_unique<DirectSource>(std::move(cluster), std::move(patience), purpose,
                                        transport);
}

int DirectFlags::ask(Session& session, Asking asking, DirectSource::Enough enough,
                     const std::function<int(SourceChoice&)>& command) const {
  const auto direct =
      source(session, std::move(enough), DirectSource::Purpose::questions, nullptr, asking);
  if (!direct) return fail(direct.error());
  SourceChoice sources{skips_exporter_ ? nullptr : &session.cluster(), session.exporter_is_named(),
                       direct->get()};
  if (!*direct) return command(sources);
  std::quick_exit(final_exit_code(command(sources)));
}

Result<ClusterSource*> DirectFlags::only_source(SourceChoice& sources) const {
  auto answering = sources.answering();
  if (!answering || *answering == sources.direct()) return answering;
  if (std::ranges::any_of(given_, is_catch_up_limit)) return limit_is_the_exporters();
  sources.stop_second_reader();
  return answering;
}

int DirectFlags::show(Session& session, const std::function<int()>& command) {
  if (!session.exporter_is_named()) return command();
  DirectFlags flags;
  flags.timeout_text_ = "2s";  // The command is needed most while the cluster does not respond.
  const auto direct = flags.source(session, [](const auto&, const auto&) { return true; });
  if (!direct || !*direct) return command();
  const auto same = SourceChoice{&session.cluster(), true, direct->get()}.answering();
  (*direct)->cluster().stop();
  const bool differs = !same && same.error().code == ErrorCode::invalid;
  std::quick_exit(final_exit_code(differs ? fail(same.error()) : command()));
}

}  // namespace faultline::cli
