#include "cli/launch/wiring.hpp"

#include <unistd.h>

#include <array>
#include <vector>

#include <spdlog/fmt/fmt.h>

#include "cli/launch/folders.hpp"

namespace faultline::cli::launch {

namespace {

constexpr const char* kTokensFile = "/chaosd.tokens";  ///< The exporter reads it, too.
constexpr const char* kViewerTokenFile = "/exporter.token";

/// Returns the prefixes of variables that, if inherited, could disconnect our daemons.
std::vector<std::string> variables_of_wiring() {
  return {"FAULTLINE_WEB_", "FAULTLINE_EXPORTER", "FAULTLINE_CHAOS", "FAULTLINE_TARGETS_FILE"};
}

Child daemon_on(const Wiring& wiring, const std::string& name, const std::string& program,
                int port) {
  Child child{name,
              {program, "--web.listen-address=" + on_loopback(port), "--web.allow-owner",
               "--web.token-file=" + wiring.folder + kTokensFile}};
  child.not_inherited = variables_of_wiring();
  for (const char* host : {"localhost", kLoopback}) {
    child.argv.push_back(fmt::format("--web.allow-origin=http://{}:{}", host, wiring.page_port));
  }
  child.argv.insert(child.argv.end(), wiring.access_flags.begin(), wiring.access_flags.end());
  return child;
}

Child chaosd_with(const Wiring& wiring, const std::string& flag) {
  auto child = daemon_on(wiring, "chaosd", wiring.chaosd_program, wiring.chaosd_port);
  child.argv.insert(child.argv.end(), {"--state-dir=" + wiring.folder + "/chaosd", flag});
  return child;
}

}  // namespace

Result<std::string> random_token() {
  std::array<unsigned char, 24> bytes{};
  if (getentropy(bytes.data(), bytes.size()) != 0) {
    return Error{ErrorCode::unavailable, "the system gives no random bytes for a token"};
  }
  return fmt::format("{:02x}", fmt::join(bytes, ""));
}

Result<Parts> Parts::of(const Installation& installation, const std::string& page) {
  const std::array found{installation.program("faultline-exporter"), installation.caddy(),
                         installation.shared("Caddyfile"), installation.page(page),
                         installation.shared("runbooks")};
  for (const auto& one : found) {
    if (!one) return one.error();
  }
  return Parts{*found[0], *found[1], *found[2], *found[3], *found[4]};
}

Child Wiring::exporter() const {
  auto child = daemon_on(*this, "exporter", parts.exporter, exporter_port);
  if (!chaosd_program.empty()) {
    child.argv.insert(child.argv.end(), {"--chaosd.address=" + on_loopback(chaosd_port),
                                         "--chaosd.token-file=" + folder + kViewerTokenFile});
    if (!own_variable("FAULTLINE_COLLECTOR_TABLES")) child.argv.emplace_back("--collector.tables");
  }
  return child;
}

Child Wiring::chaosd() const {
  return chaosd_with(*this, "--exporter.address=" + on_loopback(exporter_port));
}

Child Wiring::healing_chaosd() const {
  auto child = chaosd_with(*this, "--heal-only");
  child.not_inherited.insert(child.not_inherited.end(), {"FAULTLINE_GUARD", "FAULTLINE_READ_ONLY"});
  return child;
}

Child Wiring::caddy() const {
  Child child{"caddy", {parts.caddy, "run", "--config", parts.caddyfile, "--adapter", "caddyfile"}};
  child.not_inherited = {"FAULTLINE_"};
  child.variables = {{"FAULTLINE_SITE_ADDRESS", "http://:" + std::to_string(page_port)},
                     {"FAULTLINE_BIND", page_host},
                     {"FAULTLINE_PAGE", parts.page},
                     {"FAULTLINE_RUNBOOKS", parts.runbooks},
                     {"FAULTLINE_EXPORTER", on_loopback(exporter_port)},
                     // Caddy does not start for a user who has no home.
                     {"HOME", folder + "/caddy"},
                     {"XDG_DATA_HOME", folder + "/caddy"},
                     {"XDG_CONFIG_HOME", folder + "/caddy"}};
  if (chaosd_program.empty()) {
    child.variables["FAULTLINE_WATCH_ONLY"] = "true";
  } else {
    child.variables["FAULTLINE_CHAOSD"] = on_loopback(chaosd_port);
    child.variables["FAULTLINE_VIEWER_TOKEN"] = tokens.of_viewer;
  }
  if (is_open) {
    child.variables.insert({{"FAULTLINE_OPEN", "true"},
                            {"FAULTLINE_CHAOS_TOKEN", tokens.of_operator},
                            {"FAULTLINE_EXPORTER_TOKEN", tokens.of_operator}});
  }
  return child;
}

std::string on_loopback(int port) { return std::string{kLoopback} + ":" + std::to_string(port); }

Result<Tokens> write_tokens(const std::string& folder) {
  const auto of_operator = random_token();
  const auto of_viewer = of_operator ? random_token() : of_operator;
  if (!of_viewer) return of_viewer.error();
  auto status = write_private_file(folder + kTokensFile,
                                   "operator " + *of_operator + "\nviewer " + *of_viewer + "\n");
  if (status) status = write_private_file(folder + kViewerTokenFile, *of_viewer + "\n");
  if (status) status = write_private_file(folder + kOperatorTokenFile, *of_operator + "\n");
  if (!status) return status.error();
  return Tokens{*of_operator, *of_viewer};
}

}  // namespace faultline::cli::launch
