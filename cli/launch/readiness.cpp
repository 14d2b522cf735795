#include "cli/launch/readiness.hpp"

#include <filesystem>
#include <format>

#include "cli/launch/folders.hpp"
#include "cli/program/settings.hpp"
#include "common/base/printable.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/text.hpp"

namespace faultline::cli::launch {

namespace {

Deadline local_deadline() { return std::chrono::steady_clock::now() + std::chrono::seconds{3}; }

std::string program_as_typed(const std::filesystem::path& program) {
  std::error_code ignored;
  const auto search_path = own_variable("PATH").value_or("");
  for (const auto folder : split(search_path, ':')) {
    const auto found = std::filesystem::path{folder} / program.filename();
    if (std::filesystem::equivalent(found, program, ignored)) return program.filename();
    if (std::filesystem::exists(found, ignored)) break;
  }
  const std::string near = program.lexically_relative(std::filesystem::current_path(ignored));
  std::string path = near.empty() || near.starts_with("..") ? program.string() : near;
  if (!path.contains("/")) path = "./" + path;
  return path.contains(" ") ? "'" + path + "'" : path;
}

}  // namespace

bool LocalClient::answers(int port, const std::string& path) {
  const auto response = client_.call({on_loopback(port), "GET", path}, local_deadline());
  return response && response->status == 200;
}

std::string LocalClient::page(int port, const std::string& path) {
  const auto response = client_.call({on_loopback(port), "GET", path}, local_deadline());
  return response ? response->body : "";
}

client::ExporterClient LocalClient::exporter(int port) { return {{on_loopback(port)}, book_}; }

client::ChaosClient LocalClient::chaosd(const Wiring& wiring) {
  to_chaosd_.emplace("chaosd", "--chaosd", net::HttpService{on_loopback(wiring.chaosd_port)},
                     book_);
  to_chaosd_->use_token(Secret{wiring.tokens.of_operator});
  return client::ChaosClient{*to_chaosd_};
}

Status await_daemons(Supervisor& supervisor, const Wiring& wiring) {
  LocalClient client;
  const auto await = [&](const std::string& name, int port, const std::string& path) {
    return supervisor.await(name, [&] { return client.answers(port, path); });
  };
  auto status = await("exporter", wiring.exporter_port, "/-/healthy");
  if (status && !wiring.chaosd_program.empty()) {
    status = await("chaosd", wiring.chaosd_port, "/-/ready");
  }
  if (status) status = await("caddy", wiring.page_port, "/");
  return status;
}

void say_when_well(Supervisor& supervisor, int exporter_port, SteadyTime began,
                   const Preface& preface) {
  LocalClient client;
  auto exporter = client.exporter(exporter_port);
  std::string title;
  const auto print_preface = [&] {
    if (!preface) return true;
    const auto ranges = exporter.ranges();
    const auto text = ranges ? preface(*ranges) : std::nullopt;
    if (text) print_out(*text);
    return text.has_value();
  };
  const auto has_settled = [&] {
    const auto state = exporter.state();
    title.clear();
    if (!state) return false;
    if (!state->faults.empty()) return true;
    const Headline& headline = state->judgement.headline;
    title = headline.title;
    const bool is_well =
        headline.code == HeadlineCode::all_well && state->verdict.can_lose_nodes > 0;
    if (is_well && print_preface()) return true;
    if (preface) (void)exporter.ask(api::ImpactRequest{{NodeId{1}}}, {milliseconds{250}});
    return false;
  };
  supervisor.supervise(has_settled, std::chrono::steady_clock::now() + std::chrono::minutes{2});
  if (title.empty() || supervisor.interrupt().seen()) return;
  print_out(std::format("{} (after {:.1f} s)\n", printable(title), seconds_since(began)));
}

double seconds_since(SteadyTime began) {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
}

std::string command_for(const RunRecord& run, const Installation& installation) {
  Settings settings;
  const bool is_read = read_settings(own_variable, settings).has_value();
  const auto meant = meant_run(announced_runs());
  const bool is_found =
      is_read && !settings.names_daemon() && meant && *meant && (*meant)->port == run.port;
  auto program = program_as_typed(installation.prefix() / "bin/faultline");
  if (is_found) return program;
  return "FAULTLINE_EXPORTER=" + run.url() + " FAULTLINE_CHAOSD=" + run.url() + " " + program;
}

}  // namespace faultline::cli::launch
