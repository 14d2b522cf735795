#include "cli/program/session.hpp"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "cli/client/interrupt.hpp"
#include "cli/client/node_choice.hpp"
#include "cli/program/local_token.hpp"
#include "common/base/printable.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/text.hpp"
#include "common/base/url_secrets.hpp"
#include "common/input/text.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli {

namespace {

bool terminal_has_colours() {
  const char* no_colour = std::getenv("NO_COLOR");
  const char* terminal = std::getenv("TERM");
  return isatty(STDOUT_FILENO) == 1 && (no_colour == nullptr || *no_colour == '\0') &&
         terminal != nullptr && std::string_view{terminal} != "dumb";
}

/// Returns the token of a flag, or else the one that this machine has generated for `service`.
Result<RenewedSecret> token_in(const std::string& flag, const std::string& given,
                               const std::string& daemon, net::HttpService& service) {
  const auto path = given.empty() ? local_token_file(daemon, service) : given;
  if (path.empty()) return RenewedSecret{};
  return RenewedSecret::from_file(flag, input::path_from("", path));
}

/// User and password may each be in the URL or beside it. The one from the stronger source wins; of
/// equals a file wins over a variable, and both over the URL.
Result<net::HttpService> service_of(const std::string& name, const std::string& url,
                                    const LoginSettings& login, const Settings& settings) {
  const std::string flag = "--" + name;
  auto service = net::HttpService::from_url(url, "http://localhost:8088");
  if (!service) {
    // What is no URL may hold a password where it is not recognised.
    const std::string shown = url.contains("@") ? "not valid" : "\"" + url + "\"";
    return Error{ErrorCode::invalid, flag + " is " + shown + "; " + service.error().message};
  }
  const GivenBy url_by = settings.given_by(flag);
  if (!login.user.empty() &&
      (service->user.empty() || settings.given_by(flag + "-user") >= url_by)) {
    service->user = login.user;
  }
  GivenBy password_by = service->password.empty() ? GivenBy::settings_file : url_by;
  if (!login.password.empty() && password_by <= GivenBy::variable) {
    service->password = Secret{login.password};
    password_by = GivenBy::variable;
  }
  if (!login.password_file.empty() && settings.given_by(flag + "-password-file") >= password_by) {
    auto password = RenewedSecret::from_file(name + "-password-file",
                                             input::path_from("", login.password_file));
    if (!password) return password.error();
    service->password = std::move(password).value();
  }
  return service;
}

/// Behind one proxy both daemons have the same login. It is never sent to another address.
void lend_login(const net::HttpService& from, net::HttpService& to) {
  if (to.endpoint != from.endpoint || to.is_https != from.is_https) return;
  if (to.user.empty()) to.user = from.user;
  if (to.password.empty() && to.user == from.user) to.password = from.password;
}

Status add_trust(net::HttpService& service, const Settings& settings) {
  if (!service.is_https) return kDone;
  if (settings.cert_file.empty() != settings.key_file.empty()) {
    return Error{ErrorCode::invalid, "--cert-file and --key-file belong together; give both"};
  }
  const auto trust = net::TlsTrust::from_files({input::path_from("", settings.ca_file),
                                                input::path_from("", settings.cert_file),
                                                input::path_from("", settings.key_file)});
  if (!trust) {
    const char* flags =
        settings.cert_file.empty() ? "--ca-file: " : "--ca-file, --cert-file or --key-file: ";
    return Error{ErrorCode::invalid, flags + trust.error().message};
  }
  service.trust = *trust;
  return kDone;
}

}  // namespace

Session::Session(const Settings& settings, net::HttpService exporter, net::HttpService chaosd)
    : exporter_(std::move(exporter), book_),
      to_chaosd_("chaosd", "--chaosd", std::move(chaosd), book_),
      cluster_(exporter_),
      paint_{terminal_has_colours(), isatty(STDOUT_FILENO) == 1},
      wants_json_(settings.output == "json"),
      exporter_is_flag_(settings.given_by("--exporter") == GivenBy::flag),
      exporter_is_named_(settings.file_names_exporter || settings.given.contains("--exporter")) {}

Result<std::unique_ptr<Session>> Session::create(const Settings& settings) {
  auto exporter = service_of("exporter", settings.exporter, settings.exporter_login, settings);
  if (!exporter) return exporter.error();
  auto chaosd = service_of("chaosd", settings.chaosd, settings.chaosd_login, settings);
  if (!chaosd) return chaosd.error();
  if (settings.output != "text" && settings.output != "json") {
    return Error{ErrorCode::invalid, "--output is \"" + settings.output + "\"; use text or json"};
  }
  lend_login(*exporter, *chaosd);
  lend_login(*chaosd, *exporter);
  auto token = token_in("token-file", settings.token_file, "chaosd", *chaosd);
  if (!token) return token.error();
  auto exporter_token =
      token_in("exporter-token-file", settings.exporter_token_file, "exporter", *exporter);
  if (!exporter_token) return exporter_token.error();
  for (auto* service : {&*exporter, &*chaosd}) {
    if (auto added = add_trust(*service, settings); !added) return added.error();
  }
  std::unique_ptr<Session> session{
      new Session(settings, std::move(exporter).value(), std::move(chaosd).value())};
  session->to_chaosd_.use_token(std::move(token).value());
  session->exporter_.connection().use_token_for_changes(std::move(exporter_token).value());
  return session;
}

void Session::print(const std::string& text, const nlohmann::json& document) const {
  print_out(wants_json_ ? wire::dump(document) + "\n" : text);
}

void Session::say(const std::string& line) const {
  if (!wants_json_) print(line + "\n", nullptr);
}

ExitCode exit_code_of(const Error& error) {
  const bool is_input = error.code == ErrorCode::invalid || error.code == ErrorCode::malformed ||
                        error.code == ErrorCode::not_found;
  return is_input ? kUsage : kCouldNotRun;
}

ExitCode exit_code_of_answer(const Advice& advice) {
  if (advice.answer == YesNo::yes) return kOk;
  return advice.answer == YesNo::no ? kNo : kCouldNotRun;
}

int final_exit_code(int code) {
  return finish_output(code, code == kOk || code == kInterrupted ? kCouldNotRun : code,
                       !was_interrupted());
}

int fail(const Error& error) { return fail(exit_code_of(error), error.message); }

int fail(ExitCode code, const std::string& sentence) {
  std::fprintf(stderr, "faultline: %s\n", printable(without_secrets(sentence)).c_str());
  return code;
}

void note_several_zones(ClusterSource& cluster, const std::vector<std::string>& locality) {
  if (locality.empty()) return;
  const auto state = cluster.state();
  const auto note = state ? note_on_zones(*state, locality) : "";
  if (!note.empty()) std::fputs((note + "\n").c_str(), stderr);
}

}  // namespace faultline::cli
