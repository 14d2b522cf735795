#include "cli/program/daemons.hpp"

#include <pwd.h>
#include <unistd.h>

#include <cstdint>
#include <utility>

#include "cli/launch/wiring.hpp"
#include "common/base/text.hpp"
#include "common/client/exporter_client.hpp"
#include "common/config/options.hpp"
#include "common/input/text.hpp"
#include "common/net/address_book.hpp"
#include "common/net/tcp_socket.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::cli {

namespace {

/// Describes one of the two daemons.
struct DaemonKind {
  std::string name;
  std::string token_key;
  std::uint16_t own_port = 0;
  std::string boot_route;  ///< Its response has the id of the daemon's process.
};

/// Returns the id of the daemon's process that responds at this port, or "".
std::string boot_at(int port, const DaemonKind& daemon) {
  net::AddressBook book;
  client::Connection connection{daemon.name, "", {launch::on_loopback(port)}, book};
  const auto response =
      connection.get(daemon.boot_route, {{"boot", client::kString}}, std::chrono::seconds{1});
  return response ? wire::text_at(*response, "boot") : "";
}

/// Returns the address of a daemon that nobody has named or announced: the web UI's, or the
/// daemon's own port if it runs without one. The own port is also better for the daemon's owner and
/// for root, who need no token there; under sudo they cannot find that of `faultline up`.
std::string default_url(const DaemonKind& daemon) {
  const auto owner = net::listening_user(daemon.own_port);
  if (!owner) return kDefaultDaemonUrl;
  auto own_url = "http://" + launch::on_loopback(daemon.own_port);
  const auto of_web_ui = net::listening_user(launch::kDefaultPagePort);
  if (!of_web_ui) return own_url;
  const bool is_let_in = of_web_ui == owner && (owner == ::geteuid() || ::geteuid() == 0);
  const auto boot = is_let_in ? boot_at(daemon.own_port, daemon) : "";
  return !boot.empty() && boot == boot_at(launch::kDefaultPagePort, daemon) ? own_url
                                                                            : kDefaultDaemonUrl;
}

bool is_same_server(const net::HttpService& one, const net::HttpService& other) {
  return one.endpoint == other.endpoint && one.is_https == other.is_https;
}

std::string token_file_for_port(const std::string& daemon, std::uint16_t port) {
  const auto user = net::listening_user(port);
  for (const auto& run : launch::announced_runs()) {
    // While its Caddy restarts, another user could take the port.
    if (run.port == port && user.value_or(::geteuid()) == ::geteuid())
      return run.folder + launch::kOperatorTokenFile;
  }
  const passwd* const account = user ? ::getpwuid(*user) : nullptr;
  const std::string name = account == nullptr ? "" : account->pw_name;
  const bool is_packaged = name == "faultline-page" || name == "faultline-" + daemon;
  return is_packaged ? "/etc/faultline/" + daemon + "/operator" : "";
}

/// Returns the file with the token that this user's `up` or `demo`, or a Debian package, has
/// generated for the daemon at `service`. Returns "" if something else listens there, or if this
/// user cannot read the file.
///
/// With a file, `service` is changed to 127.0.0.1, so that no listener on ::1 gets the token.
std::string local_token_file(const std::string& daemon, net::HttpService& service) {
  const auto to = net::parse_endpoint(service.endpoint);
  if (!to || service.is_https || (to->host != "localhost" && to->host != launch::kLoopback))
    return "";
  const auto port = parse_integer<std::uint16_t>(to->port).value_or(0);
  auto file = token_file_for_port(daemon, port);
  if (::access(file.c_str(), R_OK) != 0) return "";
  service.endpoint = launch::on_loopback(port);
  return file;
}

/// Applies the settings to one daemon.
class DaemonSettings {
 public:
  /// `settings` outlives this.
  DaemonSettings(const Settings& settings, DaemonKind kind,
                 const std::optional<launch::RunRecord>& run)
      : settings_(settings),
        kind_(std::move(kind)),
        url_(settings.find(kind_.name).value_or(Settings::Value{})) {
    if (url_.text.empty()) url_.text = run ? run->url() : default_url(kind_);
  }

  /// Returns the address with its login. User and password may each be in the URL or beside it. The
  /// one from the stronger source wins; of equals a file wins over a variable, and both over the
  /// URL.
  [[nodiscard]] Result<DaemonAccess> login() const {
    auto service = net::HttpService::from_url(url_.text, kDefaultDaemonUrl);
    if (!service) {
      // What is no URL may hold a password where it is not recognised.
      const std::string shown = url_.text.contains("@") ? "not valid" : '"' + url_.text + '"';
      return Error{ErrorCode::invalid,
                   "--" + kind_.name + " is " + shown + "; " + service.error().message};
    }
    const auto user = settings_.find(kind_.name + "-user");
    if (user && (service->user.empty() || user->by >= url_.by)) service->user = user->text;
    auto password_by = service->password.empty() ? GivenBy::settings_file : url_.by;
    if (const auto plain = secret(kind_.name + "-password", *service);
        plain && plain->by >= password_by) {
      service->password = Secret{plain->text};
      password_by = plain->by;
    }
    const auto key = kind_.name + "-password-file";
    if (const auto file = secret(key, *service); file && file->by >= password_by) {
      auto password = RenewedSecret::from_file(key, input::path_from("", file->text));
      if (!password) return password.error();
      service->password = std::move(password).value();
    }
    return DaemonAccess{.service = std::move(service).value(), .named_by = named_by()};
  }

  /// Adds the token of the settings, or else the one that this machine has generated.
  [[nodiscard]] Status add_token(DaemonAccess& to) const {
    const auto given = secret(kind_.token_key, to.service);
    const auto path = given ? given->text : local_token_file(kind_.name, to.service);
    if (path.empty()) return kDone;
    auto token = RenewedSecret::from_file(kind_.token_key, input::path_from("", path));
    if (!token) return token.error();
    to.token = std::move(token).value();
    return kDone;
  }

 private:
  /// Returns the secret that wins, if it belongs to `service`.
  [[nodiscard]] std::optional<Settings::Value> secret(const std::string& key,
                                                      const net::HttpService& service) const {
    auto found = settings_.find(key);
    if (!found) return std::nullopt;
    const auto beside = settings_.find(kind_.name, found->by);
    if (!beside && (found->by != GivenBy::settings_file || named_by().empty())) return found;
    const auto owner = net::HttpService::from_url(beside ? beside->text : kDefaultDaemonUrl, "");
    return owner && is_same_server(*owner, service) ? found : std::nullopt;
  }

  [[nodiscard]] std::string named_by() const {
    if (!settings_.find(kind_.name)) return "";
    if (url_.by == GivenBy::settings_file) return "faultline.yaml";
    return url_.by == GivenBy::flag ? "--" + kind_.name
                                    : config::Options::environment_name(kind_.name);
  }

  const Settings& settings_;
  const DaemonKind kind_;
  Settings::Value url_;
};

/// Behind one proxy both daemons have the same login. It is never sent to another address.
void lend_login(const net::HttpService& from, net::HttpService& to) {
  if (!is_same_server(from, to)) return;
  if (to.user.empty()) to.user = from.user;
  if (to.password.empty() && to.user == from.user) to.password = from.password;
}

/// The files are read once for both daemons, because they may be pipes.
Status add_trust(Daemons& daemons, const Settings& settings) {
  if (!daemons.exporter.service.is_https && !daemons.chaosd.service.is_https) return kDone;
  const net::TlsFiles files{input::path_from("", settings.text("ca-file", net::kSystemCaFile)),
                            input::path_from("", settings.text("cert-file")),
                            input::path_from("", settings.text("key-file"))};
  if (files.certificate.empty() != files.key.empty()) {
    return Error{ErrorCode::invalid, "--cert-file and --key-file belong together; give both"};
  }
  const auto trust = net::TlsTrust::from_files(files);
  if (!trust) {
    const char* flags =
        files.key.empty() ? "--ca-file: " : "--ca-file, --cert-file or --key-file: ";
    return Error{ErrorCode::invalid, flags + trust.error().message};
  }
  for (auto* service : {&daemons.exporter.service, &daemons.chaosd.service}) {
    if (service->is_https) service->trust = *trust;
  }
  return kDone;
}

}  // namespace

Result<Daemons> find_daemons(const Settings& settings,
                             const std::optional<launch::RunRecord>& run) {
  const DaemonSettings of_exporter{
      settings, {"exporter", "exporter-token-file", 8095, client::kStateRoute}, run};
  const DaemonSettings of_chaosd{
      settings, {"chaosd", "token-file", 8096, "/api/chaos/v1/events"}, run};
  auto exporter = of_exporter.login();
  if (!exporter) return exporter.error();
  auto chaosd = of_chaosd.login();
  if (!chaosd) return chaosd.error();
  Daemons found{std::move(exporter).value(), std::move(chaosd).value()};
  lend_login(found.exporter.service, found.chaosd.service);
  lend_login(found.chaosd.service, found.exporter.service);
  auto status = of_chaosd.add_token(found.chaosd);
  if (status) status = of_exporter.add_token(found.exporter);
  if (status) status = add_trust(found, settings);
  return status ? Result{std::move(found)} : status.error();
}

}  // namespace faultline::cli
